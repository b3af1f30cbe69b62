package values

import (
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/helm/chart"
	"github.com/holdfast-gitops/holdfast/internal/helm/search"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// findBesideStandIns is search.Find for a release whose renders may have a chart.StandIn. It refuses to write one.
func findBesideStandIns(release search.Release, edit search.Edit) (search.Answer, error) {
	answer, err := search.Find(release, edit)
	for _, w := range answer.Writes {
		if object.HasText(w.Value, func(text string) bool { return strings.Contains(text, chart.StandIn) }) { // a list of the render is written whole
			return search.Answer{}, &search.Refusal{Code: search.Copies, Values: []object.Path{w.Path}}
		}
	}
	return answer, err
}

// HasUnreadFiles returns search.Release.HasUnreadValues for a source.
func HasUnreadFiles(source *render.ChartSource) bool { return unreadFiles(source) != "" }

// unreadFiles returns chart.Options.Unread for a source: its values files that are encrypted, or at an address such as secrets://.
// It leaves the addresses out, because they may have a token.
func unreadFiles(source *render.ChartSource) string {
	for _, v := range source.Values {
		if v.Document != nil && v.Document.Source.Sealed {
			return "the encrypted file " + v.Document.File
		}
	}
	for _, entry := range source.Helm.ValueFiles {
		scheme, _, isAddress := strings.Cut(entry, "://")
		if _, place := source.Environment.Locate(entry); place == argocd.Elsewhere && isAddress {
			return "a " + scheme + ":// file"
		}
	}
	return ""
}
