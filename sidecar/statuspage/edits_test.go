package statuspage

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestOnlyTheNewestRefusalHasItsReasonAndAnUndo(t *testing.T) {
	settings := v1alpha1.ObjectReference{Kind: "ConfigMap", Namespace: "team", Name: "settings"}
	after := func(minutes time.Duration) metav1.Time { return metav1.NewTime(noon.Add(minutes * time.Minute)) }
	var stays v1alpha1.UndeployedObject
	stays.ObjectReference = settings
	stays.Staying = []v1alpha1.StayingEdit{{Author: "alice", Until: after(60)}, {Author: "alice", Until: after(61)}}
	for _, row := range []struct {
		rule        string
		committedAt metav1.Time
		hasUndo     bool
	}{
		{"the refused edit is the newest", after(0), true},
		{"an undo would take back a newer commit", after(2), false},
	} {
		mirrored := gitTarget(v1alpha1.GitTargetStatus{
			Refused: []v1alpha1.RefusedEdit{{Object: "ConfigMap team/settings", Author: "alice", Reason: "a password", At: after(1), StaysUntil: new(after(61))}},
			EditTrail: v1alpha1.EditTrail{
				Undeployed: []v1alpha1.UndeployedObject{stays},
				Committed:  []v1alpha1.CommittedEdit{{Object: settings, Author: "bob", At: row.committedAt}},
			},
		})
		var reasons, undos int
		for _, e := range editsOf(Build(noon, listed(trigger("team", "app")), Leadership{}, nil, mirrored).Appliers[0]) {
			if strings.Contains(e.Note, "a password") {
				reasons++
			}
			if e.Offer != nil {
				undos++
			}
		}
		if reasons != 1 || (undos == 1) != row.hasUndo || undos > 1 {
			t.Errorf("%s: %d rows have the reason, and %d offer an undo", row.rule, reasons, undos)
		}
	}
}
