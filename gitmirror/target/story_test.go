package target

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
)

var update = flag.Bool("update", false, "rewrite the stories in testdata")

// TestStories plays testdata/*.txt: each line is an event, and behind the arrow what the core does and then knows.
func TestStories(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("no stories: %v", err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			want, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			got := tellStory(t, string(want))
			if *update {
				if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
					t.Fatal(err)
				}
				return
			}
			if diff := cmp.Diff(string(want), got); diff != "" {
				t.Errorf("the story went another way (-want +got):\n%s", diff)
			}
		})
	}
}

// tellStory plays the commands of a story, and returns it with their results. The lines before "start" have none.
func tellStory(t *testing.T, story string) string {
	var told strings.Builder
	p := newPlayer(t)
	for line := range strings.Lines(story) {
		command, _, _ := strings.Cut(line, "⇒")
		command = strings.TrimSpace(command)
		if command == "" || command[0] == '#' {
			told.WriteString(line)
			continue
		}
		out := p.play(strings.Fields(command))
		if p.state == nil {
			fmt.Fprintln(&told, command)
			continue
		}
		fmt.Fprintf(&told, "%-36s ⇒ %s | %s\n", command, effectsOf(out), p.knowledge())
	}
	return told.String()
}

// effectsOf returns effects in the words of a story.
func effectsOf(out Effects) string {
	var words []string
	add := func(when bool, format string, args ...any) {
		if when {
			words = append(words, fmt.Sprintf(format, args...))
		}
	}
	add(out.Skipped != "", "skip %s", out.Skipped)
	add(out.Await != nil, "await author")
	add(out.EditSearch != nil, "search")
	add(!out.AskAgain.IsZero(), "ask again")
	if out.ValuesSearch != nil {
		add(true, "trace %s after %d", editOf(ledger.Edit{Intent: out.ValuesSearch.Intent}), len(out.ValuesSearch.Earlier))
	}
	if out.Check != nil {
		add(true, "check %s..%s", out.Check.Before, out.Check.Applied)
	}
	for _, res := range out.Watch {
		add(res.Served != "", "watch %s", res.Version)
	}
	for _, edit := range out.Edits {
		add(!edit.Confirmed, "submit %s", editOf(edit))
		add(edit.Confirmed, "submit confirmed %s", edit.Intent.Object.Name)
	}
	for _, u := range out.Resets {
		add(u.New, "%s newly %s", u.Object.Name, u.State)
		add(!u.New, "%s %s", u.Object.Name, u.State)
	}
	for _, n := range out.Notices {
		add(true, "%s %.56q", n.Reason, n.Message)
	}
	add(out.News, "news")
	add(len(words) == 0, "-")
	return strings.Join(words, ", ")
}

func editOf(edit ledger.Edit) string {
	in := edit.Intent
	text := in.Object.Name
	switch {
	case in.Gone:
		text += " deleted"
	case len(in.Changes) == 0:
		text += " whole"
	default:
		text += fmt.Sprint("=", in.Changes[0].Value)
	}
	if in.Values != nil {
		text += " as values"
	}
	if in.Values != nil && in.Values.Refusal != nil {
		text += " refused"
	}
	if in.Withheld {
		text += " withheld"
	}
	if edit.Author.User != "" {
		text += " by " + edit.Author.User
	}
	return text
}

// knowledge returns the state in the words of a story.
func (p *player) knowledge() string {
	s := p.state
	report := s.Report(p.now, p.world())
	words := []string{map[phase]string{waiting: "waiting", searching: "searching", attributing: "naming", compared: "compared"}[s.comparison.phase]}
	add := func(when bool, format string, args ...any) {
		if when {
			words = append(words, fmt.Sprintf(format, args...))
		}
	}
	add(report.Blind, "blind")
	add(s.Snapshot().InFlight, "in-hand")
	untraced := len(s.Ledger.In(v1alpha1.EditFindingValues))
	add(untraced > 0, "untraced=%d", untraced)
	add(report.PathErr != "", "error=%s", report.PathErr)
	for _, edit := range s.LiveRefusals(p.world()) {
		add(true, "%s:%s", edit.Intent.Object.Name, edit.Refusal.Kind)
	}
	add(len(report.Withheld) > 0, "no-file=%q", report.Withheld)
	add(len(report.Overridden) > 0, "overridden=%q", report.Overridden)
	for _, account := range report.LeftOut {
		add(true, "left-out=%s", account.ServiceAccount)
	}
	return strings.Join(words, " ")
}
