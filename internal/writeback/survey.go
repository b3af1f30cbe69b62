package writeback

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/postbuild"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// place is where a document is.
type place struct {
	file string
	yamledit.Document
	route
	obstacle error // why no edit may be written there; nil: one may
}

// plan is what is known about a folder while intents are carried out.
type plan struct {
	interrupted error                      // a build that may succeed another time; no refusal counts then
	habits      map[object.Identity]string // by kind and namespace, as wayOf has them

	folder     string
	tree       render.Tree
	places     map[object.Identity][]place // by identity without version and namespace
	unreadable map[string]error            // files whose documents are not known
	spelling   map[string]string           // every path and folder by its lower case
	files      map[string]bool
	namespaces map[string]bool // those of its documents and of Reading; new objects of others do not belong here. "": any
	edited     map[string][]byte
	kustomize  kustomizations
	build      Build
	settings   string         // Reading.Overrides
	newFile    string         // Reading.NewFile
	flat       string         // the applier, if it reads no folders below this one; else ""
	clientSide string         // the applier, if it applies client-side; else ""
	behind     map[string]int // how many documents must be built with a folder, by builtIn
	together   bool           // comeOut builds the folder, and lost does not
	unbuilt    []unbuilt      // what lost has left to comeOut
	since      *plan          // the folder as it was when the edits were made; nil: only they have changed it

	guard          PruneGuard
	templates      postbuild.Templates
	secrets        []postbuild.Substitute // values that no file may get
	inline         []string               // Reading.Inline
	unknownApplier bool                   // Flux may replace variables, although Reading does not say so
}

// survey reads the folder's files, or remembers them.
func (ix *Index) survey(folder string, r Reading, t render.Tree) (*plan, error) {
	folder, err := cleanFolder(folder)
	if err != nil {
		return nil, err
	}
	files, err := t.Files()
	if err != nil {
		return nil, fmt.Errorf("list files: %w", err)
	}
	if within(r.From, folder) && r.From != folder {
		around, err := t.Below(r.From)
		if err != nil {
			return nil, fmt.Errorf("list files of %s: %w", r.From, err)
		}
		files = append(slices.Clip(files), around...)
	}
	p := &plan{folder: folder, tree: t, places: map[object.Identity][]place{}, unreadable: map[string]error{},
		spelling: make(map[string]string, len(files)), files: make(map[string]bool, len(files)), namespaces: map[string]bool{r.Namespace: true}, edited: map[string][]byte{},
		kustomize: kustomizations{in: map[string]*located{}, listedIn: map[string][]*located{}, patches: map[string]*located{}, applied: map[string]bool{}},
		build:     ix.build, settings: r.Overrides, newFile: r.NewFile, behind: map[string]int{},
		habits: map[object.Identity]string{}, guard: r.Guard, templates: postbuild.Templates{}, inline: r.Inline, unknownApplier: r.Applier == ""}
	if err := p.kustomize.override(r); err != nil {
		return nil, err
	}
	var found []place
	for sought := map[string]bool{}; len(files) > 0; files = p.referred(sought) {
		docs, err := ix.scanAll(p, files)
		if err != nil {
			return nil, err
		}
		found = append(found, docs...)
	}
	p.kustomize.findMissing(p.files)
	if r.Flat && p.kustomize.in[folder] == nil {
		p.flat = r.Applier
	}
	if r.ClientSide {
		p.clientSide = r.Applier
	}
	for _, at := range found {
		at.route, at.obstacle = p.kustomize.route(at.file)
		if p.tooDeep(at.file) {
			at.obstacle = fmt.Errorf("%s %w, because %s reads no subfolders; set its spec.source.directory.recurse to true", at.file, errNotApplied, p.flat)
		}
		p.behind[at.builtIn()]++
		at.Namespace = cmp.Or(at.namespace, at.Namespace, r.Namespace)
		if at.obstacle == nil {
			p.kustomize.applied[at.start(at.file)] = true
			if !within(folder, at.file) {
				at.obstacle = fmt.Errorf("its document is in %s, which is outside the folder of the GitTarget", at.file)
			}
		}
		if p.appliedFromHere(at) {
			p.namespaces[at.Namespace] = true
		}
		p.add(at)
	}
	return p, nil
}

// appliedFromHere reports whether a document is in the folder, or applied by a kustomization there.
func (p *plan) appliedFromHere(at place) bool {
	return within(p.folder, at.file) || slices.ContainsFunc(at.through, func(k *located) bool { return within(p.folder, k.file) })
}

