package proofkey

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	// entry is the name of the key in a Secret or a folder.
	entry = "proof.json"
	// fieldManager owns the entry. Flux removes fields of kubectl's managers, and leaves those of others.
	fieldManager = "holdfast-gitmirror"
)

// Place is where the key is stored: a Secret or a Folder.
type Place interface {
	fmt.Stringer
	// update stores what change makes of the stored value, if that differs. A missing value is empty.
	update(ctx context.Context, change func(stored []byte) ([]byte, error)) error
}

// Secret is an existing Secret. Its other entries stay.
type Secret struct {
	Name   types.NamespacedName
	Reader client.Reader // not a cache
	Writer client.Writer
}

func (s Secret) String() string { return fmt.Sprintf("%s in the Secret %s", entry, s.Name) }

func (s Secret) update(ctx context.Context, change func([]byte) ([]byte, error)) error {
	return retry.RetryOnConflict(retry.DefaultRetry, func() error {
		var secret corev1.Secret
		if err := s.Reader.Get(ctx, s.Name, &secret); err != nil {
			return err
		}
		value, err := change(secret.Data[entry])
		if err != nil || bytes.Equal(value, secret.Data[entry]) {
			return err
		}
		if secret.Data == nil {
			secret.Data = map[string][]byte{}
		}
		secret.Data[entry] = value
		return s.Writer.Update(ctx, &secret, client.FieldOwner(fieldManager))
	})
}

// Folder is the data folder of a gitmirror that has no Secret.
type Folder string

// String returns the path of the key's file.
func (f Folder) String() string { return filepath.Join(string(f), entry) }

func (f Folder) update(_ context.Context, change func([]byte) ([]byte, error)) error {
	stored, err := os.ReadFile(f.String())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	value, err := change(stored)
	if err != nil || bytes.Equal(value, stored) {
		return err
	}
	if err := os.MkdirAll(string(f), 0o700); err != nil {
		return err
	}
	partial := f.String() + ".new"
	if err := os.WriteFile(partial, value, 0o600); err != nil {
		return err
	}
	return os.Rename(partial, f.String())
}
