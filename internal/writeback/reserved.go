package writeback

import (
	"fmt"
	"path"
	"regexp"
	"strings"
)

var (
	// reservedStem matches files that kustomize, Helm or Argo CD take for their own, that source-controller leaves out
	// by default, or that Windows cannot check out.
	reservedStem = regexp.MustCompile(`(?i)^(kustomization|chart|cloudbuild|appveyor|codeship-services|codeship-steps|con|prn|aux|nul|com\d|lpt\d)(\.|$)`)

	// reservedEnd matches folders that source-controller leaves out by default.
	reservedEnd = regexp.MustCompile(`\.(jpe?g|gif|png|wmv|flv|tar\.gz|zip)$`)
)

// unreserved returns the path for a new file, with an underscore in each new part that has a meaning for a tool.
func (p *plan) unreserved(file string) (string, error) {
	safe := "."
	for part := range strings.SplitSeq(file, "/") {
		at := path.Join(safe, part)
		if exists := within(at, p.folder) || p.spelling[strings.ToLower(at)] == at && !p.files[at]; !exists {
			part = reservedEnd.ReplaceAllString(reservedStem.ReplaceAllString(part, "${1}_$2"), "${0}_")
		}
		if len(part) > maxSegment {
			return "", refusal(fmt.Sprintf("the name of its file would have more than %d bytes; write its document in Git", maxSegment))
		}
		safe = path.Join(safe, part)
	}
	return safe, nil
}
