package hold

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

var login = v1alpha1.ObjectReference{Kind: "Secret", Namespace: "shop", Name: "login"}

func atHour(hour int) metav1.Time {
	return metav1.NewTime(time.Date(2030, 1, 2, hour, 0, 0, 0, time.UTC))
}

// loginOwnedBy returns the change of a Secret with these entries, each as "manager hour field.key", joined by semicolons.
func loginOwnedBy(t *testing.T, text string) SecretChange {
	t.Helper()
	var entries []metav1.ManagedFieldsEntry
	for line := range strings.SplitSeq(text, ";") {
		var manager, path string
		var hour int
		if _, err := fmt.Sscan(line, &manager, &hour, &path); err != nil {
			t.Fatal(err)
		}
		field, key, _ := strings.Cut(path, ".")
		fields := metav1.NewFieldsV1(fmt.Sprintf(`{"f:%s": {".": {}, "f:%s": {}}}`, field, key))
		entries = append(entries, metav1.ManagedFieldsEntry{Manager: manager, Time: new(atHour(hour)), FieldsV1: fields})
	}
	return SecretChangeIn(login, entries)
}

func TestAnApplyHasResetTheKeysThatItHasTakenFromPeople(t *testing.T) {
	const patched = "kustomize-controller 1 data.user; kubectl-patch 2 data.password"
	for _, row := range []struct{ rule, before, after, want string }{
		{"the apply sets a patched key", patched, "kustomize-controller 3 data.password", "password"},
		{"the apply removes an added key", patched, "kustomize-controller 3 data.user", "password"},
		{"the apply skips the Secret", patched, patched, ""},
		{"Git has the new value too", patched, "kustomize-controller 1 data.password", ""},
		{"the apply leaves a console's key alone", "k9s 2 data.token", "kustomize-controller 3 data.user; k9s 2 data.token", ""},
		{"a console shares a key with the applier", "kustomize-controller 1 data.user; k9s 2 data.user", "kustomize-controller 3 data.user", ""},
		{"an operator has set the key", "cert-manager 2 data.ca", "argocd-controller 3 data.ca", ""},
		{"a person has changed only a label", "kubectl-label 2 metadata.labels", "argocd-controller 3 data.user", ""},
		{"a person has applied stringData on the server", "kubectl 2 stringData.password", "kustomize-controller 3 data.password", "password"},
	} {
		t.Run(row.rule, func(t *testing.T) {
			got := loginOwnedBy(t, row.before).ResetKeys(loginOwnedBy(t, row.after))
			if strings.Join(got, " ") != row.want {
				t.Errorf("reset keys: %q, want %q", got, row.want)
			}
		})
	}
}

func TestWhichChangedKeysHaveNoCommit(t *testing.T) {
	change := loginOwnedBy(t, "kubectl-patch 2 data.password")
	commit := func(o v1alpha1.ObjectReference, hour int, fields ...string) v1alpha1.CommittedEdit {
		return v1alpha1.CommittedEdit{Object: o, At: atHour(hour), Changed: &v1alpha1.ChangedFields{Fields: fields}}
	}
	other := v1alpha1.ObjectReference{Kind: "ConfigMap", Namespace: "shop", Name: "login"}
	change.NoteRefusals([]v1alpha1.RefusedEdit{{Object: "ConfigMap shop/login"}})
	if got := change.KeysNotAmong([]v1alpha1.CommittedEdit{commit(login, 2, "data.password")}, []string{"password", "user"}); got != nil {
		t.Errorf("without a refusal, a key that the person has only taken over counts: %v", got)
	}
	change.NoteRefusals([]v1alpha1.RefusedEdit{{Object: "Secret shop/login"}})
	for _, row := range []struct {
		rule      string
		committed []v1alpha1.CommittedEdit
		want      []string
	}{
		{"an earlier commit does not count", []v1alpha1.CommittedEdit{commit(login, 1, "data.password")}, []string{"password", "user"}},
		{"nor does that of another object", []v1alpha1.CommittedEdit{commit(other, 3)}, []string{"password", "user"}},
		{"a commit in the second of the write counts", []v1alpha1.CommittedEdit{commit(login, 2, "data.password", "data.user")}, nil},
		{"a commit that names no field may have all keys", []v1alpha1.CommittedEdit{commit(login, 2)}, nil},
		{"a refused key is not hidden by the commit of a later edit", []v1alpha1.CommittedEdit{commit(login, 2, "data.user")}, []string{"password"}},
		{"each key has its own commit", []v1alpha1.CommittedEdit{commit(login, 2, "data.user"), commit(login, 1, "data.password")}, nil},
	} {
		if got := change.KeysNotAmong(row.committed, []string{"password", "user"}); !slices.Equal(got, row.want) {
			t.Errorf("%s: got %v", row.rule, got)
		}
	}
}
