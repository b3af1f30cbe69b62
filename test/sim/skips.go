package sim

import (
	"context"
	"errors"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/binding"
)

// These deeds are the steps of a push that leaves app untouched. If the second one is left out, the list is lost.
var (
	untouchedPush = deed{what: "a push of equal manifests, which gitmirror decides to skip", do: (*World).decideSkip}
	listArrives   = deed{what: "the list of skips arrives", do: (*World).writeSkip}
)

// decideSkip pushes the manifests of the tip again. gitmirror skips that commit if the one before is applied.
func (w *World) decideSkip() error {
	before, f := w.Repo.Head(), w.trigger()
	w.Repo.Push(before.Content, before.Broken)
	if f == nil || binding.SkipKey(f) == "" || f.Status.Operation.InFlight() || f.Status.AtRest == nil || f.Status.AtRest.Commit != before.Hash {
		return errors.New("the trigger needs a request of its own")
	}
	request := &v1alpha1.ApplyRequest{
		Reason: v1alpha1.ApplyForeignCommit, Commit: w.Repo.Head().Hash, EditedSince: before.Hash, RequestedAt: metav1.NewTime(w.now.Truncate(time.Second)),
	}
	w.mirror.skips = []v1alpha1.Skip{binding.SkipOf(binding.SkipKey(f), "main", request)}
	return nil
}

// writeSkip writes the list as it was decided, whatever has happened since.
func (w *World) writeSkip() error {
	before := &v1alpha1.GitProvider{ObjectMeta: metav1.ObjectMeta{Namespace: repo.Namespace, Name: repo.Name}}
	listed := before.DeepCopy()
	listed.Status.Skips = w.mirror.skips
	return w.Client.Status().Patch(context.Background(), listed, client.MergeFrom(before), client.FieldOwner(v1alpha1.SkipsFieldManager))
}

// skipsTip reports whether the list in the GitProvider lets a trigger skip the tip of the branch.
func (w *World) skipsTip(f *v1alpha1.FluxTrigger) bool {
	var provider v1alpha1.GitProvider
	if err := w.Client.Get(context.Background(), repo, &provider); err != nil {
		return false
	}
	request := binding.SkippedRequest(binding.SkipKey(f), provider.Status.Skips)
	return request != nil && request.Commit == w.Repo.Head().Hash
}
