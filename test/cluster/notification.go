package cluster

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/holdfast-gitops/holdfast/test/cluster/buildcache"
)

// NotificationController is the component of Flux that passes events on to chats. Only a world that asks for it has it.
const NotificationController = "notification-controller"

const (
	notificationModule = "github.com/fluxcd/notification-controller"
	notificationUser   = "system:serviceaccount:flux-system:notification-controller"
)

// StartNotificationController installs the kinds Alert, Provider and Receiver, starts notification-controller, and returns the value for
// --events-addr. It builds the program if the cache has none, which takes minutes. So Build leaves it out.
func (w *World) StartNotificationController(ctx context.Context) (eventsAddress string, _ error) {
	if err := w.installNotificationController(ctx); err != nil {
		return "", fmt.Errorf("install notification-controller: %w", err)
	}
	ports, err := w.ports.more(3)
	if err != nil {
		return "", err
	}
	c := w.flux(NotificationController, notificationUser, ports[0], ports[1], "--events-addr="+loopback(ports[2]), "--receiverAddr="+loopback(w.ports.receivers))
	c.ready = dials(ports[2])
	return "http://" + loopback(ports[2]) + "/", w.run(ctx, c)
}

// ReceiverURL is where notification-controller takes the webhooks of Receivers, once it is started.
func (w *World) ReceiverURL() string { return "http://" + loopback(w.ports.receivers) }

func (w *World) installNotificationController(ctx context.Context) error {
	cache, err := openCache(w.options.Out)
	if err != nil {
		return err
	}
	program := buildcache.Program{Name: NotificationController, Dir: pins(w.root, "flux/notification"), Package: notificationModule, LDFlags: "-s -w"}
	built, err := cache.Get(ctx, program)
	if err != nil {
		return err
	}
	if err := (binaries{NotificationController: built}).linkInto(w.path("bin")); err != nil {
		return err
	}
	if err := w.InstallAlertKinds(ctx); err != nil {
		return err
	}
	if err := w.bind(ctx, "", "cluster-admin", "ClusterRole", notificationUser); err != nil {
		return err
	}
	return w.AddUser(notificationUser)
}

// InstallAlertKinds installs the kinds of notification-controller, and builds nothing.
func (w *World) InstallAlertKinds(ctx context.Context) error {
	dirs, err := moduleDirs(ctx, pins(w.root, "flux/notification"), notificationModule)
	if err != nil {
		return err
	}
	kinds, err := readFolder(filepath.Join(dirs[0], "config", "crd", "bases"))
	if err != nil {
		return err
	}
	if err := w.apply(ctx, kinds); err != nil {
		return err
	}
	for _, resource := range []string{"alerts", "providers"} {
		if err := w.waitEstablished(ctx, resource+".notification.toolkit.fluxcd.io"); err != nil {
			return err
		}
	}
	return nil
}
