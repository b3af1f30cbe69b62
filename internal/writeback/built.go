package writeback

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// maxBuilt bounds the documents of a build. Builds wait for each other, so that a large one delays other teams. One of 1,000 documents
// takes more than a second, and one of twice as many four times as long.
const maxBuilt = 2000

// builtIn returns the outermost folder of the route that must be built to know what is applied; "": none must.
func (r route) builtIn() string {
	folder := ""
	for _, k := range r.through {
		if len(k.builds) > 0 {
			folder = path.Dir(k.file)
		}
	}
	return folder
}

// errConnected is why a part of a folder cannot be built alone.
var errConnected = errors.New("a kustomization copies values between objects")

// lost builds the folder with the new content of files, and returns by index why each change of the object id does not come out. It
// fails if no build is possible, or if the files change another object too.
func (p *plan) lost(r route, id object.Identity, files map[string][]byte, changes []object.Change) (map[int]error, error) {
	folder := r.builtIn()
	if p.together {
		p.unbuilt = append(p.unbuilt, unbuilt{r, id, changes, r.part(files)})
		return nil, nil
	}
	var before, after map[object.Identity]map[string]any
	err := errConnected
	if !p.kustomize.connect() {
		if before, err = p.objects(folder, nil, r.part(files)); err == nil {
			after, err = p.objects(folder, files, r.part(files))
		}
	}
	if err != nil { // such as a patch whose object is in no part
		if p.behind[folder] > maxBuilt {
			return nil, fmt.Errorf("%s has more than %d documents, too many to build them for each edit; edit the object in Git", folder, maxBuilt)
		}
		if before, err = p.objects(folder, nil, nil); err != nil {
			return nil, fmt.Errorf("%w; mend it, and make the edit again", err)
		}
		if after, err = p.objects(folder, files, nil); err != nil {
			return nil, fmt.Errorf("after the edit, %w", err)
		}
	}
	key := same(id, after)
	for other, says := range after {
		if other != key && !object.SameValue(says, before[other]) {
			return nil, fmt.Errorf("the edit would change %s too, through the kustomization of %s; edit the object in Git", other, folder)
		}
	}
	lost := map[int]error{}
	for i, c := range changes {
		if !c.In(after[key]) {
			lost[i] = fmt.Errorf("%s sets %s; change it there", p.decider(r, key, files, c), c.Path)
		}
	}
	return lost, nil
}

// unbuilt is an edit of an object that only a build can judge.
type unbuilt struct {
	route
	id      object.Identity
	changes []object.Change
	part    map[string]bool
}

// comeOut reports whether builds of the folder with all edits give them back, and change no other object.
func (p *plan) comeOut() bool {
	old := map[string][]byte{} // the edited files as they were
	for file := range p.edited {
		old[file], _ = p.tree.Read(file) // nil: it is new
	}
	checks := map[string][]unbuilt{}
	for _, u := range p.unbuilt {
		checks[u.builtIn()] = append(checks[u.builtIn()], u)
	}
	for folder, edits := range checks {
		part := map[string]bool{}
		for _, u := range edits {
			maps.Copy(part, u.part)
		}
		if p.kustomize.connect() {
			if part = nil; p.behind[folder] > maxBuilt {
				return false
			}
		}
		before, errBefore := p.objects(folder, old, part)
		after, errAfter := p.objects(folder, p.edited, part)
		if errBefore != nil || errAfter != nil || !allIn(after, edits) {
			return false
		}
		for id, says := range after {
			var own []object.Change
			for _, u := range edits {
				if same(u.id, after) == id {
					own = append(own, u.changes...)
				}
			}
			for _, c := range object.Diff(before[id], says) {
				if !slices.ContainsFunc(own, c.Touches) && (before[id] != nil || len(own) == 0) {
					return false
				}
			}
		}
	}
	return true
}

// allIn reports whether built objects have all edits, except where a later one has changed the same field.
func allIn(built map[object.Identity]map[string]any, edits []unbuilt) bool {
	for i, u := range edits {
		for _, c := range u.changes {
			later := slices.ContainsFunc(edits[i+1:], func(l unbuilt) bool { return l.id == u.id && slices.ContainsFunc(l.changes, c.Touches) })
			if !later && !c.In(built[same(u.id, built)]) {
				return false
			}
		}
	}
	return true
}

// same returns the key of an object among built ones. An outer kustomization may set another namespace than the built one has.
func same(id object.Identity, built map[object.Identity]map[string]any) object.Identity {
	key := id.Unversioned()
	for other := range built {
		if built[key] == nil && other.Group == id.Group && other.Kind == id.Kind && other.Name == id.Name {
			return other
		}
	}
	return key
}

