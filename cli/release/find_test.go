package release

import (
	"bytes"
	"context"
	"strings"
	"testing"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/applier"
	application "github.com/holdfast-gitops/holdfast/internal/argocd"
)

// fields is what a manager that applies a hold owns.
func fields(manager, owned string) []metav1.ManagedFieldsEntry {
	f := &metav1.FieldsV1{}
	f.SetRawString(owned)
	return []metav1.ManagedFieldsEntry{{Manager: manager, Operation: metav1.ManagedFieldsOperationApply, APIVersion: "v1", FieldsType: "FieldsV1", FieldsV1: f}}
}

// kustomization is held by what by says.
func kustomization(name, by string) *kustomizev1.Kustomization {
	return &kustomizev1.Kustomization{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: "flux-system", Name: name, UID: "k", Annotations: map[string]string{v1alpha1.HeldByAnnotation: by},
			ManagedFields: fields("holdfast", `{"f:metadata":{"f:annotations":{"f:holdfast.dev/held-by":{}}},"f:spec":{"f:suspend":{}}}`),
		},
		Spec: kustomizev1.KustomizationSpec{Suspend: true},
	}
}

// frozen is a GitRepository that manager suspended.
func frozen(name, manager string) *sourcev1.GitRepository {
	return &sourcev1.GitRepository{
		ObjectMeta: metav1.ObjectMeta{Namespace: "flux-system", Name: name, UID: "g", ManagedFields: fields(manager, `{"f:spec":{"f:suspend":{}}}`)},
		Spec:       sourcev1.GitRepositorySpec{Suspend: true},
	}
}

func trigger(name, uid, holds string) *v1alpha1.FluxTrigger {
	return &v1alpha1.FluxTrigger{
		ObjectMeta: metav1.ObjectMeta{Namespace: "team-a", Name: name, UID: types.UID(uid)},
		Spec:       v1alpha1.FluxTriggerSpec{KustomizationRef: v1alpha1.NamespacedReference{Namespace: "flux-system", Name: holds}},
	}
}

// reaching is a releaser of a cluster with these objects, seen through funcs.
func reaching(t *testing.T, funcs interceptor.Funcs, objs ...client.Object) *Releaser {
	t.Helper()
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{v1alpha1.AddToScheme, corev1.AddToScheme, kustomizev1.AddToScheme, sourcev1.AddToScheme, application.AddToScheme} {
		if err := add(scheme); err != nil {
			t.Fatal(err)
		}
	}
	c := fake.NewClientBuilder().WithScheme(scheme).WithObjects(objs...).WithInterceptorFuncs(funcs).WithReturnManagedFields().Build()
	return &Releaser{client: c, applier: refusing{}, timeout: time.Minute, now: time.Now, appliers: new(appliers)}
}

// refusing is an applier whose writes always lose against another client.
type refusing struct{ applier.Applier }

func (refusing) Release(context.Context, applier.Target) error { return applier.ErrMoved }

var kubeSystem = &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "kube-system", UID: "here"}}

