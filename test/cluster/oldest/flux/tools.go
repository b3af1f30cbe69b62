//go:build tools

// Package flux pins kustomize- and helm-controller of Flux 2.7.
package flux

import (
	_ "github.com/fluxcd/helm-controller"
	_ "github.com/fluxcd/kustomize-controller"
)
