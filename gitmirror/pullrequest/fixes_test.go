package pullrequest_test

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

func withGrace(w *world) { w.settings.GracePeriod = nil }
func asBob(w *world)     { w.user = "bob" }
func approves(w *world)  { w.approved = map[int64]bool{1: true} }
func reopens(w *world)   { w.requests[0].State = v1alpha1.ReviewOpen }
func aMinute(w *world)   { w.wait(time.Minute) }
func anHour(w *world)    { w.wait(time.Hour) }

func forbidsMerges(w *world) {
	w.refusal = func(_, head string) string {
		if len(w.at(w.at(head).parents[0]).parents) > 1 {
			return "GH013: This branch must not contain merge commits."
		}
		return ""
	}
}

func queues(w *world) {
	w.refusal = func(branch, _ string) string {
		return map[string]string{first: "GH006: Branches that are queued for merging cannot be updated."}[branch]
	}
}

// mergesUnreported has the host merge, and go on saying that the request is open.
func mergesUnreported(w *world) {
	w.merge(first, squash)
	delete(w.heads, first)
	reopens(w)
}

func reportsMerge(w *world) { w.requests[0].State = v1alpha1.ReviewMerged }

// forges pushes a commit with the trailers of an edit.
func forges(branch string) act {
	return func(w *world) {
		parent := w.at(cmp.Or(w.heads[branch], w.heads["main"]))
		w.heads[branch] = w.add(commit{
			Commit: pullrequest.Commit{Personal: true, Write: "forged"}, parents: []string{parent.Hash}, tree: parent.tree.with(dbSize, "9"),
		})
	}
}

func dropsLast(w *world) { w.heads[first] = w.at(w.heads[first]).parents[0] }

// rebases is the button of a host that puts the branch on the tip.
func rebases(w *world) {
	w.heads[first] = w.heads["main"]
	w.push(first, webSize, "3")
}

func TestWhatBecomesOfAFix(t *testing.T) {
	const size, image, db = " web[data.size]", " web[data.image]", " db[data.size]"
	const both = " web[data.image data.size]"
	editsDB, editsImage := edits(dbSize, "2"), edits(webImage, "2")
	for _, row := range []struct {
		rule string
		acts []act
		want string
	}{
		{"another user's fix gets its own request", []act{asBob, editsDB}, "Open" + size + " Open" + db},
		{"both outlive a restart", []act{asBob, editsDB, restarts}, "Open" + size + " Open" + db},
		{"the end of the newer leaves the older", []act{asBob, editsDB, func(w *world) { w.merge(second, squash) }, aMinute, restarts}, "Merged Open" + size},
		{"an edit of its object joins", []act{approves, asBob, editsImage}, "Open" + both},
		{"so does its author's next edit", []act{editsDB}, "Open" + size + db},
		{"not after an approval", []act{approves, editsDB}, "Open" + size + " Open" + db},
		{"not if the host cannot say", []act{fails, editsDB}, "Open" + size + " Open" + db},
		{"not an hour later", []act{anHour, editsDB}, "Open" + size + " Open" + db},
		{"it goes on under a new prefix", []act{func(w *world) { w.settings.BranchPrefix = "fix-" }, asBob, editsDB, restarts}, "Open" + size + " Open" + db},

		{"a later push takes only its field", []act{editsImage, pushes(webImage, "5")}, "Open" + size + " superseded" + image},
		{"the request says so after a restart too", []act{editsImage, pushes(webImage, "5"), aMinute, restarts}, "Open" + size + " superseded" + image},
		{"an edit after the push wins", []act{editsImage, pushes(webImage, "5"), editsImage}, "Open" + both},
		{"also if it sets the old value", []act{pushes(webImage, "5"), edits(webImage, "1")}, "Open" + both},
		{"also after a push of the edited value", []act{editsImage, pushes(webImage, "2"), edits(webImage, "1")}, "Open" + both},

		{"a close waits", []act{closes, aMinute, aMinute}, "Open" + size},
		{"for two minutes, also across a restart", []act{closes, aMinute, aMinute, restarts, aMinute}, "Closed" + size},
		{"and until the host has answered once more", []act{closes, aMinute, reopens, fails, anHour}, "Open" + size},
		{"unless the branch is deleted", []act{closes, aMinute, deletes}, "Closed" + size},
		{"a reopened request goes on", []act{closes, aMinute, editsImage, reopens, anHour}, "Open" + both},
		{"an edit during that wait is not closed", []act{closes, aMinute, editsImage, anHour}, "Closed" + size + " Open" + image},

		{"a merge may be reported late", []act{mergesUnreported, aMinute, aMinute, reportsMerge, aMinute}, "Merged"},
		{"an edit waits for a merge queue", []act{queues, editsImage}, "Open" + size},
		{"and gets a request after the merge", []act{queues, editsImage, merges(squash)}, "Merged Open" + image},
		{"or joins when the request has left the queue", []act{queues, editsImage, func(w *world) { w.refusal = nil }, aMinute}, "Open" + both},
		{"an edit of another object does not wait", []act{queues, editsDB}, "Open" + size + " Open" + db},

		{"a forged branch gets no request", []act{forges(second)}, "Open" + size},
		{"and no edit", []act{forges(second), asBob, editsDB, restarts}, "Open" + size + " Open" + db},
		{"a forged commit is not in review", []act{forges(first)}, "Open" + size},
		{"a dropped commit stays live", []act{editsDB, dropsLast}, "Open" + size + db},
		{"until the merge", []act{editsDB, dropsLast, aMinute, merges(squash)}, "Merged" + db},
		{"a push wins after a rebase and a restart", []act{rebases, aMinute, restarts, aMinute, pushes(webSize, "5")}, "Open superseded" + size},
		{"a person can revert a superseded edit", []act{editsImage, corrects(dbSize, "2"), pushes(webImage, "5"), aMinute, corrects(webImage, "1"), aMinute, edits(webSize, "4")},
			"Open" + size + " superseded" + image},
		{"a rebase by the host loses nothing", []act{pushes(dbSize, "5"), rebases, aMinute, merges(squash)}, "Merged"},
	} {
		t.Run(row.rule, func(t *testing.T) {
			w := newWorld(t.Fatalf)
			w.settings = v1alpha1.GitTargetPullRequest{Grouping: v1alpha1.GroupingPerFix}
			w.edit(webSize, "3")
			for _, do := range row.acts {
				do(w)
			}
			w.flush()
			if got := w.summary(); got != row.want {
				t.Errorf("got %q, want %q", got, row.want)
			}
		})
	}
}

