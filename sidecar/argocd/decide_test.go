package argocd

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/app/gitsource"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

const (
	commit = "1111111111111111111111111111111111111111"
	other  = "2222222222222222222222222222222222222222"
)

var now = time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC)

// A change makes one thing different from the standard world.
type change func(*Seen)

// seen returns a trigger that holds nothing yet, whose Application has no automated sync, with changes.
func seen(changes ...change) Seen {
	s := Seen{
		Now: now, FreshToken: "holdfast-fresh", ClusterUID: "cluster", KubeProvider: &v1alpha1.KubeProvider{}, Admitted: true,
		Trigger: &v1alpha1.ArgoCDTrigger{
			ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "web", UID: "trigger-uid", Finalizers: []string{v1alpha1.HoldFinalizer}},
			Spec:       v1alpha1.ArgoCDTriggerSpec{ApplicationRef: v1alpha1.NamespacedReference{Namespace: "team", Name: "web"}, Hold: v1alpha1.HoldStored},
		},
		Application: &argocd.Application{
			ObjectMeta: metav1.ObjectMeta{Namespace: "team", Name: "web", UID: "app-uid", ResourceVersion: "7"},
			Spec:       argocd.Spec{Source: &argocd.Source{RepoURL: "https://git.example/web", Path: "apps", TargetRevision: "main"}, Destination: argocd.Destination{Server: argocd.ThisCluster}},
		},
		Binding: binding.Verdict{Bound: true, Reason: v1alpha1.ReasonSucceeded},
	}
	for _, c := range changes {
		c(&s)
	}
	return s
}

// says gives the trigger the status that a decision has reported.
func says(t *testing.T, s Seen) change {
	t.Helper()
	act := Decide(s)
	if act.Status == nil {
		t.Fatalf("no status: %+v", act)
	}
	return func(s *Seen) { s.Trigger.Status = *act.Status.DeepCopy() }
}

func held(s *Seen) {
	st := &s.Trigger.Status
	st.AtRest = &v1alpha1.Rest{ApplierUID: "app-uid"}
	status.Set(&st.Conditions, v1alpha1.ConditionConfigured, metav1.ConditionTrue, v1alpha1.ReasonSucceeded, 0, now, "")
	status.Set(&st.Conditions, v1alpha1.ConditionHeld, metav1.ConditionTrue, v1alpha1.ReasonAutomatedSyncOff, 0, now, "")
}

func asked(s *Seen) {
	s.Trigger.Status.Request = &v1alpha1.ApplyRequest{ID: "r1", Reason: v1alpha1.ApplyPublish, Commit: commit}
}

func spares(s *Seen) {
	s.Trigger.Status.Request.Spare = []v1alpha1.ObjectReference{{Kind: "ConfigMap", Name: "settings"}}
}

// catchUp is the request at the beginning of a hold.
func catchUp(s *Seen) {
	asked(s)
	s.Trigger.Status.Request.Reason = v1alpha1.ApplyCatchUp
}

func automates(enabled *bool) change {
	return func(s *Seen) {
		s.Application.Spec.SyncPolicy = &argocd.SyncPolicy{Automated: &argocd.Automated{Enabled: enabled, Prune: true}}
	}
}

func later(d time.Duration) change { return func(s *Seen) { s.Now = s.Now.Add(d) } }

func annotated(key, value string) change {
	return func(s *Seen) { metav1.SetMetaDataAnnotation(&s.Application.ObjectMeta, key, value) }
}

// operating is a recorded operation. With started, it was written to the Application.
func operating(started bool) change {
	return func(s *Seen) {
		held(s)
		asked(s)
		op := &v1alpha1.Operation{
			RequestID: "r1", Origin: v1alpha1.OriginRequest, Phase: v1alpha1.OperationRequested, Reason: v1alpha1.ApplyPublish,
			Commit: commit, Token: "holdfast-t1", ApplierUID: "app-uid", SpecDigest: specDigest(s.Application), RequestedAt: metav1.NewTime(now.Add(-time.Second)),
		}
		if started {
			op.Phase, op.StartedAt = v1alpha1.OperationRunning, &op.RequestedAt
		}
		s.Trigger.Status.Operation = op
	}
}

