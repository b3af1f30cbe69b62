package checkout

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"
)

// oldestMinor is that of the oldest Kubernetes that Holdfast supports.
const oldestMinor = 30

// removable is a kind of a version that Kubernetes serves only for some releases.
type removable interface{ APILifecycleRemoved() (major, minor int) }

// builtInKinds returns the stable kinds of Kubernetes as a chart asks for them, such as batch/v1/CronJob.
var builtInKinds = sync.OnceValue(func() (all []string) {
	for kind := range scheme.Scheme.AllKnownTypes() {
		if kind.Version == "v1" || kind.Version == "v2" {
			all = append(all, kind.GroupVersion().String()+"/"+kind.Kind)
		}
	}
	slices.Sort(all)
	return all
})

// typoIn returns why Kubernetes would reject a kind of one of its groups, or "". Without a cluster, other groups are not known.
func typoIn(kind schema.GroupVersionKind) string {
	if !scheme.Scheme.IsGroupRegistered(kind.Group) || strings.Contains(kind.String(), "$") {
		return ""
	}
	if empty, err := scheme.Scheme.New(kind); err == nil {
		if old, isRemovable := empty.(removable); isRemovable {
			if _, minor := old.APILifecycleRemoved(); minor <= oldestMinor {
				return fmt.Sprintf("Kubernetes 1.%d has removed the kind %s from %s", minor, kind.Kind, kind.GroupVersion())
			}
		}
		return ""
	}
	for meant := range scheme.Scheme.KnownTypes(kind.GroupVersion()) {
		if strings.EqualFold(meant, kind.Kind) {
			return fmt.Sprintf("Kubernetes has no kind %s; write %s", kind.Kind, meant)
		}
	}
	return fmt.Sprintf("Kubernetes has no kind %s in %s", kind.Kind, kind.GroupVersion())
}
