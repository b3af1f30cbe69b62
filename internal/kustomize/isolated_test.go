package kustomize

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"regexp"
	"testing"
	"time"
)

func TestMain(m *testing.M) {
	ServeIfAsked()
	os.Exit(m.Run())
}

func buildIsolated(ctx context.Context, kustomization string) ([]json.RawMessage, error) {
	return Isolated(ctx, os.Args[0])("apps", map[string][]byte{"apps/kustomization.yaml": []byte(kustomization),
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
		if took := time.Since(begin); took > within+5*time.Second {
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