// unchanged is a request for a commit that does not change the folder since the last sync.
func unchanged(s *Seen) {
	operating(true)(s)
	const older = "1111111111111111111111111111111111111111"
	s.Trigger.Status.Operation.RequestID, s.Trigger.Status.Operation.Phase = "r0", v1alpha1.OperationSucceeded
	s.Application.Status.History = []argocd.Revision{{Revision: older}}
	s.Trigger.Status.Request.SameAs = older
}

// written is the operation of operating, which the application-controller has not begun.
func written(s *Seen) {
	s.Application.Operation = &argocd.Operation{InitiatedBy: argocd.Initiator{Username: "holdfast-t1"}, Sync: &argocd.SyncOperation{Revision: commit}}
}

// sync is the Application's newest sync, of commit.
func sync(by string, phase argocd.Phase, message string) change {
	return func(s *Seen) {
		op := argocd.Operation{InitiatedBy: argocd.Initiator{Username: by}, Sync: &argocd.SyncOperation{Revision: commit}}
		s.Application.Status.OperationState = &argocd.OperationState{
			Operation: op, Phase: phase, Message: message, StartedAt: metav1.NewTime(now.Add(-time.Second)), SyncResult: &argocd.SyncResult{Revision: commit},
		}
		if !phase.Completed() {
			s.Application.Operation = &op
		} else if phase == argocd.Succeeded {
			s.Application.Status.History = append(s.Application.Status.History, argocd.Revision{Revision: commit, InitiatedBy: op.InitiatedBy})
		}
	}
}

