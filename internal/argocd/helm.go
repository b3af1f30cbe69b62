package argocd

import (
	"cmp"
	"encoding/json"
	"io/fs"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
)

// Helm is the field helm of a source.
//
// +kubebuilder:object:generate=false
type Helm struct {
	ReleaseName string   `json:"releaseName,omitempty"`
	Namespace   string   `json:"namespace,omitempty"`
	KubeVersion string   `json:"kubeVersion,omitempty"`
	APIVersions []string `json:"apiVersions,omitempty"`

	ValueFiles     []string        `json:"valueFiles,omitempty"`
	Values         string          `json:"values,omitempty"`
	ValuesObject   json.RawMessage `json:"valuesObject,omitempty"` // if it is set, Values do not count
	Parameters     []Parameter     `json:"parameters,omitempty"`
	FileParameters []Parameter     `json:"fileParameters,omitempty"`

	IgnoreMissingValueFiles bool `json:"ignoreMissingValueFiles,omitempty"`
	SkipCRDs                bool `json:"skipCrds,omitempty"`
	SkipSchemaValidation    bool `json:"skipSchemaValidation,omitempty"`
}

// Parameter sets one value, to Value or to the content of the file at Path.
//
// +kubebuilder:object:generate=false
type Parameter struct {
	Name        string `json:"name"`
	Value       string `json:"value,omitempty"`
	ForceString bool   `json:"forceString,omitempty"`
	Path        string `json:"path,omitempty"`
}

// Environment is what the parameters and file names of one source can refer to.
//
// +kubebuilder:object:generate=false
type Environment struct {
	Application, Namespace, Project string
	RepoURL, Path, TargetRevision   string
	Revision                        string // the commit, or the chart's version; "": not known

	InGit      bool     // the source is on the branch that gets the edits
	IsGitChart bool     `json:",omitempty"` // it is a chart in another Git repository
	Refs       []string // of the sources on the branch, each with its $
}

// EnvironmentOf returns the environment of one of the Application's sources, without a Revision.
func (a *Application) EnvironmentOf(s *Source) Environment {
	e := Environment{
		Application: a.InstanceName(), Namespace: a.Spec.Destination.Namespace, Project: cmp.Or(a.Spec.Project, "default"),
		RepoURL: s.RepoURL, Path: s.Path, TargetRevision: s.TargetRevision, InGit: a.IsOnBranch(s), IsGitChart: a.IsGitChart(s),
	}
	for _, other := range a.Spec.Sources {
		if other.Ref != "" && a.IsOnBranch(&other) {
			e.Refs = append(e.Refs, "$"+other.Ref)
		}
	}
	return e
}

// RevisionVariable begins the names of the variables that have another value in each commit.
const RevisionVariable = "ARGOCD_APP_REVISION"

// variable matches ${NAME}, $NAME, and the names of one character that a shell has.
var variable = regexp.MustCompile(`\$(\{[^}]*\}|[-*#$@!?\d]|\w+)`)

// Expand replaces the variables in a text. An unknown one is empty, and $$ is a $.
func (e Environment) Expand(text string) string {
	variables := map[string]string{
		"$":                                 "$",
		"ARGOCD_APP_NAME":                   e.Application,
		"ARGOCD_APP_NAMESPACE":              e.Namespace,
		"ARGOCD_APP_PROJECT_NAME":           e.Project,
		"ARGOCD_APP_SOURCE_REPO_URL":        e.RepoURL,
		"ARGOCD_APP_SOURCE_PATH":            e.Path,
		"ARGOCD_APP_SOURCE_TARGET_REVISION": e.TargetRevision,
		RevisionVariable:                    e.Revision,
		RevisionVariable + "_SHORT":         e.Revision[:min(len(e.Revision), 7)],
		RevisionVariable + "_SHORT_8":       e.Revision[:min(len(e.Revision), 8)],
	}
	return variable.ReplaceAllStringFunc(text, func(match string) string { return variables[strings.Trim(match[1:], "{}")] })
}

// Place says where a file of a source is.
type Place int

// The places of a file.
const (
	Elsewhere    Place = iota // at a URL, or outside the repository
	InRepository              // its path is from the root of the Git repository
	InChart                   // its path is from the root of a chart that is pulled, or of the repository of a GitChart
)

// Locate returns the path that an entry of valueFiles or fileParameters names. It may be a pattern.
func (e Environment) Locate(entry string) (string, Place) {
	place := InChart
	if e.InGit {
		place = InRepository
	}
	if ref, rest, _ := strings.Cut(entry, "/"); slices.Contains(e.Refs, ref) {
		entry, place = "/"+rest, InRepository
	}
	entry = e.Expand(entry)
	file := path.Join(".", e.Path, entry)
	if path.IsAbs(entry) {
		file = path.Join(".", entry)
	}
	if address, err := url.Parse(entry); err == nil && address.Scheme != "" || !fs.ValidPath(file) {
		return "", Elsewhere
	}
	return file, place
}

// ValueFiles returns, for each source that has some, its valueFiles in the Git repository. The last one wins, and is the
// Application's own. A path may be a pattern.
func (a *Application) ValueFiles() (all [][]string) {
	for _, source := range a.Spec.AllSources() {
		if files := a.ValueFilesOf(&source); len(files) > 0 {
			all = append(all, files)
		}
	}
	return all
}

// ValueFilesOf is ValueFiles for one source.
func (a *Application) ValueFilesOf(source *Source) []string {
	return a.ValueFilesAt(source, InRepository)
}

// ValueFilesAt returns the paths of those valueFiles of a source that are at a place.
func (a *Application) ValueFilesAt(source *Source, at Place) (files []string) {
	environment := a.EnvironmentOf(source)
	for _, entry := range source.ValueFiles() {
		if file, place := environment.Locate(entry); place == at {
			files = append(files, file)
		}
	}
	return files
}

// ValueFiles returns the entries of helm.valueFiles. It returns nil if the field helm cannot be read.
func (s *Source) ValueFiles() []string {
	var helm Helm
	if s.Helm == nil || json.Unmarshal(s.Helm.Raw, &helm) != nil {
		return nil
	}
	return helm.ValueFiles
}

// MayHaveCharts reports whether a source may be a chart. For a folder without the field helm, only its files can tell.
func (a *Application) MayHaveCharts() bool {
	return len(a.Spec.Sources) > 0 || a.Status.SourceType == "Helm" || a.Status.SourceType == ""
}

// IgnoresSecret reports whether spec.ignoreDifferences has an entry for a Secret of this name.
func (a *Application) IgnoresSecret(name string) bool {
	for _, ignored := range a.Spec.IgnoreDifferences {
		if (ignored.Kind == "Secret" || ignored.Kind == "*") && (ignored.Name == "" || ignored.Name == name) {
			return true
		}
	}
	return false
}
