package undo

import (
	"cmp"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

func TestAValueThatMayBeSecretIsLeftToTheApplier(t *testing.T) {
	const old, newPin, newImage, deleted = "image: a, pin: x1", "image: a, pin: x2", "image: b, pin: x1", ""
	const variable, fromSecret = `image: a, pin: "${PIN}"`, "valuesFrom: [{kind: Secret}]"
	for _, row := range []struct {
		rule, before, edited, inGit, rendered    string
		flux, helm, argoChart, refused, restored bool
	}{
		{rule: "a short variable", flux: true, inGit: variable, edited: newPin},
		{rule: "a field beside it", flux: true, inGit: variable, edited: newImage, restored: true},
		{rule: "a deleted object with it", flux: true, inGit: variable, edited: deleted},
		{rule: "a deleted object without it", flux: true, inGit: old, edited: deleted, restored: true},
		{rule: "an encrypted file", flux: true, edited: newPin},
		{rule: "an addition to it", flux: true, edited: old + ", more: z", restored: true},
		{rule: "a value from a Secret", helm: true, inGit: fromSecret, rendered: "image: a", edited: newPin},
		{rule: "the image beside it", helm: true, inGit: fromSecret, rendered: "image: a", edited: newImage, restored: true},
		{rule: "that image without the chart", helm: true, inGit: fromSecret, edited: newImage},
		{rule: "a deleted object of that release", helm: true, inGit: fromSecret, rendered: "image: a", edited: deleted},
		{rule: "one that has nothing of the Secret", helm: true, inGit: fromSecret, rendered: old, edited: deleted, restored: true},
		{rule: "a variable in the values", helm: true, flux: true, inGit: "values: {}", rendered: variable, edited: newPin},
		{rule: "a value that a chart looks up", helm: true, refused: true, inGit: "values: {}", rendered: "image: a", edited: newPin},
		{rule: "replicas that no chart gives", helm: true, refused: true, inGit: "values: {}", rendered: "image: a", before: old + ", replicas: 2", edited: old + ", replicas: 4", restored: true},
		{rule: "a plain release needs no chart", helm: true, inGit: "values: {}", edited: newPin, restored: true},
		{rule: "an encrypted values file of an Application", argoChart: true, refused: true, rendered: "image: a", edited: newPin},
	} {
		before, live := webWith(t, cmp.Or(row.before, old)), webWith(t, row.edited)
		edit := ledger.Record{Edit: ledger.Edit{Intent: writeback.Intent{Object: web, Changes: object.Diff(before.Object, live.Object)}}}
		planned := v1alpha1.UndoneObject{Object: web.Reference(), Action: v1alpha1.EditUpdate}
		if row.edited == deleted {
			live, planned.Action = nil, v1alpha1.EditCreate
		}
		if row.refused {
			edit.State = v1alpha1.EditRefused
		}
		if row.helm {
			before.SetLabels(map[string]string{"helm.toolkit.fluxcd.io/name": "web", "helm.toolkit.fluxcd.io/namespace": "shop"})
			before.SetAnnotations(map[string]string{"meta.helm.sh/release-name": "web"})
			before.SetManagedFields([]metav1.ManagedFieldsEntry{{Manager: "helm-controller", FieldsV1: metav1.NewFieldsV1(`{"f:spec":{}}`)}})
		}
		v := OldValues{Folder: Folder{Reading: writeback.Reading{Secrets: onePassword{}}}, AppliesSecrets: row.flux}
		v.Past = append(v.Past, before)
		v.Live = func(object.Identity) *unstructured.Unstructured { return live }
		v.MayBeOfChart = func(*unstructured.Unstructured) bool { return row.argoChart }
		v.Rendered = func(string, *unstructured.Unstructured) map[string]any { return webWith(t, row.rendered).Object }
		v.Documents = func(_ string, ids []object.Identity) (target.Documents, error) {
			if row.inGit == "" {
				return target.Documents{}, nil
			}
			return target.Documents{ids[0]: webWith(t, row.inGit).Object}, nil
		}
		writes := v.Writes(Undo{UndoPlan: v1alpha1.UndoPlan{Objects: []v1alpha1.UndoneObject{planned}}, Edits: []ledger.Record{edit}})
		if (writes != nil) != row.restored {
			t.Errorf("%s: %+v", row.rule, writes)
		}
	}
}
