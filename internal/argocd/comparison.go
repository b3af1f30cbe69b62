package argocd

import (
	"encoding/json"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
)

// Tip is a commit that Argo CD has found at the tip of a branch.
//
// +kubebuilder:object:generate=false
type Tip struct {
	RepoURL        string
	TargetRevision string
	Commit         string
}

// TipAt returns commit as a tip of the branch that the Application follows now.
func (a *Application) TipAt(commit string) Tip {
	source := a.GitSource()
	if source == nil {
		return Tip{}
	}
	return Tip{RepoURL: source.RepoURL, TargetRevision: source.TargetRevision, Commit: commit}
}

// Compared returns the revisions of Argo CD's last comparison. It returns nil if that comparison failed, if its sources in Git had no single
// commit, or if the Application followed other repositories, branches or versions then.
func (a *Application) Compared() Resolution {
	sync, origins := a.Status.Sync, a.Status.Sync.ComparedTo.origins()
	if !sync.Status.Known() || len(sync.ComparedTo.Sources) != len(a.Spec.Sources) || !slices.Equal(origins, a.origins()) {
		return nil
	}
	if compared := a.resolve(Origin{}, sync.Revision, origins, sync.Revisions); compared.Commit() != "" || !compared.InGit() {
		return compared
	}
	return nil
}

// ComparedCommit returns the commit of Compared, or "".
func (a *Application) ComparedCommit() string { return a.Compared().Commit() }

// SeenRevision returns the revision of Git in the last comparison, also if that has failed. It may then be the name of a branch.
func (a *Application) SeenRevision() string {
	sync := a.Status.Sync
	if len(sync.ComparedTo.Sources) == 0 {
		return sync.Revision
	}
	return a.resolve(Origin{}, "", sync.ComparedTo.origins(), sync.Revisions).Commit()
}

// origins returns nil if a source cannot be read.
func (c ComparedTo) origins() []Origin {
	sources := c.Sources
	if len(sources) == 0 && c.Source != nil {
		sources = []runtime.RawExtension{*c.Source}
	}
	all := make([]Origin, len(sources))
	for i, source := range sources {
		if err := json.Unmarshal(source.Raw, &all[i]); err != nil {
			return nil
		}
	}
	return all
}

// Known reports whether the comparison has a result.
func (c SyncCode) Known() bool { return c == Synced || c == OutOfSync }
