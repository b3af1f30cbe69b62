package branch

import (
	"slices"
	"testing"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render/postbuild"
)

func TestAPreviewNamesTheLinesOfTheOldFile(t *testing.T) {
	for _, row := range []struct {
		rule, old, next string
		want            []int32
	}{
		{"adjacent lines count once", "a\nb\nc\n", "a\nB\nC\n", []int32{2}},
		{"an insertion moves no later line", "a\nb\nc\n", "a\nnew\nb\nC\n", []int32{2, 3}},
		{"a removal", "a\nb\nc\n", "a\nb\n", []int32{3}},
		{"BOM and CRLF", "\ufeffa\r\nb\r\n", "\ufeffa\r\nB\r\n", []int32{2}},
	} {
		if got := differingLines(row.old, row.next); !slices.Equal(got, row.want) {
			t.Errorf("%s: %v, want %v", row.rule, got, row.want)
		}
	}
}

func TestAPreviewNamesNoKeyWithASecret(t *testing.T) {
	for _, row := range []struct {
		change object.Change
		want   []string
	}{
		{object.Change{Path: object.Through("data", "url"), Value: "hunter2"}, []string{"data.url"}},
		{object.Change{Path: object.Through("data", "user-hunter2"), Remove: true}, nil},
		{object.Change{Path: object.Through("data"), Value: map[string]any{"hunter2": "x"}}, nil},
	} {
		if got := publicFields([]object.Change{row.change}, []postbuild.Substitute{{Value: "hunter2"}}); !slices.Equal(got.Fields, row.want) {
			t.Errorf("%s: %v, want %v", row.change.Path, got.Fields, row.want)
		}
	}
}
