package checkout

import (
	"cmp"
	"slices"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// NotHeld is the cause for the objects of an applier that cannot be held.
const NotHeld render.Code = "NotHeld"

// Report is what `holdfast check -o json` prints. Paths are from the root of the checkout.
type Report struct {
	Appliers []Applier           `json:"appliers"`
	Objects  int                 `json:"objects"`
	Writable int                 `json:"writable"`
	Causes   map[render.Code]int `json:"causes"`  // of the objects that are not writable
	Omitted  map[render.Code]int `json:"omitted"` // charts, URLs and files whose objects are not counted
}

// Applier is a Kustomization, an Application, or a folder without a name.
type Applier struct {
	Name      string   `json:"name,omitempty"`
	File      string   `json:"file,omitempty"`
	Folder    string   `json:"folder,omitempty"`
	Obstacle  string   `json:"obstacle,omitempty"`  // why it cannot be held
	Condition string   `json:"condition,omitempty"` // what its trigger needs
	Skipped   string   `json:"skipped,omitempty"`   // why its objects are not judged
	Objects   []Object `json:"objects,omitempty"`
	Omitted   []Cause  `json:"omitted,omitempty"`
}

// Object is a rendered object.
type Object struct {
	Group     string  `json:"group,omitempty"`
	Kind      string  `json:"kind"`
	Namespace string  `json:"namespace,omitempty"`
	Name      string  `json:"name"`
	File      string  `json:"file"`
	Refusal   *Cause  `json:"refusal,omitempty"` // nil: it is writable
	Except    []Cause `json:"except,omitempty"`
}

func (o Object) String() string {
	return object.Identity{Group: o.Group, Kind: o.Kind, Namespace: o.Namespace, Name: o.Name}.String()
}

// Cause is why something is not written.
type Cause struct {
	Code    render.Code `json:"code"`
	File    string      `json:"file,omitempty"`
	Field   string      `json:"field,omitempty"`
	Message string      `json:"message"`
}

// Add counts an applier.
func (r *Report) Add(a Applier) {
	if r.Appliers = append(r.Appliers, a); r.Causes == nil {
		r.Causes, r.Omitted = map[render.Code]int{}, map[render.Code]int{}
	}
	for _, o := range a.Objects {
		if r.Objects++; o.Refusal == nil {
			r.Writable++
		} else {
			r.Causes[o.Refusal.Code]++
		}
	}
	for _, c := range a.Omitted {
		r.Omitted[c.Code]++
	}
}

func (a *Applier) judge(s *render.Snapshot) error {
	findings, err := writeback.Check(s)
	namespace := namespaceOf(s)
	for _, f := range findings {
		o := Object{Group: f.Group, Kind: f.Kind, Namespace: namespace(f.Object), Name: f.Name, File: f.File}
		for _, r := range f.Except {
			o.Except = append(o.Except, Cause{r.Code, r.File, r.Changes[0].Path.String(), r.Reason})
		}
		if r := f.Refusal; r != nil {
			o.Refusal = &Cause{Code: r.Code, File: r.File, Message: r.Reason}
		} else if a.Obstacle != "" {
			o.Refusal, o.Except = &Cause{Code: NotHeld, File: a.File, Message: "its applier cannot be held"}, nil
		}
		a.Objects = append(a.Objects, o)
	}
	slices.SortStableFunc(a.Objects, func(x, y Object) int { return cmp.Or(cmp.Compare(x.File, y.File), cmp.Compare(x.String(), y.String())) })
	for _, p := range s.Omitted {
		a.Omitted = append(a.Omitted, Cause{Code: p.Code, File: cmp.Or(p.File, s.Folder), Message: p.Message})
	}
	return err
}
