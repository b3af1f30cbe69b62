package e2e

import (
	"fmt"
	"os"
	"path/filepath"

	. "github.com/onsi/ginkgo/v2"

	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/summary"
)

var _ = ReportAfterSuite("summary", func(report Report) { summary.Print(report, "test-e2e") })

// reportLogs reports the logs of a failed story. It must run before the story's cleanup, which may stop the world.
func reportLogs() {
	story := CurrentSpecReport()
	if !story.Failed() || world == nil {
		return
	}
	if err := world.Ended(); err != nil {
		AddReportEntry("programs that have ended", err.Error())
	}
	for _, program := range []string{cluster.Holder, cluster.Gitmirror, cluster.KustomizeController} {
		AddReportEntry(program, world.LogTail(program))
	}
	AddReportEntry("gitmirror's counts", gitmirrorCounts())

	name := fmt.Sprintf("%s-%d-", filepath.Base(story.FileName()), story.LineNumber())
	kept, err := os.MkdirTemp(os.Getenv(cluster.LogsVariable), name)
	if err == nil {
		err = os.CopyFS(kept, os.DirFS(world.LogDir()))
	}
	if err != nil {
		kept = err.Error()
	}
	AddReportEntry(summary.Logs, kept)
}
