package access

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/helm/pull"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

const (
	followWithin = 10 * time.Second // for all charts
	followAtOnce = 8
)

// Missing returns the reported hosts that the list still lacks, with those that their charts lead to.
//
// gitmirror sees only the first missing host of a chart, because it may not ask that host. So this program follows each such chart
// from the user's machine, without credentials.
func (h ChartHosts) Missing(ctx context.Context, reported []v1alpha1.MissingHost) (missing remedy.MissingHosts) {
	var needed []string
	charts := map[pull.Chart]bool{}
	for _, one := range reported {
		needed = append(needed, one.Host)
		if one.Chart != nil && len(h.Lacking([]string{one.Host})) > 0 {
			charts[pull.Chart(*one.Chart)] = true
		}
	}
	ctx, cancel := context.WithTimeout(ctx, followWithin)
	defer cancel()
	var mu sync.Mutex
	var following errgroup.Group
	following.SetLimit(followAtOnce)
	for chart := range charts {
		following.Go(func() error {
			hosts, err := pull.HostsOf(ctx, chart)
			mu.Lock()
			defer mu.Unlock()
			needed = append(needed, hosts...)
			return err
		})
	}
	missing.Partial = following.Wait() != nil
	missing.Hosts = h.Lacking(needed)
	return missing
}

// Problem returns the problem that hosts are missing, with the one command that adds them all; or nil.
func (h ChartHosts) Problem(missing remedy.MissingHosts) *remedy.Problem {
	if len(missing.Hosts) == 0 {
		return nil
	}
	advice := "if you trust these hosts, add them to helm.chartHosts"
	if missing.Partial {
		advice += ". This machine could not follow each chart to its archive, so run holdfast doctor afterwards"
	}
	return remedy.Problemf("gitmirror may not pull from %s", strings.Join(missing.Hosts, ", ")).Mend(advice, h.Allow(missing.Hosts))
}

// ReportedHosts returns the missing hosts of all GitTargets.
func ReportedHosts(targets []v1alpha1.GitTarget) (all []v1alpha1.MissingHost) {
	for _, t := range targets {
		all = slices.Concat(all, t.Status.Uneditable.MissingHosts)
	}
	return all
}
