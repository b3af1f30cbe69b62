package mirror

import (
	"errors"
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/gitmirror/capture"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// checkable returns World.Checkable, or "" if that commit is checked. It waits while a fetch is stored, so the owner must not call it.
func (r *running) checkable() string {
	t := r.target.Load()
	if t.Reading.From == "" || t.Applied == "" || t.Applied == r.snapshot.Load().Checked {
		return ""
	}
	if _, unknown := t.repo.Parent(t.Applied); unknown != nil {
		return ""
	}
	return t.Applied
}

// checkApply looks for fields that the commits between two applies have removed in vain.
func (r *running) checkApply(t *setup, check target.Check) {
	m, v, live := r.mirror, t.view(), check.Live.Objects
	maps.DeleteFunc(live, func(_ object.Identity, o *unstructured.Unstructured) bool { return !capture.HasEditor(o) })
	own, err := branch.Newest(t.repo, check.Applied, check.Before)
	if len(live) == 0 || err != nil {
		return
	}
	_, onlyEdits := m.history.Edited(v, []types.NamespacedName{r.name}, check.Before, check.Applied)
	if onlyEdits && m.history.Same(v, own, check.Applied) {
		return
	}
	ids := slices.Collect(maps.Keys(live))
	var docs [3]target.Documents
	for i, commit := range []string{check.Before, own, check.Applied} {
		var failed error
		docs[i], failed = m.documents(t.repo, commit, t.settings(), ids)
		err = errors.Join(err, failed)
	}
	for id, now := range docs[2] {
		err = errors.Join(err, r.reportLeftovers(check.Live.Resources[id], live[id], now, docs[0][id], docs[1][id]))
	}
	if err != nil {
		m.opts.Log.Error(err, "cannot check for fields that stay live", "target", r.name, "commit", check.Applied)
	}
}

// reportLeftovers names the fields of one object that an earlier document had, and that the apply of doc has left.
func (r *running) reportLeftovers(res Resource, live *unstructured.Unstructured, doc map[string]any, earlier ...map[string]any) error {
	editors := r.snapshot.Load().Editors
	if len(target.FieldsLeft(editors, live, doc, earlier)) == 0 {
		return nil
	}
	id := capture.IdentityOf(live)
	// The watch may not have brought the apply yet.
	live, err := r.cluster.Objects.Resource(res.GroupVersionResource).Namespace(id.Namespace).Get(r.ctx, id.Name, metav1.GetOptions{})
	if err != nil {
		return err
	}
	for _, left := range target.FieldsLeft(editors, live, doc, earlier) {
		r.mirror.opts.Refused(r.ctx, r.name, target.FieldLeft(res, id, left))
	}
	return nil
}
