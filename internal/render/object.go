package render

import (
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// Object is an object that the applier applies, with its origin.
type Object struct {
	// Identity is the live one. A name can still have a variable whose value is in the cluster.
	object.Identity

	// File has its document, Source. For a generated object, it is the kustomization, and Source has only an identity.
	File      string
	Source    yamledit.Document
	Generated bool
	Layer     *Layer // lists the file, or has the generator

	// Inline is nil unless it stands for the inline values of an Application.
	Inline *Inline

	// Problem is why its content is not known. Nil: it is, or a build has not failed yet.
	Problem *Problem

	number int    // its place in Snapshot.Objects
	built  []byte // in JSON

	masked  []byte         // stands for the document of an encrypted Secret, in JSON; may be nil
	sources []SecretSource // of the document or the generator of a Secret, if there is a Keyring
}

// hashSuffix ends the name of a generated object.
var hashSuffix = regexp.MustCompile(`-[2456789bcdfghkmt]{10}$`)

// Stem returns a name without the hash of a generator, and whether it had one.
func Stem(name string) (string, bool) {
	const length = 11
	if n := len(name) - length; n > 0 && name[n] == '-' && hashSuffix.MatchString(name[n:]) {
		return name[:n], true
	}
	return name, false
}

// WasNamed reports whether an object may have had a name, on its way from the source to the cluster.
func (o *Object) WasNamed(name string) bool {
	return name == o.Source.Name || name == o.Name || strings.Contains(o.Name, name) && strings.Contains(name, o.Source.Name)
}

// mayBeNamed reports whether an object has a name at some step of a build, by its source and the affixes of its layers.
func (o *Object) mayBeNamed(name string) bool {
	current := o.Source.Name
	for _, l := range o.Layer.Chain() {
		if current == name {
			return true
		}
		current = l.built.NamePrefix + current + l.built.NameSuffix
	}
	return current == name
}

// merges reports whether o stands for a generator that changes an object of a base.
func (o *Object) merges() bool {
	i, spec := slices.Index(o.Layer.generated, o), o.Layer.Spec
	switch {
	case i < 0:
		return false
	case i < len(spec.ConfigMapGenerator):
		return needsBase(spec.ConfigMapGenerator[i].GeneratorArgs)
	}
	return needsBase(spec.SecretGenerator[i-len(spec.ConfigMapGenerator)].GeneratorArgs)
}

// PassesThrough reports whether a folder has the document of an object, or a kustomization that applies it.
func (o *Object) PassesThrough(folder string) bool {
	return Within(folder, o.File) || slices.ContainsFunc(o.Layer.Chain(), func(l *Layer) bool { return l.File != "" && Within(folder, l.File) })
}

// OfApplier reports whether an object comes from a component that only the applier's settings name.
func (o *Object) OfApplier() bool {
	for l := o.Layer; l.Parent != nil; l = l.Parent {
		if slices.Contains(l.Parent.components, l) && !slices.Contains(l.Parent.Spec.Components, l.entry) {
			return true
		}
	}
	return false
}

// wasIn is WasNamed for a namespace. "" is any.
func (o *Object) wasIn(namespace string) bool {
	return namespace == "" || namespace == o.Source.Namespace || namespace == "default" && o.Source.Namespace == "" ||
		slices.ContainsFunc(o.Layer.Chain(), func(l *Layer) bool { return l.built.Namespace == namespace })
}

// binds reports whether a kustomization's namespace can change the subjects of an object.
func (o *Object) binds() bool {
	return o.Group == "rbac.authorization.k8s.io" && strings.HasSuffix(o.Kind, "Binding") && o.Layer.Namespace() != ""
}

func (o *Object) needsBuild() bool {
	return o.binds() || slices.ContainsFunc(o.Layer.Chain(), func(l *Layer) bool { return l.transforms })
}

// index has objects by group, kind and name.
type index map[object.Identity][]*Object

func keyOf(id object.Identity) object.Identity {
	return object.Identity{Group: id.Group, Kind: id.Kind, Name: id.Name}
}

func (ix index) add(o *Object) { ix[keyOf(o.Identity)] = append(ix[keyOf(o.Identity)], o) }

// find returns the objects with an identity. One without a namespace is taken for one in any, unless another says exactly
// which. The document of a cluster-scoped object may name a namespace.
func (ix index) find(id object.Identity) []*Object {
	in := func(namespace string) []*Object {
		return slices.DeleteFunc(slices.Clone(ix[keyOf(id)]), func(o *Object) bool { return id.Namespace != "" && o.Namespace != namespace })
	}
	if found := in(id.Namespace); len(found) > 0 {
		return found
	}
	return in("")
}
