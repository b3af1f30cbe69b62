package controller

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/capture"
	"github.com/holdfast-gitops/holdfast/gitmirror/mirror"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// +kubebuilder:rbac:groups=kustomize.toolkit.fluxcd.io,resources=kustomizations,verbs=get
// +kubebuilder:rbac:groups=argoproj.io,resources=applications,verbs=get

// readAs adds to a target how the trigger's applier reads the folder, and what it changes on the documents.
func readAs(ctx context.Context, c client.Reader, t v1alpha1.Trigger, target *mirror.Target) error {
	r := &target.Reading
	r.Applier = t.Applier().String()
	ref := types.NamespacedName(t.Applier().NamespacedReference)
	var changes map[string]any
	if _, ofArgoCD := t.(*v1alpha1.ArgoCDTrigger); ofArgoCD {
		a, err := get(ctx, c, ref.Namespace, ref.Name, &argocd.Application{})
		if err != nil || a == nil || a.Spec.Source == nil {
			return err
		}
		r.Flat = !recurses(a.Spec.Source)
		r.ClientSide = a.Spec.SyncPolicy == nil || !slices.Contains(a.Spec.SyncPolicy.SyncOptions, "ServerSideApply=true")
		target.Closed, r.Guard = closed(a), pruneGuard(a, t.Reported().Operation)
		if n := len(a.Status.History); n > 0 && t.Reported().Operation == nil && !target.Unheld {
			// The hold began without a sync. The next one would undo edits that Argo CD has left alone.
			last := a.Status.History[n-1]
			target.Compare, target.Applied, target.AppliedAt = true, last.Revision, last.DeployStartedAt.Time
		}
		if changes, err = ofApplication(a.Spec.Source); err != nil {
			return fmt.Errorf("read spec.source.kustomize of Application %s: %w", ref, err)
		}
	} else {
		k, err := get(ctx, c, ref.Namespace, ref.Name, &kustomizev1.Kustomization{})
		if err != nil || k == nil {
			return err
		}
		changes, target.Closed = ofKustomization(k.Spec), true
		for _, ignore := range k.Spec.Ignore {
			rule := capture.DriftRule{Pointers: ignore.Paths}
			if s := ignore.Target; s != nil {
				rule.Group, rule.Kind, rule.Namespace, rule.Name = s.Group, s.Kind, s.Namespace, s.Name
				rule.Labels, rule.Annotations = s.LabelSelector, s.AnnotationSelector
			}
			target.Drift = append(target.Drift, rule)
		}
		if p := k.Spec.PostBuild; p != nil {
			r.Inline, target.InlineOnly = slices.Sorted(maps.Keys(p.Substitute)), len(p.SubstituteFrom) == 0
		}
	}
	if len(changes) == 0 {
		return nil
	}
	text, err := json.Marshal(changes)
	r.Overrides = string(text)
	return err
}

// pruneGuard returns whether an Application keeps its objects if a commit has no manifests. last may be nil.
func pruneGuard(a *argocd.Application, last *v1alpha1.Operation) writeback.PruneGuard {
	switch {
	case !a.RefusesEmpty(), len(a.Status.Resources) == 0:
		return writeback.GuardOff
	case last != nil && last.Result == v1alpha1.ReasonWouldPruneAll:
		return writeback.GuardTripped
	}
	return writeback.GuardOn
}

// closed reports whether an Application applies nothing but its folder, and what kustomizations name.
func closed(a *argocd.Application) bool {
	plain := a.Spec.Source.Directory == nil || !bytes.Contains(a.Spec.Source.Directory.Raw, []byte(`"jsonnet"`))
	return a.Status.SourceType == "Kustomize" || a.Status.SourceType == "Directory" && plain
}

// recurses reports whether Argo CD reads the folders below a folder without a kustomization. By default it does not.
func recurses(source *argocd.Source) bool {
	var directory struct {
		Recurse bool `json:"recurse"`
	}
	if source.Directory != nil {
		_ = json.Unmarshal(source.Directory.Raw, &directory) // the API server has checked it
	}
	return directory.Recurse
}

// ofKustomization returns what a Kustomization of Flux changes.
func ofKustomization(spec kustomizev1.KustomizationSpec) map[string]any {
	changes := map[string]any{}
	set := func(field string, value any, there bool) {
		if there {
			changes[field] = value
		}
	}
	set("namespace", spec.TargetNamespace, spec.TargetNamespace != "")
	set("namePrefix", spec.NamePrefix, spec.NamePrefix != "")
	set("nameSuffix", spec.NameSuffix, spec.NameSuffix != "")
	set("images", spec.Images, len(spec.Images) > 0)
	set("patches", spec.Patches, len(spec.Patches) > 0)
	set("components", componentsOf(spec.Path, spec.Components), len(spec.Components) > 0)
	if m := spec.CommonMetadata; m != nil {
		set("commonAnnotations", m.Annotations, len(m.Annotations) > 0)
		set("labels", []any{map[string]any{"pairs": m.Labels}}, len(m.Labels) > 0)
	}
	return changes
}

// ofApplication returns what an Application changes. Its settings have the names of a kustomization's, except for the images, which are
// written as [NAME=]NEWNAME[:TAG|@DIGEST].
func ofApplication(source *argocd.Source) (map[string]any, error) {
	changes := map[string]any{}
	if source.Kustomize == nil {
		return changes, nil
	}
	if err := json.Unmarshal(source.Kustomize.Raw, &changes); err != nil {
		return nil, err
	}
	for _, field := range []string{"version", "kubeVersion", "apiVersions", "forceCommonLabels", "forceCommonAnnotations", "labelWithoutSelector", "labelIncludeTemplates", "ignoreMissingComponents"} {
		delete(changes, field)
	}
	images, _ := changes["images"].([]any)
	for i, text := range images {
		images[i] = imageOf(fmt.Sprint(text))
	}
	if components, _ := changes["components"].([]any); len(components) > 0 {
		var all []string
		for _, c := range components {
			all = append(all, fmt.Sprint(c))
		}
		changes["components"] = componentsOf(source.Path, all)
	}
	return changes, nil
}

// imageOf returns an image of an Application as a kustomization has it.
func imageOf(text string) map[string]any {
	name, to, renamed := strings.Cut(text, "=")
	if !renamed {
		to = name
	}
	image := map[string]any{}
	to, digest, pinned := strings.Cut(to, "@")
	if pinned {
		image["digest"] = digest
	}
	if i := strings.LastIndex(to, ":"); i > strings.LastIndex(to, "/") {
		image["newTag"], to = to[i+1:], to[:i]
	}
	if image["name"] = to; renamed {
		image["name"], image["newName"] = name, to
	}
	return image
}

// componentsOf returns components that an applier names from its folder, by their paths from the repository's root.
func componentsOf(folder string, components []string) []string {
	var all []string
	for _, c := range components {
		all = append(all, path.Join(folder, c))
	}
	return all
}
