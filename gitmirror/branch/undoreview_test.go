package branch_test

import (
	"crypto/rand"
	"fmt"
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/gitmirror/branch/history"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
	"github.com/holdfast-gitops/holdfast/gitmirror/undo"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// reviewed is a request for the ConfigMap web, whose keys fix, bad and bot begin with the value 1.
type reviewed struct{ proposing }

// webWith takes one digit for each of value, fix, bad and bot.
func webWith(digits string) map[string]string {
	const gap = "  #\n  #\n  #\n  #\n  #\n  #\n  #\n"
	rest := fmt.Sprintf("  fix: %q\n  bad: %q\n%s  bot: %q\n", digits[1:2], digits[2:3], gap, digits[3:])
	return map[string]string{"apps/web.yaml": manifestOf("web", digits[:1]) + rest}
}

// withBadEdit has alice's edit of value, and then one of bad.
func withBadEdit(t *testing.T, by string) reviewed {
	w := reviewed{propose(t, webWith("1111"))}
	w.set(by, "bad", "1", "2")
	return w
}

func (w reviewed) set(by, key, old, value string) {
	edit := configMap("apps", by, "web", "2")
	edit.ID, edit.Intent.Changes = ledger.ID(rand.Text()), []object.Change{{Path: object.Through("data", key), Old: old, Value: value}}
	object.MapOf(edit.Intent.Whole["data"])[key] = value
	if err := w.worker.Submit(w.Context(), edit); err != nil {
		w.Fatal(err)
	}
	w.follow()
}

func (w reviewed) follow() branch.Snapshot {
	s := w.settled()
	w.records().NotePullRequests(s.Proposal, s.Outdated, morning)
	return s
}

// choice plans with a new store and the ledger of a status, if restarted.
func (w reviewed) choice(restarted bool) undo.Choice {
	s := w.follow()
	folder := undo.Folder{Store: w.options.Store, Planner: w.options.Planner, Path: "apps"}
	if restarted {
		w.ledger = ledger.Open(v1alpha1.GitTargetStatus{EditTrail: v1alpha1.EditTrail{Committed: w.ledger.Listed()}})
		store := open(w, w.server)
		for name := range strings.FieldsSeq(w.server.Git("branch", "--format=%(refname:short)")) {
			if _, err := store.Fetch(w.Context(), name); err != nil {
				w.Fatal(err)
			}
		}
		folder.Store = store
	}
	return undo.Choice{Folder: folder, Head: s.Head(), Branch: s.Of(name("apps")), Records: w.ledger.ByObject(), Committed: w.ledger.Committed()}
}

// undoesTo checks what web has after an undo.
func (w reviewed) undoesTo(u undo.Undo, digits string) {
	w.Helper()
	saved := w.undo(u)
	if saved.Result != v1alpha1.ReasonCommitted {
		w.Fatalf("%+v", saved)
	}
	if got := w.server.Git("show", saved.Commit+":apps/web.yaml"); got != strings.TrimSpace(webWith(digits)["apps/web.yaml"]) {
		w.Errorf("web is not %s:\n%s", digits, got)
	}
}

// commitOf makes a commit with the files of another one.
func (w reviewed) commitOf(files, message string, parents ...string) string {
	args := []string{"-c", "user.name=dave", "-c", "user.email=dave@example.org", "commit-tree", files + "^{tree}", "-m", message}
	for _, parent := range parents {
		args = append(args, "-p", parent)
	}
	return w.server.Git(args...)
}

func (w reviewed) messageOf(commit string) string {
	return w.server.Git("log", "-1", "--format=%B", commit)
}

// mergeAs moves main to a commit, and has a bot push on it.
func (w reviewed) mergeAs(commit, digits string) {
	w.server.Git("update-ref", "refs/heads/main", commit)
	w.push(webWith(digits))
}

func (w reviewed) rebased() string {
	head := "main"
	for commit := range strings.FieldsSeq(w.server.Git("rev-list", "--reverse", "main.."+reviewBranch)) {
		head = w.commitOf(commit, w.messageOf(commit), head)
	}
	return head
}

func TestEachUndoOfAReviewedObjectGoesOneEditBack(t *testing.T) {
	squash := func(w reviewed) { w.mergeAs(w.commitOf(reviewBranch, "squash", "main"), "2127") }
	for _, row := range []struct {
		after               string
		happens             func(reviewed)
		restarted, proposed bool
		want                string
	}{
		{"nothing", func(reviewed) {}, true, false, "2111 1111"},
		{"a bot's push", func(w reviewed) { w.push(webWith("1117")) }, false, false, "2117 1117"},
		{"a rewrite", func(w reviewed) {
			w.push(webWith("1711"))
			w.expect("bob alice", "-1", "+2")
		}, true, false, "2711 1711"},
		{"a reviewer's commit", func(w reviewed) {
			w.server.Push(reviewBranch, "dave", "review", webWith("2721"))
			w.push(map[string]string{"README": "text\n"})
		}, true, false, "2711 1711"},
		{"a merge commit", func(w reviewed) { w.mergeAs(w.commitOf(reviewBranch, "merge", "main", reviewBranch), "2127") }, true, true, "2117 1117"},
		{"a squash", squash, false, true, "2117 1117"},
		{"a squash and a restart", squash, true, true, "2117 1117"},
		{"a squash with the last message", func(w reviewed) {
			w.mergeAs(w.commitOf(reviewBranch, w.messageOf(reviewBranch), "main"), "2127")
		}, true, true, "2117 1117"},
		{"a rebase of two edits of a field", func(w reviewed) {
			w.set("bob", "bad", "2", "3")
			w.mergeAs(w.rebased(), "2137")
		}, true, true, "2127 2117"},
	} {
		t.Run("after "+row.after, func(t *testing.T) {
			w := withBadEdit(t, "bob")
			row.happens(w)
			tip := w.server.Tip("main")
			for digits := range strings.FieldsSeq(row.want) {
				u, refusal, err := w.choice(row.restarted).Plan(v1alpha1.UndoRequest{Object: &webRef}, true)
				if refusal != "" || err != nil || u.Proposed != row.proposed {
					t.Fatalf("to %s: %q, %v, proposed is %t", digits, refusal, err, u.Proposed)
				}
				w.undoesTo(u, digits)
			}
			if w.server.Tip("main") != tip {
				t.Error("an undo has skipped the review")
			}
		})
	}
}

func TestAnUndoTakesTheHashOfARewrittenCommit(t *testing.T) {
	w := withBadEdit(t, "bob")
	w.push(webWith("1711"))
	u, _, _ := w.choice(true).Plan(v1alpha1.UndoRequest{Commit: w.server.Git("rev-parse", reviewBranch+"~")}, true)
	w.undoesTo(u, "1721")
}

func TestAnUndoOfAReviewedObjectIsRefused(t *testing.T) {
	for want, happens := range map[string]func(reviewed){
		"old values are not known": func(w reviewed) {
			w.set("bob", "bad", "2", "3")
			w.mergeAs(w.commitOf(reviewBranch, w.messageOf(reviewBranch), "main"), "2137")
		},
		"a later push is in the way": func(w reviewed) {
			w.push(webWith("2121"))
			w.push(webWith("2171"))
		},
		"neither in review nor merged": func(w reviewed) {
			w.server.Git("branch", "-D", reviewBranch)
			w.push(map[string]string{"README": "text\n"})
		},
	} {
		w := withBadEdit(t, "bob")
		happens(w)
		if _, refusal, err := w.choice(true).Plan(v1alpha1.UndoRequest{Object: &webRef}, true); !strings.Contains(refusal, want) || err != nil {
			t.Errorf("got %q, %v, want %q", refusal, err, want)
		}
	}
}

func TestAnUndoInReviewThatNeedsARun(t *testing.T) {
	for _, row := range []struct {
		rule, by        string
		keeps, twice    bool
		digits, refusal string
		undone          int
	}{
		{"takes one edit if fields are kept", "bob", true, false, "2117", "", 1},
		{"cannot give a value that is in review", "bob", true, true, "", "still in review", 0},
		{"takes all edits of a spared object", "alice", false, true, "1117", "", 3},
		{"but not those of another user", "bob", false, false, "", "by alice and bob", 0},
	} {
		t.Run(row.rule, func(t *testing.T) {
			w := withBadEdit(t, row.by)
			w.push(webWith("1117"))
			if row.twice {
				w.set(row.by, "bad", "2", "3")
			}
			choice, asked := w.choice(false), v1alpha1.UndoRequest{Object: &webRef}
			choice.Keeps = row.keeps
			u, _, _ := choice.Plan(asked, true)
			u, refusal, err := choice.ByRun(asked, u)
			if err != nil || !strings.Contains(refusal, row.refusal) {
				t.Fatalf("%q, %v", refusal, err)
			}
			if refusal == "" {
				w.undoesTo(u, row.digits)
			}
			w.follow()
			if got := len(w.ledger.In(v1alpha1.EditUndone)); got != row.undone {
				t.Errorf("%d edits are undone", got)
			}
		})
	}
}

func TestAnUndoAfterASquashLeavesTheOtherValuesOfARelease(t *testing.T) {
	const release = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata:\n  name: shop\n  namespace: team-a\nspec:\n  values:\n    tag: one\n"
	w := start(t, map[string]string{"apps/shop.yaml": release})
	tip := w.server.Push("main", "dave", "squash", map[string]string{"apps/shop.yaml": release + "    level:\n      db: warn\n      web: debug\n"})
	reader := readerOf(t, w.server, history.NewCache())
	choice := undo.Choice{Folder: undo.Folder{Store: reader.Repository, Planner: writeback.Planner{Renderer: reader.Renderer}, Path: "apps"}}
	choice.Branch.Proposal = &pullrequest.State{Tip: tip}
	for i, name := range []string{"db", "web"} {
		ref := v1alpha1.ObjectReference{Kind: "ConfigMap", Namespace: "team-a", Name: name}
		choice.Committed = append(choice.Committed, v1alpha1.CommittedEdit{
			Object: ref, ID: name, Commit: fmt.Sprintf("%040d", i+1), Action: v1alpha1.EditUpdate,
			Review: &v1alpha1.EditReview{State: v1alpha1.ReviewMerged, MergedIn: tip},
			Helm: &v1alpha1.HelmEdit{
				Document: v1alpha1.ObjectReference{Group: "helm.toolkit.fluxcd.io", Kind: "HelmRelease", Namespace: "team-a", Name: "shop"},
				Values:   []string{"level." + name}, Undo: []v1alpha1.UndoneObject{{Object: ref}},
			},
		})
	}
	u, refusal, err := choice.Plan(v1alpha1.UndoRequest{Object: &webRef}, true)
	if refusal != "" || err != nil || u.Objects[0].Object != webRef {
		t.Fatalf("%+v, %q, %v", u.Objects, refusal, err)
	}
	plan, err := choice.Files(tip, u)
	if got := string(plan.Files["apps/shop.yaml"]); got != release+"    level:\n      db: warn\n" {
		t.Errorf("%q, %v", plan.Files, err)
	}
}
