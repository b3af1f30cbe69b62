package chat

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/retry"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// answerWithin is how long the API server or the webhook may take for one request.
const answerWithin = 10 * time.Second

var (
	// webhookRetries makes five tries within 15 seconds.
	webhookRetries = wait.Backoff{Steps: 5, Duration: time.Second, Factor: 2}

	// webhookClient follows no redirect, which would turn the POST into a GET and hide that the message is lost.
	webhookClient = &http.Client{
		Timeout:       answerWithin,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}

	// errNotTaken means that the webhook has not taken the message, and may do so later. Only then is it sent again: a webhook
	// that does not answer may have passed it on.
	errNotTaken = errors.New("the webhook does not take messages now")
)

// webhookBody is what the incoming webhooks of Slack and Mattermost take.
type webhookBody struct {
	Text string `json:"text"`
}

// postToWebhook posts one message. No error has the address, because its path is the credential.
func (s *Sender) postToWebhook(b burst) error {
	address, err := s.webhookAddress()
	if err != nil {
		return err
	}
	text := b.text()
	if b[0].Problem {
		text = ":warning: " + text
	}
	body, err := json.Marshal(webhookBody{Text: text})
	if err != nil {
		return err
	}
	isNotTaken := func(err error) bool { return errors.Is(err, errNotTaken) }
	return retry.OnError(webhookRetries, isNotTaken, func() error { return postJSON(address, body) })
}

// webhookAddress reads the Secret, so a new address needs no restart.
func (s *Sender) webhookAddress() (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), answerWithin)
	defer cancel()
	var secret corev1.Secret
	if err := s.opts.Secrets.Get(ctx, s.opts.WebhookSecret, &secret); err != nil {
		return "", fmt.Errorf("read the webhook's address from Secret %s: %w", s.opts.WebhookSecret, err)
	}
	address := strings.TrimSpace(string(secret.Data[v1alpha1.WebhookAddressKey]))
	parsed, err := url.Parse(address)
	if err != nil || parsed.Host == "" || parsed.Scheme != "https" && parsed.Scheme != "http" {
		return "", fmt.Errorf("the key %s of Secret %s must have the webhook's address, as https://HOST/PATH", v1alpha1.WebhookAddressKey, s.opts.WebhookSecret)
	}
	return address, nil
}

func postJSON(address string, body []byte) error {
	answer, err := webhookClient.Post(address, "application/json", bytes.NewReader(body))
	if connection, failed := errors.AsType[*net.OpError](err); failed && connection.Op == "dial" {
		return fmt.Errorf("%w: %w", errNotTaken, connection)
	}
	if err != nil {
		return fmt.Errorf("post to the webhook: %w", errors.Unwrap(err)) // the client wraps each error with the address
	}
	defer answer.Body.Close()
	switch code := answer.StatusCode; {
	case code == http.StatusTooManyRequests, code == http.StatusBadGateway, code == http.StatusServiceUnavailable:
		return fmt.Errorf("%w: status %d", errNotTaken, code)
	case code >= http.StatusMultipleChoices:
		return fmt.Errorf("the webhook has answered with status %d; check its address", code)
	}
	return nil
}
