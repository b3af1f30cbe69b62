package main

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestTheLogHasDeletedAndRewrittenBranchesButNoRejectedPush(t *testing.T) {
	clone := t.TempDir()
	origin := filepath.Join(t.TempDir(), "origin.git")
	git := func(dir string, args ...string) string {
		t.Helper()
		out, err := gitIn(t.Context(), dir, args...)
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	commitOnMain := func(subject string) {
		t.Helper()
		git(clone, "checkout", "--detach", "main")
		git(clone, "commit", "--allow-empty", "--message="+subject)
	}
	git(clone, "init", "--initial-branch=main")
	git(clone, "commit", "--allow-empty", "--message=first")
	git(clone, "clone", "--bare", ".", origin)
	if err := recordTips(origin); err != nil {
		t.Fatal(err)
	}

	commitOnMain("rewritten")
	git(clone, "push", origin, "HEAD:refs/heads/review")
	commitOnMain("deleted")
	git(clone, "push", "--force", origin, "HEAD:refs/heads/review")
	git(clone, "push", "--delete", origin, "review")
	commitOnMain("accepted")
	git(clone, "push", origin, "HEAD:main")

	commitOnMain("rejected")
	git(origin, "config", "receive.denyNonFastForwards", "true")
	if _, err := gitIn(t.Context(), clone, "push", "--force", origin, "HEAD:main"); err == nil {
		t.Fatal("the repository has accepted a push that drops a commit")
	}
	git(origin, "cat-file", "-e", git(clone, "rev-parse", "HEAD")) // The repository has kept the rejected commit.

	log, err := logOfAllBranches(t.Context(), origin, "--format=%s")
	if err != nil {
		t.Fatal(err)
	}
	got := slices.Sorted(slices.Values(strings.Fields(log)))
	if want := []string{"accepted", "deleted", "first", "rewritten"}; !slices.Equal(got, want) {
		t.Errorf("got the commits %v, want %v", got, want)
	}
}
