package render_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	fluxkustomize "github.com/fluxcd/pkg/kustomize"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/api/types"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/internal/kustomize"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
)

const base = "base/kustomization.yaml"

func manifest(apiVersion, kind, name, fields string) string {
	return fmt.Sprintf("---\napiVersion: %s\nkind: %s\nmetadata: {name: %s}\n%s\n", apiVersion, kind, name, fields)
}

func configMap(name, fields string) string { return manifest("v1", "ConfigMap", name, fields) }

// overlay returns a folder apps on a base with a Deployment, changed by more. An empty text removes a file.
func overlay(more files) files {
	all := files{k: "resources: [../base]", base: "resources: [web.yaml]", "base/web.yaml": web}
	maps.Copy(all, more)
	maps.DeleteFunc(all, func(_, text string) bool { return text == "" })
	return all
}

// builtOnDisk returns the objects that Flux's generator and kustomize make of the folder apps, as sorted JSON.
func builtOnDisk(t *testing.T, f files, spec string) ([]string, error) {
	t.Helper()
	root := t.TempDir()
	for name, text := range f {
		file := filepath.Join(root, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	var applier unstructured.Unstructured
	if err := yaml.Unmarshal([]byte("spec: {"+spec+"}"), &applier.Object); err != nil {
		t.Fatal(err)
	}
	folder := filepath.Join(root, "apps")
	if _, err := fluxkustomize.NewGenerator(root, applier).WriteFile(folder); err != nil {
		return nil, err
	}
	// These are the options of Flux's Build, which would parse the schema of Kubernetes again for each folder.
	options := &krusty.Options{LoadRestrictions: types.LoadRestrictionsNone, PluginConfig: types.DisabledPluginConfig()}
	built, err := krusty.MakeKustomizer(options).Run(filesys.MakeFsOnDisk(), folder)
	if err != nil {
		return nil, err
	}
	var objects []string
	for _, r := range built.Resources() {
		text, err := r.MarshalJSON()
		if err != nil {
			return nil, err
		}
		objects = append(objects, string(text))
	}
	slices.Sort(objects)
	return objects, nil
}

// whole returns the objects of the folder apps for the spec of a Kustomization, and whether that needed a build.
func whole(t *testing.T, f files, spec string) (all []render.Applied, built bool, err error) {
	t.Helper()
	var parsed kustomizev1.KustomizationSpec
	if err := yaml.UnmarshalStrict([]byte("{"+spec+"}"), &parsed); err != nil {
		t.Fatal(err)
	}
	var settings render.Settings
	settings.SetFlux(parsed, nil, sourcev1.GitRepositorySpec{})
	settings.Artifact.Packed = true
	all, err = render.New(100, func(folder string, given map[string][]byte) ([]json.RawMessage, error) {
		built = true
		return kustomize.Build(folder, given)
	}).Whole("apps", settings, f.In("apps"))
	return all, built, err
}

func TestTheWholeFolderIsWhatFluxBuilds(t *testing.T) {
	const (
		scaled    = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 3}}"
		component = "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\n"
		issuerRef = "namespace: [{kind: Certificate, path: spec/issuerRef/namespace, create: true}]"
	)
	certificate := manifest("cert-manager.io/v1", "Certificate", "tls", "spec: {issuerRef: {name: ca}}")
	binding := manifest("v1", "ServiceAccount", "ci", "") +
		manifest("rbac.authorization.k8s.io/v1", "RoleBinding", "ci", "subjects: [{kind: ServiceAccount, name: ci}, {kind: ServiceAccount, name: default}]")
	for name, row := range map[string]struct {
		files files
		spec  string
		plain bool   // it needs no build
		fails string // a part of the error
	}{
		"a base":                       {plain: true},
		"manifests in subfolders":      {files: files{k: "", "apps/a.yml": configMap("a", ""), "apps/b/c.yaml": configMap("c", ""), "apps/d.json": "{}"}, plain: true},
		"a kustomization among them":   {files: files{k: "", "apps/a.yaml": configMap("a", ""), "apps/b/kustomization.yml": "resources: [../../base]\nnamePrefix: b-"}},
		"a namespace over another":     {files: files{base: "namespace: a\nresources: [web.yaml]"}, spec: "targetNamespace: b", plain: true},
		"kinds without a namespace":    {files: files{"base/web.yaml": manifest("storage.k8s.io/v1", "StorageClass", "a", "") + certificate}, spec: "targetNamespace: b", plain: true},
		"subjects in a namespace":      {files: files{"base/web.yaml": binding + manifest("v1", "Namespace", "a", "")}, spec: "targetNamespace: b"},
		"configurations":               {files: files{k: "namespace: a\nresources: [c.yaml]\nconfigurations: [fields.yaml]", "apps/c.yaml": certificate, "apps/fields.yaml": issuerRef}},
		"configurations of a base":     {files: files{k: "namespace: a\nresources: [../base, c.yaml]", "apps/c.yaml": certificate, base: "configurations: [f.yaml]", "base/f.yaml": issuerRef}},
		"values that YAML bends":       {files: files{"base/web.yaml": configMap("a", "data: &d {on: yes, day: 2024-01-01, mode: 0644, big: 1e3}\nmore: {<<: *d}")}, plain: true},
		"annotations that are no text": {files: files{"base/web.yaml": configMap("a, annotations: {scrape: true, port: 8080}", "")}, plain: true},
		"annotations of kustomize": {plain: true, files: files{"base/web.yaml": configMap("a, annotations: {config.kubernetes.io/local-config: 'true'}", "") +
			configMap("b, annotations: {config.kubernetes.io/path: b.yaml, config.kubernetes.io/origin: 'path: b'}", "")}},
		"a manifest that asks for a hash": {files: files{"base/web.yaml": configMap("a, annotations: {internal.config.kubernetes.io/needsHashSuffix: enabled}", "")}},
		"a List":                          {files: files{"base/web.yaml": "{apiVersion: v1, kind: List, items: [" + scaled + "]}"}, plain: true},
		"unusual names of files":          {files: files{k: "namePrefix: a-\nresources: ['ü b+c..yaml', d@e.yaml]", "apps/ü b+c..yaml": web, "apps/d@e.yaml": configMap("a", "")}},
		"generators":                      {files: files{base: "resources: [web.yaml]\nconfigMapGenerator: [{name: a, envs: [env], files: [env]}]", "base/env": "k=v", k: "resources: [../base]\nconfigMapGenerator: [{name: a, behavior: merge, literals: [b=c]}]"}},
		"only a generator":                {files: files{k: "secretGenerator: [{name: a, literals: [b=c]}]"}},
		"buildMetadata":                   {files: files{k: "resources: [../base]\nbuildMetadata: [originAnnotations]"}},
		"buildMetadata of the applier":    {spec: "namePrefix: a-, buildMetadata: [originAnnotations]"},
		"patches of each kind": {files: files{"apps/p.yaml": scaled, k: "resources: [../base]\npatches: [{path: p.yaml}]\npatchesStrategicMerge: [p.yaml, '" + scaled + "']\n" +
			"patchesJson6902: [{target: {kind: Deployment, name: web}, patch: '[{\"op\": \"add\", \"path\": \"/spec/paused\", \"value\": true}]'}]"}},
		"replacements and labels": {files: files{k: "resources: [../base]\nlabels: [{pairs: {a: b}, includeSelectors: true}]\n" +
			"replacements: [{source: {kind: Deployment}, targets: [{select: {kind: Deployment}, fieldPaths: [metadata.labels.a]}]}]"}},
		"a transformer": {files: files{k: "resources: [../base]\ntransformers: [t.yaml]", "apps/t.yaml": manifest("builtin", "SuffixTransformer", "s", "suffix: -s\nfieldSpecs: [{path: metadata/name}]")}},
		"all fields of the applier": {files: files{k: "resources: [../base]\nimages: [{name: web, newName: mirror/web}]", "more/kustomization.yaml": component + "replicas: [{name: web, count: 2}]"},
			spec: "nameSuffix: -b, images: [{name: web, newTag: '2'}], components: [../more, ../gone], ignoreMissingComponents: true, patches: [{patch: '" + scaled + "'}]"},
		"a typo in the first kustomization": {files: files{k: "resources: [../base]\npatchs: []"}, plain: true},

		"a typo in a base":           {files: files{base: "resources: [web.yaml]\npatchs: []"}, fails: `base/kustomization.yaml: .*"patchs"`},
		"an empty base":              {files: files{base: "kind: Kustomization"}, fails: "is empty"},
		"two kustomizations":         {files: files{"base/Kustomization": "resources: []"}, fails: "base/Kustomization exists too"},
		"another apiVersion":         {files: files{base: "apiVersion: kustomize.toolkit.fluxcd.io/v1\nresources: [web.yaml]"}, fails: "apiVersion"},
		"a component as a resource":  {files: files{base: component + "resources: [web.yaml]"}, fails: "Component"},
		"a base as a component":      {files: files{k: "components: [../base]"}, fails: "Component"},
		"a manifest as a component":  {files: files{k: "resources: [a.yaml]\ncomponents: [../base/web.yaml]", "apps/a.yaml": configMap("a", "")}, fails: "base/web.yaml"},
		"an absolute path":           {files: files{base: "resources: [/web.yaml]"}, fails: "/web.yaml"},
		"a patch without its object": {files: files{base: "patches: [{patch: '" + scaled + "'}]"}, fails: "Deployment"},
		"an object twice":            {files: files{base: "resources: [web.yaml, web.yaml]"}, fails: "web.yaml"},
		"a key twice":                {files: files{"base/web.yaml": manifest("v1", "Secret", "a", "stringData: {p: hunter2}\nlist: [a]\nlist: [b]")}, fails: "base/web.yaml: (?s:.*)already defined"},
		"a key twice in a build":     {files: files{"base/web.yaml": manifest("v1", "Secret", "a", "stringData: {p: hunter2}\nlist: [a]\nlist: [b]")}, spec: "namePrefix: a-", fails: "already defined"},
	} {
		t.Run(name, func(t *testing.T) {
			f := overlay(row.files)
			want, errFlux := builtOnDisk(t, f, row.spec)
			all, built, err := whole(t, f, row.spec)
			if row.fails != "" {
				if errFlux == nil || err == nil || !regexp.MustCompile(row.fails).MatchString(err.Error()) || strings.Contains(err.Error(), "hunter2") {
					t.Errorf("Flux: %v\nWhole: %v", errFlux, err)
				}
				return
			}
			if err != nil || errFlux != nil || built == row.plain {
				t.Fatalf("Flux: %v\nWhole: %v\nbuilt: %v", errFlux, err, built)
			}
			var got []string
			for _, a := range all {
				text, _ := json.Marshal(a.Content)
				got = append(got, string(text))
				if f[a.File] == "" {
					t.Errorf("%s comes from %q", text, a.File)
				}
			}
			slices.Sort(got)
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("(-Flux +Whole):\n%s", diff)
			}
		})
	}
}