func TestDecide(t *testing.T) {
	for _, row := range []struct {
		rule   string
		seen   Seen
		verb   hold.Verb
		reason v1alpha1.Reason // of the condition Held, if the status says one
		says   string          // in the status
	}{
		{"a refresh begins the hold", seen(), hold.Suspend, "Suspending", "has handled the hold"},
		{"until Argo CD has handled that refresh, nothing is held", seen(says(t, seen()), annotated(refreshAnnotation, "holdfast-fresh")), hold.Wait, "Suspending", ""},
		{"then the Application is held", seen(says(t, seen())), hold.Wait, "AutomatedSyncOff", "applies nothing on its own"},
		{"an automated sync that began before ends first", seen(says(t, seen()), sync("", argocd.Running, "")), hold.Wait, "Suspending", ""},
		{"a refresh by a user does not end the hold", seen(held, annotated(refreshAnnotation, "normal")), hold.Wait, "AutomatedSyncOff", ""},

		{"a missing enabled means that automated sync is on", seen(held, automates(nil), annotated(v1alpha1.ResumedByAnnotation, "x")), hold.Wait, "NotConfigured", "AutomatedSyncEnabled"},
		{"automated sync that is turned off stays as it is", seen(automates(new(false))), hold.Suspend, "Suspending", ""},
		{"a stored hold turns it off", seen(automates(new(true))), hold.Suspend, "Suspending", ""},
		{"a stored hold turns it off once more", seen(held, automates(new(true))), hold.Suspend, "Suspending", ""},
		{"it reports automated sync that stays on", seen(automates(nil), annotated(v1alpha1.AutomatedSyncAnnotation, "null")), hold.Wait, "NotConfigured", "before version 3.1"},
		{"and then reports it", seen(held, automates(new(true)), annotated(v1alpha1.ResumedByAnnotation, "x")), hold.Wait, "NotConfigured", "find the client that turns it on"},
		{"an ApplicationSet would turn it on again", seen(automates(nil), func(s *Seen) {
			s.Application.OwnerReferences = []metav1.OwnerReference{{Kind: "ApplicationSet", Name: "all", Controller: new(true)}}
		}), hold.Wait, "NotConfigured", "spec: {template:"},
		{"a parent Application would turn it on again", seen(automates(nil), annotated("argocd.argoproj.io/tracking-id", "root:argoproj.io/Application:argocd/web")),
			hold.Wait, "NotConfigured", "Application root applies it from Git"},
		{"after automated sync was on, the hold begins anew", seen(says(t, seen(held, automates(nil), annotated(v1alpha1.ResumedByAnnotation, "x")))), hold.Suspend, "Suspending", ""},

		{"sources in two repositories are refused", seen(func(s *Seen) { s.Application.Spec.Sources = []argocd.Source{{RepoURL: "a:b"}, {RepoURL: "a:c"}} }), hold.Wait, "NotConfigured", "several sources"},
		{"a GitTarget of another cluster than its destination is refused", seen(func(s *Seen) {
			s.Application.Spec.Destination = argocd.Destination{Name: "prod"}
			target := v1alpha1.GitTarget{ObjectMeta: s.Trigger.ObjectMeta, Spec: v1alpha1.GitTargetSpec{ApplyTriggerRef: &v1alpha1.ApplyTriggerReference{Kind: "ArgoCDTrigger", Name: s.Trigger.Name}}}
			s.Binding = binding.Judge(s.Trigger, gitsource.BoundSource(s.Application), []binding.Candidate{{Target: target, Providers: binding.Providers{Mirrored: s.KubeProvider}}})
		}), hold.Wait, "NotConfigured", "spec.aliases"},
		{"the status names the branch that HEAD stands for", seen(func(s *Seen) { s.Application.Spec.Source.TargetRevision, s.Binding.Branch = "HEAD", "trunk" }), hold.Suspend, "Suspending", `"branch":"trunk"`},
		{"a Helm repository is refused", seen(func(s *Seen) { s.Application.Spec.Source.Chart = "web" }), hold.Wait, "NotConfigured", "applies no Git repository"},
		{"an Application that does not exist is named", seen(func(s *Seen) { s.Application = nil }), hold.Wait, "NotConfigured", "which does not exist"},

		{"a hold begins without a sync", seen(held, catchUp), hold.Wait, "AutomatedSyncOff", `"outcome":"Current"`},
		{"so no window blocks it", seen(held, catchUp, windows(t, freeze)), hold.Wait, "AutomatedSyncOff", `"outcome":"Current"`},
		{"unless the holder turned automated sync off, which would have synced the commit", seen(held, catchUp, automates(new(false)), annotated(v1alpha1.AutomatedSyncAnnotation, "null")), Wake, "Applying", "recorded; to be synced"},
		{"and has not", seen(held, catchUp, automates(new(false)), annotated(v1alpha1.AutomatedSyncAnnotation, "null"), func(s *Seen) {
			s.Application.Status.History = []argocd.Revision{{Revision: commit}}
		}), hold.Wait, "AutomatedSyncOff", `"outcome":"Current"`},
		{"an Application that was created again is synced", seen(held, catchUp, func(s *Seen) {
			s.Trigger.Status.Operation = &v1alpha1.Operation{ApplierUID: "old", Phase: v1alpha1.OperationSucceeded}
		}), Wake, "Applying", "recorded; to be synced"},
		{"also after its first sync has failed", seen(held, catchUp, func(s *Seen) {
			s.Trigger.Status.Operation = &v1alpha1.Operation{ApplierUID: "app-uid", Origin: v1alpha1.OriginRequest, Phase: v1alpha1.OperationFailed}
		}), Wake, "Applying", "recorded; to be synced"},
		{"a commit that does not change the folder is not synced", seen(unchanged), hold.Wait, "AutomatedSyncOff", "the folder says the same"},
		{"unless the Application has changed", seen(unchanged, func(s *Seen) { s.Application.Spec.Source.Path = "other" }), Wake, "Applying", "recorded; to be synced"},
		{"or the last sync failed", seen(unchanged, func(s *Seen) { s.Trigger.Status.Operation.Phase = v1alpha1.OperationFailed }), Wake, "Applying", "recorded; to be synced"},
		{"or an edit is to be brought back", seen(unchanged, func(s *Seen) { s.Trigger.Status.Request.Reason = v1alpha1.ApplyRepair }), Wake, "Applying", "recorded; to be synced"},
		{"a request that spares objects is never synced", seen(held, asked, spares), hold.Wait, "AutomatedSyncOff", `"notSpared":true`},
		{"not for a changed Application either", seen(unchanged, spares, func(s *Seen) { s.Application.Spec.Source.Path = "other" }), hold.Wait, "AutomatedSyncOff", `"notSpared":true`},
		{"but it may need no sync", seen(unchanged, spares), hold.Wait, "AutomatedSyncOff", `"outcome":"Current"`},
		{"a request is recorded before the sync is written", seen(held, asked), Wake, "Applying", "recorded; to be synced"},
		{"then the sync is written", seen(operating(false), compared(commit, argocd.ResourceStatus{Status: argocd.OutOfSync})), hold.Resume, "Applying", ""},
		{"but not if gitmirror has taken the request back", seen(operating(false), differ("web"), func(s *Seen) { s.Trigger.Status.Request = nil }), hold.Wait, "AutomatedSyncOff", "has withdrawn the request"},
		{"nor if it has made another before it saw the record", seen(operating(false), differ("web"), func(s *Seen) { s.Trigger.Status.Request.ID = "r2" }), hold.Wait, "AutomatedSyncOff", "has withdrawn the request"},
		{"a sync that vanished before it began is written again", seen(operating(true), compared(commit, argocd.ResourceStatus{Status: argocd.OutOfSync})), hold.Resume, "Applying", ""},
		{"the application-controller has time to begin the sync", seen(operating(true), written), hold.Wait, "Applying", "waiting for the application-controller"},
		{"then it is woken", seen(operating(true), written, later(wakeAfter)), Wake, "Applying", "waiting for the application-controller"},
		{"a sync by a user ends first", seen(operating(false), sync("alice", argocd.Running, "")), hold.Wait, "Applying", "waiting for the end of a sync by alice"},
		{"a running sync is followed", seen(operating(true), sync("holdfast-t1", argocd.Running, "waiting for hook")), hold.Wait, "Applying", "waiting for hook"},
		{"a sync that a sync window blocks is ended", seen(operating(true), sync("holdfast-t1", argocd.Running, blockedMessage), later(blockedFor)), Terminate, "Applying", "sync window"},
		{"but not at once, because the window may allow manual syncs", seen(operating(true), sync("holdfast-t1", argocd.Running, blockedMessage)), hold.Wait, "Applying", "sync window"},
		{"nor after its first objects", seen(operating(true), sync("holdfast-t1", argocd.Running, blockedMessage), later(blockedFor), func(s *Seen) {
			s.Application.Status.OperationState.SyncResult.Resources = []argocd.ResourceResult{{Resource: argocd.Resource{Kind: "Job", Name: "migrate"}}}
		}), hold.Wait, "Applying", "sync window"},
	} {
		t.Run(row.rule, func(t *testing.T) {
			act := Decide(row.seen)
			if act.Verb != row.verb {
				t.Fatalf("verb %q, want %q: %+v", act.Verb, row.verb, act)
			}
			text, err := json.Marshal(act.Status)
			if err != nil || !strings.Contains(string(text), row.says) {
				t.Errorf("the status does not say %q: %s", row.says, text)
			}
			if c := status.Get(act.Status.Conditions, v1alpha1.ConditionHeld); c == nil || c.Reason != string(row.reason) {
				t.Errorf("Held is %+v, want %s", c, row.reason)
			}
		})
	}
}

