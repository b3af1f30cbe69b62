package manifest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// minSecret is how many characters a value must have to be recognised in another place. Shorter ones, such as true or
// 8080, are the same by chance.
const minSecret = 8

// Substitute is what Flux has put in the place of a variable.
type Substitute struct {
	Variable string // as the document says it, such as ${PASSWORD}
	Value    string
}

// SecretSource knows values that may come from a Secret. No plan writes them.
type SecretSource interface {
	// Secrets fails if the values are not known yet.
	Secrets() ([]Substitute, error)
}

// substitutesOf returns the values in fillings that are long enough to be secrets. A default is in Git already.
func substitutesOf(fillings ...filling) (all []Substitute) {
	for _, f := range fillings {
		values, _ := parsePattern(f.pattern).match(f.text)
		for _, s := range values {
			s.Value = strings.TrimSpace(s.Value)
			if utf8.RuneCountInString(s.Value) >= minSecret && !strings.Contains(s.Variable, s.Value) && !slices.Contains(all, s) {
				all = append(all, s)
			}
		}
	}
	return all
}

var variableName = regexp.MustCompile(`\$\{#?(\w*)`)

// WithoutInline removes the values of the named variables from all. The Kustomization has them in clear.
func WithoutInline(all []Substitute, inline []string) []Substitute {
	return slices.DeleteFunc(all, func(s Substitute) bool {
		names := variableName.FindAllStringSubmatch(s.Variable, -1)
		return !slices.ContainsFunc(names, func(name []string) bool { return !slices.Contains(inline, name[1]) })
	})
}

// checkSecrets returns an error if a text or a key of the value at p has one of the secrets, and public does not have it.
func checkSecrets(secrets []Substitute, p Path, value, public any) error {
	if len(secrets) == 0 {
		return nil
	}
	leaves := leavesOf(p, value)
	for _, s := range secrets {
		if i := slices.IndexFunc(leaves, s.in); i >= 0 && !slices.ContainsFunc(leavesOf(nil, public), s.in) {
			return fmt.Errorf("%s has the value of %s, which may come from a Secret; write that variable into the file in Git, "+
				"or set it in spec.postBuild.substitute if it is no secret", leaves[i].path, s.Variable)
		}
	}
	return nil
}

// withheld is the refusal of a new file, because its object has a secret.
type withheld struct{ refusal }

func (w withheld) Unwrap() error { return w.refusal }

// withhold returns an error if the object of in may get no new file because of a secret.
func (p *plan) withhold(in Intent) error {
	if !in.Create || len(p.secrets) == 0 && !in.Withheld {
		return nil
	}
	if err := checkSecrets(p.secrets, nil, WithoutDefaults(in.Whole), in.Object.String()); err != nil {
		return withheld{refusal(err.Error())}
	}
	if in.Withheld {
		return withheld{"it had the value of a variable that may come from a Secret; write its file in Git, or delete it and create it without that value"}
	}
	return nil
}

// in reports whether a leaf or its path has the value, also with escaped dollars.
func (s Substitute) in(l leaf) bool {
	has := func(text string) bool { return strings.Contains(text, s.Value) }
	return has(l.text) || has(strings.ReplaceAll(l.text, "$$", "$")) ||
		slices.ContainsFunc(l.path, func(step Step) bool { return has(step.Key) || has(step.Name) })
}

// redact returns a message with variables in the place of secrets.
func redact(message string, secrets []Substitute) string {
	for _, s := range secrets {
		message = strings.ReplaceAll(message, s.Value, s.Variable)
	}
	return message
}
