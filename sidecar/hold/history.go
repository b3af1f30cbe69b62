package hold

import (
	"cmp"
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// MaxHistory is how many finished operations are kept, unless spec.historyLimit says fewer.
const MaxHistory = 20

// withNewest returns the history with op in front. Each write of the status costs by its size, so with ThinsHistory the older
// entries lose the fields that only serve to follow an operation, or to decide about the next one.
func (t Trigger) withNewest(op v1alpha1.Operation, history []v1alpha1.Operation) []v1alpha1.Operation {
	if op.HandOver != nil {
		op.HandOver = &v1alpha1.HandOver{State: op.HandOver.State}
	}
	all := []v1alpha1.Operation{op}
	for _, old := range history {
		if t.ThinsHistory {
			old.Before, old.Generation, old.Controller = v1alpha1.Baseline{}, 0, ""
			old.SpecDigest, old.InputsDigest = "", ""
			old.SourceRef, old.FreezeToken = "", ""
		}
		all = append(all, old)
	}
	return shorten(all, cmp.Or(t.HistoryLimit, MaxHistory))
}

// shorten returns the newest operations, up to limit. The last full run takes the place of the oldest one if it would be lost,
// because it limits which objects a take-back may delete.
func shorten(history []v1alpha1.Operation, limit int) []v1alpha1.Operation {
	if i := slices.IndexFunc(history, isFullRun); i >= limit {
		return slices.Concat(history[:limit-1], history[i:i+1])
	}
	return history[:min(len(history), limit)]
}

// LastFullRun returns when the newest operation was recorded that has applied all objects, or zero.
func LastFullRun(history []v1alpha1.Operation) time.Time {
	if i := slices.IndexFunc(history, isFullRun); i >= 0 {
		return history[i].RequestedAt.Time
	}
	return time.Time{}
}

// isFullRun reports whether the holder began op, and op has applied all objects.
func isFullRun(op v1alpha1.Operation) bool {
	ranAll := op.StartedAt != nil && len(op.Objects) == 0
	return ranAll && op.Phase == v1alpha1.OperationSucceeded && op.Origin != v1alpha1.OriginExternal
}
