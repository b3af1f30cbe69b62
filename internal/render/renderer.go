package render

import (
	"crypto/sha256"
	"encoding/json"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/holdfast-gitops/holdfast/internal/recent"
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
	scans     *recent.Cache[scanKey, *scanned]
	builds    *recent.Cache[string, *outcome]
	manifests *recent.Cache[manifestKey, *outcome] // what kustomize reads in files that need no build
	ignored   *lru.Cache[string, bool]             // by path: whether source-controller ignores it by default
}

// New returns a Renderer that remembers maxFiles files, at least one.
func New(maxFiles int, build Build) *Renderer {
	maxFiles = max(maxFiles, 1)
	ignored, _ := lru.New[string, bool](maxFiles) // only a size below 1 fails
	return &Renderer{
		build: build, ignored: ignored,
		manifests: recent.New[manifestKey](maxFiles, maxReadBytes, (*outcome).size),
		scans:     recent.New[scanKey](maxFiles, maxScannedBytes, (*scanned).size),
		builds:    recent.New[string](maxBuilds, maxBuiltBytes, (*outcome).size),
	}
}

// Age forgets the files and builds that were not used for some time; see recent.Cache.Age.
func (r *Renderer) Age() {
	r.scans.Age()
	r.builds.Age()
	r.manifests.Age()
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
