package webhook

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	metadatafake "k8s.io/client-go/metadata/fake"
	"k8s.io/client-go/rest"
	clienttesting "k8s.io/client-go/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/keep"
)

func TestWhichWritesTheWebhookChanges(t *testing.T) {
	const (
		argoCD                           = "system:serviceaccount:argocd:argocd-application-controller"
		kept, answered, ignored, refused = "/replicas", "/metadata/labels/holdfast.dev~1kept", "", "refused"
		fluxForce, argoCDForce           = `"kustomize.toolkit.fluxcd.io/force":"Enabled"`, `"argocd.argoproj.io/sync-options":"Force=true"`
	)
	type call struct {
		keep.Writer
		kind, uid, label, partOf string
		storedMarks, marks       string // annotations of the stored object and of the written one
		unreadable               bool
		invalid                  bool // with the kept field
	}
	record := v1alpha1.EditedObject{UID: "web", Fields: []v1alpha1.UndoneField{{Path: []v1alpha1.FieldStep{{Key: "replicas"}}}}}
	trigger := &v1alpha1.ArgoCDTrigger{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "web", UID: "trigger"}}
	staying := v1alpha1.EditedObject{UID: "worker", Staying: []v1alpha1.StayingEdit{{Author: "alice"}}}
	onlyStays := func(c *call) { c.uid, c.label = "worker", keep.Label("trigger", staying) }
	trigger.Status.Kept = &v1alpha1.Kept{Objects: []v1alpha1.EditedObject{record, staying}}
	scheme := runtime.NewScheme()
	if err := errors.Join(v1alpha1.AddToScheme(scheme), argocd.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	cluster := fake.NewClientBuilder().WithScheme(scheme).WithObjects(trigger).Build()

	for _, row := range []struct {
		name   string
		change func(*call)
		want   string
	}{
		{"Flux as a tenant's account", func(*call) {}, kept},
		{"a dry run of helm-controller", func(c *call) { c.FieldManager, c.DryRun = "helm-controller", true }, kept},
		{"a replace by Argo CD", func(c *call) { c.User, c.FieldManager = argoCD, "" }, kept},
		{"the holder with Argo CD's account", func(c *call) { c.User, c.FieldManager = argoCD, v1alpha1.KeepingFieldManager }, ignored},
		{"a person with Flux's field manager", func(c *call) { c.User, c.unreadable = "alice", true }, ignored},
		{"a pipeline", func(c *call) { c.FieldManager = "kubectl-set" }, ignored},
		{"a label that was copied to another object", func(c *call) { c.uid = "copy" }, ignored},
		{"a record with other paths", func(c *call) { c.label = keep.Label("trigger", v1alpha1.EditedObject{UID: "web"}) }, ignored},
		{"a label whose trigger is gone", func(c *call) { c.label = keep.Label("gone", record) }, ignored},
		{"a Secret", func(c *call) { c.kind = "Secret" }, ignored},
		{"a part of Flux", func(c *call) { c.partOf = "flux" }, ignored},
		{"an object that Flux may force", func(c *call) { c.storedMarks = fluxForce }, ignored},
		{"an object that Argo CD may force", func(c *call) { c.storedMarks = argoCDForce }, ignored},
		{"a write that brings Flux's force", func(c *call) { c.marks = fluxForce }, refused},
		{"a write that brings Argo CD's Force", func(c *call) { c.marks = argoCDForce }, refused},
		{"a write that is valid only without the edit only gets a mark", func(c *call) { c.invalid = true }, "/metadata/annotations/holdfast.dev~1rejected"},
		{"a trigger that cannot be read", func(c *call) { c.unreadable = true }, refused},
		{"a refused edit stops no write that brings force", func(c *call) { onlyStays(c); c.marks = fluxForce }, ignored},
		{"nor one whose trigger cannot be read", func(c *call) { onlyStays(c); c.unreadable = true }, ignored},
		{"a probe", func(c *call) { c.FieldManager, c.DryRun = keep.ProbeManager, true }, answered},
		{"a probe whose trigger cannot be read", func(c *call) { c.FieldManager, c.DryRun, c.unreadable = keep.ProbeManager, true, true }, refused},
		{"a probe that is no dry run", func(c *call) { c.FieldManager = keep.ProbeManager }, ignored},
		{"a probe for a replace", func(c *call) { c.User, c.FieldManager, c.DryRun = argoCD, keep.ReplaceProbeManager, true }, answered},
		{"the same under impersonation", func(c *call) { c.FieldManager, c.DryRun = keep.ReplaceProbeManager, true }, ignored},
	} {
		t.Run(row.name, func(t *testing.T) {
			c := call{kind: "Deployment", uid: "web", label: keep.Label("trigger", record)}
			c.Writer = keep.Writer{User: "system:serviceaccount:team:flux", FieldManager: "kustomize-controller"}
			row.change(&c)
			api := metadatafake.NewSimpleMetadataClient(runtime.NewScheme())
			api.PrependReactor("patch", "*", func(action clienttesting.Action) (bool, runtime.Object, error) {
				keepsReplicas := !strings.Contains(string(action.(clienttesting.PatchAction).GetPatch()), "replicas")
				if c.invalid && keepsReplicas {
					return true, nil, apierrors.NewBadRequest("too many replicas")
				}
				return true, &metav1.PartialObjectMetadata{}, nil
			})
			h := &keepHandler{live: cluster, dryRuns: api}
			if c.unreadable {
				h.live = interceptor.NewClient(cluster, interceptor.Funcs{
					Get: func(context.Context, client.WithWatch, client.ObjectKey, client.Object, ...client.GetOption) error {
						return errors.New("timeout")
					},
				})
			}
			scaled := func(replicas int, marks string) []byte {
				return fmt.Appendf(nil, `{"kind":%q,"replicas":%d,"metadata":{"uid":%q,"annotations":{%s},"labels":{%q:%q,"app.kubernetes.io/part-of":%q}}}`,
					c.kind, replicas, c.uid, marks, v1alpha1.KeptLabel, c.label, c.partOf)
			}
			var req admission.Request
			req.Kind.Kind, req.UserInfo.Username, req.DryRun = c.kind, c.User, &c.DryRun
			req.OldObject.Raw, req.Object.Raw = scaled(5, c.storedMarks), scaled(2, c.marks)
			req.Options.Raw = fmt.Appendf(nil, `{"fieldManager":%q}`, c.FieldManager)

			response := h.Handle(t.Context(), req)
			var got []string
			for _, patch := range response.Patches {
				got = append(got, patch.Path)
			}
			if !response.Allowed {
				got = append(got, refused)
			}
			if strings.Join(got, " ") != row.want {
				t.Errorf("got %q, want %q: %v", got, row.want, response.Result)
			}
		})
	}
}

