package command

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/holdfast-gitops/holdfast/internal/kustomize"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

func checkCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "check FOLDER",
		Short: "Say which objects of a folder Holdfast can edit, before you install it",
		Long: `Reads a folder of a checkout, as gitmirror reads the folder of a GitTarget. It prints a line for each object: whether live edits can be
written to its file, and if not, why. It changes nothing and needs no cluster.`,
		Example: `  holdfast check clusters/production/team-a`,
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			d, err := open(args[0])
			if err != nil {
				return failure{err}
			}
			found, err := writeback.NewIndex(1, kustomize.Build).Check(d.folder, writeback.Reading{}, d)
			if err != nil {
				return failure{err}
			}
			good := 0
			for _, f := range found {
				at, err := filepath.Rel(d.path(d.folder), d.path(f.File))
				if err != nil {
					return failure{err}
				}
				line := filepath.Join(args[0], at)
				if f.Object.Kind != "" {
					line += ": " + f.Object.String()
				}
				switch {
				case f.Obstacle != "":
					line += ": no: " + f.Obstacle
				case len(f.Except) > 0:
					line += ": yes, except " + strings.Join(f.Except, ", ")
				default:
					line += ": yes"
				}
				if f.Obstacle == "" {
					good++
				}
				fmt.Fprintln(cmd.OutOrStdout(), line)
			}
			fmt.Fprintf(cmd.OutOrStdout(), "live edits of %d of %d objects can be written\n", good, len(found))
			return nil
		},
	}
}

// disk is a folder of a checkout.
type disk struct {
	root   string // of the checkout, or the folder itself if it is in none
	folder string // from the root, with slashes
}

// open returns a folder as Git has it.
func open(folder string) (disk, error) {
	if info, err := os.Stat(folder); err != nil {
		return disk{}, err
	} else if !info.IsDir() {
		return disk{}, fmt.Errorf("%s is not a folder; give the folder that Flux or Argo CD applies", folder)
	}
	at, err := filepath.Abs(folder)
	if err != nil {
		return disk{}, err
	}
	for root := at; root != filepath.Dir(root); root = filepath.Dir(root) {
		if _, err := os.Lstat(filepath.Join(root, ".git")); err == nil {
			below, err := filepath.Rel(root, at)
			return disk{root, filepath.ToSlash(below)}, err
		}
	}
	return disk{at, "."}, nil
}

// Files returns all files of the folder but those of Git itself.
func (d disk) Files() ([]render.File, error) { return d.Below(d.folder) }

// Below returns the file at a path of the checkout, or all files in a folder there.
func (d disk) Below(at string) ([]render.File, error) {
	var files []render.File
	err := filepath.WalkDir(d.path(at), func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			if err == nil && entry.Name() == ".git" {
				return filepath.SkipDir
			}
			return err
		}
		file, err := filepath.Rel(d.root, name)
		files = append(files, render.File{Path: filepath.ToSlash(file), Other: !entry.Type().IsRegular()})
		return err
	})
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return files, err
}

func (d disk) path(at string) string { return filepath.Join(d.root, filepath.FromSlash(at)) }

// Read returns the content of a file.
func (d disk) Read(file string) ([]byte, error) {
	text, err := os.ReadFile(d.path(file))
	if errors.Is(err, fs.ErrPermission) {
		return nil, fmt.Errorf("%w: %w", render.ErrUnreadable, err)
	}
	return text, err
}
