package e2e

import (
	"os"
	"regexp"
	"slices"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
)

// runsInCI reports whether a story without the label soak has a text in its name.
func runsInCI(text string) bool {
	return slices.ContainsFunc(allStories, func(story SpecReport) bool {
		return strings.Contains(story.FullText(), text) && !slices.Contains(story.Labels(), "soak")
	})
}

var _ = Describe("The table of the promises", Label("docs", "first"), func() {
	It("names only stories that CI runs", func() {
		page, err := os.ReadFile("../../docs/develop/promises.md")
		Expect(err).NotTo(HaveOccurred())
		_, table, _ := strings.Cut(string(page), "|---|")
		names := regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(table, -1)
		Expect(names).NotTo(BeEmpty())
		for _, name := range names {
			Expect(runsInCI(name[1])).To(BeTrue(), "CI has no story with %q in its name", name[1])
		}
	})
})
