package recent

import (
	"strings"
	"testing"
)

func TestACacheForgetsWhatWasUsedLongestAgo(t *testing.T) {
	longTime := strings.Repeat("age ", maxAge)
	for _, row := range []struct{ rule, steps, want string }{
		{"it keeps three values", "a b c d", "b c d"},
		{"a read counts as a use", "a b c read:a d", "a c d"},
		{"it keeps six bytes", "aaa bbb c", "bbb c"},
		{"a value that is added again counts once", "aaa aaa bbb", "aaa bbb"},
		{"the newest value stays although it is too large", "a bbbbbbb", "bbbbbbb"},
		{"a value outlasts some time", "a " + longTime, "a"},
		{"a value that is not used goes", "a b " + longTime + "read:b age", "b"},
		{"an old value gives its bytes back", "aaaaaa " + longTime + "age bbb c", "bbb c"},
		{"Clear gives all bytes back", "aaaaaa clear bbb c", "bbb c"},
	} {
		c := New[string](3, 6, func(value string) int { return len(value) })
		for step := range strings.FieldsSeq(row.steps) {
			switch key, isRead := strings.CutPrefix(step, "read:"); {
			case isRead:
				c.Get(key)
			case step == "age":
				c.Age()
			case step == "clear":
				c.Clear()
			default:
				c.Add(step, step)
			}
		}
		var kept []string
		for _, key := range []string{"a", "aaa", "aaaaaa", "b", "bbb", "bbbbbbb", "c", "d"} {
			if value, found := c.Get(key); found {
				kept = append(kept, value)
			}
		}
		if got := strings.Join(kept, " "); got != row.want {
			t.Errorf("%s: it has %q, want %q", row.rule, got, row.want)
		}
	}
}