func TestTheEleventhFixJoinsTheNewestRequest(t *testing.T) {
	s := pullrequest.State{Next: "new"}
	for i := range 10 {
		if got := s.Route(v1alpha1.GroupingPerFix, pullrequest.Fix{}).Branch; got != "new" {
			t.Errorf("beside %d requests, a fix goes to %s", i, got)
		}
		s.Open = append(s.Open, pullrequest.Request{PullRequest: v1alpha1.PullRequest{Branch: strconv.Itoa(i + 1)}, Edited: make([]pullrequest.Object, 1)})
	}
	if got := s.Route(v1alpha1.GroupingPerFix, pullrequest.Fix{}).Branch; got != "10" {
		t.Errorf("the fix goes to %s", got)
	}
}

func TestTheEditsOfSecretsShareARequest(t *testing.T) {
	request := func(branch, kind string) pullrequest.Request {
		edited := v1alpha1.ReviewedObject{Object: v1alpha1.ObjectReference{Kind: kind, Name: "a"}}
		return pullrequest.Request{PullRequest: v1alpha1.PullRequest{Branch: branch}, Edited: pullrequest.Named([]v1alpha1.ReviewedObject{edited})}
	}
	s := pullrequest.State{Next: "new", Open: []pullrequest.Request{request("login", "Secret"), request("settings", "ConfigMap")}}
	for kind, want := range map[string]string{"Secret": "login", "ConfigMap": "new"} {
		fix := pullrequest.Fix{Author: "bob", Objects: []v1alpha1.ObjectReference{{Kind: kind, Name: "b"}}}
		if got := s.Route(v1alpha1.GroupingPerFix, fix).Branch; got != want {
			t.Errorf("another %s goes to %s, want %s", kind, got, want)
		}
	}
}

func TestARequestNamesWhoseEditIsSupersededAndWhetherItsBranchStillHasIt(t *testing.T) {
	for _, personal := range []bool{false, true} {
		w := newWorld(t.Fatalf)
		w.edit(webImage, "2")
		asBob(w)
		w.edit(webSize, "3")
		if personal {
			w.push(first, dbSize, "2")
		}
		w.push("main", webImage, "5")
		w.look()
		request, body := w.state.Open[0], w.opened().Body
		authors := fmt.Sprint(request.Superseded[0].Authors, request.Objects[0].Authors)
		if authors != "[alice] [bob]" || strings.Contains(body, "Revert that edit") != personal {
			t.Errorf("with a person's commit: %v; the authors are %s, and the text is\n%s", personal, authors, body)
		}
	}
}

func TestAUserOfArgoCDSharesNoRequestWithAKubernetesUserOfThatName(t *testing.T) {
	const name = "argocd:alice"
	hers := pullrequest.Commit{Write: "w1", Author: name, ViaArgoCD: true, Parts: make([]writeback.Transition, 1)}
	s := pullrequest.State{Next: "new", Open: []pullrequest.Request{
		{PullRequest: v1alpha1.PullRequest{Branch: "hers"}, Edited: make([]pullrequest.Object, 1), Commits: []pullrequest.Commit{hers}},
	}}
	for viaArgoCD, want := range map[bool]string{true: "hers", false: "new"} {
		if got := s.Route(v1alpha1.GroupingPerFix, pullrequest.Fix{Author: name, ViaArgoCD: viaArgoCD}).Branch; got != want {
			t.Errorf("via Argo CD %t: the fix goes to %s", viaArgoCD, got)
		}
	}
	if got := s.OfSave("w2", name); got != nil {
		t.Errorf("the save of the Kubernetes user goes to %s", got.Branch)
	}
}
