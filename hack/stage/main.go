// Command stage runs one target of make for hack/test.sh. It keeps the whole output in a file, and prints the progress and
// a sum. After a failure it prints the cause, and names that file.
//
//	stage FOLDER TARGET
package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"sync"
	"syscall"
	"time"
)

const (
	progressEvery = 30 * time.Second
	// outputGrace is how long a process that make has left behind may keep the output open.
	outputGrace = 30 * time.Second
)

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: stage FOLDER TARGET")
		os.Exit(2)
	}
	if err := run(os.Args[1], os.Args[2]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(folder, target string) error {
	dir, err := filepath.Abs(filepath.Join(folder, target))
	if err != nil {
		return err
	}
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o700)); err != nil {
		return err
	}
	log, err := os.Create(filepath.Join(dir, "output.txt"))
	if err != nil {
		return err
	}
	defer log.Close()

	seen := &screen{}
	cmd := exec.Command("make", "--no-print-directory", target)
	cmd.Env = append(os.Environ(), "HOLDFAST_LOGS="+dir)
	cmd.Stdout = io.MultiWriter(log, seen)
	cmd.Stderr = cmd.Stdout
	cmd.WaitDelay = outputGrace
	// Ctrl-C reaches make too. The tests need their output until they have stopped their worlds.
	interrupts := make(chan os.Signal, 1)
	signal.Notify(interrupts, os.Interrupt, syscall.SIGTERM)
	begin := time.Now()
	go func() {
		for range time.Tick(progressEvery) {
			seen.printProgress(time.Since(begin))
		}
	}()
	err = cmd.Run()
	switch {
	case len(interrupts) > 0:
		return fmt.Errorf("== %s was interrupted. Its output is in %s", target, log.Name())
	case cmd.ProcessState == nil:
		return err
	case err != nil:
		return fmt.Errorf("== %s FAILED\n%s\n== the whole output is in %s", target, seen.cause(), log.Name())
	}

	cpu := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	fmt.Printf("== %s took %.0f s, and %.0f CPU seconds%s\n", target, time.Since(begin).Seconds(), cpu.Seconds(), seen.sum())
	records, err := os.ReadFile(filepath.Join(dir, "cpu.txt"))
	if err == nil { // only a stage with worlds has the file
		fmt.Println("   CPU seconds by program:", cpuByProgram(string(records)))
	}
	return nil
}

// screen prints the headlines of the output that is written to it.
type screen struct {
	mu sync.Mutex
	output
}

func (s *screen) Write(text []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, line := range s.add(string(text)) {
		fmt.Println(line)
	}
	return len(text), nil
}

func (s *screen) printProgress(since time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	fmt.Printf("   %s: %s\n", since.Round(time.Second), s.progress())
}
