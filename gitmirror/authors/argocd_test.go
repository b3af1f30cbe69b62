package authors

import "testing"

func TestTheAccountOfArgoCDServerIsOneServiceAccount(t *testing.T) {
	for _, account := range []string{"argocd-server", "argocd/", "argocd/*", "a/b/c", `argocd/x" || true`} {
		if err := new(Options).SetArgoCDServer(account); err == nil {
			t.Errorf("%q is accepted", account)
		}
	}
	var o Options
	if err := o.SetArgoCDServer("argocd/argocd-server"); err != nil || o.argoCDServer != "system:serviceaccount:argocd:argocd-server" {
		t.Errorf("the username is %q, %v", o.argoCDServer, err)
	}
}
