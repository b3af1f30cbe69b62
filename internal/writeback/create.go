package writeback

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/postbuild"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// maxAnnotations is how many bytes the annotations of an object may have.
const maxAnnotations = 256 << 10

// create returns the new file of an object that has no document.
func (p *plan) create(in Intent, s v1alpha1.Substitution) (string, []byte, error) {
	if err := p.withhold(in); err != nil {
		return "", nil, err
	}
	if err := p.refuseUnreadable(); err != nil {
		return "", nil, err
	}
	if !in.Create || p.generator(in.Object) != nil {
		return "", nil, refusal(cmp.Or(p.madeOtherwise(in.Object), "it has no document in this folder; make one there to have its edits kept"))
	}
	if was, then := p.since.said(in.Object); then != nil {
		return "", nil, refusal(fmt.Sprintf("%s was deleted in Git at the same time as this edit or later, and Git counts; to have the object, put it back", was.file))
	}
	if p.liftsGuard() {
		return "", nil, errLiftsGuard
	}
	file, err := NewFilePath(p.folder, in.Object, in.Resource)
	if err != nil {
		return "", nil, refusal(err.Error())
	}
	if p.newFile != "" {
		file = path.Join(p.folder, newFileOf(p.newFile, in.Object, in.Resource))
	} else if usual := p.habit(in.Object); usual != "" && segment.MatchString(in.Object.Name) && !p.files[usual] {
		file = usual
	} else if p.flat != "" {
		file = path.Join(p.folder, newFileOf("{kind}-{name}.yaml", in.Object, in.Resource))
	}
	if file, err = p.unreserved(file); err != nil {
		return "", nil, err
	}
	if p.tooDeep(file) {
		return "", nil, refusal(fmt.Sprintf("spec.newFilePath puts it into a subfolder, and %s reads none; set its spec.source.directory.recurse to true", p.flat))
	}
	for at := file; at != "."; at = path.Dir(at) {
		switch known, ok := p.spelling[strings.ToLower(at)]; {
		case ok && known != at:
			return "", nil, refusal(fmt.Sprintf("%s would differ from %s only in case", at, known))
		case p.files[at]:
			return "", nil, refusal(fmt.Sprintf("%s exists and is not its document; move or remove that file", at))
		}
	}
	in.Whole = p.withoutSet(file, object.WithoutDefaults(in.Whole))
	whole, err := postbuild.Escape(s, in.Whole)
	if err != nil {
		return "", nil, refusal(err.Error())
	}
	text, err := yamledit.Marshal(object.MapOf(whole))
	if err != nil {
		return "", nil, refusal(err.Error())
	}
	if p.clientSide != "" && len(text) > maxAnnotations {
		return "", nil, refusal(fmt.Sprintf("%s cannot apply objects over 256 KiB, and all its syncs would fail; add ServerSideApply=true to its sync options", p.clientSide))
	}
	docs, err := yamledit.Scan(text)
	if err != nil {
		return "", nil, refusal(err.Error())
	}
	if len(docs) != 1 || docs[0].Unversioned() != in.Object.Unversioned() || docs[0].Sealed {
		return "", nil, refusal("its state is not the object it should be")
	}
	r, err := p.list(file, text, in)
	if err != nil {
		return "", nil, refusal(err.Error())
	}
	p.add(place{file: file, Document: docs[0], route: r})
	p.spell(file)
	return file, text, nil
}

// refuseUnreadable names the first file that may hold the object's document. Files that are not applied hold none.
func (p *plan) refuseUnreadable() error {
	for _, file := range slices.Sorted(maps.Keys(p.unreadable)) {
		if _, err := p.kustomize.route(file); !errors.Is(err, errNotApplied) {
			return refusal(fmt.Sprintf("its document may be in %s, which cannot be read: %v", file, p.unreadable[file]))
		}
	}
	return nil
}

// hashed is the end of the name of an object that a generator makes.
var hashed = regexp.MustCompile(`^(-[2456789bcdfghkmt]{10})?$`)

// generator returns the kustomization that makes an object with a generator; nil: none does.
func (p *plan) generator(id object.Identity) *located {
	for _, k := range p.kustomize.in {
		for _, g := range k.generates {
			if rest, ok := strings.CutPrefix(id.Name, g.Name); ok && g.Kind == id.Kind && id.Group == "" && hashed.MatchString(rest) {
				return k
			}
		}
	}
	return nil
}

// anyVariable matches a variable in a name that regexp.QuoteMeta has returned.
var anyVariable = regexp.MustCompile(`\\\$\\\{[^}]*\}`)

