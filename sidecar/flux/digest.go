package flux

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
)

// SpecDigest identifies what k's spec applies. It leaves out spec.suspend. metadata.generation does not serve, because each
// suspend changes it.
func SpecDigest(k *kustomizev1.Kustomization) string {
	// None of these calls fails for a Kustomization that was read.
	var spec digestedSpec
	text, _ := json.Marshal(k.Spec)
	_ = json.Unmarshal(text, &spec)
	return jsonDigest(spec)
}

// jsonDigest identifies a value by its JSON. The value must be of a type that always has one.
func jsonDigest[T any](value T) string {
	text, _ := json.Marshal(value)
	sum := sha256.Sum256(text)
	return "sha256:" + hex.EncodeToString(sum[:16])
}

// digestedSpec fixes the keys of a digest and their order. Triggers store digests, so a new version of Flux's types must
// not change them. Add a new field of Flux with omitempty, and change no other.
type digestedSpec struct {
	CommonMetadata *struct {
		Annotations map[string]string `json:"annotations,omitempty"`
		Labels      map[string]string `json:"labels,omitempty"`
	} `json:"commonMetadata,omitempty"`
	DependsOn  []digestedReference `json:"dependsOn,omitempty"`
	Decryption *struct {
		Provider           string             `json:"provider"`
		ServiceAccountName string             `json:"serviceAccountName,omitempty"`
		SecretRef          *digestedReference `json:"secretRef,omitempty"`
	} `json:"decryption,omitempty"`
	Interval      string `json:"interval"`
	RetryInterval string `json:"retryInterval,omitempty"`
	KubeConfig    *struct {
		ConfigMapRef *digestedReference `json:"configMapRef,omitempty"`
		SecretRef    *digestedReference `json:"secretRef,omitempty"`
	} `json:"kubeConfig,omitempty"`
	Path      string `json:"path,omitempty"`
	PostBuild *struct {
		SubstituteStrategy string              `json:"substituteStrategy,omitempty"`
		Substitute         map[string]string   `json:"substitute,omitempty"`
		SubstituteFrom     []digestedReference `json:"substituteFrom,omitempty"`
	} `json:"postBuild,omitempty"`
	Prune          bool                `json:"prune"`
	DeletionPolicy string              `json:"deletionPolicy,omitempty"`
	HealthChecks   []digestedReference `json:"healthChecks,omitempty"`
	NamePrefix     string              `json:"namePrefix,omitempty"`
	NameSuffix     string              `json:"nameSuffix,omitempty"`
	Patches        []struct {
		Patch  string            `json:"patch"`
		Target *digestedSelector `json:"target,omitempty"`
	} `json:"patches,omitempty"`
	Images []struct {
		Name    string `json:"name"`
		NewName string `json:"newName,omitempty"`
		NewTag  string `json:"newTag,omitempty"`
		Digest  string `json:"digest,omitempty"`
	} `json:"images,omitempty"`
	ServiceAccountName      string            `json:"serviceAccountName,omitempty"`
	SourceRef               digestedReference `json:"sourceRef"`
	TargetNamespace         string            `json:"targetNamespace,omitempty"`
	Timeout                 string            `json:"timeout,omitempty"`
	Force                   bool              `json:"force,omitempty"`
	Wait                    bool              `json:"wait,omitempty"`
	BuildMetadata           []string          `json:"buildMetadata,omitempty"`
	Components              []string          `json:"components,omitempty"`
	IgnoreMissingComponents bool              `json:"ignoreMissingComponents,omitempty"`
	HealthCheckExprs        []struct {
		APIVersion string `json:"apiVersion"`
		Kind       string `json:"kind,omitempty"`
		Current    string `json:"current"`
		InProgress string `json:"inProgress,omitempty"`
		Failed     string `json:"failed,omitempty"`
	} `json:"healthCheckExprs,omitempty"`
	Ignore []struct {
		Paths  []string          `json:"paths"`
		Target *digestedSelector `json:"target,omitempty"`
	} `json:"ignore,omitempty"`
}

// digestedReference has the fields of all references in a spec.
type digestedReference struct {
	APIVersion string `json:"apiVersion,omitempty"`
	Kind       string `json:"kind,omitempty"`
	Name       string `json:"name"`
	Namespace  string `json:"namespace,omitempty"`
	Key        string `json:"key,omitempty"`
	Optional   bool   `json:"optional,omitempty"`
	ReadyExpr  string `json:"readyExpr,omitempty"`
}

type digestedSelector struct {
	Group              string `json:"group,omitempty"`
	Version            string `json:"version,omitempty"`
	Kind               string `json:"kind,omitempty"`
	Namespace          string `json:"namespace,omitempty"`
	Name               string `json:"name,omitempty"`
	AnnotationSelector string `json:"annotationSelector,omitempty"`
	LabelSelector      string `json:"labelSelector,omitempty"`
}
