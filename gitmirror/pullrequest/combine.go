package pullrequest

import (
	"errors"
	"slices"
)

// combined is a commit with all open requests. It stands for the cluster wherever gitmirror renders the folder, and is never pushed.
type combined struct {
	parts []string // the tip, and the head of each plan
	head  string
}

// combine brings the combined commit up to date. A request that fits no more is left out.
func (l *look) combine() error {
	parts := []string{l.tip}
	for _, r := range l.reviews {
		parts = append(parts, r.plan.head)
	}
	if slices.Equal(parts, l.combined.parts) && l.git.Has(l.combined.head) {
		return nil
	}
	head := l.tip
	for _, r := range l.reviews {
		next, err := l.addTo(head, r)
		switch {
		case errors.Is(err, ErrConflict):
		case err != nil:
			return err
		default:
			head = next
		}
	}
	l.combined = combined{parts: parts, head: head}
	return nil
}

// addTo returns a commit with head and the edits of a review.
func (l *look) addTo(head string, r *review) (string, error) {
	if head == l.tip && r.plan.conflict == nil {
		return r.plan.head, nil
	}
	if r.plan.conflict == nil && !r.plan.replaces { // a merge needs no render
		merge, err := l.git.Update("", r.seen.base, r.seen.head, head)
		if !errors.Is(err, ErrConflict) {
			return merge, err
		}
	}
	return l.replay(r, "", head)
}
