package gittarget

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/internal/argocd"
)

func TestAnOverrideIsAFieldThatAToolHasSetAfterTheCreation(t *testing.T) {
	const images, variable = `"f:images": {}`, `"f:postBuild": {"f:substitute": {"f:TAG": {}}}`
	const parameters = `"f:source": {"f:helm": {"f:parameters": {}}}`
	owns := func(manager, fields string) string {
		return `{manager: ` + manager + `, fieldsV1: {"f:spec": {` + fields + `}}},`
	}
	specWith := func(tag string) string {
		return `{"source": {"helm": {"parameters": [{"name": "tag", "value": "` + tag + `"}]}}}`
	}
	for _, row := range []struct{ rule, entries, appliedTag, want string }{
		{"kubectl has set an image", owns("kubectl-patch", images), "", "spec.images"},
		{"kubectl has set a variable", owns("kubectl-edit", variable), "", "spec.postBuild.substitute"},
		{"the parent has applied the same value", owns("kubectl-patch", images) + owns("kustomize-controller", images), "", ""},
		{"kubectl has created the app with the image", owns("kubectl-create", images+`, "f:sourceRef": {"f:name": {}}`), "", ""},
		{"a program has set it", owns("flux-operator", images), "", ""},
		{"a pause is no override", owns("flux", `"f:suspend": {}`), "", ""},
		{"a parameter differs from the last apply", owns("argocd-server", parameters), "1", "spec.source.helm.parameters"},
		{"the last apply has that parameter too", owns("argocd-server", parameters), "2", ""},
	} {
		var a argocd.Application
		if err := yaml.Unmarshal([]byte(`{metadata: {managedFields: [`+row.entries+`]}, spec: `+specWith("2")+`}`), &a); err != nil {
			t.Fatal(err)
		}
		if row.appliedTag != "" {
			a.Annotations = map[string]string{"kubectl.kubernetes.io/last-applied-configuration": `{"spec": ` + specWith(row.appliedTag) + `}`}
		}
		if got := strings.Join(overridesInApplication(&a), " "); got != row.want {
			t.Errorf("%s: got %q, want %q", row.rule, got, row.want)
		}
	}
}
