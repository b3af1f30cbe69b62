package main

import (
	"context"
	"fmt"
	"strings"
)

// addRemoteBase publishes the base of a team, and gives files the overlay of it. The base is a folder of another repository, and
// lists the ConfigMap spare by the URL of a file.
func (s *site) addRemoteBase(ctx context.Context, team string, files map[string]string) error {
	repository := team + "-upstream"
	folder := fmt.Sprintf("%s/%s.git/base?ref=main", s.bases.URL, repository)
	files["apps/kustomization.yaml"] = strings.Replace(fixture("overlay.yaml"), "../base\n  - spare.yaml", folder, 1)
	delete(files, "apps/spare.yaml")
	return s.world.Git.AddRepo(ctx, repository, map[string]string{
		"base/kustomization.yaml": fmt.Sprintf("resources:\n  - web.yaml\n  - %s/raw/%s/spare.yaml\n", s.bases.URL, repository),
		"base/web.yaml":           fixture("plain/web.yaml"),
		"spare.yaml":              fixture("plain/spare.yaml"),
	})
}
