package branch

import (
	"testing"

	"k8s.io/apimachinery/pkg/types"

	core "github.com/holdfast-gitops/holdfast/gitmirror/target"
)

func TestAChangeConcernsOnlySomeTargets(t *testing.T) {
	with := func(apps core.Queue) map[types.NamespacedName]core.Queue {
		return map[types.NamespacedName]core.Queue{{Name: "apps"}: apps, {Name: "bystander"}: {}}
	}
	was := Snapshot{Tip: "1", Targets: with(core.Queue{})}
	for _, row := range []struct {
		rule string
		is   Snapshot
		want int
	}{
		{"a poll concerns none", was, 0},
		{"the push of an edit concerns its target", Snapshot{Tip: "2", TipOurs: true, Targets: with(core.Queue{Pushed: "2"})}, 1},
		{"the push of another client concerns all", Snapshot{Tip: "2", Targets: was.Targets}, 2},
		{"so does a new answer to a save", Snapshot{Tip: "1", Saves: map[string]Saved{"s": {}}, Targets: was.Targets}, 2},
		{"so do edits from before the start", Snapshot{Tip: "1", Restoring: true, Targets: was.Targets}, 2},
	} {
		names, all := row.is.Concerned(was)
		if len(names) != row.want || all != (row.want == 2) {
			t.Errorf("%s: %v, all: %t", row.rule, names, all)
		}
	}
}

func TestOnlyAChangeOfTheBranchIsNewsToBystanders(t *testing.T) {
	was := Snapshot{Tip: "1", TipKnown: true}
	for _, row := range []struct {
		rule string
		is   Snapshot
		want bool
	}{
		{"a poll that finds nothing is no news", was, false},
		{"a new target is no news", Snapshot{Tip: "1", TipKnown: true, Targets: map[types.NamespacedName]core.Queue{{Name: "new"}: {}}}, false},
		{"the commit of another target is news", Snapshot{Tip: "2", TipKnown: true, TipOurs: true}, true},
		{"a failed fetch is news", Snapshot{Tip: "1", TipKnown: true, Err: ErrBranchGone}, true},
	} {
		if got := row.is.IsNewsToAll(was); got != row.want {
			t.Errorf("%s: %t", row.rule, got)
		}
	}
}
