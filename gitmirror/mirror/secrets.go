package mirror

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/gitmirror/capture"
	"github.com/holdfast-gitops/holdfast/internal/postbuild"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

const (
	// maxSubstitutes and maxReplaced bound the values and the old states of objects that a target remembers.
	maxSubstitutes = 10_000
	maxReplaced    = 256

	// learnWithin is how long a plan waits for the first lists after a start. Then it fails, and is tried again.
	learnWithin = 5 * time.Second
	learnEvery  = 5 * time.Millisecond
)

// substitutes are the values that Flux has put into the objects of a target. They are in memory only.
type substitutes struct {
	values   *lru.Cache[postbuild.Substitute, struct{}]
	replaced *lru.Cache[types.UID, *unstructured.Unstructured] // objects before their first edit since the last plan

	mu        sync.Mutex // of learn
	applied   string     // Target.Applied, also during an operation
	templates map[templatesKey]*secretPlaces
}

// secretPlaces say where the live objects of a folder may have secrets.
type secretPlaces struct {
	variables postbuild.Templates
	encrypted render.Ciphertexts
}

// secretPlacesOf returns those of a snapshot. build is as for its Templates.
func secretPlacesOf(s *render.Snapshot, build bool) (*secretPlaces, error) {
	variables, err := s.Templates(build)
	if err != nil {
		return nil, err
	}
	encrypted, err := s.Ciphertexts()
	if err != nil {
		return nil, err
	}
	return &secretPlaces{variables, encrypted}, nil
}

// templatesKey has what the templates of a folder depend on.
type templatesKey struct {
	commit, settings string
	built            bool
}

func newSubstitutes() *substitutes {
	s := &substitutes{}
	s.values, _ = lru.New[postbuild.Substitute, struct{}](maxSubstitutes) // it fails only for a size below 1
	s.replaced, _ = lru.New[types.UID, *unstructured.Unstructured](maxReplaced)
	return s
}

// saw keeps the state before a change, because the change may take a value out of the cluster. old may be nil.
func (s *substitutes) saw(old *unstructured.Unstructured, c capture.Candidate) {
	switch {
	case old == nil, !capture.PlacedByFlux(old):
	case c.Applied():
		s.replaced.Remove(old.GetUID())
	default:
		s.replaced.ContainsOrAdd(old.GetUID(), old)
	}
}

// mayHaveSecrets reports whether the applier may decrypt the target's documents, or fill them from a Secret.
func (t *Target) mayHaveSecrets() bool { return t.Reading.Decrypts || t.mayHaveSecretVariables() }

func (t *Target) mayHaveSecretVariables() bool {
	return !t.InlineOnly && (t.Reading.Substitution != "" || !t.Triggered)
}

// Secrets returns the values that may come from a Secret, of all targets in this one's namespace. Another namespace does
// not count: a refusal would tell its users that they have guessed a password.
func (r *running) Secrets() ([]postbuild.Substitute, error) {
	team := []*running{r}
	for _, other := range r.mirror.all() {
		if other.name.Namespace == r.name.Namespace && other != r {
			team = append(team, other)
		}
	}

	ctx, cancel := context.WithTimeout(context.Background(), learnWithin)
	defer cancel()
	var all []postbuild.Substitute
	for _, one := range team {
		t, own := one.target.Load(), one == r
		if t.mayHaveSecrets() && (own || one.branchState().Err == nil) {
			if err := one.learn(ctx, t, own); err != nil && own {
				return nil, fmt.Errorf("find the values of Flux's variables and of encrypted files: %w", err)
			}
		}
		all = append(all, postbuild.WithoutInline(one.memory.substitutes.values.Keys(), t.Reading.Inline())...)
	}
	return all, nil
}

// learn compares the live objects with the templates of the tip and of the applied commit.
func (r *running) learn(ctx context.Context, t *setup, build bool) error {
	if err := await(ctx, func() bool { return r.branchState().TipKnown }); err != nil {
		return fmt.Errorf("wait for the first fetch: %w", err)
	}
	m, s, tip := r.mirror, r.memory.substitutes, r.branchState().Tip
	subs := r.target.Load().subs // they may be newer than t

	s.mu.Lock()
	defer s.mu.Unlock()
	s.applied = cmp.Or(t.Applied, s.applied)
	applied, cached := cmp.Or(s.applied, tip), s.templates
	s.templates = map[templatesKey]*secretPlaces{}
	for commit := range map[string]bool{applied: true, tip: true} {
		key := templatesKey{commit, t.Reading.Key(), build && t.Triggered && t.mayHaveSecretVariables() && commit == applied}
		templates := cached[key]
		if templates == nil {
			rendered, err := branch.Render(t.repo, m.index.Renderer, commit, t.settings())
			if err == nil {
				templates, err = secretPlacesOf(rendered, key.built)
			}
			if err != nil && commit == tip { // a force push may have dropped the applied commit
				return err
			}
		}
		if templates != nil {
			s.templates[key] = templates
		}
	}

	replaced := s.replaced.Values()
	for _, templates := range s.templates {
		s.add(templates, replaced)
		for res, sub := range subs {
			if !templates.variables.HasKind(res.Group, res.Kind) && !templates.encrypted.HasKind(res.Group, res.Kind) {
				continue
			}
			if err := await(ctx, func() bool { st := sub.Status(); return st.Synced || apierrors.IsForbidden(st.Err) }); err != nil {
				return fmt.Errorf("wait for the first list of %s: %w", res.GroupResource(), err)
			}
			s.add(templates, sub.Objects())
		}
	}
	if build { // else a build may find more in them
		for _, obj := range replaced {
			s.replaced.Remove(obj.GetUID())
		}
	}
	return nil
}

// add remembers what objects have in the place of variables and of encrypted values.
func (s *substitutes) add(places *secretPlaces, objects []*unstructured.Unstructured) {
	for _, obj := range objects {
		values := places.encrypted.Substitutes(obj.Object)
		if capture.PlacedByFlux(obj) {
			values = append(values, places.variables.Substitutes(obj.Object)...)
		}
		for _, value := range values {
			s.values.Add(value, struct{}{})
		}
	}
}

// await waits until done returns true, or ctx ends.
func await(ctx context.Context, done func() bool) error {
	return wait.PollUntilContextCancel(ctx, learnEvery, true, func(context.Context) (bool, error) { return done(), nil })
}
