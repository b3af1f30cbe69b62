package scene

import (
	"context"
	"fmt"

	"github.com/holdfast-gitops/holdfast/test/cluster/gitserver"
)

// TakeNotices gives the team's GitProvider a token for push notices.
func (t *Team) TakeNotices(ctx context.Context) error {
	return t.World.Apply(ctx, fmt.Sprintf(`---
{apiVersion: v1, kind: Secret, metadata: {name: hook, namespace: %[1]s}, stringData: {token: %[1]s}}
---
{apiVersion: holdfast.dev/v1alpha1, kind: GitProvider, metadata: {name: repo, namespace: %[1]s}, spec: {url: %[2]q, noticeSecretRef: {name: hook}}}`,
		t.Name, t.World.Git.URL(t.Name)))
}

// Webhook returns the webhook with that token. receiver is what World.StartGitmirrorWithNotices returns.
func (t *Team) Webhook(receiver string) gitserver.Webhook {
	return gitserver.Webhook{URL: receiver + t.Name + "/repo", Token: t.Name}
}
