package render

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// The inline values of a child Application are read from its manifest, as its parent renders that. They are a document of a values
// file, named by the manifest's file, and the last of the release's Values.

// Parent is the Application that applies the manifest of another.
type Parent struct {
	Namespace, Name string
	Settings        Settings
	Folders         []string // that it applies

	Child object.Identity
}

// Inline says where a manifest has the values of a document.
type Inline struct {
	Parent   *Snapshot
	Manifest *Object     // in Parent
	Helm     object.Path // of the field helm of the chart's source
}

// SetChild is SetArgoCD for an Application whose inline values are in the folder of its parent.
func (s *Settings) SetChild(a, parent *argocd.Application) error {
	s.Parent = &Parent{
		Namespace: parent.Namespace, Name: parent.Name,
		Settings: Settings{Applier: "Application " + path.Join(parent.Namespace, parent.Name), Namespace: parent.Spec.Destination.Namespace},
		Child:    object.Identity{Group: argocd.GroupVersion.Group, Kind: "Application", Namespace: a.Namespace, Name: a.Name},
	}
	for _, folder := range parent.Paths() {
		s.Parent.Folders = append(s.Parent.Folders, path.Join(".", folder))
	}
	return cmp.Or(s.Parent.Settings.SetArgoCD(parent), s.SetArgoCD(a))
}

// inFolder is a Tree for another folder of its repository.
type inFolder struct {
	Tree
	folder string
}

func (t inFolder) Files() ([]File, error) { return t.Below(t.folder) }

// Manifest returns the manifest of a child, and the snapshot of its parent. If no folder of that has the manifest, it is nil.
func (r *Renderer) Manifest(p *Parent, t Tree) (parent *Snapshot, manifest *Object, err error) {
	for _, folder := range p.Folders {
		if parent, err = r.Render(folder, p.Settings, inFolder{t, folder}); err != nil {
			return nil, nil, err
		}
		manifest = parent.Find(p.Child)
		if manifest != nil {
			return parent, manifest, parent.Prepare(manifest)
		}
	}
	return parent, nil, nil
}

// readInline adds the inline values of a child to a release.
func (s *Snapshot) readInline(r *ChartSource) {
	p := s.Settings.Parent
	if p == nil || s.pathsOnly {
		return
	}
	parent, manifest, err := s.renderer.Manifest(p, s.tree)
	if err != nil {
		s.fail(err)
		return
	}
	if manifest == nil {
		r.Problem = cmp.Or(r.Problem, s.noManifest(parent))
		return
	}
	id := ValuesFile(manifest.File)
	if s.Find(id) != nil { // another chart of the Application has that name
		id.Name = fmt.Sprintf("%s#%d", manifest.File, r.Index+1)
	}
	o := &Object{
		Identity: id, File: manifest.File, Source: yamledit.Document{Identity: id, Index: manifest.Source.Index, Sealed: manifest.Source.Sealed},
		Layer:  &Layer{Folder: path.Dir(manifest.File), Spec: &types.Kustomization{}, built: &types.Kustomization{}},
		Inline: &Inline{Parent: parent, Manifest: manifest},
	}
	o.built, o.Problem = o.Inline.read(r)
	s.ValuesFiles = append(s.ValuesFiles, o)
	r.Values, r.Problem = append(r.Values, Values{Document: o}), cmp.Or(r.Problem, o.Problem)
}

// noManifest returns why the parent of a child gives no manifest. It notes the faulty files that may hide one. parent may be nil.
func (s *Snapshot) noManifest(parent *Snapshot) *Problem {
	problem := Chart.In("", "its values are in the manifest of %s, and %s applies no file with that", s.Settings.Applier, s.Settings.Parent.Settings.Applier)
	for _, omitted := range cmp.Or(parent, &Snapshot{}).Omitted {
		if omitted.Code == Unreadable || omitted.Code == BuildFailed {
			s.omit(omitted)
			return Chart.In(omitted.File, "%s: %s", problem.Message, omitted.Message)
		}
	}
	return problem
}

// read sets Helm, and returns the content of the document in JSON.
func (in *Inline) read(r *ChartSource) ([]byte, *Problem) {
	file := in.Manifest.File
	content, err := in.Parent.Content(in.Manifest)
	if err != nil {
		return nil, Chart.In(file, "its values are in %s, which cannot be rendered: %v", file, err)
	}
	all := sourcePaths(content)
	if r.Index >= len(all) || !isSourceOf(r, content, all[r.Index]) {
		return nil, Chart.In(file, "%s has other sources than the live Application; edit again when its parent has synced", file)
	}
	in.Helm = all[r.Index].With(object.Step{Key: "helm"})
	_, held := in.InForce(content)
	values := object.MapOf(held)
	if text, isText := held.(string); isText && !yamledit.Empty([]byte(text)) {
		if values, err = yamledit.Decode([]byte(text)); err != nil {
			return nil, Chart.In(file, "helm.values in %s is not one map in YAML; correct it in Git", file)
		}
	}
	if values == nil {
		values = map[string]any{}
	}
	text, _ := json.Marshal(map[string]any{ValuesKey: values}) // it came from YAML
	return text, nil
}

func isSourceOf(r *ChartSource, manifest map[string]any, at object.Path) bool {
	source, _ := object.Lookup(manifest, at)
	chart, _ := object.MapOf(source)["chart"].(string)
	folder, _ := object.MapOf(source)["path"].(string)
	return chart == r.Chart && (r.Folder == "" || path.Join(".", folder) == r.Folder)
}

// InForce returns the path of the field whose values Argo CD uses, and what it has. Both are nil if the manifest has neither field.
func (in *Inline) InForce(manifest map[string]any) (object.Path, any) {
	for _, field := range []string{argocd.ValuesObjectField, argocd.ValuesField} {
		at := in.Helm.With(object.Step{Key: field})
		if held, _ := object.Lookup(manifest, at); held != nil {
			return at, held
		}
	}
	return nil, nil
}

// sourcePaths returns where the manifest of an Application has each of its sources.
func sourcePaths(manifest map[string]any) (all []object.Path) {
	sources, _ := object.MapOf(manifest["spec"])["sources"].([]any)
	if len(sources) == 0 {
		return []object.Path{object.Through("spec", "source")}
	}
	for i := range sources {
		all = append(all, object.Through("spec", "sources").With(object.Step{Position: i + 1}))
	}
	return all
}

// DifferOnlyInValues reports whether two manifests of an Application are the same apart from their inline values.
func DifferOnlyInValues(a, b map[string]any) bool {
	return a != nil && b != nil && object.SameValue(withoutInline(a), withoutInline(b))
}

func withoutInline(manifest map[string]any) map[string]any {
	manifest = object.MapOf(object.Copy(manifest))
	for _, at := range sourcePaths(manifest) {
		source, _ := object.Lookup(manifest, at)
		helm := object.MapOf(object.MapOf(source)["helm"])
		delete(helm, argocd.ValuesField)
		delete(helm, argocd.ValuesObjectField)
		if len(helm) == 0 {
			delete(object.MapOf(source), "helm")
		}
	}
	return manifest
}
