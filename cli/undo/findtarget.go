package undo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/cli/lookup"
	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// findUndoTarget returns the GitTarget of this cluster that has the edit to take back. from may be empty.
func findUndoTarget(ctx context.Context, c client.Client, namespace, from string, asked v1alpha1.UndoRequest) (client.ObjectKey, error) {
	patience, unknown := whyUnknown(asked, exists(ctx, c, asked.Object))
	deadline := time.Now().Add(patience)
	var target client.ObjectKey
	err := wait.PollUntilContextCancel(ctx, time.Second, true, func(ctx context.Context) (bool, error) {
		targets, err := lookup.LocalTargets(ctx, c, namespace)
		if err != nil {
			return false, err
		}
		found := chooseUndoTargets(targets, asked)
		switch {
		case len(found) == 1:
			target = client.ObjectKeyFromObject(found[0])
		case len(found) > 1:
			return false, fmt.Errorf("the GitTargets %s and %s both have it; choose one with --target",
				client.ObjectKeyFromObject(found[0]), client.ObjectKeyFromObject(found[1]))
		case len(targets) == 0:
			return false, whyNoTarget(namespace, cmp.Or(from, namespace), mayRequest(ctx, c, cmp.Or(from, namespace)))
		case !time.Now().Before(deadline):
			return false, unknown
		}
		return len(found) == 1, nil
	})
	if ctx.Err() != nil && wait.Interrupted(err) {
		return target, context.Cause(ctx)
	}
	return target, err
}

// whyUnknown returns the error for an edit that no status has, and how long a status may need to get it.
func whyUnknown(asked v1alpha1.UndoRequest, exists bool) (time.Duration, error) {
	switch {
	case asked.Commit != "":
		return 0, fmt.Errorf("commit %s is a push, or an edit that no GitTarget that you may read knows; use git revert", asked.Commit)
	case !exists: // the status may lack a deletion of this second
		return time.Second, fmt.Errorf("no such object: %s; check the name and -n. A generated name needs its hash, as kubectl get shows it",
			object.Referred(*asked.Object))
	}
	return lookup.SeenWithin, errors.New("no GitTarget that you may read has such an edit; check -n, or name the GitTarget with --target")
}

// exists reports false only if the API server says that an object does not exist. ref may be nil.
func exists(ctx context.Context, c client.Client, ref *v1alpha1.ObjectReference) bool {
	if ref == nil {
		return true
	}
	live, err := access.Live(ctx, c, *ref)
	return live != nil || err != nil
}

// whyNoTarget returns the error for a user who may read no GitTarget. Its name helps only one who may create the requests in from.
func whyNoTarget(namespace, from string, mayRequest bool) error {
	if !mayRequest {
		return fmt.Errorf("you may not create commitrequests.holdfast.dev in namespace %s, which an undo needs; change the object back with kubectl, or, %s",
			from, lookup.AdoptAgain)
	}
	return fmt.Errorf("you may read no GitTarget for the namespace %s; name it with --target and --from, or, %s", namespace, lookup.AdoptAgain)
}

// mayRequest reports false only if the API server says that the caller may not create CommitRequests in a namespace.
func mayRequest(ctx context.Context, c client.Client, namespace string) bool {
	requests := remedy.Scope{Namespace: namespace, Group: v1alpha1.GroupVersion.Group, Resource: "commitrequests"}
	lacking, err := access.CallerLacks(ctx, c, remedy.Right{Verb: "create", Scope: requests})
	return err != nil || len(lacking) == 0
}

// chooseUndoTargets returns the GitTargets whose status has the edit. If there is none, it returns those that have the object's file.
// A single GitTarget is the answer in any case, because gitmirror knows more than a status.
func chooseUndoTargets(targets []*v1alpha1.GitTarget, asked v1alpha1.UndoRequest) []*v1alpha1.GitTarget {
	if len(targets) == 1 {
		return targets
	}
	var withEdit, withFile []*v1alpha1.GitTarget
	for _, t := range targets {
		switch {
		case hasEdit(t.Status, asked):
			withEdit = append(withEdit, t)
		case asked.Object != nil && slices.ContainsFunc(t.Status.ObjectFiles(), func(f v1alpha1.ObjectFile) bool { return render.SameObject(f.Object, *asked.Object) }):
			withFile = append(withFile, t)
		}
	}
	if mirroring := slices.DeleteFunc(slices.Clone(withEdit), (*v1alpha1.GitTarget).Watches); len(mirroring) > 0 {
		return mirroring
	}
	if len(withEdit) > 0 {
		return withEdit
	}
	return withFile
}

func hasEdit(st v1alpha1.GitTargetStatus, asked v1alpha1.UndoRequest) bool {
	if asked.Commit != "" {
		return slices.ContainsFunc(st.Committed, func(e v1alpha1.CommittedEdit) bool { return strings.HasPrefix(e.Commit, asked.Commit) })
	}
	return slices.ContainsFunc(st.Committed, func(e v1alpha1.CommittedEdit) bool { return render.SameObject(e.Object, *asked.Object) }) ||
		slices.ContainsFunc(st.Watched, func(e v1alpha1.WatchedEdit) bool { return e.Object == *asked.Object }) ||
		slices.ContainsFunc(st.Waiting, func(e v1alpha1.WaitingEdit) bool { return e.Object == *asked.Object }) ||
		st.TemporaryEditOf(*asked.Object) != nil ||
		slices.ContainsFunc(st.Refused, func(e v1alpha1.RefusedEdit) bool { return e.Object == object.Referred(*asked.Object).String() })
}
