package inject

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// sourceGate is an argument of kustomize-controller. With it, each run reads its source from the API server. Without it, the run
// reads a cache, which may still have the commit before.
const sourceGate = "--feature-gates=DirectSourceFetch=true"

// knowsGate matches images of kustomize-controller 1.8 and later, by their tag. A controller does not start with a gate that it
// does not know, so an image without such a tag gets none.
var knowsGate = regexp.MustCompile(`:v1\.([89]|[1-9][0-9]+)\b[^/@]*(@.*)?$`)

// Inject returns the patch that adds a holder to a pod, or why the pod is left alone. pod is a v1 Pod as JSON. An error means that it
// is not a pod.
func Inject(pod []byte, p Policy) (Result, error) {
	var decoded corev1.Pod
	if err := json.Unmarshal(pod, &decoded); err != nil {
		return Result{}, fmt.Errorf("read the pod: %w", err)
	}
	r := Look(&decoded, p)
	if r.Skip != "" {
		return r, nil
	}
	p, r.Warnings = p.annotated(decoded.Annotations)
	index := controllerOf(&decoded, r.Flavour)
	controller := &decoded.Spec.Containers[index]
	if r.Flavour == Flux && p.DirectSourceFetch && knowsGate.MatchString(controller.Image) && len(controller.Args) > 0 &&
		!strings.Contains(strings.Join(controller.Args, " "), "DirectSourceFetch") {
		// Flux merges all --feature-gates, so the user's own gates stay.
		r.Patch = append(r.Patch, Operation{Op: "add", Path: fmt.Sprintf("/spec/containers/%d/args/-", index), Value: sourceGate})
		controller.Args = append(slices.Clone(controller.Args), sourceGate)
	}
	r.Patch = slices.Concat(add(&decoded, r.Flavour, holderOf(controller, r.Flavour, p)), r.Patch)
	return r, nil
}

// add returns the steps that add an annotation and the holder at the end of the init containers.
func add(pod *corev1.Pod, f Flavour, holder corev1.Container) []Operation {
	annotation := Operation{Op: "add", Path: "/metadata/annotations/" + strings.ReplaceAll(v1alpha1.InjectedAnnotation, "/", "~1"), Value: string(f)}
	if pod.Annotations == nil {
		annotation = Operation{Op: "add", Path: "/metadata/annotations", Value: map[string]string{v1alpha1.InjectedAnnotation: string(f)}}
	}
	container := Operation{Op: "add", Path: "/spec/initContainers/-", Value: holder}
	if pod.Spec.InitContainers == nil {
		container = Operation{Op: "add", Path: "/spec/initContainers", Value: []corev1.Container{holder}}
	}
	return []Operation{annotation, container}
}
