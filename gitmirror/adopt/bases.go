package adopt

import (
	"fmt"
	"path"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/access"
)

// ManifestFolder returns the folder with the manifests of an applier, or "" if it has only charts or cannot be watched.
func (a Applier) ManifestFolder() string {
	if a.Obstacle != nil || a.layout.OnlyValues || a.Source.URL == "" {
		return ""
	}
	return path.Join(".", a.layout.Folder)
}

// ReadBases notes the hosts that the remote bases of an adoption need, and that gitmirror may not contact. missingIn answers for a folder.
func (a *Adoption) ReadBases(missingIn func(folder string) []string) {
	if folder := a.applier.ManifestFolder(); folder != "" {
		a.baseHosts = missingIn(folder)
	}
}

// noteBaseHosts warns of the remote bases that gitmirror may not fetch. needed are the missing hosts of all adoptions.
func (a *Adoption) noteBaseHosts(hosts access.ChartHosts, needed []string) {
	if len(a.baseHosts) > 0 {
		a.Warnings = append(a.Warnings, fmt.Sprintf("edits of the objects of its remote bases are refused unless gitmirror may fetch from %s; %s: %s",
			strings.Join(a.baseHosts, ", "), hosts.Remedy(), hosts.Allow(needed)))
	}
}
