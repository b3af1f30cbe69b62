package controller

import (
	"context"
	"crypto/rand"
	"fmt"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/conditions"
	"github.com/holdfast-gitops/holdfast/gitmirror/mirror"
	core "github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/chat"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// chatRoom has a team's GitTarget and trigger, and the messages about them.
type chatRoom struct {
	client.Client
	target  *v1alpha1.GitTarget
	trigger *v1alpha1.FluxTrigger
	cluster *v1alpha1.KubeProvider
	got     []string
}

// newChatRoom returns a team whose trigger holds the Kustomization flux-system/shop. change may be nil.
func newChatRoom(t *testing.T, change func(*chatRoom)) *chatRoom {
	web := metav1.ObjectMeta{Namespace: "shop", Name: "web"}
	r := &chatRoom{
		target: &v1alpha1.GitTarget{ObjectMeta: web}, trigger: &v1alpha1.FluxTrigger{ObjectMeta: web},
		cluster: &v1alpha1.KubeProvider{ObjectMeta: metav1.ObjectMeta{Name: "default"}},
	}
	r.target.Spec.GitProviderRef.Name = "repo"
	r.target.Spec.ApplyTriggerRef = &v1alpha1.ApplyTriggerReference{Kind: "FluxTrigger", Name: "web"}
	r.trigger.Spec.KustomizationRef = v1alpha1.NamespacedReference{Namespace: "flux-system", Name: "shop"}
	r.trigger.Status.Conditions = []metav1.Condition{{Type: "Held", Status: metav1.ConditionTrue}}
	if change != nil {
		change(r)
	}
	r.Client = holding(t, r.target, r.trigger, r.cluster)
	return r
}

// newChat returns the Chat of a new gitmirror.
func (r *chatRoom) newChat() *Chat {
	return NewChat(r, r, func(m chat.Message) {
		receiver := "webhook about " + m.Subject
		if k := m.Kustomization; k != nil {
			receiver = "Alerts of " + k.Namespace + "/" + k.Name
		}
		r.got = append(r.got, fmt.Sprintf("%s, problem %t: %s", m.Reason, m.Problem, receiver))
	})
}

// expect checks the messages since its last call.
func (r *chatRoom) expect(t *testing.T, step string, want ...string) {
	t.Helper()
	if diff := cmp.Diff(want, r.got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", step, diff)
	}
	r.got = nil
}

func (r *chatRoom) commits(ctx context.Context, hash string) {
	TargetEvents{Client: r, Chat: r.newChat(), Log: logr.Discard()}.Committed(ctx, shop, mirror.Announcement{Commit: hash, Message: "alice changed it"})
}

// notices has a new gitmirror write the Event for a notice.
func (r *chatRoom) notices(ctx context.Context, n core.Notice) {
	TargetEvents{Client: r, Chat: r.newChat(), NewID: rand.Text, Log: logr.Discard()}.Refused(ctx, shop, n)
}

func TestWhoGetsAMessage(t *testing.T) {
	neverHeld := func(r *chatRoom) { r.trigger.Status.Conditions = nil }
	for _, row := range []struct {
		rule   string
		change func(*chatRoom)
		want   string
	}{
		{"the trigger holds the Kustomization", nil, "Alerts of flux-system/shop"},
		{"it only names another team's Kustomization", neverHeld, "webhook about GitTarget shop/web"},
		{"it names one of its own namespace", func(r *chatRoom) { neverHeld(r); r.trigger.Spec.KustomizationRef.Namespace = "shop" }, "Alerts of shop/shop"},
		{"there is no trigger", func(r *chatRoom) { r.target.Spec.ApplyTriggerRef = nil }, "webhook about GitTarget shop/web"},
		{"the trigger is deleted", func(r *chatRoom) { r.trigger.Name = "other" }, "webhook about GitTarget shop/web"},
		{"the Kustomization is in another cluster", func(r *chatRoom) { r.cluster.Spec.KubeConfig = &v1alpha1.KubeConfig{} },
			"webhook about Kustomization flux-system/shop in cluster default"},
	} {
		r := newChatRoom(t, row.change)
		r.commits(t.Context(), "c1")
		r.expect(t, row.rule, "Committed, problem false: "+row.want)
	}
}

func TestANewGitmirrorSendsNoCommitAgain(t *testing.T) {
	r := newChatRoom(t, nil)
	r.commits(t.Context(), "c1")
	r.commits(t.Context(), "c1")
	r.expect(t, "one commit", "Committed, problem false: Alerts of flux-system/shop")
}

func TestAMergeIsSentAndAnEditThatItLacksIsAProblem(t *testing.T) {
	for want, id := range map[string]object.Identity{"false": {}, "true": {Kind: "ConfigMap", Name: "web"}} {
		r := newChatRoom(t, nil)
		r.notices(t.Context(), core.Notice{Object: id, Reason: v1alpha1.ReasonPullRequestMerged})
		r.expect(t, id.String(), "PullRequestMerged, problem "+want+": Alerts of flux-system/shop")
	}
}

func TestWhatEachStartFindsAgainIsSentOnce(t *testing.T) {
	const refused = "EditRefused, problem true: Alerts of flux-system/shop"
	r := newChatRoom(t, nil)
	for _, message := range []string{"web", "web", "db"} {
		r.notices(t.Context(), core.Notice{Reason: v1alpha1.ReasonEditRefused, Message: message, FoundAtEachStart: true})
	}
	r.expect(t, "two objects", refused, refused)
}

// failedOver returns a team whose GitTarget has had a condition since before a failover, and the reconciler of the new gitmirror.
func failedOver(t *testing.T, condition string, reason v1alpha1.Reason) (*chatRoom, *GitTargetReconciler) {
	r := newChatRoom(t, func(r *chatRoom) {
		r.target.Status.Conditions = []metav1.Condition{
			{Type: condition, Status: metav1.ConditionFalse, Reason: string(reason), Message: "ConfigMap shop/web (data.a)"},
		}
	})
	reconciler := &GitTargetReconciler{Client: r, Chat: r.newChat()}
	reconciler.Chat.inherit(r.target)
	return r, reconciler
}

func TestWhichProblemsAreSentJustAfterAFailover(t *testing.T) {
	const failed, overridden, upgrade = v1alpha1.ReasonPullRequestFailed, v1alpha1.ReasonEditOverridden, v1alpha1.ReasonUpgradeFailed
	for _, row := range []struct {
		rule, condition string
		was, reason     v1alpha1.Reason
		edit            string
		sent            bool
	}{
		{"a pull request still fails", "Pushed", failed, failed, "", false},
		{"an edit is lost", "Pushed", failed, v1alpha1.ReasonEditDropped, "", true},
		{"an Event is not for the chat", "Pushed", failed, v1alpha1.ReasonNotAnEditor, "", false},
		{"an edit is still overridden", "EditsApplied", overridden, overridden, "ConfigMap shop/web (data.a)", false},
		{"a new edit is overridden", "EditsApplied", overridden, overridden, "ConfigMap shop/web (data.b)", true},
		{"the upgrade of a new edit fails", "EditsApplied", upgrade, upgrade, "", true},
	} {
		r, reconciler := failedOver(t, row.condition, row.was)
		tellOrLog(t.Context(), r, reconciler.Chat, notice{id: "id", kind: "GitTarget", about: r.target, reason: row.reason, edit: row.edit})
		if sent := len(r.got) > 0; sent != row.sent {
			t.Errorf("%s: sent %v", row.rule, r.got)
		}
	}
}

func TestTheEndOfAProblemFromBeforeAFailoverIsDelayed(t *testing.T) {
	for _, row := range []struct {
		rule, condition string
		reason          v1alpha1.Reason
		later           metav1.ConditionStatus
		edit            v1alpha1.EditState
		want            []string
	}{
		{"it is over", "Pushed", v1alpha1.ReasonPullRequestFailed, "True", "", []string{"PushRecovered, problem false: Alerts of flux-system/shop"}},
		{"it is found again", "Pushed", v1alpha1.ReasonPullRequestFailed, "False", "", nil},
		{"an override is over", "EditsApplied", v1alpha1.ReasonEditOverridden, "True", "", []string{"EditsApplied, problem false: Alerts of flux-system/shop"}},
		{"only the record has the override", "EditsApplied", v1alpha1.ReasonEditOverridden, "True", v1alpha1.EditOverridden, nil},
	} {
		r, reconciler := failedOver(t, row.condition, row.reason)
		next := v1alpha1.GitTargetStatus{Conditions: []metav1.Condition{{Type: row.condition, Status: metav1.ConditionTrue}}}
		next.Committed = []v1alpha1.CommittedEdit{{State: row.edit}}
		if wait := reconciler.announceEnds(t.Context(), r.target, next); wait != time.Minute {
			t.Errorf("%s: it looks again after %s", row.rule, wait)
		}
		r.expect(t, row.rule+", at once")

		reconciler.Chat = r.newChat() // it has inherited nothing, as after that minute
		next.Conditions[0].Status = row.later
		r.target.Status = next
		for _, version := range []string{"2", "3"} {
			r.target.ResourceVersion = version
			reconciler.announceEnds(t.Context(), r.target, next)
		}
		r.expect(t, row.rule, row.want...)
	}
}

func TestAnOutageOfTheGitHostNeitherRepeatsNorHidesAMessageAboutAToken(t *testing.T) {
	const (
		expired  = "AuthenticationFailed, problem true: Alerts of flux-system/shop"
		restored = "AccessRestored, problem false: Alerts of flux-system/shop"
	)
	for _, row := range []struct {
		rule   string
		probes []v1alpha1.Reason // "" is a success
		want   []string
	}{
		{"an outage alone", []v1alpha1.Reason{"", "Unreachable", ""}, nil},
		{"the token expires during an outage", []v1alpha1.Reason{"Unreachable", "AuthenticationFailed"}, []string{expired}},
		{"it stays expired", []v1alpha1.Reason{"", "AuthenticationFailed", "Unreachable", "Unreachable", "AuthenticationFailed"}, []string{expired}},
		{"it is replaced during an outage", []v1alpha1.Reason{"", "AuthenticationFailed", "Unreachable", "", "Unreachable", ""}, []string{expired, restored}},
	} {
		r := newChatRoom(t, nil)
		reconciler := &GitProviderReconciler{Client: r, Chat: r.newChat()}
		p := &v1alpha1.GitProvider{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "repo"}}
		p.Spec.URL = "https://git.example/shop"
		for i, reason := range row.probes {
			before, found := status.Get(p.Status.Conditions, v1alpha1.ConditionReady), conditions.Fault{Reason: reason}
			p.ResourceVersion, p.Status = fmt.Sprint(i), conditions.Provider(p, found, "main", noon)
			if err := reconciler.announceAccess(t.Context(), p, before, found); err != nil {
				t.Fatal(err)
			}
		}
		r.expect(t, row.rule, row.want...)
	}
}

