package command

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/cli/why"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

func printAnswer(out io.Writer, a why.Answer) {
	for i, f := range a.Findings {
		if i > 0 {
			fmt.Fprintln(out)
		}
		printLine(out, fmt.Sprintf("%s: %s", object.Referred(a.Object), f.State))
		printFinding(out, f)
	}
}

func printFinding(out io.Writer, f why.Finding) {
	line := func(name, text string) {
		if text != "" {
			printLine(out, fmt.Sprintf("  %-10s %s", name+":", text))
		}
	}
	reason := func(name string, r why.Reason) {
		line(name, strings.TrimPrefix(string(r.Code)+": "+r.Message, ": "))
		line("remedy", r.Remedy)
	}
	if f.GitTarget != "" {
		line("GitTarget", f.GitTarget+", branch "+f.Branch)
	}
	line("file", f.File)
	if f.Since != nil {
		line("edit", fmt.Sprintf("by %s, at %s", cmp.Or(f.Author, "unknown"), utc(*f.Since)))
	}
	if f.Reason != nil {
		reason("reason", *f.Reason)
	}
	for _, note := range f.Notes {
		reason("note", note)
	}
	for _, e := range f.Events {
		if f.Reason == nil || !strings.Contains(e.Message, f.Reason.Message) {
			line("Event", fmt.Sprintf("%s %s: %s", utc(e.At), e.Reason, e.Message))
		}
	}
	if len(f.Edits) == 0 {
		if f.State == why.Mirrored {
			line("edits", "none among the newest of this GitTarget; git log has older ones")
		}
		return
	}
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	defer table.Flush()
	fmt.Fprintln(table, "\n  PUSHED\tAUTHOR\tACTION\tCOMMIT\tAPPLIED")
	for _, e := range f.Edits {
		fmt.Fprintf(table, "  %s\t%s\t%s\t%.10s\t%s\n", utc(e.At), oneLine(cmp.Or(e.Author, "unknown")), e.Action, oneLine(e.Commit), oneLine(applyOf(e, f)))
	}
}

// applyOf says which operation has applied an edit.
func applyOf(e why.Edit, f why.Finding) string {
	switch op := e.Operation; {
	case op != nil && op.FinishedAt != nil:
		return fmt.Sprintf("%s, with %.10s (%s)", utc(*op.FinishedAt), e.AppliedWith, cmp.Or(string(op.Reason), "no request"))
	case e.AppliedWith != "":
		return fmt.Sprintf("with %.10s", e.AppliedWith)
	case f.Trigger == "":
		return "no trigger"
	}
	return "not yet"
}

func utc(t metav1.Time) string { return t.UTC().Format(time.RFC3339) }
