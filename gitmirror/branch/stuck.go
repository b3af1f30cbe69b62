package branch

import (
	"errors"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/gitmirror/proposal"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// StuckObject is an object with an edit that cannot be pushed.
type StuckObject struct {
	Object object.Identity
	Gone   bool // its newest edit is a deletion
}

// addStuck names all edited objects of each target that can push none of its edits.
func (s State) addStuck(targets map[types.NamespacedName]TargetState) {
	for name, t := range targets {
		if t.StuckSince.IsZero() {
			continue
		}
		places := map[object.Identity]int{}
		add := func(in writeback.Intent) {
			in = in.InGit() // an apply reaches an object of Helm only through the values
			if _, known := places[in.Object]; !known {
				places[in.Object], t.Stuck = len(t.Stuck), append(t.Stuck, StuckObject{Object: in.Object})
			}
			t.Stuck[places[in.Object]].Gone = in.Gone
		}
		for _, w := range s.writes {
			for i := 0; w.Target == name && i < len(w.Intents); i++ {
				add(w.Intents[i])
			}
		}
		for _, w := range s.windows {
			for i := 0; w.target == name && i < len(w.edits); i++ {
				add(w.edits[i].Intent)
			}
		}
		targets[name] = t
	}
}

// Comparison asks what the commits after From, up to To, do to some objects of an applier.
type Comparison struct {
	From, To string
	Objects  []object.Identity
	Writers  []types.NamespacedName // the commits of these targets change nothing, because their edits are live
	Arrivals []proposal.Arrival     // of the writers; their merges change nothing either
	Render   func(commit string) (*render.Snapshot, error)
}

// Changed returns the objects that the commits add, change or remove for the applier.
func (h *History) Changed(v View, c Comparison) ([]object.Identity, error) {
	if h.Same(v, c.From, c.To) {
		return nil, nil
	}
	changed, err := c.between(c.From, c.To, c.Objects)
	if err != nil || len(changed) == 0 {
		return nil, err
	}
	changed = slices.DeleteFunc(changed, func(id object.Identity) bool { return h.onlyMerged(v, c, id) })
	pushes, known := h.pushes(v, c)
	if !known {
		return changed, nil
	}
	var byPush []object.Identity
	for _, push := range pushes {
		found, err := c.between(push.from, push.to, changed)
		if err != nil {
			return nil, err
		}
		byPush = append(byPush, found...)
	}
	return slices.DeleteFunc(changed, func(id object.Identity) bool { return !slices.Contains(byPush, id) }), nil
}

// onlyMerged reports whether merges of live edits are all that has changed an object. If in doubt, it reports false.
func (h *History) onlyMerged(v View, c Comparison, id object.Identity) bool {
	arrivals := slices.DeleteFunc(slices.Clone(c.Arrivals), func(a proposal.Arrival) bool {
		return a.Sum.Object != id.Unversioned() || h.Includes(v, c.From, a.Tip)
	})
	if len(arrivals) == 0 {
		return false
	}
	before, _ := c.documents(c.From, []object.Identity{id})
	after, _ := c.documents(c.To, []object.Identity{id})
	if len(before[id]) != 1 || len(after[id]) != 1 {
		return false
	}
	content := before[id][0]
	for _, a := range arrivals {
		content, _ = a.Sum.Onto(content)
	}
	return object.SameValue(content, after[id][0])
}

// span is the commits after from, up to to.
type span struct{ from, to string }

// pushes returns the spans of commits that the writers did not make. It returns false if the first parents do not lead to From.
func (h *History) pushes(v View, c Comparison) ([]span, bool) {
	var spans []span
	commit := c.To
	for range maxEditedCommits {
		if commit == c.From {
			return spans, true
		}
		parent, err := v.Repository.Parent(commit)
		if err != nil || parent == "" {
			break
		}
		switch made, ours := h.made.Get(commit); {
		case ours && !made.more && slices.Contains(c.Writers, made.target):
		case len(spans) > 0 && spans[len(spans)-1].from == commit:
			spans[len(spans)-1].from = parent
		default:
			spans = append(spans, span{parent, commit})
		}
		commit = parent
	}
	return nil, false
}

// between returns those of the objects that are rendered differently at two commits.
func (c Comparison) between(from, to string, objects []object.Identity) ([]object.Identity, error) {
	before, errBefore := c.documents(from, objects)
	after, errAfter := c.documents(to, objects)
	if err := errors.Join(errBefore, errAfter); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(slices.Clone(objects), func(id object.Identity) bool { return reflect.DeepEqual(before[id], after[id]) }), nil
}

// documents returns what may become each of the objects at a commit. Several documents may, if their names have variables.
func (c Comparison) documents(commit string, objects []object.Identity) (map[object.Identity][]map[string]any, error) {
	s, err := c.Render(commit)
	if err != nil {
		return nil, err
	}
	documents := map[object.Identity][]map[string]any{}
	for _, id := range objects {
		candidates := s.Guess(id)
		if o := s.Find(id); o != nil {
			candidates = []*render.Object{o}
		}
		for _, o := range candidates {
			content, err := s.Content(o)
			if err != nil {
				return nil, err
			}
			documents[id] = append(documents[id], content)
		}
	}
	return documents, nil
}
