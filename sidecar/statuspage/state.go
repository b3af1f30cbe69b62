package statuspage

import "github.com/holdfast-gitops/holdfast/internal/status/appstate"

// add counts a.
func (c *Counts) add(a Applier) {
	switch a.State {
	case appstate.Held:
		c.Held++
	case appstate.Applying:
		c.Applying++
	case appstate.Suspending, appstate.Releasing:
		c.Moving++
	case appstate.NotHeld, appstate.Unknown, stateWatched:
		c.NotHeld++
	}
	if a.NeedsAttention {
		c.NeedAttention++
	}
	if a.isPaused() {
		c.Paused++
	}
}

// isPaused reports whether a user has stopped the deploys of a.
func (a Applier) isPaused() bool { return a.app.Pause == appstate.Paused }

// These states are only on the page. In the document, such an applier is Held.
const (
	statePaused appstate.State = "Paused"
	stateManual appstate.State = "Manual"
)

// badge returns the state that the page shows for a.
func badge(a Applier) appstate.State {
	switch {
	case a.State != appstate.Held:
		return a.State
	case a.isPaused():
		return statePaused
	case a.ManualSync:
		return stateManual
	}
	return appstate.Held
}
