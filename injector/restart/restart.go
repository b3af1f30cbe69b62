package restart

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/inject"
)

// The chart grants the rights to evict pods and to create them in a dry run only with injector.restartMissing or flux.localHold.

// restartAfter is how long a pod is seen without a holder before it is evicted. An install labels the namespace and then restarts the
// controller itself, and an eviction must not come in between.
const restartAfter = lookEvery

// allowance limits the evictions for one cause, in case a dry run promises a holder that the real pod does not get.
type allowance struct {
	action  string // of the Events Restarting, which are the record of the evictions
	perHour int    // for each pod of the workload
}

// allowances has the causes for which a new pod can help.
var allowances = map[inject.Skip]allowance{
	"":                 {action: "Evict", perHour: 3},
	inject.SkipRefused: {action: "EvictRefused", perHour: 1},
	inject.SkipFailed:  {action: "EvictFallback", perHour: 1},
}

// restarter evicts pods that lack a holder or a proxy, so that their owners create pods with them. It also evicts pods in which
// one of both cannot run. It is not safe for concurrent use.
type restarter struct {
	client client.Client
	live   client.Reader
	policy inject.Policy

	missingSince map[string]map[types.UID]time.Time // by namespace and pod
	outages      map[string]map[types.UID]outage    // by namespace and pod
}

func newRestarter(c client.Client, live client.Reader, policy inject.Policy) *restarter {
	return &restarter{
		client: c, live: live, policy: policy,
		missingSince: map[string]map[types.UID]time.Time{}, outages: map[string]map[types.UID]outage{},
	}
}

// forget drops what is known of a namespace that is gone or has lost its label.
func (r *restarter) forget(namespace string) {
	delete(r.missingSince, namespace)
	delete(r.outages, namespace)
}

// restart evicts at most one pod of each workload of a namespace.
func (r *restarter) restart(ctx context.Context, namespace string, pods []corev1.Pod, now time.Time) {
	since := map[types.UID]time.Time{}
	byWorkload := map[string][]*corev1.Pod{}
	for i := range pods {
		pod := &pods[i]
		result := inject.Look(pod, r.policy)
		if result.Flavour == "" || metav1.GetControllerOf(pod) == nil || isGone(pod, now) {
			continue
		}
		name := workload(pod, result.Flavour)
		byWorkload[name] = append(byWorkload[name], pod)
		if _, helps := allowances[result.Skip]; !helps || isRecentFallback(pod, now) {
			continue
		}
		since[pod.UID] = now
		if first, seen := r.missingSince[namespace][pod.UID]; seen {
			since[pod.UID] = first
		}
	}
	r.missingSince[namespace] = since
	r.fallBack(ctx, namespace, byWorkload, now)

	isDue := func(pod *corev1.Pod) bool {
		first, missing := since[pod.UID]
		return missing && now.Sub(first) >= restartAfter
	}
	for _, siblings := range byWorkload {
		next := slices.IndexFunc(siblings, isDue)
		if next < 0 || slices.ContainsFunc(siblings, isBeingReplaced) {
			continue
		}
		if err := r.replace(ctx, siblings[next], len(siblings), now); err != nil {
			evictions.WithLabelValues("Failed").Inc()
			log.FromContext(ctx).Error(err, "cannot evict a pod without a holder", "pod", siblings[next].Name)
		}
	}
}

// isGone reports whether a pod has ended, or has outlasted its grace period, as on a lost node.
func isGone(pod *corev1.Pod, now time.Time) bool {
	overdue := pod.DeletionTimestamp != nil && pod.DeletionTimestamp.Time.Before(now)
	return overdue || pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
}

// isBeingReplaced reports whether a pod shows a rollout or an eviction that has not ended: it stops, or it starts with a holder.
func isBeingReplaced(pod *corev1.Pod) bool {
	isStarting := inject.HasHolder(*pod) && !inject.IsReady(*pod)
	return isStopping(pod) || isStarting
}

func isStopping(pod *corev1.Pod) bool { return pod.DeletionTimestamp != nil }

// replace evicts a pod that lacks a holder or a proxy, or writes an Event that says why not. replicas is the number of pods of its workload.
func (r *restarter) replace(ctx context.Context, pod *corev1.Pod, replicas int, now time.Time) error {
	lacking := "holder"
	if inject.HasHolder(*pod) {
		lacking = "proxy"
	}
	// Prove that the next pod is complete and is accepted. Otherwise the controller could lose its only pod for nothing.
	successor := successorOf(pod)
	if err := r.client.Create(ctx, successor, client.DryRunAll); err != nil {
		return r.decline(ctx, pod, "refused", "the dry run of a pod with a "+lacking+" fails: "+err.Error(), now)
	}
	if !inject.IsComplete(*successor, r.policy) {
		return r.decline(ctx, pod, "unreached", "a new pod would get no "+lacking+" either. The API server must reach the injector's webhook.", now)
	}
	allowed := allowances[inject.Look(pod, r.policy).Skip]
	return r.evictWithin(ctx, pod, allowed, replicas, "The pod is evicted, so that its successor gets a "+lacking+".", now)
}