// referred returns the files elsewhere in the repository that the kustomizations apply, such as those of a base. sought has the paths that
// were looked at before.
func (p *plan) referred(sought map[string]bool) []render.File {
	var files []render.File
	for at := range p.kustomize.listedIn {
		if within(p.folder, at) || p.files[at] || p.kustomize.in[at] != nil || sought[at] || !fs.ValidPath(at) {
			continue
		}
		sought[at] = true
		more, err := p.tree.Below(at)
		if err != nil {
			p.unreadable[at] = err
		}
		files = append(files, more...)
	}
	return files
}

// scanAll reads files, or remembers them, and returns their documents.
func (ix *Index) scanAll(p *plan, files []render.File) (found []place, err error) {
	for _, f := range files {
		if p.files[f.Path] {
			continue
		}
		p.spell(f.Path)
		if !isKustomization(f.Path) && !slices.Contains([]string{".yaml", ".yml", ".json"}, path.Ext(f.Path)) {
			continue
		}
		s := scanned{err: errLink}
		if !f.Other {
			if s, err = ix.scan(p.tree, f); err != nil {
				return nil, fmt.Errorf("read %s: %w", f.Path, err)
			}
		}
		switch {
		case isKustomization(f.Path):
			if s.err != nil {
				s.kustomization = &kustomization{err: s.err}
			}
			p.kustomize.add(f.Path, s.kustomization)
		case s.err != nil:
			p.unreadable[f.Path] = s.err
		}
		for id, t := range s.templates {
			p.templates[id] = append(p.templates[id], t...)
		}
		for _, d := range s.docs {
			found = append(found, place{file: f.Path, Document: d})
		}
	}
	return found, nil
}

// tooDeep reports whether the applier does not read file, because it is in a folder below.
func (p *plan) tooDeep(file string) bool { return p.flat != "" && path.Dir(file) != p.folder }

// read returns a file as the plan leaves it.
func (p *plan) read(file string) ([]byte, error) {
	if text, ok := p.edited[file]; ok {
		return text, nil
	}
	return p.tree.Read(file)
}

// spell remembers file, and how it and its folders are spelled.
func (p *plan) spell(file string) {
	p.files[file] = true
	for at := file; at != "." && at != "/"; at = path.Dir(at) {
		lower := strings.ToLower(at)
		if _, known := p.spelling[lower]; known {
			return
		}
		p.spelling[lower] = at
	}
}

const errSecret = refusal("a Secret is never written unencrypted")

// refuses returns why no edit can be written to the document, whatever it is.
func (at place) refuses() error {
	switch {
	case at.Group == "" && at.Kind == "Secret":
		return errSecret
	case at.Sealed:
		return refusal(fmt.Sprintf("%s is encrypted by SOPS; edit it with sops", at.file))
	case at.obstacle != nil:
		return refusal(at.obstacle.Error())
	case at.Listed:
		return refusal(fmt.Sprintf("it is an item of a List in %s; give it a document of its own", at.file))
	}
	return nil
}

// says reports whether the document says exactly what whole does, by meaning.
func says(text []byte, index int, s v1alpha1.Substitution, whole map[string]any) bool {
	doc, err := yamledit.DecodeAt(text, index)
	want, errWant := postbuild.Escape(s, whole)
	return err == nil && errWant == nil && object.SameMeaning(nil, any(object.WithoutDefaults(object.Sanitize(doc))), any(object.WithoutDefaults(object.MapOf(want))))
}

// add notes the place of a document.
func (p *plan) add(at place) {
	key := object.Identity{Group: at.Group, Kind: at.Kind, Name: at.Name}
	p.places[key] = append(p.places[key], at)
}

// find returns the one document of id. A document without a namespace is taken for one in any, unless another says
// exactly which. The document of a cluster-scoped object may name one.
func (p *plan) find(id object.Identity) (place, bool, error) {
	in := func(namespace string) []place {
		return slices.DeleteFunc(slices.Clone(p.places[object.Identity{Group: id.Group, Kind: id.Kind, Name: id.Name}]), func(at place) bool {
			return id.Namespace != "" && at.Namespace != namespace
		})
	}
	places := in(id.Namespace)
	if len(places) == 0 {
		places = in("")
	}
	if len(places) > 1 {
		places = slices.DeleteFunc(places, func(at place) bool { return errors.Is(at.obstacle, errNotApplied) })
	}
	switch len(places) {
	case 0:
		return place{}, false, nil
	case 1:
		return places[0], true, nil
	}
	return place{}, false, refusal(fmt.Sprintf("it has a document in %s and another in %s; keep one", places[0].file, places[1].file))
}

// errLink is why what an Other says is not known.
var errLink = errors.New("it is a symbolic link or a submodule, which is not followed")
