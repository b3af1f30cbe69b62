package writeback

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

func (e *editor) addPatches(l *render.Layer, writable bool) {
	for i := range l.Patches {
		if p := &l.Patches[i]; p.MayMatch(e.object) {
			s := source{origin: patchOrigin(l, p), file: cmp.Or(p.File, l.File), shared: e.now.Shared(p), needs: p.Target == nil, sealed: p.Sealed}
			s.writable = writable && e.owns(s.file) && !p.OfApplier && !p.Sealed
			if s.writable && s.shared && e.method == deciding && e.now.SelectsOnly(l, p, e.object) {
				s.shared, s.selecting = false, true
			}
			if s.writable {
				e.addPatch(s, e.patchSheet(l, p).page(p.Index))
			} else {
				e.addPatch(s, parsePage(p.Text))
			}
		}
	}
}

func (e *editor) addPatch(s source, p *page) {
	if s.writer = (strategic{e, p}); p.operations != nil {
		s.writer = jsonPatch{e, p}
	}
	if !s.shared && !s.selecting {
		s.drop = func() { p.gone = true }
	}
	e.add(s)
}

// patchSheet returns the text of a patch: its file, or its entry in the kustomization.
func (d *draft) patchSheet(l *render.Layer, p *render.Patch) *sheet {
	field := string(p.Field)
	if p.File != "" {
		return d.fileSheet(p.File, func() error {
			d.removeEntry(l, field, p.Entry)
			return nil
		})
	}
	key := sheetKey{l.File, p.Field, p.Entry}
	if d.sheets[key] != nil {
		return d.sheets[key]
	}
	at := patchOrigin(l, p).at
	s := &sheet{}
	if old, has := object.Lookup(d.kustomization(l), at); has {
		s.text = fmt.Append(nil, old)
	}
	isTrimmed := p.Field == render.Patches
	if isTrimmed {
		s.text = asTrimmed(s.text)
	}
	s.store = func(text []byte) error {
		if text == nil {
			d.removeEntry(l, field, p.Entry)
			return nil
		}
		if isTrimmed {
			text = safeFromTrimming(text)
		}
		if _, err := object.Apply(d.kustomization(l), object.Change{Path: at, Value: string(text)}); err != nil {
			return NoPlace.In(l.File, "%s: %v", l.File, err)
		}
		return nil
	}
	d.sheets[key] = s
	return s
}

// writePatch makes a change in the patch for this object alone that fits it best, or in a new one.
func (e *editor) writePatch(c object.Change) error {
	if e.host == nil {
		return e.noHost()
	}
	if e.mergeGenerated(c) {
		return nil
	}
	if e.needsTail(c) {
		return e.writeTail(c)
	}
	candidates := e.sources
	if e.method >= lastPatch {
		candidates = candidates[:slices.IndexFunc(candidates, (*source).isPatch)+1]
	}
	removesMetadata := c.Remove && c.Path[0].Key == "metadata" // with a target, kustomize sets a label or an annotation to the text "null"
	for _, s := range e.patchesFor(c.Path, candidates) {
		asJSON, isJSON := s.writer.(jsonPatch)
		switch {
		case isJSON && e.method == lastJSON:
			asJSON.append(c)
			return nil
		case removesMetadata && !s.needs:
		case !isJSON && e.method != lastJSON && s.set(c):
			return nil
		}
	}
	if e.needsOperations(c) {
		return e.writeOperations(e.unmergedList(c.Path), c)
	}
	if removesMetadata && e.needsTarget() && e.method < lastPatch {
		return e.writeOperations(c.Path, c)
	}
	p := &page{fields: e.header()}
	if e.method == lastJSON {
		p = &page{}
		jsonPatch{e, p}.append(c)
	} else if !(strategic{e, p}).set(c) {
		return inField(c.Path, NoPlace.In("", "a strategic patch cannot set %s", c.Path))
	}
	return e.newPatch(p)
}

// inFiles reports whether the object has a value at p without the settings of the applier, as in a plain kustomize build.
func (e *editor) inFiles(p object.Path) bool {
	fields, _ := e.now.Source(e.object) // a generated object has none
	return object.Has(fields, p)
}

func (e *editor) noHost() error {
	if file := e.object.File; !e.owns(file) {
		return Outside.In(file, "it comes from %s, which is outside the folder of the GitTarget, and no kustomization.yaml in the folder applies it; change it there", file)
	}
	return NoPlace.In(e.object.File, "the edit needs a patch, and no kustomization.yaml in the folder can have one for this object alone; edit it in Git")
}

// nameInHost returns how a patch of the host names the object: as its source does, unless that fits another object too.
func (e *editor) nameInHost() object.Identity {
	o := e.object
	id := o.Source.Identity
	for _, other := range e.namesakes(o) {
		if other.Kind != o.Kind || !slices.Contains(other.Layer.Chain(), e.host) {
			continue
		}
		if other.Name != o.Name {
			id.Name, _ = render.Stem(o.Name)
		}
		for _, l := range o.Layer.Chain()[:slices.Index(o.Layer.Chain(), e.host)] {
			id.Namespace = cmp.Or(l.Spec.Namespace, id.Namespace)
		}
	}
	return id
}

