package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/access"
)

// fieldManager owns what a user sets on a trigger with this command. Flux would remove the fields of kubectl.
const fieldManager = "holdfast-cli"

// eachTrigger calls do for the triggers that args name, or without args for all in the scope, and prints a line for each. It
// does nothing if a name is wrong. If do fails for one trigger, the others still get their turn.
func (c *cluster) eachTrigger(cmd *cobra.Command, args []string, do func(client.Client, v1alpha1.Trigger) (string, error)) error {
	names, err := c.names(args)
	if err != nil {
		return err
	}
	reach, err := c.client()
	if err != nil {
		return failed(err)
	}
	var all []v1alpha1.Trigger
	if len(names) > 0 {
		all, err = getTriggers(cmd.Context(), reach, names)
	} else {
		all, err = c.listTriggers(cmd, reach)
	}
	if err != nil {
		return failure{err}
	}
	failures := 0
	for _, t := range all {
		name := v1alpha1.KindOf(t) + " " + client.ObjectKeyFromObject(t).String()
		if said, err := do(reach, t); err != nil {
			failures++
			printLine(cmd.ErrOrStderr(), name+": "+err.Error())
		} else {
			printLine(cmd.OutOrStdout(), name+": "+said)
		}
	}
	if failures > 0 {
		return failure{fmt.Errorf("%s has failed for %d of %d triggers", cmd.Name(), failures, len(all))}
	}
	return nil
}

// getTriggers returns the triggers of both kinds that have these names. A user of one kind needs no right to the other.
func getTriggers(ctx context.Context, c client.Client, names []client.ObjectKey) (all []v1alpha1.Trigger, _ error) {
	for _, name := range names {
		var forbidden error
		before := len(all)
		for _, t := range []v1alpha1.Trigger{&v1alpha1.FluxTrigger{}, &v1alpha1.ArgoCDTrigger{}} {
			switch err := access.Advise("get", access.ResourceOf(t), name.Namespace, c.Get(ctx, name, t)); {
			case err == nil:
				all = append(all, t)
			case apierrors.IsForbidden(err):
				forbidden = cmp.Or(forbidden, err)
			case !access.Gone(err):
				return nil, err
			}
		}
		if len(all) == before {
			return nil, cmp.Or(forbidden, fmt.Errorf("there is no trigger %s; %s", name, access.Meant(ctx, c, name)))
		}
	}
	return all, nil
}

// listTriggers returns the triggers in the scope. It warns of a kind that the caller may not list.
func (c *cluster) listTriggers(cmd *cobra.Command, reach client.Client) (all []v1alpha1.Trigger, _ error) {
	namespace, err := c.scope()
	if err != nil {
		return nil, err
	}
	var forbidden []error
	for i, list := range []v1alpha1.TriggerList{&v1alpha1.FluxTriggerList{}, &v1alpha1.ArgoCDTriggerList{}} {
		err := access.Advise("list", []string{access.FluxTriggers, access.ArgoCDTriggers}[i], namespace, reach.List(cmd.Context(), list, client.InNamespace(namespace)))
		if apierrors.IsForbidden(err) {
			forbidden = append(forbidden, err)
		} else if err != nil && !access.Gone(err) {
			return nil, err
		}
		all = append(all, list.Triggers()...)
	}
	if len(all) == 0 {
		return nil, cmp.Or(errors.Join(forbidden...), errors.New("no trigger was found; holdfast status -A lists all"))
	}
	for _, err := range forbidden {
		printLine(cmd.ErrOrStderr(), "warning: "+err.Error())
	}
	return all, nil
}

// triggerOf reads the trigger that a GitTarget names. It returns nil if the GitTarget names none, or if the read fails.
func triggerOf(ctx context.Context, c client.Reader, target *v1alpha1.GitTarget) (v1alpha1.Trigger, error) {
	ref := target.Spec.ApplyTriggerRef
	if ref == nil {
		return nil, nil
	}
	trigger := access.TriggerOfKind(ref.Kind)
	if err := c.Get(ctx, client.ObjectKey{Namespace: target.Namespace, Name: ref.Name}, trigger); err != nil {
		return nil, fmt.Errorf("get %s %s: %w", ref.Kind, ref.Name, err)
	}
	return trigger, nil
}
