package branch

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

func TestTheJournalKeepsValues(t *testing.T) {
	at := object.Path{{Key: "spec"}, {Key: "values"}, {Key: "tag"}}
	want := &writeback.Values{
		Release: v1alpha1.NamespacedReference{Namespace: "shop", Name: "web"}, Document: object.Identity{Kind: "HelmRelease", Name: "web"},
		Changes: []object.Change{{Path: at, Old: "1", Value: "2"}}, Whole: map[string]any{"kind": "HelmRelease"}, Names: []string{"tag"}, Found: true,
		Refusal: &render.Problem{Code: render.Chart, Path: at, Message: "no value decides"}, Followers: []object.Identity{{Kind: "Pod", Name: "web"}},
		Affected: []v1alpha1.AffectedObject{{ObjectReference: v1alpha1.ObjectReference{Kind: "Pod", Name: "migrate"}, Hook: true}}, Remarks: []string{"more changes"},
	}
	if diff := cmp.Diff(want, loadValues(storeValues(writeback.Intent{Values: want}))); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestASubjectNamesThreeValues(t *testing.T) {
	got := valuesSuffix(&writeback.WrittenValues{Names: []string{"a", "b.c", "d", "e", "f"}})
	if want := " (values.a, values.b.c, values.d, and 2 more)"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
