package run

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/keep"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// release is what the next run does to a HelmRelease whose objects have edits. A later value wins over an earlier one.
type release int

const (
	unchanged release = iota // its edits are refused, deployed or not pushed
	deferred                 // only edits have changed its values, so the run skips their documents
	deployed                 // it gets the values of its edits
	takenBack                // it needs an upgrade, even if its values stay the same
	pushed                   // a push has changed it, and may have set or reverted the edited fields
)

func (p Plan) judgeReleases() map[v1alpha1.NamespacedReference]release {
	all := map[v1alpha1.NamespacedReference]release{}
	for _, u := range p.seen.Edits {
		if u.HelmRelease != nil {
			all[*u.HelmRelease] = max(all[*u.HelmRelease], p.askedBy(u))
		}
	}
	for name := range all {
		id := target.HelmRelease(name)
		documents := append(p.documentsOf(name), id.Reference())
		itselfTakenBack := slices.ContainsFunc(p.seen.Edits, func(u ledger.Undeployed) bool {
			return slices.Contains(documents, u.ObjectReference) && needsRun(u)
		})
		switch {
		case p.isPushed(id):
			all[name] = pushed
		case itselfTakenBack:
			all[name] = max(all[name], deployed)
		}
	}
	return all
}

// askedBy returns what one edit asks of its release.
func (p Plan) askedBy(u ledger.Undeployed) release {
	canWait := u.InGit().Kind == "HelmRelease" || keepsName(u)
	switch {
	case u.TakenBack(), p.ends(u):
		return takenBack
	case !isOnBranch(u):
		return unchanged
	case u.State == v1alpha1.EditNotDeployed && p.defers() && canWait:
		return deferred
	}
	return deployed
}

// keepsName reports whether the values of an edit are in a ConfigMap without a hash. Its HelmRelease then stays the same, so
// helm-controller may notice the values only at its interval.
func keepsName(u ledger.Undeployed) bool {
	if u.Document == nil || u.Document.Kind != "ConfigMap" {
		return false
	}
	_, hashed := render.Stem(u.Document.Name)
	return !hashed
}

// needsUpgrade reports whether the holder must start the upgrade for an edit that a run gets, unless the run has done so.
func (p Plan) needsUpgrade(u ledger.Undeployed) bool {
	return p.releaseOf(u) >= takenBack || keepsName(u)
}

// documentsOf returns the objects whose documents have values of edits for a release, on the branch.
func (p Plan) documentsOf(name v1alpha1.NamespacedReference) (documents []v1alpha1.ObjectReference) {
	for _, u := range p.seen.Edits {
		if u.HelmRelease != nil && *u.HelmRelease == name && isOnBranch(u) {
			documents = union(documents, []v1alpha1.ObjectReference{u.InGit()})
		}
	}
	return documents
}

// isOnBranch reports whether the branch has an edit that is not applied.
func isOnBranch(u ledger.Undeployed) bool {
	return u.State == v1alpha1.EditNotDeployed || u.State == v1alpha1.EditCommitted || u.State == v1alpha1.EditOvertaken
}

// ends reports whether an edit is refused, and a run is due for that.
func (p Plan) ends(u ledger.Undeployed) bool {
	return u.State == v1alpha1.EditRefused && slices.Contains(p.seen.Meant, u.ObjectReference)
}

// releaseOf returns unchanged for an object that helm-controller does not write.
func (p Plan) releaseOf(u ledger.Undeployed) release {
	if u.HelmRelease == nil {
		return unchanged
	}
	return p.releases[*u.HelmRelease]
}

// releaseSpec is the part of a HelmRelease that says what else causes its upgrades.
type releaseSpec struct {
	Chart struct {
		Spec struct {
			ReconcileStrategy string `json:"reconcileStrategy"`
		} `json:"spec"`
	} `json:"chart"`
	ChartRef   v1alpha1.ObjectReference   `json:"chartRef"`
	ValuesFrom []v1alpha1.ObjectReference `json:"valuesFrom"`
}

