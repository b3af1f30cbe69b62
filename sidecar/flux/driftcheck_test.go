package flux

import (
	"errors"
	"testing"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

var webDeployment = v1alpha1.InventoryObject{ObjectReference: v1alpha1.ObjectReference{Group: "apps", Kind: "Deployment", Namespace: "team", Name: "web"}, Version: "v1"}

// correctedJustNow is an app with an interval of an hour, whose correction of drift has just succeeded. The holder remembers no check.
func correctedJustNow(s *Seen) {
	s.Trigger.Spec.DriftCorrection, s.Controller.HandsOver = v1alpha1.DriftCorrectionEnabled, true
	s.Kustomization.Spec.Interval.Duration = time.Hour
	s.Kustomization.Spec.DependsOn = []kustomizev1.DependencyReference{{Name: "db"}}
	s.Kustomization.Status.Inventory = &kustomizev1.ResourceInventory{Entries: []kustomizev1.ResourceRef{{ID: "team_web_apps_Deployment", Version: "v1"}}}
	all(held, finished(v1alpha1.OperationSucceeded), request("r0", c1))(s)
	last := s.Trigger.Status.Operation
	last.Reason, last.SelfContained, last.AppliedRevision = v1alpha1.ApplyDrift, true, rev(c1)
	last.SpecDigest, last.FinishedAt = SpecDigest(s.Kustomization), new(status.Moment(s.Now))
	s.Drift = &DriftMemory{Since: s.Now}
}

// finding is what one check reads.
type finding struct {
	Surroundings
	objects map[v1alpha1.InventoryObject]Fingerprint
	err     error
}

// checked ends a check. It finds a healthy app, unless changes say otherwise.
func checked(changes ...func(*finding)) edit {
	return func(s *Seen) {
		db := &kustomizev1.Kustomization{Status: kustomizev1.KustomizationStatus{Conditions: []metav1.Condition{{Type: "Ready", Status: "True"}}}}
		f := finding{
			Surroundings: Surroundings{Targets: []v1alpha1.GitTargetStatus{{}}, Dependencies: []*kustomizev1.Kustomization{db}},
			objects:      map[v1alpha1.InventoryObject]Fingerprint{webDeployment: {digest: "first"}},
		}
		for _, change := range changes {
			change(&f)
		}
		s.Drift.Newest = PlanDriftCheck(*s, f.Surroundings).Judge(f.objects, f.err)
	}
}

// checkedBeforeRun is a check that has ended before the last run was resumed.
func checkedBeforeRun(changes ...func(*finding)) edit {
	return all(checked(changes...), func(s *Seen) {
		s.Drift.Newest.After = "an earlier token"
		s.Drift.NoteResume(s.Trigger.Status.Operation.Token)
	})
}

func TestARunIsLeftOutOnlyIfNothingHasChanged(t *testing.T) {
	changed := func(f *finding) { f.objects[webDeployment] = Fingerprint{digest: "second"} }
	unhealthy := func(f *finding) { f.objects[webDeployment] = Fingerprint{digest: "first", isUnhealthy: true} }
	deleted := func(f *finding) { clear(f.objects) }
	fails := func(f *finding) { f.err = errors.New("timeout") }
	failedDependency := func(f *finding) { f.Dependencies[0].Status.Conditions[0].Status = "False" }
	writtenDependency := func(f *finding) { f.Dependencies[0].ResourceVersion = "2" }
	readyExpr := func(s *Seen) {
		s.Kustomization.Spec.DependsOn[0].ReadyExpr = "true"
		s.Trigger.Status.Operation.SpecDigest = SpecDigest(s.Kustomization)
	}
	refused := func(f *finding) { f.Targets[0].Refused = make([]v1alpha1.RefusedEdit, 1) }
	undeployed := func(f *finding) { f.Targets[0].Undeployed = make([]v1alpha1.UndeployedObject, 1) }
	resumedAgain := func(s *Seen) { s.Drift.NoteResume(s.Trigger.Status.Operation.Token) }
	lastRun := func(change func(*v1alpha1.Operation)) edit { return all(checkedBeforeRun(), op(change)) }
	for _, row := range []struct {
		rule   string
		before edit
		finds  func(*finding)
		want   DriftResult
	}{
		{"the objects are as before the last run", checkedBeforeRun(), nil, DriftUnchanged},
		{"an object has changed since the run", checkedBeforeRun(), changed, DriftChanged},
		{"the run has changed an object", checkedBeforeRun(changed), nil, DriftChanged},
		{"an object is missing", checkedBeforeRun(), deleted, DriftMissing},
		{"an object was missing before the run too", checkedBeforeRun(deleted), deleted, DriftMissing},
		{"a read fails", checkedBeforeRun(), fails, DriftReadFailed},
		{"a read has failed before the run", checkedBeforeRun(fails), nil, DriftUnproven},
		{"an object is unhealthy, as it was before the run", checkedBeforeRun(unhealthy), unhealthy, DriftUnhealthy},
		{"an object has recovered during the run", checkedBeforeRun(unhealthy), nil, DriftUnchanged},
		{"a dependency has failed", checkedBeforeRun(), failedDependency, DriftUnhealthy},
		{"a dependency is gone", checkedBeforeRun(), func(f *finding) { f.Dependencies[0] = nil }, DriftUnhealthy},
		{"a dependency has a new spec", checkedBeforeRun(), func(f *finding) { f.Dependencies[0].Generation++ }, DriftUnhealthy},
		{"a dependency has run again", checkedBeforeRun(), writtenDependency, DriftUnchanged},
		{"a dependency with a readyExpr has changed", all(readyExpr, checkedBeforeRun()), writtenDependency, DriftChanged},
		{"the source has a new revision", all(checkedBeforeRun(), hasArtifact(c2)), nil, DriftNewCommit},
		{"the source has lost its artifact", all(checkedBeforeRun(), hasArtifact("")), nil, DriftNewCommit},
		{"gitmirror knows a commit that the source lacks", all(checkedBeforeRun(), request("r1", c2), answered("r1")), nil, DriftNewCommit},
		{"an edit of a chart's object was refused", checkedBeforeRun(), refused, DriftChanged},
		{"a refused edit has outlasted the run", checkedBeforeRun(refused), refused, DriftUnchanged},
		{"a chart's object has a temporary edit", checkedBeforeRun(), func(f *finding) { f.Targets[0].Temporary = make([]v1alpha1.TemporaryEdit, 1) }, DriftChanged},
		{"no run has dealt with an edit", checkedBeforeRun(undeployed), undeployed, DriftChanged},
		{"this process has not resumed the last run", all(), nil, DriftUnproven},
		{"the only check has ended after the resume", all(resumedAgain, checked(), resumedAgain), nil, DriftUnproven},
		{"another operation has come since", lastRun(func(o *v1alpha1.Operation) { o.Token = "another" }), nil, DriftUnproven},
		{"the app may read a remote base", lastRun(func(o *v1alpha1.Operation) { o.SelfContained = false }), nil, DriftUnproven},
		{"the run has applied a newer commit than its own", lastRun(func(o *v1alpha1.Operation) { o.Commit = c0 }), nil, DriftUnproven},
		{"the run has kept fields", lastRun(func(o *v1alpha1.Operation) { o.Keep = make([]v1alpha1.ObjectReference, 1) }), nil, DriftUnproven},
		{"the run has skipped objects", lastRun(func(o *v1alpha1.Operation) { o.Sparing = &v1alpha1.Sparing{Marks: v1alpha1.MarksRemoved} }), nil, DriftUnproven},
		{"the ninth interval ends", all(checkedBeforeRun(), later(8*time.Hour)), nil, DriftUnchanged},
		{"the tenth interval ends", all(checkedBeforeRun(), later(9*time.Hour)), nil, DriftPeriodic},
	} {
		t.Run(row.rule, func(t *testing.T) {
			check := checked()
			if row.finds != nil {
				check = checked(row.finds)
			}
			s := seen(correctedJustNow, row.before, later(time.Hour), check)
			due := Observe(s).Due()
			if got := s.Drift.Newest.Result; got != row.want || (due == "") != (row.want == DriftUnchanged) || NeedsDriftCheck(s) {
				t.Errorf("%s, want %s; %q is due, and another check is needed: %t", got, row.want, due, NeedsDriftCheck(s))
			}
		})
	}
}

func TestWhenTheObjectsAreChecked(t *testing.T) {
	always := func(s *Seen) { s.Trigger.Spec.DriftCorrection = v1alpha1.DriftCorrectionAlways }
	disabled := func(s *Seen) { s.Trigger.Spec.DriftCorrection = v1alpha1.DriftCorrectionDisabled }
	stays := func(s *Seen) { s.Trigger.Status.Keep = &v1alpha1.Keep{} }
	restarted := func(s *Seen) { s.Drift = &DriftMemory{Since: s.Now} }
	wasDue := func(s *Seen) { s.Trigger.Status.Due = v1alpha1.ApplyDrift }
	skippedOnce := all(checkedBeforeRun(), later(time.Hour), checked())
	const checks, runs = true, v1alpha1.ApplyDrift
	for _, row := range []struct {
		rule   string
		edit   edit
		checks bool
		due    v1alpha1.ApplyReason
		wait   time.Duration
	}{
		{"nothing is read within the interval", later(20 * time.Minute), !checks, "", 40 * time.Minute},
		{"at its end, the run waits for a check", later(time.Hour), checks, "", DriftCheckWithin},
		{"a check that hangs does not prevent the run", later(time.Hour + DriftCheckWithin), checks, runs, 0},
		{"a check that finds nothing begins the next interval", skippedOnce, !checks, "", time.Hour},
		{"that interval ends with a check too", all(skippedOnce, later(time.Hour)), checks, "", DriftCheckWithin},
		{"with Always, the interval ends with a run", all(always, later(time.Hour)), !checks, runs, 0},
		{"with Disabled, it ends with nothing", all(disabled, later(time.Hour)), !checks, "", 0},
		{"a holder that cannot act as the app runs it", all(func(s *Seen) { s.Controller.HandsOver = false }, later(time.Hour)), !checks, runs, 0},
		{"an app with a kept field runs", all(stays, later(time.Hour)), !checks, runs, 0},
		{"a field that is kept after a check does not end the interval", all(skippedOnce, stays, later(time.Minute)), !checks, "", 59 * time.Minute},
		{"a restart does not end the interval", all(later(150*time.Minute), restarted), !checks, "", 30 * time.Minute},
		{"a restart does not forget that drift is due", all(later(150*time.Minute), wasDue, restarted), checks, runs, 0},
		{"a restart does not put the tenth interval off", all(later(11*time.Hour), restarted), checks, runs, 0},
	} {
		t.Run(row.rule, func(t *testing.T) {
			s := seen(correctedJustNow, row.edit)
			act := Decide(s)
			if NeedsDriftCheck(s) != row.checks || act.Status.Due != row.due || act.Recheck != row.wait {
				t.Errorf("checks: %t, due: %q, wait: %s", NeedsDriftCheck(s), act.Status.Due, act.Recheck)
			}
		})
	}
}

func TestAHotFixThatCannotBeSkippedLastsUntilTheNextInterval(t *testing.T) {
	s := seen(correctedJustNow, checkedBeforeRun(), later(time.Hour), checked())
	s.Controller.Marks, s.Trigger.Status.LastHandledRequest.NotSpared = true, true
	ask := &hold.Ask{ApplyRequest: v1alpha1.ApplyRequest{SpareChanged: true}}
	for _, want := range []bool{true, false} {
		later(59 * time.Minute)(&s)
		if got := Observe(s).sparesHotFixes(ask); got != want {
			t.Errorf("%s after the check, the hot-fix is spared: %t", s.Now.Sub(s.Drift.Newest.At), got)
		}
	}
}

func TestAnOperationIsSelfContainedOnlyAtTheCommitOfItsRequest(t *testing.T) {
	for commit, want := range map[string]bool{c1: true, c2: false} {
		s := seen(held, behind, request("r1", c1), takesNewer, hasArtifact(commit), source("holdfast-fetch-r1", "holdfast-fetch-r1"))
		s.Trigger.Status.Request.SelfContained = true
		if got := Decide(s).Status.Operation; got.SelfContained != want {
			t.Errorf("at %s: %t", commit, got.SelfContained)
		}
	}
}
