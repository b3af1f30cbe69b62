// Package summary prints the results of stories in the form of go test, which hack/stage reads.
package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/onsi/ginkgo/v2/types"
)

// Logs is the name of the report entry that says where the logs of a failed story are.
const Logs = "the logs of the programs"

// Print prints each failure with its cause and the command that runs it again, and then each story that has passed, the
// slowest first. target is the target of make that runs the suite.
func Print(report types.Report, target string) {
	if report.SuiteConfig.DryRun {
		return
	}
	lines := []string{""} // Ginkgo's progress has no line break
	for _, story := range report.SpecReports.WithState(types.SpecStateFailureStates) {
		lines = append(lines, "--- FAIL: "+cmp.Or(story.FullText(), story.LeafNodeType.String()))
		for _, cause := range causes(story) {
			lines = append(lines, "    "+strings.ReplaceAll(strings.TrimSpace(cause), "\n", "\n    "))
		}
		lines = append(lines, "    to run it again: "+rerunCommand(target, report.SuiteConfig, story))
	}
	passed := report.SpecReports.WithLeafNodeType(types.NodeTypeIt).WithState(types.SpecStatePassed)
	slices.SortFunc(passed, func(a, b types.SpecReport) int { return cmp.Compare(b.RunTime, a.RunTime) })
	for _, story := range passed {
		lines = append(lines, fmt.Sprintf("story %3.0f s  %s", story.RunTime.Seconds(), story.FullText()))
	}
	fmt.Println(strings.Join(lines, "\n")) // in one write, because two suites may share the output
}

// causes returns why a story has failed, and where its logs are. After a timeout, the second failure says what it waited for.
func causes(story types.SpecReport) []string {
	failure := story.Failure
	all := []string{fmt.Sprintf("%s: %s %s", failure.Location, failure.Message, failure.ForwardedPanic)}
	if failure.AdditionalFailure != nil {
		all = append(all, failure.AdditionalFailure.Failure.Message)
	}
	for _, entry := range story.ReportEntries {
		if entry.Name == Logs {
			all = append(all, Logs+": "+entry.StringRepresentation())
		}
	}
	return all
}
