package capture

import (
	"reflect"
	"slices"
	"time"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

const (
	// keepFor is how long an edit is remembered that the applier has not undone.
	keepFor = time.Hour
	// maxEdits bounds the changed fields that are remembered.
	maxEdits = 1000
	// clockSkew is how many seconds the clock of a holder may be behind.
	clockSkew = 2
)

// Fate is what follows from an edit that the applier has undone.
type Fate string

const (
	// Waiting: the edit is on its way to Git, or the operation that undid it is not over.
	Waiting Fate = "Waiting"
	// Overtaken: Git has the edit and the commit that was applied had not; the next apply brings it back.
	Overtaken Fate = "Overtaken"
	// Overridden: the commit that was applied has the edit, so the applier's own settings replace its value. A deletion is Overridden if the
	// applier does not prune.
	Overridden Fate = "Overridden"
	// Superseded: Git says something else by now, or never took the edit.
	Superseded Fate = "Superseded"
)

// FateOf returns the fate of an undone edit: whether the commit that was applied and the branch's tip have it, and whether
// edits are on their way to the branch.
func FateOf(applied, tip, inHand bool) Fate {
	switch {
	case applied:
		return Overridden
	case tip:
		return Overtaken
	case inHand:
		return Waiting
	}
	return Superseded
}

// Deleted is the Field of an object that a user has deleted and the applier has created again.
const Deleted = "deletion"

// Undone is one field of an edit that the applier has set to another value.
type Undone struct {
	Object object.Identity
	Field  string
	Fate   Fate
	Since  time.Time
	New    bool // the edit is Overtaken or Overridden, and Judge has not said so before
	ByHelm bool // helm-controller has undone it, and no applier
}

// Branch is what is known of the branch that an edit goes to.
type Branch struct {
	Applied string // commit of the last operation; "" while one is under way
	Ended   int64  // when that operation ended, in Unix seconds
	Tip     string
	InHand  bool // edits are on their way to it
}

// Edits remembers the newest edits of a target, to see when the applier undoes one. The zero Edits remembers none.
type Edits struct {
	kept   []*edited // the oldest first
	missed []Undone  // for TakeMissed
}

// edited is one field that an edit has changed, or an object that was deleted.
type edited struct {
	object object.Identity
	change object.Change
	values *writeback.Values // that give the edit, if Helm makes the object
	gone   bool
	at     time.Time
	undone time.Time // since when the applier has had another value there; zero: it has not
	fate   Fate
	judged Branch // what fate was found on
	told   Fate
	early  bool // helm-controller has undone it before it had deployed it
}

func (k *edited) field() string {
	if k.gone {
		return Deleted
	}
	return k.change.Path.String()
}

func (k *edited) intent() writeback.Intent {
	if k.gone {
		return writeback.Intent{Object: k.object, Gone: true}
	}
	return writeback.Intent{Object: k.object, Changes: []object.Change{k.change}, Values: k.values}.InGit()
}

// Saw takes note of a change: an edit is remembered, and one that the applier alone made may undo earlier edits. It reports
// whether an edit was undone or is live again.
func (e *Edits) Saw(c Candidate, now time.Time) (turned bool) {
	byApplier := c.writers.onlyAppliers() || c.upgraded()
	e.kept = slices.DeleteFunc(e.kept, func(k *edited) bool {
		switch {
		case k.object != c.intent.Object:
			return k.undone.IsZero() && now.Sub(k.at) > keepFor
		case k.gone && (c.intent.Gone || !byApplier):
			turned = turned || !k.undone.IsZero()
			return true
		case !k.gone && !c.intent.Gone && isLive(k.change, c.intent.Whole, byApplier):
			turned = turned || !k.undone.IsZero()
			e.noteMissed(k)
			k.undone = time.Time{}
			return false
		case c.intent.Gone, !byApplier && slices.ContainsFunc(c.intent.Changes, k.change.Touches): // a later edit changed the field
			turned = turned || !k.undone.IsZero()
			return true
		case !byApplier:
		case k.undone.IsZero():
			turned, k.undone, k.fate, k.judged = true, now, Waiting, Branch{}
			k.early = c.upgraded() && c.old != nil && !SetByHelm(c.old, k.change.Path)
		}
		return false
	})
	if byApplier {
		return turned
	}
	if c.intent.Gone {
		e.kept = append(e.kept, &edited{object: c.intent.Object, gone: true, at: now})
	}
	for _, change := range c.intent.Changes {
		known := func(k *edited) bool {
			return k.object == c.intent.Object && reflect.DeepEqual(k.change.Path, change.Path) && reflect.DeepEqual(k.change.Value, change.Value)
		}
		if !slices.ContainsFunc(e.kept, known) {
			e.kept = append(e.kept, &edited{object: c.intent.Object, change: change, at: now})
		}
	}
	e.kept = e.kept[max(0, len(e.kept)-maxEdits):]
	return turned
}

// isLive reports whether an object has a change. An applier may give a generated name in it another hash.
func isLive(c object.Change, live map[string]any, byApplier bool) bool {
	stems := func(value any) any {
		return object.MapLeaves(nil, value, func(l object.Leaf, value any) any {
			if stem, hashed := render.Stem(l.Text); hashed {
				return stem
			}
			return value
		})
	}
	if has := c.In(live); has || !byApplier {
		return has
	}
	c.Old, c.Value = stems(c.Old), stems(c.Value)
	return c.In(object.MapOf(stems(live)))
}

// Forget drops what Saw has remembered of c at c.Seen, because it is no edit.
func (e *Edits) Forget(c Candidate) {
	e.kept = slices.DeleteFunc(e.kept, func(k *edited) bool { return k.object == c.intent.Object && k.at.Equal(c.Seen) })
}

// Refuse forgets an edit that cannot be written to Git. An apply is expected to undo it.
func (e *Edits) Refuse(in writeback.Intent) {
	e.kept = slices.DeleteFunc(e.kept, func(k *edited) bool {
		return k.object == in.Object && (k.gone && in.Gone || slices.ContainsFunc(in.Changes, func(c object.Change) bool {
			return slices.Equal(c.Path, k.change.Path) && reflect.DeepEqual(c.Value, k.change.Value)
		}))
	})
}

// TakeUndone forgets the undone edits of an object, and returns their fields.
func (e *Edits) TakeUndone(ref v1alpha1.ObjectReference) (fields []string) {
	e.kept = slices.DeleteFunc(e.kept, func(k *edited) bool {
		taken := k.object.Reference() == ref && !k.undone.IsZero()
		if taken {
			fields = append(fields, k.field())
		}
		return taken
	})
	return fields
}

// Overwrites returns the fields of an object that an applier or helm-controller changes with c.
func (c Candidate) Overwrites(ref v1alpha1.ObjectReference) (fields []string) {
	if c.intent.Object.Reference() == ref && (c.Applied() || c.upgraded()) {
		for _, change := range c.intent.Changes {
			fields = append(fields, change.Path.String())
		}
	}
	return fields
}

// Doubts are the undone edits whose fate depends on what the commits of a Branch say.
type Doubts struct {
	branch       Branch
	edits        []*edited
	asked        []edited // as they were at the time
	applied, tip []bool
}

// Doubts returns those edits. Call their Ask, and then Judge.
func (e *Edits) Doubts(b Branch) Doubts {
	d := Doubts{branch: b}
	for _, k := range e.kept {
		if !k.undone.IsZero() && b.Applied != "" && k.judged != b {
			d.edits, d.asked = append(d.edits, k), append(d.asked, *k)
		}
	}
	return d
}

// Ask finds out which commits have the edits. says reports for each edit whether a commit has it. The Edits may be used meanwhile.
func (d *Doubts) Ask(says func(commit string, edits []writeback.Intent) []bool) {
	var intents []writeback.Intent
	for _, k := range d.asked {
		intents = append(intents, k.intent())
	}
	if len(intents) > 0 {
		d.applied, d.tip = says(d.branch.Applied, intents), says(d.branch.Tip, intents)
	}
}

// Judge returns the edits that are undone, with their fate. What is superseded is forgotten.
func (e *Edits) Judge(d Doubts) []Undone {
	b := d.branch
	for i, k := range d.edits {
		if !k.undone.Equal(d.asked[i].undone) {
			continue // it was live again meanwhile
		}
		k.fate, k.judged = FateOf(d.applied[i], d.tip[i], b.InHand), b
		if k.fate == Overridden && k.values != nil {
			k.fate = Superseded // the chart has the values, and for a HelmRelease the trail follows the upgrade
			e.noteMissed(k)
		}
		if k.fate == Overridden && b.Ended+clockSkew < k.undone.Unix() {
			k.fate = Waiting // a later operation has undone it, and is not known yet
		}
	}
	var out []Undone
	e.kept = slices.DeleteFunc(e.kept, func(k *edited) bool {
		if k.undone.IsZero() {
			return false
		}
		u := Undone{Object: k.object, Field: k.field(), Fate: k.fate, Since: k.undone, ByHelm: k.values.OfHelmRelease()}
		if k.fate != k.told && (k.fate == Overtaken || k.fate == Overridden) {
			k.told, u.New = k.fate, true
		}
		if k.fate != Superseded {
			out = append(out, u)
		}
		return k.fate == Superseded
	})
	return out
}
