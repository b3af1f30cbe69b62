package admission

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/go-logr/logr"
	registration "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/watch"
)

const (
	recheckEvery = time.Minute // another client may have changed the configuration
	retryAfter   = 5 * time.Second

	// inheritFor is how long the scopes of the leader before stay, because the targets need time to start.
	inheritFor = lasts
)

// Hook tells the API server of one cluster what to call its Receiver for.
type Hook struct {
	receiver *Receiver
	client   client.Client
	name     string
	server   *Server
	log      logr.Logger
	wake     chan struct{}

	inherited   scopes
	inheritedAt time.Time // zero until the configuration was read
	isProbed    bool      // holdfast connect has created the configuration
}

// Hook returns the Hook for a Receiver of the server. c reaches its cluster, without a cache.
func (s *Server) Hook(r *Receiver, c client.Client) *Hook {
	name := ConfigurationName
	if r != s.Own {
		name = RemoteConfigurationName
	}
	return &Hook{receiver: r, client: c, name: name, server: s, log: s.log, wake: make(chan struct{}, 1)}
}

// Wake says that what is watched may have changed. It does not block.
func (h *Hook) Wake() {
	select {
	case h.wake <- struct{}{}:
	default:
	}
}

// Keep keeps the configuration as watched says, until ctx ends. It calls turned when the Receiver's State may have changed.
func (h *Hook) Keep(ctx context.Context, watched func() []watch.Scope, turned func(context.Context)) {
	var wanted []registration.ValidatingWebhook
	due, called := time.NewTimer(0), h.receiver.called
	defer due.Stop()
	for {
		recheck := false
		select {
		case <-ctx.Done():
			return
		case <-called:
			called = nil
			turned(ctx)
		case <-h.wake:
		case <-due.C:
			recheck = true
		}
		if !recheck && equality.Semantic.DeepEqual(h.webhooks(watched()), wanted) {
			continue
		}
		problem := ""
		due.Reset(recheckEvery)
		err := h.inherit(ctx)
		wanted = h.webhooks(watched())
		if ctx.Err() != nil { // the targets of a leader that stops are ending
			return
		}
		if err == nil {
			err = h.write(ctx, wanted)
		}
		if err != nil && ctx.Err() == nil {
			problem = strings.ReplaceAll(err.Error(), h.receiver.secretPath(), "/…")
			due.Reset(retryAfter)
		}
		if _, before := h.receiver.State(); before != problem {
			h.log.Info("the state of the webhook configuration has changed", "name", h.name, "problem", problem)
			h.receiver.problem.Store(&problem)
			turned(ctx)
		}
	}
}

// inherit reads the scopes that the configuration has, once.
func (h *Hook) inherit(ctx context.Context) error {
	if !h.inheritedAt.IsZero() {
		return nil
	}
	var c registration.ValidatingWebhookConfiguration
	if err := h.client.Get(ctx, client.ObjectKey{Name: h.name}, &c); err != nil {
		return err
	}
	h.inherited, h.inheritedAt = scopesOf(c.Webhooks), time.Now()
	h.isProbed = c.Labels[v1alpha1.ConnectionLabel] != ""
	return nil
}

// webhooks returns those of all replicas.
func (h *Hook) webhooks(watched []watch.Scope) (all []registration.ValidatingWebhook) {
	var inherited scopes
	if time.Since(h.inheritedAt) < inheritFor {
		inherited = h.inherited
	}
	routes := h.server.routes(h.receiver)
	first := webhooks(slices.Concat(watched, inherited.watched), h.receiver.Bounds, routes[0])
	isHub := h.receiver == h.server.Own && h.server.hasHubUsers() // it may mirror nothing itself
	needsAuthors := len(first) > 0 || isHub
	if needsAuthors && h.receiver.argoCDServer() != "" {
		first = append(first, h.receiver.argoCDWebhook(routes[0]))
	}
	first = append(first, h.receiver.warningWebhooks(routes[0], inherited.unmirrored...)...)
	if h.isProbed {
		first = append(first, probeWebhook(routes[0]))
	}
	for i, to := range routes {
		for _, w := range first {
			if i > 0 {
				w.Name = fmt.Sprintf("replica-%d.%s", i, w.Name)
				w.ClientConfig = to
			}
			all = append(all, w)
		}
	}
	return all
}

// Clear removes all webhooks from the configuration. Keep must have ended.
func (h *Hook) Clear(ctx context.Context) error { return client.IgnoreNotFound(h.write(ctx, nil)) }

func (h *Hook) write(ctx context.Context, wanted []registration.ValidatingWebhook) error {
	return retry.RetryOnConflict(retry.DefaultRetry, func() error {
		var c registration.ValidatingWebhookConfiguration
		if err := h.client.Get(ctx, client.ObjectKey{Name: h.name}, &c); err != nil || equality.Semantic.DeepEqual(c.Webhooks, wanted) {
			return err
		}
		c.Webhooks = wanted
		return h.client.Update(ctx, c.DeepCopy()) // the answer is decoded into it, and the webhooks share their parts
	})
}
