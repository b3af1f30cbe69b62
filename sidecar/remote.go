package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/cluster"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/remote"
	"github.com/holdfast-gitops/holdfast/sidecar/controller"
)

// reach keeps the connection to the cluster of --kube-provider until ctx ends, and drives its appliers once it has answered. The
// kubeconfig is a file, so that the connection outlives the KubeProvider and can still hand back.
func (h *holder) reach(ctx context.Context) error {
	connection, log := remote.NewConnection(h.provider), ctrl.LoggerFrom(ctx).WithValues("kubeProvider", h.provider)
	uid, said := "", ""
	for first := true; ; first = false {
		found, err := h.check(ctx, connection, uid)
		if errors.Is(err, errReplaced) {
			return err
		}
		if first {
			r := &controller.Reconciler{Kind: h.kind, Client: h.triggers, Now: now, Metrics: h.counts}
			if err := (controller.Stranded{Reconciler: r, Unreachable: connection.Err}).SetupWithManager(h.mgr); err != nil {
				return err
			}
		}
		if err == nil && uid == "" {
			if uid = found; ctx.Err() == nil {
				if err := h.driveAway(ctx, connection, uid); err != nil {
					return err
				}
			}
		}
		wait, state := remote.CheckEvery, "it answers"
		if err != nil {
			wait, state = remote.RetryAfter, err.Error()
		}
		if state != said && ctx.Err() == nil {
			log.Info("the state of the other cluster has changed", "state", state)
		}
		said = state
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(wait):
		}
	}
}

// errReplaced ends the holder, because its caches are of the old cluster.
var errReplaced = errors.New("the KubeProvider is now another cluster; the holder starts again")

// check opens or closes the connection, and returns the uid of the cluster. uid is the one from before, or "".
func (h *holder) check(ctx context.Context, connection *remote.Connection, uid string) (string, error) {
	var p v1alpha1.KubeProvider
	errProvider := h.mgr.GetClient().Get(ctx, client.ObjectKey{Name: h.provider}, &p)
	kubeconfig, err := os.ReadFile(h.remoteKubeconfig)
	switch pinned := p.Status.ClusterUID; {
	case err != nil, apierrors.IsNotFound(errProvider):
	case errProvider != nil:
		err = errProvider
	case pinned == h.home:
		err = errors.New("the KubeProvider is the cluster of Holdfast, whose apps have holders of their own")
	case pinned == "" && uid == "":
		err = errors.New("gitmirror has not reached the cluster yet; see the status of the KubeProvider")
	case pinned != "" && uid != "" && pinned != uid:
		return "", errReplaced
	case pinned != "":
		uid = pinned
	}
	if ctx.Err() != nil { // the stop needs the connection
		return "", ctx.Err()
	}
	if err != nil {
		connection.Close(err)
		return "", err
	}
	found, err := connection.Check(context.WithoutCancel(ctx), kubeconfig, uid)
	return found.UID, err
}

// driveAway starts the caches of the other cluster, and drives its appliers.
func (h *holder) driveAway(ctx context.Context, connection *remote.Connection, uid string) error {
	appliers, err := cluster.New(connection.Config(), func(o *cluster.Options) { o.Scheme, o.Cache.ByObject = h.mgr.GetScheme(), h.cached() })
	if err == nil {
		err = h.mgr.Add(appliers)
	}
	if err != nil {
		return fmt.Errorf("set up the cluster of KubeProvider %s, which must have the kinds of %s: %w", h.provider, h.applier, err)
	}
	return h.drive(ctx, appliers, uid)
}
