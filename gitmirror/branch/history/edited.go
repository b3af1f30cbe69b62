package history

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	lru "github.com/hashicorp/golang-lru/v2"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/internal/git/store"
	"github.com/holdfast-gitops/holdfast/internal/git/trailer"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/recent"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

const (
	// These bound a Cache.
	rememberedTargets = 2_000
	rememberedCommits = 10_000
	rememberedDigests = 20_000
	rememberedPushes  = 5_000
	bytesOfPushes     = 16 << 20

	// maxEditedCommits is how many commits Edited looks at.
	maxEditedCommits = 500
)

// Cache remembers the commits of this process, and what appliers read at commits. All workers share one. It is safe for concurrent use.
type Cache struct {
	made    *lru.Cache[string, madeCommit]
	digests *recent.Cache[digestKey, string]
	pushes  *recent.Cache[pushKey, []changedObject]
	added   *lru.Cache[types.NamespacedName, addedValues]
}

// madeCommit is a commit that a worker of this process made. Its trailer would not prove that, because a cherry-pick
// keeps it, and so does the gitmirror of another cluster.
type madeCommit struct {
	target  types.NamespacedName
	objects []object.Identity
	more    bool // it changes other objects too
	live    bool // it needs no run
}

type digestKey struct{ commit, folder, components, sources string }

// NewCache returns a Cache that knows no commit.
func NewCache() *Cache {
	made, _ := lru.New[string, madeCommit](rememberedCommits) // only a size of 0 fails
	digests := recent.NewCounted[digestKey, string](rememberedDigests)
	added, _ := lru.New[types.NamespacedName, addedValues](rememberedTargets)
	pushes := recent.New[pushKey](rememberedPushes, bytesOfPushes, func(changed []changedObject) int { return len(fmt.Sprint(changed)) })
	return &Cache{made: made, digests: digests, pushes: pushes, added: added}
}

// Age forgets the digests and pushes that were not used for some time; see recent.Cache.Age. Each commit brings one for each applier.
func (h *Cache) Age() {
	h.digests.Age()
	h.pushes.Age()
}

// Record notes a commit that a branch worker has made of edits of these live objects.
func (h *Cache) Record(commit string, target types.NamespacedName, objects []object.Identity, plan writeback.Result) {
	for _, v := range plan.Values {
		objects = append(objects, v.Followers...)
	}
	for _, r := range plan.Retagged {
		for _, follower := range r.Followers {
			if !follower.Hook {
				objects = append(objects, object.Referred(follower.ObjectReference))
			}
		}
	}
	h.made.Add(commit, madeCommit{target: target, objects: objects, more: plan.Rehashed, live: !plan.NeedsRun})
}

// MadeAll reports whether this process made all commits after since, up to tip.
func (h *Cache) MadeAll(repo Walker, tip, since string) bool {
	only := since != ""
	err := repo.Walk(tip, since, func(hash, _ string) bool {
		only = only && h.made.Contains(hash)
		return only
	})
	return only && err == nil
}

// Same reports whether the applier provably reads the same at two commits.
func (r Reader) Same(a, b string) bool {
	if a == "" || b == "" || r.root() == "" {
		return false
	}
	return a == b || r.digest(a) == r.digest(b)
}

// HasPush reports whether a commit after from, up to to, is no commit of live edits. It returns false if it cannot read them.
func (r Reader) HasPush(from, to string) bool {
	if r.Repository == nil || to == "" || from == to {
		return false
	}
	line, _, err := r.Repository.Line(to, from, maxEditedCommits)
	if err != nil {
		return false
	}
	for _, c := range line {
		if trailer.Write.Of(c.Message) == "" {
			return true
		}
	}
	return false
}

// EndsWithEdit reports whether to is newer than from, and is a commit of live edits. It returns false if it cannot read that commit.
func (r Reader) EndsWithEdit(from, to string) bool {
	if r.Repository == nil || to == "" {
		return false
	}
	newest, _, err := r.Repository.Line(to, from, 1)
	return err == nil && len(newest) == 1 && trailer.Write.Of(newest[0].Message) != ""
}