func TestWhatTheFirstCallForATriggerAsksOfTheAPIServer(t *testing.T) {
	const (
		head              = `{"apiVersion":"meta.k8s.io/v1","kind":"PartialObjectMetadata","metadata":{"namespace":"team","name":"web","uid":"trigger"}}`
		whole             = `{"apiVersion":"holdfast.dev/v1alpha1","kind":"FluxTrigger","metadata":{"uid":"trigger"}}`
		list              = `{"apiVersion":"meta.k8s.io/v1","kind":"PartialObjectMetadataList","items":[%s]}`
		flux, argoCD, one = "fluxtriggers", "argocdtriggers", "namespaces/team/fluxtriggers/web"
		fromCache         = "?resourceVersion=0"
	)
	for _, row := range []struct {
		name, manager string
		cached        string // the FluxTriggers in the API server's cache
		requests      []string
		allowed       bool
	}{
		{"a probe reads only from its cache", keep.ProbeManager, head, []string{flux + fromCache, argoCD + fromCache, one + fromCache}, true},
		{"a probe fails if that cache lags", keep.ProbeManager, "", []string{flux + fromCache, argoCD + fromCache}, false},
		{"an applier's write does not trust that cache", "helm-controller", "", []string{flux, argoCD, one}, true},
	} {
		t.Run(row.name, func(t *testing.T) {
			requests := make(chan string, 100)
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				request := strings.TrimPrefix(r.URL.RequestURI(), "/apis/holdfast.dev/v1alpha1/")
				requests <- request
				w.Header().Set("Content-Type", "application/json")
				fmt.Fprint(w, map[string]string{
					flux: fmt.Sprintf(list, head), flux + fromCache: fmt.Sprintf(list, row.cached), argoCD + fromCache: fmt.Sprintf(list, ""),
					argoCD: fmt.Sprintf(list, ""), one: whole, one + fromCache: head,
				}[request])
			}))
			defer server.Close()
			h, err := newKeepHandler(&rest.Config{Host: server.URL}, client.ObjectKey{})
			if err != nil {
				t.Fatal(err)
			}
			var req admission.Request
			req.UserInfo.Username, req.DryRun = "system:serviceaccount:team:flux", new(true)
			req.Object.Raw = fmt.Appendf(nil, `{"kind":"Deployment","metadata":{"labels":{%q:"trigger.digest"}}}`, v1alpha1.KeptLabel)
			req.OldObject, req.Options.Raw = req.Object, fmt.Appendf(nil, `{"fieldManager":%q}`, row.manager)

			response := h.Handle(t.Context(), req)
			var got []string
			for len(requests) > 0 {
				got = append(got, <-requests)
			}
			if !slices.Equal(got, row.requests) || response.Allowed != row.allowed {
				t.Errorf("it asks for %q, and answers %+v", got, response.Result)
			}
		})
	}
}
