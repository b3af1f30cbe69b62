package apply

import (
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// driftMargin is how long after status.driftAt gitmirror asks. The holder's clock may be a little behind, and it would then answer
// that nothing is due.
const driftMargin = time.Second

// Due returns why the applier would run now if it were alone, or "". If drift is not due yet, wait is the time until it is.
//
// status.driftAt saves the holder a write for each correction. gitmirror follows it for one answered request only. If that has
// started no run, for example because the clocks differ, only status.due counts.
func Due(st v1alpha1.TriggerStatus, now time.Time) (reason v1alpha1.ApplyReason, wait time.Duration) {
	if st.Due != "" || st.DriftAt == nil {
		return st.Due, 0
	}
	if wait := st.DriftAt.Add(driftMargin).Sub(now); wait > 0 {
		return "", wait
	}
	request, answer := st.Request, st.LastHandledRequest
	isAnswered := request != nil && answer != nil && answer.ID == request.ID
	if isAnswered && !request.RequestedAt.Before(st.DriftAt) {
		return "", 0
	}
	return v1alpha1.ApplyDrift, 0
}
