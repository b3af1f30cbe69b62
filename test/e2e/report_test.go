package e2e

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	"github.com/onsi/ginkgo/v2/types"
)

// slowestShown is how many stories the suite names at its end. If the suite grows too long, the rare cases among them get the label soak.
const slowestShown = 30

var _ = ReportAfterSuite("times", func(report Report) {
	stories := report.SpecReports.WithLeafNodeType(types.NodeTypeIt).WithState(types.SpecStatePassed)
	slices.SortFunc(stories, func(a, b SpecReport) int { return cmp.Compare(b.RunTime, a.RunTime) })
	var lines strings.Builder
	for _, s := range stories[:min(len(stories), slowestShown)] {
		fmt.Fprintf(&lines, "%4.0f s  %s\n", s.RunTime.Seconds(), s.FullText())
	}
	AddReportEntry("the slowest stories", lines.String())
})