// part returns the resources by which files are applied. Building only them is much faster.
func (r route) part(files map[string][]byte) map[string]bool {
	part := map[string]bool{}
	for file := range files {
		part[file] = true
	}
	for _, k := range r.through {
		part[path.Dir(k.file)] = true
	}
	return part
}

// connect reports whether a kustomization copies values from one object to others. Then no part can be built alone.
func (ks kustomizations) connect() bool {
	for _, k := range ks.in {
		if slices.Contains(k.builds, "replacements") || slices.Contains(k.builds, "vars") {
			return true
		}
	}
	return false
}

// objects builds a folder with the new content of files. If part is not nil, it leaves out all other resources.
func (p *plan) objects(folder string, files map[string][]byte, part map[string]bool) (map[object.Identity]map[string]any, error) {
	if p.interrupted != nil {
		return nil, p.interrupted
	}
	list, err := p.build(folder, func(file string) ([]byte, error) { return p.source(file, files, part) })
	if errors.As(err, new(interface{ Interrupted() })) {
		p.interrupted = err
	}
	if err != nil {
		return nil, err
	}
	objects := make(map[object.Identity]map[string]any, len(list))
	for _, o := range list {
		o, _ = object.Copy(o).(map[string]any)
		id := object.IdentityOf(o)
		if objects[id] != nil {
			return nil, fmt.Errorf("%s would be there twice", id)
		}
		objects[id] = o
	}
	return objects, nil
}

// source returns a file as a build reads it.
func (p *plan) source(file string, files map[string][]byte, part map[string]bool) ([]byte, error) {
	text, ok := files[file]
	switch {
	case ok && text == nil:
		return nil, fs.ErrNotExist
	case ok:
	case file == overridesFile:
		return p.overrides(files, part)
	case !p.files[file] && !p.elsewhere(file):
		return nil, fs.ErrNotExist
	default:
		var err error
		if text, err = p.read(file); err != nil {
			return nil, err
		}
	}
	if part != nil && isKustomization(file) && file != overridesFile {
		return only(part, path.Dir(file), text)
	}
	return text, nil
}

// elsewhere reports whether a file is in the repository, outside of what the plan has read: such as a patch.
func (p *plan) elsewhere(file string) bool {
	if within(p.folder, file) {
		return false
	}
	files, err := p.tree.Below(file)
	return err == nil && len(files) == 1 && files[0].Path == file && !files[0].Other
}

// overrides returns the settings of the applier as a kustomization of all that it applies, or of a part. Its resources are paths from
// the repository's root.
func (p *plan) overrides(files map[string][]byte, part map[string]bool) ([]byte, error) {
	says, err := yamledit.Decode([]byte(p.settings))
	if err != nil {
		return nil, err
	}
	applied := maps.Clone(p.kustomize.applied)
	for file, text := range files {
		switch {
		case text == nil:
			delete(applied, file)
		case !isKustomization(file) && p.kustomize.above(file) == nil: // a new one
			applied[file] = true
		}
	}
	maps.DeleteFunc(applied, func(at string, _ bool) bool { return part != nil && !part[at] })
	says["resources"] = slices.Sorted(maps.Keys(applied))
	return json.Marshal(says)
}

// only returns the text of a kustomization in folder with no other resources than those of part.
func only(part map[string]bool, folder string, text []byte) ([]byte, error) {
	says, err := yamledit.Decode(text)
	if err != nil {
		return nil, err
	}
	for _, field := range []string{"resources", "bases"} {
		if list, ok := says[field].([]any); ok {
			says[field] = slices.DeleteFunc(list, func(r any) bool { return !part[path.Join(folder, fmt.Sprint(r))] })
		}
	}
	return json.Marshal(says)
}

// decider returns which field of which kustomization keeps a change of files from coming out: without that field, it does.
func (p *plan) decider(r route, id object.Identity, files map[string][]byte, c object.Change) string {
	part := r.part(files)
	if p.kustomize.connect() {
		part = nil
	}
	for _, k := range r.through {
		for _, field := range k.builds {
			text, _ := p.source(k.file, files, part) // it was read before
			says, _ := yamledit.Decode(text)
			delete(says, field)
			without := map[string][]byte{}
			maps.Copy(without, files)
			without[k.file], _ = json.Marshal(says)
			if objects, err := p.objects(r.builtIn(), without, part); err == nil && c.In(objects[id]) {
				return field + " in " + k.String()
			}
		}
	}
	return "a kustomization"
}
