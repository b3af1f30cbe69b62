package render

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// Tool is the controller that applies a folder.
type Tool int

// Without a trigger the tool is not known, and all manifests of the folder count.
const (
	AnyTool Tool = iota
	Flux
	ArgoCD
)

// Settings are the fields of an applier and its source that select or change files.
type Settings struct {
	Tool    Tool
	Applier string // its name in messages

	// From is the folder that the applier begins with. "": the folder of the snapshot.
	From string

	// Loose leaves out the subfolders with a kustomization, if From has none. They are the Overlays of the snapshot.
	Loose bool

	// Namespace of documents that name none. "": any.
	Namespace string

	// Overrides are what the applier enters into the kustomization of From.
	Overrides               types.Kustomization
	IgnoreMissingComponents bool

	// Labels and Annotations are set on each object after the build.
	Labels, Annotations map[string]string

	// Substitution says whether Flux replaces variables. Variables are those that the Kustomization has in clear.
	Substitution v1alpha1.Substitution
	Variables    map[string]string

	// Decrypts reports whether the applier may decrypt files of SOPS.
	Decrypts bool

	// Keyring is nil unless edits of Secrets are written. With it, the Secrets of SOPS files have masks for their values.
	Keyring Keyring `json:",omitempty"`

	Artifact Artifact

	// Sources are those of an Application. In a snapshot, Application is the one whose manifests are in From.
	Sources     []Application
	Application Application

	// Parent is nil unless the inline values of the Application are read from Git. Sources lack them then.
	Parent *Parent
}

// Key is the same for equal settings.
func (s Settings) Key() string {
	text, _ := json.Marshal(s) // it has only plain values
	return digest(text)
}

// WithoutValues returns the settings without those that replace what the files say. The objects keep their names.
func (s Settings) WithoutValues() Settings {
	o := s.Overrides
	s.Overrides = types.Kustomization{Namespace: o.Namespace, NamePrefix: o.NamePrefix, NameSuffix: o.NameSuffix, Components: o.Components}
	s.Labels, s.Annotations = nil, nil
	return s
}

// Inline returns the names of the variables that are no secrets.
func (s Settings) Inline() []string { return slices.Collect(maps.Keys(s.Variables)) }

// override returns k as the applier changes it before the build.
func (s Settings) override(k types.Kustomization) types.Kustomization {
	o := s.Overrides
	k.Namespace = cmp.Or(o.Namespace, k.Namespace)
	k.NamePrefix, k.NameSuffix = cmp.Or(o.NamePrefix, k.NamePrefix), cmp.Or(o.NameSuffix, k.NameSuffix)
	k.Patches, k.Labels = slices.Concat(k.Patches, o.Patches), slices.Concat(k.Labels, o.Labels)
	k.Replicas = slices.Concat(k.Replicas, o.Replicas)
	k.CommonAnnotations = union(k.CommonAnnotations, o.CommonAnnotations)
	if len(o.BuildMetadata) > 0 {
		k.BuildMetadata = o.BuildMetadata
	}
	k.Images = slices.Clone(k.Images)
	for _, image := range o.Images {
		i := slices.IndexFunc(k.Images, func(own types.Image) bool { return own.Name == image.Name })
		if i < 0 {
			k.Images = append(k.Images, image)
			continue
		}
		own := k.Images[i]
		if s.Tool == Flux && image.NewName == "" || image.NewName == "*" {
			image.NewName = own.NewName
		}
		if s.Tool == Flux && image.NewTag+image.Digest == "" || image.NewTag == "*" {
			image.NewTag, image.Digest = own.NewTag, own.Digest
		}
		k.Images[i] = image
	}
	return k
}

// union returns the pairs of all maps, or nil. A later one wins.
func union(all ...map[string]string) map[string]string {
	pairs := map[string]string{}
	for _, m := range all {
		maps.Copy(pairs, m)
	}
	if len(pairs) == 0 {
		return nil
	}
	return pairs
}
