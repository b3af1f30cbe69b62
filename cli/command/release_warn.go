package command

import (
	"context"
	"fmt"
	"io"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/cli/access"
	"github.com/holdfast-gitops/holdfast/cli/install"
	"github.com/holdfast-gitops/holdfast/cli/release"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// warnWaiting names the GitTargets whose edits may not reach Git before their applier runs on its own again. It also names
// their open pull requests, and reports whether there is one.
func warnWaiting(ctx context.Context, c client.Client, out io.Writer, work []release.Held) (inReview bool) {
	targets := map[string][]v1alpha1.GitTarget{} // by namespace
	for _, h := range work {
		t := h.Trigger
		if t.GetName() == "" || h.Err != nil {
			continue
		}
		if _, listed := targets[t.GetNamespace()]; !listed {
			var list v1alpha1.GitTargetList
			_ = c.List(ctx, &list, client.InNamespace(t.GetNamespace())) // a hand-back needs no right to them
			targets[t.GetNamespace()] = list.Items
		}
		for _, target := range targets[t.GetNamespace()] {
			if !binding.Names(&target, t) {
				continue
			}
			for _, request := range target.Status.OpenPullRequests() {
				printLine(out, fmt.Sprintf("warning: once it is handed back, %s undoes the edits that are in review, until the merge of %s", t.Applier(), request))
				inReview = true
			}
			for _, name := range undeployedReleases(target.Status) {
				printLine(out, fmt.Sprintf("warning: once it is handed back, %s upgrades HelmRelease %s/%s with the values of live edits. "+
					"That runs its hooks, and retries a version that was rolled back", t.Applier(), name.Namespace, name.Name))
			}
			if target.Status.WaitingCount > 0 {
				printLine(out, fmt.Sprintf("warning: once it is handed back, %s may undo the edits that wait for Git: %d in GitTarget %s (%s)",
					t.Applier(), target.Status.WaitingCount, client.ObjectKeyFromObject(&target), waitCause(target.Status)))
			}
		}
	}
	return inReview
}

// waitCause says why edits wait. A GitTarget whose Git host hangs is Ready until a request has timed out.
func waitCause(st v1alpha1.GitTargetStatus) string {
	ready := status.Get(st.Conditions, v1alpha1.ConditionReady)
	if ready == nil || ready.Reason == string(v1alpha1.ReasonSucceeded) {
		return "their push has not ended"
	}
	return ready.Reason
}

// undeployedReleases returns the HelmReleases with edits that Git has, and that no upgrade has had.
func undeployedReleases(st v1alpha1.GitTargetStatus) (names []v1alpha1.NamespacedReference) {
	for _, o := range st.Undeployed {
		if o.State == v1alpha1.EditNotDeployed && o.HelmRelease != nil && !slices.Contains(names, *o.HelmRelease) {
			names = append(names, *o.HelmRelease)
		}
	}
	return names
}

// warnUnwatched warns if the chart's gitmirror has no ready pod, because nothing then knows of the newest edits.
func warnUnwatched(ctx context.Context, c client.Reader, out io.Writer) {
	found := access.Gitmirrors(ctx, c)
	runs := slices.ContainsFunc(found, func(w install.Workload) bool { return w.Ready > 0 })
	if len(found) > 0 && !runs {
		printLine(out, "warning: gitmirror does not run. Edits that were made since it stopped are not in Git, and an applier that is handed back undoes them")
	}
}

// warnBlocked names the blocked plans that a hand-back lets pass, and reports whether there is one.
func warnBlocked(out io.Writer, work []release.Held) (found bool) {
	for _, h := range work {
		t := h.Trigger
		if plan := t.Reported().Gate.Blocked(); plan != nil {
			printLine(out, fmt.Sprintf("warning: once it is handed back, %s applies commit %.10s, which the gate has blocked: %s", t.Applier(), plan.Commit, plan.Message))
			found = true
		}
	}
	return found
}
