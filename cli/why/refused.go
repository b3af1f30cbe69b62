package why

import (
	"cmp"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/holdback"
	"github.com/holdfast-gitops/holdfast/internal/keep"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
)

// Stay is a refused edit that applies keep for a time.
type Stay struct {
	Fields []string    `json:"fields"`
	Author string      `json:"author,omitempty"`
	Until  metav1.Time `json:"until"`
}

// showRefusal adds the details of a refusal to a finding that has its reason.
func (f *Finding) showRefusal(r editstate.Refusal) {
	entry := r.Entry
	f.File = cmp.Or(f.File, entry.File)
	f.StaysUntil, f.StaysInPart, f.Dismissed = entry.StaysUntil, r.InPart, entry.Dismissed
	f.Force, f.Next = r.Force, r.Next.String()
	for _, edit := range r.Stays {
		f.Stays = append(f.Stays, Stay{Fields: object.PathsOf(keep.FieldsOf(edit)).Names(), Author: edit.Author, Until: edit.Until})
	}
	switch {
	case !r.NeedsUser():
		f.Reason.Remedy = r.Remedy
	case f.Reason.Remedy == "": // the reason of a held-back edit has its remedy
		f.Reason.Remedy = editstate.Staying.Remedy
	}
}

// ofRefusals are the reasons of the Events that are true only while a refused edit is the newest of its object.
var ofRefusals = []v1alpha1.Reason{v1alpha1.ReasonEditRefused, v1alpha1.ReasonStayEndsSoon}

// dropEndedRefusals removes the Events about refusals, if the object has none and has not lost one.
func (f *Finding) dropEndedRefusals() {
	if f.State != editstate.Refused && f.State != editstate.WasReset && f.State != editstate.NotMirrored {
		f.Events = slices.DeleteFunc(f.Events, func(e Event) bool { return slices.Contains(ofRefusals, e.Reason) })
	}
}

// strayReason says why an object that Git lacks gets no file under a trigger, and how it gets one.
func (q Question) strayReason(t *v1alpha1.GitTarget) *Reason {
	reason := Code(holdback.Stray).because("Git lacks it, and it gets no file, because " + holdback.StrayCause)
	reason.Remedy += "; or commit it as it is with: " + q.editsOf(t).Commands.Force(q.Object, nil)
	return reason
}
