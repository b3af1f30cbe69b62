package why

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/cli/command"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
	"github.com/holdfast-gitops/holdfast/internal/text"
)

func printAnswer(out io.Writer, a Answer) {
	for i, f := range a.Findings {
		if i > 0 {
			fmt.Fprintln(out)
		}
		command.PrintLine(out, fmt.Sprintf("%s: %s", object.Referred(a.Object), headingOf(f)))
		printFinding(out, f)
	}
}

// headingOf returns the state of a finding, and whether or for how long its edit is live.
func headingOf(f Finding) string {
	switch {
	case f.State == editstate.Mirrored && f.isUndoneByApply():
		return string(f.State) + ", but an apply has undone the edit"
	case f.StaysUntil == nil && f.Dismissed:
		return string(f.State) + ", and dismissed by its author"
	case f.StaysUntil == nil:
		return string(f.State)
	case f.StaysInPart:
		return fmt.Sprintf("%s, and a part stays live until %s", f.State, command.UTC(*f.StaysUntil))
	}
	return fmt.Sprintf("%s, and stays live until %s", f.State, command.UTC(*f.StaysUntil))
}

func printFinding(out io.Writer, f Finding) {
	line := func(name, text string) {
		if text != "" {
			command.PrintLine(out, fmt.Sprintf("  %-10s %s", name+":", text))
		}
	}
	reason := func(name string, r Reason) {
		line(name, strings.TrimPrefix(string(r.Code)+": "+r.Message, ": "))
		line("remedy", r.Remedy)
	}
	line("cluster", f.Cluster)
	if f.GitTarget != "" {
		line("GitTarget", f.GitTarget+", branch "+f.Branch)
	}
	line("release", f.HelmRelease)
	line("file", f.File)
	if f.Overlay != "" {
		line("overlay", f.Overlay+" gets the edits, and the base stays as it is")
	}
	if f.Since != nil {
		line("edit", fmt.Sprintf("by %s, at %s", cmp.Or(f.Author, "unknown"), command.UTC(*f.Since)))
	}
	if f.Reason != nil {
		reason("reason", *f.Reason)
	}
	line("next", f.Next)
	for _, stay := range f.Stays {
		line("stays", fmt.Sprintf("the edit by %s, until %s: %s", cmp.Or(stay.Author, "an unknown user"), command.UTC(stay.Until), strings.Join(stay.Fields, ", ")))
	}
	for _, note := range f.Notes {
		reason("note", note)
	}
	for _, e := range f.Events {
		if f.Reason == nil || !strings.Contains(e.Message, f.Reason.Message) {
			line("Event", fmt.Sprintf("%s %s: %s", command.UTC(e.At), e.Reason, e.Message))
		}
	}
	if len(f.Edits) == 0 && f.State == editstate.Mirrored {
		line("edits", "none among the newest of this GitTarget; git log has older ones")
	}
	line("kept", strings.Join(f.Kept, ", "))
	line("pause", f.Pause)
	line("apply", f.Apply)
	line("undo", f.Undo)
	line("commit it", f.Force)
	PrintWatchedEdits(out, f.Watched)
	if len(f.History) > 0 {
		printHistory(out, f)
	}
}

// printHistory prints a table with one row for each change, and below each row its fields.
func printHistory(out io.Writer, f Finding) {
	var aligned strings.Builder
	table := tabwriter.NewWriter(&aligned, 0, 0, 3, ' ', 0)
	fmt.Fprintln(table, "TIME\tSOURCE\tAUTHOR\tACTION\tCOMMIT\tAPPLIED")
	for _, c := range f.History {
		if c.Undoes != "" {
			c.Source = "undo"
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%.10s\t%s\n", command.UTC(c.At), c.Source, command.OneLine(cmp.Or(c.Author, "unknown")), command.OneLine(string(c.Action)), command.OneLine(c.Commit), command.OneLine(progressOf(c, f)))
	}
	table.Flush()
	rows := strings.Split(aligned.String(), "\n")
	fmt.Fprintln(out, "\n  "+rows[0])
	for i, c := range f.History {
		fmt.Fprintln(out, "  "+rows[i+1])
		if c.Undoes != "" {
			command.PrintLine(out, fmt.Sprintf("      undid the edit in commit %.10s", c.Undoes))
		}
		for _, field := range text.AndMore(c.Fields, int(c.MoreFields)) {
			command.PrintLine(out, "      "+field)
		}
		if len(c.Values) > 0 {
			command.PrintLine(out, "      values: "+strings.Join(c.Values, ", "))
		}
		if c.Review != nil {
			command.PrintLine(out, fmt.Sprintf("      review: %s (%s)", cmp.Or(c.Review.URL, c.Review.Branch), c.Review.State))
		}
		if c.Note != "" {
			command.PrintLine(out, "      note: "+c.Note)
		}
	}
}

// progressOf names the state of an edit, or the operation that has applied it. That is not known of other commits.
func progressOf(c Change, f Finding) string {
	i := slices.IndexFunc(f.Edits, func(e Edit) bool { return e.Commit == c.Commit })
	if i < 0 {
		return "(not tracked)"
	}
	e := f.Edits[i]
	label := editstate.For(e.State).Label
	switch {
	case e.Rewritten:
		return label + " (rewritten into another commit)"
	case e.State == v1alpha1.EditCommitted && f.Trigger == "":
		return "no trigger"
	case e.State == v1alpha1.EditUpgradeFailed && e.Helm != nil:
		return "The upgrade " + e.Helm.Failure // it also tells of a rollback
	case e.State != v1alpha1.EditApplied:
		return label
	case e.Operation == nil || e.Operation.FinishedAt == nil:
		return fmt.Sprintf("with %.10s", e.AppliedWith)
	}
	reason := e.Operation.Reason.Explained()
	switch e.Operation.Reason {
	case "":
		reason = "started outside Holdfast"
	case v1alpha1.ApplyRefusal: // also the reason of an undo, where nothing was refused
		reason = "to undo an edit"
	}
	return fmt.Sprintf("%s, with %.10s (%s)", command.UTC(*e.Operation.FinishedAt), e.AppliedWith, reason)
}

// PrintWatchedEdits prints each edit that a GitTarget only watches, and what has become of it.
func PrintWatchedEdits(out io.Writer, edits []v1alpha1.WatchedEdit) {
	for _, e := range edits {
		command.PrintLine(out, fmt.Sprintf("  %s  %s", command.UTC(e.At), editstate.Summary(e)))
		command.PrintLine(out, "      "+editstate.Outcome(e))
		switch {
		case e.EndedAt == nil:
		case e.State == v1alpha1.EditWatchedUndone:
			command.PrintLine(out, "      Flux or Argo CD has undone it at "+command.UTC(*e.EndedAt))
		default:
			command.PrintLine(out, "      a later write has replaced it at "+command.UTC(*e.EndedAt))
		}
	}
}