func TestAllFindsEveryTriggerAndWhatTriggersThatAreGoneLeftBehind(t *testing.T) {
	bare := kustomization("bare", "")
	bare.Annotations, bare.ManagedFields, bare.Finalizers = nil, nil, []string{v1alpha1.HoldFinalizer}
	forged := kustomization("forged", "here/gone")
	forged.ManagedFields[0].Manager = "other"
	going := kustomization("going", "")
	going.DeletionTimestamp, going.Finalizers = new(metav1.Now()), []string{"example.com/backup"}
	r := reaching(t, interceptor.Funcs{}, kubeSystem, trigger("app", "t1", "app"), going,
		kustomization("app", "here/t1"), kustomization("left", "here/gone"), kustomization("far", "there/t9"), bare, forged, frozen("theirs", "other"), frozen("app", "holdfast"),
		&kustomizev1.Kustomization{ObjectMeta: metav1.ObjectMeta{Namespace: "flux-system", Name: "free"}, Spec: kustomizev1.KustomizationSpec{Suspend: true}},
		&application.Application{ObjectMeta: metav1.ObjectMeta{Namespace: "argocd", Name: "left", Annotations: map[string]string{v1alpha1.AutomatedSyncAnnotation: "null"}}},
		&application.Application{ObjectMeta: metav1.ObjectMeta{Namespace: "argocd", Name: "free"}})
	work, err := r.Everything(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	err = r.Preview(&out, work)
	want := `Application argocd/left: would be handed back; its trigger is gone
FluxTrigger team-a/app: would be deleted, and Kustomization flux-system/app handed back
Kustomization flux-system/bare: would be handed back; its trigger is gone
Kustomization flux-system/far: cannot be handed back: a trigger in another cluster holds it (the uid of kube-system there is there); run this command there
Kustomization flux-system/left: would be handed back; its trigger is gone
GitRepository flux-system/app: would be handed back; its trigger is gone
`
	if out.String() != want || err == nil || !strings.Contains(err.Error(), "1 of 6") {
		t.Errorf("%v\n%s", err, out.String())
	}
}

func TestAllWorksWithoutTheKindsOfHoldfast(t *testing.T) {
	r := reaching(t, interceptor.Funcs{List: func(ctx context.Context, c client.WithWatch, l client.ObjectList, opts ...client.ListOption) error {
		if _, ok := l.(*v1alpha1.FluxTriggerList); ok {
			return &meta.NoKindMatchError{GroupKind: schema.GroupKind{Group: "holdfast.dev", Kind: "FluxTrigger"}}
		}
		return c.List(ctx, l, opts...)
	}}, kubeSystem, kustomization("left", "here/gone"))
	if work, err := r.Everything(t.Context()); err != nil || len(work) != 1 || work[0].String() != "Kustomization flux-system/left" {
		t.Errorf("%v, %v", work, err)
	}
}

func TestOneThatCannotBeHandedBackKeepsNoOther(t *testing.T) {
	forbidden := apierrors.NewForbidden(schema.GroupResource{Group: "holdfast.dev", Resource: "fluxtriggers"}, "secret", nil)
	r := reaching(t, interceptor.Funcs{Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
		if key.Name == "denied" {
			return forbidden
		}
		return c.Get(ctx, key, o, opts...)
	}}, trigger("app", "t1", "app"), &kustomizev1.Kustomization{ObjectMeta: metav1.ObjectMeta{Namespace: "flux-system", Name: "app"}})
	work, err := r.Named(t.Context(), []types.NamespacedName{
		{Namespace: "team-a", Name: "none"}, {Namespace: "team-a", Name: "denied"}, {Namespace: "team-a", Name: "app"},
	})
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	err = r.HandBackAll(t.Context(), &out, work)
	lines := strings.Split(strings.TrimSpace(out.String()), "\n")
	for i, want := range []string{
		"FluxTrigger team-a/none: not handed back: it does not exist",
		"FluxTrigger team-a/denied: not handed back: you may not get fluxtriggers.holdfast.dev in namespace team-a",
		"FluxTrigger team-a/app: deleted; it did not hold Kustomization flux-system/app",
	} {
		if len(lines) != 3 || !strings.HasPrefix(lines[i], want) {
			t.Errorf("line %d of\n%s\nwant %q", i, out.String(), want)
		}
	}
	if err == nil || !strings.Contains(err.Error(), "2 of 3") {
		t.Errorf("in sum: %v", err)
	}
}

func TestASecondReleaseDoesNotDenyTheHold(t *testing.T) {
	deleted := trigger("app", "t1", "app")
	deleted.Finalizers, deleted.DeletionTimestamp = []string{"example.org/other"}, new(metav1.Now())
	r := reaching(t, interceptor.Funcs{}, deleted, &kustomizev1.Kustomization{ObjectMeta: metav1.ObjectMeta{Namespace: "flux-system", Name: "app"}})
	work, err := r.Named(t.Context(), []types.NamespacedName{client.ObjectKeyFromObject(deleted)})
	if err != nil {
		t.Fatal(err)
	}
	deleted.Finalizers = nil // the holder ends the hand-back that the first command has begun
	if err := r.client.Update(t.Context(), deleted); err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	const want = "FluxTrigger team-a/app: its deletion had begun before; nothing of a hold is left on Kustomization flux-system/app\n"
	if err := r.HandBackAll(t.Context(), &out, work); err != nil || out.String() != want {
		t.Errorf("it prints %q, want %q: %v", out.String(), want, err)
	}
}

func TestAnInterruptionEndsTheWait(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	r := reaching(t, interceptor.Funcs{}, kustomization("left", "here/gone"))
	_, err := r.handBack(ctx, &progress{Held: Held{Trigger: triggerOf(client.ObjectKey{Namespace: "flux-system", Name: "left"}, "gone")}})
	if err == nil || !strings.Contains(err.Error(), "run this again") {
		t.Errorf("it ends with %v", err)
	}
}

// thawing is an applier that lets a source go so thoroughly that nothing of it is left.
type thawing struct {
	applier.Applier
	client client.Client
}

func (a thawing) Thaw(ctx context.Context, source applier.Target) error {
	return a.client.Delete(ctx, &sourcev1.GitRepository{ObjectMeta: metav1.ObjectMeta{Namespace: source.Namespace, Name: source.Name, UID: source.UID}})
}

func TestASourceThatIsFrozenIsLetGo(t *testing.T) {
	r := reaching(t, interceptor.Funcs{}, frozen("app", "holdfast"))
	r.applier = thawing{client: r.client}
	work, err := r.frozen(t.Context(), nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	if err := r.HandBackAll(t.Context(), &out, work); err != nil || !strings.HasSuffix(out.String(), "fetches again\n") {
		t.Errorf("%v, %q", err, out.String())
	}
}

func TestNothingHeldIsSaid(t *testing.T) {
	r := reaching(t, interceptor.Funcs{}, kubeSystem)
	work, err := r.Everything(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	if err := r.HandBackAll(t.Context(), &out, work); err != nil || out.String() != "nothing is held\n" {
		t.Errorf("%v, %q", err, out.String())
	}
}
