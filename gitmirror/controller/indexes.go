package controller

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/conditions"
	"github.com/holdfast-gitops/holdfast/internal/binding"
)

// The indexes of the cache. With them, the write of one trigger costs the same among any number of others.
const (
	byTrigger = "trigger" // GitTargets, by triggerKey
	byFolder  = "folder"  // GitTargets and triggers, by folderKeys
	byBranch  = "branch"  // GitTargets that name a trigger, by branchKey
	ByTarget  = "target"  // WatchRules and CommitRequests, by the namespace and name of their GitTarget
	ByAwaits  = "awaits"  // CommitRequests that wait for an apply, by AwaitsApply

	AwaitsApply = "apply"
)

// index is one index of one kind.
type index struct {
	of   client.Object
	name string
	keys client.IndexerFunc
}

func indexes() []index {
	return []index{
		{&v1alpha1.GitTarget{}, byTrigger, func(o client.Object) []string {
			ref := o.(*v1alpha1.GitTarget).Spec.ApplyTriggerRef
			if ref == nil {
				return nil
			}
			return []string{triggerKey(ref.Kind, o.GetNamespace(), ref.Name)}
		}},
		{&v1alpha1.GitTarget{}, byFolder, func(o client.Object) []string {
			spec := o.(*v1alpha1.GitTarget).Spec
			if spec.Mode == v1alpha1.GitTargetWatch {
				return nil // no apply waits for its edits
			}
			return folderKeys(spec.Branch, spec.Path)
		}},
		{&v1alpha1.GitTarget{}, byBranch, func(o client.Object) []string {
			target := o.(*v1alpha1.GitTarget)
			if target.Spec.ApplyTriggerRef == nil {
				return nil
			}
			return []string{branchKey(target)}
		}},
		{&v1alpha1.FluxTrigger{}, byFolder, appliedFolderKeys},
		{&v1alpha1.ArgoCDTrigger{}, byFolder, appliedFolderKeys},
		{&v1alpha1.WatchRule{}, ByTarget, func(o client.Object) []string {
			return []string{TargetOfRule(o.(*v1alpha1.WatchRule)).String()}
		}},
		{&v1alpha1.CommitRequest{}, ByTarget, func(o client.Object) []string {
			return []string{TargetOfRequest(o.(*v1alpha1.CommitRequest)).String()}
		}},
		{&v1alpha1.CommitRequest{}, ByAwaits, func(o client.Object) []string {
			if !conditions.AwaitsApply(o.(*v1alpha1.CommitRequest)) {
				return nil
			}
			return []string{AwaitsApply}
		}},
	}
}

// AddIndexes gives a cache the indexes that the reconcilers need. Call it once, before the cache starts.
func AddIndexes(ctx context.Context, cache client.FieldIndexer) error {
	for _, ix := range indexes() {
		if err := cache.IndexField(ctx, ix.of, ix.name, ix.keys); err != nil {
			return fmt.Errorf("index %T by %s: %w", ix.of, ix.name, err)
		}
	}
	return nil
}

func triggerKey(kind, namespace, name string) string { return kind + "/" + namespace + "/" + name }

func branchKey(t *v1alpha1.GitTarget) string {
	return t.Namespace + "/" + t.Spec.GitProviderRef.Name + "/" + t.Spec.Branch
}

// SharesBranch reports whether another GitTarget with a trigger has the GitProvider and the branch of a target.
func SharesBranch(ctx context.Context, c client.Reader, target *v1alpha1.GitTarget) (bool, error) {
	var list v1alpha1.GitTargetList
	if err := c.List(ctx, &list, client.MatchingFields{byBranch: branchKey(target)}, client.Limit(2), client.UnsafeDisableDeepCopy); err != nil {
		return false, fmt.Errorf("list GitTargets: %w", err)
	}
	return len(list.Items) > 1, nil
}

// TargetOfRule names the GitTarget of a WatchRule.
func TargetOfRule(rule *v1alpha1.WatchRule) client.ObjectKey {
	return client.ObjectKey{Namespace: rule.Namespace, Name: rule.Spec.GitTargetRef.Name}
}

func appliedFolderKeys(o client.Object) []string { return sourceKeys(o.(v1alpha1.Trigger), folderKeys) }

