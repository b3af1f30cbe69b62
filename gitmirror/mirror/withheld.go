package mirror

import (
	"slices"

	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/gitmirror/capture"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// A new object with a secret gets no file. The next start finds the object again, but may not know the value any more.
// So the GitTarget's status keeps the names of such objects.

// withheldObjects returns those names, sorted. blind reports whether some live objects are not known. The caller must
// hold the mirror's lock.
func (r *running) withheldObjects(refused []branch.Refused, blind bool) []string {
	names := slices.Clone(r.withheldBefore)
	for _, edit := range refused {
		if edit.Withheld {
			names = append(names, edit.Object.String())
		}
	}
	if len(names) > 0 && !blind && len(r.subs) > 0 {
		unplaced := map[string]bool{}
		for _, sub := range r.subs {
			for _, obj := range sub.Objects() {
				unplaced[capture.IdentityOf(obj).String()] = !capture.PlacedByFlux(obj)
			}
		}
		names = slices.DeleteFunc(names, func(name string) bool { return !unplaced[name] })
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// wasWithheld reports whether the object of an intent was withheld before the start. One that is made anew is not.
func (r *running) wasWithheld(in writeback.Intent) bool {
	r.mirror.mu.Lock()
	defer r.mirror.mu.Unlock()
	i := slices.Index(r.withheldBefore, in.Object.String())
	if i >= 0 && in.Made {
		r.withheldBefore = slices.Delete(r.withheldBefore, i, i+1)
	}
	return i >= 0 && !in.Made
}
