package flux

import (
	"strings"
	"testing"

	"github.com/fluxcd/pkg/apis/meta"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/applier/artifact"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

func digestOf(commit string) string { return "latest@sha256:" + commit }

// copyOf lets the Kustomization apply a copy of the folder apps, which has that commit. It has applied the copy of c1.
func copyOf(commit string) edit {
	return func(s *Seen) {
		k := s.Kustomization
		k.Spec.SourceRef.Kind, k.Spec.SourceRef.Name, k.Spec.Path = "ExternalArtifact", "apps", "./prod"
		k.Status.LastAppliedRevision, k.Status.LastAppliedOriginRevision = digestOf(c1), rev(c1)
		s.Copy = &artifact.Copy{
			Name: types.NamespacedName{Namespace: "team", Name: "apps"}, Repository: types.NamespacedName{Namespace: "team", Name: "repo"},
			Layout:   artifact.Layout{Copied: []string{"apps"}, From: "apps", To: "."},
			Artifact: &meta.Artifact{Revision: digestOf(commit)}, Revision: rev(commit),
		}
	}
}

func TestARunOfACopyStartsWhenThatHasTheCommit(t *testing.T) {
	act := Decide(seen(held, copyOf(c2), hasArtifact(c2), request("r1", c2)))
	if op, source := act.Status.Operation, act.Status.Source; op == nil || op.Commit != c2 || op.SourceRef != "team/repo" || source.Path != "apps/prod" {
		t.Errorf("with the copy: %+v of %+v", op, source)
	}
	lagging := all(held, copyOf(c1), hasArtifact(c2), request("r1", c2))
	fails := func(s *Seen) { s.Copy.Failure = "no files match" }
	overdue := func(s *Seen) { s.Turn.Since = s.Now.Add(-copyWithin) }
	check(t, []row{
		{"a copy that lags is read again soon", seen(lagging), "Wait 200ms | Ready=True/Succeeded Held=True/Suspended"},
		{"a failed copy is reported at once", seen(lagging, fails), "Wait 200ms | Ready=False/SourceFailed Held=True/Suspended"},
		{"a copy that does not come is reported", seen(lagging, overdue), "Wait 1.5s | Ready=False/SourceFailed Held=True/Suspended"},
	})
}

func TestTheStatusOfACopyNamesCommits(t *testing.T) {
	attempted := func(s *Seen) { s.Kustomization.Status.LastAttemptedRevision = digestOf(c2) }
	inHistory := func(s *Seen) {
		s.Kustomization.Status.History[0].Metadata = map[string]string{"revision": digestOf(c2), "originRevision": rev(c2)}
	}
	for _, row := range []struct {
		rule string
		seen Seen
		want string
	}{
		{"a failed apply is in the history", seen(copyOf(c1), attempted, inHistory), rev(c2)},
		{"a failed build has the digest of the copy", seen(copyOf(c2), attempted), rev(c2)},
		{"another digest is no commit", seen(copyOf(c1), attempted), ""},
	} {
		st := Observe(row.seen).Seen.Kustomization.Status
		if st.LastAppliedRevision != rev(c1) || st.LastAttemptedRevision != row.want {
			t.Errorf("%s: applied %q, attempted %q", row.rule, st.LastAppliedRevision, st.LastAttemptedRevision)
		}
	}
}

func TestOtherRulesOfACopyAreAnotherSpec(t *testing.T) {
	more := func(s *Seen) { s.Copy.Copied = append(s.Copy.Copied, "apps/more") }
	before := Observe(seen(copyOf(c1))).Applier.SpecDigest
	if Observe(seen(copyOf(c1), more)).Applier.SpecDigest == before || Observe(seen(copyOf(c2))).Applier.SpecDigest != before {
		t.Error("the digest does not follow the rules alone")
	}
}

func TestACopyThatCannotBeTracedIsRefused(t *testing.T) {
	for want, change := range map[string]edit{
		"ExternalArtifact team/apps, and it is odd": func(s *Seen) { s.Copy.Problem = "it is odd" },
		"is outside app, to which":                  func(s *Seen) { s.Copy.To = "app" },
		"--no-cross-namespace-refs": func(s *Seen) {
			s.Controller.Lockdown.NoCrossNamespaceRefs, s.Copy.Repository.Namespace = true, "flux-system"
		},
	} {
		if refusal := Observe(seen(copyOf(c1), change)).Unfit; refusal == nil || !strings.Contains(refusal.Message, want) {
			t.Errorf("%+v lacks %q", refusal, want)
		}
	}
}

func TestAPushToOtherFilesStartsNoRunOfACopy(t *testing.T) {
	elsewhere := all(request("r1", c2), because(v1alpha1.ApplyForeignCommit), asking(func(r *v1alpha1.ApplyRequest) { r.SameAs = c1 }))
	ofCopy := func(s *Seen) {
		s.Trigger.Status.Operation.SpecDigest = specDigest(s.Kustomization, s.Copy)
		s.Trigger.Status.History[0] = *s.Trigger.Status.Operation
	}
	act := Decide(seen(held, copyOf(c1), succeeded, ofCopy, elsewhere))
	if act.Verb != hold.Wait || !strings.HasSuffix(brief(act), "answer r1 Current") {
		t.Error(brief(act))
	}
}
