package child

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// What a process writes when it ends at a limit.
const (
	tooSlow  = "out of processor time"
	tooLarge = "out of memory" // Go's runtime writes that too
)

// stderr stays when ServeIfAsked takes os.Stderr from the libraries.
var stderr = os.Stderr

// ServeIfAsked answers requests until its input ends, and then ends the process, if a Pool has started it for the task.
func ServeIfAsked[Request, Answer any](task Task, answer func(Request) Answer) {
	if len(os.Args) != 2 || os.Args[1] != task.argument {
		return
	}
	os.Stderr = nil           // kustomize warns there of deprecated fields
	log.SetOutput(io.Discard) // Helm's warnings have values
	runtime.GOMAXPROCS(2)     // each thread's stack counts as memory
	debug.SetGCPercent(400)
	debug.SetMemoryLimit(task.Memory / 2)
	debug.SetMaxStack(int(task.Memory / 4))
	if err := serve(task, answer); !errors.Is(err, io.EOF) {
		die(err.Error())
	}
	os.Exit(0)
}

func serve[Request, Answer any](task Task, answer func(Request) Answer) error {
	// A parent that was killed stops nothing. The first timer also opens the descriptors that Go's runtime needs.
	orphaned := time.AfterFunc(2*task.Within, func() { os.Exit(1) })
	if err := confine(task); err != nil {
		if !task.portable {
			return err
		}
		go watchMemory(task)
	}
	requests, answers := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for {
		orphaned.Stop()
		var r Request
		if err := requests.Decode(&r); err != nil {
			return err
		}
		orphaned.Reset(2 * task.Within)
		if err := grantProcessorTime(task); err != nil {
			return err
		}
		if err := answers.Encode(answer(r)); err != nil {
			return err
		}
	}
}

// watchMemory stands in for the kernel's limit.
func watchMemory(task Task) {
	used := []metrics.Sample{{Name: "/memory/classes/total:bytes"}}
	for range time.Tick(20 * time.Millisecond) {
		metrics.Read(used)
		if used[0].Value.Uint64() > uint64(task.Memory) {
			die(tooLarge)
		}
	}
}

func die(cause string) {
	fmt.Fprint(stderr, cause)
	os.Exit(1)
}
