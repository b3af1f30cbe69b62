package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/keep"
)

func TestWhichWritesTheWebhookChanges(t *testing.T) {
	const (
		argoCD                           = "system:serviceaccount:argocd:argocd-application-controller"
		kept, answered, ignored, refused = "/replicas", "/metadata/labels/holdfast.dev~1kept", "", "refused"
	)
	type call struct {
		keep.Writer
		kind, uid, label, partOf string
		unreadable               bool
	}
	record := v1alpha1.EditedObject{UID: "web", Fields: []v1alpha1.UndoneField{{Path: []v1alpha1.FieldStep{{Key: "replicas"}}}}}
	trigger := &v1alpha1.ArgoCDTrigger{ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "web", UID: "trigger"}}
	trigger.Status.Kept = &v1alpha1.Kept{Objects: []v1alpha1.EditedObject{record}}
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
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
		{"a trigger that cannot be read", func(c *call) { c.unreadable = true }, refused},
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
			h := &keepHandler{live: cluster}
			if c.unreadable {
				h.live = interceptor.NewClient(cluster, interceptor.Funcs{
					Get: func(context.Context, client.WithWatch, client.ObjectKey, client.Object, ...client.GetOption) error {
						return errors.New("timeout")
					},
				})
			}
			scaled := func(replicas int) []byte {
				return fmt.Appendf(nil, `{"kind":%q,"replicas":%d,"metadata":{"uid":%q,"labels":{%q:%q,"app.kubernetes.io/part-of":%q}}}`,
					c.kind, replicas, c.uid, v1alpha1.KeptLabel, c.label, c.partOf)
			}
			var req admission.Request
			req.Kind.Kind, req.UserInfo.Username, req.DryRun = c.kind, c.User, &c.DryRun
			req.OldObject.Raw, req.Object.Raw = scaled(5), scaled(2)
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
