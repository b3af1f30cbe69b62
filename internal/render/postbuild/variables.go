package postbuild

import (
	"errors"
	"regexp"
	"strings"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// substituteMark is the label and annotation by which an object opts out of Flux's variables.
const substituteMark = "kustomize.toolkit.fluxcd.io/substitute"

// dollars finds what does not pass through Flux's substitution as it is: ${ begins a variable, $$ becomes $.
var dollars = regexp.MustCompile(`\$+\{|\$\$+`)

// SubstitutionOf returns how Flux treats variables in the document of an object, which may opt out.
func SubstitutionOf(s v1alpha1.Substitution, obj map[string]any) v1alpha1.Substitution {
	meta := object.MapOf(obj["metadata"])
	if object.MapOf(meta["labels"])[substituteMark] == "disabled" || object.MapOf(meta["annotations"])[substituteMark] == "disabled" {
		return ""
	}
	return s
}

// Escape returns value as a document must say it for Flux to apply value. It fails where only Flux knows.
func Escape(s v1alpha1.Substitution, value any) (any, error) {
	if s == "" {
		return value, nil
	}
	differs := false
	out := object.MapLeaves(nil, value, func(_ object.Leaf, value any) any {
		text, isText := value.(string)
		if !isText {
			return value
		}
		return dollars.ReplaceAllStringFunc(text, func(found string) string {
			differs = true
			return strings.ReplaceAll(found, "$", "$$")
		})
	})
	if differs && s != v1alpha1.SubstitutionAlways {
		return nil, errors.New("the new value has ${ or $$, which Flux changes only if the Kustomization has variables; " +
			"give it one in spec.postBuild.substitute and make the edit again, or edit the document in Git")
	}
	return out, nil
}

// EscapeChange returns c with its values escaped.
func EscapeChange(s v1alpha1.Substitution, c object.Change) (_ object.Change, err error) {
	if old, err := Escape(s, c.Old); err == nil {
		c.Old = old
	}
	c.Value, err = Escape(s, c.Value)
	return c, err
}
