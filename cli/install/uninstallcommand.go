package install

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/holdfast-gitops/holdfast/cli/command"
	"github.com/holdfast-gitops/holdfast/cli/release"
)

// uninstallFlags are the flags of holdfast uninstall.
type uninstallFlags struct {
	command.SetupFlags
	force bool
}

// NewUninstallCommand returns holdfast uninstall.
func NewUninstallCommand(c *command.Cluster) *cobra.Command {
	var f uninstallFlags
	cmd := &cobra.Command{
		Use:   "uninstall",
		Short: "Hand everything back, and remove Holdfast from the cluster",
		Long: `Prints a plan, and asks. It then hands all apps back, uninstalls the Helm release, and restarts the controllers without their holders.
It deletes Holdfast's kinds with all their objects, the credentials and roles of holdfast adopt, and gitmirror's volumes.
It deletes the namespace if holdfast install has created it, and it has only Holdfast's objects. You can run it again at any time.

It changes nothing while an edit is not in Git, the restart may reset a live change, a gate blocks a commit,
or Git has objects of Holdfast's kinds.

Exit codes: 0 Holdfast is removed, 1 it is not, 2 wrong arguments.`,
		Args:              cobra.NoArgs,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, _ []string) error {
			target, err := openCluster(cmd, c, f.Timeout)
			if err != nil {
				return err
			}
			return command.Failed(f.run(cmd, c, target))
		},
	}
	f.AddTo(cmd)
	cmd.Flags().DurationVar(&f.Timeout, "timeout", 5*time.Minute, "how long each step may take")
	cmd.Flags().BoolVar(&f.force, "force", false, "go on although edits can be lost, a blocked commit is applied, or an app cannot be handed back")
	return cmd
}

func (f *uninstallFlags) run(cmd *cobra.Command, c *command.Cluster, target *Cluster) error {
	ctx, out := cmd.Context(), cmd.OutOrStdout()
	removal, err := target.PlanRemoval(ctx)
	if err != nil {
		return unchanged(ctx, err)
	}
	if len(removal.Steps) == 0 {
		command.PrintLine(out, "Holdfast is not installed.")
		return nil
	}
	command.PrintLine(out, c.Headline())
	command.PrintLine(out, "plan:")
	for _, step := range removal.Steps {
		command.PrintLine(out, "  "+step)
	}
	for _, line := range removal.Notes {
		command.PrintLine(out, line)
	}
	reach, err := c.Client()
	if err != nil {
		return err
	}
	release.WarnWaiting(ctx, reach, cmd.ErrOrStderr(), removal.Held)
	if err := f.checkLosses(cmd, target, removal); err != nil || f.DryRun {
		return err
	}
	if err := command.ConfirmChange(cmd, f.Yes, "Go on?"); err != nil {
		return err
	}
	if !f.Yes && !f.force { // users may have edited while the question was open
		if err := f.checkLosses(cmd, target, removal); err != nil {
			return err
		}
	}
	if err := target.Uninstall(ctx, out, removal, f.force); err != nil {
		return err
	}
	command.PrintLine(out, "Holdfast is removed. Revoke its credentials at your Git host.")
	return nil
}

func (f *uninstallFlags) checkLosses(cmd *cobra.Command, target *Cluster, removal *Removal) error {
	losses, err := target.Losses(cmd.Context(), removal)
	if err != nil {
		return unchanged(cmd.Context(), err)
	}
	return command.RefuseLosses(cmd, losses, f.force)
}
