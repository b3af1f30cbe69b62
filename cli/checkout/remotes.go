package checkout

import (
	"regexp"

	"github.com/holdfast-gitops/holdfast/internal/repourl"
)

var remoteURL = regexp.MustCompile(`(?m)^\s*url\s*=\s*"?([^"\s]+)`)

// remotes returns the repositories that the checkout has as remotes, by their keys. A linked worktree names none.
func (d Disk) remotes() map[string]bool {
	keys := map[string]bool{}
	config, _ := d.Read(".git/config") // without it, the folders decide
	for _, found := range remoteURL.FindAllSubmatch(config, -1) {
		if key, _ := repourl.Key(string(found[1])); key != "" {
			keys[key] = true
		}
	}
	return keys
}

// isHere reports whether an applier applies this checkout. If appliers name a remote of the checkout, the URL decides. A fork
// has another URL, so then the repository counts that most appliers of its folders name. Each repository has a root, so an
// applier of the root has no vote, and must also have more support than the appliers without a known URL.
func (d Disk) isHere(a applier, all []applier) bool {
	if exists := d.has(a.settings.From); !exists || a.url == "" {
		return exists
	}
	own, _ := repourl.Key(a.url)
	remotes := d.remotes()
	if remotes[own] {
		return true
	}
	uses, most := map[string]int{}, 0
	for _, other := range all {
		key, _ := repourl.Key(other.url)
		if remotes[key] {
			return false
		}
		if other.settings.From != "." && (other.url != "" || a.settings.From == ".") && d.has(other.settings.From) {
			uses[key]++
			most = max(most, uses[key])
		}
	}
	return uses[own] == most
}
