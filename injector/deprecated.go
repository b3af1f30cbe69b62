package main

import (
	"context"
	"flag"
	"fmt"
	"net"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/injector/inject"
)

// reachedAfter is how long after its start the webhook is surely behind its Service. A pod that is evicted before would
// come back without a holder.
const reachedAfter = 30 * time.Second

// bindDeprecated defines the flags that only daa70cb needed.
func (s *settings) bindDeprecated(fs *flag.FlagSet) {
	fs.BoolVar(&s.restartMissing, "restart-missing", false, "deprecated: it evicts pods without a holder; prefer the command in the Event HolderMissing")
	fs.Duration("drain", 0, "deprecated: it has no effect; give the pod a preStop sleep, as the chart does")
	fs.String("identity", "", "deprecated: it has no effect, because the replicas elect no leader")
	fs.Func("webhook-bind-address", "deprecated: use --webhook-port", func(address string) (err error) {
		var port string
		if s.host, port, err = net.SplitHostPort(address); err == nil {
			s.port, err = strconv.Atoi(port)
		}
		return err
	})
}

// restartOnceReached lets restart evict pods when the webhook can serve their successors.
func (m *missingHolders) restartOnceReached(certified <-chan struct{}) {
	<-certified
	time.AfterFunc(reachedAfter, func() { m.restarts.Store(true) })
}

// restart evicts one pod of each workload whose pods would get a holder now.
func (m *missingHolders) restart(ctx context.Context, pods []corev1.Pod) {
	lacking, starting := map[types.UID][]*corev1.Pod{}, map[types.UID]bool{}
	for i := range pods {
		switch pod, owner := &pods[i], metav1.GetControllerOf(&pods[i]); {
		case owner == nil:
		case inject.Look(pod, m.policy).Skip == "":
			lacking[owner.UID] = append(lacking[owner.UID], pod)
		case pod.DeletionTimestamp != nil, pod.Status.Phase == corev1.PodPending:
			starting[owner.UID] = true
		}
	}
	for owner, all := range lacking {
		if starting[owner] {
			continue
		}
		switch err := m.evict(ctx, all[0], fmt.Sprintf("holdfast-restart.%s.%d", owner, len(all))); {
		case err == nil:
			evictions.WithLabelValues("Evicted").Inc()
		case apierrors.IsTooManyRequests(err):
			evictions.WithLabelValues("KeptByBudget").Inc()
		case !apierrors.IsAlreadyExists(err):
			evictions.WithLabelValues("Failed").Inc()
			log.FromContext(ctx).Error(err, "cannot evict a pod without a holder", "pod", all[0].Name)
		}
	}
}

// evict evicts the pod, unless an Event of that name exists. So only one replica evicts, and an eviction that leaves as
// many pods without a holder is not repeated until the API server has dropped the Event.
func (m *missingHolders) evict(ctx context.Context, pod *corev1.Pod, name string) error {
	request := func(dryRun ...string) error {
		options := &metav1.DeleteOptions{DryRun: dryRun, Preconditions: metav1.NewUIDPreconditions(string(pod.UID))}
		return m.client.SubResource("eviction").Create(ctx, pod, &policyv1.Eviction{DeleteOptions: options})
	}
	if err := request(metav1.DryRunAll); err != nil {
		return err
	}
	event := holderMissing(pod, inject.Result{}, time.Now())
	event.Name, event.Type, event.Reason = name, corev1.EventTypeNormal, string(v1alpha1.ReasonRestarting)
	event.Note = "The pod is evicted, so that its successor gets a holder."
	if err := m.client.Create(ctx, event); err != nil {
		return err
	}
	return client.IgnoreNotFound(request())
}