// specOf returns the spec of a HelmRelease at the tip.
func (p Plan) specOf(id object.Identity) (spec releaseSpec, err error) {
	document, err := p.atTip(id)
	if err != nil {
		return spec, err
	}
	return spec, runtime.DefaultUnstructuredConverter.FromUnstructured(object.MapOf(document["spec"]), &spec)
}

// atTip returns the document of an object, or nil if the tip has none.
func (p Plan) atTip(id object.Identity) (map[string]any, error) {
	documents, err := p.seen.Git.Documents(p.seen.Commits.To, []object.Identity{id})
	return documents[id], err
}

// isPushed reports whether a push may have changed a HelmRelease, its valuesFrom or its chartRef.
func (p Plan) isPushed(id object.Identity) bool {
	commits := p.unwritten()
	if commits.From == commits.To {
		return false
	}
	spec, err := p.specOf(id)
	if err != nil {
		return true
	}
	inputs := append([]v1alpha1.ObjectReference{id.Reference()}, spec.ValuesFrom...)
	if spec.ChartRef.Name != "" {
		spec.ChartRef.Group = "source.toolkit.fluxcd.io"
		inputs = append(inputs, spec.ChartRef)
	}
	return slices.ContainsFunc(inputs, func(input v1alpha1.ObjectReference) bool {
		input.Namespace = cmp.Or(input.Namespace, id.Namespace)
		changes, err := p.seen.Git.Pushed(commits, object.Referred(input))
		return err != nil || len(changes) > 0
	})
}

// deferredReleases returns the HelmReleases and their ConfigMaps that a run skips, sorted. A release whose chart follows each
// commit is upgraded anyway.
func (p Plan) deferredReleases() (objects []v1alpha1.ObjectReference) {
	for name, state := range p.releases {
		if state != deferred {
			continue
		}
		if spec, err := p.specOf(target.HelmRelease(name)); err == nil && spec.Chart.Spec.ReconcileStrategy != "Revision" {
			objects = union(objects, p.documentsOf(name))
		}
	}
	slices.SortFunc(objects, byName)
	return objects
}

func byName(a, b v1alpha1.ObjectReference) int {
	return cmp.Compare(object.Referred(a).String(), object.Referred(b).String())
}

// DeferredBy returns the HelmReleases that an open request spares only for their spec.values. The injector keeps that field, because
// Flux would not check the health of a release that it skips.
func (p Plan) DeferredBy(request *v1alpha1.ApplyRequest) []v1alpha1.ObjectReference {
	st := p.seen.Status
	if !p.seen.KeepsFields() || !p.isOpen(request) || st.ClearanceRequest != nil {
		return nil
	}
	return slices.DeleteFunc(p.deferredReleases(), func(o v1alpha1.ObjectReference) bool {
		return o.Kind != "HelmRelease" || !slices.Contains(request.Spare, o) || slices.ContainsFunc(p.seen.Edits, func(u ledger.Undeployed) bool {
			return u.ObjectReference == o && u.State != v1alpha1.EditNotDeployed && u.State != v1alpha1.EditApplied
		})
	})
}

// keptValues returns the entries of status.keep for DeferredBy. Their uids come from live, or else from the last list.
func (p Plan) keptValues(request *v1alpha1.ApplyRequest, live []v1alpha1.EditedObject) (objects []v1alpha1.EditedObject) {
	known := slices.Concat(live, cmp.Or(p.seen.Status.Keep, &v1alpha1.Keep{}).Objects)
	for _, name := range p.DeferredBy(request) {
		if i := slices.IndexFunc(known, func(o v1alpha1.EditedObject) bool { return o.ObjectReference == name }); i >= 0 {
			objects = append(objects, keep.ValuesOf(known[i]))
		}
	}
	return objects
}
