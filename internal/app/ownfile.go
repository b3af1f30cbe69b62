package app

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/app/leftout"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
)

// A user pastes these changes. If an ApplicationSet has made the app, they are for its template, and keep the variables of that.
// A path of this app would give the files of one service to all Applications of the set.

// inTemplate returns the source of the set's template from which a source of the app was made. It reports false if that is not known.
func (a Applier) inTemplate(isMeant func(argocd.Source) bool) (argocd.Source, bool) {
	i := slices.IndexFunc(a.sources, isMeant)
	if i < 0 || len(a.sources) != len(a.Set.Template.Sources) {
		return argocd.Source{}, false
	}
	return a.Set.Template.Sources[i], true
}

func (a Applier) whereToPaste(isTemplate bool) string {
	if isTemplate {
		return "# set this in the template of " + a.Parent.String() + ":"
	}
	return "# set this in " + a.String() + " and in each of the others:"
}

// OverlayLines returns the change that gives each cluster an overlay. That is beside the folder, because kustomize refuses a base
// that contains its overlay.
func (a Applier) OverlayLines() []string {
	base := a.Layout.Folder
	var lines []string
	if base == "." {
		base = "base"
		lines = append(lines, "# move the manifests into the folder base")
	}
	lines = append(lines,
		"# in "+base+"-clusters/CLUSTER/kustomization.yaml, for each cluster ("+base+" needs a kustomization.yaml too):",
		"resources: [../../"+path.Base(base)+"]")
	cluster := "CLUSTER"
	source, isTemplate := a.inTemplate(func(s argocd.Source) bool { return s.Path != "" && path.Join(".", s.Path) == a.Layout.Folder })
	if isTemplate {
		cluster = a.Set.Template.Cluster
	}
	if variable.MatchString(source.Path) {
		base = strings.TrimSuffix(source.Path, "/")
		lines = append(lines, "# do that for each app of the set; a generator of directories must exclude the new folders")
	}
	return append(lines, a.whereToPaste(isTemplate), "path: "+quoted(base+"-clusters/"+cluster))
}

// NoValuesOfCluster returns the cause for a chart in another cluster that has no values file of its own, with the change.
// The file is named after the Application, because several services in one cluster may share the chart.
func (a Applier) NoValuesOfCluster() *leftout.Cause {
	chart := a.Layout.Charts[0]
	files, name := chart.ValueFiles(), "APPLICATION"
	source, isTemplate := a.inTemplate(func(s argocd.Source) bool { return s.RepoURL == chart.RepoURL && ChartName(&s) == ChartName(&chart) })
	isTemplate = isTemplate && len(source.ValueFiles()) == len(files) // a templatePatch may have added some
	if isTemplate {
		files, name = source.ValueFiles(), a.Set.Template.Name
	}
	var folder string
	if len(files) > 0 {
		folder = folderOfTemplate(files[len(files)-1])
	} else if !chart.InGit() {
		folder = "$values/"
	}
	var entries []string
	for _, file := range append(files, folder+"values-"+name+".yaml") {
		entries = append(entries, quoted(file))
	}
	return &leftout.Cause{Code: leftout.NoValuesOfCluster, Cluster: a.Remote.Name, Names: a.Layout.Fileless, Lines: []string{
		a.whereToPaste(isTemplate), "helm: {ignoreMissingValueFiles: true, valueFiles: [" + strings.Join(entries, ", ") + "]}",
	}}
}

var variable = regexp.MustCompile(`{{.*?}}`)

// folderOfTemplate returns a path up to its last slash. A slash in a variable, as in the name of a label, does not count.
func folderOfTemplate(file string) string {
	masked := variable.ReplaceAllStringFunc(file, func(text string) string { return strings.Repeat("x", len(text)) })
	return file[:strings.LastIndex(masked, "/")+1]
}

// quoted returns a text as a string of YAML.
func quoted(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }
