package hold

import (
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// The bounds of spec.historyLimit, which says how many finished operations are kept. The minimum is also the default.
const (
	minHistory = 5
	MaxHistory = 20
)

// withNewest returns the history with op in front. Each write of the status costs by its size, so the older
// entries lose the fields that only serve to follow an operation, or to decide about the next one.
func (t Trigger) withNewest(op v1alpha1.Operation, history []v1alpha1.Operation) []v1alpha1.Operation {
	if op.HandOver != nil {
		op.HandOver = &v1alpha1.HandOver{State: op.HandOver.State}
	}
	all := []v1alpha1.Operation{op}
	for _, old := range history {
		old.Before, old.Generation, old.Controller = v1alpha1.Baseline{}, 0, ""
		old.SpecDigest, old.InputsDigest = "", ""
		old.SourceRef, old.FreezeToken, old.SelfContained = "", "", false
		all = append(all, old)
	}
	return shorten(all, max(t.HistoryLimit, minHistory))
}

// shorten drops the oldest operations, down to limit. Two stay however old they are. The last full run limits which objects a
// take-back may delete, and the last resume by another client shows who contests the hold.
func shorten(history []v1alpha1.Operation, limit int) []v1alpha1.Operation {
	lastRun := slices.IndexFunc(history, isFullRun)
	lastResume := slices.IndexFunc(history, func(op v1alpha1.Operation) bool { return op.By != "" })
	for i := len(history) - 1; len(history) > limit; i-- {
		if i != lastRun && i != lastResume {
			history = slices.Delete(history, i, i+1)
		}
	}
	return history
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
