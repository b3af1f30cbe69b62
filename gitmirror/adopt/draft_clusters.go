package adopt

import (
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/adopt/leftout"
)

// proposeClusters lists each cluster that holdfast connect has connected for the policy's namespace, with the namespaces that its
// KubeProvider lends. It adds no KubeProvider that was written by hand.
func (d *Draft) proposeClusters() {
	for _, provider := range d.clusters {
		entry := v1alpha1.PolicyCluster{Name: provider.Name}
		for _, loan := range provider.Spec.AllowedGitTargets {
			if loan.Namespace == d.Namespace && loan.Name == "" {
				entry.Namespaces = appendMissing(entry.Namespaces, loan.SourceNamespaces)
			}
		}
		if provider.Connected() && len(entry.Namespaces) > 0 && !d.listsCluster(provider.Name) {
			d.Spec.Clusters = append(d.Spec.Clusters, entry)
			d.joining = append(d.joining, provider.Name)
		}
	}
}

// joins reports whether this run of holdfast adopt adds the cluster of an app. Only then does a policy that holds already get the app's
// branch and folder, because otherwise a team could choose them, and wait until the token is renewed.
func (p *policy) joins(a Applier) bool { return slices.Contains(p.joining, string(a.cluster())) }

// proposeJoiningBranches adds the branches of the joining apps to each list of branches.
func (d *Draft) proposeJoiningBranches(selected []Applier) {
	joining := slices.DeleteFunc(slices.Clone(selected), func(a Applier) bool { return !d.joins(a) })
	for i := range d.Spec.Repositories {
		if entry := &d.Spec.Repositories[i]; len(entry.Branches) > 0 {
			entry.Branches = appendMissing(entry.Branches, branchesInUse(entry.URL, joining))
		}
	}
}

// completeClusters lists the folders of the joining apps for their projects. A cluster without a planned app does not join yet, so
// that a later run can list its folders.
func (d *Draft) completeClusters(all []Applier) {
	joining := slices.DeleteFunc(OnlyPlanned(d.Adoptions), func(a *Adoption) bool { return !d.joins(a.applier) })
	d.Spec.Clusters = slices.DeleteFunc(d.Spec.Clusters, func(entry v1alpha1.PolicyCluster) bool {
		return slices.Contains(d.joining, entry.Name) && !slices.ContainsFunc(joining, func(a *Adoption) bool { return a.Cluster == entry.Name })
	})
	for i := range d.Spec.Repositories {
		entry := &d.Spec.Repositories[i]
		listed := repository{PolicyRepository: *entry}
		unlisted := slices.DeleteFunc(slices.Clone(joining), func(a *Adoption) bool { return listed.allows(a.applier.projectName(), a.Folder) })
		for _, project := range proposeProjects(entry.URL, unlisted, all) {
			if j := slices.IndexFunc(entry.Projects, func(old v1alpha1.PolicyProject) bool { return old.Name == project.Name }); j >= 0 {
				entry.Projects[j].Folders = appendMissing(entry.Projects[j].Folders, project.Folders)
			} else {
				entry.Projects = append(entry.Projects, project)
			}
		}
	}
}

// noteUnconnected names the cluster as the cause for those apps of other namespaces that no list of namespaces would help.
func noteUnconnected(beyond []*Adoption, drafts []*Draft) {
	for _, a := range beyond {
		for _, d := range drafts {
			if obstacle := d.locate(a.applier).Obstacle; obstacle.Is(leftout.OtherCluster) {
				a.Cause = obstacle
			}
		}
	}
}
