//go:build tools

// Package source pins source-controller of Flux 2.8. The module proxy has no older one.
package source

import (
	_ "github.com/fluxcd/source-controller"
)
