package render

import (
	"errors"
)

// ErrUnreadable is what a Tree wraps when it does not show a file, such as a very large one: what is in it counts as
// unknown, and the rest of the folder goes on.
var ErrUnreadable = errors.New("the file cannot be read")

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
