package adopt

import (
	"context"
	"slices"

	"github.com/holdfast-gitops/holdfast/gitmirror/adopt/leftout"
	"github.com/holdfast-gitops/holdfast/internal/binding"
)

// Two clusters can share files although their folders differ. Example: the overlay of production lists ../staging. Only the live apps
// say which folders a clusters generator uses, and only the repository says which files those folders read.

// FolderInputs has the files that each folder of one branch reads, also those outside it.
type FolderInputs map[string][]string

// LeaveOutBases leaves out each adoption whose folder is the base of another cluster's app. The adoptions have one branch of one
// repository. read may return earlier answers beside an error. It is not called unless a policy lists other clusters.
func LeaveOutBases(adoptions []*Adoption, read func(folders []string) (FolderInputs, error)) {
	adoptions = slices.DeleteFunc(OnlyPlanned(adoptions), func(a *Adoption) bool { return !a.mustNotBeBase() })
	if len(adoptions) == 0 {
		return
	}
	inputs, err := read(liveFolders(adoptions))
	foldersByFile := map[string][]string{}
	for folder, files := range inputs {
		for _, file := range files {
			foldersByFile[file] = append(foldersByFile[file], folder)
		}
	}
	for _, a := range adoptions {
		names := a.followed.policy.inOtherClusters(a, a.readersOfOwnFiles(inputs[a.Folder], foldersByFile))
		switch current := a.followed.current; {
		case len(names) > 0:
			a.skip(a.noFolderOfCluster(names))
		case err == nil:
		case current == nil, binding.Withdrawal(current) != "": // a failure neither begins commits nor ends them
			a.skip(&leftout.Cause{Code: leftout.SharersUnknown, Object: a.applier.acceptName(), Folder: a.Folder, Detail: err.Error()})
		}
	}
}

func (a *Adoption) mustNotBeBase() bool {
	p := a.followed.policy
	if p == nil || len(p.Spec.Clusters) == 0 || p.watches() {
		return false
	}
	return !a.Layout().takesValues() && !p.acceptsSharedFolder(a)
}

// liveFolders returns the folders that live apps apply from the repository of the adoptions.
func liveFolders(adoptions []*Adoption) (folders []string) {
	byKind := map[string]Applier{} // all apps of one kind know the same readers
	for _, a := range adoptions {
		byKind[a.applier.Kind] = a.applier
	}
	for _, app := range byKind {
		repository := folderIn(app.Source.URL, "").repository
		for at := range app.readers {
			if at.repository == repository {
				folders = append(folders, at.folder)
			}
		}
	}
	slices.Sort(folders)
	return slices.Compact(folders)
}

// readersOfOwnFiles returns the other live apps that read one of the inputs to which an edit can go. Those are inside the adoption's folder.
func (a *Adoption) readersOfOwnFiles(inputs []string, foldersByFile map[string][]string) (readers []folderReader) {
	var folders []string
	for _, file := range inputs {
		if binding.Contains(a.Folder, file) {
			folders = append(folders, foldersByFile[file]...)
		}
	}
	slices.Sort(folders)
	for _, folder := range slices.Compact(folders) {
		readers = append(readers, a.otherReadersOf(folder)...)
	}
	return readers
}

// leaveOutBases also judges the apps that are held already, because a push or a new cluster can make a base of any folder.
func (f *following) leaveOutBases(ctx context.Context) {
	byBranch := map[providerBranch][]*Adoption{}
	for _, a := range OnlyPlanned(f.adoptions) {
		key := providerBranch{a.provider, a.Branch}
		byBranch[key] = append(byBranch[key], a)
	}
	for key, adoptions := range byBranch {
		LeaveOutBases(adoptions, func(folders []string) (FolderInputs, error) {
			return f.FindInputs(ctx, key.provider.GitProvider, adoptions[0].Branch, folders)
		})
	}
}
