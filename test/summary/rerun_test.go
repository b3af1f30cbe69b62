package summary

import (
	"testing"

	"github.com/onsi/ginkgo/v2/types"
)

func TestAFailureNamesTheCommandThatRunsItAgain(t *testing.T) {
	for _, name := range settings {
		t.Setenv(name, "")
	}
	t.Setenv("VERSIONS", "oldest")
	type story = types.SpecReport
	for _, row := range []struct {
		name   string
		change func(*story)
		want   string
	}{
		{"a story is chosen by its text", func(*story) {}, "STORY='An edit stays'"},
		{"a dot stands for a special character", func(s *story) { s.LeafNodeText = "of Bob's $(A)" }, "STORY='An edit of Bob.s ..A.'"},
		{"a story of make soak needs its label", func(s *story) { s.LeafNodeLabels = []string{"soak"} }, "LABEL=soak STORY='An edit stays'"},
		{"an ordered story runs with its container", func(s *story) { s.IsInOrderedContainer = true }, "STORY='An edit'"},
		{"a failed start runs the suite again", func(s *story) { s.LeafNodeType = types.NodeTypeBeforeSuite }, "LABEL='!soak' STORY=''"},
	} {
		failed := story{LeafNodeType: types.NodeTypeIt, ContainerHierarchyTexts: []string{"An edit"}, LeafNodeText: "stays"}
		row.change(&failed)
		got := rerunCommand("test-e2e", types.SuiteConfig{LabelFilter: "!soak"}, failed)
		if want := "make test-e2e VERSIONS=oldest " + row.want; got != want {
			t.Errorf("%s: got %q, want %q", row.name, got, want)
		}
	}
}
