package target

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/capture/fact"
	"github.com/holdfast-gitops/holdfast/internal/holdback"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/text"
)

// After holdfast debug, the edits of its user get a doubt, for which internal/holdback holds them back. The ledger has the sessions.

// Debug is the wish of a user to begin or end a session, or to see it.
type Debug struct {
	v1alpha1.DebugRequest
	By      *fact.Fact // the proof of the user
	At      time.Time  // when the request was created
	Patient bool       // the request can still wait for edits that are on their way
}

// DebugAsked carries out a Debug. It is safe to repeat. Effects.NotDebugging answers it.
type DebugAsked struct {
	Debug
	World World
}

func (e DebugAsked) fold(s *State) {
	user, begins, before := e.By.Username, e.Duration != nil, s.Ledger.Debugging()
	isSettling := s.inFlight > 0 || !begins && s.Ledger.HasUnplannedDebugEdits()
	switch {
	case s.blind(e.World), len(s.spec.Resources) == 0, isSettling && e.Patient:
		s.out.NotDebugging = ErrEditsUnsettled
	case !s.spec.WatchesNamespace(e.Namespace):
		s.out.NotDebugging = fmt.Errorf("it does not mirror the namespace %s; check -n", e.Namespace)
	case begins && !s.spec.Triggered:
		s.out.NotDebugging = errors.New("it has no trigger, so it commits each edit, and no apply would undo yours; hold the app with holdfast adopt")
	case begins && s.editors.Excludes(e.By) != "":
		s.out.NotDebugging = fmt.Errorf("%s is no editor of this app, so its changes neither stay nor get a commit; see spec.editors of the GitTarget", user)
	case begins:
		s.out.NotDebugging = s.Ledger.BeginDebugging(user, e.Namespace, e.At.Add(min(e.Duration.Duration, v1alpha1.MaxDebugTime)), s.now)
	case e.End:
		s.Ledger.EndDebugging(user, e.Namespace, s.now)
	}
	if s.out.NotDebugging == nil {
		s.followStays(e.World)
		s.out.News = !reflect.DeepEqual(before, s.Ledger.Debugging()) // news wake the request, which asks again
	}
}

// withDebugDoubt returns an edit with Doubts.Debugging. seen is when the watch or the comparison has brought it.
func (s *State) withDebugDoubt(edit capture.Edit, seen time.Time) capture.Edit {
	sessions, records := s.Ledger.Debugging(), ledger.Copies(s.Ledger.Of(edit.Intent.Object))
	doubt := sessions.Doubt(edit.Intent, edit.Username, seen, records)
	if doubt != holdback.ByDebugger { // a watch may replay an edit after the end of its session
		doubt = sessions.Doubt(edit.Intent, edit.Username, cmp.Or(edit.Made, seen), records)
	}
	edit.Intent.Doubts.Debugging = doubt
	return edit
}

// isDebuggedAlready reports whether a found change is an edit of a session that an earlier process has held back. by may be nil.
func (s *State) isDebuggedAlready(f Found, c object.Change, by *fact.Fact) bool {
	isOfOtherUser := by != nil && s.Ledger.Debugging().Doubt(f.Intent, by.Username, by.At, nil) != holdback.ByDebugger
	return !isOfOtherUser && s.Ledger.HasDebuggedValue(f.Intent.Object, c.Path, f.Object)
}

// followDebugging ends the sessions that are over, and tells the users of that.
func (s *State) followDebugging(w World) {
	if len(s.Ledger.Debugging()) == 0 {
		return
	}
	due := s.now.Add(time.Second)
	if !s.blind(w) && !s.Resuming() && len(s.spec.Resources) > 0 {
		var ended ledger.DebugSessions
		ended, due = s.Ledger.FollowDebugging(s.LiveRefusals(w), w.Lookup(), s.now)
		for _, session := range ended {
			s.tell(debuggingEnded(session))
		}
	}
	if !due.IsZero() && (s.sampled.staysDueAt.IsZero() || due.Before(s.sampled.staysDueAt)) {
		s.sampled.staysDueAt = due
	}
}

func debuggingEnded(session v1alpha1.DebugSession) Notice {
	const named = 10
	var undone, created, changed []object.Identity
	for _, o := range session.Objects {
		switch id := object.Referred(o.ObjectReference); {
		case o.Created:
			created = append(created, id)
		case o.LacksFile:
			changed = append(changed, id)
		default:
			undone = append(undone, id)
		}
	}
	var fates []string
	if len(undone) > 0 {
		fates = append(fates, "an apply undoes the edits of "+text.ListFirst(undone, named))
	}
	if len(created) > 0 {
		fates = append(fates, "these new objects stay until you delete them: "+text.ListFirst(created, named))
	}
	if len(changed) > 0 {
		fates = append(fates, "the edits of these objects stay, because Git lacks them: "+text.ListFirst(changed, named))
	}
	message := fmt.Sprintf("%s has stopped debugging in %s", session.User, session.Namespace)
	if len(fates) > 0 {
		message += ". Now " + strings.Join(fates, "; ")
	}
	return notice(object.Identity{}, v1alpha1.ReasonDebuggingEnded, "%s", message)
}
