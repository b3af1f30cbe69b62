package writeback

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// kustomization is a kustomization.yaml, as far as it matters for the documents that it applies.
type kustomization struct {
	resources []string          // as written
	patches   []string          // their files
	namespace string            // of all objects; "": as their documents say
	sets      map[string]any    // the labels and annotations that all objects get
	selects   bool              // selectors get them too
	generates []object.Identity // the ConfigMaps and Secrets that it makes; their names may get a suffix

	// builds are the fields whose effect only a build shows, and unsupported is one that Holdfast cannot build. Empty: there are none.
	builds      []string
	unsupported string

	err error // why the file cannot be read; nil: it can
}

// harmless are the fields of a kustomization.yaml that change no object, or only in the ways that kustomization tells.
var harmless = []string{"apiVersion", "kind", "metadata", "resources", "bases", "namespace", "labels", "commonLabels", "commonAnnotations",
	"generatorOptions", "sortOptions", "buildMetadata", "crds", "openapi"}

// buildable are the fields that keep the names of objects, so that an edit finds its document.
var buildable = []string{"images", "replicas", "patches", "patchesStrategicMerge", "patchesJson6902", "components", "replacements", "vars",
	"configMapGenerator", "secretGenerator"}

// isKustomization reports whether kustomize reads the file as the kustomization of its folder.
func isKustomization(file string) bool {
	return slices.Contains([]string{"kustomization.yaml", "kustomization.yml", "Kustomization"}, path.Base(file))
}

// parseKustomization returns what a kustomization file says.
func parseKustomization(text []byte) (*kustomization, error) {
	says, err := yamledit.Decode(text)
	if err != nil {
		return nil, err
	}
	k := &kustomization{sets: map[string]any{}}
	k.namespace, _ = says["namespace"].(string)
	for _, field := range []string{"resources", "bases", "components"} {
		list, _ := says[field].([]any)
		for _, r := range list {
			k.resources = append(k.resources, fmt.Sprint(r))
		}
	}
	for _, field := range []string{"patches", "patchesJson6902", "patchesStrategicMerge"} {
		list, _ := says[field].([]any)
		for _, p := range list {
			if m := object.MapOf(p); m != nil {
				p = m["path"]
			}
			if file, ok := p.(string); ok {
				k.patches = append(k.patches, file)
			}
		}
	}
	for field, kind := range map[string]string{"configMapGenerator": "ConfigMap", "secretGenerator": "Secret"} {
		list, _ := says[field].([]any)
		for _, g := range list {
			name, _ := object.MapOf(g)["name"].(string)
			k.generates = append(k.generates, object.Identity{Kind: kind, Name: name})
		}
	}
	pairs := []any{says["commonLabels"], says["commonAnnotations"]}
	labels, _ := says["labels"].([]any)
	k.selects = says["commonLabels"] != nil
	for _, l := range labels {
		k.selects = k.selects || object.MapOf(l)["includeSelectors"] == true
		pairs = append(pairs, object.MapOf(l)["pairs"])
	}
	for _, p := range pairs {
		maps.Copy(k.sets, object.MapOf(p))
	}
	for _, field := range slices.Sorted(maps.Keys(says)) {
		switch {
		case slices.Contains(harmless, field):
		case slices.Contains(buildable, field):
			k.builds = append(k.builds, field)
		default:
			k.unsupported = cmp.Or(k.unsupported, field)
		}
	}
	return k, nil
}

// located is a kustomization with the path of its file.
type located struct {
	*kustomization
	file    string
	missing string // a resource that the folder does not have; "": there is none
	applier string // the applier whose settings these are; "": it is a file
}

// String returns the name for messages.
func (k *located) String() string { return cmp.Or(k.applier, k.file) }

// overridesFile stands for the settings of the applier. No file of a repository has this name. A build finds it beside the repository.
const overridesFile = ":applier/kustomization.yaml"

// kustomizations are those of a folder.
type kustomizations struct {
	in       map[string]*located   // by folder
	listedIn map[string][]*located // by file or folder: the kustomizations that have it in their resources
	patches  map[string]*located   // by file: the kustomization that has it in its patches

	overrides *located        // what the applier itself changes; nil: nothing
	applied   map[string]bool // the files and folders that the applier begins with
}

// override notes what the applier changes.
func (ks *kustomizations) override(r Reading) error {
	if r.Overrides == "" {
		return nil
	}
	k, err := parseKustomization([]byte(r.Overrides))
	if err != nil {
		return fmt.Errorf("read what %s changes: %w", r.Applier, err)
	}
	ks.overrides = &located{kustomization: k, file: overridesFile, applier: r.Applier}
	return nil
}

func (ks kustomizations) add(file string, k *kustomization) {
	at := &located{kustomization: k, file: file}
	folder := path.Dir(file)
	ks.in[folder] = at
	for _, p := range k.patches {
		ks.patches[path.Join(folder, p)] = at
	}
	for _, r := range k.resources {
		if !strings.Contains(r, "://") && !path.IsAbs(r) {
			ks.enter(at, path.Join(folder, r))
		}
	}
}

// enter notes that k has file in its resources.
func (ks kustomizations) enter(k *located, file string) {
	ks.listedIn[file] = append(ks.listedIn[file], k)
}

// above returns the kustomization that is nearest to a file or folder, in the folders around it; nil: there is none.
func (ks kustomizations) above(at string) *located {
	for at != "." {
		at = path.Dir(at)
		if k, ok := ks.in[at]; ok {
			return k
		}
	}
	return nil
}

// within reports whether file is folder or below it.
func within(folder, file string) bool {
	return file == folder || folder == "." && !strings.HasPrefix(file, "../") || strings.HasPrefix(file, folder+"/")
}

// findMissing notes for each kustomization a resource that is no file and has no kustomization.
func (ks kustomizations) findMissing(files map[string]bool) {
	for at, by := range ks.listedIn {
		if !files[at] && ks.in[at] == nil {
			for _, k := range by {
				k.missing = max(k.missing, at)
			}
		}
	}
}
