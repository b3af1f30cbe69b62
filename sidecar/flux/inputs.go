package flux

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// RecheckInputs is how often the versions of a Kustomization's ConfigMaps and Secrets are read.
const RecheckInputs = 10 * time.Second

// Inputs returns the ConfigMaps and Secrets that a run of k reads.
func Inputs(k *kustomizev1.Kustomization) []v1alpha1.ObjectReference {
	var all []v1alpha1.ObjectReference
	if p := k.Spec.PostBuild; p != nil {
		for _, from := range p.SubstituteFrom {
			all = append(all, v1alpha1.ObjectReference{Kind: from.Kind, Namespace: k.Namespace, Name: from.Name})
		}
	}
	if d := k.Spec.Decryption; d != nil && d.SecretRef != nil {
		all = append(all, v1alpha1.ObjectReference{Kind: "Secret", Namespace: k.Namespace, Name: d.SecretRef.Name})
	}
	return all
}

// inputsDigest identifies what a run applies besides its commit and its spec: the versions of its Inputs, and the
// settings and includes of the artifact. It is empty if there is nothing of that. g may be nil.
func inputsDigest(versions []string, g *sourcev1.GitRepository) string {
	parts := slices.Clone(versions)
	if g != nil {
		st := g.Status
		for _, artifact := range st.IncludedArtifacts {
			parts = append(parts, artifact.Digest)
		}
		for _, include := range st.ObservedInclude {
			parts = append(parts, include.GetFromPath(), include.GetToPath())
		}
		if st.ObservedIgnore != nil {
			parts = append(parts, *st.ObservedIgnore)
		}
		if st.ObservedRecurseSubmodules {
			parts = append(parts, "submodules")
		}
		parts = append(parts, st.ObservedSparseCheckout...)
	}
	if len(parts) == 0 {
		return ""
	}
	sum := sha256.Sum256([]byte(strings.Join(parts, "\x00")))
	return "sha256:" + hex.EncodeToString(sum[:16])
}
