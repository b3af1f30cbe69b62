package render

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// readGenerators notes the objects that the generators of a layer make.
func (s *Snapshot) readGenerators(l *Layer) {
	add := func(kind string, g types.GeneratorArgs) {
		id := object.Identity{Version: "v1", Kind: kind, Namespace: g.Namespace, Name: g.Name}
		l.generated = append(l.generated, &Object{Identity: id, File: l.File, Source: yamledit.Document{Identity: id}, Layer: l, Generated: true})
	}
	sources := s.maskGenerators(l)
	for _, g := range l.Spec.ConfigMapGenerator {
		add("ConfigMap", g.GeneratorArgs)
	}
	for _, g := range l.Spec.SecretGenerator {
		add("Secret", g.GeneratorArgs)
	}
	for i := range sources {
		l.generated[len(l.Spec.ConfigMapGenerator)+i].sources = sources[i]
	}
	s.generators = append(s.generators, l.generated...)
}

// readPlugins notes the charts and programs of a layer. What they make is left out. If they change objects, the layer
// cannot be rendered.
func (s *Snapshot) readPlugins(l *Layer) {
	for _, chart := range l.Spec.HelmCharts {
		values := "valuesInline in " + l.File
		file := l.File
		if chart.ValuesFile != "" && !remote.MatchString(chart.ValuesFile) {
			file = path.Join(l.Folder, chart.ValuesFile)
			values = file
		}
		s.omit(Chart.In(file, "%s has the Helm chart %s; change %s", l.File, chart.Name, values))
	}
	if len(l.Spec.Generators) > 0 && s.Settings.Keyring == nil { // else readKSOPS has read them
		s.omit(errGenerators(l))
	}
	for _, entry := range l.Spec.Transformers {
		if _, err := s.transformer(l, entry); err != nil {
			l.problem = cmp.Or(l.problem, Plugin.In(l.File, "%s has a transformer that Holdfast cannot run: %v; edit the object in Git", l.File, err))
		}
	}
}

func errGenerators(l *Layer) *Problem {
	return Plugin.In(l.File, "%s has generators, which Holdfast does not run; change their input", l.File)
}

// fileless are the transformers of kustomize that read no further file.
var fileless = []string{"AnnotationsTransformer", "ImageTagTransformer", "LabelTransformer", "NamespaceTransformer", "PrefixSuffixTransformer",
	"PrefixTransformer", "ReplicaCountTransformer", "SuffixTransformer"}

// transformer returns the text of an entry of transformers, if it is safe to run.
func (s *Snapshot) transformer(l *Layer, entry string) (safe []byte, err error) {
	text := []byte(entry)
	if !isInline(entry) {
		s.input(l.PathOf(entry), asBytes)
		if text, err = s.Read(l.PathOf(entry)); err != nil {
			return nil, err
		}
	}
	chunks, err := yamledit.Split(text)
	for _, chunk := range slices.DeleteFunc(chunks, yamledit.Empty) {
		doc, err := yamledit.Decode(chunk)
		if err != nil {
			return nil, err
		}
		if doc["apiVersion"] != "builtin" || !slices.Contains(fileless, fmt.Sprint(doc["kind"])) {
			return nil, fmt.Errorf("it is a %v", doc["kind"])
		}
		checked, _ := json.Marshal(doc) // it came from JSON
		safe = fmt.Appendf(safe, "---\n%s\n", checked)
	}
	return safe, err
}

// SplitFileSource splits [KEY=]PATH of a generator.
func SplitFileSource(entry string) (key, file string) {
	key, file, named := strings.Cut(entry, "=")
	if !named {
		return path.Base(entry), entry
	}
	return key, file
}

// mapFiles returns the fields of k that Holdfast builds, apart from resources, components, patches, replicas and
// transformers. replace gets each reference to a file. A field that is not named here never reaches kustomize.
func mapFiles(k types.Kustomization, replace func(entry string) string) types.Kustomization {
	all := func(entries []string) (replaced []string) {
		for _, entry := range entries {
			replaced = append(replaced, replace(entry))
		}
		return replaced
	}
	generator := func(g types.GeneratorArgs) types.GeneratorArgs {
		sources := types.KvPairSources{LiteralSources: g.LiteralSources, EnvSources: all(g.EnvSources)}
		for _, entry := range g.FileSources {
			key, file := SplitFileSource(entry)
			sources.FileSources = append(sources.FileSources, key+"="+replace(file))
		}
		g.KvPairSources = sources
		return g
	}
	out := types.Kustomization{TypeMeta: k.TypeMeta, Namespace: k.Namespace, NamePrefix: k.NamePrefix, NameSuffix: k.NameSuffix,
		Labels: k.Labels, CommonLabels: k.CommonLabels, CommonAnnotations: k.CommonAnnotations, Images: k.Images, Vars: k.Vars,
		GeneratorOptions: k.GeneratorOptions, Configurations: all(k.Configurations), Crds: all(k.Crds)}
	if schema := k.OpenAPI["path"]; schema != "" {
		out.OpenAPI = map[string]string{"path": replace(schema)}
	}
	for _, r := range k.Replacements {
		if r.Path != "" {
			r.Path = replace(r.Path)
		}
		out.Replacements = append(out.Replacements, r)
	}
	for _, g := range k.ConfigMapGenerator {
		out.ConfigMapGenerator = append(out.ConfigMapGenerator, types.ConfigMapArgs{GeneratorArgs: generator(g.GeneratorArgs)})
	}
	for _, g := range k.SecretGenerator {
		out.SecretGenerator = append(out.SecretGenerator, types.SecretArgs{GeneratorArgs: generator(g.GeneratorArgs), Type: g.Type})
	}
	return out
}
