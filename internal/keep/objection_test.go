package keep

import (
	"errors"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestAnObjectionHasNoValue(t *testing.T) {
	invalid := func(value any, detail string) error {
		return apierrors.NewInvalid(schema.GroupKind{Kind: "Pod"}, "web", field.ErrorList{field.Invalid(field.NewPath("spec", "a"), value, detail)})
	}
	for _, row := range []struct {
		rule      string
		rejection error
		want      string
	}{
		{"validation names the field and the rule", invalid("2Gi", "must be below the limit"), "spec.a (Invalid value: …: must be below the limit)"},
		{"a value may have quotes and lines", invalid("a\"\nhunter2", "unlike 'hunter2'"), "spec.a (Invalid value: …: unlike …)"},
		{"a value may be a map", invalid(map[string]string{"key": "hunter2"}, "no"), "spec.a (Invalid value: {…:…}: no)"},
		{"a webhook is only named", apierrors.NewBadRequest(`admission webhook "a.b" denied the request: hunter2`), `admission webhook "a.b"`},
		{"so is a quota", apierrors.NewForbidden(schema.GroupResource{}, "web", errors.New("exceeded quota: disks, requested: 2")), "ResourceQuota disks"},
		{"another text is left out", apierrors.NewBadRequest("hunter2"), ""},
	} {
		edit := v1alpha1.StayingEdit{ID: "e1"}
		live := &unstructured.Unstructured{Object: markRejected(parse(t, "metadata: {name: web}"), []string{edit.ID}, objectionIn(row.rejection))}
		if got := Objection(live); got != row.want || !WasRejected(edit, live) {
			t.Errorf("%s: got %q, want %q", row.rule, got, row.want)
		}
	}
}
