package stories

import (
	"context"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// promptly is how long a pod may take to go although its holder does not hold. Its grace period is twice as long.
const promptly = 30 * time.Second

// stuckPods is a pod like kustomize-controller's. Its holder may not list triggers, so it runs and does not get ready.
const stuckPods = `
apiVersion: v1
kind: Namespace
metadata: {name: node-stuck, labels: {holdfast.dev/inject: enabled}}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: kustomize-controller, namespace: node-stuck}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: node-stuck}
rules:
- {apiGroups: [""], resources: [namespaces], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: node-stuck}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: node-stuck}
subjects:
- {kind: ServiceAccount, name: kustomize-controller, namespace: node-stuck}
---
apiVersion: v1
kind: Pod
metadata: {name: kustomize-controller, namespace: node-stuck, labels: {app: kustomize-controller}}
spec:
  serviceAccountName: kustomize-controller
  terminationGracePeriodSeconds: 60
  initContainers:
  - {name: other, image: "holdfast.test/peer:test", imagePullPolicy: Never, restartPolicy: Always, args: [pause]}
  containers:
  - {name: manager, image: "holdfast.test/peer:test", imagePullPolicy: Never, args: [pause]}
`

func startupStories() {
	BeforeAll(func(ctx SpecContext) { installed(ctx) })

	It("starts the controller although its holder does not get ready, and goes promptly when it is deleted", storyBound, func(ctx SpecContext) {
		Expect(world.Apply(ctx, stuckPods)).To(Succeed())
		DeferCleanup(func(ctx SpecContext) {
			kubectl(ctx, "delete", "namespace/node-stuck", "clusterrole/node-stuck", "clusterrolebinding/node-stuck", "--wait=false")
		}, NodeTimeout(podBound))
		pod := corev1.Pod{}
		pod.Namespace, pod.Name = "node-stuck", "kustomize-controller"
		Eventually(func(g Gomega) {
			g.Expect(admin().Get(ctx, client.ObjectKeyFromObject(&pod), &pod)).To(Succeed())
			g.Expect(statuses(pod)[manager].ContainerID).NotTo(BeEmpty(), "kubelet has started it")
		}).WithContext(ctx).WithTimeout(podBound).WithPolling(lookEvery).Should(Succeed())
		Expect(statuses(pod)[v1alpha1.HolderContainer].ContainerID).NotTo(BeEmpty())
		took := goneAfter(ctx, pod)
		AddReportEntry("the pod was gone after", took.Round(100*time.Millisecond).String())
		Expect(took).To(BeNumerically("<", promptly))
	})
}

// goneAfter deletes the pod and says how long it took.
func goneAfter(ctx context.Context, pod corev1.Pod) time.Duration {
	GinkgoHelper()
	begin := time.Now()
	kubectl(ctx, "-n", pod.Namespace, "delete", "pod", pod.Name, "--timeout="+podBound.String())
	return time.Since(begin)
}
