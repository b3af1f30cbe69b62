package install

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	appsv1 "k8s.io/api/apps/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta/testrestmapper"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/uuid"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/helm/releases"
	"github.com/holdfast-gitops/holdfast/internal/inject"
)

// world is a cluster in memory, in which a step can be made to fail. It also stands for Helm, the injector and the node.
// Each controller has one pod, which is replaced as in a StatefulSet: only while it is ready, or once it is deleted.
type world struct {
	*Cluster
	t          *testing.T
	installed  *releases.Revision
	denied     string // a verb and a resource
	refuses    bool   // a policy refuses each pod with a holder
	harm       error  // with which the chart stops a change
	unpullable string // the pods whose names begin so cannot pull the tag "new"
}

func newWorld(t *testing.T, objects ...client.Object) *world {
	t.Helper()
	scheme := runtime.NewScheme()
	kinds := runtime.NewSchemeBuilder(clientgoscheme.AddToScheme, apiextensionsv1.AddToScheme, v1alpha1.AddToScheme, argocd.AddToScheme,
		kustomizev1.AddToScheme, sourcev1.AddToScheme)
	must(t, kinds.AddToScheme(scheme))
	mapper := testrestmapper.TestOnlyStaticRESTMapper(clientgoscheme.Scheme)
	w := &world{t: t, unpullable: "none"}
	w.Cluster = &Cluster{helm: worldHelm{w}, kubernetes: "v1.31.2-eks-7f9249a", timeout: time.Minute, progress: func(string) {}}
	w.namespacedKinds = namespacedKinds
	w.client = fake.NewClientBuilder().WithScheme(scheme).WithRESTMapper(mapper).WithReturnManagedFields().WithInterceptorFuncs(interceptor.Funcs{
		Create: w.create,
		Apply: func(context.Context, client.WithWatch, runtime.ApplyConfiguration, ...client.ApplyOption) error {
			return nil // each is a dry run, which the fake client would carry out
		},
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, patch client.Patch, options ...client.PatchOption) error {
			defer w.rollOut()
			return c.Patch(ctx, o, patch, options...)
		},
		Delete: func(ctx context.Context, c client.WithWatch, o client.Object, options ...client.DeleteOption) error {
			defer w.rollOut()
			return c.Delete(ctx, o, options...)
		},
	}).Build()
	w.add(objects...)
	must(t, w.locate(t.Context(), ""))
	return w
}

func namespacedKinds() (served []*metav1.APIResourceList, _ error) {
	for version, kinds := range map[string]string{
		"v1":                     "Pod Secret ConfigMap ServiceAccount Event",
		"apps/v1":                "Deployment",
		"coordination.k8s.io/v1": "Lease",
		"networking.k8s.io/v1":   "Ingress",
		"holdfast.dev/v1alpha1":  "WatchRule GitOpsSource",
	} {
		group := &metav1.APIResourceList{GroupVersion: version}
		for kind := range strings.FieldsSeq(kinds) {
			group.APIResources = append(group.APIResources, metav1.APIResource{Kind: kind, Verbs: []string{"list", "delete"}})
		}
		served = append(served, group)
	}
	return served, nil
}

func (w *world) add(objects ...client.Object) {
	for _, o := range objects {
		must(w.t, w.client.Create(w.t.Context(), o))
		if o.GetNamespace() != "" {
			must(w.t, client.IgnoreAlreadyExists(w.client.Create(w.t.Context(), &corev1.Namespace{ObjectMeta: named("", o.GetNamespace())})))
		}
	}
	w.rollOut()
}

func (w *world) create(ctx context.Context, c client.WithWatch, o client.Object, options ...client.CreateOption) error {
	switch o := o.(type) {
	case *authorizationv1.SelfSubjectAccessReview:
		o.Status.Allowed = o.Spec.ResourceAttributes.Verb+" "+o.Spec.ResourceAttributes.Resource != w.denied
		return nil
	case *authorizationv1.SubjectAccessReview: // gitmirror has no role beyond those of the release
		asked := o.Spec.ResourceAttributes
		if w.installed != nil {
			granted, _ := w.installed.Values.At(readResourcesPath).([]any)
			o.Status.Allowed = slices.Contains(granted, any(asked.Resource+"."+asked.Group))
		}
		return nil
	case *corev1.Pod:
		if w.refuses && inject.HasHolder(*o) {
			return apierrors.NewBadRequest("only images of Argo CD")
		}
		w.start(o)
	}
	return c.Create(ctx, o, options...)
}

func (w *world) start(pod *corev1.Pod) {
	pod.UID = uuid.NewUUID()
	var namespace corev1.Namespace
	must(w.t, w.client.Get(w.t.Context(), client.ObjectKey{Name: pod.Namespace}, &namespace))
	first := pod.Spec.Containers[0]
	if w.installed != nil && isLabelled(&namespace) && inject.Recognise(pod) != "" {
		first = corev1.Container{Name: v1alpha1.HolderContainer, Image: "holdfast:" + w.installed.Values.Text("image.tag")}
		pod.Spec.InitContainers = []corev1.Container{first}
		if inject.Recognise(pod) == inject.Flux && w.installed.Values.At("flux.localHold") != false {
			pod.Spec.InitContainers = append(pod.Spec.InitContainers, corev1.Container{Name: v1alpha1.ProxyContainer})
		}
	}
	status := corev1.ContainerStatus{Name: first.Name, Image: first.Image}
	switch {
	case strings.HasPrefix(pod.GenerateName, w.unpullable) && strings.HasSuffix(first.Image, ":new"):
		status.State.Waiting = &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: "401 Unauthorized"}
	case pod.Spec.RestartPolicy == corev1.RestartPolicyNever:
		status.State.Terminated = &corev1.ContainerStateTerminated{}
	default:
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
	}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{status}
}

