package releases

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"helm.sh/helm/v4/pkg/action"
	"helm.sh/helm/v4/pkg/kube"
	"helm.sh/helm/v4/pkg/release"
	"helm.sh/helm/v4/pkg/release/common"
	releasev1 "helm.sh/helm/v4/pkg/release/v1"
	releaseutil "helm.sh/helm/v4/pkg/release/v1/util"
	"helm.sh/helm/v4/pkg/storage/driver"
	"k8s.io/apimachinery/pkg/types"
)

// maxHistory is how many revisions the helm command keeps too.
const maxHistory = 10

// Client acts on one release.
type Client struct {
	name   types.NamespacedName
	config *action.Configuration
}

// Revision is the state of a release that an upgrade starts from.
type Revision struct {
	Number int
	Chart  Chart
	Values Values // without the chart's defaults
	Busy   bool   // another operation runs, or was killed

	serverSide bool // Helm 3 applies on the client, which meets no conflict, and fails if it is told to force one
}

// Change is an install or an upgrade.
type Change struct {
	From    *Revision // nil for an install
	Chart   Chart
	Values  Values // they replace those of From
	Wait    bool   // until the objects are ready
	Timeout time.Duration

	TakeOver bool // an upgrade also sets the fields that another field manager has changed
}

func (c Change) strategy() kube.WaitStrategy {
	if c.Wait {
		return kube.StatusWatcherStrategy
	}
	return kube.HookOnlyStrategy
}

// Current returns the deployed revision, or else the last one. It returns nil if the release is not installed.
func (c *Client) Current() (*Revision, error) {
	history, err := c.history()
	if err != nil || len(history) == 0 {
		return nil, err
	}
	current := history[len(history)-1]
	status := current.Info.Status
	if status == common.StatusUninstalled {
		return nil, nil
	}
	for _, revision := range history {
		if revision.Info.Status == common.StatusDeployed {
			current = revision
		}
	}
	busy := status.IsPending() || status == common.StatusUninstalling
	return &Revision{
		Number: current.Version, Chart: chartOf(current.Chart), Values: current.Config, Busy: busy,
		serverSide: current.ApplyMethod == string(releasev1.ApplyMethodServerSideApply),
	}, nil
}

// history returns the revisions, oldest first.
func (c *Client) history() (history []*releasev1.Release, _ error) {
	stored, err := c.config.Releases.History(c.name.Name)
	if err != nil && !errors.Is(err, driver.ErrReleaseNotFound) {
		return nil, fmt.Errorf("read the Helm release %s: %w", c.name, err)
	}
	for _, entry := range stored {
		revision, ok := entry.(*releasev1.Release)
		if !ok {
			return nil, fmt.Errorf("the Helm release %s has the unknown format %T", c.name, entry)
		}
		history = append(history, revision)
	}
	releaseutil.SortByRevision(history)
	return history, nil
}

// Apply makes a change, and reports whether there is something to Revert, also after an error.
//
// The end of ctx ends only the waiting. With its own context, Helm would return while it still writes objects.
func (c *Client) Apply(ctx context.Context, change Change) (begun bool, _ error) {
	run := c.upgrade
	if change.From == nil {
		run = c.install
	}
	result, err := run(change, kube.WithWaitContext(ctx))
	// A revision stays pending if Helm refuses it before the first write, for example because another client was faster.
	revision, _ := result.(*releasev1.Release)
	return revision != nil && !revision.Info.Status.IsPending(), err
}

func (c *Client) install(change Change, options ...kube.WaitOption) (release.Releaser, error) {
	install := action.NewInstall(c.config)
	install.ReleaseName, install.Namespace = c.name.Name, c.name.Namespace
	install.Replace = true // after helm uninstall --keep-history
	install.WaitStrategy, install.WaitOptions = change.strategy(), options
	install.Timeout = change.Timeout
	return install.Run(change.Chart.content, change.Values)
}

func (c *Client) upgrade(change Change, options ...kube.WaitOption) (release.Releaser, error) {
	upgrade := action.NewUpgrade(c.config)
	upgrade.Namespace = c.name.Namespace
	upgrade.ResetValues = true
	upgrade.ServerSideApply = strconv.FormatBool(change.From.serverSide) // by default, a later revision that has failed would decide
	upgrade.ForceConflicts = change.TakeOver && change.From.serverSide
	upgrade.MaxHistory = maxHistory
	upgrade.WaitStrategy, upgrade.WaitOptions = change.strategy(), options
	upgrade.Timeout = change.Timeout
	return upgrade.Run(c.name.Name, change.Chart.content, change.Values)
}

// Revert removes an install, or rolls an upgrade back. It does not wait for pods.
// A rollback also sets the fields that another field manager has changed, because a conflict would leave the release failed.
func (c *Client) Revert(change Change) error {
	if change.From == nil {
		return c.Uninstall()
	}
	rollback := action.NewRollback(c.config)
	rollback.Version = change.From.Number
	rollback.ForceConflicts = change.From.serverSide
	rollback.MaxHistory = maxHistory
	rollback.WaitStrategy = kube.HookOnlyStrategy
	rollback.Timeout = change.Timeout
	return rollback.Run(c.name.Name)
}

// Uninstall removes the release, if it exists. It runs no hook, and does not wait for pods.
func (c *Client) Uninstall() error {
	uninstall := action.NewUninstall(c.config)
	uninstall.DisableHooks = true
	uninstall.WaitStrategy = kube.HookOnlyStrategy
	uninstall.DeletionPropagation = "background"
	if _, err := uninstall.Run(c.name.Name); err != nil && !errors.Is(err, driver.ErrReleaseNotFound) {
		return fmt.Errorf("uninstall the Helm release %s: %w", c.name, err)
	}
	return nil
}
