package binding

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

var noon = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func hashOf(letter string) string { return strings.Repeat(letter, 40) }

// settled returns the trigger app, whose request for commit a has succeeded.
func settled(uid string) *v1alpha1.FluxTrigger {
	t := trigger()
	t.UID = types.UID(uid)
	t.Status.Request = &v1alpha1.ApplyRequest{ID: "r1", Commit: hashOf("a")}
	t.Status.LastHandledRequest = &v1alpha1.HandledRequest{ID: "r1", Outcome: v1alpha1.OutcomeSucceeded}
	return t
}

// skipping returns an entry in which a trigger skips a commit of main, some seconds after noon.
func skipping(t v1alpha1.Trigger, commit string, seconds int) v1alpha1.Skip {
	at := metav1.NewTime(noon.Add(time.Duration(seconds) * time.Second))
	return SkipOf(SkipKey(t), "main", &v1alpha1.ApplyRequest{Commit: hashOf(commit), EditedSince: hashOf("a"), Reason: v1alpha1.ApplyForeignCommit, RequestedAt: at})
}

func TestWhichCommitATriggerIsCurrentAt(t *testing.T) {
	type trigger = v1alpha1.FluxTrigger
	for _, row := range []struct {
		rule   string
		change func(*trigger, *Candidate)
		want   string
	}{
		{"a listed trigger skips the commit", func(*trigger, *Candidate) {}, "b"},
		{"a lost list skips nothing", func(_ *trigger, c *Candidate) { c.Provider.Status.Skips = nil }, "a"},
		{"a deleted GitProvider skips nothing", func(_ *trigger, c *Candidate) { c.Provider = nil }, "a"},
		{"a list that arrives after a newer request says nothing", func(t *trigger, _ *Candidate) { t.Status.Request.ID, t.Status.LastHandledRequest.ID = "r2", "r2" }, "a"},
		{"a new trigger of the same name is not listed", func(t *trigger, _ *Candidate) { t.UID = "new" }, "a"},
		{"a request that waits is not hidden", func(t *trigger, _ *Candidate) { t.Status.LastHandledRequest.ID = "r0" }, "a"},
		{"a failure is not hidden", func(t *trigger, _ *Candidate) { t.Status.LastHandledRequest.Outcome = v1alpha1.OutcomeFailed }, "a"},
		{"a request that keeps fields is not hidden", func(t *trigger, _ *Candidate) { t.Status.Request.Keep = make([]v1alpha1.ObjectReference, 1) }, "a"},
		{"a trigger with a gate follows no list", func(t *trigger, _ *Candidate) { t.Status.Gate = &v1alpha1.GateStatus{} }, "a"},
		{"the list of another branch does not count", func(_ *trigger, c *Candidate) { c.Target.Spec.Branch = "dev" }, "a"},
		{"the GitProvider of another namespace has no say", func(_ *trigger, c *Candidate) { c.Target.Namespace = "tenant" }, "a"},
		{"the GitProvider of another trigger has no say", func(_ *trigger, c *Candidate) { c.Target.Spec.ApplyTriggerRef.Name = "other" }, "a"},
		{"the newest of two entries counts", func(t *trigger, c *Candidate) {
			c.Provider.Status.Skips = []v1alpha1.Skip{skipping(t, "b", 0), skipping(t, "d", 2), skipping(t, "c", 1)}
		}, "d"},
	} {
		t.Run(row.rule, func(t *testing.T) {
			app, candidate := settled("uid"), target("web")
			candidate.Provider.Status.Skips = []v1alpha1.Skip{skipping(app, "b", 0)}
			row.change(app, &candidate)
			stored := app.Status.LastHandledRequest

			joined := JoinSkips(app, SkipsFor(app, []Candidate{candidate}))

			request, answer := app.Status.Request, app.Status.LastHandledRequest
			if request.Commit != hashOf(row.want) {
				t.Errorf("the request is for %s, want %s", request.Commit, row.want)
			}
			isCurrent := request.NoRun && request.EditedSince == hashOf("a") && answer.ID == request.ID && answer.Outcome == v1alpha1.OutcomeCurrent
			if isCurrent != (row.want != "a") {
				t.Errorf("request %+v has the answer %+v", request, answer)
			}
			if got := joined.WithStoredAnswer(app.Status).LastHandledRequest; got != stored {
				t.Errorf("the holder would store the answer %+v", got)
			}
		})
	}
}

