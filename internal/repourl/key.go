package repourl

import (
	"net"
	"net/url"
	"path"
	"regexp"
	"strings"
)

// defaultPorts are the ports of URLs that name none, by scheme.
var defaultPorts = map[string]string{"http": "80", "https": "443", "ssh": "22", "git": "9418", "git+ssh": "22", "ssh+git": "22"}

// Key returns what identifies the repository of raw, as `host[:port]/path`. ok reports whether raw names a repository.
//
// The key has the host in lower case, without scheme, default port, user, password, a .git at the end, and extra
// slashes. The path keeps its case, because most servers distinguish it.
func Key(raw string) (key string, ok bool) {
	host, port, repo, ok := split(strings.TrimSpace(raw))
	if !ok {
		return "", false
	}
	host = strings.TrimSuffix(strings.ToLower(host), ".")
	repo = strings.Trim(path.Clean("/"+repo), "/")
	repo = strings.TrimRight(strings.TrimSuffix(repo, ".git"), "/")
	if host == "" || repo == "" {
		return "", false
	}
	switch {
	case port != "":
		host = net.JoinHostPort(host, port)
	case strings.Contains(host, ":"):
		host = "[" + host + "]"
	}
	return host + "/" + repo, true
}

// Same reports whether a and b name the same repository. It is false if one of them names no repository. A server has
// other ports for SSH than for HTTP, so the ports count only if both use the same of the two.
func Same(a, b string) bool {
	ka, okA := Key(a)
	kb, okB := Key(b)
	if overHTTP(a) != overHTTP(b) {
		ka, kb = withPort.ReplaceAllString(ka, "$1/"), withPort.ReplaceAllString(kb, "$1/")
	}
	return okA && okB && ka == kb
}

var withPort = regexp.MustCompile(`^([^/]+):\d+/`)

func overHTTP(raw string) bool {
	scheme, _, _ := strings.Cut(strings.ToLower(strings.TrimSpace(raw)), "://")
	return scheme == "http" || scheme == "https"
}

// split returns the parts of raw. The port is empty if it is the default port of the scheme.
func split(raw string) (host, port, repo string, ok bool) {
	if !strings.Contains(raw, "://") {
		return splitSCP(raw)
	}
	u, err := url.Parse(raw)
	if err != nil || u.Opaque != "" {
		return "", "", "", false
	}
	scheme := strings.ToLower(u.Scheme)
	own, known := defaultPorts[scheme]
	if !known {
		return "", "", "", false
	}
	if port = u.Port(); port == own {
		port = ""
	}
	repo = u.Path
	if u.RawQuery != "" {
		repo = strings.TrimRight(repo, "/") + "?" + u.RawQuery
	}
	return u.Hostname(), port, repo, true
}

// splitSCP returns the parts of the short form `[user@]host:path`, which has no port.
func splitSCP(raw string) (host, port, repo string, ok bool) {
	if at := strings.Index(raw, "@"); at >= 0 && !strings.ContainsAny(raw[:at], "/:") {
		raw = raw[at+1:]
	}
	if strings.HasPrefix(raw, "[") {
		host, repo, ok = strings.Cut(raw[1:], "]:")
		return host, "", repo, ok
	}
	host, repo, ok = strings.Cut(raw, ":")
	if !ok || strings.ContainsAny(host, "/@") {
		return "", "", "", false
	}
	return host, "", repo, true
}
