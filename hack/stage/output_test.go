package main

import (
	"slices"
	"strings"
	"testing"
)

func printed(text string) *output {
	o := &output{}
	o.add(text)
	return o
}

func TestTheCauseOfAFailure(t *testing.T) {
	logged := strings.Repeat(" log\n", 14)
	for _, row := range []struct{ name, output, want string }{
		{"is a test with its messages", "ok  \ta\nnoise\n--- FAIL: TestB\n    b_test.go:3: got 1\nFAIL\nok  \tc\n", "--- FAIL: TestB\n    b_test.go:3: got 1"},
		{"is a story of a parallel run", "  Captured StdOut/StdErr Output >>\n  --- FAIL: A\n      got 1\n  story 1 s  B\n", "--- FAIL: A\n    got 1"},
		{"is an error of the compiler", "# a\na/a.go:3:2: undefined: b\nok  \tc\n", "a/a.go:3:2: undefined: b"},
		{"is a panic without its stack", "panic: no map\n\ngoroutine 7:\n\t/a.go:3\n", "panic: no map"},
		{"keeps both ends of a long test", "--- FAIL: A\n" + strings.Repeat(" log\n", 99) + " got 1\n", "--- FAIL: A\n" + logged + "    …\n" + logged + " got 1"},
		{"is the end of any other output", "early\n" + strings.Repeat("a\n", 29) + "no disk\n", strings.Repeat("a\n", 29) + "no disk"},
	} {
		if got := printed(row.output).cause(); got != row.want {
			t.Errorf("%s: got %q", row.name, got)
		}
	}
}

func TestTheProgress(t *testing.T) {
	for _, row := range []struct{ name, output, want string }{
		{"is the last package", "ok  \ta\t1s\n?   \tb\t[no test files]\n", "ok a 1s"},
		{"is that of a build", "etcd: compiled 3 of at most 9 packages, 10s\n", "etcd: compiled 3 of at most 9 packages, 10s"},
		{"is not that of an earlier step", "ok  \ta\t1s\n== the chart\n", "still compiling or running"},
		{"tells of a failure at once", "••\n• [FAILED] [3 seconds]\n", "stories that have ended: 3; FAILED: 1"},
		{"counts stories, also in an open line", "Stories •• SUCCESS!\nStories •", "stories that have ended: 3"},
	} {
		if got := printed(row.output).progress(); got != row.want {
			t.Errorf("%s: got %q", row.name, got)
		}
	}
}

func TestOnlyHeadlinesAreShownAndAllIsCounted(t *testing.T) {
	o := printed("ok  \ta\nok  \tb\n== sto")
	shown := o.add("ries\nnoise\nstory   3 s  An edit\n")
	if !slices.Equal(shown, []string{"== stories", "story   3 s  An edit"}) {
		t.Errorf("shown: %q", shown)
	}
	if got := o.sum(); got != "; packages passed: 2; stories passed: 1" {
		t.Errorf("sum: %q", got)
	}
}

func TestCPUSecondsAreSummedByProgram(t *testing.T) {
	if got := cpuByProgram("holder 3.0\netcd 2.4\netcd 2.4\n"); got != "etcd 5, holder 3" {
		t.Errorf("got %q", got)
	}
}
