package why

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
)

// entry is an edit or a change of the ConfigMap web, at a second of one minute.
func entry(commit string, second int, more string) string {
	return fmt.Sprintf(`{object: %s, action: Update, commit: %s, at: "2030-01-02T03:04:%02dZ", %s}`, web, commit, second, more)
}

const droppedAt30 = `droppedAt: "2030-01-02T03:04:30Z"`

func TestTheHistoryHasEditsAndPushesInOneList(t *testing.T) {
	const undo = "holdfast undo configmap/web -n shop"
	const merged = "review: {state: Merged, mergedIn: m}"
	const notMerged = "NotMerged PullRequestClosed"
	leftOut, merge := entry("e1", 10, "state: NotMerged, "+merged), entry("m", 30, "")
	undone, undoing := entry("e2", 20, "state: Undone"), entry("u", 30, "undoes: e2")
	for _, row := range []struct {
		says                    string
		edits, changes          []string
		more, want, state, undo string
	}{
		{"pushes stand between the edits", []string{entry("e2", 30, "changed: {fields: [b]}"), entry("e1", 10, "changed: {fields: [a]}")}, []string{entry("p2", 20, "after: e1, fields: [a]"), entry("p1", 5, "")},
			"", "edit:e2[b] push:p2[a] edit:e1[a] push:p1[]", "Mirrored", undo},
		{"a later push leaves nothing to undo", []string{entry("e1", 10, "")}, []string{entry("p1", 20, "after: e1")}, "", "push:p1[] edit:e1[]", "Mirrored", ""},
		{"the branch orders them if a clock is wrong", []string{entry("e1", 10, "")}, []string{entry("p2", 1, "after: e1"), entry("p1", 50, "")}, "", "push:p2[] edit:e1[] push:p1[]", "Mirrored", ""},
		{"unless it has changed another field", []string{entry("e1", 10, "changed: {fields: [a]}")}, []string{entry("p1", 20, "after: e1, fields: [b]")},
			"", "push:p1[b] edit:e1[a]", "Mirrored", undo},
		{"an edit that waits can be undone", nil, []string{entry("p1", 5, "")}, waits, "push:p1[]", "Waiting Collecting", undo},
		{"so can a refused one", []string{entry("e1", 1, "")}, nil, refused, "edit:e1[]", "Refused Variable", undo},
		{"a refusal offers no undo that would take back a newer edit", []string{entry("e1", 10, "")}, nil, refused, "edit:e1[]", "Refused Variable", ""},
		{"a rebased edit is no loss", []string{entry("e1", 10, "rewritten: true")}, []string{entry("e9", 20, "liveEdit: true")}, "", "edit:e9[] edit:e1[]", "Mirrored", ""},
		{"a dropped edit is not mirrored", []string{entry("e1", 10, droppedAt30)}, []string{entry("p1", 5, "")}, "", "edit:e1[] push:p1[]", "Dropped EditDropped", ""},
		{"also if the force push has changed the object", []string{entry("e1", 10, droppedAt30)}, []string{entry("p1", 20, "")}, "", "push:p1[] edit:e1[]", "Dropped EditDropped", ""},
		{"or if a later push has changed other fields", []string{entry("e1", 10, droppedAt30+", changed: {fields: [a]}")}, []string{entry("p1", 40, "fields: [b]")},
			"", "push:p1[b] edit:e1[a]", "Dropped EditDropped", ""},
		{"a later push of its field ends that", []string{entry("e1", 10, droppedAt30+", changed: {fields: [a]}")}, []string{entry("p1", 40, "fields: [a]")},
			"", "push:p1[a] edit:e1[a]", "Mirrored", ""},
		{"so does the next edit", []string{entry("e2", 40, ""), entry("e1", 10, droppedAt30)}, nil, "", "edit:e2[] edit:e1[]", "Mirrored", undo},
		{"an undo leaves nothing to undo", []string{undoing, undone}, nil, "", "edit:u[] edit:e2[]", "Mirrored", ""},
		{"but for the edit before", []string{undoing, undone, entry("e1", 10, "")}, nil, "", "edit:u[] edit:e2[] edit:e1[]", "Mirrored", undo},
		{"a reverted edit has no undo", []string{entry("e1", 10, "state: Reverted")}, nil, "", "edit:e1[]", "Mirrored", ""},
		{"a state that needs a user is noted", []string{entry("e1", 10, "state: Overridden")}, nil, "", "edit:e1[]", "Mirrored note:EditOverridden", undo},
		{"so is an edit that an older commit has undone", []string{entry("e1", 10, "state: Overtaken")}, nil, "", "edit:e1[]", "Mirrored note:EditOvertaken", undo},
		{"a merge may lack an edit", []string{leftOut}, nil, "", "edit:e1[]", notMerged, ""},
		{"and have the reviewer's value", []string{leftOut}, []string{merge, entry("p1", 20, "")}, "", "push:m[] push:p1[] edit:e1[]", notMerged, ""},
		{"also if a later commit stands for it", []string{leftOut}, []string{entry("p1", 20, "")}, "", "push:p1[] edit:e1[]", notMerged, ""},
		{"or have only the next edit", []string{entry("e2", 20, merged), leftOut}, nil, "", "edit:e2[] edit:e1[]", notMerged, ""},
		{"a push after the merge ends that", []string{leftOut}, []string{entry("p1", 40, ""), merge}, "", "push:p1[] push:m[] edit:e1[]", "Mirrored", ""},
		{"so does an edit", []string{entry("e2", 40, ""), leftOut}, nil, "", "edit:e2[] edit:e1[]", "Mirrored", undo},
		{"changes of other objects are left out", nil, []string{`{object: {kind: ConfigMap, namespace: shop, name: db}, commit: p1}`}, "", "", "Mirrored", ""},
	} {
		status := fmt.Sprintf("committed: [%s], changes: [%s], %s, %s", strings.Join(row.edits, ","), strings.Join(row.changes, ","), inGit, row.more)
		answer := Explain(question(t, byFlux), []Mirror{mirror(t, status)})
		var words []string
		for _, c := range answer.Findings[0].History {
			words = append(words, fmt.Sprintf("%s:%s%v", c.Source, c.Commit, c.Fields))
		}
		if diff := cmp.Diff([]string{row.want, row.state, row.undo}, []string{strings.Join(words, " "), brief(answer), answer.Findings[0].Undo}); diff != "" {
			t.Errorf("%s (-want +got):\n%s", row.says, diff)
		}
	}
}

