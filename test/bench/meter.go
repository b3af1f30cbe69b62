package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"time"

	"k8s.io/client-go/rest"

	"github.com/holdfast-gitops/holdfast/test/cluster"
)

const (
	// A world is calm when its programs have used less than calmLoad of one core for calmFor. That is longer than the
	// delays after a push, and than the second in which gitmirror takes only one notice.
	calmLoad = 0.2
	calmFor  = 2 * time.Second

	calmBound   = 5 * time.Minute
	sampleEvery = 250 * time.Millisecond

	// How long idle use is sampled. With many GitTargets, a sample needs a whole period of the polls of gitmirror.
	briefly = 2 * time.Second
	onePoll = 10 * time.Second

	idleSpans = 3
)

// meter measures what the programs of a world spend, from outside of them.
type meter struct {
	world     *cluster.World
	http      *http.Client
	apiServer string
	idle      amounts // cores that each program used at the last calibration
}

func newMeter(w *cluster.World) (*meter, error) {
	config := w.RESTConfig(cluster.Admin)
	c, err := rest.HTTPClientFor(config)
	return &meter{world: w, http: c, apiServer: config.Host}, err
}

// calibrate waits until the world is calm, and notes what its programs use in the next spans.
func (m *meter) calibrate(ctx context.Context, span time.Duration) error {
	cpu, err := m.awaitCalm(ctx)
	if err != nil {
		return err
	}
	readings := []amounts{cpu}
	for range idleSpans {
		if err := pause(ctx, span); err != nil {
			return err
		}
		if cpu, err = m.cpu(); err != nil {
			return err
		}
		readings = append(readings, cpu)
	}
	m.idle = idleUse(readings, span)
	return nil
}

// measure returns the time of a run, and what was spent from its start until the world was calm again. Idle use is subtracted.
func (m *meter) measure(ctx context.Context, run contestant) (time.Duration, cost, error) {
	var before, spent cost
	var err error
	if before.requests, err = m.requests(ctx); err != nil { // a scrape costs processor time, so it is outside
		return 0, spent, err
	}
	begin := time.Now()
	if before.cpu, err = m.cpu(); err != nil {
		return 0, spent, err
	}
	took, err := run(ctx)
	if err != nil {
		return 0, spent, err
	}
	if spent.cpu, err = m.awaitCalm(ctx); err != nil {
		return 0, spent, err
	}
	spent.cpu.add(before.cpu, -1)
	spent.cpu.add(m.idle, -time.Since(begin).Seconds())
	if spent.requests, err = m.requests(ctx); err != nil {
		return 0, spent, err
	}
	spent.requests.add(before.requests, -1)
	return took, spent, nil
}

// awaitCalm waits until the world is calm, and returns the processor time of its programs. It sends them no request.
func (m *meter) awaitCalm(ctx context.Context) (amounts, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, calmBound, fmt.Errorf("the programs are still busy after %s", calmBound))
	defer cancel()
	const span = int(calmFor / sampleEvery)
	var totals []float64
	for {
		cpu, err := m.cpu()
		if err != nil {
			return nil, err
		}
		totals = append(totals, cpu.total())
		if last := len(totals) - 1; last >= span && totals[last]-totals[last-span] < calmLoad*calmFor.Seconds() {
			return cpu, nil
		}
		if err := pause(ctx, sampleEvery); err != nil {
			return nil, err
		}
	}
}

// cpu returns the seconds of processor time that each program has used. kube-controller-manager has no part in an apply.
func (m *meter) cpu() (amounts, error) {
	programs := m.world.PIDs()
	delete(programs, cluster.ControllerManager)
	cpu := amounts{}
	for name, pid := range programs {
		stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
		if err == nil {
			cpu[name], err = cpuIn(string(stat))
		}
		if err != nil {
			return nil, fmt.Errorf("read the processor time of %s: %w", name, err)
		}
	}
	return cpu, nil
}

func (m *meter) requests(ctx context.Context) (amounts, error) {
	metrics, err := readMetricsWith(ctx, m.http, m.apiServer)
	return requestsIn(metrics), err
}
