package cluster

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// LogsVariable names the folder in which hack/stage keeps the logs of a stage.
const LogsVariable = "HOLDFAST_LOGS"

// recordCPU adds the CPU seconds of a process that has ended to the file that hack/stage sums up. The figure is only for
// information, so errors are ignored.
func (p *process) recordCPU() {
	dir, state := os.Getenv(LogsVariable), p.cmd.ProcessState
	if dir == "" || state == nil {
		return
	}
	file, err := os.OpenFile(filepath.Join(dir, "cpu.txt"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return
	}
	program, _, _ := strings.Cut(p.name, ".") // without the pod of a pair
	_, _ = fmt.Fprintf(file, "%s %.2f\n", program, (state.UserTime() + state.SystemTime()).Seconds())
	_ = file.Close()
}