func TestUndoIsSuggestedAsAUserCanTypeIt(t *testing.T) {
	for _, row := range []struct{ object, cluster, want string }{
		{"{group: apps, kind: Deployment, namespace: shop, name: web}", "default", "holdfast undo deployment/web -n shop"},
		{"{group: example.org, kind: Zone, name: web}", "default", "holdfast undo zone.example.org/web"},
		{"{group: rbac.authorization.k8s.io, kind: Role, namespace: shop, name: web}", "default", ""},
		{"{group: apps, kind: Deployment, namespace: shop, name: web}", "edge", ""},
	} {
		m := mirror(t, "committed: [{object: "+row.object+", commit: e1}]")
		m.Target.Spec.KubeProviderRef.Name = row.cluster
		if got := FromStatus(Question{Object: decode[v1alpha1.ObjectReference](t, row.object)}, m).Findings[0].Undo; got != row.want {
			t.Errorf("%s in %s: got %q, want %q", row.object, row.cluster, got, row.want)
		}
	}
}

func TestNoCommandIsOfferedThatNeedsAuthorsInAClusterWithoutThem(t *testing.T) {
	const stays = `undeployed: [{kind: ConfigMap, namespace: shop, name: web, staying: [{until: "2030-01-05T00:00:00Z"}]}],
  refused: [{object: ConfigMap shop/web, staysUntil: "2030-01-05T00:00:00Z", `
	for rest, offers := range map[string]bool{"code: NoAuthors}]": false, "code: Chart}]": false, "code: Chart, author: alice}]": true} {
		m := mirror(t, stays+rest)
		m.Target.Spec.KubeProviderRef.Name, m.Target.Spec.AllowedCommitRequests = "edge", &v1alpha1.AccessFrom{}
		f := FromStatus(question(t, deleted), m).Findings[0]
		if len(f.Stays) == 0 || (f.Undo != "") != offers || strings.Contains(f.Next, "--keep") != offers {
			t.Errorf("%s: the undo is %q, and the next step is %q", rest, f.Undo, f.Next)
		}
	}
}

