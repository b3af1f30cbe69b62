package capture

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

func TestFateOfAnUndoneEdit(t *testing.T) {
	const yes, no = true, false
	for _, row := range []struct {
		says                 string
		applied, tip, inHand bool
		want                 Fate
	}{
		{"the apply was of a commit before the edit", no, yes, no, Overtaken},
		{"whatever else is in hand", no, yes, yes, Overtaken},
		{"the commit that was applied has it", yes, yes, no, Overridden},
		{"it may be in hand still", no, no, yes, Waiting},
		{"a later commit changed the field on purpose", no, no, no, Superseded},
	} {
		if got := FateOf(row.applied, row.tip, row.inHand); got != row.want {
			t.Errorf("%s: %s, want %s", row.says, got, row.want)
		}
	}
}

// Each story is of one Deployment whose replicas are 1 in Git: "alice=3" is an edit, "flux=1" a write of the applier, "git=3"
// a commit, "applied" the end of an operation that applied the tip, and "judge" shows what is undone.
func TestEditsAreUndoneByTheApplierOnly(t *testing.T) {
	for _, row := range []struct{ says, story, want string }{
		{"an edit that is live is not", "alice=3 judge", ""},
		{"an apply that knew nothing of it undoes it, and that is told once", "alice=3 flux=1 judge git=3 judge judge", "Waiting; Overtaken!; Overtaken"},
		{"the next apply brings it back", "alice=3 flux=1 git=3 judge applied flux=3 judge", "Overtaken!; "},
		{"a Kustomization that sets the field overrides it", "alice=3 git=3 applied flux=1 judge judge", "Overridden!; Overridden"},
		{"a later operation may have done it, and is not known yet", "alice=3 git=3 applied later flux=1 judge applied judge", "Waiting; Overridden!"},
		{"until Git agrees", "alice=3 git=3 applied flux=1 judge git=1 applied judge", "Overridden!; "},
		{"a push that changes the field is meant", "alice=3 git=3 git=5 applied flux=5 judge", ""},
		{"so is a later edit", "alice=3 flux=1 alice=2 judge", ""},
		{"a later edit of another field changes nothing", "alice=3 git=3 applied flux=1 judge bob=1 judge", "Overridden!; Overridden"},
	} {
		t.Run(row.says, func(t *testing.T) {
			var e Edits
			live, stamp := 1, 10
			b, commits := Branch{Applied: "c0", Tip: "c0", InHand: true}, map[string]int{"c0": 1}
			var got []string
			for _, word := range strings.Fields(row.story) {
				verb, value, _ := strings.Cut(word, "=")
				n := 0
				_, _ = fmt.Sscan(value, &n)
				switch verb {
				case "git":
					b.Tip, b.InHand = fmt.Sprint("c", len(commits)), false
					commits[b.Tip] = n
				case "later":
					stamp += 100
				case "applied":
					b.Applied, b.Ended = b.Tip, int64(stamp+10)
				case "judge":
					var now []string
					for _, u := range judge(&e, b, func(commit string, edits []writeback.Intent) []bool {
						return []bool{edits[0].Changes[0].Value == int64(commits[commit])}
					}) {
						if u.Field != "spec.replicas" || u.Object.Name != "web" {
							t.Errorf("undone: %+v", u)
						}
						now = append(now, string(u.Fate)+map[bool]string{true: "!"}[u.New])
					}
					got = append(got, strings.Join(now, " "))
				default:
					set := func(n int) []string {
						return []string{`"replicas":1,"paused"`, fmt.Sprintf(`"replicas":%d,"paused"`, n)}
					}
					stamp++
					wrote := []string{`"time":"10"`, fmt.Sprintf(`"time":"%d"`, stamp)}
					if verb == "alice" {
						wrote = byKubectl
					}
					if verb == "bob" { // edits a label
						wrote = pairs(byKubectl, []string{`"app":"web"`, `"app":"bob"`})
					}
					c, skip := Consider(Seen{Resource: "deployments", Old: parsed(t, web, set(live)...), New: parsed(t, web, pairs(set(n), wrote)...)})
					if skip != "" {
						t.Fatal(skip)
					}
					live = n
					e.Saw(c, time.Unix(int64(stamp), 0))
				}
			}
			if got := strings.Join(got, "; "); got != row.want {
				t.Errorf("got %q, want %q", got, row.want)
			}
		})
	}
}

