package main

import (
	"context"
	"os"

	"k8s.io/client-go/rest"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/gate/observe"
	"github.com/holdfast-gitops/holdfast/internal/kustomize"
	"github.com/holdfast-gitops/holdfast/internal/program/child"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// renderedFiles is how many parsed files the holder remembers.
const renderedFiles = 10_000

// newSurveyor returns what plans for the gate. One build runs at a time, because all count against the container's memory.
func newSurveyor(ctx context.Context, config *rest.Config, remote bool) (*observe.Flux, error) {
	self, err := os.Executable()
	build := kustomize.Isolated(ctx, child.NewPool(self, 0), "holder") // all as one team
	by := &observe.Flux{Config: config, Remote: remote, Renderer: render.New(renderedFiles, build)}
	if account, known := os.LookupEnv(v1alpha1.DefaultAccountVariable); known {
		by.DefaultAccount = &account
	}
	return by, err
}
