package gitserver

import (
	"context"
	"fmt"
	"net/http"
)

// Webhook is where a Git host announces a push.
type Webhook struct{ URL, Token string }

// Send announces a push, as GitLab does.
func (h Webhook) Send(ctx context.Context) error {
	call, err := http.NewRequestWithContext(ctx, http.MethodPost, h.URL, nil)
	if err != nil {
		return err
	}
	call.Header.Set("X-Gitlab-Token", h.Token)
	answer, err := http.DefaultClient.Do(call)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		return fmt.Errorf("the webhook got %s", answer.Status)
	}
	return nil
}

// SetWebhook makes the server announce each later push and each Commit, in any of its repositories.
func (s *Server) SetWebhook(h Webhook) { s.webhook.Store(&h) }

// announce sends the webhook, if there is one.
func (s *Server) announce(ctx context.Context) error {
	h := s.webhook.Load()
	if h == nil {
		return nil
	}
	return h.Send(ctx)
}
