package access

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// The resources of triggers, as RBAC names them.
const (
	FluxTriggers   = "fluxtriggers.holdfast.dev"
	ArgoCDTriggers = "argocdtriggers.holdfast.dev"
)

// TriggerOfKind returns an empty trigger.
func TriggerOfKind(kind string) v1alpha1.Trigger {
	if kind == "ArgoCDTrigger" {
		return &v1alpha1.ArgoCDTrigger{}
	}
	return &v1alpha1.FluxTrigger{}
}

// ResourceOf returns the resource of a trigger as RBAC names it.
func ResourceOf(t v1alpha1.Trigger) string {
	if v1alpha1.KindOf(t) == "ArgoCDTrigger" {
		return ArgoCDTriggers
	}
	return FluxTriggers
}

// Meant says where to look for a trigger that does not exist. Users often type the name of its applier, or KIND/NAME.
func Meant(ctx context.Context, c client.Client, typed client.ObjectKey) string {
	var hints []string
	for _, list := range []v1alpha1.TriggerList{&v1alpha1.FluxTriggerList{}, &v1alpha1.ArgoCDTriggerList{}} {
		if c.List(ctx, list) != nil {
			continue // the hint is optional
		}
		for _, t := range list.Triggers() {
			if t.Applier().Name == typed.Name {
				hints = append(hints, fmt.Sprintf("%s has the trigger %s", t.Applier(), client.ObjectKeyFromObject(t)))
			}
		}
	}
	return cmp.Or(strings.Join(hints, ", and "), "holdfast status -A lists all")
}