// Edited returns the objects that were edited between two commits. It reports whether the edits of these targets are
// all that has changed for the applier. An edit that a push has reverted counts too, because it is still live.
func (r Reader) Edited(targets []types.NamespacedName, from, to string) (objects []object.Identity, only bool) {
	if r.root() == "" {
		return nil, false
	}
	for range maxEditedCommits {
		if r.Same(from, to) {
			reverted, known := r.reverted(targets, from, to)
			return append(objects, reverted...), known
		}
		parent, err := r.Repository.Parent(to)
		if err != nil || parent == "" {
			break
		}
		if edited, ok := r.Cache.editsIn(to, targets); ok {
			objects = append(objects, edited...)
		} else if !r.Same(parent, to) {
			children := r.ChildrenIn(to)
			if len(children) == 0 {
				break
			}
			objects = append(objects, children...)
		}
		to = parent
	}
	return nil, false
}

// editsIn returns the objects that a commit changes, and reports whether it has only known edits of these targets.
func (h *Cache) editsIn(commit string, targets []types.NamespacedName) ([]object.Identity, bool) {
	c, ok := h.made.Get(commit)
	return c.objects, ok && !c.more && slices.Contains(targets, c.target)
}

// reverted returns the objects whose edits a push has taken back, between two commits at which the applier reads the same.
// It reports whether it knows them all, which it does not after a restart.
func (r Reader) reverted(targets []types.NamespacedName, from, to string) (objects []object.Identity, known bool) {
	if from == to {
		return nil, true
	}
	line, found, errLine := r.Repository.Line(to, from, maxEditedCommits)
	start, errStart := r.Repository.Log(from)
	if errLine != nil || errStart != nil {
		return nil, false
	}
	var edits []string // since the last push that changed what the applier reads
	parent := from
	for _, c := range slices.Backward(line) {
		before := parent
		parent = c.Hash
		isEdit := trailer.Write.Of(c.Message) != ""
		switch {
		case !found && !c.At.After(start.At): // after a force push, the line goes back further than from
		case !isEdit && len(edits) == 0, r.Same(before, c.Hash):
		case isEdit:
			edits = append(edits, c.Hash)
		default:
			for _, commit := range edits {
				edited, ok := r.Cache.editsIn(commit, targets)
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
func (r Reader) HasOpenRange(commit string) bool {
	if len(r.Reading.Sources) == 0 {
		return false
	}
	files, err := r.Repository.Files(commit, r.root())
	return err != nil || render.HasOpenRange(r.root(), r.Reading.Settings, files)
}

// IsSelfContained reports whether the applier provably reads only files of a commit.
func (r Reader) IsSelfContained(commit string) bool {
	return r.root() != "" && r.digest(commit) != commit
}

// digest identifies what the applier reads at a commit. If that is not known, it is the commit itself.
func (r Reader) digest(commit string) string {
	if !r.Closed {
		return commit
	}
	key := digestKey{commit: commit, folder: r.root(), components: strings.Join(r.Reading.Components(), "\n")}
	if len(r.Reading.Sources) > 0 {
		key.sources = r.Reading.Key()
	}
	digest, ok := r.Cache.digests.Get(key)
	if ok {
		return digest
	}
	digest, err := r.hashInputs(commit)
	if err != nil { // the commit may not be fetched yet
		return commit
	}
	r.Cache.digests.Add(key, digest)
	return digest
}

func (r Reader) hashInputs(commit string) (string, error) {
	files, err := r.Repository.Files(commit, r.root())
	if err != nil {
		return "", err
	}
	named, known := render.SourceInputs(r.root(), r.Reading.Settings, files)
	if !known {
		return commit, nil
	}
	if len(named) == 0 && r.Reading.Parent == nil {
		named = append([]string{path.Clean(r.root())}, r.Reading.Components()...)
	}
	sum, seen := sha256.New(), map[string]bool{}
	manifest, err := r.manifestAt(commit)
	if err != nil {
		return "", err
	}
	sum.Write([]byte(manifest))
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
		switch folder, err := r.Repository.Tree(commit, at); {
		case err == nil:
			fmt.Fprintln(sum, at, folder.Hash())
		case errors.Is(err, store.ErrPath) && len(below) == 1:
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
