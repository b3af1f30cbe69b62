package target

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/capture"
	"github.com/holdfast-gitops/holdfast/gitmirror/proposal"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// proposed returns the state of a request with one edit, NAME=VALUE. Without a value, it is a deletion.
func (p *player) proposed(state v1alpha1.ReviewState, assignment string) Proposed {
	name, value, _ := strings.Cut(assignment, "=")
	edited := configMap(name, value)
	o := proposal.Object{First: proposal.Commit{Hash: "r1"}}
	o.Object, o.Action, o.Fields = capture.IdentityOf(edited).Reference(), v1alpha1.EditDelete, []string{"data.value"}
	if value != "" {
		o.Action, o.Sum.After = v1alpha1.EditUpdate, edited.Object
	}
	request := &v1alpha1.PullRequest{
		Branch: "1", URL: "URL", State: state, Since: status.Moment(p.now), ObjectCount: 1, Objects: []v1alpha1.ReviewedObject{o.ReviewedObject},
	}
	e := Proposed{Edits: []v1alpha1.CommittedEdit{{Object: o.Object, Changed: &o.ChangedFields, Review: &v1alpha1.EditReview{State: state}}}}
	if state == v1alpha1.ReviewOpen {
		e.Open, e.Objects = request, []proposal.Object{o}
	} else {
		e.Last, e.Lost = request, []proposal.Object{o}
	}
	return e
}

func TestAFieldThatAClosedRequestHadAddedIsNamedAfterTheApply(t *testing.T) {
	p := newPlayer(t)
	p.commit("c1", []string{"web=1"})
	p.write("web=2", "a-console")
	object.MapOf(p.commits["c1"][capture.IdentityOf(p.live["web"])])["data"] = map[string]any{}
	p.set([]string{"applied=c1"})
	p.step(p.proposed(v1alpha1.ReviewClosed, "web=2"))
	if p.play([]string{"look"}).Check != nil {
		t.Error("a check before the apply")
	}
	p.play([]string{"set", "apply=c1"})
	get := func(_ Resource, id object.Identity) (*unstructured.Unstructured, error) { return p.live[id.Name], nil }
	notices, err := p.play([]string{"look"}).Check.Run(fakeGit{commits: p.commits}, capture.Editors{}, get)
	if err != nil || len(notices) != 1 || !strings.Contains(notices[0].Message, "/data/value") {
		t.Errorf("the check says %v, %v", notices, err)
	}
}
