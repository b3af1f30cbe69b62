package command

import (
	"bytes"
	"io"
	"net/http"
)

// impersonationError says that the caller may not act as the user of --as.
type impersonationError struct{ user string }

func (e impersonationError) Error() string {
	return "you may not impersonate " + e.user + "; leave out --as, --as-group and --as-uid, or get the right to impersonate"
}

// impersonating turns the API server's refusal of --as into an impersonationError. As a plain 403, commands would take it for
// a right that the user of --as lacks, and client-go reports it as "unknown" in discovery.
type impersonating struct {
	user string
	next http.RoundTripper
}

// RoundTrip sends the request.
func (t impersonating) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := t.next.RoundTrip(request)
	if err != nil || response.StatusCode != http.StatusForbidden {
		return response, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return nil, err
	}
	if bytes.Contains(body, []byte(" cannot impersonate")) {
		return nil, impersonationError{t.user}
	}
	response.Body = io.NopCloser(bytes.NewReader(body))
	return response, nil
}
