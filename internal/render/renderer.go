package render

import (
	"crypto/sha256"
	"encoding/json"
	"sync"

	lru "github.com/hashicorp/golang-lru/v2"
	"github.com/hashicorp/golang-lru/v2/simplelru"
)

// Bounds of what a Renderer remembers.
const (
	maxScannedBytes = 64 << 20
	maxBuiltBytes   = 32 << 20
	maxReadBytes    = 16 << 20
	maxBuilds       = 1000
)

// Build returns the objects that kustomize makes of a folder of these files. An error with a method Interrupted()
// says nothing about the files.
type Build func(folder string, files map[string][]byte) ([]json.RawMessage, error)

// Renderer makes snapshots. It remembers files and builds by their hashes, and is safe for use by several goroutines.
type Renderer struct {
	build     Build
	remotes   Remotes // nil: no URL is fetched
	scans     *cache[scanKey, *scanned]
	builds    *cache[string, *outcome]
	manifests *cache[manifestKey, *outcome] // what kustomize reads in files that need no build
	ignored   *lru.Cache[string, bool]      // by path: whether source-controller ignores it by default
}

// New returns a Renderer that remembers maxFiles files, at least one.
func New(maxFiles int, build Build) *Renderer {
	maxFiles = max(maxFiles, 1)
	ignored, _ := lru.New[string, bool](maxFiles) // only a size below 1 fails
	return &Renderer{build: build, ignored: ignored, manifests: newCache[manifestKey, *outcome](maxFiles, maxReadBytes),
		scans: newCache[scanKey, *scanned](maxFiles, maxScannedBytes), builds: newCache[string, *outcome](maxBuilds, maxBuiltBytes)}
}

// With returns a Renderer that shares what r remembers, and builds with another function.
func (r *Renderer) With(build Build) *Renderer {
	other := *r
	other.build = build
	return &other
}

// WithRemotes returns a Renderer that shares what r remembers, and reads remote bases.
func (r *Renderer) WithRemotes(remotes Remotes) *Renderer {
	other := *r
	other.remotes = remotes
	return &other
}

func digest(text []byte) string {
	sum := sha256.Sum256(text)
	return string(sum[:])
}

// cache forgets what was used longest ago, when it has too many values or too many bytes.
type cache[K comparable, V interface{ size() int }] struct {
	mu     sync.Mutex
	values *simplelru.LRU[K, V]
	free   int
}

func newCache[K comparable, V interface{ size() int }](values, maxBytes int) *cache[K, V] {
	c := &cache[K, V]{free: maxBytes}
	c.values, _ = simplelru.NewLRU(values, func(_ K, v V) { c.free += v.size() }) // only a size below 1 fails
	return c
}

func (c *cache[K, V]) get(key K) (V, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.values.Get(key)
}

func (c *cache[K, V]) add(key K, v V) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.values.Remove(key)
	c.values.Add(key, v)
	for c.free -= v.size(); c.free < 0 && c.values.Len() > 1; {
		c.values.RemoveOldest()
	}
}
