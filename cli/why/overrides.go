package why

import (
	"fmt"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// addOverrides names the live changes of the object's Kustomization or Application. Most of them set an image or the replicas, so a
// workload is not known to have what Git says. Other objects only get a note.
func (q Question) addOverrides(m Mirror, f *Finding) {
	p := m.Target.Status.Protection
	if p == nil || len(p.Overrides) == 0 {
		return
	}
	reason := Reason{
		Code:    Code(writeback.Overridden),
		Message: fmt.Sprintf("a push may have no effect on it, because a user has changed %s of its app in the cluster", strings.Join(p.Overrides, ", ")),
		Remedy:  "take that change back, or make it in the manifest of the Kustomization or Application",
	}
	if f.State == editstate.Mirrored && binding.IsWorkload(q.Object.Kind) {
		f.State, f.Reason = editstate.Unknown, &reason
		return
	}
	f.Notes = append(f.Notes, reason)
}
