package render

import (
	"errors"
	"slices"
	"strings"
)

// ErrUnreadable is what a Tree wraps when it does not show a file, such as a very large one: what is in it counts as
// unknown, and the rest of the folder goes on.
var ErrUnreadable = errors.New("the file cannot be read")

// UnreadableError is ErrUnreadable with a cause. Its text is only that of the cause, because a Problem adds the file.
type UnreadableError struct{ Cause error }

func (e UnreadableError) Error() string { return e.Cause.Error() }

func (e UnreadableError) Unwrap() []error { return []error{ErrUnreadable, e.Cause} }

// File is one file of a folder.
type File struct {
	Path string // from the repository's root, with slashes
	Hash string // of its blob; empty when unknown, and then nothing is remembered about it
	// Other is true for what is no regular file, such as a symbolic link: it takes its path, and is never read or written.
	Other bool
}

// Tree is the state of the repository a plan is made on.
type Tree interface {
	// Files returns the files under the folder of the plan, and never what is behind a symbolic link.
	Files() ([]File, error)
	// Below returns the file at a path of the repository, or all files in a folder there. There may be none.
	Below(path string) ([]File, error)
	// Read returns the content of a regular one of these files. ErrUnreadable leaves that file out of the plan.
	Read(path string) ([]byte, error)
}

// Within reports whether file is folder or below it. A file of a remote base is in no folder of the repository.
func Within(folder, file string) bool {
	rest, below := strings.CutPrefix(file, folder)
	if folder == "." {
		return !strings.HasPrefix(file, "../") && !IsRemote(file)
	}
	return below && (rest == "" || rest[0] == '/')
}

// changed is a Tree with other content for some files of its folder. nil removes a file.
type changed struct {
	Tree
	files map[string][]byte
}

func (c changed) Files() ([]File, error) {
	files, err := c.Tree.Files()
	return c.update(".", files), err
}

func (c changed) Below(at string) ([]File, error) {
	files, err := c.Tree.Below(at)
	return c.update(at, files), err
}

func (c changed) update(at string, files []File) []File {
	files = slices.DeleteFunc(slices.Clone(files), func(f File) bool { _, replaced := c.files[f.Path]; return replaced })
	for file, text := range c.files {
		if text != nil && Within(at, file) {
			files = append(files, File{Path: file, Hash: digest(text)})
		}
	}
	slices.SortFunc(files, func(a, b File) int { return strings.Compare(a.Path, b.Path) })
	return files
}

func (c changed) Read(file string) ([]byte, error) {
	if text, replaced := c.files[file]; replaced {
		return text, nil
	}
	return c.Tree.Read(file)
}
