package render

import (
	"cmp"
	"errors"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
)

// Address is a URL in a kustomization. It has no user and no password.
//
// kustomize first asks for a resource as a file. If the answer is no manifest, it takes the URL for a folder of a Git
// repository. So both readings may be set.
type Address struct {
	File string // the URL of a manifest; "": it can only be a folder

	Repository string // the URL to clone; "": it can only be a file
	Ref        string // a branch, a tag or a commit; "": HEAD
	Folder     string // "." is the root of the repository
}

var (
	// onGitHub is the one host that kustomize takes without a scheme.
	onGitHub = regexp.MustCompile(`(?i)^(https?://)?github\.com[/:]`)

	overHTTP = regexp.MustCompile(`(?i)^https?://`)

	errScheme = errors.New("only https:// and http:// are fetched, and without credentials")
	errURL    = errors.New("it names no file and no folder of a Git repository")
)

// ParseAddress reads an entry of resources or components by the rules of kustomize. No error quotes the entry.
func ParseAddress(entry string, isComponent bool) (Address, error) {
	var a Address
	if u, err := parseWithoutLogin(entry); err == nil && !isComponent {
		a.File = u.String()
		if IsManifestName(u.Path) {
			return a, nil
		}
	}
	u, err := parseWithoutLogin(onGitHub.ReplaceAllString(strings.TrimPrefix(entry, "git::"), "https://github.com/"))
	if err != nil {
		return a, err
	}
	repository, folder := splitRepository(strings.TrimPrefix(u.Path, "/"))
	folder = path.Clean(strings.TrimLeft(folder, "/"))
	switch {
	case repository != "" && Within(".", folder+"/"):
		a.Repository = u.Scheme + "://" + u.Host + "/" + repository
		a.Ref, a.Folder = cmp.Or(u.Query().Get("ref"), u.Query().Get("version")), folder
	case a.File == "":
		return a, errURL
	}
	return a, nil
}

// parseFileAddress reads a URL that can only be a file, such as that of a patch.
func parseFileAddress(entry string) (Address, error) {
	u, err := parseWithoutLogin(entry)
	if err != nil {
		return Address{}, err
	}
	return Address{File: u.String()}, nil
}

// IsManifestName reports whether a path ends as that of a manifest does.
func IsManifestName(file string) bool {
	return slices.Contains([]string{".yaml", ".yml", ".json"}, path.Ext(file))
}

func parseWithoutLogin(text string) (*url.URL, error) {
	if !overHTTP.MatchString(text) {
		return nil, errScheme
	}
	u, err := url.Parse(text)
	if err != nil || u.Hostname() == "" {
		return nil, errURL
	}
	u.User, u.Host = nil, strings.ToLower(u.Host)
	return u, nil
}

// splitRepository splits the path of a URL where the repository ends. Without a mark, that is after OWNER/NAME.
func splitRepository(at string) (repository, folder string) {
	if project, rest, ofAzure := strings.Cut(at, "_git/"); ofAzure {
		name, folder, _ := strings.Cut(rest, "/")
		return project + "_git/" + name, folder
	}
	if repository, folder, marked := strings.Cut(at, "//"); marked {
		return repository, folder
	}
	if name, folder, marked := strings.Cut(at, ".git"); marked {
		return name + ".git", folder
	}
	owner, rest, hasName := strings.Cut(at, "/")
	if !hasName {
		return "", ""
	}
	name, folder, _ := strings.Cut(rest, "/")
	return owner + "/" + name, folder
}

// String returns the address for messages. It has no query, which may hold a token.
func (a Address) String() string {
	if a.Repository == "" {
		return a.fileName()
	}
	return path.Join(a.commitName(), a.Folder)
}

// fileName returns HOST/PATH of File.
func (a Address) fileName() string { return hostAndPath(a.File) }

// commitName returns HOST/PATH@REF of Repository.
func (a Address) commitName() string {
	if a.Ref == "" {
		return hostAndPath(a.Repository)
	}
	return hostAndPath(a.Repository) + "@" + url.PathEscape(a.Ref)
}

func hostAndPath(address string) string {
	u, err := url.Parse(address)
	if err != nil { // the path of a repository is not escaped
		return "invalid"
	}
	return path.Join(u.Host, path.Clean("/"+u.Path))
}
