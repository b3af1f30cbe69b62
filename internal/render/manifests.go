package render

import (
	"bytes"
	"cmp"
	"errors"
	"path"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// listManifests fills the applier's layer, for a folder without a kustomization.
func (s *Snapshot) listManifests() {
	files := s.list(s.Settings.From)
	folders, used := s.kustomized(files)
	for _, f := range files {
		dir, ext := path.Dir(f.Path), path.Ext(f.Path)
		around := "" // the outermost folder with a kustomization
		for at := dir; len(folders) > 0 && at != s.Settings.From && at != "."; at = path.Dir(at) {
			if folders[at] != "" {
				around = at
			}
		}
		switch {
		case folders[around] == f.Path && !used[around] && s.Settings.Loose:
			s.Overlays = append(s.Overlays, around)
		case folders[around] == f.Path && !used[around]:
			l := s.newLayer(s.root, around, f.Path)
			s.fill(l, 1)
			s.root.members = append(s.root.members, member{layer: l})
		case around != "", used[f.Path], !s.isManifest(f.Path) && ext != ".jsonnet":
		case s.chartAround(dir) != nil:
			s.omit(s.chartAround(dir))
		case s.Skips(f.Path) != nil:
		case ext == ".jsonnet":
			s.omit(Plugin.In(f.Path, "%s is Jsonnet, which Holdfast does not run; change it there", f.Path))
		case strings.EqualFold(path.Base(f.Path), "kustomization"+ext) && !IsKustomization(f.Path):
			s.root.problem = Unreadable.In(f.Path, "%s is no manifest, and kustomize does not know that name; rename it to kustomization.yaml", f.Path)
		default:
			s.addDocuments(s.root, f.Path)
		}
	}
}

// kustomized returns the kustomization of each folder that has one. If the applier is not known, it also returns the
// files and folders that are only parts of others, such as bases.
func (s *Snapshot) kustomized(files []File) (folders map[string]string, used map[string]bool) {
	folders, used = map[string]string{}, map[string]bool{}
	for _, f := range files {
		if s.Settings.Tool == ArgoCD || !IsKustomization(f.Path) {
			continue
		}
		dir := path.Dir(f.Path)
		if folders[dir] = s.kustomizationIn(dir); s.Settings.Tool != AnyTool {
			continue
		}
		k := s.scan(f.Path, asKustomization).kustomization
		used[dir] = used[dir] || k.Kind == types.ComponentKind
		for _, entry := range k.Resources {
			used[path.Join(dir, entry)] = true
		}
		for _, p := range k.Patches {
			used[path.Join(dir, cmp.Or(p.Path, path.Base(f.Path)))] = true
		}
	}
	return folders, used
}

// isManifest reports whether the applier reads a file of this name that no kustomization lists.
func (s *Snapshot) isManifest(file string) bool {
	ext := path.Ext(file)
	return ext == ".yaml" || ext == ".yml" || ext == ".json" && s.Settings.Tool != Flux || s.Settings.Application.directory().DisableExtensionFilter
}

// Skips returns why the applier would not read a manifest at this path, or nil.
func (s *Snapshot) Skips(file string) *Problem {
	return cmp.Or(s.notInSource(file), s.chartAround(path.Dir(file)), s.notInArtifact(file), s.notInDirectory(file))
}

// chartAround returns a problem if a folder is part of a Helm chart.
func (s *Snapshot) chartAround(folder string) *Problem {
	p, known := s.charts[folder]
	if known {
		return p
	}
	if folder != "." {
		p = s.chartAround(path.Dir(folder))
	}
	if s.kustomizationIn(folder) != "" {
		p = nil
	} else if _, chart := s.stat(path.Join(folder, "Chart.yaml")); chart && p == nil && (Within(s.Settings.From, folder) || Within(path.Join(folder, "templates"), s.Folder)) {
		p = errChart(folder, path.Join(folder, "values.yaml"))
		if s.Settings.Tool == Flux {
			p.Message += ". Flux applies a chart only through a HelmRelease"
		}
	}
	s.charts[folder] = p
	return p
}

// LayerAround returns the layer that would list a new file. It fails if the nearest kustomization is not applied.
func (s *Snapshot) LayerAround(file string) (*Layer, error) {
	for at := path.Dir(file); at != s.Settings.From && at != "."; at = path.Dir(at) {
		if i := slices.IndexFunc(s.layers, func(l *Layer) bool { return l.Folder == at }); i >= 0 {
			return s.layers[i], nil
		}
		if k := s.kustomizationIn(at); k != "" {
			return nil, s.unlisted(at)
		}
	}
	return s.root, nil
}

// unlisted returns why a file or folder is not applied.
func (s *Snapshot) unlisted(at string) *Problem {
	l, err := s.LayerAround(at)
	if p, ok := errors.AsType[*Problem](err); ok {
		return p
	}
	if l.File == "" {
		return NotApplied.In(at, "%s is not applied, because Flux or Argo CD does not take it for a manifest", at)
	}
	return cmp.Or(l.problem, NotApplied.In(at, "%s is not applied, because %s does not list it; add it to resources there", at, l.File))
}

// Deleted returns the documents that a patch deletes, and that might give an object with this identity otherwise.
func (s *Snapshot) Deleted(id object.Identity) []*Object {
	return slices.DeleteFunc(slices.Clone(s.dropped), func(o *Object) bool {
		return o.Group != id.Group || o.Kind != id.Kind || !strings.Contains(id.Name, o.Source.Name)
	})
}

// Unapplied returns a document of an object that the snapshot does not have, or nil. Its Problem says why.
func (s *Snapshot) Unapplied(id object.Identity) *Object {
	if s.unapplied == nil {
		s.unapplied = index{}
		for _, o := range s.dropped {
			s.unapplied.add(o)
		}
		for _, f := range s.Files() {
			if s.Reads(f.Path) || !s.isManifest(f.Path) {
				continue
			}
			for _, d := range s.scan(f.Path, asManifest).documents {
				s.unapplied.add(&Object{Identity: d.Identity, File: f.Path, Source: d, Problem: cmp.Or(s.Skips(f.Path), s.unlisted(f.Path))})
			}
		}
	}
	return cmp.Or(s.unapplied.find(id)...)
}

// maxSearched bounds the files that FilesWith reads.
const maxSearched = 5000

// FilesWith returns the first three files of the whole repository that have a document of this kind and name. It is for
// messages, so it ignores errors.
func (s *Snapshot) FilesWith(id object.Identity) (found []string) {
	files, _ := s.tree.Below(".")
	files = slices.DeleteFunc(slices.Clone(files), func(f File) bool { return f.Other || !s.isManifest(f.Path) })
	for _, f := range files[:min(len(files), maxSearched)] {
		text, _ := s.tree.Read(f.Path)
		if !bytes.Contains(text, []byte(id.Group+"/")) || !bytes.Contains(text, []byte(id.Name)) {
			continue
		}
		documents, _ := yamledit.Scan(text)
		if slices.ContainsFunc(documents, func(d yamledit.Document) bool { return keyOf(d.Identity) == keyOf(id) }) {
			found = append(found, f.Path)
		}
	}
	return found[:min(len(found), 3)]
}
