package controller

import (
	"cmp"
	"errors"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	eventv1 "github.com/fluxcd/pkg/apis/event/v1"
	fluxevents "github.com/fluxcd/pkg/runtime/events"
	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"
	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/events"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

const (
	// postReporter is the name of the holder in an event for notification-controller.
	postReporter = "holdfast-holder"
	// maxPosts is how many events may wait for notification-controller.
	maxPosts = 256
)

// Poster sends events to Flux's notification-controller. Flux's own recorder waits for each answer, so the events wait in a
// queue and the caller does not. Events that still wait when the process ends are lost.
type Poster struct {
	recorder events.AnnotatedEventRecorder
	log      logr.Logger
	posts    *prometheus.CounterVec
	queue    chan func()
}

// NewPoster returns a Poster for the --events-addr of a Flux controller. An empty address sends nothing. posts counts
// the outcomes.
func NewPoster(log logr.Logger, scheme *runtime.Scheme, address string, posts *prometheus.CounterVec) (*Poster, error) {
	var outcome string // Flux's recorder reports a failure only to its log
	failures := funcr.New(func(_, detail string) {
		outcome = "Failed"
		log.Error(nil, "cannot send an event to notification-controller", "detail", status.Redact(detail))
	}, funcr.Options{Verbosity: -1})
	recorder, err := fluxevents.NewRecorder(failures, address, postReporter, fluxevents.WithScheme(scheme))
	if err != nil {
		return nil, errors.New("--events-addr is no URL: use the one that kustomize-controller has") // err may have a password
	}
	p := &Poster{recorder: recorder, log: log, posts: posts, queue: make(chan func(), maxPosts)}
	go func() {
		for post := range p.queue {
			outcome = "Delivered"
			if post(); address != "" {
				posts.WithLabelValues(outcome).Inc()
			}
		}
	}()
	return p, nil
}

// AnnotatedEventf queues an event and returns at once. It drops the event if the queue is full.
func (p *Poster) AnnotatedEventf(about, related runtime.Object, metadata map[string]string, kind, reason, action, format string, args ...any) {
	select {
	case p.queue <- func() { p.recorder.AnnotatedEventf(about, related, metadata, kind, reason, action, format, args...) }:
	default:
		p.posts.WithLabelValues("QueueFull").Inc()
		p.log.Info("an event for notification-controller was dropped, because too many wait", "reason", reason, "waiting", maxPosts)
	}
}

// metadataPrefix starts the metadata keys of an event about a Kustomization. notification-controller drops all other keys.
const metadataPrefix = "kustomize.toolkit.fluxcd.io/"

// post sends e to notification-controller. The event is about the Kustomization, because an Alert can name only kinds of Flux.
func (s fluxSeen) post(a hold.Action, e hold.Event) {
	if s.flux.Notify == nil {
		return
	}
	about := s.Kustomization
	if about == nil {
		ref := s.Trigger.Spec.KustomizationRef
		about = &kustomizev1.Kustomization{ObjectMeta: metav1.ObjectMeta{Namespace: ref.Namespace, Name: ref.Name}}
	}
	s.flux.Notify.AnnotatedEventf(about, nil, metadata(s.Trigger, a, e.Reason), eventType(e), string(e.Reason), eventAction, "%s", status.Message("%s", e.Message))
}

// metadata returns what an event for notification-controller says besides its message. An event about an operation names the
// revision and the token. Without them notification-controller takes a second operation with the same words for a repetition.
func metadata(t *v1alpha1.FluxTrigger, a hold.Action, reason v1alpha1.Reason) map[string]string {
	data := map[string]string{metadataPrefix + "trigger": t.Namespace + "/" + t.Name}
	st := cmp.Or(a.Status, &t.Status)
	if op := st.Operation; op != nil && ofOperation(reason) {
		data[metadataPrefix+eventv1.MetaTokenKey] = op.Token
		if r := revision(op, cmp.Or(st.Source, t.Status.Source)); r != "" {
			data[metadataPrefix+eventv1.MetaRevisionKey] = r
		}
	}
	return data
}

// ofOperation reports whether an event with the reason is about the newest operation. Only such an event names a revision,
// because notification-controller makes a commit status from the revision and the severity.
func ofOperation(r v1alpha1.Reason) bool {
	switch r {
	case v1alpha1.ReasonApplied, v1alpha1.ReasonApplyFailed, v1alpha1.ReasonApplyUnresolved, v1alpha1.ReasonOperationUnfollowed:
		return true
	}
	return false
}

// revision returns the revision of op in Flux's form: the applied one after a success, else the requested one. It is empty if
// neither is known.
func revision(op *v1alpha1.Operation, source *v1alpha1.TriggerSource) string {
	switch {
	case op.Phase == v1alpha1.OperationSucceeded && op.AppliedRevision != "":
		return op.AppliedRevision
	case op.Commit == "" || source == nil:
		return ""
	case len(op.Commit) == 64:
		return source.Branch + "@sha256:" + op.Commit
	}
	return source.Branch + "@sha1:" + op.Commit
}
