package product

import (
	"bytes"
	"context"
	_ "embed" // for goLicence
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// goLicence is a copy of Go's files LICENSE and PATENTS, because a packaged Go need not have them in GOROOT.
//
//go:embed go-licence.txt
var goLicence string

var (
	licenceFile = regexp.MustCompile(`(?i)^((un)?licen[cs]e|copying)([-._].*)?$`)
	noticeFile  = regexp.MustCompile(`(?i)licen[cs]e|copying|copyright|notice|patents`)
	programFile = regexp.MustCompile(`\.(go|sh)$`)
	capital     = regexp.MustCompile(`[A-Z]`)
)

// module is a Go module, as go list describes it.
type module struct {
	Path, Version, Dir string
	Main               bool
	Replace            *module
}

// CommandNotices returns the notices for an archive of the command holdfast, for the operating system goos.
func (b Build) CommandNotices(ctx context.Context, goos string) ([]byte, error) {
	return b.notices(ctx, goos, programs["/holdfast"])
}

// notices returns one text with the licences and notices of Go and of each module that the packages link. It names the source
// of each module, which the MPL requires. It fails if a module has no licence.
func (b Build) notices(ctx context.Context, goos string, packages ...string) ([]byte, error) {
	folders, err := b.linkedFolders(ctx, goos, packages)
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	out.WriteString("Holdfast contains the following works of others, unchanged. Each is under its own licence.\n")
	out.WriteString(heading("The runtime and the standard library of Go", "https://go.dev/dl/") + "\n" + goLicence)
	bySource := func(a, b module) int { return strings.Compare(a.source(), b.source()) }
	for _, m := range slices.SortedFunc(maps.Keys(folders), bySource) {
		if err := m.writeNotices(&out, folders[m]); err != nil {
			return nil, fmt.Errorf("collect the notices of %s %s: %w", m.Path, m.Version, err)
		}
	}
	return out.Bytes(), nil
}

// linkedFolders returns, for each library, the folders of its linked packages and all folders above them, relative to its root.
// Code that a library has copied from elsewhere often has its own licence in such a folder.
func (b Build) linkedFolders(ctx context.Context, goos string, packages []string) (map[module][]string, error) {
	listed, err := b.runGo(ctx, goos, append([]string{"list", "-buildvcs=false", "-mod=readonly", "-deps", "-json=Dir,Module"}, packages...)...)
	if err != nil {
		return nil, err
	}
	folders := map[module][]string{}
	for decoder := json.NewDecoder(bytes.NewReader(listed)); decoder.More(); {
		var pkg struct {
			Dir    string
			Module *module // nil in the standard library
		}
		if err := decoder.Decode(&pkg); err != nil {
			return nil, fmt.Errorf("read the output of go list: %w", err)
		}
		if pkg.Module == nil || pkg.Module.Main {
			continue
		}
		m := *pkg.Module
		if m.Replace != nil {
			m = *m.Replace
		}
		folder, err := filepath.Rel(m.Dir, pkg.Dir)
		if err != nil {
			return nil, err
		}
		for !slices.Contains(folders[m], folder) { // it ends at the root, whose parent is "." again
			folders[m] = append(folders[m], folder)
			folder = filepath.Dir(folder)
		}
	}
	return folders, nil
}

// writeNotices writes the licences and notices that these folders of the module have.
func (m module) writeNotices(out *bytes.Buffer, folders []string) error {
	out.WriteString(heading(m.Path+" "+m.Version, m.source()))
	licensed := false
	for _, folder := range slices.Sorted(slices.Values(folders)) {
		entries, err := os.ReadDir(filepath.Join(m.Dir, folder))
		if err != nil {
			return err
		}
		for _, entry := range entries {
			if entry.IsDir() || !noticeFile.MatchString(entry.Name()) || programFile.MatchString(entry.Name()) {
				continue
			}
			name := filepath.Join(folder, entry.Name())
			text, err := os.ReadFile(filepath.Join(m.Dir, name))
			if err != nil {
				return err
			}
			fmt.Fprintf(out, "\n---- %s\n\n%s\n", filepath.ToSlash(name), text)
			if folder == "." && licenceFile.MatchString(name) {
				licensed = true
			}
		}
	}
	if !licensed {
		return fmt.Errorf("%s has no file LICENSE or COPYING; require a version that has one, or remove the dependency", m.Dir)
	}
	return nil
}

// source returns the address of the module's source. The module proxy spells a capital A as !a.
func (m module) source() string {
	return "https://proxy.golang.org/" + strings.ToLower(capital.ReplaceAllString(m.Path+"/@v/"+m.Version, "!$0")) + ".zip"
}

func heading(work, source string) string {
	return fmt.Sprintf("\n======== %s\nSource: %s\n", work, source)
}
