package observe

import (
	"fmt"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"github.com/fluxcd/pkg/ssa/jsondiff"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// ignoredFields are the rules of a Kustomization's spec.ignore. Flux sends these fields in its dry run, and then leaves
// them out of the comparison.
type ignoredFields jsondiff.CompiledIgnoreRules

func ignoredFieldsOf(k *kustomizev1.Kustomization) (ignoredFields, error) {
	rules := make([]jsondiff.IgnoreRule, len(k.Spec.Ignore))
	for i, rule := range k.Spec.Ignore {
		rules[i].Paths = rule.Paths
		if t := rule.Target; t != nil {
			rules[i].Selector = &jsondiff.Selector{Group: t.Group, Version: t.Version, Kind: t.Kind, Name: t.Name, Namespace: t.Namespace,
				AnnotationSelector: t.AnnotationSelector, LabelSelector: t.LabelSelector}
		}
	}
	compiled, err := jsondiff.CompileIgnoreRules(rules)
	if err != nil {
		return nil, fmt.Errorf("spec.ignore of %s: %w", nameOf(k), err)
	}
	return ignoredFields(compiled), nil
}

// strip returns a live object and the result of its dry run without the ignored fields. If a path cannot be removed, it
// returns both as they are.
func (rules ignoredFields) strip(live, after *unstructured.Unstructured) (_, _ *unstructured.Unstructured) {
	var paths []string
	for selector, more := range rules {
		if selector.MatchUnstructured(after) {
			paths = append(paths, more...)
		}
	}
	if len(paths) == 0 {
		return live, after
	}
	patch := jsondiff.GenerateRemovePatch(paths...)
	strippedLive, strippedAfter := live.DeepCopy(), after.DeepCopy()
	if jsondiff.ApplyPatchToUnstructured(strippedLive, patch) != nil || jsondiff.ApplyPatchToUnstructured(strippedAfter, patch) != nil {
		return live, after
	}
	return strippedLive, strippedAfter
}
