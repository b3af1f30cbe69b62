package command

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/cli/adopt"
	"github.com/holdfast-gitops/holdfast/cli/install"
)

func withOutcome(all []*adopt.Adoption, outcome adopt.Outcome) []*adopt.Adoption {
	return slices.DeleteFunc(slices.Clone(all), func(a *adopt.Adoption) bool { return a.Outcome != outcome })
}

func printPlanned(out io.Writer, all []*adopt.Adoption) {
	for _, a := range withOutcome(all, adopt.Planned) {
		line := func(name, text string) { printLine(out, fmt.Sprintf("  %-10s %s", name+":", text)) }
		printLine(out, a.Applier)
		line("writes", fmt.Sprintf("%s, branch %s, folder %s", a.Repository, a.Branch, a.Folder))
		if a.ReusedProvider != "" {
			line("pushes", "with GitProvider "+a.ReusedProvider+", which exists; the given credential is not used")
		}
		var resources []string
		for i, m := range a.Mirrored {
			if i+1 < len(a.Mirrored) && a.Mirrored[i+1].Namespace == m.Namespace {
				resources = append(resources, m.GroupResource())
				continue
			}
			line("mirrors", strings.Join(append(resources, m.String()), ", "))
			resources = nil
		}
		if len(a.LeftOut) > 0 {
			line("left out", strings.Join(a.LeftOut, ", "))
		}
		if len(a.NewFiles) == 0 {
			line("new files", "none")
		}
		for _, object := range a.NewFiles {
			line("new file", object)
		}
	}
}

func printHeld(out io.Writer, all []*adopt.Adoption) {
	for _, a := range withOutcome(all, adopt.Held) {
		printLine(out, fmt.Sprintf("%s is held by the trigger %s/%s", a.Applier, a.Namespace, a.Name))
	}
}

func printAdoptionProblems(out io.Writer, all []*adopt.Adoption) {
	verdicts := map[adopt.Outcome]string{adopt.Skipped: " is skipped: ", adopt.Failed: " has failed: ", adopt.Planned: " has to wait: "}
	var problems []install.Problem
	for _, a := range all {
		if a.Problem != nil {
			p := *a.Problem
			p.Message = a.Applier + verdicts[a.Outcome] + p.Message
			problems = append(problems, p)
		}
	}
	printProblems(out, "", problems)
}

// printProblems prints each remedy once, below all problems that it mends.
func printProblems(out io.Writer, indent string, problems []install.Problem) {
	for len(problems) > 0 {
		first := problems[0]
		var rest []install.Problem
		for _, p := range problems {
			if p.Remedy == first.Remedy && slices.Equal(p.Lines, first.Lines) {
				printLine(out, indent+p.Message)
			} else {
				rest = append(rest, p)
			}
		}
		if problems = rest; first.Remedy != "" {
			printLine(out, indent+"  remedy: "+first.Remedy)
		}
		for _, line := range first.Lines {
			printLine(out, indent+"    "+line)
		}
	}
}
