package postbuild

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/fluxcd/pkg/envsubst"
	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// values are what a Secret has. Each other variable has the value "unset".
var values = map[string]string{"P": "correct-horse", "Q": "battery-staple"}

// applied returns what Flux makes of a document, or nil if it fails.
func applied(doc map[string]any, substitutes bool) (live map[string]any) {
	defer func() { _ = recover() }() // envsubst panics on some offsets
	encoded, err := yaml.Marshal(doc)
	text := string(encoded)
	if err == nil && substitutes && object.MapOf(object.MapOf(doc["metadata"])["annotations"])[substituteMark] != "disabled" {
		text, err = envsubst.Eval(text, func(name string) (string, bool) {
			if value, set := values[name]; set {
				return value, true
			}
			return "unset", true
		})
	}
	if err != nil || yaml.Unmarshal([]byte(text), &live) != nil {
		return nil
	}
	return object.MapOf(object.Copy(live))
}

// thing returns an object with a text under a key, beside one with a variable.
func thing(key, text, other string, disabled bool) map[string]any {
	annotations := map[string]any{"note": "a"}
	if disabled {
		annotations[substituteMark] = "disabled"
	}
	return map[string]any{"metadata": map[string]any{"annotations": annotations}, "other": other, "spec": map[string]any{key: text}}
}

// labelled is a mirror whose objects have Flux's labels.
type labelled struct{ SecretSource }

func (labelled) PlacedByFlux() bool { return true }

// An edit is refused, or Flux makes exactly the edited object of the edited document. In a typed text, PW stands for the
// value of ${P}.
func FuzzEditAgainstEnvsubst(f *testing.F) {
	const wasDisabled, isDisabled, maybe, noTrigger = 1, 2, 4, 8
	for flags := range uint8(16) {
		f.Add("a", "a", "${P}", flags)
		f.Add("a", "${Q}", "a", flags)
		f.Add("a", "$$", "a", flags)
		f.Add("${P}", "a", "${P}", flags)
		f.Add("${P}", "b", "PW", flags)
		f.Add("$${P} $$", "a", "${P} $", flags)
		f.Add("a\n$$ b", "a", "a", flags)
		f.Add("${P} $5", "a", "PW ${Q}", flags)
		f.Add("${P:0:1}", "a", "${P}", flags)
		f.Add("l=1\np=${P}\n", "a", "l=${Q}\np=PW\n", flags)
		f.Add("db://me:${P}@db", "a", "db://you:PW@db", flags)
	}
	f.Fuzz(func(t *testing.T, written, key, typed string, flags uint8) {
		v := Variables{Substitution: v1alpha1.SubstitutionAlways}
		switch {
		case flags&noTrigger != 0:
			v = Variables{Unknown: true, Source: labelled{}}
		case flags&maybe != 0:
			v.Substitution = v1alpha1.SubstitutionMaybe
		}
		doc := thing("a", written, "${Q}", flags&wasDisabled != 0)
		if flags&16 != 0 {
			doc["other"] = "plain"
		}
		before := applied(doc, true)
		other, _ := before["other"].(string)
		live := thing(key, strings.ReplaceAll(typed, "PW", values["P"]), other, flags&isDisabled != 0)
		if other == "" || !utf8.ValidString(written+" "+key+" "+typed) || !cmp.Equal(applied(live, false), live) || !cmp.Equal(applied(doc, false), doc) {
			t.Skip("Flux cannot apply it even without variables")
		}
		edit := object.Diff(before, live)
		changes, err := v.Spell(doc, live, edit)
		if err != nil {
			return
		}
		edited := object.MapOf(object.Copy(doc))
		for _, c := range changes {
			if object.Make(edited, c) != nil {
				return
			}
		}
		if v.Check(doc, edited, live, edit) != nil {
			return
		}
		if diff := cmp.Diff(live, applied(edited, true)); diff != "" {
			t.Errorf("%q becomes %q (-live +applied):\n%s", doc, edited, diff)
		}
	})
}