// mayBecome reports whether Flux can make name of a text with variables.
func mayBecome(text, name string) bool {
	if !strings.Contains(text, "${") {
		return text == name
	}
	matched, _ := regexp.MatchString("^"+anyVariable.ReplaceAllString(regexp.QuoteMeta(text), ".*")+"$", name)
	return matched
}

// madeOtherwise says how the folder makes an object that has no document of its name, and what to do; or "".
func (p *plan) madeOtherwise(id object.Identity) string {
	if k := p.generator(id); k != nil {
		return fmt.Sprintf("%s makes it with a generator; change it there", k)
	}
	for other, places := range p.places {
		for _, at := range places {
			switch {
			case other.Kind != id.Kind, other.Group != id.Group:
			case strings.Contains(id.Name, other.Name) && errors.Is(at.obstacle, errUnsupported):
				return at.obstacle.Error()
			case mayBecome(other.Name, id.Name) && (at.Namespace == "" || id.Namespace == "" || mayBecome(at.Namespace, id.Namespace)):
				return fmt.Sprintf("%s names it by a variable; change it there", at.file)
			}
		}
	}
	return ""
}

// withoutSet returns a new object without the labels and annotations that the kustomizations around its file set to the same values. A user
// may have copied them from another object.
func (p *plan) withoutSet(file string, whole map[string]any) map[string]any {
	r := route{}
	if k := p.kustomize.above(file); k != nil {
		r, _ = p.kustomize.route(path.Dir(k.file)) // list reports an error
		r.through = append(r.through, k)
	}
	whole = object.MapOf(object.Copy(whole))
	meta := object.MapOf(whole["metadata"])
	for _, field := range []string{"labels", "annotations"} {
		has := object.MapOf(meta[field])
		for _, k := range r.through {
			maps.DeleteFunc(has, func(key string, value any) bool { return k.sets[key] != nil && k.sets[key] == value })
		}
		if len(has) == 0 {
			delete(meta, field)
		}
	}
	return whole
}

// outside returns why the list of a kustomization cannot be changed, if that is in a folder around this one.
func (p *plan) outside(k *located) error {
	if within(p.folder, k.file) {
		return nil
	}
	return fmt.Errorf("%s lists the files of %s and is outside the folder of the GitTarget; make a GitTarget for %s", k, p.folder, path.Dir(k.file))
}

// list enters the new file of an object into the resources of the nearest kustomization around it, if there is one.
func (p *plan) list(file string, text []byte, in Intent) (route, error) {
	files := map[string][]byte{file: text}
	k := p.kustomize.above(file)
	if k != nil {
		if err := p.outside(k); err != nil {
			return route{}, err
		}
		p.kustomize.enter(k, file)
		list, err := p.read(k.file)
		if err != nil {
			return route{}, fmt.Errorf("read %s: %w", k.file, err)
		}
		entry := strings.TrimPrefix(file, path.Dir(k.file)+"/")
		// There is no element named After, so the entry is put behind all others.
		if files[k.file], err = yamledit.Edit(list, 0, []object.Change{{Path: object.Path{{Key: "resources"}, {Name: entry}}, Value: entry, After: entry}}); err != nil {
			return route{}, fmt.Errorf("%s: %w", k.file, err)
		}
	}
	r, err := p.kustomize.route(file)
	switch {
	case err != nil:
		return r, err
	case r.namespace != "" && r.namespace != in.Object.Namespace:
		return r, fmt.Errorf("%s puts all its objects into the namespace %s", r.through[len(r.through)-1], r.namespace)
	}
	for _, k := range r.through {
		if k.selects && object.MapOf(in.Whole["spec"])["selector"] != nil {
			return r, fmt.Errorf("%s adds its labels to each selector, so the object would get another one; write its file in Git", k)
		}
	}
	for field, value := range in.Whole {
		if err := r.overrides(object.Change{Path: object.Path{{Key: field}}, Value: value}); err != nil {
			return r, err
		}
	}
	if r.builtIn() != "" {
		var whole []object.Change
		for field, value := range in.Whole {
			whole = append(whole, object.Change{Path: object.Path{{Key: field}}, Value: value})
		}
		lost, err := p.lost(r, in.Object, files, whole)
		if err != nil || len(lost) > 0 {
			return r, errors.Join(err, errors.Join(slices.Collect(maps.Values(lost))...))
		}
	}
	if k != nil {
		p.edited[k.file] = files[k.file]
	}
	return r, nil
}
