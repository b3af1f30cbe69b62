package branch_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"k8s.io/utils/clock"

	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/internal/kustomize"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// BenchmarkManyEdits compares gitmirror with the git command. Run it with -benchtime 1x: each run makes 1,000 commits by 20 users and
// pushes them, or one commit with 5,000 new files.
func BenchmarkManyEdits(b *testing.B) {
	for _, size := range []struct{ files, together int }{{1000, 1000}, {10_000, 10_000}, {1000, 100}, {10_000, 100}} {
		files, folders := map[string]string{}, size.files/size.together
		path := func(i int) string { return fmt.Sprintf("apps/%d/app-%d.yaml", i%folders, i) }
		for i := range size.files {
			files[path(i)] = manifestOf(fmt.Sprint("app-", i), "0")
		}
		n := fmt.Sprintf("%d folders of %d", folders, size.together)
		b.Run(fmt.Sprintf("of 1000 in %s files by gitmirror", n), func(b *testing.B) {
			w := startReal(b, files)
			for round := range b.N {
				for i := range 1000 {
					w.edit("apps", fmt.Sprint("user-", i%20), fmt.Sprint("app-", i), fmt.Sprint(round+1))
				}
				pushed(w)
			}
		})
		b.Run(fmt.Sprintf("of 1000 in %s files by git", n), func(b *testing.B) {
			w := startReal(b, files)
			dir := w.server.Clone()
			b.ResetTimer()
			for round := range b.N {
				for i := range 1000 {
					name := fmt.Sprint("app-", i)
					writeFile(b, filepath.Join(dir, path(i)), manifestOf(name, fmt.Sprint(round+1)))
					w.server.In(dir, "commit", "-qam", "update "+name)
				}
				w.server.In(dir, "-c", "http.postBuffer=1000000000", "push", "-q")
			}
		})
	}
	b.Run("of 5000 new objects by gitmirror", func(b *testing.B) {
		w := startReal(b, map[string]string{"README.md": ""})
		for i := range 5000 {
			e := configMap("apps", "holdfast", fmt.Sprint("app-", i), "1")
			e.Initial = true
			if err := w.worker.Submit(b.Context(), e); err != nil {
				b.Fatal(err)
			}
		}
		pushed(w)
	})
	b.Run("of 5000 new objects by git", func(b *testing.B) {
		w := startReal(b, map[string]string{"README.md": ""})
		dir := w.server.Clone()
		b.ResetTimer()
		for i := range 5000 {
			name := fmt.Sprint("app-", i)
			writeFile(b, filepath.Join(dir, "apps", name+".yaml"), manifestOf(name, "1"))
		}
		w.server.In(dir, "add", "-A")
		w.server.In(dir, "commit", "-qm", "start")
		w.server.In(dir, "-c", "http.postBuffer=1000000000", "push", "-q")
	})
}

// startReal is start with a real clock, a journal and the target apps.
func startReal(b *testing.B, files map[string]string) *world {
	w := start(b, files, func(o *branch.Options) {
		o.Clock, o.Journal, o.Planner = clock.RealClock{}, filepath.Join(b.TempDir(), "journal"), writeback.NewPlanner(20_000, kustomize.Build)
	})
	w.worker.SetTarget(name("apps"), atOnce)
	w.settled()
	b.ResetTimer()
	return w
}

// pushed waits until everything is pushed, however long that takes.
func pushed(w *world) {
	for w.worker.Snapshot().Busy {
		<-w.change
	}
}

func writeFile(b *testing.B, file, text string) {
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		b.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		b.Fatal(err)
	}
}
