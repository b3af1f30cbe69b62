package mirror

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
)

// confirm submits the refused deletions of a target again when a user has confirmed their number. It leaves out objects that exist again.
// Only a change of the annotation confirms, so each value is used up at once.
func (m *Mirror) confirm(name types.NamespacedName) {
	m.mu.Lock()
	r := m.targets[name]
	if r == nil || r.target.Load().Confirmed == r.confirmed {
		m.mu.Unlock()
		return
	}
	r.confirmed = r.target.Load().Confirmed
	live, _ := r.liveObjects()
	m.mu.Unlock()
	held := slices.DeleteFunc(slices.Clone(r.worker.Snapshot().Targets[name].Refused), func(refused branch.Refused) bool {
		return !refused.Gone || !strings.Contains(refused.Reason, v1alpha1.ConfirmDeletionsAnnotation) || live[refused.Object] != nil
	})
	number, _, _ := strings.Cut(r.confirmed, "-")
	n, _ := strconv.Atoi(number)
	if n < len(held) {
		if r.confirmed != "" {
			m.opts.Refused(r.ctx, name, Refusal{Reason: v1alpha1.ReasonEditRefused, Message: fmt.Sprintf(
				"%d deletions wait, and %s confirms only %d; no document is removed", len(held), v1alpha1.ConfirmDeletionsAnnotation, n)})
		}
		return
	}
	if n > len(held) { // objects may have come back since the user read the number
		m.opts.Refused(r.ctx, name, Refusal{Reason: v1alpha1.ReasonEditRefused, Message: fmt.Sprintf(
			"%s confirms %d deletions, and only %d wait; no other document is removed, now or later", v1alpha1.ConfirmDeletionsAnnotation, n, len(held))})
	}
	for _, refused := range held {
		now := time.Now()
		err := r.worker.Submit(r.ctx, branch.Edit{Target: name, Author: refused.Author, Intent: refused.Intent, At: now.UTC(), Seen: now, Confirmed: true})
		if err != nil {
			m.opts.Log.Error(err, "deletion not accepted by the branch worker", "target", name, "object", refused.Object.String())
		}
	}
}
