package command

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// fieldManager owns what a user sets on a trigger with this command. Flux would remove the fields of kubectl.
const fieldManager = "holdfast-cli"

// triggerOfKind returns an empty trigger.
func triggerOfKind(kind string) v1alpha1.Trigger {
	if kind == argoCDTriggerKind.Kind {
		return &v1alpha1.ArgoCDTrigger{}
	}
	return &v1alpha1.FluxTrigger{}
}

// resourceOf returns the resource of a trigger as RBAC names it.
func resourceOf(t v1alpha1.Trigger) string {
	if v1alpha1.KindOf(t) == argoCDTriggerKind.Kind {
		return argocdTriggers
	}
	return triggers
}

// eachTrigger calls do for the triggers that args name, or without args for all in the scope, and prints a line for each. It
// does nothing if a name is wrong. If do fails for one trigger, the others still get their turn.
func (c *cluster) eachTrigger(cmd *cobra.Command, args []string, do func(client.Client, v1alpha1.Trigger) (string, error)) error {
	var names []client.ObjectKey
	for _, arg := range args {
		name, err := c.name(arg)
		if err != nil {
			return err
		}
		names = append(names, name)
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
			switch err := advise("get", resourceOf(t), name.Namespace, c.Get(ctx, name, t)); {
			case err == nil:
				all = append(all, t)
			case apierrors.IsForbidden(err):
				forbidden = cmp.Or(forbidden, err)
			case !gone(err):
				return nil, err
			}
		}
		if len(all) == before {
			return nil, cmp.Or(forbidden, fmt.Errorf("there is no trigger %s; %s", name, meant(ctx, c, name)))
		}
	}
	return all, nil
}

// meant says where to look for a trigger that does not exist. Users often type the name of its applier, or KIND/NAME.
func meant(ctx context.Context, c client.Client, typed client.ObjectKey) string {
	var hints []string
	for _, list := range []v1alpha1.TriggerList{&v1alpha1.FluxTriggerList{}, &v1alpha1.ArgoCDTriggerList{}} {
		if c.List(ctx, list) != nil {
			continue // the hint is optional
		}
		for _, t := range list.Triggers() {
			if t.Applier().Name == typed.Name {
				hints = append(hints, fmt.Sprintf("%s has the trigger %s", t.Applier(), client.ObjectKeyFromObject(t)))
			}
		}
	}
	return cmp.Or(strings.Join(hints, ", and "), "holdfast status -A lists all")
}

// listTriggers returns the triggers in the scope. It warns of a kind that the caller may not list.
func (c *cluster) listTriggers(cmd *cobra.Command, reach client.Client) (all []v1alpha1.Trigger, _ error) {
	namespace, err := c.scope()
	if err != nil {
		return nil, err
	}
	var forbidden []error
	for i, list := range []v1alpha1.TriggerList{&v1alpha1.FluxTriggerList{}, &v1alpha1.ArgoCDTriggerList{}} {
		err := advise("list", []string{triggers, argocdTriggers}[i], namespace, reach.List(cmd.Context(), list, client.InNamespace(namespace)))
		if apierrors.IsForbidden(err) {
			forbidden = append(forbidden, err)
		} else if err != nil && !gone(err) {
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
