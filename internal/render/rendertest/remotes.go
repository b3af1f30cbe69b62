package rendertest

import (
	"fmt"
	"net/url"
	"time"

	"github.com/holdfast-gitops/holdfast/internal/render"
)

// Remotes are remote bases in memory. A key is the URL of a file, whose text is at ".", or REPOSITORY@REF. Each other host is not listed.
type Remotes map[string]Files

// Get implements render.Remotes.
func (r Remotes) Get(a render.Address, _ time.Time) (*render.Base, error) {
	base := &render.Base{Files: map[string][]byte{}}
	files, isFile := r[a.File]
	if !isFile {
		files, base.Commit = r[a.Repository+"@"+a.Ref], "commit of "+a.Ref
	}
	if len(a.Ref) == len(Commit) {
		base.Commit = a.Ref
	}
	if files == nil {
		u, err := url.Parse(max(a.File, a.Repository))
		if err != nil {
			return nil, err
		}
		return nil, &render.UnlistedError{Host: u.Host, Setting: "the list"}
	}
	for file, text := range files {
		base.Files[file] = []byte(text)
	}
	base.Version = fmt.Sprint(files)
	return base, nil
}

// Commit is the full hash of a commit.
const Commit = "0123456789012345678901234567890123456789"
