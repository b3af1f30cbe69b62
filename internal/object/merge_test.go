package object

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// Both sides add and remove elements. What either added is in the result, also if the edit wins, and a second merge changes nothing.
func TestAMergeLosesNothingThatWasAdded(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		old := []string{"a", "b", "c", "d"}[:rapid.IntRange(0, 4).Draw(t, "old")]
		change := func(side string) (list, added []string) {
			for i := range len(old) + 1 {
				if rapid.Bool().Draw(t, side+" adds") {
					added = append(added, fmt.Sprint(side, i))
					list = append(list, added[len(added)-1])
				}
				if i < len(old) && rapid.Bool().Draw(t, side+" keeps") {
					list = append(list, old[i])
				}
			}
			return list, added
		}
		same := func(a, b string) bool { return a == b }
		live, edited := change("live")
		git, pushed := change("git")
		merged, ok := mergeLists(old, live, git, same)
		if again, _ := mergeLists(old, live, merged, same); !slices.Equal(again, merged) {
			t.Fatalf("%v, and then %v; old %v, live %v, git %v", merged, again, old, live, git)
		}
		for _, e := range edited {
			if !slices.Contains(merged, e) {
				t.Fatalf("%v lacks %s, which the edit added", merged, e)
			}
		}
		for _, e := range pushed {
			if ok && !slices.Contains(merged, e) {
				t.Fatalf("%v lacks %s, which Git added", merged, e)
			}
		}
	})
}

func TestAnEditOfOneOfTwoEqualElementsStaysInItsPlace(t *testing.T) {
	live, terse, edited := fields{"port": 80, "protocol": "TCP"}, fields{"port": 80}, fields{"port": 81, "protocol": "TCP"}
	got, _ := Merge(Change{Old: []any{live, live}, Value: []any{edited, live}}, []any{terse, terse})
	if !SameValue(got, []any{fields{"port": 81}, terse}) {
		t.Error(got)
	}
}
