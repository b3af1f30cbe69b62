package mirror

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/gitmirror/watch"
)

func TestTheStatusOfAWatchIsNewsOnlyForItsTargets(t *testing.T) {
	s := begin(t)
	other := s.target()
	other.Name.Name, other.Resources[0].Namespace = "other", "elsewhere"
	s.set(s.target())
	s.set(other)
	turned := news{watch: watch.Scope{Resource: configMaps.GroupVersionResource, Namespace: "elsewhere"}}
	if got, want := s.mirror.concerned(turned), []types.NamespacedName{other.Name}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestAnAppliedCommitIsCheckedOnceItIsFetched(t *testing.T) {
	s := begin(t)
	target := s.target()
	target.Reading.From, target.Applied = "apps", strings.Repeat("1", 40)
	s.set(target)
	s.watched()
	r := s.mirror.running(apps)
	if commit := r.checkable(); commit != "" {
		t.Errorf("%s is checkable, and is not fetched", commit)
	}
	target.Applied = s.server.Push("main", "bob", "later", map[string]string{"README.md": "Later."})
	s.set(target)
	s.eventually("the check", func() bool { return r.snapshot.Load().Checked == target.Applied })
}
