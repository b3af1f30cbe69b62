package warning

import (
	"cmp"
	"slices"

	"github.com/holdfast-gitops/holdfast/internal/keep"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/text"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

const nextImage = "the next image"

// stay is what a warning says of an edit that stays.
type stay struct {
	length      string // such as "for 72h"
	end         string // what ends it sooner, such as "the next image"
	isRuledOut  bool   // the edit is refused for more than a missing place
	isUncertain bool   // a check that takes too long may find that the edit cannot stay
}

// adviseRefused returns the advice for an edit that will be refused. applier is its name if the user can see that, or "".
func (t Target) adviseRefused(v writeback.Verdict, in writeback.Intent, applier string) advice {
	noCommit := notInGit
	if v.ImageBot == writeback.FluxAutomation { // there is no time to read whether it is suspended
		noCommit = probablyNotInGit
	}
	refused := noCommit(editOrDeletion(in.Gone), causeOf(v, in, applier))
	if in.Create || v.Code == writeback.NoDocument { // no apply writes the object
		return refused
	}
	promised := t.usualStay(in)
	promised.isRuledOut, promised.isUncertain = !v.LacksOnlyPlace, v.MayNotStay
	if v.ImageBot != "" || len(v.SetByApplier) > 0 {
		promised.end = nextImage
	}
	return t.withStay(refused, in, promised)
}

// usualStay returns the stay of an edit that lacks only a place in Git.
//
// These words are only parts of warnings.
func (t Target) usualStay(in writeback.Intent) stay {
	usual := stay{length: "for " + text.Duration(t.RefusedEditsStay), end: "Git has another value"}
	if slices.ContainsFunc(in.Changes, func(c object.Change) bool { return keep.DebuggedImage(c) != nil }) {
		usual.end = "Git has another value or image"
	}
	if _, isGenerated := render.Stem(in.Object.Name); isGenerated { // the generator then replaces the object
		usual.end = "Git changes any of its keys"
	}
	return usual
}

// withStay adds to the advice for an edit without a commit how long the edit lasts.
//
// # Your edit will be refused
//
// It may not be known yet whether the edit stays, as in a connected cluster.
func (t Target) withStay(a advice, in writeback.Intent, promised stay) advice {
	return a.then(cmp.Or(t.lasting(in, promised), "holdfast why shows whether it stays live"))
}

// lasting returns the sentence on how long an edit without a commit lasts, or "" if that is not known yet.
//
// # Your edit will be refused
//
// If the edit lacks only a place in Git, the warning also says how long it stays, or why it does not. See docs/guides/staying.md.
func (t Target) lasting(in writeback.Intent, promised stay) string {
	switch never := keep.WhyNeverStays(in.Object, object.ByKeys(in.Whole, in.Changes)); {
	case promised.isRuledOut, t.WhyNoEditStays() != "", in.Gone, in.Made, in.Create, render.IsSecret(in.Object):
		return canBeUndone
	case never != "":
		return canBeUndone + ", because " + never
	case promised.isUncertain, !t.PromisesStay(in.Object.Reference()), !t.HasRoomToStay(in):
		return ""
	}
	return "It stays live " + promised.length + ", or until " + promised.end
}
