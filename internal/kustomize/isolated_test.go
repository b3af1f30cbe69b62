package kustomize

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/internal/program/child"
)

func TestMain(m *testing.M) {
	ServeIfAsked()
	os.Exit(m.Run())
}

func buildIsolated(ctx context.Context, kustomization string) ([]json.RawMessage, error) {
	return Isolated(ctx, child.NewPool(os.Args[0], 0), "team")("apps", map[string][]byte{"apps/kustomization.yaml": []byte(kustomization),
		"apps/web.yaml": []byte("apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec: {replicas: 1}\n")})
}

func TestABuildThatNeedsTooMuchStopsNobody(t *testing.T) {
	patch := "" // each operation doubles the object
	for i := range 40 {
		patch += fmt.Sprintf("    - {op: copy, from: /spec, path: /spec/x%d}\n", i)
	}
	for text, want := range map[string]string{
		"resources: [web.yaml]": "",
		"resources: [web.yaml]\npatches:\n- target: {kind: Deployment}\n  patch: |-\n" + patch: "needs more than|did not end within",
		"resources: [gone.yaml]": "gone.yaml",
	} {
		begin := time.Now()
		objects, err := buildIsolated(t.Context(), text)
		if want == "" && (err != nil || len(objects) != 1) || want != "" && (err == nil || !regexp.MustCompile(want).MatchString(err.Error())) {
			t.Errorf("%s: %v, %v", text, objects, err)
		}
		if took := time.Since(begin); took > child.Kustomize.Within+5*time.Second {
			t.Errorf("it took %s", took)
		}
	}
}

func TestABuildThatIsCutOffSaysNothingAboutItsFiles(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := buildIsolated(ctx, "resources: [web.yaml]"); !errors.As(err, new(interrupted)) {
		t.Error(err)
	}
}

func TestABuildLeavesNothingToTheNextOneOfItsProcess(t *testing.T) {
	const schema = `{"definitions": {"Pool": {"x-kubernetes-group-version-kind": [{"group": "example.org", "version": "v1", "kind": "Pool"}],
		"properties": {"members": {"type": "array", "items": {"type": "object"},
		"x-kubernetes-patch-merge-key": "name", "x-kubernetes-patch-strategy": "merge"}}}}}`
	const pool = "apiVersion: example.org/v1\nkind: Pool\nmetadata: {name: pool}\n"
	const patched = "resources: [pool.yaml]\npatches: [{path: patch.yaml}]\n"
	build := Isolated(t.Context(), child.NewPool(os.Args[0], 0), "team")
	for _, step := range []struct {
		kustomization string
		fails, merges bool
	}{
		{kustomization: patched + "openapi: {path: schema.json}", merges: true},
		{kustomization: patched},
		{kustomization: "resources: [gone.yaml]", fails: true},
		{kustomization: patched},
	} {
		objects, err := build("apps", map[string][]byte{"apps/kustomization.yaml": []byte(step.kustomization), "apps/schema.json": []byte(schema),
			"apps/pool.yaml": []byte(pool + "members: [{name: first}]"), "apps/patch.yaml": []byte(pool + "members: [{name: second}]")})
		text := fmt.Sprintf("%s", objects)
		if (err != nil) != step.fails || strings.Contains(text, "first") != step.merges {
			t.Errorf("%s: %s, %v", step.kustomization, text, err)
		}
	}
}
