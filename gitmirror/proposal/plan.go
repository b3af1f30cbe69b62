package proposal

import (
	"cmp"
	"errors"
	"fmt"
)

// plan is the commit on which the next edit goes. An edit is made on what the applier has applied, so that commit needs the
// pushes since the review branch began. It stays local until an edit or a conflict needs it, because a push can dismiss approvals.
type plan struct {
	from, tip string // the head of the review branch, and the tip that it was made of

	head     string
	replaces bool  // head does not descend from the review branch
	overlaps bool  // the host may find a conflict until head is pushed
	conflict error // why head lacks the tip
}

// keepMergeable brings the plan up to date, and pushes it if the request may conflict. It reports whether the branch has moved.
func (l *look) keepMergeable() (moved bool, _ error) {
	r := l.open
	if r.plan.from != r.seen.head || !l.git.Same(r.plan.tip, l.tip) || !l.git.Has(r.plan.head) {
		next, err := l.newPlan()
		if errors.Is(err, ErrConflict) {
			next.head, next.conflict, err = cmp.Or(r.seen.head, l.tip), fmt.Errorf("%w; resolve that on the branch %s, or close the request", err, r.status.Branch), nil
		}
		if err != nil {
			return false, err
		}
		r.plan = next
	}
	if !r.call.endedAt.IsZero() || r.seen.remote == "" {
		return false, nil
	}
	if !r.plan.overlaps || len(r.objects) == 0 {
		r.push = retry{}
		return false, nil
	}
	err := l.push(r.status.Branch, r.seen.remote, r.plan.head)
	if errors.Is(err, ErrRejected) {
		l.Rejected()
	}
	return err == nil || errors.Is(err, ErrMoved) || errors.Is(err, ErrRejected), nil
}

func (l *look) newPlan() (p plan, err error) {
	seen := l.open.seen
	p = plan{from: seen.head, tip: l.tip, head: seen.head}
	switch {
	case seen.base == "":
		return p, ErrConflict
	case l.git.Same(seen.base, l.tip):
		return p, nil
	case personal(seen.commits), l.open.appendOnly:
		p.head, err = l.git.Update(seen.base, seen.head, l.tip)
		return p, err
	}
	p.head = l.tip
	for _, c := range seen.atTip.needed(seen.commits) {
		p.head, err = l.git.Replay(c, p.head)
		if err != nil {
			return p, err
		}
	}
	p.replaces = true
	p.overlaps, err = l.git.Overlap(seen.base, seen.head, l.tip)
	return p, err
}

// errWaits means that a push was not tried.
var errWaits = errors.New("the push waits")

// push pushes, unless the target is suspended or a push has just failed.
func (l *look) push(branch, old, head string) error {
	r := l.open
	if l.Suspended || r.push.waits(l.now) {
		return errWaits
	}
	err := l.git.Push(branch, old, head)
	if err == nil || errors.Is(err, ErrMoved) {
		r.push = retry{}
	} else {
		r.push = r.push.failed(l.now, err)
	}
	return err
}