func TestVerdicts(t *testing.T) {
	mine := func(phase argocd.Phase, changes ...change) Seen {
		return seen(append([]change{operating(true), sync("holdfast-t1", phase, "what Argo CD says")}, changes...)...)
	}
	for _, row := range []struct {
		rule   string
		seen   Seen
		result v1alpha1.Reason
	}{
		{"a full sync of the commit succeeded", mine(argocd.Succeeded), v1alpha1.ReasonApplied},
		{"a failed sync failed", mine(argocd.Failed), v1alpha1.ReasonSyncFailed},
		{"an error is a failure", mine(argocd.Error), v1alpha1.ReasonSyncFailed},
		{"another commit is no success", mine(argocd.Succeeded, func(s *Seen) { s.Application.Status.OperationState.SyncResult.Revision = other }), v1alpha1.ReasonRevisionMismatch},
		{"without an entry in the history, only a part was synced", mine(argocd.Succeeded, func(s *Seen) { s.Application.Status.History = nil }), v1alpha1.ReasonPartialSync},
		{"with a list of resources, only a part was synced", mine(argocd.Succeeded, func(s *Seen) {
			s.Application.Status.OperationState.Operation.Sync.Resources = []argocd.Resource{{Kind: "ConfigMap", Name: "settings"}}
		}), v1alpha1.ReasonPartialSync},
		{"a sync that another one has replaced is found in the history", mine(argocd.Succeeded, sync("alice", argocd.Succeeded, "")), v1alpha1.ReasonApplied},
		{"a sync window blocked it", mine(argocd.Failed, func(s *Seen) { s.Trigger.Status.Operation.Abandoned = v1alpha1.ReasonBlockedByWindow }), v1alpha1.ReasonBlockedByWindow},
		{"the Application was deleted", mine(argocd.Running, func(s *Seen) { s.Application = nil }), v1alpha1.ReasonApplierNotFound},
		{"another client removed the operation while it ran", mine(argocd.Running, func(s *Seen) {
			s.Application.Operation, s.Now = nil, now.Add(hold.ResolveDeadline)
		}), v1alpha1.ReasonSyncFailed},
	} {
		t.Run(row.rule, func(t *testing.T) {
			act := Decide(row.seen)
			op := act.Status.Operation
			if op == nil || op.Result != row.result {
				t.Fatalf("the operation is %+v", op)
			}
			answer := act.Status.LastHandledRequest
			if answer == nil || answer.ID != "r1" || (answer.Outcome == v1alpha1.OutcomeSucceeded) != (row.result == v1alpha1.ReasonApplied) {
				t.Errorf("the answer is %+v", answer)
			}
		})
	}
}

