// Package alerts finds the Alerts of Flux that set a commit status for a Kustomization. A required check may wait for that status,
// so such a Kustomization runs at each push. The package reads Alerts and Providers, and never their Secrets.
package alerts

import (
	"cmp"
	"slices"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
)

// commitStatusTypes are the types of Providers that set a commit status, as in isCommitStatusProvider of notification-controller.
var commitStatusTypes = []string{"azuredevops", "bitbucket", "bitbucketserver", "gitea", "github", "gitlab"}

// alert has the fields of an Alert that decide whether it sets a commit status.
type alert struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		ProviderRef struct {
			Name string `json:"name"`
		} `json:"providerRef"`
		EventSources []eventSource `json:"eventSources"`
		Suspend      bool          `json:"suspend"`
	} `json:"spec"`
}

type eventSource struct {
	Kind        string            `json:"kind"`
	Namespace   string            `json:"namespace"` // "": that of the Alert
	Name        string            `json:"name"`      // or *
	MatchLabels map[string]string `json:"matchLabels"`
}

// provider has the fields of a Provider that decide whether it sets a commit status.
type provider struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		Type    string `json:"type"`
		Suspend bool   `json:"suspend"`
	} `json:"spec"`
}

// selector selects the Kustomizations for which an Alert sets a commit status.
type selector struct {
	alert string // namespace/name
	eventSource
}

// selectorsOf returns the selectors of all Alerts that set a commit status, in the order of the Alerts' names.
func selectorsOf(alerts []alert, providers []provider) (all []selector) {
	setsStatus := map[types.NamespacedName]bool{}
	for _, p := range providers {
		setsStatus[types.NamespacedName{Namespace: p.Namespace, Name: p.Name}] = !p.Spec.Suspend && slices.Contains(commitStatusTypes, p.Spec.Type)
	}
	for _, a := range alerts {
		if a.Spec.Suspend || !setsStatus[types.NamespacedName{Namespace: a.Namespace, Name: a.Spec.ProviderRef.Name}] {
			continue
		}
		for _, source := range a.Spec.EventSources {
			if source.Kind == kustomizev1.KustomizationKind {
				source.Namespace = cmp.Or(source.Namespace, a.Namespace)
				all = append(all, selector{alert: a.Namespace + "/" + a.Name, eventSource: source})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b selector) int { return cmp.Compare(a.alert, b.alert) })
	return all
}

// firstFor returns the first Alert whose selector matches a Kustomization, or "".
func firstFor(selectors []selector, k metav1.Object) string {
	for _, s := range selectors {
		isNamed := s.Namespace == k.GetNamespace() && (s.Name == "*" || s.Name == k.GetName())
		if isNamed && labels.SelectorFromValidatedSet(s.MatchLabels).Matches(labels.Set(k.GetLabels())) {
			return s.alert
		}
	}
	return ""
}
