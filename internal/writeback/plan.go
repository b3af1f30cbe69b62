package writeback

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/postbuild"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

// Intent is what should become true of one object in Git.
type Intent struct {
	Object   object.Identity
	Resource string // plural name, for the path of a new file
	Changes  []object.Change
	Whole    map[string]any // the sanitized object, for a new file
	Create   bool           // make a new file where the object has no document
	Made     bool           // the object was just made in the cluster, so a document it has already should say Whole
	Gone     bool           // the object was deleted in the cluster; Whole is what it was
	Kept     string         // why its document stays although it was deleted; "": the document goes too
	Foreign  bool           // another applier has placed the object, so its document may be in another folder
	Others   []string       // folders whose documents others write
	Withheld bool           // the object had a secret that may be forgotten now, so it gets no new file
}

// Touches reports whether i and another intent about the same object change the same fields. One without changes is about all of it.
func (i Intent) Touches(other Intent) bool {
	return len(i.Changes) == 0 || len(other.Changes) == 0 || slices.ContainsFunc(i.Changes, func(c object.Change) bool {
		return slices.ContainsFunc(other.Changes, c.Touches)
	})
}

// Refusal is an intent that was not written, and why, for a person to read.
type Refusal struct {
	Intent
	Reason string
}

// Result is what to commit.
type Result struct {
	Files   map[string][]byte // new content by path from the repository's root; nil: the file is removed
	Written []object.Identity // objects whose document changed, in the order of the intents
	Created []object.Identity // those of Written that had no document
	Removed []object.Identity // those of Written whose document is removed
	Refused []Refusal
}

// Reading says how the applier reads the documents of a folder.
type Reading struct {
	// Substitution says whether Flux replaces variables.
	Substitution v1alpha1.Substitution

	// Inline are the variables that spec.postBuild.substitute sets. The values of all others may be secrets.
	Inline []string

	// Secrets knows such values from the live objects. Nil: only the edited object shows some.
	Secrets postbuild.SecretSource

	// Namespace of documents that name none. "": any.
	Namespace string

	// NewFile is the path in the folder for a new document, with {namespace}, {group}, {kind}, {resource} and {name} in it. "": as the
	// folder's other files suggest.
	NewFile string

	// Overrides is a kustomization, in JSON, with what Applier changes on all that the folder gives. Its components are paths from the
	// repository's root. "": nothing.
	Overrides string
	Applier   string

	// From is the folder that Applier begins with, if the folder is only a part of it. "": it is the folder.
	From string

	// Flat reports whether Applier reads no folders below the folder, unless that has a kustomization.
	Flat bool

	// Guard says whether Applier keeps its objects only as long as the folder has no manifests.
	Guard PruneGuard

	// ClientSide reports whether Applier keeps each object in an annotation of itself, which may have 256 KiB.
	ClientSide bool
}

// Plan returns the files that make intents true in folder, "." for the repository's root. Intents take effect in order, also on one document. An object whose document already says so is neither
// written nor refused. Where the object has a document only Changes are written, also with Create: what Git says beyond them
// stays. An intent that cannot be written whole is refused, and the others go on.
//
// since is the folder as it was when the edits were made; nil: only these edits have changed it. A field that a later push has set
// is refused. It fails on a folder outside the repository, when a Tree does, and when a build is interrupted.
func (ix *Index) Plan(folder string, r Reading, t, since render.Tree, intents []Intent) (Result, error) {
	if intents = rejoin(intents); len(intents) > 1 {
		result, done, err := ix.plan(folder, r, t, since, intents, true)
		if done || err != nil {
			return result, err
		}
	}
	result, _, err := ix.plan(folder, r, t, since, intents, false)
	return result, err
}

