package backup

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/authors/credit"
	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

const (
	// pace is the least time between two writes, unless a push or the end of the process waits for one.
	pace = time.Second
	// recheckEvery is how often to check that the Secret still has the edits. `helm upgrade --force-replace` empties it.
	recheckEvery = 10 * time.Second
	// requestBound is how long a read or a write may take.
	requestBound = 10 * time.Second
	// flushBound is how long a push, or the end of the process, waits for a write.
	flushBound = 2 * time.Second
	// fieldManager owns the data. Flux removes fields of kubectl's managers, and leaves those of others.
	fieldManager = "holdfast-gitmirror"
)

// Options configure a Secret. All fields are required.
type Options struct {
	Name    types.NamespacedName
	Reader  client.Reader // not a cache
	Writer  client.Writer
	DataDir string // has the journals
	// Warn tells the users of a GitTarget that edits are not kept. The object is zero if the message is about all edits. It may block.
	Warn func(ctx context.Context, target types.NamespacedName, id object.Identity, message string)
	Log  logr.Logger
}

// Secret is the backup of all journals. It works while the function of Around runs, and is safe for concurrent use.
type Secret struct {
	opts    Options
	loaded  chan struct{} // closed when the Secret was read
	wake    chan struct{}
	writing chan struct{} // has a token during a write
	told    told          // only keep uses it

	mu       sync.Mutex
	journals journals // nil until the Secret was read; the lists are replaced, never changed
	marks    marks
	credits  []credit.Object // replaced, never changed
	dirty    bool            // the Secret may differ from these
	outcome  outcome         // of the newest write
}

// New returns a Secret that is not read yet.
func New(o Options) *Secret {
	return &Secret{opts: o, loaded: make(chan struct{}), wake: make(chan struct{}, 1), writing: make(chan struct{}, 1)}
}

// Of returns the backup of the journal whose file has that name.
func (s *Secret) Of(journal string) branch.Backup { return part{s, journal} }

// Around returns a function that runs mirror together with the Secret. The last write comes after the end of mirror.
func (s *Secret) Around(mirror manager.Runnable) manager.RunnableFunc {
	return func(ctx context.Context) error {
		keeping, end := context.WithCancel(context.WithoutCancel(ctx))
		var keeper sync.WaitGroup
		keeper.Go(func() { s.keep(keeping) })
		err := mirror.Start(ctx)
		end()
		keeper.Wait()
		return err
	}
}

// keep reads the Secret, and writes each change until ctx ends. Then it writes once more.
func (s *Secret) keep(ctx context.Context) {
	for err := s.load(ctx); err != nil; err = s.load(ctx) {
		s.opts.Log.Error(err, "the edits from before the start cannot be read; commits wait for them", "secret", s.opts.Name)
		if !sleep(ctx, pace) {
			return
		}
	}
	close(s.loaded)
	recheck := time.NewTicker(recheckEvery)
	defer recheck.Stop()
	refresh := time.NewTicker(refreshEvery)
	defer refresh.Stop()
	lasting := context.WithoutCancel(ctx)
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-recheck.C:
			s.doubt()
		case <-refresh.C:
			s.refresh()
		case <-s.wake:
			refresh.Reset(refreshEvery)
			s.flush(ctx, requestBound)
			if ctx.Err() == nil {
				s.report(lasting)
			}
			sleep(ctx, pace)
		}
	}
	s.doubt()
	s.refresh()
	s.flush(lasting, flushBound)
	s.report(lasting)
}

// sleep reports whether the time has passed before ctx ended.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}

