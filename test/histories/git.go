package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/test/histories/history"
)

const (
	// colleague commits all that Holdfast does not.
	colleague = "colleague@example.org"
	pushTries = 5
)

// origin is the team's bare repository. The test reads and pushes there without HTTP, so also while the server is down.
func (t *team) origin() string { return filepath.Join(t.World.Git.Dir(), t.Name+".git") }

func (t *team) clone() string { return filepath.Join(t.dir, "clone") }

// git runs git in the team's clone, which shares the objects of its origin.
func (t *team) git(ctx context.Context, args ...string) (string, error) {
	return gitIn(ctx, t.clone(), args...)
}

func gitIn(ctx context.Context, dir string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "git", append([]string{"-c", "user.name=Colleague", "-c", "user.email=" + colleague}, args...)...)
	cmd.Dir = dir
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "GIT_CONFIG_NOSYSTEM=1"}
	out, err := cmd.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("git %s: %w: %s", strings.Join(args, " "), err, out)
	}
	return strings.TrimSpace(string(out)), nil
}

// push calls commit on the newest tip, and pushes. It reports false after a conflict, or if there was nothing to commit.
func (t *team) push(ctx context.Context, commit func() error) (pushed bool, err error) {
	for range pushTries {
		var tip string
		tip, err = t.World.Git.Head(ctx, t.Name, "main")
		if err != nil {
			return false, err
		}
		if _, err := t.git(ctx, "reset", "--hard", tip); err != nil {
			return false, err
		}
		err = commit()
		if err != nil && cannotCommit.MatchString(err.Error()) {
			return false, nil
		}
		if err != nil {
			return false, err
		}
		if _, err = t.git(ctx, "push", "origin", "main"); err == nil {
			return true, nil
		}
	}
	return false, err
}

var cannotCommit = regexp.MustCompile(`CONFLICT|nothing to commit`)

// pushValues gives values such as tag-3 another number. It changes only the team's own files, and none that Holdfast has added.
func (t *team) pushValues(ctx context.Context, number int, names ...string) error {
	value := regexp.MustCompile(`\b(` + strings.Join(names, "|") + `)-\d+`)
	_, err := t.push(ctx, func() error {
		for file, first := range t.Files {
			if t.isEncrypted(file) {
				if err := t.replaceEncrypted(ctx, file, value, fmt.Sprint("$1-", number)); err != nil {
					return err
				}
				continue
			}
			if !strings.HasPrefix(file, "apps/") || !value.MatchString(first) {
				continue
			}
			path := filepath.Join(t.clone(), file)
			text, err := os.ReadFile(path)
			if err != nil {
				return err
			}
			if err := os.WriteFile(path, value.ReplaceAll(text, fmt.Append(nil, "$1-", number)), 0o600); err != nil {
				return err
			}
		}
		_, err := t.git(ctx, "commit", "--all", "--message=Release")
		return err
	})
	return err
}

// revert reverts the newest commit of an edit that it has not tried yet, and returns that commit's changes.
func (t *team) revert(ctx context.Context) ([]history.Change, error) {
	commits, err := t.commits(ctx)
	if err != nil {
		return nil, err
	}
	for _, commit := range slices.Backward(commits) {
		if !commit.OnBranch || commit.Undoes || slices.Contains(t.reverted, commit.Hash) {
			continue
		}
		t.reverted = append(t.reverted, commit.Hash)
		pushed, err := t.push(ctx, func() error {
			_, err := t.git(ctx, "revert", "--no-edit", commit.Hash)
			return err
		})
		if !pushed {
			return nil, err
		}
		return commit.Changes, nil
	}
	return nil, nil
}

// commits returns all that Holdfast has ever pushed, also to branches that are gone. A rejected push does not count.
func (t *team) commits(ctx context.Context) ([]history.Commit, error) {
	onBranch, err := gitIn(ctx, t.origin(), "rev-list", "main")
	if err != nil {
		return nil, err
	}
	const format = "--format=%H %P <%ce> <%ae> %(trailers:key=Holdfast-Undoes,separator=)"
	log, err := logOfAllBranches(ctx, t.origin(), "--reverse", "--topo-order", "--min-parents=1", "--no-merges", format)
	if err != nil {
		return nil, err
	}
	var commits []history.Commit
	for line := range strings.Lines(log) {
		var hash, parent, committer, author string
		if _, err := fmt.Sscan(line, &hash, &parent, &committer, &author); err != nil {
			return nil, fmt.Errorf("read %q of git log: %w", line, err)
		}
		if committer == "<"+colleague+">" {
			continue
		}
		changes, err := t.changes(ctx, parent, hash)
		if err != nil {
			return nil, err
		}
		commits = append(commits, history.Commit{
			Hash:     hash,
			Author:   strings.TrimSuffix(strings.Trim(author, "<>"), domain),
			OnBranch: strings.Contains(onBranch, hash),
			Undoes:   strings.Contains(line, "Holdfast-Undoes"),
			Changes:  changes,
		})
	}
	return commits, nil
}

func (t *team) changes(ctx context.Context, from, to string) ([]history.Change, error) {
	before, err := t.render(ctx, from)
	if err != nil {
		return nil, err
	}
	after, err := t.render(ctx, to)
	return history.Diff(stateOf(before).Unhashed(), stateOf(after).Unhashed()), err
}
