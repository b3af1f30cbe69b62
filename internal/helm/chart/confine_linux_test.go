//go:build !cgo

package chart

import (
	"syscall"
	"testing"

	"github.com/holdfast-gitops/holdfast/internal/program/child"
)

// Without a limit on the address space, the process would fill the text unless its collector failed first. So there are several tries.
func TestOneLargeAllocationIsNeverFilled(t *testing.T) {
	for range 20 {
		c := open(t, printing(`{{repeat 1000000000 "x"}}`), Options{})
		_, err := c.Render(nil)
		c.Close()
		if peak := c.session.Cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss << 10; err == nil || peak > 2*child.Helm.Memory {
			t.Fatalf("the process has used %d MiB: %v", peak>>20, err)
		}
	}
}
