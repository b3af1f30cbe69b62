package conditions

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

func spoke(name string, policy v1alpha1.CommitRequestPolicy) *v1alpha1.KubeProvider {
	return &v1alpha1.KubeProvider{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: v1alpha1.KubeProviderSpec{
		KubeConfig: &v1alpha1.KubeConfig{}, CommitRequests: policy,
		AllowedGitTargets: []v1alpha1.AllowedGitTarget{{Namespace: "team-a", SourceNamespaces: []string{"shop"}}},
	}}
}

// of makes the GitTarget mirror the cluster of p.
func of(p *v1alpha1.KubeProvider) func(*RequestSeen) {
	return func(s *RequestSeen) { s.KubeProvider, s.Target.Spec.KubeProviderRef.Name = p, p.Name }
}

// through puts the request into the namespace shop of p's cluster, which the GitTarget admits.
func through(p *v1alpha1.KubeProvider) func(*RequestSeen) {
	return func(s *RequestSeen) {
		s.Through, s.Request.Namespace, s.Request.Spec.GitTargetRef.Namespace = p, "shop", "team-a"
		s.Target.Spec.AllowedCommitRequests = &v1alpha1.AccessFrom{SourceNamespaces: []string{"shop", "bank"}}
	}
}

func TestTheProviderOfTheTargetPicksThePathThatOwnsARequest(t *testing.T) {
	p, q := spoke("p", v1alpha1.CommitRequestsReconcile), spoke("q", v1alpha1.CommitRequestsReconcile)
	gone := func(s *RequestSeen) { s.Target = nil }
	for _, row := range []struct {
		says  string
		seen  RequestSeen
		want  string // the reason of Ready; "": no status is written
		names string
	}{
		{"here, for this cluster", requested(), "Saving", ""},
		{"here, for a cluster whose requests are served", requested(of(p)), "", ""},
		{"here, for a cluster whose requests are ignored", requested(of(spoke("p", v1alpha1.CommitRequestsIgnore))), "NotAllowed", "create the request there"},
		{"there, for that cluster", requested(of(p), through(p)), "Saving", ""},
		{"there, for another provider", requested(of(q), through(p)), "", ""},
		{"there, without the namespace of the target", requested(of(p), through(p), gone, later, func(s *RequestSeen) { s.Request.Spec.GitTargetRef.Namespace = "" }), "", ""},
		{"its target may come soon", requested(gone), "", ""},
		{"there, and its target does not come", requested(through(p), gone, later), "GitTargetNotFound", ""},
		{"its target is gone, and another path has claimed it", requested(through(p), claimed, gone, later), "", ""},
		{"its audit event may still come", requested(func(s *RequestSeen) { s.Author, s.Awaited = "", true }), "", ""},
		{"there, without a grant", requested(of(p), through(p), func(s *RequestSeen) { s.Target.Spec.AllowedCommitRequests = nil }), "NotAllowed", "sourceNamespaces"},
		{"there, in a namespace that is not lent", requested(of(p), through(p), func(s *RequestSeen) { s.Request.Namespace = "bank" }), "NotAllowed", "allowedGitTargets"},
		{"here, with a grant for there", requested(through(p), func(s *RequestSeen) { s.Through = nil }), "NotAllowed", "allowedCommitRequests"},
	} {
		var ready metav1.Condition
		if st, _ := Request(row.seen); row.seen.Owns() && len(st.Conditions) > 0 {
			ready = *status.Get(st.Conditions, v1alpha1.ConditionReady)
		}
		if ready.Reason != row.want || !strings.Contains(ready.Message, row.names) {
			t.Errorf("%s: Ready is %+v", row.says, ready)
		}
	}
}

func TestTheAnnotationDecidesWhenARequestIsDeleted(t *testing.T) {
	has := func(value string, recorded bool) func(*RequestSeen) {
		return func(s *RequestSeen) {
			if s.Request.Status.RetentionSet = recorded; value != "" {
				s.Request.Annotations = map[string]string{v1alpha1.DeleteAfterAnnotation: value}
			}
		}
	}
	past, soon := noon.Format(time.RFC3339), noon.Add(time.Hour).Format(time.RFC3339)
	for _, row := range []struct {
		says string
		seen RequestSeen
		want Retention
	}{
		{"it is stamped", requested(), Retention{Stamp: soon}},
		{"a value of the user stays", requested(has("never", false)), Retention{Record: true}},
		{"its time has not come", requested(has(soon, true)), Retention{Wait: time.Hour}},
		{"its time has come", requested(has(past, true)), Retention{Delete: true}},
		{"a user has removed the annotation", requested(has("", true)), Retention{}},
		{"the value is no time", requested(has("never", true)), Retention{}},
		{"it waits for its apply", requested(has(past, true), func(s *RequestSeen) {
			s.Request.Spec.CatchUp, s.Request.Status.Commit = v1alpha1.CatchUpAfterPush, "c1"
		}), Retention{}},
		{"Reconcile deletes nothing", requested(has(past, true), through(spoke("p", v1alpha1.CommitRequestsReconcile))), Retention{}},
		{"ReconcileAndDeleteFinished does", requested(has(past, true), through(spoke("p", v1alpha1.CommitRequestsReconcileAndDelete))), Retention{Delete: true}},
	} {
		if got := row.seen.Retain(time.Hour); got != row.want {
			t.Errorf("%s: %+v", row.says, got)
		}
	}
}

func TestTheOldestProviderOfAClusterBringsItsAuthors(t *testing.T) {
	provider := func(name, uid string, age time.Duration) v1alpha1.KubeProvider {
		p := spoke(name, "")
		p.CreationTimestamp, p.Status.ClusterUID = metav1.NewTime(noon.Add(-age)), uid
		return *p
	}
	all := []v1alpha1.KubeProvider{provider("other", "o", 3*time.Hour), provider("old", "s", 2*time.Hour), provider("claims", "", time.Hour)}
	all[0].Status.Conditions = conds(v1alpha1.ConditionAuditFactsReceived, metav1.ConditionTrue, v1alpha1.ReasonSucceeded, "")
	seen := ClusterSeen{Now: noon, Provider: &all[2], All: all, UID: "s"}
	if ready := status.Get(KubeProvider(seen).Conditions, v1alpha1.ConditionReady); seen.Leader() != "old" || !strings.Contains(ready.Message, "KubeProvider old") {
		t.Errorf("%s leads, and Ready is %+v", seen.Leader(), ready)
	}
	if seen.ExpectsFacts() {
		t.Error("edits wait for audit events, because another cluster sends some")
	}
	if seen.UID = "o"; !seen.ExpectsFacts() {
		t.Error("edits do not wait, although another provider of the cluster has had events")
	}
}
