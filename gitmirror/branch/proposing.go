package branch

import (
	"cmp"
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// A GitTarget with pull requests has a worker of its own. Its commit windows, saves and journal work as for any branch, but each
// push goes to a review branch (routing.go). Each Sync is a look at the requests. One comes before each commit, and one after each push.

// ProposalSettings say how a target's pull requests are opened.
type ProposalSettings struct {
	Request v1alpha1.GitTargetPullRequest
	API     v1alpha1.HostAPI
	Site    pullrequest.Site
}

// Look is what a Sync needs to look at a pull request.
type Look struct {
	pullrequest.Occasion
	Target TargetSettings
}

// proposing is what the core knows of the pull request.
type proposing struct {
	pullrequest.State
	noticed time.Time
	saves   []pullrequest.Save
	routed  uint64              // up to this number, a Look has known of the writes
	to      pullrequest.Request // of the newest Commit

	// State is out of date until a Sync has ended that began after the newest push or save. These count them.
	changes, changesAtStart, changesSeen int
}

func (p *proposing) outdated() bool { return p.changesSeen < p.changes }

// dormant reports whether the worker lacks the target whose request it follows.
func (s State) dormant() bool { return s.proposing != nil && len(s.targets) == 0 }

// look returns the Look of a Sync that begins, or nil if the worker pushes to its branch.
func (s State) look() *Look {
	p := s.proposing
	if p == nil {
		return nil
	}
	l := &Look{Occasion: pullrequest.Occasion{Noticed: p.noticed, Saves: p.saves}}
	l.Fresh = s.news || !s.tipKnown || s.err != nil || len(s.writes) > 0 || p.outdated() || p.Failing() != nil
	for _, t := range s.targets {
		l.Target, l.Settings, l.Suspended = t.settings, t.settings.Proposal.Request, t.settings.Suspended
		l.Site = t.settings.Proposal.Site
	}
	for _, w := range s.writes {
		if w.number > p.routed {
			l.Fixes = append(l.Fixes, w.fix())
		}
	}
	p.noticed, p.changesAtStart = time.Time{}, p.changes
	return l
}

// looked takes the result of a Look.
func (s State) looked(next pullrequest.State) State {
	p := s.proposing
	if p.Head != "" && next.Head != p.Head && next.Tip == p.Tip && !p.outdated() {
		s.foreignMoves++ // a reviewer has changed or ended a request
	}
	p.State, p.changesSeen, p.routed = next, p.changesAtStart, s.newestAtStart
	if !p.outdated() {
		p.saves = nil
	}
	if !next.Again.IsZero() && next.Again.Before(s.nextPoll) { // it has passed already if the Look was slow
		s.nextPoll = next.Again
	}
	return s
}

// lookDue reports whether a Sync must come before a batch, which may be empty. A merge or a close changes where edits go.
func (s State) lookDue(batch []Write) bool {
	if s.proposing == nil {
		return false
	}
	return s.proposing.outdated() || len(batch) > 0 && slices.ContainsFunc(s.writes, func(w *pending) bool {
		return w.ID == batch[0].ID && w.number > s.covered
	})
}

// takeSaves gives the message of each save that has just ended to the next Look.
func (s State) takeSaves() {
	for _, v := range s.saves {
		if s.proposing == nil || v.told || !v.mayBeProposed() {
			continue
		}
		v.told = true
		s.proposing.changes++
		if v.Undo == nil && v.Message != "" {
			s.proposing.saves = append(s.proposing.saves, pullrequest.Save{Write: v.ID, Author: loggedUser(v.Author), Message: s.framed(v.Save)})
		}
	}
}

// framed returns the message of a save as a commit of its request's objects would have it.
func (s State) framed(v Save) string {
	w := Write{Message: v.Message}
	if t, ok := s.targets[v.Target]; ok {
		w.Style, w.Folder = t.settings.Style, t.settings.Folder
	}
	var plan writeback.Result
	for _, o := range cmp.Or(s.proposing.OfSave(v.ID, loggedUser(v.Author)), &pullrequest.Request{}).Edited {
		id := object.Referred(o.Object)
		plan.Written = append(plan.Written, id)
		switch o.Action {
		case v1alpha1.EditCreate:
			plan.Created = append(plan.Created, id)
		case v1alpha1.EditDelete:
			plan.Removed = append(plan.Removed, id)
		case v1alpha1.EditUpdate:
		}
	}
	return messageText(w, w.Style.author(v.Author), plan)
}

// mayBeProposed reports whether a save has ended well, so that the request may have its edits.
func (v *saving) mayBeProposed() bool {
	return v.Result == v1alpha1.ReasonCommitted || v.Result == v1alpha1.ReasonAlreadyPresent || v.Result == v1alpha1.ReasonNoWindow
}

// addProposal adds the requests to a Snapshot. Until they are read again, their newest edits count as in hand.
func (s State) addProposal(out *Snapshot) {
	p := s.proposing
	if p == nil {
		return
	}
	out.Proposal = new(p.State)
	out.TipOurs = false
	out.Outdated = p.outdated()
	for name, t := range out.Targets {
		if p.outdated() {
			out.Busy, t.Busy, t.StuckSince = true, true, time.Time{}
			out.StuckSince = time.Time{}
		}
		out.Targets[name] = t
	}
	for id, v := range s.saves {
		request := p.OfSave(id, loggedUser(v.Author))
		switch saved := v.Saved; {
		case !v.mayBeProposed():
		case p.outdated():
			out.Saves[id] = Saved{Phase: v1alpha1.ReasonWaitingForPush}
		case request != nil:
			saved.PullRequest = &request.PullRequest
			out.Saves[id] = saved
		}
	}
}

// Head returns a commit with all edits that are pushed. It is Tip, unless edits are in review.
func (s Snapshot) Head() string {
	if s.Proposal == nil {
		return s.Tip
	}
	return s.Proposal.Head
}
