package adopt

import (
	"encoding/json"
	"path"
	"strings"

	"github.com/holdfast-gitops/holdfast/gitmirror/adopt/leftout"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/binding"
)

// An edit in one cluster must stay there. So holdfast adopt does not accept a folder that two covered clusters read, as it does for
// other shared folders. Only an entry that a person writes into spec.accept.sharedFolder allows that.

// acceptsSharedFolder reports whether spec.accept.sharedFolder lists the app of an adoption.
func (p *policy) acceptsSharedFolder(a *Adoption) bool {
	return binding.Lists(p.Spec.Accept.SharedFolder, a.applier.acceptName())
}

// checkOwnFolder returns a cause if an edit of an adoption would leave or reach a cluster of spec.clusters. Otherwise it returns nil.
func (p *policy) checkOwnFolder(a *Adoption) *leftout.Cause {
	names := p.inOtherClusters(a, a.otherReaders())
	if len(names) == 0 {
		return nil
	}
	return a.noFolderOfCluster(names)
}

func (a *Adoption) noFolderOfCluster(readers []string) *leftout.Cause {
	return &leftout.Cause{Code: leftout.NoFolderOfCluster, Object: a.applier.acceptName(), Folder: a.Folder, Names: readers, Lines: a.applier.overlayLines()}
}

// inOtherClusters names those of the readers that must not get the edits of an adoption, because they apply to another cluster.
func (p *policy) inOtherClusters(a *Adoption, readers []folderReader) []string {
	if p.watches() || p.acceptsSharedFolder(a) {
		return nil
	}
	var names []string
	for _, reader := range readers {
		var cluster binding.Cluster // stays empty unless the policy covers it
		if !reader.otherCluster {
			cluster = homeCluster
		} else if provider := p.providerAt(reader.destination); provider != nil && p.listsCluster(provider.Name) {
			cluster = binding.Cluster(provider.Name)
		}
		switch {
		case cluster == a.applier.cluster():
		case cluster == "" && a.applier.remote == nil: // the rules for any shared folder decide
		case a.followed.current != nil && reader.app.Namespace != a.Namespace: // a tenant must not stop the commits of another team
		default:
			names = append(names, reader.app.String())
		}
	}
	return names
}

// ownName returns the name for a file or a folder that only the app's cluster reads, and where to use that name.
func (a Applier) ownName() (name, where string) {
	if a.Parent.Kind == ApplicationSet {
		return "{{name}}", "# in the template of " + a.Parent.String() + " (with goTemplate, write {{.name}}):"
	}
	return "CLUSTER", "# in " + a.String() + " and in each of the others:"
}

// overlayLines returns the change that gives each cluster an overlay. That is beside the folder, because kustomize refuses a base
// that contains its overlay.
func (a Applier) overlayLines() []string {
	base := a.layout.Folder
	var lines []string
	if base == "." {
		base = "base"
		lines = append(lines, "# move the manifests into the folder base")
	}
	name, where := a.ownName()
	return append(lines,
		"# in "+base+"-clusters/CLUSTER/kustomization.yaml, for each cluster ("+base+" needs a kustomization.yaml too):",
		"resources: [../../"+path.Base(base)+"]",
		where,
		"path: '"+base+"-clusters/"+name+"'")
}

// noValuesOfCluster returns the cause for a chart in another cluster that has no values file of its own, with the change.
func (a Applier) noValuesOfCluster() *leftout.Cause {
	name, where := a.ownName()
	chart := a.layout.charts[0]
	var files []string
	folder := "."
	if !chart.InGit() {
		folder = "$values"
	}
	var helm argocd.Helm
	if chart.Helm != nil && json.Unmarshal(chart.Helm.Raw, &helm) == nil && len(helm.ValueFiles) > 0 {
		files = helm.ValueFiles
		folder = path.Dir(files[len(files)-1])
	}
	files = append(files, path.Join(folder, "values-"+name+".yaml"))
	return &leftout.Cause{Code: leftout.NoValuesOfCluster, Cluster: a.remote.Name, Names: a.layout.fileless, Lines: []string{
		where, "helm: {ignoreMissingValueFiles: true, valueFiles: ['" + strings.Join(files, "', '") + "']}",
	}}
}
