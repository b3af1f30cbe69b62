//go:build !linux

package chart

import "errors"

var errNoLimits = errors.New("only Linux can limit the render of a chart")

func confine() error { return errNoLimits }

func grantProcessorTime() error { return errNoLimits }
