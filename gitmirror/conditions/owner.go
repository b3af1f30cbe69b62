package conditions

import (
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// A CommitRequest reaches gitmirror by a path: from its own cluster, or through a KubeProvider that watches another one. Several
// paths can see one request, because two providers may be one cluster. The GitTarget's provider picks the path that owns it.

// Owns reports whether the path that has brought the request may write to it. If the GitTarget does not exist, that is each
// path, unless another one has claimed the request.
func (s RequestSeen) Owns() bool {
	switch {
	case s.Through != nil && s.Request.Spec.GitTargetRef.Namespace == "":
		return false // a provider that points back at gitmirror's cluster also sees its requests
	case s.Target == nil:
		return !Claimed(s.Request.Status) || s.Request.Status.KubeProvider == s.path()
	case s.Through != nil:
		return s.Target.Spec.KubeProviderRef.Name == s.Through.Name
	}
	return !s.KubeProvider.ServesCommitRequests()
}

func (s RequestSeen) path() string {
	if s.Through == nil {
		return ""
	}
	return s.Through.Name
}

// Retention is what to do next with a finished request. The zero Retention is nothing.
type Retention struct {
	Stamp  string        // set the annotation delete-after to this
	Record bool          // note in the status that the annotation was set
	Delete bool          // delete the request
	Wait   time.Duration // look again after this time
}

// Retain returns what the path that owns a finished request does to have it deleted after keep.
func (s RequestSeen) Retain(keep time.Duration) Retention {
	value, stamped := s.Request.Annotations[v1alpha1.DeleteAfterAnnotation]
	after, err := time.Parse(time.RFC3339, value)
	switch {
	case s.Through != nil && s.Through.Spec.CommitRequests != v1alpha1.CommitRequestsReconcileAndDelete:
		return Retention{}
	case !s.Request.Status.RetentionSet && !stamped:
		return Retention{Stamp: s.Now.Add(keep).UTC().Format(time.RFC3339)}
	case !s.Request.Status.RetentionSet:
		return Retention{Record: true}
	case err != nil, AwaitsApply(s.Request):
		return Retention{}
	case s.Now.Before(after):
		return Retention{Wait: after.Sub(s.Now)}
	}
	return Retention{Delete: true}
}

// ClaimedBefore reports whether a request was claimed before start. Its edits may be on their way to Git already.
func ClaimedBefore(r *v1alpha1.CommitRequest, start time.Time) bool {
	return status.Get(r.Status.Conditions, v1alpha1.ConditionReady).LastTransitionTime.Time.Before(start.Truncate(time.Second))
}
