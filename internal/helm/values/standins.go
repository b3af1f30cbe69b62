package values

import (
	"errors"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/helm/chart"
	"github.com/holdfast-gitops/holdfast/internal/helm/search"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// findBesideStandIns is search.Find for a release whose renders may have a chart.StandIn. A field with one may differ from the live
// object, unless it is edited. The returned edit says so, for later proofs.
func findBesideStandIns(release search.Release, edit search.Edit) (search.Edit, search.Answer, error) {
	answer, err := search.Find(release, edit)
	if refusal, refused := errors.AsType[*search.Refusal](err); refused && refusal.Code == search.Differs {
		objects, _ := release.Render(release.Values) // the search has just made this render
		if fields := standInsOf(find(objects, object.IdentityOf(edit.Before), isHook)); len(fields) > 0 {
			edit.Unwritten = slices.Concat(edit.Unwritten, fields)
			answer, err = search.Find(release, edit)
		}
	}
	for _, w := range answer.Writes {
		if len(standInsOf(w.Value)) > 0 { // a list of the render is written whole
			return edit, search.Answer{}, &search.Refusal{Code: search.Copies, Values: []object.Path{w.Path}}
		}
	}
	return edit, answer, err
}

// standInsOf returns the names of the fields that have a chart.StandIn.
func standInsOf(value any) (fields []string) {
	for _, leaf := range object.TextsOf(nil, value) {
		if strings.Contains(leaf.Text, chart.StandIn) {
			fields = append(fields, leaf.Path.String())
		}
	}
	return fields
}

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
