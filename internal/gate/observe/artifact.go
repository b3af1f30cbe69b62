package observe

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"crypto/sha256"
	_ "crypto/sha512" // for the digests of artifacts
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"path"

	"github.com/fluxcd/pkg/apis/meta"
	"github.com/opencontainers/go-digest"

	"github.com/holdfast-gitops/holdfast/internal/applier/artifact"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// Bounds of an artifact, unpacked. Files that are too large to render are not kept.
const (
	maxArtifactBytes = 256 << 20
	maxKeptBytes     = 64 << 20
	maxArtifactFiles = 100_000
)

// archive is an unpacked artifact.
type archive struct {
	digest string
	files  []render.File
	texts  map[string][]byte
}

// download gets an artifact from source-controller, and checks its digest.
func download(ctx context.Context, a *meta.Artifact) (*archive, error) {
	want, err := digest.Parse(a.Digest)
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, a.URL, http.NoBody)
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(request)
	if artifact.FailsInTLS(err) {
		return nil, errors.New(artifact.ExplainTLS(request.Host))
	}
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s answers %s", request.Host, response.Status)
	}
	verifier := want.Verifier()
	body := io.TeeReader(io.LimitReader(response.Body, maxArtifactBytes), verifier)
	unpacked, err := unpack(body)
	if err != nil {
		return nil, err
	}
	if _, err := io.Copy(io.Discard, body); err != nil || !verifier.Verified() {
		return nil, errors.Join(err, fmt.Errorf("%s gives another archive than %s", request.Host, a.Digest))
	}
	unpacked.digest = a.Digest
	return unpacked, nil
}

func unpack(compressed io.Reader) (*archive, error) {
	plain, err := gzip.NewReader(compressed)
	if err != nil {
		return nil, err
	}
	a, entries := &archive{texts: map[string][]byte{}}, tar.NewReader(io.LimitReader(plain, 2*maxArtifactBytes))
	var size, kept int64
	for {
		h, err := entries.Next()
		if errors.Is(err, io.EOF) {
			return a, nil
		} else if err != nil {
			return nil, err
		}
		f, keep := render.File{Path: path.Clean(h.Name)}, h.Size <= yamledit.MaxFileBytes
		if size += min(h.Size, maxArtifactBytes+1); keep {
			kept += h.Size
		}
		switch {
		case !fs.ValidPath(f.Path):
			return nil, fmt.Errorf("%q is outside the archive", h.Name)
		case h.Typeflag == tar.TypeDir:
			continue
		case h.Typeflag != tar.TypeReg:
			return nil, fmt.Errorf("%q is a link, or no regular file", h.Name)
		case size > maxArtifactBytes || kept > maxKeptBytes || len(a.files) == maxArtifactFiles:
			return nil, fmt.Errorf("with %q it has more than %d MiB or %d files; leave some out with .sourceignore", h.Name, maxKeptBytes>>20, maxArtifactFiles)
		case keep:
			text := make([]byte, h.Size)
			if _, err := io.ReadFull(entries, text); err != nil {
				return nil, err
			}
			sum := sha256.Sum256(text)
			f.Hash, a.texts[f.Path] = string(sum[:]), text
		}
		a.files = append(a.files, f)
	}
}

// folder is a folder of an archive, as a render.Tree.
type folder struct {
	*archive
	path string
}

func (f folder) Files() ([]render.File, error) { return f.Below(f.path) }

func (a *archive) Below(at string) (files []render.File, _ error) {
	for _, f := range a.files {
		if render.Within(at, f.Path) {
			files = append(files, f)
		}
	}
	return files, nil
}

func (a *archive) Read(file string) ([]byte, error) {
	text, kept := a.texts[file]
	if !kept {
		return nil, render.UnreadableError{Cause: fmt.Errorf("it is bigger than %d bytes", yamledit.MaxFileBytes)}
	}
	return text, nil
}
