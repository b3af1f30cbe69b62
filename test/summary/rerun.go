package summary

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/onsi/ginkgo/v2/types"
)

// settings are the variables of the Makefile that change the programs or the input of a story.
var settings = []string{"DEMO", "PINNED", "VERSIONS", "RACE", "GATE_SEED", "GATE_COMMITS"}

// special matches each character that may have a meaning for the shell, for make or in a regular expression.
var special = regexp.MustCompile(`[^\w ,:/-]`)

// rerunCommand returns the command that runs a failed story again. If the start or the end of the suite has failed, the
// command runs all stories that the suite had chosen.
func rerunCommand(target string, suite types.SuiteConfig, story types.SpecReport) string {
	command := "make " + target
	for _, name := range settings {
		if value := os.Getenv(name); value != "" {
			command += " " + name + "=" + value
		}
	}
	if story.LeafNodeType != types.NodeTypeIt {
		return fmt.Sprintf("%s LABEL='%s' STORY='%s'", command, suite.LabelFilter, strings.Join(suite.FocusStrings, "|"))
	}
	if slices.Contains(story.Labels(), "soak") {
		command += " LABEL=soak"
	}
	text := story.FullText()
	if story.IsInOrderedContainer { // the story may need what the stories before it have left
		text = strings.Join(story.ContainerHierarchyTexts, " ")
	}
	return fmt.Sprintf("%s STORY='%s'", command, special.ReplaceAllString(text, "."))
}