func TestUndoIsNotSuggestedWhileTheGitTargetIsSuspended(t *testing.T) {
	m := mirror(t, waits)
	m.Target.Spec.Suspend = true
	if got := FromStatus(question(t, deleted), m).Findings[0].Undo; got != "" {
		t.Errorf("got %q", got)
	}
}

func TestAFailedPushIsShownOnlyWhileTheEditWaitsForIt(t *testing.T) {
	blocked := failing("Pushed", "PushFailed")
	laterEdit := strings.Replace(waits, "2030", "2031", 1)
	for status, want := range map[string]int{blocked + waits: 1, waits: 0, blocked + inGit: 0, blocked + laterEdit: 0} {
		m := mirror(t, status)
		m.Events = decode[[]corev1.Event](t, `[{reason: PushFailed, eventTime: "2030-01-02T03:04:15.000000Z",
  involvedObject: {uid: u1}, related: {apiVersion: v1, kind: ConfigMap, namespace: shop, name: web}}]`)
		if got := FromStatus(question(t, deleted), m).Findings[0].Events; len(got) != want {
			t.Errorf("%s: %+v", status, got)
		}
	}
}

func TestAnApplyOverAWaitingEditIsNoted(t *testing.T) {
	const later, db = `phase: Succeeded, requestedAt: "2030-01-02T03:09:05Z"`, `{kind: ConfigMap, namespace: shop, name: db}`
	for _, row := range []struct {
		rule, files, operation string
		noted                  bool
	}{
		{"an apply after the edit", inGit, later, true},
		{"one that spares only another object", inGit, later + ", sparing: {objects: [" + db + "]}", true},
		{"not one that spares the object", inGit, later + ", sparing: {objects: [" + web + "]}", false},
		{"not a sync of other objects", inGit, later + ", objects: [" + db + "]", false},
		{"not one before the edit", inGit, strings.Replace(later, "2030", "2029", 1), false},
		{"not one that has failed", inGit, strings.Replace(later, "Succeeded", "Failed", 1), false},
		{"not for an object that Git does not have", another, later, false},
	} {
		m := mirror(t, waits+", "+row.files)
		m.Trigger = new(decode[v1alpha1.FluxTrigger](t, "status: {history: [{"+row.operation+"}]}"))
		if got := brief(FromStatus(question(t, deleted), m)); strings.HasSuffix(got, " note:EditsNotPushed") != row.noted {
			t.Errorf("%s: %s", row.rule, got)
		}
	}
}

func TestAnObstacleBeginsWithItsCause(t *testing.T) {
	m := mirror(t, `conditions: [{type: Pushed, status: "False", reason: PushFailed, message: it is down}], `+waits)
	if got := FromStatus(question(t, deleted), m).Findings[0].Reason.Message; got != "it is down (PushFailed)" {
		t.Error(got)
	}
}

func TestAnEditThatWaitsForItsValuesSaysSo(t *testing.T) {
	m := mirror(t, "waiting: [{object: "+web+", state: FindingValues}]")
	f := FromStatus(question(t, deleted), m).Findings[0]
	if f.State != editstate.Waiting || f.Reason.Code != Collecting || !strings.Contains(f.Reason.Message, "searches the chart") {
		t.Errorf("%s: %+v", f.State, f.Reason)
	}
}

func TestAnEditIsNotCalledLiveAfterARollback(t *testing.T) {
	for editedAt, want := range map[int64]v1alpha1.EditState{10: v1alpha1.EditCommitted, 30: v1alpha1.EditNotDeployed} {
		rolledBack := &v1alpha1.ArgoCDTrigger{}
		rolledBack.Reported().Operation = &v1alpha1.Operation{Origin: v1alpha1.OriginExternal, FinishedAt: new(metav1.Unix(20, 0))}
		var mirrored v1alpha1.GitTarget
		mirrored.Spec.ApplyTriggerRef = &v1alpha1.ApplyTriggerReference{Kind: "ArgoCDTrigger"}
		mirrored.Status.Committed = []v1alpha1.CommittedEdit{{State: v1alpha1.EditNotDeployed, At: metav1.Unix(editedAt, 0)}}
		got := FromStatus(Question{}, Mirror{Target: &mirrored, Trigger: rolledBack}).Findings[0].Edits[0]
		if got.State != want {
			t.Errorf("an edit at second %d, and a rollback at second 20: %s", editedAt, got.State)
		}
	}
}
