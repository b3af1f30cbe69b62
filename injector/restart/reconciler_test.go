package restart

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/holdfast-gitops/holdfast/internal/inject"
)

// withoutHolder is a pod of kustomize-controller's Deployment.
func withoutHolder(change func(*corev1.Pod)) *corev1.Pod {
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: "flux-system", Name: "kustomize-controller-7d8f-x", UID: "u", Labels: map[string]string{"app": "kustomize-controller", "pod-template-hash": "7d8f"},
			OwnerReferences: []metav1.OwnerReference{{Kind: "ReplicaSet", Name: "kustomize-controller-7d8f", UID: "owner", Controller: ptr.To(true)}},
		},
		Spec: corev1.PodSpec{
			ServiceAccountName: "kustomize-controller",
			Containers:         []corev1.Container{{Name: "manager", Image: "ghcr.io/fluxcd/kustomize-controller:v1.9.6"}},
		},
	}
	change(pod)
	return pod
}

func TestMissingHoldersAreReported(t *testing.T) {
	const held = "The pod has no holder, so an app with a local hold deploys as without Holdfast, and one with a stored hold gets no commit. "
	for _, row := range []struct {
		name   string
		change func(*corev1.Pod)
		want   []string // notes
	}{
		{
			"with the command that restarts the Deployment", func(*corev1.Pod) {},
			[]string{held + "To add one, run: kubectl -n flux-system rollout restart deployment/kustomize-controller --field-manager=holdfast-install"},
		},
		{
			"with the command that restarts a StatefulSet",
			func(p *corev1.Pod) { p.OwnerReferences[0].Kind, p.OwnerReferences[0].Name = "StatefulSet", "kc" },
			[]string{held + "To add one, run: kubectl -n flux-system rollout restart statefulset/kc --field-manager=holdfast-install"},
		},
		{
			"with what stands in the way of a holder",
			func(p *corev1.Pod) { p.Spec.ServiceAccountName = "flux" },
			[]string{held + "The injector cannot add one: it runs as ServiceAccount flux, and the injector's policy names only kustomize-controller, default; " +
				"name it there too, which with the chart is flux.serviceAccount; correct this, then run: kubectl -n flux-system rollout restart deployment/kustomize-controller --field-manager=holdfast-install"},
		},
		{
			"with the words of the policy that has refused a holder",
			func(p *corev1.Pod) {
				p.Annotations = map[string]string{"holdfast.dev/holder-refused": "only images of Flux"}
			},
			[]string{held + "The cluster has refused the pods with one: only images of Flux; " +
				"correct this, then run: kubectl -n flux-system rollout restart deployment/kustomize-controller --field-manager=holdfast-install"},
		},
		{
			"with the cause of a fallback",
			func(p *corev1.Pod) {
				p.Annotations = map[string]string{"holdfast.dev/holder-failed": "The proxy kept ending."}
			},
			[]string{held + "The proxy kept ending. " +
				"Correct the cause, then run: kubectl -n flux-system rollout restart deployment/kustomize-controller --field-manager=holdfast-install"},
		},
		{"but not of a pod of another program", func(p *corev1.Pod) { p.Labels["app"] = "source-controller" }, nil},
	} {
		t.Run(row.name, func(t *testing.T) {
			scheme := runtime.NewScheme()
			for _, add := range []func(*runtime.Scheme) error{corev1.AddToScheme, eventsv1.AddToScheme} {
				if err := add(scheme); err != nil {
					t.Fatal(err)
				}
			}
			store := fake.NewClientBuilder().WithScheme(scheme).
				WithObjects(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "flux-system"}}, withoutHolder(row.change)).Build()
			m := missingHolders{client: store, live: store, policy: inject.DefaultPolicy(), attempts: NewAttempts(store, inject.DefaultPolicy())}
			for range 2 { // two replicas of the injector write one Event
				if _, err := m.Reconcile(t.Context(), ctrl.Request{NamespacedName: types.NamespacedName{Name: "flux-system"}}); err != nil {
					t.Fatal(err)
				}
			}
			var events eventsv1.EventList
			if err := store.List(t.Context(), &events); err != nil {
				t.Fatal(err)
			}
			var notes []string
			for _, e := range events.Items {
				notes = append(notes, e.Note)
			}
			if diff := cmp.Diff(row.want, notes); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}
		})
	}
}
