package writeback

import (
	"encoding/base64"
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/internal/kustomize"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/object/objecttest"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/render/postbuild"
	"github.com/holdfast-gitops/holdfast/internal/yamledit"
)

// encrypted returns a text as sops writes it: the data has the length of the text.
func encrypted(text string) string {
	return "ENC[AES256_GCM,data:" + base64.StdEncoding.EncodeToString(make([]byte, len(text))) + ",iv:aXY=,tag:dGFn,type:str]"
}

// learned are secrets that live objects have shown.
type learned []postbuild.Substitute

func (l learned) Secrets() ([]postbuild.Substitute, error) { return l, nil }
func (l learned) PlacedByFlux() bool                       { return true }

func TestAValueThatTheApplierHasDecryptedReachesNoFile(t *testing.T) {
	const (
		password = "correct-horse"
		settings = "user: administrator\npassword: " + password + "\n"
		liveWeb  = webPod + "        env:\n        - {name: TOKEN, value: " + password + "}\n        - {name: LEVEL, value: information}\n"
	)
	configMap := func(kind, name, value string) string {
		return "apiVersion: v1\nkind: " + kind + "\nmetadata: {name: '" + name + "', namespace: team-a}\ndata:\n  key: \"" + strings.ReplaceAll(value, "\n", `\n`) + "\"\n"
	}
	document := func(kind, name, value string) map[string]string {
		return map[string]string{"prod/db.yaml": configMap(kind, name, encrypted(value)) + sopsBlock}
	}
	patch := func(name func(string) string) map[string]string {
		return map[string]string{
			"prod/kustomization.yaml": "resources: [web.yaml]\npatches:\n- path: token.yaml\n", "prod/web.yaml": webPod,
			"prod/token.yaml": web + "  template:\n    spec:\n      containers:\n      - name: " + name("web") + "\n        env:\n" +
				"        - name: " + name("TOKEN") + "\n          value: " + encrypted(password) + "\n" + sopsBlock,
		}
	}
	plain := func(name string) string { return name }
	generated := map[string]string{
		"prod/kustomization.yaml": "namespace: team-a\nconfigMapGenerator:\n- {name: db, envs: [db.env]}\n",
		"prod/db.env":             "key=" + encrypted(password) + "\nsops_mac=" + cipherText + "\n",
	}
	liveDB := configMap("ConfigMap", "db", password)
	for _, row := range []struct {
		name     string
		files    map[string]string
		live     string
		copied   string // the value of a new ConfigMap
		withheld bool
	}{
		{"a value of a document", document("ConfigMap", "db", password), liveDB, password, true},
		{"within a longer text", document("ConfigMap", "db", password), liveDB, "https://app:" + password + "@db", true},
		{"one line of a longer value", document("ConfigMap", "db", settings), configMap("ConfigMap", "db", settings), "password: " + password, true},
		{"the password in such a line", document("ConfigMap", "db", settings), configMap("ConfigMap", "db", settings), password, true},
		{"not the value of each line", document("ConfigMap", "db", settings), configMap("ConfigMap", "db", settings), "administrator", false},
		{"of a document whose kind and name are encrypted", document(encrypted("ConfigMap"), encrypted("db"), password), liveDB, password, true},
		{"a value of a patch", patch(plain), liveWeb, password, true},
		{"of a patch whose names are encrypted", patch(encrypted), liveWeb, password, true},
		{"a value of a generator's file", generated, configMap("ConfigMap", "db-2456789bcd", password), password, true},
		{"another object's value is no secret", document("ConfigMap", "db", password), configMap("ConfigMap", "cache", password), password, false},
		{"nor is a plain value beside an encrypted one", patch(encrypted), liveWeb, "information", false},
		{"nor is a short value", document("ConfigMap", "db", "true"), configMap("ConfigMap", "db", "true"), "true", false},
	} {
		t.Run(row.name, func(t *testing.T) {
			planner, tree := NewPlanner(10, kustomize.Build), &folder{path: "prod", files: row.files}
			reading := Reading{Secrets: learn(t, planner, tree, row.live)}
			whole := decoded(t, configMap("ConfigMap", "copy", row.copied))
			id := object.Identity{Version: "v1", Kind: "ConfigMap", Namespace: "team-a", Name: "copy"}
			got, err := planner.Plan("prod", reading, tree, nil, []Intent{{Object: id, Resource: "configmaps", Whole: whole, Create: true, Made: true}})
			if err != nil {
				t.Fatal(err)
			}
			if withheld := len(got.Refused) == 1 && got.Refused[0].Code == Withheld; withheld != row.withheld || withheld == (len(got.Files) > 0) {
				t.Fatalf("wrote %d files and refused %v, want withheld: %t", len(got.Files), got.Refused, row.withheld)
			}
			if row.withheld && strings.Contains(got.Refused[0].Reason, password) {
				t.Errorf("the refusal has the value: %s", got.Refused[0].Reason)
			}
		})
	}
	t.Run("an edit that moves the value to a plain field is refused", func(t *testing.T) {
		planner, tree := NewPlanner(10, kustomize.Build), &folder{path: "prod", files: patch(plain)}
		change := object.Change{Path: objecttest.Path(t, "metadata.annotations.token"), Value: password}
		got, err := planner.Plan("prod", Reading{Secrets: learn(t, planner, tree, liveWeb)}, tree, nil, []Intent{{Object: webID, Changes: []object.Change{change}}})
		if err != nil || len(got.Files) > 0 || len(got.Refused) != 1 || got.Refused[0].Code != Secret || got.Refused[0].File != "prod/token.yaml" {
			t.Errorf("wrote %d files and refused %v, with the error %v", len(got.Files), got.Refused, err)
		}
	})
}

// learn returns the secrets that a live object shows of the folder prod.
func learn(t *testing.T, planner Planner, tree render.Tree, live string) learned {
	t.Helper()
	snapshot, err := planner.Render("prod", render.Settings{}, tree)
	if err != nil {
		t.Fatal(err)
	}
	ciphertexts, err := snapshot.Ciphertexts()
	if err != nil {
		t.Fatal(err)
	}
	return ciphertexts.Substitutes(decoded(t, live))
}

func decoded(t *testing.T, text string) map[string]any {
	t.Helper()
	doc, err := yamledit.Decode([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return doc
}
