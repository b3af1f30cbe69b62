package observe

import (
	"errors"
	"fmt"
	"strings"
)

// rejection says that a document is not valid.
type rejection string

func (r rejection) Error() string { return string(r) }

// Rejections says for each document that is not valid why it is not. It is never empty.
type Rejections []string

func (r Rejections) Error() string {
	if len(r) == 1 {
		return r[0]
	}
	return fmt.Sprintf("%d objects are rejected: %s", len(r), strings.Join(r, "; "))
}

// firstOrRejections returns the first error that is no rejection, else all rejections, else nil.
func firstOrRejections(errs []error) error {
	var all Rejections
	for _, err := range errs {
		if r, rejected := errors.AsType[rejection](err); rejected {
			all = append(all, string(r))
		} else if err != nil {
			return err
		}
	}
	if len(all) == 0 {
		return nil
	}
	return all
}
