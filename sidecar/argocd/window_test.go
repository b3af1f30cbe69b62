package argocd

import (
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

func windows(t *testing.T, list string) change {
	t.Helper()
	project := &argocd.AppProject{}
	if err := yaml.Unmarshal([]byte("["+list+"]"), &project.Spec.SyncWindows); err != nil {
		t.Fatal(err)
	}
	return func(s *Seen) { s.Project = project }
}

// The clock of the tests is at 10:00 UTC.
const (
	morning = `schedule: "0 9 * * *", duration: 2h, `
	evening = `schedule: "0 18 * * *", duration: 2h, `
	freeze  = `{kind: deny, ` + morning + `applications: ["w*"], manualSync: true}`
)

func TestSyncWindows(t *testing.T) {
	for _, row := range []struct {
		rule, windows string
		blocked       bool
	}{
		{"a deny window blocks, also with manualSync", freeze, true},
		{"not at another time", `{kind: deny, ` + evening + `applications: [web]}`, false},
		{"the time zone counts", `{kind: deny, ` + evening + `timeZone: Asia/Tokyo, applications: [web]}`, true},
		{"one list that matches is enough", `{kind: deny, ` + morning + `applications: [db], clusters: ["https:*"]}`, true},
		{"with andOperator all must match", `{kind: deny, ` + morning + `andOperator: true, applications: [web], namespaces: [db]}`, false},
		{"a window without lists selects nothing", `{kind: deny, ` + morning + `andOperator: true}`, false},
		{"an allow window blocks all other times", `{kind: allow, ` + evening + `namespaces: ["*"]}`, true},
		{"one active allow window is enough", `{kind: allow, ` + morning + `applications: [web]}, {kind: allow, ` + evening + `applications: [web]}`, false},
		{"deny wins over allow", `{kind: allow, ` + morning + `applications: [web]}, ` + freeze, true},
		{"a wrong schedule is left to Argo CD", `{kind: allow, schedule: daily, applications: [web]}`, false},
	} {
		t.Run(row.rule, func(t *testing.T) {
			if st := Decide(seen(held, asked, windows(t, row.windows))).Status; (st.Operation == nil) != row.blocked {
				t.Errorf("the status is %+v", st)
			}
		})
	}
}

func TestATriggerSaysWhenAWindowHasEnded(t *testing.T) {
	blocked := says(t, seen(held, asked, windows(t, freeze)))
	for after, want := range map[time.Duration]v1alpha1.Reason{time.Minute: v1alpha1.ReasonBlockedByWindow, time.Hour: v1alpha1.ReasonAutomatedSyncOff} {
		s := seen(blocked, windows(t, freeze), later(after))
		act := Decide(s)
		got := status.Get(act.Status.Conditions, v1alpha1.ConditionHeld).Reason
		if !NeedsProject(s) || got != string(want) || (act.Recheck > 0) != (want == v1alpha1.ReasonBlockedByWindow) {
			t.Errorf("after %s Held is %s, and is checked again in %s", after, got, act.Recheck)
		}
	}
	if NeedsProject(seen(held)) {
		t.Error("a trigger at rest reads the project")
	}
}
