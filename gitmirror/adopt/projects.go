package adopt

import (
	"cmp"
	"path"
	"slices"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
	"github.com/holdfast-gitops/holdfast/internal/repourl"
)

// Under Argo CD, teams share a namespace, and a team that may create an Application chooses its folder and writes its status. Only
// the AppProject is decided by an administrator. So a policy lists the folders of each project.

func (a Applier) projectName() string { return cmp.Or(a.project, "default") }

// checkProject returns why the project of an Application may not write its folder or mirror its namespaces, or nil.
func (p *policy) checkProject(a *Adoption, r *repository) *remedy.Problem {
	if a.applier.Kind != Application {
		return nil
	}
	name := a.applier.projectName()
	willBeListed := p.isDraft && len(r.Projects) == 0
	if !willBeListed && !r.allows(name, a.Folder) {
		return remedy.Problemf("the HoldPolicy does not let project %s write folder %s of %s", name, a.Folder, a.Repository).
			Mend("if the folder belongs to that project, add both to projects of that entry in spec.repositories")
	}
	project := p.projects[name]
	if project == nil {
		return remedy.Problemf("its AppProject %s does not exist", name).Mend("create it, or correct spec.project of the Application")
	}
	for _, namespace := range namespacesOf(a.Mirrored) {
		if !project.PermitsDestination(namespace) {
			return remedy.Problemf("it lists objects in %s, and spec.destinations of AppProject %s does not permit that namespace", namespace, name).
				Mend("correct the Application or its project")
		}
	}
	return nil
}

func (r *repository) allows(project, folder string) bool {
	for _, listed := range r.Projects {
		if listed.Name == project && slices.ContainsFunc(listed.Folders, func(outer string) bool { return binding.Contains(outer, folder) }) {
			return true
		}
	}
	return false
}

// proposeProjects returns the projects of a repository for a new policy. all are the appliers of the namespace, selected or not.
func proposeProjects(url string, adoptions []*Adoption, all []Applier) []v1alpha1.PolicyProject {
	folders := map[string][]string{}
	for _, a := range adoptions {
		if a.applier.Kind == Application && repourl.Same(a.applier.Source.URL, url) {
			folders[a.applier.projectName()] = append(folders[a.applier.projectName()], a.Folder)
		}
	}
	var projects []v1alpha1.PolicyProject
	for name, own := range folders {
		var foreign []string
		for _, other := range all {
			if other.Kind == Application && other.projectName() != name && repourl.Same(other.Source.URL, url) {
				foreign = append(foreign, other.layout.Folder)
			}
		}
		projects = append(projects, v1alpha1.PolicyProject{Name: name, Folders: widenFolders(own, foreign)})
	}
	slices.SortFunc(projects, func(x, y v1alpha1.PolicyProject) int { return cmp.Compare(x.Name, y.Name) })
	return projects
}

// widenFolders returns folders that also cover the next apps of a project: apps for apps/web and apps/db. It never widens to the root,
// or to a folder that has one of another project.
func widenFolders(own, foreign []string) []string {
	isFree := func(folder string) bool {
		return folder != "." && !slices.ContainsFunc(foreign, func(other string) bool { return binding.Contains(folder, other) })
	}
	common := path.Dir(own[0])
	for _, folder := range own {
		for !binding.Contains(common, folder) {
			common = path.Dir(common)
		}
	}
	if isFree(common) {
		return []string{common}
	}
	var widened []string
	for _, folder := range own {
		if isFree(path.Dir(folder)) {
			folder = path.Dir(folder)
		}
		widened = append(widened, folder)
	}
	slices.Sort(widened)
	return slices.Compact(widened)
}
