// Command histories plays random histories of edits, pushes and faults against the running product, and checks its promises from
// outside. docs/develop/histories.md explains it.
//
//	histories [flags] [SEED | FIRST-LAST | expected | LINE]...
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/histories/history"
)

var (
	parallel = flag.Int("parallel", 8, "how many histories without a fault run at a time")
	shrink   = flag.Bool("shrink", true, "shrink the first history that fails in an unexpected way")
)

func main() {
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, flag.Args(), cmp.Or(os.Getenv("AUTHORS"), "admission"))
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "histories:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string, authors string) (err error) {
	if authors != "admission" && authors != "audit" {
		return fmt.Errorf("AUTHORS=%s is unknown; use admission or audit", authors)
	}
	histories, err := history.Choose(args)
	if err != nil {
		return err
	}
	world, err := cluster.Start(ctx, cluster.Options{WithoutAudit: authors != "audit"})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, world.Stop()) }()
	site, err := install(ctx, world, authors)
	if err != nil {
		return err
	}

	results := site.runAll(ctx, histories)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	var clean, failed int
	for _, result := range results {
		switch {
		case result.hasFailed():
			failed++
		case result.isClean():
			clean++
		}
	}
	fmt.Printf("== histories: %d; clean: %d; with expected faults: %d; failed: %d\n", len(results), clean, len(results)-clean-failed, failed)
	if failed == 0 {
		return nil
	}
	if *shrink {
		site.shrinkFirst(ctx, results)
	}
	return errors.New("to replay a history, and keep its record and logs, run: make histories KEEP=1 HISTORY='LINE'")
}

// runAll runs the histories without a fault side by side, and then each other one alone.
func (s *site) runAll(ctx context.Context, histories []history.History) []result {
	results := make([]result, len(histories))
	var ended atomic.Int32
	play := func(i int) {
		begin := time.Now()
		results[i] = s.run(ctx, histories[i])
		if ctx.Err() == nil {
			fmt.Printf("%s\n• %d of %d, in %.0f s\n", results[i], ended.Add(1), len(histories), time.Since(begin).Seconds())
		}
	}
	var together errgroup.Group
	together.SetLimit(max(*parallel, 1))
	for i, h := range histories {
		if !h.HasFault() {
			together.Go(func() error {
				play(i)
				return nil
			})
		}
	}
	_ = together.Wait() // the results have the errors
	for i, h := range histories {
		if h.HasFault() {
			play(i)
		}
	}
	return results
}

func (s *site) shrinkFirst(ctx context.Context, results []result) {
	first := slices.IndexFunc(results, func(r result) bool { return len(r.unexpected()) > 0 })
	if first < 0 {
		return
	}
	breach := results[first].unexpected()[0]
	shortest := history.Shrink(results[first].history, func(h history.History) bool {
		fmt.Printf("shrinking: '%s'\n", h)
		return slices.Contains(s.run(ctx, h).unexpected(), breach)
	})
	fmt.Printf("--- FAIL: %s\n    make histories HISTORY='%s'\n", breach, shortest)
}
