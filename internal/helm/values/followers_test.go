package values

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// withTemplate opens the chart shop with one more template.
func withTemplate(t *testing.T, text string) opened {
	t.Helper()
	o, err := site{spec: inGit(""), files: files{"web/templates/more.yaml": text}}.open(t)
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func TestObjectsWithRandomValuesAreSyncedAllOrNone(t *testing.T) {
	const template = `{{ $word := %s }}
{apiVersion: v1, kind: Secret, metadata: {name: login}, data: {word: {{ b64enc $word }} }}
---
{apiVersion: v1, kind: Secret, metadata: {name: ignored}, data: {word: {{ b64enc $word }} }}
---
{apiVersion: v1, kind: Pod, metadata: {name: user, annotations: {checksum: {{ print $word .Values.level | sha256sum }} }}}
`
	red := object.Change{Path: object.Path{{Key: "metadata"}, {Key: "annotations"}, {Key: "color"}}, Value: "red"}
	for _, row := range []struct {
		rule, word string
		heals      bool
		edit       object.Change
		want       string
	}{
		{"a password goes with its checksum", "randAlphaNum 9", true, debug, "reader user login"},
		{"so does a certificate", `(genCA "ca" 1).Cert`, true, debug, "reader user login"},
		{"and a hash with a salt", `htpasswd "a" "b"`, true, debug, "reader user login"},
		{"a fixed password stays", `"fixed"`, true, debug, "reader user"},
		{"so does one that no drift correction replaces", "randAlphaNum 9", false, debug, "reader user"},
		{"and one that the sync does not touch", "randAlphaNum 9", true, red, ""},
	} {
		t.Run(row.rule, func(t *testing.T) {
			o := withTemplate(t, fmt.Sprintf(template, row.word))
			o.rules.Heals, o.rules.IgnoresSecret = row.heals, func(name string) bool { return name == "ignored" }
			values, err := o.trace(row.edit)
			if err != nil {
				t.Fatal(err)
			}
			var names []string
			for _, id := range values.Followers {
				names = append(names, id.Name)
			}
			if strings.Join(names, " ") != row.want {
				t.Errorf("the followers are %v", names)
			}
		})
	}
}

func TestNoSideEffectSteersArgoCD(t *testing.T) {
	const template = `{apiVersion: v1, kind: Pod, metadata: { {{ if eq .Values.level "info" }}%s{{ else }}%s{{ end }} }}`
	const hook = ", annotations: {helm.sh/hook: pre-upgrade}"
	for _, row := range []struct {
		before, after string
		refused       bool
	}{
		{"name: db", "name: db, annotations: {argocd.argoproj.io/sync-options: Replace=true}", true},
		{"name: db", "name: db, annotations: {argocd.argoproj.io/sync-options: Prune=false}", false},
		{"name: db", "name: db" + hook, true},
		{"name: db-1" + hook, "name: db-2" + hook, false},
	} {
		o := withTemplate(t, fmt.Sprintf(template, row.before, row.after))
		o.rules.AllowSideEffects.Any = true
		_, err := o.trace(debug)
		problem, refused := errors.AsType[*render.Problem](err)
		named := refused && problem.Code == writeback.Steering && strings.Contains(problem.Message, "Pod db")
		if row.refused && !named || !row.refused && err != nil {
			t.Errorf("%s: got %v", row.after, err)
		}
	}
}