// sourceKeys returns the keys for all folders that the applier of a trigger reads.
func sourceKeys(trigger v1alpha1.Trigger, keysOf func(branch, folder string) []string) (keys []string) {
	source := binding.Published(trigger)
	if source == nil {
		return nil
	}
	for _, folder := range source.Folders() {
		keys = append(keys, keysOf(source.Branch, folder)...)
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// folderKeys returns the keys of an object with a folder: it is at that folder, and below each one around it.
func folderKeys(branch, folder string) []string {
	keys := []string{keyAt(branch, folder)}
	for _, around := range foldersAround(folder) {
		keys = append(keys, keyBelow(branch, around))
	}
	return keys
}

// overlapKeys returns the keys of the objects that are at a folder, below it or around it.
func overlapKeys(branch, folder string) []string {
	keys := []string{keyAt(branch, folder), keyBelow(branch, folder)}
	for _, around := range foldersAround(folder) {
		keys = append(keys, keyAt(branch, around))
	}
	return keys
}

func keyAt(branch, folder string) string    { return "at " + branch + ":" + path.Clean(folder) }
func keyBelow(branch, folder string) string { return "below " + branch + ":" + path.Clean(folder) }

// foldersAround returns the folders that have a folder in them, up to the root. For a/b, they are a and ".".
func foldersAround(folder string) (all []string) {
	for folder = path.Clean(folder); folder != "."; {
		folder = cmp.Or(folder[:max(strings.LastIndex(folder, "/"), 0)], ".")
		all = append(all, folder)
	}
	return all
}

// byName orders objects by namespace and name. The order of a cache differs from one list to the next, and a status that names
// the first of several objects would change with it.
func byName(a, b client.Object) int {
	return cmp.Or(cmp.Compare(a.GetNamespace(), b.GetNamespace()), cmp.Compare(a.GetName(), b.GetName()))
}

// TargetsNaming returns the GitTargets that name a trigger. The caller must not change them.
func TargetsNaming(ctx context.Context, c client.Reader, trigger v1alpha1.Trigger) ([]*v1alpha1.GitTarget, error) {
	return targetsWith(ctx, c, byTrigger, triggerKey(v1alpha1.KindOf(trigger), trigger.GetNamespace(), trigger.GetName()))
}

// TargetsNear returns the GitTargets that name a trigger or share a folder with it, in the order of byName. The caller must not
// change them.
func TargetsNear(ctx context.Context, c client.Reader, trigger v1alpha1.Trigger) ([]*v1alpha1.GitTarget, error) {
	all, err := TargetsNaming(ctx, c, trigger)
	if err != nil {
		return nil, err
	}
	sharing, err := targetsWith(ctx, c, byFolder, sourceKeys(trigger, overlapKeys)...)
	if err != nil {
		return nil, err
	}
	all = append(all, sharing...)
	slices.SortFunc(all, func(a, b *v1alpha1.GitTarget) int { return byName(a, b) })
	return slices.CompactFunc(all, func(a, b *v1alpha1.GitTarget) bool { return byName(a, b) == 0 }), nil
}

func targetsWith(ctx context.Context, c client.Reader, index string, keys ...string) (all []*v1alpha1.GitTarget, _ error) {
	for _, key := range keys {
		var list v1alpha1.GitTargetList
		if err := c.List(ctx, &list, client.MatchingFields{index: key}, client.UnsafeDisableDeepCopy); err != nil {
			return nil, fmt.Errorf("list GitTargets: %w", err)
		}
		for i := range list.Items {
			all = append(all, &list.Items[i])
		}
	}
	return all, nil
}

// TriggersSharing returns the triggers that share a folder with a target, in the order of byName. The caller must not change them.
func TriggersSharing(ctx context.Context, c client.Reader, target *v1alpha1.GitTarget) (all []v1alpha1.Trigger, _ error) {
	for _, key := range overlapKeys(target.Spec.Branch, target.Spec.Path) {
		found, err := Triggers(ctx, c, client.MatchingFields{byFolder: key})
		if err != nil {
			return nil, err
		}
		for _, trigger := range found { // one with several folders has several keys
			listed := func(t v1alpha1.Trigger) bool {
				return v1alpha1.KindOf(t) == v1alpha1.KindOf(trigger) && byName(t, trigger) == 0
			}
			if len(binding.Published(trigger).Folders()) == 1 || !slices.ContainsFunc(all, listed) {
				all = append(all, trigger)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b v1alpha1.Trigger) int { return byName(a, b) })
	return all, nil
}

// RulesOf returns the WatchRules that name a GitTarget, in the order of byName.
func RulesOf(ctx context.Context, c client.Reader, target client.Object) ([]v1alpha1.WatchRule, error) {
	var list v1alpha1.WatchRuleList
	if err := c.List(ctx, &list, client.MatchingFields{ByTarget: client.ObjectKeyFromObject(target).String()}); err != nil {
		return nil, fmt.Errorf("list WatchRules: %w", err)
	}
	slices.SortFunc(list.Items, func(a, b v1alpha1.WatchRule) int { return byName(&a, &b) })
	return list.Items, nil
}

// TargetOfRequest names the GitTarget of a CommitRequest.
func TargetOfRequest(c *v1alpha1.CommitRequest) types.NamespacedName {
	return types.NamespacedName{Namespace: cmp.Or(c.Spec.GitTargetRef.Namespace, c.Namespace), Name: c.Spec.GitTargetRef.Name}
}