// decline writes the Event that says why a pod is not evicted.
func (r *restarter) decline(ctx context.Context, pod *corev1.Pod, topic, why string, now time.Time) error {
	event := eventAbout(pod, v1alpha1.ReasonNotRestarted, topic, "The injector does not evict the pod yet, because "+why, now)
	return client.IgnoreAlreadyExists(r.client.Create(ctx, event.Object()))
}

// evictWithin evicts a pod if the allowance and the disruption budgets permit it. message is for the Event that records the eviction.
func (r *restarter) evictWithin(ctx context.Context, pod *corev1.Pod, allowed allowance, replicas int, message string, now time.Time) error {
	// 1. Check the limit of evictions, and the disruption budgets.
	owner := metav1.GetControllerOf(pod)
	recent, err := listEvictions(ctx, r.live, pod.Namespace, owner.UID, allowed.action, now.Add(-time.Hour))
	if err != nil {
		return err
	}
	ofOthers := slices.DeleteFunc(recent, func(event eventsv1.Event) bool { return event.Regarding.UID == pod.UID })
	if len(ofOthers) >= allowed.perHour*replicas {
		return r.decline(ctx, pod, "limit", "it has reached the limit of evictions in one hour for this workload.", now)
	}
	switch err := r.evict(ctx, pod, metav1.DryRunAll); {
	case apierrors.IsTooManyRequests(err):
		evictions.WithLabelValues("KeptByBudget").Inc()
		return r.decline(ctx, pod, "budget", "a PodDisruptionBudget keeps it.", now)
	case err != nil:
		return err
	}

	// 2. Record, then act. The replicas of the injector choose the same pod, so they write one Event and evict one pod.
	event := eventAbout(pod, v1alpha1.ReasonRestarting, "restart", message, now)
	event.Type, event.Action = corev1.EventTypeNormal, allowed.action
	event.Related = &corev1.ObjectReference{APIVersion: owner.APIVersion, Kind: owner.Kind, Namespace: pod.Namespace, Name: owner.Name, UID: owner.UID}
	record := event.Object()
	metav1.SetMetaDataLabel(&record.ObjectMeta, revisionLabel, pod.Labels[revisionLabel])
	if err := client.IgnoreAlreadyExists(r.client.Create(ctx, record)); err != nil {
		return fmt.Errorf("record the eviction: %w", err)
	}
	if err := r.evict(ctx, pod); err != nil {
		return err
	}
	evictions.WithLabelValues("Evicted").Inc()
	return nil
}

// successorOf returns a pod like the one that the owner creates in place of this pod.
func successorOf(pod *corev1.Pod) *corev1.Pod {
	pod = pod.DeepCopy()
	owner := metav1.GetControllerOf(pod)
	owner.BlockOwnerDeletion = nil // it would need a right to the owner
	delete(pod.Annotations, v1alpha1.HolderRefusedAnnotation)
	delete(pod.Annotations, v1alpha1.HolderFailedAnnotation)
	pod.Spec.NodeName, pod.Spec.EphemeralContainers = "", nil
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: pod.Namespace, GenerateName: owner.Name + "-", Labels: pod.Labels, Annotations: pod.Annotations,
			OwnerReferences: []metav1.OwnerReference{*owner},
		},
		Spec: pod.Spec,
	}
}

// listEvictions returns the Events of the pods of an owner that were evicted with this action after since.
func listEvictions(ctx context.Context, live client.Reader, namespace string, owner types.UID, action string, since time.Time) ([]eventsv1.Event, error) {
	var events eventsv1.EventList
	restarting := client.MatchingFields{"reason": string(v1alpha1.ReasonRestarting)}
	if err := live.List(ctx, &events, client.InNamespace(namespace), restarting); err != nil {
		return nil, fmt.Errorf("list the earlier evictions: %w", err)
	}
	var found []eventsv1.Event
	for _, event := range events.Items {
		ofOwner := event.Related != nil && event.Related.UID == owner
		if ofOwner && event.Action == action && event.EventTime.After(since) {
			found = append(found, event)
		}
	}
	return found, nil
}

// evict asks the API server to evict a pod. It returns nil if the pod is gone already, also if another pod has its name by now.
func (r *restarter) evict(ctx context.Context, pod *corev1.Pod, dryRun ...string) error {
	options := &metav1.DeleteOptions{DryRun: dryRun, Preconditions: metav1.NewUIDPreconditions(string(pod.UID))}
	err := r.client.SubResource("eviction").Create(ctx, pod, &policyv1.Eviction{DeleteOptions: options})
	if apierrors.IsConflict(err) {
		return nil
	}
	return client.IgnoreNotFound(err)
}