func TestWhenAMissingHolderIsSent(t *testing.T) {
	r := newChatRoom(t, nil)
	missing := []metav1.Condition{{Type: "HolderAvailable", Status: metav1.ConditionFalse, Reason: "HolderMissing", LastTransitionTime: metav1.NewTime(noon)}}
	running := r.trigger.Status.Conditions
	r.trigger.Status.Conditions = append(missing, running...)
	afterFailover := func(lasted time.Duration, conditions []metav1.Condition) time.Duration {
		reconciler := &RequestReconciler{Client: r, Chat: r.newChat(), NewID: func() string { return "id" }}
		return reconciler.announceHolder(t.Context(), observed{trigger: r.trigger, now: noon.Add(lasted), memory: &remembered{}}, conditions)
	}
	if wait := afterFailover(20*time.Second, missing); wait != 40*time.Second {
		t.Errorf("it looks again after %s", wait)
	}
	afterFailover(30*time.Second, running)
	r.expect(t, "a restart of the controller")
	afterFailover(time.Minute, missing)
	afterFailover(2*time.Minute, missing)
	r.expect(t, "a minute", "HolderMissing, problem true: Alerts of flux-system/shop")
	afterFailover(3*time.Minute, running)
	r.expect(t, "the holder is back", "HolderRunning, problem false: Alerts of flux-system/shop")
}
