package main

import (
	"context"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/report"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// fillHistory gives a trigger the history of long use, by repeating its newest entry. The size of a status decides what each write costs.
func fillHistory(ctx context.Context, c client.Client, t v1alpha1.Trigger) error {
	tries := wait.Backoff{Steps: 50, Duration: 100 * time.Millisecond} // the holder may be writing too
	return retry.RetryOnConflict(tries, func() error {
		if err := c.Get(ctx, client.ObjectKeyFromObject(t), t); err != nil {
			return err
		}
		now := hold.Own(*t.Reported())
		if len(now.History) == 0 {
			return fmt.Errorf("trigger %s has no operation to fill its history with", t.GetName())
		}
		full := now
		full.History = fullHistory(t, now.History[0])
		return report.Status(ctx, c, v1alpha1.HolderFieldManager, v1alpha1.KindOf(t), t, now, full)
	})
}

// fullHistory returns what the holder keeps in t after many operations like newest.
func fullHistory(t v1alpha1.Trigger, newest v1alpha1.Operation) []v1alpha1.Operation {
	s := hold.State{Trigger: hold.TriggerOf(t, metav1.ObjectMeta{})}
	s.Trigger.Status = v1alpha1.TriggerStatus{}
	for i := range hold.MaxHistory {
		older := newest
		older.RequestID, older.Token, older.AppliedRevision = fmt.Sprint(older.RequestID, i), fmt.Sprint(older.Token, i), fmt.Sprint(older.AppliedRevision, i)
		s.Trigger.Status.History = append(s.Trigger.Status.History, older)
	}
	history := s.RecordVerdict(newest, hold.Verdict{Phase: newest.Phase, Reason: newest.Result}).Report.History
	history[0] = newest
	return history
}
