package scene

import (
	"context"
	"fmt"
	"maps"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/test/cluster"
)

// Fleet has the shape of `flux bootstrap`: one GitRepository, and a parent Kustomization that applies the children. Each
// child has a folder and a namespace with the ConfigMap settings. The parent is not held.
type Fleet struct {
	*Team
	Children []string // the name of each Kustomization, and of its namespace, GitTarget and trigger
}

// NewFleet creates a fleet, and waits until the parent has run. Of the first chain children, each depends on the one
// before.
func NewFleet(ctx context.Context, w *cluster.World, name string, children, chain int) (*Fleet, error) {
	f, files := &Fleet{}, map[string]string{}
	for i := range children {
		child, dependsOn := fmt.Sprintf("%s-%02d", name, i), ""
		if i > 0 && i < chain {
			dependsOn = "{name: " + f.Children[i-1] + "}"
		}
		if err := w.CreateNamespace(ctx, child); err != nil {
			return nil, err
		}
		f.Children = append(f.Children, child)
		files["cluster/"+child+".yaml"] = fmt.Sprintf(`apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: %[1]s}
spec:
  interval: 1h
  path: ./apps/%[1]s
  prune: true
  dependsOn: [%[2]s]
  sourceRef: {kind: GitRepository, name: %[3]s, namespace: %[4]s}
`, child, dependsOn, name, cluster.FluxNamespace)
	}
	maps.Copy(files, Levels("info", f.Children...))
	var err error
	f.Team, err = New(ctx, w, Options{Name: name, Files: files, Path: "cluster", NoHold: true})
	return f, err
}

// Levels returns the files that give the children that level.
func Levels(level string, children ...string) map[string]string {
	files := map[string]string{}
	for _, child := range children {
		files["apps/"+child+"/settings.yaml"] = Settings(child, level)
	}
	return files
}

// Hold holds the children, with one GitProvider for all. Their triggers have these timers, and the settings of f.Options.
func (f *Fleet) Hold(ctx context.Context, timers v1alpha1.TriggerSpec, commit v1alpha1.GitTargetCommit, children ...string) error {
	objects := f.Holdfast()[:3]
	for _, child := range children {
		name := metav1.ObjectMeta{Namespace: f.Name, Name: child}
		applier := v1alpha1.NamespacedReference(f.In(child))
		if f.ArgoCD {
			applier.Namespace = cluster.ArgoCDNamespace
		}
		own := f.trigger(name, applier, timers)
		if flux, isFlux := own.(*v1alpha1.FluxTrigger); isFlux {
			flux.Spec.OnSuspend = "" // the bench creates its children suspended, and means no pause by that
		}
		objects = append(objects,
			&v1alpha1.GitTarget{ObjectMeta: name, Spec: v1alpha1.GitTargetSpec{
				GitProviderRef: v1alpha1.LocalReference{Name: "repo"}, Branch: "main", Path: "apps/" + child, Commit: commit,
				ApplyTriggerRef: &v1alpha1.ApplyTriggerReference{Kind: v1alpha1.KindOf(own), Name: child},
			}},
			&v1alpha1.WatchRule{ObjectMeta: name, Spec: v1alpha1.WatchRuleSpec{
				GitTargetRef:    v1alpha1.LocalReference{Name: child},
				SourceNamespace: child,
				Rules:           []v1alpha1.ResourceRule{{APIGroups: []string{""}, Resources: []string{"configmaps"}}},
			}},
			own)
	}
	return f.create(ctx, objects...)
}

// Remove deletes the GitTargets and the children, so that the fleet causes no more work. The parent does not run again.
func (f *Fleet) Remove(ctx context.Context) error {
	k, err := f.Kustomization(ctx)
	if err != nil {
		return err
	}
	if err := f.Client.Delete(ctx, k); err != nil {
		return err
	}
	return f.Client.DeleteAllOf(ctx, &v1alpha1.GitTarget{}, client.InNamespace(f.Name))
}

// Unsettled names a child whose trigger has something to do about the commit, or returns "".
func (f *Fleet) Unsettled(ctx context.Context, commit string) (string, error) {
	var triggers v1alpha1.FluxTriggerList
	if err := f.Client.List(ctx, &triggers, client.InNamespace(f.Name)); err != nil {
		return "", err
	}
	all := triggers.Triggers()
	if err := JoinSkips(ctx, f.Client, f.Name, all...); err != nil {
		return "", err
	}
	for _, t := range all {
		if st := t.Reported(); !apply.Settled(*st, commit) || st.Due != "" || !status.IsTrue(st.Conditions, v1alpha1.ConditionReady) {
			return t.GetName() + ": " + Say(t), nil
		}
	}
	return "", nil
}

// Revisions returns the revision that each child has applied last.
func (f *Fleet) Revisions(ctx context.Context) (map[string]string, error) {
	var list kustomizev1.KustomizationList
	err := f.Client.List(ctx, &list, client.InNamespace(f.Name))
	all := map[string]string{}
	for _, k := range list.Items {
		all[k.Name] = k.Status.LastAppliedRevision
	}
	return all, err
}
