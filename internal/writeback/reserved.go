package writeback

import (
	"cmp"
	"path"
	"regexp"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/render"
)

var (
	// reservedStem matches files that kustomize, Helm or Argo CD take for their own, that source-controller leaves out
	// by default, or that Windows cannot check out.
	reservedStem = regexp.MustCompile(`(?i)^(kustomization|chart|cloudbuild|appveyor|codeship-services|codeship-steps|con|prn|aux|nul|com\d|lpt\d)(\.|$)`)

	// reservedEnd matches folders that source-controller leaves out by default.
	reservedEnd = regexp.MustCompile(`\.(jpe?g|gif|png|wmv|flv|tar\.gz|zip)$`)
)

// spelling has files and folders by their lower case. A folder ends in a slash.
type spelling map[string]string

func (s spelling) add(file string) {
	s[strings.ToLower(file)] = file
	for at := path.Dir(file); at != "." && s[strings.ToLower(at)] == ""; at = path.Dir(at) {
		s[strings.ToLower(at)] = at + "/"
	}
}

// existing returns the file or folder that has this path apart from case, or "".
func (d *draft) existing(at string) string {
	if d.paths == nil {
		d.paths = spelling{}
		for _, f := range d.now.Files() {
			d.paths.add(f.Path)
		}
	}
	return cmp.Or(d.paths[strings.ToLower(at)], d.added[strings.ToLower(at)])
}

// claim returns the path for a new file, with an underscore in each new part that has a meaning for a tool. It fails if
// the path is taken, or if the applier would not read it.
func (d *draft) claim(file string) (string, error) {
	safe := "."
	for part := range strings.SplitSeq(file, "/") {
		if at := path.Join(safe, part); at != file && (render.Within(at, d.now.Folder) || d.existing(at) == at+"/") {
			safe = at
			continue
		}
		part = reservedEnd.ReplaceAllString(reservedStem.ReplaceAllString(part, "${1}_$2"), "${0}_")
		safe = path.Join(safe, part)
		switch known := d.existing(safe); {
		case len(part) > maxSegment:
			return "", NoPlace.In("", "the name of its file would have more than %d bytes; write its document in Git", maxSegment)
		case known == "", known == safe+"/" && safe != file:
		case strings.TrimSuffix(known, "/") != safe:
			return "", NoPlace.In(safe, "%s would differ from %s only in case", safe, known)
		default:
			return "", NoPlace.In(safe, "%s exists and is not its document; move or remove that file", safe)
		}
	}
	if skipped := d.now.Skips(safe); skipped != nil {
		return "", skipped
	}
	d.added.add(safe)
	return safe, nil
}
