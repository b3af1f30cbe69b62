package controller

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/mirror"
	"github.com/holdfast-gitops/holdfast/internal/chat"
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

func TestAProblemFromBeforeAFailoverIsNeitherRepeatedNorEnded(t *testing.T) {
	r := newChatRoom(t, func(r *chatRoom) {
		r.target.Status.Conditions = []metav1.Condition{{Type: "Pushed", Status: metav1.ConditionFalse, Reason: "PullRequestFailed"}}
	})
	mended := []metav1.Condition{{Type: "Pushed", Status: metav1.ConditionTrue, Reason: "Succeeded"}}
	reconciler := &GitTargetReconciler{Client: r, Chat: r.newChat()}
	reconciler.Chat.inherit(r.target)
	reconciler.announceEnds(t.Context(), r.target, mended)
	for _, reason := range []v1alpha1.Reason{v1alpha1.ReasonPullRequestFailed, v1alpha1.ReasonNotAnEditor, v1alpha1.ReasonEditDropped} {
		if err := tell(t.Context(), r, reconciler.Chat, notice{id: string(reason), kind: "GitTarget", about: r.target, reason: reason}); err != nil {
			t.Fatal(err)
		}
	}
	r.expect(t, "only the lost edit is news", "EditDropped, problem true: Alerts of flux-system/shop")

	reconciler.Chat = r.newChat()
	reconciler.announceEnds(t.Context(), r.target, mended)
	r.expect(t, "without a failover", "PushRecovered, problem false: Alerts of flux-system/shop")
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
