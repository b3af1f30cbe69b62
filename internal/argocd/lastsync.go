package argocd

import (
	"encoding/json"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
)

// AllRevisions returns the revision that the sync names for each source.
func (s *SyncOperation) AllRevisions() []string { return revisionsOf(s.Revision, s.Revisions) }

// AllRevisions returns the revision that was synced for each source.
func (r Revision) AllRevisions() []string { return revisionsOf(r.Revision, r.Revisions) }

func revisionsOf(single string, several []string) []string {
	if len(several) > 0 {
		return several
	}
	return []string{single}
}

// SyncedOtherRevision reports whether the newest sync had other revisions than the last comparison. The Application must have a sync.
func (a *Application) SyncedOtherRevision() bool {
	state, compared := a.Status.OperationState, a.Status.Sync
	synced := state.Operation.Sync.AllRevisions()
	if result := state.SyncResult; result != nil { // the operation may name a branch
		synced = revisionsOf(result.Revision, result.Revisions)
	}
	return !slices.Equal(synced, revisionsOf(compared.Revision, compared.Revisions))
}

// SyncedOtherSource reports whether the newest sync had another source than the spec has now, such as another targetRevision or
// other parameters. It takes the parameters from the last comparison, because Argo CD writes both in the same form.
func (a *Application) SyncedOtherSource() bool {
	return a.syncedOtherSource(func(synced, compared *runtime.RawExtension) bool { return reflect.DeepEqual(synced, compared) })
}

// SyncedOtherSourceBesideValues reports whether the newest sync had another source than the spec has now, apart from helm.values and
// helm.valuesObject. Another releaseName counts, for example, and another replicaCount in helm.values does not.
func (a *Application) SyncedOtherSourceBesideValues() bool {
	return a.syncedOtherSource(func(synced, compared *runtime.RawExtension) bool {
		return reflect.DeepEqual(withoutValues(synced), withoutValues(compared))
	})
}

// withoutValues returns a source of the status without its inline values. It returns nil for none, or for one that cannot be read.
func withoutValues(raw *runtime.RawExtension) *Source {
	var source Source
	if raw == nil || json.Unmarshal(raw.Raw, &source) != nil {
		return nil
	}
	source, _ = source.SplitValues()
	return &source
}

func (a *Application) syncedOtherSource(isSame func(synced, compared *runtime.RawExtension) bool) bool {
	state, compared := a.Status.OperationState, a.Status.Sync.ComparedTo
	if state == nil || state.Operation.Sync == nil {
		return false
	}
	isSameOrigin := func(synced Resolved, wanted Origin) bool { return synced.Origin == wanted }
	if synced := a.LastSync(); synced != nil && !slices.EqualFunc(synced, a.origins(), isSameOrigin) {
		return true
	}
	sync := state.Operation.Sync
	if len(sync.Sources) > 0 {
		return !slices.EqualFunc(sync.Sources, compared.Sources, func(x, y runtime.RawExtension) bool { return isSame(&x, &y) })
	}
	return sync.Source != nil && !isSame(sync.Source, compared.Source)
}
