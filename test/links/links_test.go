// Package links checks that the links between pages resolve, and so do the pages that programs, samples and the chart name.
package links

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
)

// published is where GitHub shows the checkout. The chart's README links there, because people also read it in the packaged chart.
const published = "https://github.com/holdfast-gitops/holdfast/blob/main/"

var (
	codeBlock = regexp.MustCompile("(?ms)^ *```.*?^ *```$")
	codeSpan  = regexp.MustCompile("`[^`]*`")
	link      = regexp.MustCompile(`(?:\]\(|src=")([^)"\s]+)`)
	heading   = regexp.MustCompile(`(?m)^#+ (.*)$`)
	// notInAnchor matches what GitHub drops from a heading to make its anchor.
	notInAnchor = regexp.MustCompile(`[^\pL\pN _-]`)
	// mention matches a page as a message or a comment names it.
	mention = regexp.MustCompile(`(?:^|[\s("]|/blob/main/)(docs/[\w/-]+\.md(?:#[\w-]+)?)`)
)

// targets returns the files and anchors that a file refers to, as paths from the root.
func targets(file, text string) []string {
	var all []string
	if path.Ext(file) != ".md" {
		for _, match := range mention.FindAllStringSubmatch(text, -1) {
			all = append(all, match[1])
		}
		return all
	}
	for _, match := range link.FindAllStringSubmatch(codeSpan.ReplaceAllString(codeBlock.ReplaceAllString(text, ""), ""), -1) {
		switch to := match[1]; {
		case strings.HasPrefix(to, "#"):
			all = append(all, file+to)
		case strings.HasPrefix(to, published):
			all = append(all, strings.TrimPrefix(to, published))
		case !strings.Contains(to, "://"):
			all = append(all, path.Join(path.Dir(file), to))
		}
	}
	return all
}

func resolves(tree fs.FS, target string) bool {
	file, anchor, anchored := strings.Cut(target, "#")
	if !anchored {
		_, err := fs.Stat(tree, file)
		return err == nil
	}
	text, err := fs.ReadFile(tree, file)
	return err == nil && slices.ContainsFunc(heading.FindAllStringSubmatch(codeBlock.ReplaceAllString(string(text), ""), -1), func(match []string) bool {
		return strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(match[1]), ""), " ", "-") == anchor
	})
}

// broken returns a line for each target that does not exist.
func broken(t *testing.T, tree fs.FS) []string {
	t.Helper()
	var lines []string
	err := fs.WalkDir(tree, ".", func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains([]string{".git", ".cache", "bin", "dist", "testdata"}, entry.Name()):
			return fs.SkipDir
		case strings.HasSuffix(file, "_test.go"), !slices.Contains([]string{".md", ".go", ".yaml", ".txt", ".html", ".json", ".tpl"}, path.Ext(file)):
			return nil
		}
		text, err := fs.ReadFile(tree, file)
		for _, target := range targets(file, string(text)) {
			if !resolves(tree, target) {
				lines = append(lines, fmt.Sprintf("%s names %s", file, target))
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return lines
}

func TestEachLinkOfTheCheckoutResolves(t *testing.T) {
	for _, line := range broken(t, os.DirFS("../..")) {
		t.Errorf("%s, which does not exist", line)
	}
}

func TestAMissingPageOrAnchorIsFound(t *testing.T) {
	tree := fstest.MapFS{
		"README.md": {Data: []byte("[a](docs/a.md#1-run-it) [b](docs/b.md) [c](docs/a.md#comment) [d](https://example.org/x) `[e](e.md)` [f](docs)")},
		"docs/a.md": {Data: []byte("## 1. Run `it`\n```sh\n# comment\n```\n[up](../README.md) [here](#1-run-it) [gone](#gone)")},
		"docs/e.md": {Data: []byte("[a](" + published + "docs/a.md) [f](" + published + "docs/f.md)")},
		"main.go":   {Data: []byte(`"see docs/a.md, or docs/c.md"`)},
	}
	want := []string{
		"README.md names docs/b.md", "README.md names docs/a.md#comment", "docs/a.md names docs/a.md#gone", "docs/e.md names docs/f.md",
		"main.go names docs/c.md",
	}
	if diff := cmp.Diff(want, broken(t, tree)); diff != "" {
		t.Error(diff)
	}
}
