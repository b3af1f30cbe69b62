package cluster

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

// Prometheus is the name of that component.
const Prometheus = "prometheus"

// StartPrometheus starts the prometheus that is on PATH, and returns its URL. Twice a second it scrapes gitmirror and the
// holder beside Flux, and evaluates the rule file. Their series have the label namespace, as with the chart's PodMonitors.
func (w *World) StartPrometheus(ctx context.Context, ruleFile string) (string, error) {
	program, err := exec.LookPath(Prometheus)
	if err != nil {
		return "", err
	}
	if err := (binaries{Prometheus: program}).linkInto(w.path("bin")); err != nil {
		return "", err
	}
	ports, err := w.ports.more(1)
	if err != nil {
		return "", err
	}
	dir, err := os.MkdirTemp(w.Dir, "prometheus-")
	if err != nil {
		return "", err
	}
	config := filepath.Join(dir, "prometheus.yaml")
	if err := os.WriteFile(config, fmt.Appendf(nil, `
global: {scrape_interval: 500ms, evaluation_interval: 500ms}
rule_files: [%q]
scrape_configs:
  - {job_name: gitmirror, static_configs: [{targets: [%q], labels: {namespace: %s}}]}
  - {job_name: holder, static_configs: [{targets: [%q], labels: {namespace: %s}}]}
`, ruleFile, loopback(w.ports.gitmirrorMetrics), HoldfastNamespace, loopback(w.ports.holderStatus), FluxNamespace), 0o600); err != nil {
		return "", err
	}
	address := loopback(ports[0])
	return "http://" + address, w.run(ctx, component{
		name: Prometheus, grace: time.Second, ready: w.answers("http://" + address + "/-/ready"),
		args: []string{"--config.file=" + config, "--storage.tsdb.path=" + filepath.Join(dir, "data"), "--web.listen-address=" + address},
	})
}

// StopPrometheus ends Prometheus.
func (w *World) StopPrometheus() error { return w.end(Prometheus, (*process).kill) }
