package render

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/holdfast-gitops/holdfast/internal/render/postbuild"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

var errLink = errors.New("it is a symbolic link or a submodule, which is not followed")

func unreadable(file string, err error) *Problem {
	return Unreadable.In(file, "%s cannot be read: %v", file, err)
}

// fail notes an error of the tree, or an interrupted build. No answer of the snapshot counts after it.
func (s *Snapshot) fail(err error) { s.err = cmp.Or(s.err, err) }

// list returns the files at or below a path of the repository.
func (s *Snapshot) list(at string) []File {
	files, known := s.listed[at]
	if known {
		return files
	}
	var err error
	if at == s.Folder {
		files, err = s.tree.Files()
	} else {
		files, err = s.tree.Below(at)
	}
	if s.listed[at] = files; err != nil {
		s.fail(fmt.Errorf("list files of %s: %w", at, err))
	}
	for _, f := range files {
		s.files[f.Path] = f
	}
	return files
}

// Files returns all files of the snapshot's folder, applied or not.
func (s *Snapshot) Files() []File { return s.list(s.Folder) }

// Below returns all files of any folder of the repository.
func (s *Snapshot) Below(folder string) []File { return s.list(folder) }

// Reads reports whether the applier reads a file, as a manifest or by a kustomization.
func (s *Snapshot) Reads(file string) bool { return s.inputs[file] != nil }

// ReadsFrom reports whether the applier reads any file of a folder.
func (s *Snapshot) ReadsFrom(folder string) bool {
	for file := range s.inputs {
		if Within(folder, file) {
			return true
		}
	}
	return false
}

// SameFile reports whether both snapshots have read the same content of a file, or neither has read it.
func (s *Snapshot) SameFile(other *Snapshot, file string) bool {
	f := s.files[file]
	return f == other.files[file] && (f.Path == "" || f.Hash != "")
}

// stat returns the file at a path of the repository.
func (s *Snapshot) stat(file string) (File, bool) {
	if f, known := s.files[file]; known || !fs.ValidPath(file) || IsRemote(file) {
		return f, known
	}
	for at := file; at != "."; {
		at = path.Dir(at)
		if _, listed := s.listed[at]; listed {
			return File{}, false
		}
	}
	s.list(file)
	f, known := s.files[file]
	return f, known
}

// Read returns the content of a file of the repository or of a remote base, or fs.ErrNotExist.
func (s *Snapshot) Read(file string) ([]byte, error) {
	switch f, exists := s.stat(file); {
	case !exists:
		return nil, fs.ErrNotExist
	case f.Other:
		return nil, errLink
	}
	if _, text, isRemote := s.mountWith(file); isRemote {
		return text, nil
	}
	text, err := s.tree.Read(file)
	if err != nil && !errors.Is(err, ErrUnreadable) {
		s.fail(fmt.Errorf("read %s: %w", file, err))
	}
	return text, err
}

// Document returns the text of a document of a file.
func (s *Snapshot) Document(file string, index int) ([]byte, error) {
	if s.split.file != file {
		text, err := s.Read(file)
		if err != nil {
			return nil, err
		}
		chunks, err := yamledit.Split(text)
		if err != nil {
			return nil, err
		}
		s.split.file, s.split.chunks = file, chunks
	}
	return s.split.chunks[index], nil
}

// role is what an applier takes a file for.
type role int

const (
	asManifest role = iota
	asKustomization
	asPatch
	asBytes
	asValues
	asSecrets
)

type scanKey struct {
	role role
	hash string

	keys   string // these two are for asSecrets
	format SecretFormat
}

// scanned is what one file says in its role. It is shared, and never changed.
type scanned struct {
	digest string
	kept   int // about how many bytes of the file stay in memory
	err    error
	sealed bool // SOPS has encrypted it

	documents []yamledit.Document
	templates postbuild.Templates
	stray     bool // a document, or an item of a List, is no object
	skipped   bool // it has skipMark

	kustomization types.Kustomization
	index         int   // of the kustomization among the documents
	errStrict     error // of kustomize's own reader, which refuses unknown fields
	errArgoCD     error // of the newer reader that Argo CD has
	listsNothing  bool  // its field resources is empty

	patches []Patch

	secrets    map[int][]byte // of an OpenedFile, in JSON
	stringKeys map[int][]string
	dataKey    string
}

func (s *scanned) size() int { return 1000 + s.kept + 300*len(s.documents) }

// scan returns what a file says. It reads the file only if its hash is new.
func (s *Snapshot) scan(file string, as role) *scanned {
	f, _ := s.stat(file)
	return s.scanText(scanKey{role: as, hash: f.Hash}, func() ([]byte, error) { return s.Read(file) })
}

// input is scan for a file that the applier reads.
func (s *Snapshot) input(file string, as role) *scanned {
	found := &scanned{}
	if !s.pathsOnly || as == asKustomization {
		found = s.scan(file, as)
	}
	s.inputs[file] = found
	if as != asManifest {
		s.shaping[file] = true
	}
	return found
}

func (s *Snapshot) scanText(key scanKey, read func() ([]byte, error)) *scanned {
	if known, ok := s.renderer.scans.Get(key); ok {
		return known
	}
	text, err := read()
	if err != nil {
		return &scanned{err: err}
	}
	found := parse(text, key.role)
	if key.hash != "" {
		s.renderer.scans.Add(key, found)
	}
	return found
}

func parse(text []byte, as role) *scanned {
	s := &scanned{digest: digest(text)}
	s.sealed = as != asKustomization && Sealed(text) // a kustomization has a seal only within an inline patch
	switch as {
	case asManifest:
		s.skipped = SkippedByArgoCD(text)
		s.documents, s.err = yamledit.Scan(text)
		s.stray = hasStray(text, s.documents)
	case asPatch:
		s.kept = len(text)
		s.patches, s.err = parsePatches(text)
	case asKustomization:
		if s.index, text, s.err = firstDocument(text); s.err == nil {
			s.kept, s.err = 2*len(text), json.Unmarshal(text, &s.kustomization)
			s.errStrict = new(types.Kustomization).Unmarshal(text)
			s.errArgoCD = s.errStrict
			if s.errStrict != nil {
				s.errArgoCD = new(types.Kustomization).Unmarshal(withoutNewerFields(text))
			}
			s.listsNothing = len(s.kustomization.Resources) == 0
			s.kustomization.FixKustomization()
		}
		return s
	case asValues:
		s.documents, s.err = scanValues(text)
		return s
	case asBytes:
		return s
	}
	if s.err == nil {
		s.templates = postbuild.TemplatesIn(text)
		s.kept += s.templates.Size()
	}
	return s
}

// firstDocument returns the first document of a file that is not empty, in JSON.
func firstDocument(file []byte) (index int, asJSON []byte, err error) {
	chunks, err := yamledit.Split(file)
	if index = slices.IndexFunc(chunks, func(c []byte) bool { return !yamledit.Empty(c) }); index < 0 {
		return 0, []byte("{}"), err
	}
	doc, err := yamledit.Decode(chunks[index])
	if err != nil {
		return 0, nil, err
	}
	asJSON, err = json.Marshal(doc)
	return index, asJSON, err
}
