package pullrequest

import (
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// maxOtherObjects bounds the objects that a status lists for each request but the oldest.
const maxOtherObjects = 50

// State is the result of a Look. Its readers share it, and must not change it.
type State struct {
	Tip  string // of the protected branch; "" before the first Look
	Head string // a commit with what the applier reads of Tip, and with the open requests; it may be local

	Open    []Request // oldest first; an object is in one at most
	Ended   []Ended   // the newest, in the order of their ends
	EndedAt time.Time // when this process last ended a request with edits that Tip lacks; may be zero

	Arrivals []Arrival // the newest, oldest first
	Unproven []string  // branches with the name of a review branch, and no commit of gitmirror

	Number int    // the highest that a review branch has had
	Next   string // the branch of the next request

	Again time.Time // when the next Look is due at the latest; may be zero
}

// Request is an open request.
type Request struct {
	v1alpha1.PullRequest
	Edited   []Object // all, and not only those that a status takes
	Commits  []Commit // oldest first, with those that a person has dropped from the branch
	Personal bool     // a person has changed the branch
	Approved bool     // as the host said when an edit was last about to join
	Failure  string   // why it cannot be opened, read or updated now

	// Its next edit is a commit on Head, which has what the applier reads of the tip. The push moves Branch from Remote.
	Head, Remote string
	Conflict     error // why it takes no edit until a person acts; may be nil
	Queued       bool  // a merge queue has locked the branch
}

// Ended is a request that is over. Unless this process has ended it, only its status is known.
type Ended struct {
	v1alpha1.PullRequest
	Lost      []Object // the objects with edits that the protected branch lacked at the end
	Carried   []Commit // those that came too late
	CarriedTo string   // the branch that has their copies
}

// Stored returns what a status says about the requests.
func Stored(st v1alpha1.GitTargetStatus) State {
	s := State{Number: int(st.LastReviewNumber)}
	for _, r := range st.OpenPullRequests() {
		s.Open = append(s.Open, Request{PullRequest: r, Edited: Named(r.Objects)})
	}
	if st.LastPullRequest != nil {
		s.Ended = []Ended{{PullRequest: *st.LastPullRequest}}
	}
	return s
}

// Store writes the requests into a status.
func (s State) Store(st *v1alpha1.GitTargetStatus) {
	st.PullRequest, st.OtherPullRequests = nil, nil
	st.LastPullRequest, st.LastReviewNumber = s.Last(), int32(s.Number)
	for i, r := range s.Open {
		if i == 0 {
			st.PullRequest = &r.PullRequest
			continue
		}
		r.Objects = r.Objects[:min(len(r.Objects), maxOtherObjects)]
		st.OtherPullRequests = append(st.OtherPullRequests, r.PullRequest)
	}
}

// Last returns the newest request that has ended, or nil.
func (s State) Last() *v1alpha1.PullRequest {
	if len(s.Ended) == 0 {
		return nil
	}
	return &s.Ended[len(s.Ended)-1].PullRequest
}

// Objects returns all objects in review.
func (s State) Objects() (all []Object) {
	for _, r := range s.Open {
		all = append(all, r.Edited...)
	}
	return all
}

// Has reports whether an object is in review.
func (s State) Has(ref v1alpha1.ObjectReference) bool { return s.With(ref) != nil }

// With returns the open request that has an object, or nil.
func (s State) With(ref v1alpha1.ObjectReference) *Request {
	return s.newest(func(r Request) bool { return r.Has(ref) })
}

// On returns the open request of a branch, or nil.
func (s State) On(branch string) *Request {
	return s.newest(func(r Request) bool { return r.Branch == branch })
}

// EndOf returns the request of a branch if it is known to have ended, and else nil.
func (s State) EndOf(branch string) *Ended {
	for i := range s.Ended {
		if s.Ended[i].Branch == branch {
			return &s.Ended[i]
		}
	}
	return nil
}

// Failing returns an open request with a Failure, or nil.
func (s State) Failing() *Request {
	return s.newest(func(r Request) bool { return r.Failure != "" })
}

func (s State) newest(fits func(Request) bool) *Request {
	for i, r := range slices.Backward(s.Open) {
		if fits(r) {
			return &s.Open[i]
		}
	}
	return nil
}

// Has reports whether the request has edits of an object.
func (r Request) Has(ref v1alpha1.ObjectReference) bool {
	return slices.ContainsFunc(r.Edited, func(o Object) bool { return render.SameObject(o.Object, ref) })
}

// Blocked reports whether the request takes no edit now.
func (r Request) Blocked() bool { return r.Conflict != nil || r.Queued }
