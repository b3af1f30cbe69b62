package manifest

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// substituteMark is the label and annotation by which an object opts out of Flux's variables.
const substituteMark = "kustomize.toolkit.fluxcd.io/substitute"

var (
	// variable finds ${ where Flux replaces it: an even number of dollars before it makes it text.
	variable = regexp.MustCompile(`(^|[^$])(\$\$)*\$\{`)
	// dollars finds what does not pass through Flux's substitution as it is: ${ begins a variable, $$ becomes $.
	dollars = regexp.MustCompile(`\$+\{|\$\$+`)
)

// substitutionOf returns how Flux treats variables in the document of an object, which may opt out.
func substitutionOf(s v1alpha1.Substitution, obj map[string]any) v1alpha1.Substitution {
	meta := mapOf(obj["metadata"])
	if mapOf(meta["labels"])[substituteMark] == "disabled" || mapOf(meta["annotations"])[substituteMark] == "disabled" {
		return ""
	}
	return s
}

// escape returns value as a document must say it for Flux to apply value. It fails where only Flux knows.
func escape(s v1alpha1.Substitution, value any) (any, error) {
	if s == "" {
		return value, nil
	}
	differs := false
	out := mapLeaves(nil, value, func(_ leaf, value any) any {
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

// escapeChange returns c with its values escaped.
func escapeChange(s v1alpha1.Substitution, c Change) (_ Change, err error) {
	if old, err := escape(s, c.Old); err == nil {
		c.Old = old
	}
	c.Value, err = escape(s, c.Value)
	return c, err
}

// hasVariable reports whether a text in value has a variable.
func hasVariable(value any) bool {
	return slices.ContainsFunc(leavesOf(nil, value), func(l leaf) bool { return variable.MatchString(l.text) })
}

// HasVariable reports whether doc has a variable at or below p.
func HasVariable(doc map[string]any, p Path) bool {
	value, _ := lookup(doc, p)
	return hasVariable(value)
}
