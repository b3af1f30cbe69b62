package render

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// PatchField is a field of a kustomization that lists patches.
type PatchField string

// The fields, in the order in which kustomize applies them.
const (
	PatchesStrategicMerge PatchField = "patchesStrategicMerge"
	Patches               PatchField = "patches"
	PatchesJSON6902       PatchField = "patchesJson6902"
)

// Patch is one document of a patch.
type Patch struct {
	Field     PatchField
	Entry     int    // its place in Field
	File      string // "": it is in the kustomization itself
	Index     int    // of the document in the file or the entry
	OfApplier bool   // no kustomization has it
	Target    *types.Selector
	Sealed    bool // SOPS has encrypted its file
	Text      []byte

	about   object.Identity // as a strategic patch says it
	chunks  [][]byte        // all documents of the file or the entry, also the empty ones
	options *types.PatchArgs
	renames bool
	deletes bool
}

var identifying = regexp.MustCompile(`^(/kind|/apiVersion|/metadata(/name|/namespace)?)?$`)

func parsePatches(file []byte) (patches []Patch, err error) {
	chunks, err := yamledit.Split(file)
	for i, text := range chunks {
		p := Patch{Index: i, Text: bytes.TrimPrefix(text, []byte("\uFEFF")), chunks: chunks}
		if doc, err := yamledit.Decode(text); err == nil {
			p.about, p.deletes = object.IdentityOf(doc), doc["$patch"] == "delete"
		} else if operations, notList := yamledit.DecodeList(text); notList == nil {
			p.renames = slices.ContainsFunc(object.MapsOf(operations), func(op map[string]any) bool {
				return op["op"] != "test" && identifying.MatchString(fmt.Sprint(op["path"]))
			})
		} else if yamledit.Empty(text) {
			continue
		} else {
			return nil, err
		}
		patches = append(patches, p)
	}
	return patches, err
}

// isInline reports whether an entry of patchesStrategicMerge or transformers is a document, and no path.
func isInline(entry string) bool { return strings.ContainsAny(entry, "\n{") }

// readPatches finds the patches of a layer.
func (s *Snapshot) readPatches(l *Layer) {
	var strategic []types.Patch
	for _, entry := range l.built.PatchesStrategicMerge {
		if text := string(entry); isInline(text) {
			strategic = append(strategic, types.Patch{Patch: text})
		} else {
			strategic = append(strategic, types.Patch{Path: text})
		}
	}
	s.addPatches(l, PatchesStrategicMerge, strategic)
	s.addPatches(l, Patches, l.built.Patches)
	s.addPatches(l, PatchesJSON6902, l.built.PatchesJson6902)
}

func (s *Snapshot) addPatches(l *Layer, field PatchField, entries []types.Patch) {
	for i, entry := range entries {
		file, found := "", (*scanned)(nil)
		if entry.Path != "" {
			file, found = s.referred(l, entry.Path, asPatch)
			s.patchUses[file]++
		} else {
			inline := func() ([]byte, error) { return []byte(entry.Patch), nil }
			found = s.scanText(scanKey{role: asPatch, hash: "inline " + entry.Patch}, inline)
			if found.err != nil {
				l.problem = Unreadable.In(l.File, "a patch in %s cannot be read: %v", s.nameOf(l), found.err)
			}
		}
		for _, p := range found.patches {
			p.Field, p.Entry, p.File, p.Target, p.options = field, i, file, entry.Target, entry.Options
			p.Sealed = s.Sealed(file)
			p.OfApplier = field == Patches && i >= len(l.Spec.Patches)
			s.connected = s.connected || p.renames || p.options != nil || p.deletes && p.Name() == ""
			l.Patches = append(l.Patches, p)
		}
	}
}

// Name returns the name of the objects that p is for, or "" if it may be for objects of several names.
func (p *Patch) Name() string {
	switch {
	case p.Target == nil:
		return p.about.Name
	case strings.ContainsAny(p.Target.Name, `*+?|[({^$\`):
		return ""
	}
	return p.Target.Name
}

// Kind returns the kind of the objects that the patch is for, or "" if its target names none.
func (p *Patch) Kind() string {
	if p.Target == nil {
		return p.about.Kind
	}
	return p.Target.Kind
}

// MayMatch reports whether p may be for an object, by its kind, name and namespace. Only a build is certain.
func (p *Patch) MayMatch(o *Object) bool {
	if p.Target == nil && Encrypted(p.about.Name) {
		return p.about.Kind == o.Kind || Encrypted(p.about.Kind)
	}
	if name := p.Name(); name != "" && !o.WasNamed(name) {
		return false
	}
	if p.Target == nil {
		return p.about.Kind == o.Kind && p.about.Group == o.Group && o.wasIn(p.about.Namespace)
	}
	matches := func(pattern string, texts ...string) bool {
		if pattern == "" || slices.Contains(texts, pattern) {
			return true
		}
		re, err := regexp.Compile("^(?:" + pattern + ")$")
		return err == nil && slices.ContainsFunc(texts, re.MatchString)
	}
	t := p.Target
	return matches(t.Kind, o.Kind) && matches(t.Group, o.Group) && (p.Name() != "" || matches(t.Name, o.Source.Name, o.Name)) &&
		(o.wasIn(t.Namespace) || matches(t.Namespace, o.Source.Namespace, o.Namespace))
}

// Shared reports whether a patch may be for objects of several kinds or names.
func (s *Snapshot) Shared(p *Patch) bool {
	return p.Name() == "" || s.patchUses[p.File] > 1 || p.Target != nil && p.Target.Kind == ""
}

// SelectsOnly reports whether the target of a layer's patch selects o, and no other object. Only a build is certain.
func (s *Snapshot) SelectsOnly(l *Layer, p *Patch, o *Object) bool {
	if p.Target == nil || s.patchUses[p.File] > 1 || !s.selects(l, p, o) {
		return false
	}
	return !slices.ContainsFunc(s.Objects, func(other *Object) bool { return other != o && s.selects(l, p, other) })
}

// selects is MayMatch for a patch with a target, and also follows its selectors.
func (s *Snapshot) selects(l *Layer, p *Patch, o *Object) bool {
	chain := o.Layer.Chain()
	at := slices.Index(chain, l)
	if at < 0 || !p.MayMatch(o) {
		return false
	}
	if p.Target.LabelSelector == "" && p.Target.AnnotationSelector == "" {
		return true
	}
	var source metav1.PartialObjectMetadata
	if document, err := s.Source(o); err == nil { // a generated object has none
		_ = runtime.DefaultUnstructuredConverter.FromUnstructured(document, &source) // the build reports such a document
	}
	labelSet, annotationSet := labels.Set(source.Labels), labels.Set(source.Annotations)
	for _, earlier := range chain[:at] {
		labelSet = labels.Merge(labelSet, earlier.built.CommonLabels)
		for _, entry := range earlier.built.Labels {
			labelSet = labels.Merge(labelSet, entry.Pairs)
		}
		annotationSet = labels.Merge(annotationSet, earlier.built.CommonAnnotations)
	}
	return matchesSelector(p.Target.LabelSelector, labelSet) && matchesSelector(p.Target.AnnotationSelector, annotationSet)
}

func matchesSelector(text string, set labels.Set) bool {
	selector, err := labels.Parse(text)
	return err == nil && selector.Matches(set)
}
