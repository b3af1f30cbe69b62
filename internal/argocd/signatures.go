package argocd

import "strings"

// SignatureKey is an OpenPGP key that may sign the commits of a project.
type SignatureKey struct {
	KeyID string `json:"keyID"`
}

// SourceIntegrity says which commits of a project must be signed.
type SourceIntegrity struct {
	Git *GitIntegrity `json:"git,omitempty"`
}

// GitIntegrity has the policies for Git repositories.
type GitIntegrity struct {
	Policies []GitPolicy `json:"policies,omitempty"`
}

// GitPolicy says how the commits of some repositories are verified.
type GitPolicy struct {
	Repos []PolicyRepo `json:"repos,omitempty"`
	GPG   *GPGPolicy   `json:"gpg,omitempty"`
}

// PolicyRepo is a pattern for the addresses of repositories. A leading ! excludes them.
type PolicyRepo struct {
	URL string `json:"url"`
}

// GPGPolicy says which commits need an OpenPGP signature.
type GPGPolicy struct {
	Mode string `json:"mode"` // none, head or strict
}

// WantsOpenPGP reports whether the project accepts only commits with an OpenPGP signature from the repository at url. Argo CD
// ignores signatureKeys if sourceIntegrity has policies for Git.
func (p *AppProject) WantsOpenPGP(url string) bool {
	integrity := p.Spec.SourceIntegrity
	if integrity == nil || integrity.Git == nil {
		return len(p.Spec.SignatureKeys) > 0
	}
	for _, policy := range integrity.Git.Policies {
		if policy.selects(url) && policy.GPG != nil && policy.GPG.Mode != "none" {
			return true
		}
	}
	return false
}

func (p GitPolicy) selects(url string) bool {
	selected := false
	for _, repo := range p.Repos {
		pattern, excludes := strings.CutPrefix(repo.URL, "!")
		if !Matches(pattern, url) {
			continue
		}
		if excludes {
			return false
		}
		selected = true
	}
	return selected
}
