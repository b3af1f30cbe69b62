package connect

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/holdfast-gitops/holdfast/cli/command"
)

// disconnectFlags are the flags of holdfast disconnect.
type disconnectFlags struct {
	command.SetupFlags
	force bool
}

// NewDisconnectCommand returns holdfast disconnect.
func NewDisconnectCommand(c *command.Cluster) *cobra.Command {
	var f disconnectFlags
	cmd := &cobra.Command{
		Use:   "disconnect CONTEXT",
		Short: "Hand back the apps of another cluster, and remove the access to it",
		Long: `Prints a plan, and asks. It then takes the cluster out of each HoldPolicy, waits until its apps are handed back, and deletes what
holdfast connect has created in both clusters. You can run it again at any time.

It changes nothing while an edit there is not in Git, or an app there has a pause or a blocked commit.
For a cluster that is gone, give the name of its KubeProvider in place of CONTEXT, and add --force.

Exit codes: 0 the cluster is not connected any more, 1 it is, 2 wrong arguments.`,
		Args:              func(_ *cobra.Command, args []string) error { return checkContext(args, f.Timeout) },
		ValidArgsFunction: c.CompleteContexts,
		RunE:              func(cmd *cobra.Command, args []string) error { return command.Failed(f.run(cmd, c, args[0])) },
	}
	f.AddTo(cmd)
	cmd.Flags().DurationVar(&f.Timeout, "timeout", 5*time.Minute, "how long each step may take")
	cmd.Flags().BoolVar(&f.force, "force", false, "go on although edits can be lost, a pause ends, or the cluster does not answer")
	return cmd
}

// plan returns nil if the cluster is not connected.
func (f *disconnectFlags) plan(ctx context.Context, c *command.Cluster, arg string) (*Removal, error) {
	hub, err := currentCluster(c)
	if err != nil {
		return nil, err
	}
	var name string
	spoke, err := clusterOfContext(c, arg)
	if err == nil {
		name, err = nameOf(ctx, hub, spoke)
	}
	switch {
	case name != "":
		return NewRemoval(ctx, hub, spoke, name)
	case f.force:
		return NewRemoval(ctx, hub, nil, arg)
	case err != nil:
		return nil, fmt.Errorf("%w. For a cluster that is gone, name its KubeProvider and add --force", err)
	}
	return nil, nil
}

func (f *disconnectFlags) run(cmd *cobra.Command, c *command.Cluster, arg string) error {
	out := cmd.OutOrStdout()
	removal, err := f.plan(cmd.Context(), c, arg)
	if err != nil {
		return err
	}
	if removal == nil {
		command.PrintLine(out, "The cluster of context "+arg+" is not connected.")
		return nil
	}
	for _, line := range append([]string{c.Headline()}, removal.Lines()...) {
		command.PrintLine(out, line)
	}
	if err := f.checkLosses(cmd, removal); err != nil || f.DryRun {
		return err
	}
	if err := command.ConfirmChange(cmd, f.Yes, "Go on?"); err != nil {
		return err
	}
	if !f.Yes && !f.force { // users may have edited while the question was open
		if err := f.checkLosses(cmd, removal); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), f.Timeout)
	defer cancel()
	if err := removal.Disconnect(ctx); err != nil {
		return err
	}
	command.PrintLine(out, removal.Name+" is disconnected.")
	return nil
}

func (f *disconnectFlags) checkLosses(cmd *cobra.Command, removal *Removal) error {
	losses, err := removal.Losses(cmd.Context())
	if err != nil {
		return err
	}
	return command.RefuseLosses(cmd, losses, f.force)
}
