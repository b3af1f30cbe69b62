package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
)

// A repository's objects do not tell which commits its branches have had, because Git also keeps the objects of a push that it
// rejects. Its reflog does not either, because that ends with its branch. So a hook lists the tip of each accepted push.
const (
	tipsFile = "accepted-tips"
	tipsHook = `#!/bin/sh
while read -r old new branch; do echo "$new"; done >>` + tipsFile + "\n"
)

// recordTips makes a bare repository remember each push that it accepts from now on.
func recordTips(repository string) error {
	hooks := filepath.Join(repository, "hooks")
	return errors.Join(
		os.WriteFile(filepath.Join(repository, tipsFile), nil, 0o600),
		os.MkdirAll(hooks, 0o700),
		os.WriteFile(filepath.Join(hooks, "post-receive"), []byte(tipsHook), 0o700),
	)
}

// logOfAllBranches runs git log for all commits that a branch has, or has had since recordTips.
func logOfAllBranches(ctx context.Context, repository string, options ...string) (string, error) {
	tips, err := os.ReadFile(filepath.Join(repository, tipsFile))
	if err != nil {
		return "", err
	}
	// The deletion of a branch has a tip of zeros, which is no commit.
	args := append([]string{"log", "--all", "--ignore-missing"}, options...)
	return gitIn(ctx, repository, append(args, strings.Fields(string(tips))...)...)
}
