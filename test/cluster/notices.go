package cluster

import "context"

// StartGitmirrorWithNotices starts gitmirror with its receiver of push webhooks, and returns the URL to which the namespace and
// the name of a GitProvider are added.
func (w *World) StartGitmirrorWithNotices(ctx context.Context, args ...string) (string, error) {
	port, err := w.ports.more(1)
	if err != nil {
		return "", err
	}
	address := loopback(port[0])
	return "http://" + address + "/notices/", w.StartGitmirror(ctx, append(args, "--notice-bind-address="+address)...)
}
