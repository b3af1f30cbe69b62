package target

import (
	"errors"
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestAFailureOfTheBranchConcernsATarget(t *testing.T) {
	now, failure := time.Now(), errors.New("status 403")
	long := now.Add(-FetchPatience)
	for _, row := range []struct {
		name        string
		branch      Branch
		push, fetch bool
	}{
		{"if its own push fails", Branch{Err: failure, ErrSince: now, Queue: Queue{Pending: 1}}, true, false},
		{"not if the push of another target fails", Branch{Err: failure, ErrSince: long}, false, false},
		{"if fetches keep failing", Branch{Err: failure, ErrSince: long, FetchFails: true}, false, true},
		{"not if one fetch has failed", Branch{Err: failure, ErrSince: now, FetchFails: true}, false, false},
		{"at once if the branch is gone", Branch{Err: failure, ErrSince: now, Lasting: true}, true, false},
	} {
		push, fetch := row.branch.errors(now)
		if (push != "") != row.push || (fetch != "") != row.fetch {
			t.Errorf("%s: push %q, fetch %q", row.name, push, fetch)
		}
	}
}

func TestOnlyASlowPushIsReported(t *testing.T) {
	began := time.Now()
	s := New(Spec{}, v1alpha1.GitTargetStatus{}, began)
	pushing := BranchReported{Branch: Branch{Queue: Queue{Pending: 1}}}
	for _, row := range []struct {
		name       string
		after      time.Duration
		event      Event
		news, slow bool
	}{
		{"a push begins", 0, pushing, false, false},
		{"a tick comes within its first moment", slowPush / 2, Ticked{}, false, false},
		{"the branch worker reports it again", slowPush / 2, pushing, false, false},
		{"a later tick has the status written", slowPush, Ticked{}, true, true},
		{"the next tick changes nothing", 2 * slowPush, Ticked{}, false, true},
		{"the push ends", 2 * slowPush, BranchReported{}, false, false},
		{"the next push begins anew", 3 * slowPush, pushing, false, false},
		{"a tick does not take it for the first one", 3 * slowPush, Ticked{}, false, false},
	} {
		now := began.Add(row.after)
		news := s.Step(now, row.event).News
		if slow := s.Report(now, World{}).SlowPush; news != row.news || slow != row.slow {
			t.Errorf("%s: news is %t, and slow is %t", row.name, news, slow)
		}
	}
}