// load reads the Secret, and drops the edits of GitTargets that do not exist. It returns an error if another try may help.
func (s *Secret) load(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, requestBound)
	defer cancel()
	var secret corev1.Secret
	err := s.opts.Reader.Get(ctx, s.opts.Name, &secret)
	if apierrors.IsNotFound(err) || apierrors.IsForbidden(err) {
		s.opts.Log.Error(err, "edits that cannot be pushed will not outlive this pod", "secret", s.opts.Name)
	} else if err != nil {
		return err
	}
	all, err := unpack(secret.Data[dataKey])
	if err != nil {
		s.opts.Log.Error(err, "the Secret is damaged; the edits that it lacks are looked for in the cluster", "secret", s.opts.Name)
		delete(secret.Data, marksKey) // they have passed those edits
	}
	for _, target := range all.targets() {
		if !apierrors.IsNotFound(s.opts.Reader.Get(ctx, target, &v1alpha1.GitTarget{})) {
			continue
		}
		s.opts.Log.Info("dropped the edits of a GitTarget that does not exist any more", "target", target)
		for name, records := range all {
			all[name] = slices.DeleteFunc(records, func(r branch.BackupRecord) bool { return r.Target == target })
		}
	}
	maps.DeleteFunc(all, func(_ string, records []branch.BackupRecord) bool { return len(records) == 0 })
	s.mu.Lock()
	defer s.mu.Unlock()
	s.journals, s.marks = all, s.loadMarks(secret.Data[marksKey])
	s.credits = s.loadCredits(secret.Data[creditsKey])
	if len(secret.Data[dataKey])+len(secret.Data[marksKey]) > 0 {
		s.changed()
	}
	return nil
}

// changed causes a write. The caller must hold the lock.
func (s *Secret) changed() {
	s.dirty = true
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// doubt causes a write if the Secret should have edits, or if the newest write has failed.
func (s *Secret) doubt() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.dirty || len(s.journals) > 0 {
		s.changed()
	}
}

// flush writes the Secret if it may be out of date. After a failure, the next change or recheck tries again.
func (s *Secret) flush(ctx context.Context, bound time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, bound)
	defer cancel()
	select {
	case s.writing <- struct{}{}:
		defer func() { <-s.writing }()
	case <-ctx.Done():
		return
	}
	s.mu.Lock()
	all, dirty := maps.Clone(s.journals), s.dirty
	newest := storedMarks{Folder: s.marks.Folder, Targets: maps.Clone(s.marks.Targets)}
	credits := s.credits
	s.dirty = false
	s.mu.Unlock()
	if !dirty {
		return
	}
	data, leftOut, err := pack(all)
	packed, errMarks := packMarks(newest, all, leftOut, maxTogether-len(data))
	authors, errCredits := packCredits(credits, maxTogether-len(data)-len(packed))
	if err = errors.Join(err, errMarks, errCredits); err == nil {
		err = s.write(ctx, map[string][]byte{dataKey: data, marksKey: packed, creditsKey: authors})
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.dirty = s.dirty || err != nil
	s.outcome = outcome{targets: all.targets(), leftOut: leftOut, err: err}
}

// write sets keys of the Secret, and removes those whose value is nil. Other keys stay.
func (s *Secret) write(ctx context.Context, values map[string][]byte) error {
	return retry.RetryOnConflict(retry.DefaultRetry, func() error {
		var secret corev1.Secret
		if err := s.opts.Reader.Get(ctx, s.opts.Name, &secret); err != nil {
			return err
		}
		next := map[string][]byte{}
		maps.Copy(next, secret.Data)
		for key, value := range values {
			next[key] = value
			if value == nil {
				delete(next, key)
			}
		}
		if maps.EqualFunc(next, secret.Data, bytes.Equal) {
			return nil
		}
		secret.Data = next
		return s.opts.Writer.Update(ctx, &secret, client.FieldOwner(fieldManager))
	})
}

// part is the backup of one journal.
type part struct {
	secret  *Secret
	journal string
}

// Load implements branch.Backup.
func (p part) Load(ctx context.Context) ([]branch.BackupRecord, error) {
	select {
	case <-p.secret.loaded:
	case <-ctx.Done():
	}
	p.secret.mu.Lock()
	defer p.secret.mu.Unlock()
	if p.secret.journals == nil {
		return nil, ctx.Err()
	}
	return p.secret.journals[p.journal], nil
}

// Store implements branch.Backup. Load must have succeeded.
func (p part) Store(records []branch.BackupRecord) {
	s := p.secret
	s.mu.Lock()
	defer s.mu.Unlock()
	_, had := s.journals[p.journal]
	switch {
	case len(records) > 0:
		s.journals[p.journal] = records
	case had:
		delete(s.journals, p.journal)
	default:
		return
	}
	s.changed()
}

// Flush implements branch.Backup.
func (p part) Flush(ctx context.Context) { p.secret.flush(ctx, flushBound) }
