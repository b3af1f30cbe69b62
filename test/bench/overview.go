package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/report"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/test/cluster"
)

const (
	overviewTeam     = "bench-status"
	objectsPerTarget = 100
)

// inOwnWorld measures in a world that has nothing of the other parts, and no Flux. Its users work at the same time.
func (b *bench) inOwnWorld(measure func(context.Context, *cluster.World, users) error) func(context.Context) error {
	return func(ctx context.Context) (err error) {
		w, err := cluster.Start(ctx, cluster.Options{Out: os.Stdout, WithoutFlux: true, WithoutAudit: true, BuildFlags: b.buildFlags, Args: b.profileArgs()})
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, w.Stop()) }()
		admin, err := w.Client(cluster.Admin)
		if err != nil {
			return err
		}
		return measure(ctx, w, users{admin, admin, admin, admin})
	}
}

// overview compares holdfast status with kubectl's list of the triggers.
func (b *bench) overview(ctx context.Context, w *cluster.World, us users) error {
	command, err := w.BuildCommand(ctx)
	if err != nil {
		return err
	}
	if err := w.CreateNamespace(ctx, overviewTeam); err != nil {
		return err
	}
	say("status: making %d triggers, each with a GitTarget", b.held)
	err = us.each(b.held, func(c client.Client, i int) error {
		trigger, target := triggerAndTarget(overviewTeam, fmt.Sprintf("web-%03d", i))
		return createUsed(ctx, c, trigger, target)
	})
	if err != nil {
		return err
	}
	lists := func(program string, args ...string) contestant {
		return func(ctx context.Context) (time.Duration, error) {
			cmd := exec.CommandContext(ctx, program, args...)
			cmd.Env = []string{"HOME=" + w.Dir, "KUBECONFIG=" + w.Kubeconfig(cluster.Admin)}
			begin := time.Now()
			out, err := cmd.CombinedOutput()
			took := time.Since(begin)
			if rows := bytes.Count(out, []byte("\n")) - 1; err != nil || rows != b.held {
				return 0, errors.Join(err, fmt.Errorf("%s has printed %d rows: %.300s", program, rows, out))
			}
			return took, nil
		}
	}
	took, err := takeTurns(ctx, "status", b.roundsOr(15), lists(command, "status", "-A"), lists(w.KubectlPath(), "get", "fluxtriggers", "-A"))
	if err == nil {
		b.table.add(compare(fmt.Sprintf("a list of %d triggers", b.held), named{"holdfast status", took[0]}, named{"kubectl get fluxtriggers", took[1]}, 1.5))
	}
	return err
}

// triggerAndTarget returns a trigger and its GitTarget, for a Kustomization of the same name.
func triggerAndTarget(namespace, name string) (*v1alpha1.FluxTrigger, *v1alpha1.GitTarget) {
	meta := metav1.ObjectMeta{Namespace: namespace, Name: name}
	trigger := &v1alpha1.FluxTrigger{ObjectMeta: meta, Spec: v1alpha1.FluxTriggerSpec{
		KustomizationRef: v1alpha1.NamespacedReference{Namespace: namespace, Name: name},
	}}
	target := &v1alpha1.GitTarget{ObjectMeta: meta, Spec: v1alpha1.GitTargetSpec{
		GitProviderRef: v1alpha1.LocalReference{Name: "repo"}, Branch: "main", ApplyTriggerRef: &v1alpha1.ApplyTriggerReference{Kind: "FluxTrigger", Name: name},
	}}
	return trigger, target
}

// createUsed creates a trigger and its GitTarget with the status of long use: their histories are full.
func createUsed(ctx context.Context, c client.Client, trigger *v1alpha1.FluxTrigger, target *v1alpha1.GitTarget) error {
	name, now, commit := target.Name, metav1.Now(), strings.Repeat("c0ffee42", 5)
	ofTrigger, ofTarget := v1alpha1.TriggerStatus{AtRest: &v1alpha1.Rest{Commit: commit}}, v1alpha1.GitTargetStatus{Commit: commit}
	for _, condition := range []v1alpha1.ConditionType{v1alpha1.ConditionReady, v1alpha1.ConditionConfigured, v1alpha1.ConditionHeld, v1alpha1.ConditionHolderAvailable} {
		status.Set(&ofTrigger.Conditions, condition, metav1.ConditionTrue, v1alpha1.ReasonSucceeded, 1, now.Time, "Kustomization %s is held", name)
	}
	for _, condition := range []v1alpha1.ConditionType{v1alpha1.ConditionReady, v1alpha1.ConditionValidated, v1alpha1.ConditionStreamsRunning,
		v1alpha1.ConditionPushed, v1alpha1.ConditionEditsAccepted, v1alpha1.ConditionApplyTriggerReady, v1alpha1.ConditionEditsApplied} {
		status.Set(&ofTarget.Conditions, condition, metav1.ConditionTrue, v1alpha1.ReasonSucceeded, 1, now.Time, "edits are mirrored")
	}
	ofTrigger.Operation = &v1alpha1.Operation{
		RequestID: commit, Origin: v1alpha1.OriginRequest, Phase: v1alpha1.OperationSucceeded, Reason: v1alpha1.ApplyPublish, Commit: commit,
		Token: commit, SuspendToken: commit, ApplierUID: commit, SpecDigest: commit, AppliedRevision: "main@sha1:" + commit,
		RequestedAt: now, StartedAt: &now, FinishedAt: &now, Message: "applied main@sha1:" + commit,
	}
	for range 20 {
		ofTrigger.History = append(ofTrigger.History, *ofTrigger.Operation)
	}
	for i := range objectsPerTarget {
		object := v1alpha1.ObjectReference{Kind: "ConfigMap", Namespace: name, Name: fmt.Sprintf("cm-%03d", i)}
		ofTarget.FileTable += v1alpha1.NewFileTable(v1alpha1.ObjectFile{Object: object, File: "apps/" + name + "/" + object.Name + ".yaml"})
		if i < v1alpha1.MaxCommittedEdits {
			ofTarget.Committed = append(ofTarget.Committed, v1alpha1.CommittedEdit{
				Object: object, Action: v1alpha1.EditUpdate, Author: cluster.Alice, Commit: commit, At: now, AppliedWith: commit,
			})
		}
	}
	if err := errors.Join(c.Create(ctx, trigger), c.Create(ctx, target)); err != nil {
		return err
	}
	return errors.Join(report.Status(ctx, c, v1alpha1.HolderFieldManager, "FluxTrigger", trigger, trigger.Status, ofTrigger),
		report.Status(ctx, c, v1alpha1.MirrorFieldManager, "GitTarget", target, target.Status, ofTarget))
}
