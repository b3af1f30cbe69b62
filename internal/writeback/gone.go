package writeback

import (
	"fmt"
	"path"

	"github.com/holdfast-gitops/holdfast/internal/render"
)

// remove takes away the source of an object, and the patches that are for it alone. An object of a base gets a patch
// that deletes it.
func (d *draft) remove(j *job, w way) error {
	if d.removed++; d.removed >= len(d.now.Objects)+len(d.now.Releases) {
		return Unsafe.In(j.object.File, "it is the last object in the folder, and Flux or Argo CD cannot apply an empty folder; delete the GitTarget and the app instead")
	}
	if len(listOf(j.have["items"])) > 0 {
		return SideEffect.In(j.object.File, "its document in %s has items, and Flux or Argo CD would delete those too; remove it in Git", j.object.File)
	}
	e := d.newEditor(j, w)
	d.shared = d.shared || j.object.Generated // references would lose their hash
	own := d.owns(j.object.File) && len(e.sources) > 0 && e.sources[len(e.sources)-1].writable
	for _, s := range e.sources {
		switch {
		case s.writable && s.drop != nil:
			s.drop()
		case own && s.needs && s.sealed:
			return Secret.In(s.file, "%s is encrypted by SOPS and may name it, so the build would fail without it; remove both in Git", s.file)
		case own && s.needs:
			return Outside.In(s.file, "%s names it, so the build would fail without it; remove it there first", s.file)
		}
	}
	switch {
	case own:
		return nil
	case e.host == nil:
		return e.noHost()
	}
	fields := e.header()
	fields["$patch"] = "delete"
	return e.newPatch(&page{fields: fields})
}

// unlist removes the file of an object from the resources of its kustomization.
func (d *draft) unlist(o *render.Object) error {
	l := o.Layer
	if err := d.mayList(l); err != nil || l.File == "" {
		return err
	}
	left := len(l.Spec.ConfigMapGenerator) + len(l.Spec.Components)
	for _, field := range []string{"resources", "bases"} {
		for i, entry := range listOf(d.kustomization(l)[field]) {
			if path.Join(l.Folder, fmt.Sprint(entry)) == o.File {
				d.removeEntry(l, field, i)
			} else if entry != nil {
				left++
			}
		}
	}
	if left == 0 {
		return Unsafe.In(l.File, "it is the last resource of %s, and kustomize builds no empty folder; remove the folder in Git", l.File)
	}
	return nil
}

// mayList returns an error if the resources of a layer cannot be changed.
func (d *draft) mayList(l *render.Layer) error {
	if l.File == "" || d.owns(l.File) {
		return nil
	}
	return Outside.In(l.File, "%s lists the files of %s and is outside the folder of the GitTarget; make a GitTarget for %s", l.File, d.now.Folder, l.Folder)
}
