package writeback

import (
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// readout has the objects of a document twice: as the writers mean them, and as the applier's own code reads them.
type readout struct {
	meant, read []map[string]any
	err         error // the applier cannot read the document
}

// readText returns the readout of the text of a document with these fields.
func readText(text []byte, fields map[string]any) readout {
	r := readout{meant: []map[string]any{fields}}
	if isList(fields) {
		r.meant = object.MapsOf(fields["items"])
	}
	r.read, r.err = render.ReadDocument(text)
	return r
}

// readBuilt returns the readout of what kustomize has built. content may be nil.
func readBuilt(content map[string]any) readout {
	if content == nil {
		return readout{}
	}
	r := readout{meant: []map[string]any{content}}
	if isList(content) {
		r.meant = object.MapsOf(content["items"])
	}
	r.read, r.err = render.Unpack(content)
	return r
}

func isList(fields map[string]any) bool {
	return strings.HasSuffix(fmt.Sprint(fields["kind"]), "List") && len(listOf(fields["items"])) > 0
}

func (r readout) exact() bool {
	return r.err == nil && slices.EqualFunc(r.meant, r.read, func(meant, read map[string]any) bool { return object.SameValue(meant, read) })
}

// misread returns the keys and values that only one of the two has, each with its path.
func (r readout) misread() map[string]object.Path {
	textsOf := func(objects []map[string]any) map[string]object.Path {
		texts := map[string]object.Path{}
		for _, o := range objects {
			for _, l := range object.TextsOf(nil, object.Copy(o)) {
				texts[l.Path.String()+"\n"+l.Text] = l.Path
			}
		}
		return texts
	}
	differing := textsOf(r.meant)
	for text, at := range textsOf(r.read) {
		if _, both := differing[text]; both {
			delete(differing, text)
		} else {
			differing[text] = at
		}
	}
	return differing
}

// checkAgainst returns an error if the applier misreads more than before the edit. It may have done so in fields that a
// user wrote in Git, because kustomize takes yes for a text, and Kubernetes for true.
func (r readout) checkAgainst(before readout, file string) error {
	if r.err != nil {
		return Unsafe.In(file, "after the edit, Flux or Argo CD could not read its document in %s; edit it in Git", file)
	}
	known := before.misread()
	for text := range r.misread() {
		if _, was := known[text]; !was || before.err != nil {
			return SideEffect.In(file, "after the edit, Flux or Argo CD would read other objects or values from %s than the live ones; edit it in Git", file)
		}
	}
	return nil
}

// maxKeys bounds the maps of a manifest. The time of kustomize's reader grows with the square of their size, and all teams of the
// branch wait for it.
const maxKeys = 5000

// widestMap returns the most keys that a map in a value has.
func widestMap(value any) int {
	widest := len(object.MapOf(value))
	for _, below := range object.MapOf(value) {
		widest = max(widest, widestMap(below))
	}
	for _, element := range listOf(value) {
		widest = max(widest, widestMap(element))
	}
	return widest
}

// checkDocument returns an error unless the applier reads these fields from a document of a changed file. before is nil
// for a new file.
func checkDocument(file string, before, after []byte, index int, fields map[string]any) error {
	if widestMap(fields) > maxKeys {
		return render.Unreadable.In(file, "its document in %s has a map of more than %d keys; edit it in Git, or split it", file, maxKeys)
	}
	now := readText(documentAt(after, index), fields)
	if now.exact() {
		return nil
	}
	if before == nil {
		return now.checkAgainst(readout{}, file)
	}
	text := documentAt(before, index)
	old := parsePage(text).fields
	was := readText(text, old)
	if was.err != nil && now.err != nil { // Argo CD reads plain manifests without kustomize
		now, was = readBuilt(fields), readBuilt(old)
	}
	return now.checkAgainst(was, file)
}

// documentAt returns a document of a file that has been parsed before.
func documentAt(file []byte, index int) []byte {
	chunks, _ := yamledit.Split(file)
	return chunks[index]
}

// checkBuilt returns an error unless the applier applies what kustomize has built for a job, and nothing else.
func (d *draft) checkBuilt(j *job, o *render.Object, content map[string]any) error {
	if now := readBuilt(content); !now.exact() {
		if err := now.checkAgainst(readBuilt(j.have), o.File); err != nil {
			return err
		}
	}
	if j.object != nil {
		return nil
	}
	return d.checkNew(o, content, j.Whole)
}

// checkNew returns an error if the content of an object that a user has created has a variable that is not for that user.
func (p *plan) checkNew(o *render.Object, content, live map[string]any) error {
	meta := object.MapOf(content["metadata"])
	common := []any{meta["name"], meta["namespace"]}
	for _, field := range []string{"labels", "annotations"} {
		for key := range object.MapOf(meta[field]) {
			value, _ := p.now.Common(o.Layer, key)
			common = append(common, value)
		}
	}
	if err := p.variables.CheckNew(content, map[string]any{"common": common}, live); err != nil {
		return Variable.In(o.File, "%v", err)
	}
	return nil
}
