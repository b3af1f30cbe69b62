package render

import (
	"bytes"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// opaque are the fields of a kustomization whose files can name further files.
var opaque = []string{"generators", "transformers", "validators", "helmCharts", "helmChartInflationGenerator"}

// References returns the paths outside its own folder that a file makes kustomize read, from the root of the repository.
// It may return too many. known is false if the file may lead to something else: a link, a remote base or a plugin.
func References(f File, t Tree) (paths []string, known bool) {
	if strings.HasPrefix(path.Base(f.Path), ".argocd-source") && !f.Other {
		text, err := t.Read(f.Path)
		return nil, err == nil && !bytes.Contains(text, []byte(".."))
	}
	if f.Other || !IsKustomization(f.Path) {
		return nil, !f.Other
	}
	text, err := t.Read(f.Path)
	if err != nil {
		return nil, false
	}
	found := parse(text, asKustomization)
	k := found.kustomization
	if found.err != nil || slices.ContainsFunc(slices.Concat(k.Resources, k.Components), func(r string) bool { return remote.MatchString(r) || path.IsAbs(r) }) {
		return nil, false
	}
	if len(urlsOfFiles(k)) > 0 {
		return nil, false
	}
	fields, _ := yamledit.DecodeAt(text, found.index) // it was parsed above
	if slices.ContainsFunc(opaque, func(field string) bool { return fields[field] != nil }) {
		return nil, false
	}
	for _, relative := range upwardPaths(fields) {
		at := path.Join(path.Dir(f.Path), relative)
		if !fs.ValidPath(at) {
			return nil, false
		}
		paths = append(paths, at)
	}
	return paths, true
}

// upwardPaths returns each text in value that looks like a path out of its folder. A generator writes KEY=PATH.
func upwardPaths(value any) (paths []string) {
	for _, l := range object.LeavesOf(nil, value) {
		_, afterKey, _ := strings.Cut(l.Text, "=")
		for _, text := range []string{l.Text, afterKey} {
			if strings.HasPrefix(path.Clean(text)+"/", "../") {
				paths = append(paths, text)
			}
		}
	}
	return paths
}

// Components returns the components that the applier adds, from the root of the repository.
func (s Settings) Components() (folders []string) {
	entries := s.Overrides.Components
	if k := s.Application.Kustomize; k != nil {
		entries = k.Components
	}
	for _, entry := range entries {
		folders = append(folders, path.Join(s.From, entry))
	}
	return folders
}
