package restart

import (
	"context"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/inject"
)

// A proxy without its holder keeps each locally held Kustomization from deploying, and a proxy that is down stops all of them. So does a
// holder that has never started, because the controller waits for it. The injector then falls back to Flux or Argo CD alone: it evicts
// such a pod, and adds nothing to the next one. That pod stays for an hour. The pods of a rollout get a holder again.

// retryAfter is how long the pod after a fallback stays. A stored hold gets no push without a holder, and a registry's outage ends
// by itself. Each try restarts the controller, so tries must be rare.
const retryAfter = time.Hour

// fallbackLasts is how long after such an eviction the new pods of the same owner get no holder and no proxy.
const fallbackLasts = 10 * time.Minute

// revisionLabel is copied from an evicted pod to its Event. A rollout of a StatefulSet changes this label, and not the owner.
const revisionLabel = appsv1.StatefulSetRevisionLabel

// fallbacks limits those evictions. Their Events also tell each replica of the injector to leave the next pod alone.
var fallbacks = allowance{action: "EvictFailed", perHour: 3}

// fallBack evicts at most one pod of each workload, whose holder or proxy has been down for too long.
func (r *restarter) fallBack(ctx context.Context, namespace string, byWorkload map[string][]*corev1.Pod, now time.Time) {
	outages := map[types.UID]outage{}
	for _, siblings := range byWorkload {
		for _, pod := range siblings {
			if inject.HasProxy(*pod) || pod.Status.Phase == corev1.PodPending {
				next := r.outages[namespace][pod.UID].after(pod, now)
				next.isHopeless = next.cause != "" && r.isFailedTry(ctx, pod, now)
				outages[pod.UID] = next
			}
		}
		pod := nextFallback(siblings, outages)
		if pod == nil {
			continue
		}
		message := "In pod " + pod.Name + ", " + outages[pod.UID].cause + ". The injector has replaced that pod by one without the holder and the proxy."
		if err := r.evictWithin(ctx, pod, fallbacks, len(siblings), message, now); err != nil {
			evictions.WithLabelValues("Failed").Inc()
			log.FromContext(ctx).Error(err, "cannot evict a pod whose holder or proxy is down", "pod", pod.Name)
		}
	}
	r.outages[namespace] = outages
}

// isFailedTry reports whether a pod has replaced the one after a fallback, and its controller has not even started. The first
// failure gets some minutes to pass. The hourly tries do not, so each stops deploys hardly longer than any restart.
func (r *restarter) isFailedTry(ctx context.Context, pod *corev1.Pod, now time.Time) bool {
	if pod.Status.Phase != corev1.PodPending {
		return false
	}
	tries, err := listEvictions(ctx, r.live, pod.Namespace, metav1.GetControllerOf(pod).UID, allowances[inject.SkipFailed].action, now.Add(-outageAllowed))
	if err != nil {
		log.FromContext(ctx).Error(err, "cannot read whether a pod with a holder is being tried again")
	}
	return len(tries) > 0
}

// nextFallback returns the pod of a workload that must give way to its controller alone, or nil.
func nextFallback(siblings []*corev1.Pod, outages map[types.UID]outage) *corev1.Pod {
	if slices.ContainsFunc(siblings, isStopping) {
		return nil
	}
	for _, pod := range siblings {
		// Example: the new pod of a rollout cannot pull its image. The old pod still deploys, and a pod without a holder would end it.
		// The pods of a StatefulSet are shards, so none deploys for another.
		isShard := metav1.GetControllerOf(pod).Kind == "StatefulSet"
		isHarmless := !isShard && pod.Status.Phase == corev1.PodPending && slices.ContainsFunc(siblings, func(pod *corev1.Pod) bool { return inject.IsReady(*pod) })
		if outages[pod.UID].isTooLong() && !isHarmless {
			return pod
		}
	}
	return nil
}

// isRecentFallback reports whether a pod has followed a fallback, and is too young to give way to another try with a holder.
func isRecentFallback(pod *corev1.Pod, now time.Time) bool {
	return pod.Annotations[v1alpha1.HolderFailedAnnotation] != "" && now.Sub(pod.CreationTimestamp.Time) < retryAfter
}

// recentFallback returns the message of a fallback that still lasts for a new pod with an owner, or "" if there is none.
func recentFallback(ctx context.Context, live client.Reader, namespace string, pod *corev1.Pod, now time.Time) string {
	events, err := listEvictions(ctx, live, namespace, metav1.GetControllerOf(pod).UID, fallbacks.action, now.Add(-fallbackLasts))
	if err != nil {
		log.FromContext(ctx).Error(err, "cannot read whether a holder or a proxy has failed, so the pod gets both")
	}
	for _, event := range events {
		if event.Labels[revisionLabel] == pod.Labels[revisionLabel] {
			return event.Note
		}
	}
	return ""
}
