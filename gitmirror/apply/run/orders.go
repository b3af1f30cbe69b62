package run

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// Cluster adds what only the live objects can tell. The reconciler implements it.
type Cluster interface {
	// HandOver returns those of the objects that are live, with the field managers of their editors. It adds the objects whose
	// kubectl rollout restart a run must not undo.
	HandOver(objects []v1alpha1.HandedObject) []v1alpha1.HandedObject
	// Releases returns those of the HelmReleases that gitmirror can read, with their uids.
	Releases(names []v1alpha1.ObjectReference) []v1alpha1.EditedObject
}

// Orders are the parts of a trigger's status that tell the holder and the injector what to do with the edits.
type Orders struct {
	Request   *v1alpha1.ApplyRequest // nil unless there is a new request
	Clearance *v1alpha1.Clearance    // the answer to holdfast apply or to a hand-back; may be nil
	Keep      *v1alpha1.Keep         // nil if no field is kept

	verdicts []Verdict
	staying  []v1alpha1.EditedObject    // the objects of Keep that have refused edits, without their short stays
	reliedOn []v1alpha1.ObjectReference // the objects of Keep that protect pending edits
}

// Orders returns the orders for what gitmirror/apply has decided. ask has the commit and the reason of a new request, and
// clearance answers status.clearanceRequest. Both may be nil, and neither is changed.
func (p Plan) Orders(ask *v1alpha1.ApplyRequest, clearance *v1alpha1.Clearance, cluster Cluster) Orders {
	st := p.seen.Status
	cleared := clearance != nil && clearance.Obstacle == ""
	request, onlyEdits := p.request(ask)

	orders := p.standing
	switch {
	case request != nil && !request.NoRun && st.AtRest != nil:
		next := nextRun{request: request, skipped: request.Spare, onlyEdits: onlyEdits, isNew: true, cleared: cleared}
		verdicts := p.judgeAll(next)
		request.HandOver = p.handedObjects(verdicts)
		if len(request.HandOver) > 0 && p.RevertNeedsHolder() {
			request.OrNewer = false
		}
		request.HandOver = cluster.HandOver(request.HandOver)
		orders = p.ordersToKeep(verdicts, next, cluster.Releases(p.releasesWithKeptValues(request)))
	case cleared:
		orders = p.ordersWithoutNewRequest(true)
	}

	orders.Request = request
	orders.Clearance = clearance.DeepCopy()
	if cleared && clearance != st.Clearance {
		verdicts := p.judgeAll(nextRun{skipped: clearance.Spare, isNew: true, cleared: true})
		orders.Clearance.HandOver = cluster.HandOver(p.handedObjects(verdicts))
		orders.Clearance.EditsDeployed = p.editsAreDeployed()
	}
	if p.seen.Blind || p.seen.Commits.To == "" { // the last list may have edits that gitmirror does not know yet
		orders.Keep = st.Keep
	}
	return orders
}

// editsAreDeployed reports whether it is known that no commit of an edit, or of its take-back, waits for a run.
func (p Plan) editsAreDeployed() bool {
	for _, edit := range p.seen.Edits {
		if edit.Commit != "" || edit.TakenBack() {
			return false
		}
	}
	return p.seen.HandsOver && !p.seen.Blind
}

// ordersWithoutNewRequest returns the fields to keep while status.request stays as it is.
func (p Plan) ordersWithoutNewRequest(cleared bool) Orders {
	next := nextRun{request: p.seen.Status.Request, cleared: cleared}
	return p.ordersToKeep(p.judgeAll(next), next, nil)
}

// request returns a copy of ask that names the objects to keep, to skip and to write. It also reports whether only edits or their
// take-back cause the run. The verdicts are only valid for the tip, so a run that relies on them may take no newer commit.
func (p Plan) request(ask *v1alpha1.ApplyRequest) (request *v1alpha1.ApplyRequest, onlyEdits bool) {
	if ask == nil {
		return nil, false
	}
	request = ask.DeepCopy()
	kept := cmp.Or(p.Protection, &Protection{}).Keep
	skipped := p.skippedForPendingEdits()
	if !ask.NoRun && p.seen.Status.AtRest != nil {
		skipped = p.withDeferredReleases(skipped, ask.Reason)
		scope := p.scopeOf(ask, skipped)
		request.Keep = kept
		request.Spare = skipped
		request.SameAs = scope.sameAs
		request.EditedSince = scope.editedSince
		request.Objects = scope.objects
		request.AllIfOutOfSync = scope.allIfOutOfSync
		request.SpareChanged = scope.onlyEdits && !p.seen.ArgoCD
		onlyEdits = scope.onlyEdits
	}
	request.SelfContained = ask.Reason == v1alpha1.ApplyDrift && !p.seen.ArgoCD && p.seen.Git.IsSelfContained(ask.Commit)
	claimsStays := p.seen.Claimed != nil && len(p.staying) > 0
	request.OrNewer = len(kept)+len(skipped) == 0 && !request.SpareChanged && !claimsStays && !p.isTrial
	return request, onlyEdits
}

// Endangered returns the objects whose unpushed edits the run of a new request may undo, as after spec.maxWait.
func (p Plan) Endangered(orders Orders) (names []string) {
	protected := slices.Concat(orders.Request.Spare, orders.Request.Keep)
	for _, t := range p.seen.Targets {
		for _, edit := range t.Unpushed {
			if edit.State != v1alpha1.EditWaiting || slices.Contains(protected, edit.Object) {
				continue
			}
			if p.verdictOfObject(edit.Object, orders.verdicts, cannotBePushed).Action == SkipObject {
				names = append(names, object.Referred(edit.Object).String())
			}
		}
	}
	return names
}

// maxExplained is how many verdicts one line of the log has.
const maxExplained = 20

// Explain returns the verdicts of a new request for the log, such as
// "ConfigMap shop/web: HandOver, because the edit was taken back".
func (p Plan) Explain(orders Orders) (lines []string) {
	isInProtection := func(v Verdict) bool { return isPending(v.edit) && v.Action == SkipObject }
	others := slices.DeleteFunc(slices.Clone(orders.verdicts), isInProtection)
	verdicts := slices.Concat(cmp.Or(p.Protection, &Protection{}).verdicts, others)
	for _, v := range verdicts[:min(len(verdicts), maxExplained)] {
		lines = append(lines, fmt.Sprintf("%s: %s, because %s", object.Referred(v.edit.ObjectReference), v.Action, v.Cause))
	}
	if more := len(verdicts) - len(lines); more > 0 {
		lines = append(lines, fmt.Sprintf("%d more edits", more))
	}
	if orders.Request.SpareChanged {
		lines = append(lines, "each other object that a person has changed: SkipObject, because only live edits have caused this apply")
	}
	return lines
}
