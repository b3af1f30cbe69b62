package writeback

import (
	"slices"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

const (
	plainVariable = "env: [{name: A, value: a}]"
	variableFromA = "env: [{name: A, valueFrom: {configMapKeyRef: {name: texts, key: a}}}]"
	variableFromB = "env: [{name: A, valueFrom: {configMapKeyRef: {name: texts, key: b}}}]"
)

func TestAnEditOfFieldsThatGitLacksMakesNoInvalidDocument(t *testing.T) {
	pod := func(container string) (content map[string]any) {
		if err := yaml.Unmarshal([]byte("spec: {containers: [{name: web, "+container+"}]}"), &content); err != nil {
			t.Fatal(err)
		}
		return content
	}
	for _, row := range []struct {
		git, before, after string
		refused            bool
	}{
		{plainVariable, variableFromA, variableFromB, true},
		{variableFromA, plainVariable, "env: [{name: A, value: b}]", true},
		{"", "readinessProbe: {grpc: {port: 1}}", "readinessProbe: {grpc: {port: 1}, initialDelaySeconds: 5}", true},
		{plainVariable, plainVariable, variableFromA, false},
		{variableFromA, variableFromA, plainVariable, false},
		{variableFromA, variableFromA, variableFromB, false},
		{"", "resources: {limits: {cpu: 1}}", "resources: {limits: {cpu: 1, memory: 1}}", false},
	} {
		j := job{Intent: &Intent{Whole: pod(row.after), Changes: object.Diff(pod(row.before), pod(row.after))}, have: pod(row.git)}
		if refused := lacksFoundation(j); refused != row.refused {
			t.Errorf("%+v: refused is %t", row, refused)
		}
	}
}

func TestAnEditOfHelmValuesThatGitLacksMakesNoInvalidElement(t *testing.T) {
	for _, row := range []struct {
		git, before, after string
		refused            bool
	}{
		{plainVariable, variableFromA, variableFromB, true},
		{"env: []", variableFromA, variableFromB, true},
		{variableFromA, plainVariable, "env: [{name: A, value: b}]", true},
		{plainVariable, plainVariable, variableFromA, false},
		{variableFromA, variableFromA, plainVariable, false},
		{variableFromA, variableFromA, variableFromB, false},
		{"env: []", plainVariable, "env: [{name: A, value: b}]", false},
		{"zone: eu", "image: {tag: a}", "image: {tag: b}", false},
	} {
		values := func(text string) map[string]any { return decoded(t, "values: {"+text+"}") }
		j := job{Intent: &Intent{Values: &Values{}, Changes: object.Diff(values(row.before), values(row.after))}, have: values(row.git)}
		if refused := lacksFoundation(j); refused != row.refused {
			t.Errorf("%+v: refused is %t", row, refused)
		}
	}
}

func lacksFoundation(j job) bool {
	return slices.ContainsFunc(j.Changes, func(c object.Change) bool { return j.checkFoundation(c) != nil })
}
