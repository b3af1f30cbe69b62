package writeback

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// Finding says whether edits of a rendered object can be written.
type Finding struct {
	*render.Object
	Refusal *Refusal  // why no trial edit was written; nil: one was
	Except  []Refusal // the trial edits that were refused, if another was written
}

// Check plans trial edits of each object of a snapshot.
func Check(s *render.Snapshot) ([]Finding, error) {
	if err := s.Prepare(s.Objects...); err != nil {
		return nil, err
	}
	findings, trials := make([]Finding, len(s.Objects)), make([]int, len(s.Objects))
	byIdentity := map[object.Identity][]int{}
	var intents []Intent
	for i, o := range s.Objects {
		content, _ := s.Content(o) // the plan names the problem
		written := content
		if !o.Generated {
			written, _ = s.Source(o)
		}
		changes := trialEdits(content, written, i)
		if render.IsSecret(o.Identity) && o.Problem == nil {
			findings[i] = Finding{Object: o, Refusal: refusalOfSecret(s, o)}
			continue
		}
		if o.Problem != nil || o.Source.Sealed {
			changes = changes[:1] // each one is refused, and more would keep the plan from checking all others with one build
		}
		findings[i].Object, trials[i] = o, len(changes)
		if byIdentity[o.Identity] = append(byIdentity[o.Identity], i); len(byIdentity[o.Identity]) > 1 {
			continue
		}
		for _, c := range changes {
			intents = append(intents, Intent{Object: o.Identity, Changes: []object.Change{c}})
		}
	}
	result, err := newPlan(Reading{Settings: s.Settings}, s).run(intents)
	if err != nil {
		return nil, err
	}
	for _, r := range result.Refused {
		for _, i := range byIdentity[r.Object] {
			f := &findings[i]
			f.Except = append(f.Except, r)
			if len(f.Except) == trials[i] {
				f.Refusal, f.Except = &f.Except[0], nil
			}
		}
	}
	return findings, nil
}

// refusalOfSecret returns why no key of a Secret can be written, or nil. It tries no edit, because that would need the age key.
func refusalOfSecret(s *render.Snapshot, o *render.Object) *Refusal {
	problem, refused := errors.AsType[*render.Problem](newPlan(Reading{Settings: s.Settings}, s).checkSecret(o))
	if !refused {
		return nil
	}
	return &Refusal{Intent: Intent{Object: o.Identity}, Code: problem.Code, File: problem.File, Reason: problem.Message}
}

// CheckValues plans one intent that has Values. If the plan refuses it, the error is a *render.Problem.
func CheckValues(s *render.Snapshot, in Intent) error {
	p := newPlan(Reading{Settings: s.Settings}, s)
	result, err := p.run(p.inGit([]Intent{in}))
	if err != nil || len(result.Refused) == 0 {
		return err
	}
	r := result.Refused[0]
	return r.Code.In(r.File, "%s", r.Reason)
}

// TrialEdits returns the edits of Check for an object that has no document.
func TrialEdits(content map[string]any) []object.Change { return trialEdits(content, content, 0) }

// trialEdits returns the edits that users make most: an annotation, the first image, the replicas, and the first other
// value that the document has. n makes the values differ from those of other objects.
func trialEdits(content, written map[string]any, n int) []object.Change {
	text := fmt.Sprint("trial-", n)
	edits := []object.Change{{Path: object.Path{{Key: "metadata"}, {Key: "annotations"}, {Key: "example.org/trial"}}, Value: text}}
	tried := map[string]bool{}
	object.MapLeaves(nil, content, func(l object.Leaf, old any) any {
		c, key := object.Change{Path: l.Path, Old: old, Value: l.Text + text}, l.Path[len(l.Path)-1].Key
		switch number, isNumber := old.(int64); {
		case key == "image":
			c.Value = render.ParseImage(l.Text).Name + ":" + text
		case isNumber:
			c.Value = number + 1
		}
		if key != "image" && key != "replicas" {
			key = "other"
		}
		value, _ := object.Lookup(content, l.Path) // the path of a leaf skips lists without names
		if !tried[key] && value == old && (key != "other" || object.Has(written, l.Path)) &&
			!strings.Contains(l.Text, "$") && !slices.ContainsFunc(l.Path, identifying) && !isReference(l.Path) {
			tried[key], edits = true, append(edits, c)
		}
		return old
	})
	return edits
}

func identifying(s object.Step) bool {
	return slices.Contains([]string{"apiVersion", "kind", "metadata", "name", "namespace", "selector", "matchLabels", "binaryData"}, s.Key)
}
