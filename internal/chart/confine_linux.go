package chart

import (
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"
)

// confine has the kernel limit this process. A watchdog would be too late for one large allocation.
func confine() error {
	used, err := dataSize()
	if err != nil {
		return err
	}
	exhausted := make(chan os.Signal, 1)
	signal.Notify(exhausted, syscall.SIGXCPU)
	go func() {
		<-exhausted
		fmt.Fprint(os.Stderr, tooSlow)
		os.Exit(1)
	}()
	time.AfterFunc(lifetime, func() { os.Exit(1) }) // the first timer also opens the descriptors that Go's runtime needs
	limit := func(resource int, most uint64) error {
		return syscall.Setrlimit(resource, &syscall.Rlimit{Cur: most, Max: most})
	}
	return errors.Join(
		limit(syscall.RLIMIT_DATA, used+maxMemory),
		limit(syscall.RLIMIT_CORE, 0),
		limit(syscall.RLIMIT_NOFILE, 0), // no new file or socket
	)
}

// dataSize returns the bytes that count against RLIMIT_DATA now. Go has reserved most of them without using them.
func dataSize() (uint64, error) {
	text, err := os.ReadFile("/proc/self/statm")
	if err != nil {
		return 0, err
	}
	var other, pages uint64
	_, err = fmt.Sscan(string(text), &other, &other, &other, &other, &other, &pages)
	return pages * uint64(os.Getpagesize()), err
}

// grantProcessorTime lets the process work for cpuOfRender more, within cpuOfProcess.
func grantProcessorTime() error {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		return err
	}
	until := time.Duration(usage.Utime.Nano()+usage.Stime.Nano()) + cpuOfRender
	seconds := func(d time.Duration) uint64 { return uint64(d.Round(time.Second) / time.Second) }
	return syscall.Setrlimit(syscall.RLIMIT_CPU, &syscall.Rlimit{Cur: seconds(min(until, cpuOfProcess)), Max: seconds(cpuOfProcess)})
}
