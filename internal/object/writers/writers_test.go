package writers

import (
	"strings"
	"testing"
)

func TestWhichFieldManagersArePeople(t *testing.T) {
	for _, row := range []struct {
		rule, managers string
		want           bool
	}{
		{"commands, consoles and unknown names", "kubectl kubectl-edit k9s Mozilla argocd-server flux my-script", true},
		{"appliers", "kustomize-controller argocd-controller argocd-application-controller holdfast-gitops", false},
		{"Helm", "helm helm-controller", false},
		{"Holdfast", "holdfast holdfast-install holdfast-undo holdfast-restart", false},
		{"Kubernetes", "kube-scheduler kubelet k3s before-first-apply ancient-changes", false},
		{"operators", "vpa-updater cert-manager-certificates-issuing keda Reloader reloader postgres-operator manager", false},
	} {
		for manager := range strings.FieldsSeq(row.managers) {
			if got := IsPerson(manager); got != row.want {
				t.Errorf("%s: IsPerson(%q) is %t", row.rule, manager, got)
			}
		}
	}
}

func TestTheQuestionsAboutAppliersDiffer(t *testing.T) {
	type answers struct{ isApplier, deploys, isDeployController bool }
	for manager, want := range map[string]answers{
		"kustomize-controller":          {true, true, true},
		"argocd-controller":             {true, true, true},
		"helm-controller":               {false, true, true},
		"argocd-application-controller": {true, true, false},
		"holdfast-gitops":               {true, true, false},
		"helm":                          {},
	} {
		if got := (answers{IsApplier(manager), Deploys(manager), IsDeployController(manager)}); got != want {
			t.Errorf("%s: %+v", manager, got)
		}
	}
}
