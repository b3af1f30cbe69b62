package branch

import (
	"errors"
	"testing"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/postbuild"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// noSecrets knows no value of a variable.
type noSecrets struct{ postbuild.SecretSource }

func (noSecrets) Secrets() ([]postbuild.Substitute, error) { return nil, nil }

func TestAnUndoTakesBack(t *testing.T) {
	made := intent("web")
	made.Made = true
	web := made.Object.Reference()
	inWrite := func(id string) []Unsettled {
		return []Unsettled{{Write: id, edits: []windowEdit{{Edit: Edit{Intent: made}}}}}
	}
	refused, stuck := &Refused{Refusal: writeback.Refusal{Intent: made}, Sequence: 7}, TargetState{StuckSince: dawn}
	for _, row := range []struct {
		says, commit string
		choice       UndoChoice
		want         string
	}{
		{"the newest commit", "", UndoChoice{}, "committed"},
		{"a refused edit before that", "", UndoChoice{Refused: refused}, "refused-7"},
		{"an edit that cannot be pushed before that", "", UndoChoice{Refused: refused, Unsettled: inWrite("w-1"), Target: stuck}, "w-1"},
		{"nothing until an edit is pushed", "", UndoChoice{Unsettled: inWrite("w-1")}, "unsettled"},
		{"nothing until a commit window closes", "", UndoChoice{Unsettled: inWrite(""), Target: stuck}, "unsettled"},
		{"no commit until a later edit is pushed", "c1", UndoChoice{Unsettled: inWrite("w-1")}, "unsettled"},
		{"no commit below an edit that cannot be pushed", "c1", UndoChoice{Unsettled: inWrite("w-1"), Target: stuck}, "refusal"},
		{"no commit below an edit that waits for its chart", "", UndoChoice{Untraced: []v1alpha1.WaitingEdit{{Object: web}}}, "refusal"},
		{"nothing of a suspended target", "", UndoChoice{Target: TargetState{Suspended: true}}, "refusal"},
	} {
		row.choice.Secrets = noSecrets{}
		row.choice.Revert = func(v1alpha1.UndoRequest) (Undo, string, error) {
			return Undo{UndoPlan: v1alpha1.UndoPlan{Edit: "committed", Objects: []v1alpha1.UndoneObject{{Object: web}}}}, "", nil
		}
		u, refusal, err := row.choice.Plan(v1alpha1.UndoRequest{Commit: row.commit, Object: &web}, true)
		got := u.Edit
		switch {
		case errors.Is(err, ErrUnsettled):
			got = "unsettled"
		case refusal != "":
			got = "refusal"
		}
		if got != row.want {
			t.Errorf("%s: got %q, want %q", row.says, got, row.want)
		}
	}
}
