package writeback

import (
	"errors"
	"sync"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"github.com/holdfast-gitops/holdfast/internal/postbuild"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// maxIndexed bounds the documents an Index remembers over all its files, some 60 MB of names at worst.
const maxIndexed = 200_000

// Index remembers what Scan found in a blob, so that a plan reads only files it has not seen. It is bounded, forgets
// what was used longest ago, and is safe for use by several goroutines.
type Index struct {
	mu        sync.Mutex
	build     Build
	seen      *simplelru.LRU[string, scanned]
	documents int
}

// scanned is what one blob says.
type scanned struct {
	docs          []yamledit.Document
	templates     postbuild.Templates
	kustomization *kustomization // if the file is one
	err           error
}

// documentBytes is about how much memory the name of a document takes at worst.
const documentBytes = 300

// weight returns how many documents s counts as. A text with a variable can be a whole dashboard.
func (s scanned) weight() int {
	return len(s.docs) + s.templates.Size()/documentBytes
}

// Build returns the objects that kustomize makes of a folder. read returns the content of a file by its path from the repository's root,
// and fs.ErrNotExist if there is none. An error with a method Interrupted() says nothing about the folder.
type Build func(folder string, read func(file string) ([]byte, error)) ([]map[string]any, error)

// NewIndex returns an Index of at most maxFiles blobs; it panics when maxFiles is not positive.
func NewIndex(maxFiles int, build Build) *Index {
	ix := &Index{build: build}
	seen, err := simplelru.NewLRU(maxFiles, func(_ string, s scanned) { ix.documents -= s.weight() })
	if err != nil {
		panic(err)
	}
	ix.seen = seen
	return ix
}

// scan returns what is in f, reading it through t only when its blob is not known. err is t's own.
func (ix *Index) scan(t render.Tree, f render.File) (scanned, error) {
	key := f.Hash
	if key != "" && isKustomization(f.Path) {
		key = "kustomization " + key
	}
	if key != "" {
		ix.mu.Lock()
		s, ok := ix.seen.Get(key)
		ix.mu.Unlock()
		if ok {
			return s, nil
		}
	}
	var s scanned
	text, err := t.Read(f.Path)
	switch {
	case errors.Is(err, render.ErrUnreadable):
		s.err = err
	case err != nil:
		return scanned{}, err
	case isKustomization(f.Path):
		s.kustomization, s.err = parseKustomization(text)
	default:
		if s.docs, s.err = yamledit.Scan(text); s.err == nil {
			s.templates = postbuild.TemplatesIn(text)
		}
	}
	if key != "" {
		ix.remember(key, s)
	}
	return s, nil
}

func (ix *Index) remember(hash string, s scanned) {
	ix.mu.Lock()
	defer ix.mu.Unlock()
	if ix.seen.Contains(hash) {
		return
	}
	ix.documents += s.weight()
	ix.seen.Add(hash, s)
	for ix.documents > maxIndexed && ix.seen.Len() > 1 {
		ix.seen.RemoveOldest()
	}
}