func TestASyncByAUserIsRecordedOnceAndNamesTheUser(t *testing.T) {
	s := seen(held, sync("alice", argocd.Succeeded, ""))
	act := Decide(s)
	if op := act.Status.Operation; op == nil || op.Origin != v1alpha1.OriginExternal || op.By != "alice" || op.Commit != commit {
		t.Fatalf("recorded %+v", op)
	}
	if act.Event == nil || !strings.Contains(act.Event.Message, "synced by alice") {
		t.Errorf("told %+v", act.Event)
	}
	if again := Decide(seen(held, sync("alice", argocd.Succeeded, ""), says(t, s))); again.Event != nil {
		t.Errorf("told again: %+v", again.Event)
	}
	if dry := Decide(seen(held, sync("alice", argocd.Succeeded, ""), func(s *Seen) { s.Application.Status.OperationState.Operation.Sync.DryRun = true })); dry.Event != nil {
		t.Errorf("told of a dry run: %+v", dry.Event)
	}
}

func TestPatch(t *testing.T) {
	leaving := func(s *Seen) { held(s); s.Trigger.DeletionTimestamp = &metav1.Time{Time: now} }
	for _, row := range []struct {
		rule string
		seen Seen
		want string
	}{
		{"a hold notes how automated sync was", seen(automates(nil)),
			`{"metadata":{"annotations":{"argocd.argoproj.io/refresh":"holdfast-fresh","holdfast.dev/automated-sync":"null",` + noteJSON + `,"holdfast.dev/trigger":"team/web"}},"spec":{"syncPolicy":{"automated":{"enabled":false}}}}`},
		{"a hand-back puts back what was there", seen(leaving, automates(new(false)), annotated(v1alpha1.AutomatedSyncAnnotation, "null")),
			`{"metadata":{"annotations":{"argocd.argoproj.io/refresh":"normal","holdfast.dev/automated-sync":null,"holdfast.dev/note":null,"holdfast.dev/resumed-by":null,"holdfast.dev/trigger":null}},"spec":{"syncPolicy":{"automated":{"enabled":null}}}}`},
		{"a hand-back leaves automated sync out that the user has removed", seen(leaving, annotated(v1alpha1.AutomatedSyncAnnotation, "null")),
			`{"metadata":{"annotations":{"holdfast.dev/automated-sync":null,"holdfast.dev/note":null,"holdfast.dev/resumed-by":null,"holdfast.dev/trigger":null}}}`},
		{"a hand-back leaves what the user had turned off", seen(leaving, automates(new(false))),
			`{"metadata":{"annotations":{"holdfast.dev/automated-sync":null,"holdfast.dev/note":null,"holdfast.dev/resumed-by":null,"holdfast.dev/trigger":null}}}`},
		{"a sync has the commit, the token and the options of the spec", seen(automates(new(false)), func(s *Seen) {
			s.Application.Spec.SyncPolicy.SyncOptions = []string{"ApplyOutOfSyncOnly=true", "ServerSideApply=true"}
		}, operating(false), compared(commit, kept)),
			`{"metadata":{"annotations":{` + noteJSON + `,"holdfast.dev/resumed-by":null}},"operation":{"info":[{"name":"Requested by","value":"ArgoCDTrigger team/web"}],"initiatedBy":{"username":"holdfast-t1","automated":true},"sync":{"prune":true,"revision":"` + commit + `","source":{"repoURL":"https://git.example/web","targetRevision":"main"},"syncOptions":["ApplyOutOfSyncOnly=true","ServerSideApply=true"]}},"status":{"operationState":null}}`},
	} {
		t.Run(row.rule, func(t *testing.T) {
			body := Patch(row.seen, Decide(row.seen))
			metadata := body["metadata"].(object)
			if metadata["resourceVersion"] != "7" {
				t.Errorf("the patch is not guarded: %v", metadata)
			}
			delete(metadata, "resourceVersion")
			delete(metadata, "uid")
			got, err := json.Marshal(body)
			if diff := cmp.Diff(row.want, string(got)); err != nil || diff != "" {
				t.Errorf("%v\n%s", err, diff)
			}
		})
	}
}

// Release 753dd30 computed this digest.
func TestASpecKeepsItsReleasedDigest(t *testing.T) {
	const want = "sha256:cb08957851baa78d30ed7a2c3c9a9254"
	const spec = `{"project":"shop","revisionHistoryLimit":3,"destination":{"server":"s","name":"n","namespace":"shop"},
		"source":{"repoURL":"u","path":"p","ref":"r","targetRevision":"main","helm":{"a":1},"kustomize":{"b":2},"directory":{"c":3},"plugin":{}},
		"syncPolicy":{"automated":{"prune":true,"allowEmpty":true},"syncOptions":["A=b"],"retry":{"limit":1}}}`
	var a argocd.Application
	if err := json.Unmarshal([]byte(spec), &a.Spec); err != nil {
		t.Fatal(err)
	}
	if got := specDigest(&a); got != want {
		t.Errorf("the digest is %s, want %s", got, want)
	}
}
