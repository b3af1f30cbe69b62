package observe

import (
	"errors"
	"maps"
	"reflect"
	"strings"

	"github.com/fluxcd/pkg/ssa/utils"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/internal/gate"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// inStages splits documents as Flux does: CRDs, Namespaces and ClusterRoles, then classes, then all others.
// Flux validates a stage only after it has applied the stages before.
func inStages(documents []Document) [3][]Document {
	var stages [3][]Document
	for _, d := range documents {
		switch {
		case utils.IsClusterDefinition(d.Unstructured):
			stages[0] = append(stages[0], d)
		case utils.IsClassDefinition(d.Unstructured):
			stages[1] = append(stages[1], d)
		default:
			stages[2] = append(stages[2], d)
		}
	}
	return stages
}

// earlierStages has the objects that the commit creates or changes before it applies the present stage.
type earlierStages []Change

func changedIn(stages []Change) earlierStages {
	var changed earlierStages
	for i := range stages {
		if stages[i].Effect == gate.Changes || stages[i].Effect == gate.Recreates {
			changed = append(changed, stages[i])
		}
	}
	return changed
}

// mayCure reports whether the API server might accept d, which it has rejected with err, once the earlier stages are applied.
func (e earlierStages) mayCure(d Document, err error) bool {
	if e.definitionOf(d) != nil {
		return true
	}
	if !deniedByAdmission(err) {
		return false
	}
	for i := range e {
		earlier := e[i].Document.Unstructured
		if utils.IsNamespace(earlier) && earlier.GetName() == d.GetNamespace() {
			return true
		}
		isName := func(text string) bool { return text == earlier.GetName() }
		if utils.IsClassDefinition(earlier) && object.HasText(body(d.Unstructured), isName) {
			return true
		}
	}
	return false
}

// mayReject reports whether the commit's CRD might reject an update of d that the live CRD accepts.
func (e earlierStages) mayReject(d Document) bool {
	crd := e.definitionOf(d)
	if crd == nil || crd.Live == nil {
		return false
	}
	if crd.After == nil {
		return true
	}
	version := d.GroupVersionKind().Version
	return !onlyAdds(schemaOf(crd.Live, version), schemaOf(crd.After, version))
}

// definitionOf returns the change of the CRD of d, or nil.
func (e earlierStages) definitionOf(d Document) *Change {
	for i := range e {
		crd := e[i].Document.Unstructured
		if utils.IsCRD(crd) && definedBy(crd) == d.GroupVersionKind().GroupKind() {
			return &e[i]
		}
	}
	return nil
}

// deniedByAdmission reports whether err comes from an admission plugin, policy or webhook, and not from validation or RBAC.
func deniedByAdmission(err error) bool {
	status, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok {
		return false
	}
	message := status.ErrStatus.Message
	if apierrors.IsForbidden(err) {
		return !strings.Contains(message, " cannot patch resource ") && !strings.Contains(message, " cannot create resource ")
	}
	return strings.Contains(message, "denied request") || strings.Contains(message, "denied the request")
}

// schemaOf returns the schema of one version of a CRD, or nil.
func schemaOf(crd *unstructured.Unstructured, version string) any {
	for _, v := range object.MapsOf(object.MapOf(crd.Object["spec"])["versions"]) {
		if v["name"] == version {
			found, _, _ := unstructured.NestedFieldNoCopy(v, "schema", "openAPIV3Schema")
			return found
		}
	}
	return nil
}

// onlyAdds reports whether two schemas differ only in descriptions, and in properties that the second one adds.
func onlyAdds(before, after any) bool {
	old, isSchema := before.(map[string]any)
	next, staysSchema := after.(map[string]any)
	if !isSchema || !staysSchema {
		return reflect.DeepEqual(before, after)
	}
	keywords := maps.Clone(old)
	maps.Copy(keywords, next)
	for keyword := range keywords {
		harmless := true
		switch keyword {
		case "description":
		case "items", "additionalProperties":
			harmless = onlyAdds(old[keyword], next[keyword])
		case "properties":
			harmless = keepsProperties(old, next)
		default:
			harmless = reflect.DeepEqual(old[keyword], next[keyword])
		}
		if !harmless {
			return false
		}
	}
	return true
}

func keepsProperties(old, next map[string]any) bool {
	before, _ := old["properties"].(map[string]any)
	after, _ := next["properties"].(map[string]any)
	if old["x-kubernetes-preserve-unknown-fields"] == true && len(after) > len(before) {
		return false // an object can have the added field already
	}
	for name, property := range before {
		if !onlyAdds(property, after[name]) {
			return false
		}
	}
	return true
}
