package doctor

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

// mutualTLSFlag makes a server of Flux 2.10 give its artifacts only to clients with a SPIFFE certificate.
const mutualTLSFlag = "--authorized-artifact-client-spiffe-id"

// servesArtifacts reports whether a workload is Flux's source-controller or source-watcher.
func servesArtifacts(w remedy.Workload) bool {
	return slices.Contains([]string{"source-controller", "source-watcher"}, w.Template.Labels["app"])
}

func asksForCertificates(server remedy.Workload) bool {
	return slices.ContainsFunc(server.Template.Spec.Containers, func(c corev1.Container) bool {
		return slices.ContainsFunc(c.Args, func(arg string) bool { return strings.HasPrefix(arg, mutualTLSFlag) })
	})
}

// artifacts names the servers that use mutual TLS. It fails only if edits of HelmReleases need them.
func (f Facts) artifacts() (c Check) {
	for _, server := range f.ArtifactServers {
		if !asksForCertificates(server) {
			continue
		}
		c.add(remedy.Problemf("%s in %s serves its artifacts over mutual TLS, and Holdfast has no certificate for that. "+
			"So edits of HelmReleases do not reach Git, and the gate cannot read an artifact", server.Ref(), server.Namespace).
			Mend("if you need one of these, remove " + mutualTLSFlag + " there, and --authorized-artifact-server-spiffe-id from Flux's other controllers"))
	}
	if f.Helm == nil {
		c.Verdict = Warning
	}
	return c
}
