package backup

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

var secretName = types.NamespacedName{Namespace: "holdfast-system", Name: "holdfast-journal"}

func emptySecret() *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: secretName.Namespace, Name: secretName.Name}}
}

// newCluster returns a cluster with the GitTarget shop/apps, and these objects.
func newCluster(t *testing.T, objects ...client.Object) client.WithWatch {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := errors.Join(corev1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	target := &v1alpha1.GitTarget{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "apps"}}
	return fake.NewClientBuilder().WithScheme(scheme).WithObjects(append(objects, target)...).Build()
}

// newSecret returns a Secret that appends its warnings to a list, each behind the name of its target.
func newSecret(t *testing.T, c client.Client, warnings *[]string) *Secret {
	warn := func(_ context.Context, target types.NamespacedName, _ object.Identity, message string) {
		*warnings = append(*warnings, target.Name+": "+message)
	}
	return New(Options{Name: secretName, Reader: c, Writer: c, DataDir: t.TempDir(), Warn: warn, Log: logr.Discard()})
}

// process runs a Secret while work runs. It returns what the journal edits-1 had at the start, and the warnings.
func process(t *testing.T, c client.Client, work func(*Secret)) (loaded []branch.BackupRecord, warnings []string) {
	t.Helper()
	s := newSecret(t, c, &warnings)
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	err := s.Around(manager.RunnableFunc(func(ctx context.Context) (err error) {
		if loaded, err = s.Of("edits-1").Load(ctx); err == nil && work != nil {
			work(s)
		}
		return err
	}))(ctx)
	if err != nil {
		t.Fatal(err)
	}
	return loaded, warnings
}

func storing(records ...branch.BackupRecord) func(*Secret) {
	return func(s *Secret) { s.Of("edits-1").Store(records) }
}

func TestTheNextProcessGetsTheEditsOfGitTargetsThatExist(t *testing.T) {
	c, kept := newCluster(t, emptySecret()), record(1, "apps", "web", 10)
	process(t, c, storing(kept, record(2, "deleted", "web", 10)))
	process(t, c, func(s *Secret) { s.Of("edits-2").Store([]branch.BackupRecord{record(1, "apps", "db", 10)}) })
	loaded, warnings := process(t, c, nil)
	if diff := cmp.Diff([]branch.BackupRecord{kept}, loaded); diff != "" || warnings != nil {
		t.Errorf("warned of %q (-want +got):\n%s", warnings, diff)
	}
}

func TestTheSecretIsEmptyWithoutEditsAndNotWrittenAgain(t *testing.T) {
	c := newCluster(t, emptySecret())
	process(t, c, storing(record(1, "apps", "web", 10)))
	process(t, c, storing())
	var emptied, later corev1.Secret
	errEmptied := c.Get(t.Context(), secretName, &emptied)
	process(t, c, storing())
	if err := errors.Join(errEmptied, c.Get(t.Context(), secretName, &later)); err != nil {
		t.Fatal(err)
	}
	if len(later.Data) > 0 || later.ResourceVersion != emptied.ResourceVersion {
		t.Errorf("it has %d keys, and went from version %s to %s", len(later.Data), emptied.ResourceVersion, later.ResourceVersion)
	}
}

func TestASecretThatWasReplacedGetsItsEditsBackAtTheStop(t *testing.T) {
	c := newCluster(t, emptySecret())
	process(t, c, func(s *Secret) {
		storing(record(1, "apps", "web", 10))(s)
		s.Of("edits-1").Flush(t.Context())
		if err := errors.Join(c.Delete(t.Context(), emptySecret()), c.Create(t.Context(), emptySecret())); err != nil {
			t.Error(err)
		}
	})
	if loaded, _ := process(t, c, nil); len(loaded) != 1 {
		t.Errorf("the next process gets %d edits", len(loaded))
	}
}

func TestAReadThatFailsIsNotTakenForAnEmptySecret(t *testing.T) {
	c := newCluster(t, emptySecret())
	process(t, c, storing(record(1, "apps", "web", 10)))
	failed := false
	once := interceptor.NewClient(c, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, _ ...client.GetOption) error {
			if !failed {
				failed = true
				return errors.New("connection refused")
			}
			return c.Get(ctx, key, obj)
		},
	})
	if loaded, _ := process(t, once, nil); len(loaded) != 1 {
		t.Errorf("the next process gets %d edits", len(loaded))
	}
}

func TestEditsThatAreNotKeptAreReportedOnce(t *testing.T) {
	large := []branch.BackupRecord{record(1, "apps", "web", 10), record(2, "apps", "large", 1_200_000), record(3, "apps", "large", 10)}
	for _, row := range []struct {
		says    string
		objects []client.Object
		want    string
	}{
		{"past the bound", []client.Object{emptySecret()},
			"apps: the Secret holdfast-system/holdfast-journal has no room for an edit of ConfigMap shop/large by alice that waits for Git, nor for 1 more."},
		{"without the Secret", nil, `apps: gitmirror cannot keep the edits that wait for Git in the Secret holdfast-system/holdfast-journal: secrets "holdfast-journal" not found.`},
	} {
		t.Run(row.says, func(t *testing.T) {
			c := newCluster(t, row.objects...)
			var warnings []string
			s := newSecret(t, c, &warnings)
			if err := s.load(t.Context()); err != nil {
				t.Fatal(err)
			}
			for _, records := range [][]branch.BackupRecord{large, append(slices.Clone(large), record(4, "apps", "db", 10))} {
				storing(records...)(s)
				s.flush(t.Context(), time.Minute)
				s.report(t.Context())
			}
			if len(warnings) != 1 || !strings.HasPrefix(warnings[0], row.want) {
				t.Errorf("warned of %q", warnings)
			}
		})
	}
}
