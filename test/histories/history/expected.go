package history

import "slices"

// Fault is a fault of Holdfast that is known, and not mended yet.
type Fault struct {
	Name    string
	Example string // a history that shows it
	// explains reports whether the fault can cause a violation in a history.
	explains func(History, Violation) bool
}

// Expected are the faults that fail no run. The list may only shrink: a run fails if an example does not show its fault.
var Expected = []Fault{
	{
		Name:    "a take-back leaves what the edit added",
		Example: "flux plain review calm: add-key alice put, close",
		explains: func(h History, v Violation) bool {
			return v.Breach == LeftOver && h.Has(AddKey, AddEnv, Create) && h.Has(Revert, Close)
		},
	},
	{
		Name:    "each apply fails after a replaced field is taken back",
		Example: "flux plain review calm: replace-env alice put, close",
		explains: func(h History, v Violation) bool {
			return slices.Contains([]Breach{ApplyFails, PushStuck}, v.Breach) && h.Has(ReplaceEnv) && h.Has(Revert, Close, Undo)
		},
	},
	{
		Name:    "a restart of gitmirror loses authors and some edits",
		Example: "flux plain direct calm: stop-gitmirror, scale alice kubectl",
		explains: func(h History, v Violation) bool {
			return slices.Contains([]Breach{WrongAuthor, Lost, Undone}, v.Breach) && h.Has(StopGitmirror, KillGitmirror)
		},
	},
}

// Explain returns the name of the first expected fault that can cause a violation, or "".
func Explain(h History, v Violation) string {
	for _, fault := range Expected {
		if fault.explains(h, v) {
			return fault.Name
		}
	}
	return ""
}