// plan is Plan for intents that are rejoined. If together is true, it builds the folder once for all of them, and returns false if an edit
// does not come out, because it does not know which one.
func (ix *Index) plan(folder string, r Reading, t, since render.Tree, intents []Intent, together bool) (Result, bool, error) {
	p, err := ix.survey(folder, r, t)
	if err == nil && since != nil {
		p.since, err = ix.survey(folder, r, since)
	}
	if err == nil && r.Secrets != nil {
		p.secrets, err = r.Secrets.Secrets()
	}
	if err != nil {
		return Result{}, false, fmt.Errorf("plan folder %s: %w", folder, err)
	}
	p.together = together
	result := Result{Files: p.edited}
	for _, in := range intents {
		_, known, _ := p.find(in.Object)
		file, text, err := p.carryOut(in, postbuild.SubstitutionOf(r.Substitution, in.Whole))
		err = cmp.Or(p.interrupted, err)
		var r refusal
		if err != nil && !errors.As(err, &r) {
			return Result{}, false, fmt.Errorf("plan folder %s: %w", folder, err)
		}
		if err != nil {
			refused := in
			refused.Withheld = errors.As(err, new(withheld))
			refused.Changes = p.refused(in.Object, refused.Changes)
			result.Refused = append(result.Refused, Refusal{Intent: refused, Reason: postbuild.Redact(string(r), p.secrets)})
		}
		if file != "" {
			p.edited[file] = text
			if !slices.Contains(result.Written, in.Object) {
				result.Written = append(result.Written, in.Object)
			}
			switch {
			case in.Gone:
				result.Removed = append(result.Removed, in.Object)
			case !known:
				result.Created = append(result.Created, in.Object)
			}
		}
	}
	return result, p.comeOut(), nil
}

// rejoin returns intents in which an object that was deleted and then made again is one that was changed. Of one that was made and then
// deleted, only the deletion is left.
func rejoin(intents []Intent) []Intent {
	var out []Intent
	for _, in := range intents {
		gone := slices.IndexFunc(out, func(earlier Intent) bool { return earlier.Gone && earlier.Object == in.Object })
		made := slices.IndexFunc(out, func(earlier Intent) bool { return earlier.Made && earlier.Object == in.Object })
		switch {
		case gone >= 0 && in.Made:
			in.Made, in.Create, in.Changes = false, false, object.Diff(out[gone].Whole, in.Whole)
			out = slices.Delete(out, gone, gone+1)
		case made >= 0 && in.Gone:
			since := slices.DeleteFunc(slices.Clone(out[made:]), func(earlier Intent) bool { return earlier.Object == in.Object })
			out = append(out[:made], since...)
		}
		out = append(out, in)
	}
	return out
}

// refusal is an error that concerns one object only.
type refusal string

func (r refusal) Error() string { return string(r) }

// carryOut returns the file that makes in true and its new text, nil if the file goes. The file is "" when nothing is left to write.
func (p *plan) carryOut(in Intent, s v1alpha1.Substitution) (string, []byte, error) {
	if in.Object.Group == "" && in.Object.Kind == "Secret" {
		return "", nil, errSecret
	}
	at, found, err := p.find(in.Object)
	if err != nil {
		return "", nil, err
	}
	switch {
	case found && !within(p.folder, at.file) && slices.ContainsFunc(in.Others, func(folder string) bool { return within(folder, at.file) }):
		return "", nil, nil
	case !found && in.Gone && p.madeOtherwise(in.Object) != "":
		return "", nil, refusal(p.madeOtherwise(in.Object))
	case !found && (in.Gone || in.Foreign || in.Create && !p.namespaces[in.Object.Namespace] && !p.namespaces[""]):
		return "", nil, nil
	case !found:
		return p.create(in, s)
	case in.Gone && in.Kept != "":
		return "", nil, refusal(fmt.Sprintf("it was deleted in the cluster and its document stays in %s, because %s. The next apply makes it again; "+
			"delete the document to keep it away", at.file, in.Kept))
	case len(in.Changes) == 0 && !in.Made && !in.Gone:
		return "", nil, nil
	}
	if err := at.refuses(); err != nil {
		return "", nil, err
	}
	text, err := p.read(at.file)
	if err != nil {
		return "", nil, fmt.Errorf("read %s: %w", at.file, err)
	}
	if in.Gone {
		text, err = p.remove(at, text, in.Whole)
		if err != nil {
			return "", nil, refusal(err.Error())
		}
		return at.file, text, nil
	}
	if in.Made && !says(text, at.Index, s, in.Whole) {
		return "", nil, refusal(fmt.Sprintf("it was made in the cluster while %s has a document of it that says something else; "+
			"make the two agree by editing either", at.file))
	}
	after, err := p.edit(at, text, s, in)
	if bytes.Equal(after, text) {
		return "", nil, err
	}
	return at.file, after, err
}
