package flux

import (
	"reflect"
	"testing"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"sigs.k8s.io/yaml"
)

// Release 753dd30 computed these digests.
func TestASpecKeepsItsReleasedDigest(t *testing.T) {
	for want, spec := range map[string]string{
		"sha256:8f6d69700f37c5305b7f715764b99844": `{interval: 10m, sourceRef: {kind: GitRepository, name: fleet}}`,
		"sha256:6517438cda0464ccafc5eb50e6384687": `
commonMetadata: {annotations: {a: b}, labels: {z: a, a: "<z>"}}
dependsOn: [{name: a, namespace: b, readyExpr: c}]
decryption: {provider: sops, serviceAccountName: a, secretRef: {name: b}}
interval: 1h
retryInterval: 0s
kubeConfig: {configMapRef: {name: a}, secretRef: {name: b, key: c}}
path: ./apps
postBuild: {substituteStrategy: Always, substitute: {A: ""}, substituteFrom: [{kind: Secret, name: a, optional: true}]}
prune: true
deletionPolicy: Orphan
healthChecks: [{apiVersion: v1, kind: Pod, name: a, namespace: b}]
namePrefix: a
nameSuffix: b
patches: [{patch: a, target: {group: b, version: c, kind: d, namespace: e, name: f, annotationSelector: g, labelSelector: h}}]
images: [{name: a, newName: b, newTag: c, digest: d}]
serviceAccountName: a
sourceRef: {apiVersion: v1, kind: GitRepository, name: a, namespace: b}
suspend: true
targetNamespace: a
timeout: 90s
force: true
wait: true
buildMetadata: [originAnnotations]
components: [a]
ignoreMissingComponents: true
healthCheckExprs: [{apiVersion: v1, kind: Pod, current: a, inProgress: b, failed: c}]
ignore: [{paths: [/spec], target: {}}]`,
	} {
		var k kustomizev1.Kustomization
		if err := yaml.UnmarshalStrict([]byte(spec), &k.Spec); err != nil {
			t.Fatal(err)
		}
		if got := SpecDigest(&k); got != want {
			t.Errorf("the digest is %s, want %s", got, want)
		}
	}
}

// If a new version of Flux has a new field, this test names it.
func TestEachFieldOfASpecChangesItsDigest(t *testing.T) {
	var k kustomizev1.Kustomization
	var fill func(path string, v reflect.Value)
	fill = func(path string, v reflect.Value) {
		before := SpecDigest(&k)
		switch v.Kind() {
		case reflect.Struct:
			for field, value := range v.Fields() {
				fill(path+"."+field.Name, value)
			}
		case reflect.Pointer:
			v.Set(reflect.New(v.Type().Elem()))
			fill(path, v.Elem())
		case reflect.Slice:
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
			fill(path, v.Index(0))
		case reflect.Map:
			v.Set(reflect.ValueOf(map[string]string{"a": "b"}))
		case reflect.String:
			v.SetString("a")
		case reflect.Bool:
			v.SetBool(true)
		default:
			v.SetInt(1)
		}
		if SpecDigest(&k) == before && path != "spec.Suspend" {
			t.Errorf("digestedSpec lacks %s", path)
		}
	}
	fill("spec", reflect.ValueOf(&k.Spec).Elem())
}
