package releases

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
	"helm.sh/helm/v4/pkg/chart/common"
	"helm.sh/helm/v4/pkg/kube"
	kubefake "helm.sh/helm/v4/pkg/kube/fake"
	"helm.sh/helm/v4/pkg/storage"
	"helm.sh/helm/v4/pkg/storage/driver"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
)

// inMemory returns a client whose release is in memory, the stand-in for its cluster, and a first install.
func inMemory(t *testing.T) (*Client, *kubefake.FailingKubeClient, Change) {
	t.Helper()
	c, err := Connect(&rest.Config{Host: "https://cluster.invalid"}, types.NamespacedName{Namespace: "ops", Name: "web"})
	if err != nil {
		t.Fatal(err)
	}
	cluster := &kubefake.FailingKubeClient{PrintingKubeClient: kubefake.PrintingKubeClient{Out: io.Discard}}
	c.config.KubeClient, c.config.RESTClientGetter = cluster, nil
	c.config.Releases = storage.Init(driver.NewMemory())
	c.config.Capabilities = common.DefaultCapabilities
	chart, err := LoadChart(fstest.MapFS{"web/Chart.yaml": {Data: []byte("{apiVersion: v2, name: web, version: 1.2.3}")}}, "web")
	if err != nil {
		t.Fatal(err)
	}
	return c, cluster, Change{Chart: chart, Values: Values{"tag": "first"}, Wait: true}
}

func current(t *testing.T, c *Client) *Revision {
	t.Helper()
	revision, err := c.Current()
	if err != nil {
		t.Fatal(err)
	}
	return revision
}

func TestAFailedInstallIsRemoved(t *testing.T) {
	c, cluster, install := inMemory(t)
	cluster.WaitError = errors.New("not ready")
	if begun, err := c.Apply(t.Context(), install); !begun || err == nil {
		t.Fatalf("begun: %t, %v", begun, err)
	}
	if err := errors.Join(c.Revert(install), c.Uninstall()); err != nil || current(t, c) != nil {
		t.Errorf("%v, and the release is %+v", err, current(t, c))
	}
}

func TestAFailedUpgradeIsRolledBack(t *testing.T) {
	c, cluster, change := inMemory(t)
	if _, err := c.Apply(t.Context(), change); err != nil {
		t.Fatal(err)
	}
	change.From, change.Values = current(t, c), Values{"tag": "second"}
	cluster.WaitError = errors.New("not ready")
	if begun, err := c.Apply(t.Context(), change); !begun || err == nil {
		t.Fatalf("begun: %t, %v", begun, err)
	}
	if got := current(t, c); got.Number != 1 {
		t.Errorf("the next upgrade starts from %+v", got)
	}
	cluster.WaitError = nil
	if err := c.Revert(change); err != nil {
		t.Fatal(err)
	}
	if got := current(t, c); got.Number != 3 || got.Values.Text("tag") != "first" || got.Chart.Version != "1.2.3" {
		t.Errorf("the release is %+v", got)
	}
}

// applyModes is a cluster that records how Helm updates its objects.
type applyModes struct {
	kube.Interface
	modes []string
}

func (a *applyModes) Update(before, after kube.ResourceList, options ...kube.ClientUpdateOption) (*kube.Result, error) {
	settings := reflect.New(reflect.TypeFor[kube.ClientUpdateOption]().In(0).Elem()) // Helm does not export the type
	for _, option := range options {
		if err, _ := reflect.ValueOf(option).Call([]reflect.Value{settings})[0].Interface().(error); err != nil {
			return &kube.Result{}, err
		}
	}
	mode := "client-side"
	if settings.Elem().FieldByName("serverSideApply").Bool() {
		mode = "server-side"
	}
	if settings.Elem().FieldByName("forceConflicts").Bool() {
		mode = "forced"
	}
	a.modes = append(a.modes, mode)
	return a.Interface.Update(before, after, options...)
}

func TestWhenAnUpgradeAndItsRollbackForceConflicts(t *testing.T) {
	for _, row := range []struct {
		rule, applyMethod string
		takeOver          bool
		want              string
	}{
		{"a rollback always forces", "ssa", false, "[server-side forced]"},
		{"an upgrade forces if it takes fields over", "ssa", true, "[forced forced]"},
		{"a release of Helm 3 has no conflicts to force", "", true, "[client-side client-side]"},
	} {
		t.Run(row.rule, func(t *testing.T) {
			c, cluster, change := inMemory(t)
			if _, err := c.Apply(t.Context(), change); err != nil {
				t.Fatal(err)
			}
			history, err := c.history()
			if err != nil {
				t.Fatal(err)
			}
			history[0].ApplyMethod = row.applyMethod // the store is in memory
			recorded := &applyModes{Interface: cluster}
			c.config.KubeClient = recorded
			change.From, change.TakeOver = current(t, c), row.takeOver
			_, err = c.Apply(t.Context(), change)
			if err := errors.Join(err, c.Revert(change)); err != nil || fmt.Sprint(recorded.modes) != row.want {
				t.Errorf("%v, %v", recorded.modes, err)
			}
		})
	}
}

func TestTheInstallOfAFasterClientIsNotReverted(t *testing.T) {
	c, _, install := inMemory(t)
	if _, err := c.Apply(t.Context(), install); err != nil {
		t.Fatal(err)
	}
	if begun, err := c.Apply(t.Context(), install); begun || err == nil {
		t.Errorf("begun: %t, %v", begun, err)
	}
}

func TestHelmWritesAsTheHelmCommandDoes(t *testing.T) {
	inMemory(t)
	namespace, _, err := connection{namespace: "ops"}.ToRawKubeConfigLoader().Namespace()
	if err != nil || namespace != "ops" || kube.ManagedFieldsManager != "helm" {
		t.Errorf("namespace %q, manager %q, %v", namespace, kube.ManagedFieldsManager, err)
	}
}

func TestFlagsWinOverAFileFromWindows(t *testing.T) {
	file := filepath.Join(t.TempDir(), "values.yaml")
	if err := os.WriteFile(file, []byte("\ufeffimage:\r\n  tag: a\r\n  repository: b\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	got, err := ReadValues([]string{file}, []string{`hosts=["c"]`}, []string{"image.tag=d"})
	want := Values{"image": map[string]any{"tag": "d", "repository": "b"}, "hosts": []any{"c"}}
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Error(err, diff)
	}
}