func (w *world) look() survey {
	s, err := w.survey(w.t.Context())
	must(w.t, err)
	return s
}

func (w *world) rollOut() {
	for _, c := range w.look().controllers {
		switch {
		case len(c.pods) == 0:
			must(w.t, w.client.Create(w.t.Context(), c.newPod()))
		case inject.IsReady(c.pods[0]) && c.pods[0].Annotations[restartedAt] != c.Template.Annotations[restartedAt]:
			must(w.t, w.client.Delete(w.t.Context(), &c.pods[0]))
		}
	}
}

// state describes the release, and the first controller with all pods of its namespace.
func (w *world) state() string {
	s := w.look()
	c := s.controllers[0]
	text := fmt.Sprintf("release %q, label %t", s.kept().Text("image.tag"), isLabelled(c.namespace))
	pods, err := w.pods(w.t.Context(), c.Namespace, &client.ListOptions{})
	must(w.t, err)
	for _, pod := range pods {
		text += fmt.Sprintf(", holder %q, ready %t", inject.HolderImage(pod), inject.IsReady(pod))
	}
	return text + ", restarted " + c.Template.Annotations[restartedAt]
}

func (w *world) install(ctx context.Context, r Request) error {
	plan, err := w.PlanInstall(ctx, r)
	if err != nil {
		return err
	}
	return w.Install(ctx, plan)
}

type worldHelm struct{ w *world }

func (h worldHelm) Current() (*releases.Revision, error) { return h.w.installed, nil }
func (h worldHelm) Uninstall() error                     { return h.Revert(releases.Change{}) }

func (h worldHelm) Preview(change releases.Change) ([]*unstructured.Unstructured, error) {
	if h.w.harm != nil {
		return nil, h.w.harm
	}
	withoutKinds := change.Values.With("crds.enabled", false) // they take most of the time of a render
	return change.Chart.Render(h.w.t.Context(), h.w.name, withoutKinds, h.w.kubernetes)
}

func (h worldHelm) Revert(change releases.Change) error {
	h.w.installed = change.From
	return nil
}

func (h worldHelm) Apply(ctx context.Context, change releases.Change) (bool, error) {
	h.w.installed = &releases.Revision{Chart: change.Chart, Values: change.Values}
	if h.w.unpullable == injectorName {
		h.w.add(&corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: h.w.name.Namespace, GenerateName: injectorName, Labels: ofInjector},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Image: "holdfast:new"}}},
		})
		select {
		case <-ctx.Done():
		case <-time.After(change.Timeout):
		}
	}
	return true, ctx.Err()
}

// named returns metadata, with labels as NAME=VALUE.
func named(namespace, name string, labels ...string) metav1.ObjectMeta {
	meta := metav1.ObjectMeta{Namespace: namespace, Name: name}
	for _, label := range labels {
		key, value, _ := strings.Cut(label, "=")
		metav1.SetMetaDataLabel(&meta, key, value)
	}
	return meta
}

func deployment(namespace, name string) client.Object {
	pod := corev1.PodTemplateSpec{ObjectMeta: named("", "", "app="+name)}
	pod.Spec = corev1.PodSpec{ServiceAccountName: "gitops", Containers: []corev1.Container{{Name: "manager"}}}
	return &appsv1.Deployment{ObjectMeta: named(namespace, name), Spec: appsv1.DeploymentSpec{Template: pod, Selector: metav1.SetAsLabelSelector(pod.Labels)}}
}

func fluxIn(namespace string) client.Object { return deployment(namespace, "kustomize-controller") }

func argoCD() client.Object {
	const name = "argocd-application-controller"
	pod := corev1.PodTemplateSpec{ObjectMeta: named("", "", "app.kubernetes.io/name="+name)}
	pod.Spec.Containers = []corev1.Container{{Args: []string{name}}}
	return &appsv1.StatefulSet{ObjectMeta: named("cd", name), Spec: appsv1.StatefulSetSpec{Template: pod, Selector: metav1.SetAsLabelSelector(pod.Labels)}}
}

// request returns the flags --image with this tag, unless it is empty, and --set.
func request(t *testing.T, tag string, set ...string) Request {
	t.Helper()
	values, err := releases.ReadValues(nil, nil, set)
	must(t, err)
	r := Request{Values: values, Wait: true}
	if tag != "" {
		r.Image = Image{repository: "registry.example/ops/holdfast", tag: tag}
	}
	return r
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// expect checks that a text has each part, and none that begins with "!".
func expect(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		wanted, absent := strings.CutPrefix(part, "!")
		if strings.Contains(text, wanted) == absent {
			t.Errorf("want %s in:\n%s", part, text)
		}
	}
}
