package adopt

import (
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

// homeOfCredential returns the namespace that the user's credential is meant for, or "" if that is not known. If the selection has
// appliers of the platform and of tenants, it is the platform's namespace, such as flux-system.
func (o Options) homeOfCredential(appliers []Applier) string {
	if len(o.Credential.Data) == 0 || o.Named || o.Into != "" || o.Credential.URL != "" {
		return ""
	}
	var homes []string
	for _, a := range appliers {
		if isPlatform(a.Namespace) && !slices.Contains(homes, a.Namespace) {
			homes = append(homes, a.Namespace)
		}
	}
	if len(homes) != 1 {
		return ""
	}
	return homes[0]
}

func (p *planner) isBeyondHome(namespace string) bool { return p.home != "" && namespace != p.home }

// beyondCredential returns a problem if a tenant's applier would need the platform's credential, or nil.
func (p *planner) beyondCredential(a *Adoption) *remedy.Problem {
	if !p.isBeyondHome(a.Namespace) || p.sharedProvider(a) != nil {
		return nil
	}
	return remedy.Problemf("the credential is for the appliers in %s, and each editor of %s could read it there", p.home, a.Namespace).
		Mend("adopt it with a credential of its own team for "+a.Repository,
			"holdfast adopt -n "+a.applier.Namespace+" "+strings.ToLower(a.applier.Kind)+"/"+a.applier.Name+" --username USER --password-file FILE")
}
