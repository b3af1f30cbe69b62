package mirror

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/gitmirror/undo"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// checkable returns World.Checkable, or "" if that commit is checked. It waits while a fetch is stored, so the owner must not call it.
func (r *running) checkable() string {
	t := r.target.Load()
	if t.Reading.From == "" || t.Applied == "" || t.Applied == r.snapshot.Load().Checked || !r.commits(t).Has(t.Applied) {
		return ""
	}
	return t.Applied
}

// checkApply runs a Check.
func (r *running) checkApply(t *setup, check target.Check) {
	get := func(res target.Resource, id object.Identity) (*unstructured.Unstructured, error) {
		return r.cluster.Objects.Resource(res.GroupVersionResource).Namespace(id.Namespace).Get(r.ctx, id.Name, metav1.GetOptions{})
	}
	notices, err := undo.Leftovers(check, r.commits(t), r.snapshot.Load().Editors, get)
	r.notify(r.ctx, notices)
	if err != nil {
		r.mirror.opts.Log.Error(err, "cannot check for fields that stay live", "target", r.name, "commit", check.Applied)
	}
}
