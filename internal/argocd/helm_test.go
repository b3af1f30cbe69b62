package argocd

import (
	"testing"

	"sigs.k8s.io/yaml"
)

func TestWhichEntriesIgnoreASecret(t *testing.T) {
	for entry, want := range map[string]bool{
		"kind: Secret":              true,
		"kind: '*'":                 true,
		"kind: Secret, name: login": true,
		"kind: Secret, name: other": false,
		"kind: Deployment":          false,
	} {
		var a Application
		if err := yaml.Unmarshal([]byte("ignoreDifferences: [{"+entry+"}]"), &a.Spec); err != nil || a.IgnoresSecret("login") != want {
			t.Errorf("%s: want %t: %v", entry, want, err)
		}
	}
}
