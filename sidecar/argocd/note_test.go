package argocd

import (
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// noteJSON is the note of the standard Application, as a part of a patch.
const noteJSON = `"holdfast.dev/note":"Holdfast keeps automated sync off, but still deploys pushes; to pause them, run:\n` +
	`kubectl -n team patch argocdtrigger web --field-manager=oncall --type=merge -p '{\"spec\":{\"suspend\":true,\"pause\":null}}'"`

func TestTheNoteFollowsAPause(t *testing.T) {
	paused := func(s *Seen) { s.Trigger.Spec.Suspend = true }
	note := func(s Seen) change { return annotated(v1alpha1.NoteAnnotation, Observe(s).wantedNote()) }

	begun := seen(held, paused, note(seen(held)))
	written := Patch(begun, Decide(begun))["metadata"].(object)["annotations"].(object)[v1alpha1.NoteAnnotation].(string)
	if !strings.HasPrefix(written, "Deploys are paused") {
		t.Errorf("the note says %q during a pause", written)
	}
	if act := Decide(seen(held, paused, note(begun))); act.Verb != hold.Wait {
		t.Errorf("a note that is true causes %s", act.Verb)
	}
	if act := Decide(seen(held, paused)); act.Verb != hold.Wait {
		t.Errorf("a note that an ApplicationSet has removed causes %s", act.Verb)
	}
}
