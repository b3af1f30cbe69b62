package pull

import (
	"errors"
	"fmt"
	"net/http"

	"oras.land/oras-go/v2/errdef"
	"oras.land/oras-go/v2/registry/remote/auth"
	"oras.land/oras-go/v2/registry/remote/errcode"

	"github.com/holdfast-gitops/holdfast/internal/helm/search"
)

// cause is an error in this package's own words. The errors of libraries quote URLs and answers, so users never see those.
type cause struct {
	text     string
	final    bool
	unlisted string // the host that the list lacks, if that is the cause
}

func (c *cause) Error() string { return c.text }

func failf(format string, args ...any) *cause { return &cause{text: fmt.Sprintf(format, args...)} }

func refusef(format string, args ...any) *cause {
	return &cause{text: fmt.Sprintf(format, args...), final: true}
}

var (
	errNotFound = refusef("the repository has no such chart or version")
	errNoChart  = refusef("it is not a Helm chart")
	errTooLarge = refusef("its archive has more than %d MiB", maxArchive>>20)
	errTooMany  = refusef("it has more than %d versions", maxVersions)
	errDigest   = failf("its content does not have the digest that the repository states")
)

// explain returns the error that a caller gets.
func explain(step string, err error) error {
	c := causeOf(err)
	if c.final {
		return c.withHost(&search.Refusal{Code: search.Unusable, Detail: step + ": " + c.text})
	}
	return fmt.Errorf("%s: %w", step, c)
}

func causeOf(err error) *cause {
	if c, ok := errors.AsType[*cause](err); ok {
		return c
	}
	if answer, ok := errors.AsType[*errcode.ErrorResponse](err); ok {
		return causeOfStatus(answer.URL.Host, answer.StatusCode)
	}
	switch {
	case errors.Is(err, errdef.ErrNotFound):
		return errNotFound
	case errors.Is(err, errdef.ErrInvalidReference):
		return refusef("a registry cannot have this name or version")
	case errors.Is(err, auth.ErrBasicCredentialNotFound):
		return causeOfStatus("the registry", http.StatusUnauthorized)
	}
	return failf("the answer of the repository is not valid")
}

func causeOfStatus(host string, status int) *cause {
	switch status {
	case http.StatusNotFound, http.StatusGone:
		return refusef("%s answers with status %d, so it has no such repository, chart or version", host, status)
	case http.StatusUnauthorized, http.StatusForbidden:
		return failf("%s answers with status %d; check the chart's address, and the credentials for its repository", host, status)
	}
	return failf("%s answers with status %d", host, status)
}
