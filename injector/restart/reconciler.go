package restart

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/injector/webhook"
	"github.com/holdfast-gitops/holdfast/internal/inject"
	"github.com/holdfast-gitops/holdfast/internal/report"
)

// +kubebuilder:rbac:groups="",resources=namespaces,verbs=list;watch
// +kubebuilder:rbac:groups="",resources=pods,verbs=list
// +kubebuilder:rbac:groups=events.k8s.io,resources=events,verbs=create

// lookEvery is how often the pods of a namespace are read.
const lookEvery = 20 * time.Second

// LabelledNamespaces limits a manager's cache to the namespaces that the webhook serves.
func LabelledNamespaces() cache.ByObject {
	return cache.ByObject{Label: labels.SelectorFromSet(labels.Set{v1alpha1.InjectLabel: v1alpha1.InjectEnabled})}
}

// missingHolders writes an Event about each pod that should have a holder and has none. Such a pod was made while no injector
// answered, before its namespace was labelled, in a form that the injector cannot add a holder to, after the cluster had refused
// the pods with one, or after a fallback. The Event names the command that restarts the pod.
type missingHolders struct {
	client client.Client // reads namespaces from a cache that is limited to LabelledNamespaces
	live   client.Reader // reads pods from the API server, so that no pod is kept in memory
	policy inject.Policy

	attempts  *Attempts  // learns which pods have appeared
	restarter *restarter // nil: such pods keep running
}

// SetupWithManager registers the reconciler that reports the pods without a holder. If mayEvict is true, it also replaces them.
func SetupWithManager(mgr ctrl.Manager, policy inject.Policy, attempts *Attempts, mayEvict bool) error {
	m := &missingHolders{client: mgr.GetClient(), live: mgr.GetAPIReader(), policy: policy, attempts: attempts}
	if mayEvict {
		m.restarter = newRestarter(mgr.GetClient(), mgr.GetAPIReader(), policy)
	}
	return ctrl.NewControllerManagedBy(mgr).Named("missing").For(&corev1.Namespace{}).Complete(m)
}

// Reconcile looks at the pods of one labelled namespace, and again after lookEvery.
func (m *missingHolders) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	if err := m.client.Get(ctx, req.NamespacedName, &corev1.Namespace{}); err != nil {
		lackingPods.DeletePartialMatch(prometheus.Labels{"namespace": req.Name})
		if m.restarter != nil {
			m.restarter.forget(req.Name)
		}
		return ctrl.Result{}, client.IgnoreNotFound(err) // the namespace is gone, or has lost its label
	}
	var pods corev1.PodList
	if err := m.live.List(ctx, &pods, client.InNamespace(req.Name)); err != nil {
		return ctrl.Result{}, fmt.Errorf("list the pods of namespace %s: %w", req.Name, err)
	}
	lackingPods.DeletePartialMatch(prometheus.Labels{"namespace": req.Name})
	for i := range pods.Items {
		pod := &pods.Items[i]
		m.attempts.observe(pod)
		result := inject.Look(pod, m.policy)
		if !result.Skip.Missing() || inject.HasHolder(*pod) { // a holder without a proxy keeps its holds stored
			continue
		}
		lackingPods.WithLabelValues(req.Name, string(result.Flavour)).Inc()
		event := holderMissing(pod, result, time.Now())
		switch err := m.client.Create(ctx, event); {
		case err == nil:
			log.FromContext(ctx).Info("a pod has no holder", "pod", pod.Name, "detail", event.Note)
		case !apierrors.IsAlreadyExists(err):
			return ctrl.Result{}, fmt.Errorf("write an Event about pod %s/%s: %w", pod.Namespace, pod.Name, err)
		}
	}
	if m.restarter != nil {
		m.restarter.restart(ctx, req.Name, pods.Items, time.Now())
	}
	return ctrl.Result{RequeueAfter: lookEvery}, nil
}

// holderMissing returns the Event about a pod without a holder.
func holderMissing(pod *corev1.Pod, r inject.Result, now time.Time) *eventsv1.Event {
	reason, advice := v1alpha1.ReasonHolderMissing, "To add one, run"
	switch r.Skip {
	case inject.SkipRefused:
		reason, advice = v1alpha1.ReasonHolderRefused, fmt.Sprintf("The cluster has refused the pods with one: %s; correct this, then run", r.Why)
	case inject.SkipFailed:
		reason, advice = v1alpha1.ReasonHolderFailed, r.Why+" Correct the cause, then run"
	case inject.SkipServiceAccount:
		advice = fmt.Sprintf("The injector cannot add one: %s; correct this, then run", r.Why)
	}
	message := fmt.Sprintf("The pod has no holder, so an app with a local hold deploys as without Holdfast, and one with a stored hold gets no commit. "+
		"%s: kubectl -n %s rollout restart %s --field-manager=holdfast-install", advice, pod.Namespace, workload(pod, r.Flavour))
	return eventAbout(pod, reason, "", message, now).Object()
}

// eventAbout returns a warning about a pod. Its name depends only on the pod and the topic. So a pod has one such Event, however many
// replicas of the injector write it, and a new one once the API server has dropped the old one after its usual hour.
func eventAbout(pod *corev1.Pod, reason v1alpha1.Reason, topic, message string, now time.Time) report.Event {
	return report.Event{
		Reporter: webhook.Reporter, Action: "Inject", Type: corev1.EventTypeWarning, Reason: reason, Message: message,
		About: corev1.ObjectReference{APIVersion: "v1", Kind: "Pod", Namespace: pod.Namespace, Name: pod.Name, UID: pod.UID},
		ID:    topic + string(pod.UID), At: now,
	}
}

// workload names the Deployment or the StatefulSet of a pod for kubectl. For a pod without an owner it is the usual Deployment.
func workload(pod *corev1.Pod, f inject.Flavour) string {
	owner := ptr.Deref(metav1.GetControllerOf(pod), metav1.OwnerReference{Kind: "ReplicaSet", Name: string(f)})
	if owner.Kind == "ReplicaSet" {
		return "deployment/" + strings.TrimSuffix(owner.Name, "-"+pod.Labels["pod-template-hash"])
	}
	return strings.ToLower(owner.Kind) + "/" + owner.Name
}
