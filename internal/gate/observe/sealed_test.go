package observe

import (
	"context"
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/internal/render"
)

// answering is an API server with one answer to an update, and one to a creation.
type answering struct {
	client.Client
	update, create error
}

func (a answering) Apply(context.Context, runtime.ApplyConfiguration, ...client.ApplyOption) error {
	return a.update
}

func (a answering) Create(context.Context, client.Object, ...client.CreateOption) error {
	return a.create
}

func TestAForcedEncryptedSecretIsValidatedWithStandIns(t *testing.T) {
	invalid := apierrors.NewInvalid(schema.GroupKind{Kind: "Secret"}, "login", nil)
	byPolicy := &apierrors.StatusError{ErrStatus: invalid.ErrStatus}
	byPolicy.ErrStatus.Message = "ValidatingAdmissionPolicy 'long' with binding 'long' denied request"
	byWebhook := apierrors.NewForbidden(corev1.Resource("secrets"), "login", errors.New("too short"))
	d := documentOf(render.Applied{Content: map[string]any{
		"apiVersion": "v1", "kind": "Secret", "data": map[string]any{"password": "ENC[AES256_GCM,data:YQ==,type:str]"}, "sops": map[string]any{},
	}})
	live := &unstructured.Unstructured{Object: map[string]any{"type": "Opaque"}}
	for _, row := range []struct {
		rule            string
		server          answering
		replaced, fails bool
	}{
		{"a valid one is updated", answering{}, false, false},
		{"an invalid one would be lost", answering{update: invalid, create: invalid}, true, true},
		{"one that is valid only as a new one is replaced", answering{update: invalid}, true, false},
		{"a policy's Invalid makes Flux replace it", answering{update: byPolicy, create: byPolicy}, true, false},
		{"a webhook's Forbidden does not", answering{update: byWebhook}, false, false},
		{"no answer is no plan", answering{update: context.DeadlineExceeded}, false, true},
	} {
		run := dryRun{cluster: cluster{Client: row.server}}
		replaced, err := run.mayReplaceSealed(t.Context(), d, live)
		if replaced != row.replaced || (err != nil) != row.fails {
			t.Errorf("%s: replaced: %t, %v", row.rule, replaced, err)
		}
	}
}
