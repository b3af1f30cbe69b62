package argocd

import (
	"testing"

	"sigs.k8s.io/yaml"
)

func TestWhichApplicationHealsSecrets(t *testing.T) {
	const heals = "syncPolicy: {automated: {enabled: false, selfHeal: true}}\n"
	for spec, want := range map[string]bool{
		heals: true,
		heals + "ignoreDifferences: [{kind: Deployment}]": true,
		heals + "ignoreDifferences: [{kind: Secret}]":     false,
		heals + "ignoreDifferences: [{kind: '*'}]":        false,
		"syncPolicy: {automated: {}}":                     false,
	} {
		var a Application
		if err := yaml.Unmarshal([]byte(spec), &a.Spec); err != nil || a.HealsSecrets() != want {
			t.Errorf("%s: want %t: %v", spec, want, err)
		}
	}
}
