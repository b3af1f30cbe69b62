package search

import (
	"cmp"
	"slices"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// A side effect is near if the edit's author would expect it: the chart uses one value for the limits of two containers, for the
// replicas and the autoscaler's minimum, or for the nodeSelector of a Deployment and of its hook.

// guarded are the fields that never change as a near side effect. They decide where traffic goes or what a pod may do, or they
// are immutable.
var guarded = []string{
	"port", "ports", "containerPort", "hostPort", "nodePort", "targetPort",
	"selector", "podSelector", "namespaceSelector", "scaleTargetRef", "targetRef",
	"serviceAccount", "serviceAccountName", "automountServiceAccountToken",
	"securityContext", "hostIPC", "hostNetwork", "hostPID", "hostPath",
	"volumeClaimTemplates",
}

// autoscalers have the key of the reference to their workload.
var autoscalers = map[schema.GroupKind]string{
	{Group: "autoscaling", Kind: "HorizontalPodAutoscaler"}:      "scaleTargetRef",
	{Group: "keda.sh", Kind: "ScaledObject"}:                     "scaleTargetRef",
	{Group: "autoscaling.k8s.io", Kind: "VerticalPodAutoscaler"}: "targetRef",
}

// IsAutoscaler reports whether an object scales a workload.
func IsAutoscaler(o v1alpha1.AffectedObject) bool {
	return autoscalers[schema.GroupKind{Group: o.Group, Kind: o.Kind}] != ""
}

// isNear reports whether a change of a rendered object is a near side effect. No review shows whether a user may grant a role.
func (g *goal) isNear(key manifestKey, rendered map[string]any, c object.Change) bool {
	switch {
	case isGuarded(c), isInvalidLabel(c), key.id.Group == rbacv1.GroupName:
		return false
	case key.hook:
		return g.editsSameField(c)
	case key == g.edited:
		return !g.distortsEdit(c) && (g.editsSameField(c) || !loses(c))
	}
	return g.isScaledBy(rendered) && hasValidRange(rendered)
}

// switchAddsMore reports whether writes turn a switch, and the edited object gets fields that the edit has nothing to do with.
// Example: alice adds the flag --debug, and debug: true also adds a container. Unlike a shared value, that is nothing she expects.
func (g *goal) switchAddsMore(writes []Write, effects []SideEffect) bool {
	turnsSwitch := slices.ContainsFunc(writes, func(w Write) bool { return w.Value == true || w.Value == false })
	editsBoolean := slices.ContainsFunc(g.steps, func(s step) bool { return textOf(s.Value) == "true" || textOf(s.Value) == "false" })
	if !turnsSwitch || editsBoolean {
		return false
	}
	return slices.ContainsFunc(effects, func(effect SideEffect) bool {
		return effect.Reach == Near && effect.Object == g.edited.id && !effect.Hook && !g.editsSameField(object.Change{Path: effect.Field})
	})
}

func isGuarded(c object.Change) bool {
	keys := slices.Concat(object.KeysOf(nil, c.Old), object.KeysOf(nil, c.Value))
	return slices.ContainsFunc(c.Path, func(s object.Step) bool { return slices.Contains(guarded, s.Key) }) ||
		slices.ContainsFunc(keys, func(key object.Leaf) bool { return slices.Contains(guarded, key.Text) })
}

// editsSameField reports whether the edit changes the same field, in any pod and any container.
func (g *goal) editsSameField(c object.Change) bool {
	field := withinPod(step{Change: c}.field())
	return slices.ContainsFunc(g.steps, func(s step) bool { return slices.Equal(withinPod(s.field()), field) })
}

// withinPod returns a path without what leads to a pod's fields, and without the name of a container.
func withinPod(p object.Path) object.Path {
	for len(p) > 1 && slices.Contains([]string{"spec", "template", "jobTemplate"}, p[0].Key) {
		p = p[1:]
	}
	if len(p) > 2 && slices.Contains([]string{"containers", "initContainers"}, p[0].Key) {
		return slices.Concat(object.Through("containers"), p[2:])
	}
	return p
}

// distortsEdit reports whether a change is in an edited field or list. The chart then renders something else than the user has
// written, such as a variable before the one that it refers to.
func (g *goal) distortsEdit(c object.Change) bool {
	return slices.ContainsFunc(g.steps, func(s step) bool {
		if len(s.added)+len(s.removed) > 0 && s.Path[len(s.Path)-1].Position == 0 {
			return c.Path.Overlaps(s.Path.List())
		}
		return c.Touches(s.Change)
	})
}

// loses reports whether a change removes a field or an element. A value does that if it replaces a default instead of adding to it.
func loses(c object.Change) bool {
	return c.Remove || len(without(listOf(c.Old), listOf(c.Value))) > 0
}

// isScaledBy reports whether a rendered object is an autoscaler of the edited one.
func (g *goal) isScaledBy(rendered map[string]any) bool {
	id, edited := g.inNamespace(object.IdentityOf(rendered)), object.IdentityOf(g.live)
	key, isAutoscaler := autoscalers[schema.GroupKind{Group: id.Group, Kind: id.Kind}]
	target := object.MapOf(object.MapOf(rendered["spec"])[key])
	kind := cmp.Or(textOf(target["kind"]), "Deployment") // KEDA's default
	return isAutoscaler && id.Namespace == g.inNamespace(edited).Namespace && kind == edited.Kind && target["name"] == edited.Name
}

// autoscalerOf names the rendered autoscaler that sets a field of the edited object, or returns "".
func (g *goal) autoscalerOf(field object.Path) string {
	if !slices.Equal(field, object.Through("spec", "replicas")) || object.Has(g.base, field) {
		return ""
	}
	for key, rendered := range g.first {
		if g.isScaledBy(rendered) && object.Has(rendered, object.Through("spec", "scaleTargetRef")) {
			return key.id.Kind + " " + key.id.Name
		}
	}
	return ""
}

// hasValidRange reports false if an autoscaler's minimum is above its maximum, or is a zero that Kubernetes rejects. The upgrade
// would fail.
func hasValidRange(autoscaler map[string]any) bool {
	spec := object.MapOf(object.Copy(autoscaler["spec"]))
	if spec["minReplicas"] == int64(0) {
		return false
	}
	least, _ := cmp.Or(spec["minReplicas"], spec["minReplicaCount"]).(int64)
	most, hasMaximum := cmp.Or(spec["maxReplicas"], spec["maxReplicaCount"]).(int64)
	return !hasMaximum || least <= most
}
