package handover

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/fluxcd/pkg/apis/meta"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/gate"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/internal/text"
	fieldclient "github.com/holdfast-gitops/holdfast/sidecar/fields/client"
)

// maxPatch is the length of the longest patch in a message. An Event has 1024 bytes, and half a command is of no use.
const maxPatch = 500

// cause leaves out the words of the API server, because they can quote values.
func cause(err error) string {
	switch {
	case errors.Is(err, fieldclient.ErrRefused):
		return err.Error()
	case apierrors.IsForbidden(err):
		return "the API server forbids that to the account of Flux or Argo CD"
	case fieldclient.IsDenial(err):
		return "validation or admission has rejected the change"
	}
	return "the request to the API server has failed"
}

// fieldsStay is for an object that was not handed over. live is nil if it could not be read.
func fieldsStay(o v1alpha1.HandedObject, live map[string]any, why string) string {
	if len(o.Fields) == 0 {
		return fmt.Sprintf("the apply may restart the pods of %s again, because the holder could not protect the annotation of the restart: %s",
			gate.Name(o.ObjectReference), why)
	}
	paths := object.PathsOf(o.Fields).Names()
	command := status.Kubectl("edit", o.ObjectReference)
	removal := removalPatch(o.Fields, live)
	if removal != "" && len(removal) <= maxPatch {
		command = status.Kubectl("patch", o.ObjectReference) + " --type=json -p " + text.ShellWord(removal)
	}
	return fmt.Sprintf("edited fields of %s (%.150s) did not get Flux or Argo CD as their field manager: %s. If they stay live although Git lacks them, run: %s",
		gate.Name(o.ObjectReference), strings.Join(paths, ", "), why, command)
}

// removalPatch returns a JSON patch that removes the added fields, or "". It tests the names of list elements, because a list
// may change before the user runs the command.
func removalPatch(fields []v1alpha1.UndoneField, live map[string]any) string {
	var operations []map[string]string
	content := object.Copy(live)
	for _, field := range fields {
		path := object.PathIn(object.MapOf(content), field)
		if _, exists := object.Lookup(content, path); !exists || !field.Remove {
			continue
		}
		for i, step := range path {
			switch {
			case step.Position > 0:
				return ""
			case step.Name != "":
				operations = append(operations, map[string]string{"op": "test", "path": path[:i+1].Pointer(content) + "/name", "value": step.Name})
			}
		}
		operations = append(operations, map[string]string{"op": "remove", "path": path.Pointer(content)})
		rest, err := object.Apply(content, object.Change{Path: path, Remove: true})
		if err != nil {
			return ""
		}
		content = rest
	}
	if len(operations) == 0 {
		return ""
	}
	text, _ := json.Marshal(operations) // it has only strings
	return string(text)
}

func objectStays(o v1alpha1.ObjectReference, why string) string {
	return fmt.Sprintf("the creation of %s was taken back, and the object stays because %s. To delete it, run: %s",
		gate.Name(o), why, status.DeleteCommand(o))
}

func upgradeCommand(release v1alpha1.NamespacedReference) string {
	o := v1alpha1.ObjectReference{Group: "helm.toolkit.fluxcd.io", Kind: "HelmRelease", Namespace: release.Namespace, Name: release.Name}
	return fmt.Sprintf("now=$(date +%%s); %s --overwrite %s=$now %s=$now",
		status.Kubectl("annotate", o), meta.ReconcileRequestAnnotation, meta.ForceRequestAnnotation)
}

func notUpgraded(release v1alpha1.NamespacedReference, why string) string {
	return fmt.Sprintf("edits that were taken back stay live until HelmRelease %s/%s is upgraded, and %s. To upgrade it, run: %s",
		release.Namespace, release.Name, why, upgradeCommand(release))
}

func untilResumed(release v1alpha1.NamespacedReference) string {
	return fmt.Sprintf("edits that were taken back stay live while HelmRelease %s/%s is suspended. To resume it, run: flux resume helmrelease %s -n %s",
		release.Namespace, release.Name, text.ShellWord(release.Name), text.ShellWord(release.Namespace))
}

func portStays(service v1alpha1.ObjectReference, release v1alpha1.NamespacedReference) string {
	return notUpgraded(release, fmt.Sprintf("a client-side upgrade cannot replace the only port of %s. First set the old port with: %s",
		gate.Name(service), status.Kubectl("edit", service)))
}
