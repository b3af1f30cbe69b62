package target

import "testing"

func TestAnAddedResourceIsComparedWithGit(t *testing.T) {
	// In each row, the target first watches only Roles. A person has set the ConfigMap web to 2 before the hold.
	const add = "set watch=roles+configmaps, compare"
	for _, row := range []struct{ rule, commands, want string }{
		{"a change from before the hold waits for a choice", add, "list web"},
		{"an edit since the hold is committed", "live db=2, " + add, "submit db=2, list web"},
		{"the choice Commit takes a change from before the hold", add + ", choose Commit, compare", "submit web=2"},
		{"the choice Discard leaves an edit since the hold alone", "choose Discard, live web=3, " + add, "submit web=3"},
		{"the comparison runs once", add + ", live db=2, compare", "list web"},
		{"the comparison waits for the end of an apply", "live web=3, set apply=, " + add + ", set applied=a1, compare", "submit web=3"},
		{"a missing object is not taken for a deletion", "live db, " + add, "list web"},
		{"no comparison runs if no person has written an object", "live web=3 mesh-operator, " + add, ""},
	} {
		p := adopted(t)
		p.outcome("set watch=roles, compare")
		if got := p.outcome(row.commands); got != row.want {
			t.Errorf("%s: got %q, want %q", row.rule, got, row.want)
		}
	}
}

func TestTheComparisonOfAnAddedResourceLeavesTheOthersAlone(t *testing.T) {
	p := adopted(t)
	p.outcome("compare, live db=2, live reader=2")
	p.live["reader"].SetKind(roles.Kind)
	if got := p.outcome("set watch=configmaps+roles, compare"); got != "list web" {
		t.Errorf("got %q, want only the change from before the hold", got)
	}
	if len(p.search.Live.Objects) != 1 {
		t.Errorf("the search has the objects %v, want only the Role", p.search.Live.Objects)
	}
}
