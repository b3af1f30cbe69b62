package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/histories/history"
)

// deadline is spec.deadline of the trigger in a history with an outage.
const deadline = 5 * time.Second

// noticedWithin is how long Holdfast may take to notice an outage: the holder needs eight reads of gitmirror's Lease, and
// gitmirror ten seconds of failed fetches.
var noticedWithin = map[history.Action]time.Duration{history.LoseGitmirror: 50 * time.Second, history.ExpireToken: 12 * time.Second}

// expireToken gives the team's GitProvider a password that the Git server refuses. No other team shares this fault.
func (t *team) expireToken(ctx context.Context) error {
	target := t.target()
	if err := t.Client.Get(ctx, t.home(), target); err != nil {
		return err
	}
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: target.Namespace, Name: target.Spec.GitProviderRef.Name}}
	setPassword := func(password string) error {
		return t.Client.Patch(ctx, secret, client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"stringData":{"password":%q}}`, password)))
	}
	t.endFault = func() error {
		if err := setPassword(t.World.Git.Password(cluster.GitHoldfast)); err != nil {
			return err
		}
		return t.awaitGitAgain(ctx)
	}
	return setPassword("expired")
}

// awaitGitAgain waits for gitmirror's next try, which may come a minute after the last one.
func (t *team) awaitGitAgain(ctx context.Context) error {
	end := time.Now().Add(time.Minute + patience)
	return looks.DelayFunc().Until(ctx, true, true, func(ctx context.Context) (bool, error) {
		target := t.target()
		err := t.Client.Get(ctx, t.home(), target)
		return meta.IsStatusConditionTrue(target.Status.Conditions, string(v1alpha1.ConditionReady)) || time.Now().After(end), err
	})
}

// awaitDeploy follows the last deed, if that is a push during an outage. It waits until the push is live, or an edit is named that
// it waits for. The deadline begins when the outage can be known, and the run then has the time of any other effect.
func (t *team) awaitDeploy(ctx context.Context, action history.Action, number int) error {
	pushed := map[history.Action]history.Change{
		history.PushImage: editOf(history.SetImage, number).Change,
		history.PushNote:  keyEdit("note", fmt.Sprint("note-", number)).Change,
	}
	change, isPush := pushed[action]
	if !isPush || t.outageKnownAt.IsZero() {
		return nil
	}
	if err := t.announcePush(ctx, number); err != nil {
		return err
	}
	end := time.Now().Add(max(time.Until(t.outageKnownAt), 0) + deadline + patience)
	deploy := history.Deploy{Deed: len(t.record.Deeds) - 1, Change: change}
	err := looks.DelayFunc().Until(ctx, true, true, func(ctx context.Context) (bool, error) {
		err := t.readDeploy(ctx, &deploy)
		return len(t.record.CheckDeploy(deploy)) == 0 || time.Now().After(end), err
	})
	t.record.Deploys = append(t.record.Deploys, deploy)
	return err
}

// announcePush makes the applier's source fetch, as a webhook of the Git host does.
func (t *team) announcePush(ctx context.Context, number int) error {
	source := &unstructured.Unstructured{}
	source.SetNamespace(t.home().Namespace)
	source.SetName(t.home().Name)
	source.SetAPIVersion("source.toolkit.fluxcd.io/v1")
	source.SetKind("GitRepository")
	annotation := fmt.Sprintf(`"reconcile.fluxcd.io/requestedAt":"push-%d"`, number)
	if t.ArgoCD {
		source.SetAPIVersion("argoproj.io/v1alpha1")
		source.SetKind("Application")
		annotation = `"` + refreshAnnotation + `":"normal"`
		if err := t.awaitEndOfRefresh(ctx, source); err != nil {
			return err
		}
	}
	return t.Client.Patch(ctx, source, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"annotations":{`+annotation+`}}}`)))
}

const refreshAnnotation = "argocd.argoproj.io/refresh"

// awaitEndOfRefresh waits for a refresh that may have begun before the push. Argo CD removes the annotation at the end of a refresh,
// so it would lose the announcement, and know nothing of the push until its next poll.
func (t *team) awaitEndOfRefresh(ctx context.Context, application *unstructured.Unstructured) error {
	end := time.Now().Add(patience)
	return looks.DelayFunc().Until(ctx, true, true, func(ctx context.Context) (bool, error) {
		err := t.Client.Get(ctx, t.home(), application)
		return application.GetAnnotations()[refreshAnnotation] == "" || time.Now().After(end), err
	})
}

// readDeploy brings a deploy and the Events of the record up to date.
func (t *team) readDeploy(ctx context.Context, deploy *history.Deploy) error {
	live, _, err := t.live(ctx)
	if err != nil {
		return err
	}
	deploy.Live = live[t.reference(live, deploy.Change.Object).GetName()][deploy.Change.Field] == deploy.Change.Value
	trigger := t.trigger()
	if err := t.Client.Get(ctx, t.home(), trigger); err != nil {
		return err
	}
	if ready := meta.FindStatusCondition(trigger.Reported().Conditions, string(v1alpha1.ConditionReady)); ready != nil {
		deploy.Ready = ready.Message
	}
	reviews, err := t.reviewBranches(ctx)
	deploy.Reviews = slices.Sorted(maps.Keys(reviews))
	return errors.Join(err, t.watcher.copyTo(&t.record))
}

// summarizeDeploys says how many pushes during outages went live. A run in which all of them wait would prove little.
func summarizeDeploys(results []result) string {
	var all, live int
	for _, r := range results {
		for _, deploy := range r.deploys {
			all++
			if deploy.Live {
				live++
			}
		}
	}
	if all == 0 {
		return ""
	}
	return fmt.Sprintf("; pushes during outages: %d; live in time: %d", all, live)
}
