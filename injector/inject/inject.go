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

// WithHolder returns a copy of a controller's pod with the holder's container, for a dry run that needs no injector.
func WithHolder(pod *corev1.Pod, p Policy) *corev1.Pod {
	flavour := Recognise(pod)
	p, _ = p.annotated(pod.Annotations)
	injected := pod.DeepCopy()
	holder := holderOf(&pod.Spec.Containers[controllerOf(pod, flavour)], flavour, p)
	injected.Spec.InitContainers = append(injected.Spec.InitContainers, holder)
	return injected
}

// Refused returns the result for a pod that gets no holder, because the cluster refuses the pods with one. The patch writes the
// cause into an annotation.
func Refused(pod *corev1.Pod, cause string) Result {
	patch := []Operation{annotate(pod, v1alpha1.HolderRefusedAnnotation, cause)}
	return Result{Flavour: Recognise(pod), Skip: SkipRefused, Why: cause, Patch: patch}
}

// annotate returns the step that adds an annotation.
func annotate(pod *corev1.Pod, key, value string) Operation {
	if pod.Annotations == nil {
		return Operation{Op: "add", Path: "/metadata/annotations", Value: map[string]string{key: value}}
	}
	return Operation{Op: "add", Path: "/metadata/annotations/" + strings.ReplaceAll(key, "/", "~1"), Value: value}
}

// add returns the steps that add an annotation and the holder at the end of the init containers.
func add(pod *corev1.Pod, f Flavour, holder corev1.Container) []Operation {
	container := Operation{Op: "add", Path: "/spec/initContainers/-", Value: holder}
	if pod.Spec.InitContainers == nil {
		container = Operation{Op: "add", Path: "/spec/initContainers", Value: []corev1.Container{holder}}
	}
	return []Operation{annotate(pod, v1alpha1.InjectedAnnotation, string(f)), container}
}
