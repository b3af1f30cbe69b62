package writeback

import (
	"io/fs"
	"path/filepath"
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

func FuzzNewFilePath(f *testing.F) {
	f.Add("apps", "apps", "team-a", "web", "deployments")
	f.Add("../..", "..", "../../etc", "../passwd", "a/b")
	f.Add(".", "", "", ".git/config", "x")
	f.Fuzz(func(t *testing.T, folder, group, namespace, name, resource string) {
		got, err := NewFilePath(folder, object.Identity{Group: group, Namespace: namespace, Name: name}, resource)
		if err != nil {
			return
		}
		inside, err := filepath.Rel(folder, got)
		if err != nil || !fs.ValidPath(got) || strings.HasPrefix(inside, "..") || strings.Count(inside, "/") != 3 {
			t.Errorf("%s is not four steps inside %s", got, folder)
		}
		for s := range strings.SplitSeq(inside, "/") {
			if strings.HasPrefix(s, ".") || len(s) > 255 || strings.ContainsAny(s, "\\:\x00") {
				t.Errorf("%s has a bad step %q", got, s)
			}
		}
	})
}
