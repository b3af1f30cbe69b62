package command

import (
	"context"
	"fmt"
	"io"

	"golang.org/x/sync/errgroup"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
)

// addWatched adds the applier and the edits to each row of a GitTarget that only watches.
func addWatched(ctx context.Context, reach client.Client, rows []overviewRow) error {
	var reading errgroup.Group
	reading.SetLimit(listsAtOnce)
	for i := range rows {
		if rows[i].Watches {
			reading.Go(func() error { return rows[i].readWatched(ctx, reach) })
		}
	}
	return reading.Wait()
}

func (r *overviewRow) readWatched(ctx context.Context, c client.Client) error {
	var target v1alpha1.GitTarget
	if err := c.Get(ctx, client.ObjectKey{Namespace: r.Namespace, Name: r.Name}, &target); err != nil {
		return access.Advise("get", gitTargets, r.Namespace, err)
	}
	if ref := target.Spec.ApplierRef; ref != nil {
		r.Applier = ref.Kind + "/" + ref.Name
	}
	r.Watched = target.Status.Watched
	return nil
}

// printWatched prints the watched edits below the table.
func printWatched(out io.Writer, rows []overviewRow) {
	for _, r := range rows {
		if len(r.Watched) > 0 {
			printLine(out, "")
			printLine(out, r.Namespace+"/"+r.Name+" only watches; nothing is held or pushed")
			printWatchedEdits(out, r.Watched)
		}
	}
}

func printWatchedEdits(out io.Writer, edits []v1alpha1.WatchedEdit) {
	for _, e := range edits {
		printLine(out, fmt.Sprintf("  %s  %s", utc(e.At), editstate.Summary(e)))
		printLine(out, "      "+editstate.Outcome(e))
		switch {
		case e.EndedAt == nil:
		case e.State == v1alpha1.EditWatchedUndone:
			printLine(out, "      Flux or Argo CD has undone it at "+utc(*e.EndedAt))
		default:
			printLine(out, "      a later write has replaced it at "+utc(*e.EndedAt))
		}
	}
}
