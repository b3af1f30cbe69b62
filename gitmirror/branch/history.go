package branch

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	lru "github.com/hashicorp/golang-lru/v2"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/internal/gitstore"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

const (
	// rememberedCommits and rememberedDigests bound a History.
	rememberedCommits = 10_000
	rememberedDigests = 20_000

	// maxEditedCommits is how many commits Edited looks at.
	maxEditedCommits = 500
)

// History says what commits change for an applier. All workers share one. It is safe for concurrent use.
type History struct {
	made    *lru.Cache[string, madeCommit]
	digests *lru.Cache[digestKey, string]
}

// madeCommit is a commit that a worker of this process made. Its trailer would not prove that, because a cherry-pick
// keeps it, and so does the gitmirror of another cluster.
type madeCommit struct {
	target  types.NamespacedName
	objects []object.Identity
	more    bool // it changes other objects too
}

type digestKey struct{ commit, folder, components, sources string }

// View is what one applier reads of a repository.
type View struct {
	Repository *gitstore.Repository
	Folder     string
	Reading    writeback.Reading
	Closed     bool // it reads nothing from other folders but what kustomizations and sources name
}

// NewHistory returns a History that knows no commit.
func NewHistory() *History {
	made, _ := lru.New[string, madeCommit](rememberedCommits) // only a size of 0 fails
	digests, _ := lru.New[digestKey, string](rememberedDigests)
	return &History{made: made, digests: digests}
}

// record notes that a commit has the edits of w.
func (h *History) record(commit string, w Write, plan writeback.Result) {
	c := madeCommit{target: w.Target, more: plan.Rehashed}
	for _, v := range plan.Values {
		c.objects = append(c.objects, v.Followers...)
	}
	for _, in := range w.Intents {
		c.objects = append(c.objects, in.Object)
	}
	if w.Undo != nil {
		for _, o := range w.Undo.Objects {
			c.objects = append(c.objects, object.Referred(o.Object))
		}
	}
	h.made.Add(commit, c)
}

// onlyEdits reports whether this process made all commits after since, up to tip.
func (h *History) onlyEdits(repo Repository, tip, since string) bool {
	only := since != ""
	err := repo.Walk(tip, since, func(hash, _ string) bool {
		only = only && h.made.Contains(hash)
		return only
	})
	return only && err == nil
}

// Same reports whether the applier provably reads the same at two commits.
func (h *History) Same(v View, a, b string) bool {
	return a != "" && b != "" && (a == b || h.digest(v, a) == h.digest(v, b))
}

// Edited returns the objects that were edited between two commits. It reports whether the edits of these targets are
// all that has changed for the applier. An edit that a push has reverted counts too, because it is still live.
func (h *History) Edited(v View, targets []types.NamespacedName, from, to string) (objects []object.Identity, only bool) {
	for range maxEditedCommits {
		if h.Same(v, from, to) {
			reverted, known := h.reverted(v, targets, from, to)
			return append(objects, reverted...), known
		}
		parent, err := v.Repository.Parent(to)
		if err != nil || parent == "" {
			break
		}
		if edited, ok := h.editsIn(to, targets); ok {
			objects = append(objects, edited...)
		} else if !h.Same(v, parent, to) {
			break
		}
		to = parent
	}
	return nil, false
}

// editsIn returns the objects that a commit changes, and reports whether it has only known edits of these targets.
func (h *History) editsIn(commit string, targets []types.NamespacedName) ([]object.Identity, bool) {
	c, ok := h.made.Get(commit)
	return c.objects, ok && !c.more && slices.Contains(targets, c.target)
}

// reverted returns the objects whose edits a push has taken back, between two commits at which the applier reads the same.
// It reports whether it knows them all, which it does not after a restart.
func (h *History) reverted(v View, targets []types.NamespacedName, from, to string) (objects []object.Identity, known bool) {
	if from == to {
		return nil, true
	}
	line, found, errLine := v.Repository.Line(to, from, maxEditedCommits)
	start, errStart := v.Repository.Log(from)
	if errLine != nil || errStart != nil {
		return nil, false
	}
	var edits []string // since the last push that changed what the applier reads
	parent := from
	for _, c := range slices.Backward(line) {
		before := parent
		parent = c.Hash
		isEdit := writeOf(c.Message) != ""
		switch {
		case !found && !c.At.After(start.At): // after a force push, the line goes back further than from
		case !isEdit && len(edits) == 0, h.Same(v, before, c.Hash):
		case isEdit:
			edits = append(edits, c.Hash)
		default:
			for _, commit := range edits {
				edited, ok := h.editsIn(commit, targets)
				if !ok {
					return nil, false
				}
				objects = append(objects, edited...)
			}
			edits = nil
		}
	}
	return objects, true
}

// HasOpenRange reports whether Argo CD may take a new version of a dependency for a commit.
func (v View) HasOpenRange(commit string) bool {
	if len(v.Reading.Sources) == 0 {
		return false
	}
	files, err := read(v.Repository, commit, v.Folder)
	return err != nil || render.HasOpenRange(v.Folder, v.Reading.Settings, files)
}

// digest identifies what the applier reads at a commit. If that is not known, it is the commit itself.
func (h *History) digest(v View, commit string) string {
	if !v.Closed {
		return commit
	}
	key := digestKey{commit: commit, folder: v.Folder, components: strings.Join(v.Reading.Components(), "\n")}
	if len(v.Reading.Sources) > 0 {
		key.sources = v.Reading.Key()
	}
	digest, ok := h.digests.Get(key)
	if ok {
		return digest
	}
	digest, err := v.digest(commit)
	if err != nil { // the commit may not be fetched yet
		return commit
	}
	h.digests.Add(key, digest)
	return digest
}

func (v View) digest(commit string) (string, error) {
	files, err := read(v.Repository, commit, v.Folder)
	if err != nil {
		return "", err
	}
	named, known := render.SourceInputs(v.Folder, v.Reading.Settings, files)
	if !known {
		return commit, nil
	}
	if len(named) == 0 {
		named = append([]string{path.Clean(v.Folder)}, v.Reading.Components()...)
	}
	sum, seen := sha256.New(), map[string]bool{}
	for todo := named; len(todo) > 0; todo = todo[1:] {
		at := todo[0]
		if seen[at] {
			continue
		}
		seen[at] = true
		below, err := files.Below(at)
		if err != nil {
			return "", err
		}
		switch folder, err := v.Repository.Tree(commit, at); {
		case err == nil:
			fmt.Fprintln(sum, at, folder.Hash())
		case errors.Is(err, gitstore.ErrPath) && len(below) == 1:
			fmt.Fprintln(sum, at, below[0].Hash)
		default: // it is behind a link, or in a submodule
			return commit, nil
		}
		for _, f := range below {
			more, known := render.References(f, files)
			if !known {
				return commit, nil
			}
			todo = append(todo, more...)
		}
		for at != "." && at != "/" {
			at = path.Dir(at)
			todo = append(todo, path.Join(at, ".sourceignore"))
		}
	}
	return string(sum.Sum(nil)), nil
}
