//go:build !linux

package child

import "errors"

func confine(Task) error { return errors.New("only Linux can limit a process") }

func grantProcessorTime(Task) error { return nil }
