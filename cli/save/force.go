package save

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/cli/command"
	"github.com/holdfast-gitops/holdfast/cli/lookup"
	"github.com/holdfast-gitops/holdfast/internal/holdback"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// askToForce completes a request with what --force names. It prints what Git would get, and asks the user.
func (f *saveFlags) askToForce(cmd *cobra.Command, reach client.Client, request *v1alpha1.CommitRequest, ref v1alpha1.ObjectReference) error {
	force := v1alpha1.ForceRequest{Object: ref, Fields: f.fields}
	target, err := findForceTarget(cmd.Context(), reach, client.ObjectKey(request.Spec.GitTargetRef), force.Object)
	if err != nil {
		return err
	}
	request.Spec.GitTargetRef = v1alpha1.GitTargetReference{Namespace: target.Namespace, Name: target.Name}
	request.Spec.Force = &force
	if err := printForced(cmd.OutOrStdout(), force, heldBackIn(target, force.Object)); err != nil {
		return err
	}
	return command.ConfirmChange(cmd, f.yes, "Nothing can take a value out of Git's history again. Commit this under your name?")
}

// heldBackIn returns the fields of an object that a GitTarget lists as held back.
func heldBackIn(t *v1alpha1.GitTarget, ref v1alpha1.ObjectReference) []v1alpha1.HeldBackField {
	for _, refused := range t.Status.Refused {
		if object.ParseReference(refused.Object) == ref {
			return refused.HeldBack
		}
	}
	return nil
}

// listedWithin is how long a status may need to list an edit that is held back. It has no entry for an object from before the hold.
const listedWithin = 7 * time.Second

// findForceTarget returns the named GitTarget, or else the one for an object. It waits for a status that is behind. A named one that
// the user may not read has only its name.
func findForceTarget(ctx context.Context, c client.Client, named client.ObjectKey, ref v1alpha1.ObjectReference) (*v1alpha1.GitTarget, error) {
	deadline := time.Now().Add(listedWithin)
	var all, listing []*v1alpha1.GitTarget
	err := wait.PollUntilContextCancel(ctx, time.Second, true, func(ctx context.Context) (_ bool, err error) {
		if named.Name == "" {
			all, err = lookup.LocalTargets(ctx, c, ref.Namespace)
		} else {
			all = []*v1alpha1.GitTarget{{}}
			all[0].Namespace, all[0].Name = named.Namespace, named.Name
			_ = c.Get(ctx, named, all[0]) // the request needs no right to read it
		}
		listing = slices.DeleteFunc(slices.Clone(all), func(t *v1alpha1.GitTarget) bool { return len(heldBackIn(t, ref)) == 0 })
		return len(listing) > 0 || len(all) == 0 || time.Now().After(deadline), err
	})
	if len(listing) > 0 {
		all = listing
	} else if len(all) > 1 {
		all = slices.DeleteFunc(all, func(t *v1alpha1.GitTarget) bool { return !hasFileIn(t, ref.Namespace) })
	}
	switch {
	case errors.Is(err, lookup.ErrNoGitTargets):
		return nil, errNoTargetsHere
	case err != nil:
		return nil, err
	case len(all) == 0:
		return nil, fmt.Errorf("no GitTarget that you may read mirrors %s; check -n, or add the GitTarget as NAMESPACE/NAME", object.Referred(ref))
	case len(all) > 1:
		return nil, fmt.Errorf("several GitTargets could get %s, such as %s and %s; add the right one to the command",
			object.Referred(ref), client.ObjectKeyFromObject(all[0]), client.ObjectKeyFromObject(all[1]))
	}
	return all[0], nil
}

// hasFileIn reports whether a GitTarget lists the file of an object in a namespace.
func hasFileIn(t *v1alpha1.GitTarget, namespace string) bool {
	return slices.ContainsFunc(t.Status.ObjectFiles(), func(f v1alpha1.ObjectFile) bool { return cmp.Or(f.Object.Namespace, t.Namespace) == namespace })
}

// printForced prints what a request would commit. It returns an error if the user has yet to name a field that looks like a secret.
func printForced(out io.Writer, force v1alpha1.ForceRequest, held []v1alpha1.HeldBackField) error {
	id := object.Referred(force.Object)
	isWhole := slices.ContainsFunc(held, func(field v1alpha1.HeldBackField) bool { return len(field.Path) == 0 })
	switch {
	case len(held) > 0 && !isWhole && !namesOnly(force.Fields, held):
		return fmt.Errorf("a --field names no held-back field of %s; without --field, the command prints them", id)
	case len(held) == 0:
		fmt.Fprintf(out, "No held-back field of %s is listed. If Git lacks that object, it gets a file with all of it.\n", id)
	case isWhole:
		fmt.Fprintf(out, "Git gets a file with all of %s.\n", id)
	default:
		fmt.Fprintf(out, "Git gets the live values of these fields of %s:\n", id)
	}
	var unnamed []v1alpha1.HeldBackField
	for _, field := range held {
		path := holdback.PathOf(field)
		isNamed := slices.ContainsFunc(force.Fields, func(typed string) bool { return holdback.IsNamed(path, typed) })
		isLeftOut := len(force.Fields) > 0 && !isWhole && !isNamed
		if len(path) == 0 || isLeftOut {
			continue
		}
		line := path.String()
		if field.Author != "" {
			line += ", by " + field.Author
		}
		if field.LooksSecret {
			line += " (looks like a secret)"
		}
		fmt.Fprintln(out, "  "+command.OneLine(line))
		if field.LooksSecret && !isNamed {
			unnamed = append(unnamed, field)
		}
	}
	if len(unnamed) > 0 {
		return errors.New(command.OneLine(holdback.AskToName(unnamed)))
	}
	return nil
}

// namesOnly reports whether each name that a user has typed is that of a held-back field.
func namesOnly(names []string, held []v1alpha1.HeldBackField) bool {
	for _, typed := range names {
		if !slices.ContainsFunc(held, func(field v1alpha1.HeldBackField) bool { return holdback.IsNamed(holdback.PathOf(field), typed) }) {
			return false
		}
	}
	return true
}