func TestADeletionIsUndoneIfTheApplierMakesTheObjectAgain(t *testing.T) {
	var e Edits
	saw := func(before, after *unstructured.Unstructured) {
		t.Helper()
		c, skip := Consider(Seen{Resource: "deployments", Old: before, New: after})
		if skip != "" && skip != PlacedByApplier {
			t.Fatal(skip)
		}
		e.Saw(c, time.Unix(1, 0))
	}
	fates := func(b Branch) (all string) {
		for _, u := range judge(&e, b, func(commit string, edits []writeback.Intent) []bool {
			return []bool{edits[0].Gone && commit == "without"}
		}) {
			all += string(u.Fate) + " " + u.Field
		}
		return all
	}
	live := parsed(t, web)
	saw(live, nil)
	if got := fates(Branch{Applied: "with", Tip: "without"}); got != "" {
		t.Errorf("while it is gone: %s", got)
	}
	saw(nil, live)
	if got := fates(Branch{Applied: "with", Tip: "without"}); got != "Overtaken deletion" {
		t.Errorf("after an older commit: %s", got)
	}
	if got := fates(Branch{Applied: "without", Tip: "without"}); got != "Overridden deletion" {
		t.Errorf("after an apply that does not prune: %s", got)
	}
	saw(live, nil)
	if got := fates(Branch{Applied: "without", Tip: "without", Ended: 1}); got != "" {
		t.Errorf("after an apply that prunes: %s", got)
	}
}

func TestAllUndoneEditsAreLookedForInACommitAtOnce(t *testing.T) {
	var e Edits
	saw := func(n int64, writer string) {
		for i := range 300 {
			id := object.Identity{Name: fmt.Sprint(i)}
			change := object.Change{Path: object.Path{{Key: "n"}}, Value: n}
			e.Saw(Candidate{intent: writeback.Intent{Object: id, Changes: []object.Change{change}, Whole: map[string]any{"n": n}}, writers: writers{writer}}, time.Unix(1, 0))
		}
	}
	saw(2, "kubectl")
	saw(1, "kustomize-controller")
	var looks []string
	undone := judge(&e, Branch{Applied: "a", Tip: "b"}, func(commit string, edits []writeback.Intent) []bool {
		looks = append(looks, commit)
		return slices.Repeat([]bool{commit == "b"}, len(edits))
	})
	if len(undone) != 300 || undone[299].Fate != Overtaken || strings.Join(looks, " ") != "a b" {
		t.Errorf("%d are undone, after looks into %v", len(undone), looks)
	}
}

func TestEditsAreRememberedForATimeAndInNumber(t *testing.T) {
	var e Edits
	edit := func(name string, at time.Duration) {
		c, _ := Consider(Seen{Resource: "deployments", Old: parsed(t, web, `"web","namespace"`, `"`+name+`","namespace"`),
			New: parsed(t, web, pairs([]string{`"web","namespace"`, `"` + name + `","namespace"`}, scaled, byKubectl)...)})
		e.Saw(c, time.Unix(0, 0).Add(at))
	}
	for i := range maxEdits + 1 {
		edit(fmt.Sprint(i), 0)
	}
	if len(e.kept) != maxEdits || e.kept[0].object.Name != "1" {
		t.Errorf("%d edits are remembered, the oldest of %s", len(e.kept), e.kept[0].object.Name)
	}
	if edit("late", keepFor+1); len(e.kept) != 1 {
		t.Errorf("%d edits are remembered after %s", len(e.kept), keepFor)
	}
}

func TestEditsOfTwoLinesOfATextAreBothRemembered(t *testing.T) {
	var e Edits
	live := map[string]any{"text": "a\nb\nc\n"}
	saw := func(text, manager string) {
		next := map[string]any{"text": text}
		e.Saw(Candidate{intent: writeback.Intent{Changes: object.Diff(live, next), Whole: next}, writers: writers{manager}}, time.Unix(1, 0))
		live = next
	}
	saw("A\nb\nc\n", "kubectl")
	saw("A\nb\nC\n", "kubectl")
	saw("A\nb\nc\n", "kustomize-controller")
	if undone := judge(&e, Branch{}, nil); len(undone) != 1 {
		t.Errorf("the applier undid the second edit alone: %+v", undone)
	}
}

// judge returns the undone edits, with the fate that says gives them.
func judge(e *Edits, b Branch, says func(commit string, edits []writeback.Intent) []bool) []Undone {
	doubts := e.Doubts(b)
	doubts.Ask(says)
	return e.Judge(doubts)
}

func TestAnEditThatIsUndoneAnewDuringAJudgementWaitsForTheNext(t *testing.T) {
	var e Edits
	saw := func(n int64, writer string, at int64) {
		change := object.Change{Path: object.Path{{Key: "n"}}, Value: n}
		e.Saw(Candidate{intent: writeback.Intent{Changes: []object.Change{change}, Whole: map[string]any{"n": n}}, writers: writers{writer}}, time.Unix(at, 0))
	}
	saw(2, "kubectl", 1)
	saw(1, "kustomize-controller", 2)
	undone := judge(&e, Branch{Applied: "a", Tip: "a"}, func(string, []writeback.Intent) []bool {
		saw(2, "kubectl", 3)
		saw(1, "kustomize-controller", 4)
		return []bool{false}
	})
	if len(undone) != 1 || undone[0].Fate != Waiting {
		t.Errorf("undone: %+v", undone)
	}
}
