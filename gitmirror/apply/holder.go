package apply

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

const (
	// answerWithin is how long a request may have neither an operation nor an answer.
	answerWithin = 30 * time.Second
	// leaseComes is how long the Lease that a trigger names may be absent, because the two objects arrive by different
	// watches.
	leaseComes = 5 * time.Second
)

// Lease is what is known of a holder's Lease. Its times come from this process's own clock, because the clock of the
// holder's machine may differ by minutes.
type Lease struct {
	Present bool
	Since   time.Time     // when the Lease last changed, or was found absent
	Lasts   time.Duration // how long it may stay unchanged
	Renewed bool          // a change was seen, so the holder that made the Lease was alive
}

// alive reports whether a holder renews the Lease, and whether that is known yet.
func (l Lease) alive(now time.Time) (alive, known bool) {
	if l.Left(now) <= 0 {
		return false, true
	}
	return l.Present && l.Renewed, l.Present && l.Renewed
}

// Left returns how long the Lease may still stay unchanged. After that, the holder counts as stopped.
func (l Lease) Left(now time.Time) time.Duration {
	lasts := l.Lasts
	if !l.Present {
		lasts = leaseComes
	}
	return l.Since.Add(lasts).Sub(now)
}

// Alive reports whether a holder is known to renew the Lease.
func (l Lease) Alive(now time.Time) bool {
	alive, _ := l.alive(now)
	return alive
}

// HolderSeen is the input of Holder.
type HolderSeen struct {
	Now    time.Time // UTC
	Status v1alpha1.TriggerStatus
	Lease  Lease // that status.holder names; ignored if it names none
	// UnansweredSince is since when this process has seen the newest request without an answer; zero if it has one.
	UnansweredSince time.Time
}

// HolderClaim is what the condition HolderAvailable says.
type HolderClaim struct {
	// Status is empty while nothing is known. The condition then stays as it is.
	Status  metav1.ConditionStatus
	Reason  v1alpha1.Reason
	Message string
	Wait    time.Duration // check again after this time; 0 means at the next event
}

// Holder decides whether a holder is running for the trigger. The first matching rule wins.
//
// A holder is missing if its Lease is gone or was not renewed in time, or if a request has neither an operation nor an
// answer for 30s. A holder that renews its Lease and reports on the trigger what it waits for may take as long as it
// needs. After a restart of gitmirror the condition stays as it is, until gitmirror has watched for long enough.
func Holder(s HolderSeen) HolderClaim {
	named := s.Status.Holder != ""
	var alive, known bool
	if named {
		alive, known = s.Lease.alive(s.Now)
	}
	if named && known && !alive {
		return missing(lost(s.Status.Holder, s.Lease))
	}
	if !s.UnansweredSince.IsZero() && !(alive && s.waits()) {
		left := s.UnansweredSince.Add(answerWithin).Sub(s.Now)
		if left <= 0 {
			return missing(fmt.Sprintf("request %s has no answer after %s", s.Status.Request.ID, answerWithin))
		}
		return HolderClaim{Wait: Sooner(left, s.next())}
	}
	if named && !known {
		return HolderClaim{Wait: s.next()}
	}
	if !named && s.Status.LastHandledRequest == nil {
		return HolderClaim{}
	}
	return HolderClaim{Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonHolderRunning, Message: "a holder is running for this trigger", Wait: s.next()}
}

// missing returns the claim that no holder is running, with the cause.
func missing(why string) HolderClaim {
	return HolderClaim{Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonHolderMissing, Message: "no holder is running for this trigger: " + why}
}

// lost says what is wrong with the Lease called name.
func lost(name string, l Lease) string {
	if !l.Present {
		return fmt.Sprintf("its Lease %s (status.holder) does not exist any more", name)
	}
	return fmt.Sprintf("its Lease %s (status.holder) was not renewed for %s", name, l.Lasts)
}

// waits reports whether the holder is working on the trigger, or says what it waits for.
func (s HolderSeen) waits() bool {
	return s.Status.Operation.InFlight() || status.IsTrue(s.Status.Conditions, v1alpha1.ConditionReconciling)
}

// next returns when to check the Lease again; 0 if the trigger names none.
func (s HolderSeen) next() time.Duration {
	if s.Status.Holder == "" {
		return 0
	}
	return max(s.Lease.Left(s.Now), 0)
}

// Unanswered reports whether the newest request has neither an answer nor an operation.
func Unanswered(st v1alpha1.TriggerStatus) bool {
	switch {
	case st.Request == nil:
		return false
	case st.LastHandledRequest != nil && st.LastHandledRequest.ID == st.Request.ID:
		return false
	}
	return st.Operation == nil || st.Operation.RequestID != st.Request.ID
}

// Sooner returns the shorter of two waits. 0 means no wait.
func Sooner(a, b time.Duration) time.Duration {
	if a == 0 || b != 0 && b < a {
		return b
	}
	return a
}