// header returns a strategic patch that says nothing yet.
func (e *editor) header() map[string]any {
	id := e.nameInHost()
	meta := map[string]any{"name": id.Name}
	if id.Namespace != "" {
		meta["namespace"] = id.Namespace
	}
	return map[string]any{"apiVersion": path.Join(id.Group, id.Version), "kind": id.Kind, "metadata": meta}
}

// newPatch enters a patch into the host, in the style of its last one: inline, or in a file beside that.
func (e *editor) newPatch(p *page) (err error) {
	last := render.Patch{Field: render.Patches, File: e.host.File}
	for _, other := range e.host.Patches {
		if !other.OfApplier && (other.File == "" || render.Within(e.host.Folder, other.File)) {
			last = other
		}
	}
	made, fields := render.Patch{Field: render.Patches}, map[string]any{}
	var entry any = fields
	if p.operations != nil || e.needsTarget() {
		target := e.target()
		if fields["target"] = target; last.Field == render.PatchesJSON6902 && p.operations != nil {
			made.Field, target["version"] = last.Field, e.object.Version
		}
	}
	if last.File != "" || p.hasLongText() {
		if made.File, err = e.patchFile(e.folderBeside(last), p); err != nil {
			return err
		}
		fields["path"] = strings.TrimPrefix(made.File, e.host.Folder+"/")
		if last.Field == render.PatchesStrategicMerge && fields["target"] == nil {
			made.Field, entry = last.Field, fields["path"]
		}
	}
	made.Entry = e.addEntry(e.host, string(made.Field), entry)
	e.patchSheet(e.host, &made).pages = map[int]*page{0: p}
	e.addPatch(source{file: cmp.Or(made.File, e.host.File), writable: true, needs: fields["target"] == nil}, p)
	return nil
}

// needsTarget reports whether a strategic patch must name its object in a target. Without one, a build fails if it does not find the
// object in the version of the patch. A base may drop or rename its object, and a plain build lacks one that the applier adds.
func (e *editor) needsTarget() bool {
	isPrerelease := strings.Contains(e.object.Version, "alpha") || strings.Contains(e.object.Version, "beta")
	return isPrerelease || e.object.OfApplier() || !render.Within(e.host.Folder, e.object.File)
}

// target returns what selects the object, and no other one. kustomize reads its values as patterns, and a missing one fits all.
func (e *editor) target() map[string]any {
	o, id := e.object, e.nameInHost()
	target := map[string]any{"kind": o.Kind, "name": id.Name}
	if id.Namespace != "" {
		target["namespace"] = id.Namespace
	}
	pattern, err := regexp.Compile("^" + id.Name + "$")
	fitsOther := func(other *render.Object) bool { // as app.env fits app-env
		return other.Kind == o.Kind && other.Source.Name != id.Name && pattern.MatchString(other.Source.Name)
	}
	if err != nil || !pattern.MatchString(id.Name) || slices.ContainsFunc(e.now.Objects, fitsOther) {
		target["name"] = regexp.QuoteMeta(id.Name)
	}
	for _, other := range e.namesakes(o) {
		switch {
		case other.Kind != o.Kind:
		case other.Group != o.Group:
			target["group"] = cmp.Or(o.Group, "^$")
		case other.Name == o.Name && id.Namespace == "":
			target["namespace"] = "default"
		}
	}
	return target
}

// longText is the number of lines from which a text, such as a script, would crowd a kustomization.
const longText = 20

func (p *page) hasLongText() bool {
	isLong := func(text string) bool { return strings.Count(text, "\n") >= longText }
	return object.HasText(p.fields, isLong) || object.HasText(p.operations, isLong)
}

// folderBeside returns the folder for a new patch that follows last. It leaves a folder that is named after another kind: the
// patch of a Deployment does not belong into routes/.
func (e *editor) folderBeside(last render.Patch) string {
	folder := path.Dir(cmp.Or(last.File, e.host.File))
	stem := strings.TrimSuffix(strings.ToLower(last.Kind()), "y") // networkpolicies has no y
	isOfKind := stem != "" && strings.HasPrefix(strings.ToLower(path.Base(folder)), stem)
	if isOfKind && last.Kind() != e.object.Kind && folder != path.Dir(e.host.File) {
		return path.Dir(folder)
	}
	return folder
}

// patchStem returns how the file of a new patch for the object begins, such as web-deployment.
func (e *editor) patchStem() string {
	name := e.nameInHost().Name
	if strings.Contains(name, "${") {
		name = strings.NewReplacer("${", "", "}", "").Replace(strings.ToLower(name))
	}
	return name + "-" + strings.ToLower(e.object.Kind)
}

// patchFile returns a free path for a new patch in a folder.
func (e *editor) patchFile(folder string, p *page) (string, error) {
	name := e.patchStem()
	if deletes(p.fields) {
		name += "-delete"
	} else if !strings.Contains(path.Base(folder), "patch") {
		name += "-patch"
	}
	file := path.Join(folder, fileName(name))
	for n := 2; e.existing(file) != ""; n++ {
		file = path.Join(folder, fileName(fmt.Sprint(name, "-", n)))
	}
	return e.claim(file)
}