func TestANewAnswerIsStoredAfterASkip(t *testing.T) {
	app := settled("uid")
	joined := JoinSkips(app, []v1alpha1.Skip{skipping(app, "b", 0)})
	app.Status.LastHandledRequest = &v1alpha1.HandledRequest{ID: "r0", Outcome: v1alpha1.OutcomeRejected}
	if got := joined.WithStoredAnswer(app.Status).LastHandledRequest; got.ID != "r0" {
		t.Errorf("the holder would store the answer %+v", got)
	}
}

func TestWhatTheListOfSkipsHasAfterAPush(t *testing.T) {
	type skips = []v1alpha1.Skip
	web, db, deleted := settled("web"), settled("db"), settled("deleted")
	for _, row := range []struct {
		rule          string
		listed, added skips
		want          string
	}{
		{"triggers that skip the same commit share an entry", nil, skips{skipping(web, "b", 0), skipping(db, "b", 0)}, "b: web db"},
		{"each trigger keeps the time of its decision", nil, skips{skipping(web, "b", 0), skipping(db, "b", 1)}, "b: web; b: db"},
		{"a newer commit replaces the older one", skips{skipping(web, "b", 0)}, skips{skipping(web, "c", 0)}, "c: web"},
		{"a trigger stays at its commit until it skips another", skips{skipping(db, "b", 0)}, skips{skipping(web, "c", 0)}, "b: db; c: web"},
		{"a deleted trigger leaves the list", skips{skipping(deleted, "b", 0)}, skips{skipping(web, "c", 0)}, "c: web"},
		{"a deleted trigger does not enter the list", nil, skips{skipping(deleted, "b", 0)}, ""},
	} {
		t.Run(row.rule, func(t *testing.T) {
			names := map[string]string{SkipKey(web): "web", SkipKey(db): "db"}
			var entries []string
			for _, skip := range MergeSkips(row.listed, row.added, []v1alpha1.Trigger{web, db}) {
				entry := skip.Commit[:1] + ":"
				for _, listed := range skip.Triggers {
					entry += " " + names[keyIn(listed)]
				}
				entries = append(entries, entry)
			}
			if diff := cmp.Diff(row.want, strings.Join(entries, "; ")); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

func TestTheListOfSkipsIsBounded(t *testing.T) {
	for _, row := range []struct {
		rule                 string
		apps, branches       int
		wantApps, wantWithin int
	}{
		{"500 apps of one branch take 32 kB", 500, 1, 500, 32_000},
		{"500 apps of 50 branches take 40 kB", 500, 50, 500, 40_000},
		{"apps beyond the bound are left out", 2500, 1, v1alpha1.MaxSkippedTriggers, 125_000},
		{"branches beyond the bound are left out", 500, 250, 2 * v1alpha1.MaxSkips, 55_000},
	} {
		t.Run(row.rule, func(t *testing.T) {
			var triggers []v1alpha1.Trigger
			var added []v1alpha1.Skip
			for i := range row.apps {
				app := settled(fmt.Sprint(i))
				skip := skipping(app, "b", 0)
				skip.Branch = fmt.Sprint("branch-", i%row.branches)
				triggers, added = append(triggers, app), append(added, skip)
			}
			list, apps := MergeSkips(nil, added, triggers), 0
			for _, skip := range list {
				apps += len(skip.Triggers)
			}
			stored, err := json.Marshal(list)
			if err != nil || apps != row.wantApps || len(stored) > row.wantWithin {
				t.Errorf("%d apps take %d bytes (%v), want %d apps within %d", apps, len(stored), err, row.wantApps, row.wantWithin)
			}
		})
	}
}