func TestAFolderThatKustomizeWouldFetchDoesNotStandInForTheRemoteOne(t *testing.T) {
	for _, entry := range []string{"github.com/org/repo", "git@host.invalid:repo", "https://host.invalid/a"} {
		f := files{k: "resources: ['" + entry + "']", path.Join("apps", entry, "kustomization.yaml"): "resources: []"}
		if _, built, err := whole(t, f, ""); built || err == nil || !strings.Contains(err.Error(), "URL") {
			t.Errorf("%s: built: %v, %v", entry, built, err)
		}
	}
}

func TestObjectsThatDependOnAnEncryptedInputAreMarked(t *testing.T) {
	const encrypted = "ENC[AES256_GCM,data:YQ==,iv:Yg==,tag:Yw==,type:str]"
	job := func(name, secret string) string {
		return manifest("batch/v1", "Job", name, "spec: {template: {spec: {containers: [{name: a, envFrom: [{secretRef: {name: "+secret+"}}]}]}}}")
	}
	f := files{k: "resources: [jobs.yaml]\nsecretGenerator: [{name: env, envs: [db.env]}, {name: file, files: [db.env]}, {name: clear, literals: [a=b]},\n" +
		"  {name: fixed, envs: [db.env], options: {disableNameSuffixHash: true}}]",
		"apps/db.env":    "PASSWORD=" + encrypted + "\nsops_mac=" + encrypted,
		"apps/jobs.yaml": job("of-env", "env") + job("of-file", "file") + job("of-clear", "clear") + job("of-fixed", "fixed")}
	for spec, want := range map[string][]string{"": nil, "decryption: {provider: sops}": {"env", "file", "fixed", "of-env", "of-file"}} {
		all, _, err := whole(t, f, spec)
		var got []string
		for _, a := range all {
			if name, _ := render.Stem(object.IdentityOf(a.Content).Name); a.NeedsDecryption {
				got = append(got, name)
			}
		}
		slices.Sort(got)
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%q: %v, %v", spec, got, err)
		}
	}
}
