package main

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/holdfast-gitops/holdfast/injector/inject"
)

func TestAnEvictionThatDoesNotHelpIsNotRepeated(t *testing.T) {
	evicted, budget := "", error(apierrors.NewTooManyRequests("a budget keeps it", 1))
	m := missingHolders{policy: inject.DefaultPolicy(), client: fake.NewClientBuilder().WithInterceptorFuncs(interceptor.Funcs{
		SubResourceCreate: func(_ context.Context, _ client.Client, _ string, pod, eviction client.Object, _ ...client.SubResourceCreateOption) error {
			if budget == nil && len(eviction.(*policyv1.Eviction).DeleteOptions.DryRun) == 0 {
				evicted += pod.GetName()
			}
			return budget
		},
	}).Build()}
	for _, names := range []string{"ab", "ab", "b", "c"} { // the successor of b has no holder either
		var pods []corev1.Pod
		for _, name := range names {
			pods = append(pods, *withoutHolder(func(p *corev1.Pod) {
				p.Name, p.OwnerReferences = string(name), []metav1.OwnerReference{{UID: "workload", Controller: new(true)}}
			}))
		}
		m.restart(t.Context(), pods)
		budget = nil
	}
	if evicted != "ab" {
		t.Errorf("evicted %q, want a and b", evicted)
	}
}
