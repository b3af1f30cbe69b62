package warning

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

func TestAnEditThatStopsAnObjectHasAWarning(t *testing.T) {
	db := object.Identity{Group: "apps", Kind: "StatefulSet", Namespace: "shop", Name: "db"}
	scale := func(replicas int64) writeback.Intent {
		return writeback.Intent{Object: db, Changes: []object.Change{{Path: object.Through("spec", "replicas"), Old: int64(2), Value: replicas}}}
	}
	committed, inRequest := advice{outcome: maybeKept}, advice{proposed, "proposed", "ask"}
	const keep, undo = "run: holdfast save -n shop --keep statefulset/db", "run: holdfast undo statefulset/db -n shop"
	for _, row := range []struct {
		rule      string
		temporary bool
		edit      writeback.Intent
		usual     advice
		want      string
	}{
		{"a temporary scale", true, scale(0), inRequest, "Git does not get your scale to 0, because that is temporary: a later apply can undo it. To keep it, " + keep},
		{"a temporary deletion may be a rename", true, writeback.Intent{Object: db, Gone: true}, committed,
			"Git does not get your deletion, because that is temporary: a later apply can undo it. If you create it again, that counts as an edit; if you have renamed it, or want it gone, " + keep},
		{"another scale has none", true, scale(1), committed, ""},
		{"an object that no applier has placed has none", true, writeback.Intent{Object: db, Gone: true, Unapplied: true}, committed, ""},
		{"a committed scale", false, scale(0), committed, "your scale to 0 is not temporary, so Holdfast tries to commit it. To take it back, " + undo},
		{"a proposed scale", false, scale(0), inRequest, "proposed. To take it back, " + undo},
		{"a refusal keeps its words", false, scale(0), advice{outcome: lost, news: "refused"}, "refused"},
	} {
		advised := Target{
			Spec:    target.Spec{TemporaryEdits: row.temporary, Applier: v1alpha1.ApplierReference{Kind: "Kustomization"}},
			Look:    func() (target.Branch, *Outlook) { return target.Branch{}, nil },
			Records: func(object.Identity) []ledger.Record { return nil },
		}
		if got := advised.adviseIfStopping(row.edit, nil, capture.Write{}, row.usual, time.Now()).warning(); got != row.want {
			t.Errorf("%s: %q, want %q", row.rule, got, row.want)
		}
	}
}

func TestAStopThatTakesAStartBackIsNotSaidToBeTemporary(t *testing.T) {
	scale := func(from, to int64) writeback.Intent {
		change := object.Change{Path: object.Through("spec", "replicas"), Old: from, Value: to}
		return writeback.Intent{Object: object.Identity{Group: "apps", Kind: "StatefulSet", Name: "db"}, Changes: []object.Change{change}}
	}
	now := time.Now()
	advised := Target{
		Spec:     target.Spec{TemporaryEdits: true},
		Snapshot: target.Snapshot{Starts: capture.Starts{}.After(scale(2, 0), nil, now).After(scale(0, 3), nil, now)},
		Look:     func() (target.Branch, *Outlook) { return target.Branch{}, nil },
		Records:  func(object.Identity) []ledger.Record { return nil },
	}
	if got := advised.adviseIfStopping(scale(3, 0), nil, capture.Write{}, advice{outcome: maybeKept}, now).news; !strings.Contains(got, "is not temporary") {
		t.Errorf("the warning is %q", got)
	}
}

// kustomize-controller takes over the field managers whose names begin with kubectl, unless the object has the policy Merge.
func TestAWarningSaysWhatEndsTheSuspensionOfACronJob(t *testing.T) {
	const flux, argoCD, byHand = "kustomize-controller", "argocd-controller", "you may have to undo it yourself"
	const undoes = " undoes it when it next applies this object"
	for _, row := range []struct{ rule, applier, inGit, tool, annotations, want string }{
		{"the manifest has the field", flux, "suspend: false", "k9s", "", "Flux" + undoes},
		{"Flux removes what kubectl has added", flux, "", "kubectl-patch", "", "Flux" + undoes},
		{"Flux leaves what another tool has added", flux, "", "k9s", "", byHand},
		{"Flux merges", flux, "", "kubectl-patch", "kustomize.toolkit.fluxcd.io/ssa: Merge", byHand},
		{"Flux does not update the object", flux, "suspend: false", "kubectl-patch", "kustomize.toolkit.fluxcd.io/reconcile: disabled", "a later apply can undo it"},
		{"Argo CD restores the field of the manifest", argoCD, "suspend: false", "kubectl-patch", "", "Argo CD" + undoes},
		{"Argo CD leaves what kubectl has added", argoCD, "", "kubectl-patch", "", byHand},
	} {
		const cronJob = "{apiVersion: batch/v1, kind: CronJob, metadata: {name: web, namespace: shop, annotations: {%s}, managedFields: [%s]}, spec: {%s}}"
		live := func(managers, spec string) *unstructured.Unstructured {
			o := &unstructured.Unstructured{}
			if err := yaml.Unmarshal(fmt.Appendf(nil, cronJob, row.annotations, managers, spec), o); err != nil {
				t.Fatal(err)
			}
			return o
		}
		applied := "{operation: Apply, manager: " + row.applier + "}"
		w := capture.Write{Old: live(applied, "suspend: false"), New: live(applied+", {operation: Update, manager: "+row.tool+"}", "suspend: true")}
		in := writeback.Intent{Object: capture.IdentityOf(w.Old), Changes: []object.Change{{Path: object.Through("spec", "suspend"), Old: false, Value: true}}}
		kind := map[string]string{flux: "Kustomization", argoCD: "Application"}[row.applier]
		advised := targetWith(target.Spec{TemporaryEdits: true, Applier: v1alpha1.ApplierReference{Kind: kind}}, outlookOf(t, fmt.Sprintf(cronJob, "", "", row.inGit)))
		if got := advised.adviseIfStopping(in, w.Old, w, advice{outcome: maybeKept}, time.Now()).news; !strings.HasSuffix(got, ": "+row.want) {
			t.Errorf("%s: %q, want %q", row.rule, got, row.want)
		}
	}
}
