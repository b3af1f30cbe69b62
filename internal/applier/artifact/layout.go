package artifact

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	watcherv1 "github.com/fluxcd/source-watcher/api/v2/v1beta1"
)

// Layout says where the files of an artifact are in the repository. Paths are clean, and "." is the root.
type Layout struct {
	// Copied are the folders and files of the repository that the artifact has.
	Copied []string

	// The folder From of the repository is the folder To of the artifact.
	From, To string
}

// InRepository returns the folder of the repository that a folder of the artifact stands for, and reports whether there is one.
func (l Layout) InRepository(folder string) (string, bool) {
	if l.To == "." {
		return path.Join(l.From, folder), true
	}
	rest, below := strings.CutPrefix(folder+"/", l.To+"/")
	return path.Join(l.From, rest), below
}

// layoutOf returns the source that the rules copy from, as "@alias", and their layout. Its error names the first rule that does not fit.
func layoutOf(rules []watcherv1.CopyOperation) (alias string, layout Layout, _ error) {
	if len(rules) == 0 {
		return "", layout, errors.New("no rule; add one to copy")
	}
	for i, rule := range rules {
		source, pattern, _ := strings.Cut(rule.From, "/")
		from, to, err := placesOf(pattern, rule)
		if err != nil {
			return "", layout, fmt.Errorf("the rule for %q, which %w", rule.From, err)
		}
		fromRoot, toRoot := withoutCommonEnd(from, to)
		if i == 0 {
			alias, layout.From, layout.To = source, fromRoot, toRoot
		}
		if source != alias {
			return "", layout, fmt.Errorf("files of both %s and %s; copy from one GitRepository", alias, source)
		}
		if fromRoot != layout.From || toRoot != layout.To {
			return "", layout, fmt.Errorf("the rules for %q and %q, which rearrange the files; keep their places relative to each other", rules[0].From, rule.From)
		}
		layout.Copied = append(layout.Copied, from)
	}
	return alias, layout, nil
}

// placesOf returns the file or folder that a rule copies, and its place in the artifact. pattern is rule.From without the source.
func placesOf(pattern string, rule watcherv1.CopyOperation) (from, to string, _ error) {
	from, contents := strings.CutSuffix("/"+pattern, "/**")
	from, to = relative(from), relative(strings.TrimPrefix(rule.To, "@artifact"))
	switch {
	case cmp.Or(rule.Strategy, watcherv1.OverwriteStrategy) != watcherv1.OverwriteStrategy:
		return "", "", fmt.Errorf("has the strategy %s; copy the files as they are", rule.Strategy)
	case len(rule.Exclude) > 0:
		return "", "", errors.New("has exclude; list those files in .sourceignore instead")
	case strings.ContainsAny(from, `*?[]\`):
		return "", "", errors.New("is a pattern; name a folder, with /** at its end")
	case contents:
		return from, to, nil
	case strings.HasSuffix(rule.To, "/"):
		return from, path.Join(to, path.Base(from)), nil
	case isManifest(from) && path.Base(from) == path.Base(to):
		return from, to, nil
	}
	return "", "", errors.New("may give a file another name; end its destination with /")
}

func isManifest(file string) bool {
	return slices.Contains([]string{".yaml", ".yml", ".json"}, path.Ext(file))
}

// relative returns a clean path that stays below the root.
func relative(p string) string { return cmp.Or(path.Clean("/" + p)[1:], ".") }

// withoutCommonEnd removes the last names that two paths share. For apps/base and base, it returns apps and ".".
func withoutCommonEnd(a, b string) (string, string) {
	for a != "." && path.Base(a) == path.Base(b) {
		a, b = path.Dir(a), path.Dir(b)
	}
	return a, b
}
