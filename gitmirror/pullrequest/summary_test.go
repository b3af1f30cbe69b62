package pullrequest_test

import (
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
)

func TestARequestKeepsItsSavesOverARestart(t *testing.T) {
	w := newWorld(t.Fatalf)
	w.edit(webSize, "3")
	for _, message := range []string{"one\n\nfor the sale", "second thought", "second thought"} {
		w.why.Saves = []pullrequest.Save{{Author: "alice", Message: message}}
		w.look()
		w.restart()
		w.look()
	}
	if r := w.requests[0]; r.Title != "one" || !strings.Contains(r.Body, "for the sale") || strings.Count(r.Body, "second thought") != 1 {
		t.Errorf("the request is %+v", r)
	}
}

func TestARequestSaysWhileAnApplyWaitsForIt(t *testing.T) {
	w := newWorld(t.Fatalf)
	w.edit(webSize, "3")
	own := w.requests[0].Branch
	for _, awaited := range []string{own, "another", own, ""} {
		w.why.Site.Awaited = awaited
		w.look()
		if body := w.requests[0].Body; strings.Contains(body, "An apply waits") != (awaited == own) {
			t.Errorf("while it waits for %q: %s", awaited, body)
		}
	}
}

func TestAReopenedRequestSaysWhetherItsEditsAreLive(t *testing.T) {
	for live, waits := range map[bool]act{true: aMinute, false: anHour} {
		w := newWorld(t.Fatalf)
		for _, step := range []act{withGrace, edits(webSize, "3"), closes, aMinute, waits, reopens, aMinute} {
			step(w)
		}
		if body := w.requests[0].Body; strings.Contains(body, "already live") != live || strings.Contains(body, "no longer keeps") == live {
			t.Errorf("live is %t: %s", live, body)
		}
	}
}

func TestOnlyAuthorsOfProposedEditsAreCoAuthors(t *testing.T) {
	for _, row := range []struct {
		rule  string
		steps []act
		named bool
	}{
		{"a superseded edit", []act{pushes(webImage, "5")}, false},
		{"one that is set back", []act{edits(webImage, "1")}, false},
		{"one of two", []act{edits(dbSize, "2"), pushes(webImage, "5")}, true},
	} {
		w := newWorld(t.Fatalf)
		for _, step := range append([]act{edits(webSize, "3"), asBob, edits(webImage, "2")}, row.steps...) {
			step(w)
		}
		aMinute(w)
		if body := w.requests[0].Body; strings.Contains(body, "Co-authored-by: bob") != row.named || !strings.Contains(body, "Co-authored-by: alice") {
			t.Errorf("%s: %s", row.rule, body)
		}
	}
}

func TestARequestWithNothingLeftSaysWhetherItsEditIsLive(t *testing.T) {
	for _, row := range []struct {
		rule string
		act  act
		live bool
	}{
		{"an edit that is taken back is not live", edits(webSize, "1"), false},
		{"an edit that the branch has got stays in the text, because the host may report a merge late", pushes(webSize, "3"), true},
	} {
		w := newWorld(t.Fatalf)
		w.edit(webSize, "3")
		row.act(w)
		w.look()
		if body := w.requests[0].Body; strings.Contains(body, "already live") != row.live {
			t.Errorf("%s: %s", row.rule, body)
		}
	}
}
