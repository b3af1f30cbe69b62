package command

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/cli/release"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

func suspendCommand(c *cluster) *cobra.Command {
	return switchCommand(c, suspendTrigger, &cobra.Command{
		Use:   "suspend ([NAMESPACE/]TRIGGER... | --all)",
		Short: "Stop all applies of a trigger; edits still become commits",
		Long: `Sets spec.suspend of triggers. Their appliers stay held, and nothing is applied until holdfast resume. An operation that is
under way goes on to its end.`,
		Example: "  holdfast suspend team-a/web\n  holdfast suspend --all -A",
	})
}

func resumeCommand(c *cluster) *cobra.Command {
	return switchCommand(c, resumeTrigger, &cobra.Command{
		Use:     "resume ([NAMESPACE/]TRIGGER... | --all)",
		Short:   "Let a suspended trigger apply again",
		Long:    "Removes spec.suspend of triggers. Commits that have waited are applied as usual; holdfast apply does not wait for the quiet period.",
		Example: "  holdfast resume team-a/web",
	})
}

// switchCommand completes a command that calls do for the named triggers, or for all.
func switchCommand(c *cluster, do func(context.Context, client.Client, v1alpha1.Trigger) (string, error), cmd *cobra.Command) *cobra.Command {
	var all bool
	cmd.Long += "\n\nExit codes: 0 all are done; 1 at least one is not; 2 wrong arguments."
	cmd.ValidArgsFunction = c.completeNames(fluxTriggerKind, argoCDTriggerKind)
	cmd.Args = func(_ *cobra.Command, args []string) error {
		switch {
		case all && len(args) > 0:
			return errors.New("--all and names exclude each other")
		case !all && len(args) == 0:
			return errors.New("name triggers, or use --all")
		case !all && c.allNamespaces:
			return errors.New("--all-namespaces needs --all")
		}
		return nil
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return c.eachTrigger(cmd, args, func(reach client.Client, t v1alpha1.Trigger) (string, error) { return do(cmd.Context(), reach, t) })
	}
	cmd.Flags().BoolVar(&all, "all", false, "all triggers of the namespace")
	c.addAllNamespaces(cmd)
	return cmd
}

// suspendTrigger needs not wait for the holder, which records an operation only on the version of the trigger that it has read.
func suspendTrigger(ctx context.Context, c client.Client, t v1alpha1.Trigger) (string, error) {
	if err := patchTrigger(ctx, c, t, `{"spec":{"suspend":true}}`); err != nil {
		return "", err
	}
	said := "suspended"
	if op := t.Reported().Operation; op.InFlight() {
		said += fmt.Sprintf("; the apply of commit %.10s goes on to its end", op.Commit)
	}
	if !status.IsTrue(t.Reported().Conditions, v1alpha1.ConditionHeld) {
		said += fmt.Sprintf("; %s is not held, so it may still apply on its own", t.Applier())
	}
	return said + overwritten(t), nil
}

func resumeTrigger(ctx context.Context, c client.Client, t v1alpha1.Trigger) (string, error) {
	if !t.Common().Suspend {
		return "it is not suspended", nil
	}
	return "resumed" + overwritten(t), patchTrigger(ctx, c, t, `{"spec":{"suspend":null}}`)
}

// overwritten returns a warning if an applier may set the field again, or "".
func overwritten(t v1alpha1.Trigger) string {
	if by := release.AppliedBy(t); by != "" {
		return fmt.Sprintf("; %s applies this trigger, and undoes this if the manifest has spec.suspend", by)
	}
	return ""
}
