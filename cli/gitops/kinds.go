package gitops

import (
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/discovery"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/gate"
	"github.com/holdfast-gitops/holdfast/internal/gate/observe"
)

// checkProtected returns an error if a pattern of protectedResources fits no kind of the commit or of the cluster. In the mode
// Report, it only warns.
func (p Puller) checkProtected(safety v1alpha1.Safety, changes []observe.Change) error {
	kinds := kindsIn(changes)
	if gate.ProtectsNothing(safety, kinds) == "" {
		return nil
	}
	served, err := discovery.NewDiscoveryClientForConfig(p.Config)
	if err != nil {
		return err
	}
	lists, err := served.ServerPreferredResources() // with an error, it has the groups that answer
	for _, list := range lists {
		for _, resource := range list.APIResources {
			kinds = append(kinds, resource.Kind)
		}
	}
	switch pattern := gate.ProtectsNothing(safety, kinds); {
	case pattern == "":
		return nil
	case safety.Mode == v1alpha1.SafetyReport:
		p.Progress("warning: %s", gate.NoSuchKind(pattern))
		return nil
	case err != nil:
		return fmt.Errorf("find the kind of %s in safety.protectedResources: %w", pattern, err)
	default:
		return errors.New(gate.NoSuchKind(pattern))
	}
}

// kindsIn returns the kinds of a commit's objects, and those that its CRDs define.
func kindsIn(changes []observe.Change) []string {
	kinds := sets.New[string]()
	for _, c := range changes {
		kinds.Insert(c.Object.Kind)
		if c.Object.Kind == "CustomResourceDefinition" && c.Effect != gate.Prunes {
			defined, _, _ := unstructured.NestedString(c.Document.Object, "spec", "names", "kind")
			kinds.Insert(defined)
		}
	}
	return sets.List(kinds)
}
