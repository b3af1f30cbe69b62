package backup

import (
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
)

// idFile has the id of a data folder.
const idFile = "folder-id"

// claimFolder returns the id of a data folder. last is that of the last leader, or "". If that had another folder, the journals
// here are out of date: it has replayed their edits, and users may have changed or undone them since. So they are removed.
func claimFolder(dir, last string) (string, error) {
	stored, err := os.ReadFile(filepath.Join(dir, idFile))
	id := string(stored)
	if id == "" {
		id = rand.Text()
		return id, errors.Join(os.MkdirAll(dir, 0o700), os.WriteFile(filepath.Join(dir, idFile), []byte(id), 0o600))
	}
	if last == "" || last == id {
		return id, err
	}
	names, err := fs.Glob(os.DirFS(dir), branch.JournalPrefix+"*")
	for _, name := range names {
		err = errors.Join(err, os.Remove(filepath.Join(dir, name)))
	}
	return id, err
}
