package argocd

import (
	"encoding/json"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// The fields of a source's helm that have inline values. If ValuesObjectField is set, ValuesField does not count.
const (
	ValuesField       = "values"
	ValuesObjectField = "valuesObject"
)

// IsApplication reports whether an object of this group and kind is an Application.
func IsApplication(group, kind string) bool {
	return group == GroupVersion.Group && kind == "Application"
}

// SplitValues returns the source without its inline values, and these as a text. The text is empty if it has none.
func (s Source) SplitValues() (_ Source, values string) {
	var helm map[string]json.RawMessage
	if s.Helm == nil || json.Unmarshal(s.Helm.Raw, &helm) != nil {
		return s, ""
	}
	for _, field := range []string{ValuesField, ValuesObjectField} {
		values += string(helm[field])
		delete(helm, field)
	}
	s.Helm = nil
	if len(helm) > 0 {
		text, _ := json.Marshal(helm) // it came from JSON
		s.Helm = &runtime.RawExtension{Raw: text}
	}
	return s, values
}

// SplitValues returns the spec without the inline values of its sources, and those of each source.
func (s Spec) SplitValues() (_ Spec, values []string) {
	sources := slices.Clone(s.AllSources())
	values = make([]string, len(sources))
	for i, source := range sources {
		sources[i], values[i] = source.SplitValues()
	}
	switch {
	case len(s.Sources) > 0:
		s.Sources = sources
	case s.Source != nil:
		s.Source = &sources[0]
	}
	return s, values
}

// AsResource returns the Application as the status of its parent names it.
func (a *Application) AsResource() Resource {
	return Resource{Group: GroupVersion.Group, Kind: "Application", Namespace: a.Namespace, Name: a.Name}
}

// StatusOf returns the result of the last comparison for a child. It is empty unless the source of the Application has the child.
func (a *Application) StatusOf(child *Application) SyncCode {
	for _, r := range a.Status.Resources {
		if r.Resource == child.AsResource() && !r.RequiresPruning {
			return r.Status
		}
	}
	return ""
}

// HasChildren reports whether the Application applies Applications.
func (a *Application) HasChildren() bool {
	return slices.ContainsFunc(a.Status.Resources, func(r ResourceStatus) bool { return IsApplication(r.Group, r.Kind) })
}

// ApplicationSet returns the name of the ApplicationSet that writes the Application, or "".
func (a *Application) ApplicationSet() string {
	if owner := metav1.GetControllerOf(a); owner != nil && owner.Kind == "ApplicationSet" {
		return owner.Name
	}
	return ""
}

// IsHeld reports whether one of the triggers holds the Application locally, or a holder has marked it and its automated sync is off.
func (a *Application) IsHeld(triggers []v1alpha1.ArgoCDTrigger) bool {
	for i := range triggers {
		if triggers[i].Status.Hold.DropsSyncsOf(string(a.UID)) {
			return true
		}
	}
	return a.Annotations[v1alpha1.TriggerAnnotation] != "" && !a.Automates()
}

// EnablesAutomation reports whether the spec turns automated sync on by name. A parent leaves a field alone that its manifest lacks.
func (a *Application) EnablesAutomation() bool {
	return a.Automates() && a.Automation().Enabled != nil
}
