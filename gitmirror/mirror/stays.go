package mirror

import (
	"context"
	"errors"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/helm"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/helm/search"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// checkStays finds out whether Git has come to give the fields of a staying edit. The live object does not show that,
// because the injector gives it those fields in any case. live may be nil.
func (r *running) checkStays(ctx context.Context, all helm.Releases, edit ledger.Record, live *unstructured.Unstructured) {
	if live == nil {
		return
	}
	var deployed helm.Deployed
	var err error
	if release := capture.ReleaseOf(live); release.Name != "" {
		deployed, err = all.DeployedSince(ctx, release, edit, live)
		edit.Refusal.Revision = deployed.Revision
	} else {
		deployed.Rendered, edit.Refusal.AppliedAt, err = r.appliedSince(r.target.Load(), edit, live)
	}
	r.logUnlessEnded(r.ctx, err, "cannot find out whether Git has a refused edit that stays")
	agrees := r.agreement(deployed.Rendered, live)
	r.change(func() bool {
		r.state.Ledger.NoteRefusalCheck(edit, false, time.Now())
		return r.state.Ledger.NoteDeployedFields(edit, live, agrees, time.Now())
	})
	for _, q := range edit.StayQueries() {
		err := errors.Join(r.checkManifestAtEdit(ctx, all, q, edit.Since, live), r.checkCommits(ctx, q, live))
		r.logUnlessEnded(r.ctx, err, "cannot compare a refused edit that stays with the commits of the branch")
	}
}

// checkLeftByRelease finds out whether the chart gives the fields that an upgrade has left of a stay. live may be nil.
func (r *running) checkLeftByRelease(ctx context.Context, all helm.Releases, edit ledger.Record, live *unstructured.Unstructured) {
	if live == nil || !edit.HasFieldsLeftByRelease() || capture.ReleaseOf(live).Name == "" {
		return
	}
	edit.Refusal.Revision = 0 // checkStays may have rendered this revision before the end of the stay
	deployed, err := all.DeployedSince(ctx, capture.ReleaseOf(live), edit, live)
	r.logUnlessEnded(r.ctx, err, "cannot find out whether a release gives the fields of an edit that has stayed")
	if deployed.Rendered == nil {
		return
	}
	agrees := r.agreement(deployed.Rendered, live)
	r.change(func() bool { return r.state.Ledger.NoteLeftByRelease(edit, live, agrees, time.Now()) })
}

// agreement compares a manifest with its live object. A nil manifest agrees in no field.
func (r *running) agreement(manifest map[string]any, live *unstructured.Unstructured) ledger.Agrees {
	manifest = r.cluster.Schemas.Schema(capture.IdentityOf(live)).WithDefaults(manifest)
	return func(field object.Path) bool {
		return manifest != nil && search.Agree(manifest, live.Object, []object.Change{{Path: field}})
	}
}

// checkManifestAtEdit gives a stay the manifest that was deployed at the time of its edit, once.
func (r *running) checkManifestAtEdit(ctx context.Context, all helm.Releases, q ledger.StayQuery, editedAt time.Time, live *unstructured.Unstructured) (err error) {
	var manifest map[string]any
	isFinal, t := true, r.target.Load()
	switch release := capture.ReleaseOf(live); {
	case !q.NeedsDeployed:
		return nil
	case release.Name != "":
		manifest, isFinal, err = all.DeployedAt(ctx, release, editedAt, live)
	case t.Applied == "":
		isFinal = false
	case r.commits(t).Includes(q.Commit, t.Applied): // a newer commit may have Git's next value
		manifest, err = r.manifestAt(ctx, t.Applied, live)
	}
	if err != nil || !isFinal {
		return err
	}
	r.change(func() bool { return r.state.Ledger.NoteManifestAtEdit(q, manifest) })
	return nil
}

// checkCommits gives a stay the manifests of the commits that the branch has gained, also of those that get no run of their own.
func (r *running) checkCommits(ctx context.Context, q ledger.StayQuery, live *unstructured.Unstructured) error {
	tip := r.branchState().Tip
	if tip == "" || tip == q.ComparedTo {
		return nil
	}
	versions, found, err := r.commits(r.target.Load()).Versions(q.ComparedTo, tip)
	if err != nil {
		return err
	}
	if !found { // the commits before the tip may be older than the edit
		versions = []string{tip}
	}
	var commits []ledger.Agrees
	for _, commit := range versions {
		manifest, err := r.manifestAt(ctx, commit, live)
		if err != nil {
			return err
		}
		if manifest != nil {
			commits = append(commits, r.agreement(manifest, live))
		}
	}
	r.change(func() bool { return r.state.Ledger.NoteCommits(q, tip, commits, live, time.Now()) })
	return nil
}

// appliedSince returns what the last run has applied for the object of a refused edit, and when that run began. It renders the
// object once for each run since the edit, and else returns nil.
func (r *running) appliedSince(t *setup, edit ledger.Record, live *unstructured.Unstructured) (rendered map[string]any, at time.Time, _ error) {
	last := edit.Refusal.AppliedAt
	if t.Applied == "" || t.AppliedAt.Equal(last) || t.AppliedAt.Unix() < edit.Since.Unix() {
		return nil, last, nil
	}
	id := capture.IdentityOf(live)
	documents, err := r.commits(t).Documents(t.Applied, []object.Identity{id})
	if err != nil {
		return nil, last, err
	}
	if documents[id] == nil && t.MayBeOfChart(live) {
		return r.renderedFromClearText(t.Applied, live), t.AppliedAt, nil
	}
	return documents[id], t.AppliedAt, nil
}

// RenewStays starts the time of an object's staying edits again, and returns their new end. It returns nil if it has none.
func (m *Mirror) RenewStays(name types.NamespacedName, ref v1alpha1.ObjectReference) (end *metav1.Time) {
	if r := m.running(name); r != nil {
		r.own(func() { end = r.state.Ledger.RenewStays(object.Referred(ref), time.Now()) })
		m.news.Add(news{target: name})
	}
	return end
}

// Dismiss notes for a user that Git does not need the refused edit of an object.
func (m *Mirror) Dismiss(name types.NamespacedName, ref v1alpha1.ObjectReference, username string) error {
	err := errors.New("the GitTarget is not mirrored at present; its status says why")
	if r := m.running(name); r != nil {
		r.own(func() { err = r.state.Ledger.Dismiss(object.Referred(ref), username) })
		m.news.Add(news{target: name})
	}
	return err
}
