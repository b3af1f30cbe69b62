package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// template writes the values to a file, and returns the objects and hooks that helm makes of it.
func (m *measurement) template(r release) ([]map[string]any, error) {
	file := filepath.Join(m.dir, "values.yaml")
	text, err := yaml.Marshal(r.values)
	if err := errors.Join(err, os.WriteFile(file, text, 0o600)); err != nil {
		return nil, err
	}
	cmd := exec.Command(m.helm, "template", releaseName, r.archive, "--namespace", namespace, "--kube-version", kubeVersion,
		"--skip-tests", "--values", file)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	begin := time.Now()
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("helm template: %w: %s", err, &stderr)
	}
	m.templates = append(m.templates, time.Since(begin))
	var objects []map[string]any
	for documents := utilyaml.NewYAMLToJSONDecoder(bytes.NewReader(out)); ; {
		var obj map[string]any
		err := documents.Decode(&obj)
		if errors.Is(err, io.EOF) {
			return objects, nil
		}
		if err != nil {
			return nil, err
		}
		if obj != nil {
			objects = append(objects, object.MapOf(object.Copy(obj)))
		}
	}
}

var checksum = regexp.MustCompile(`^"[0-9a-f]{32,}"$`)

// objections returns the fields in which a render is not the release with the edited object. Checksums may differ, a
// label may follow a new tag, and a Service may spell out the default policy of its new type.
// The judge shares no comparison with the search.
func objections(r release, after map[string]any, rendered []map[string]any) []string {
	edited := slices.Clone(r.objects)
	for i, obj := range edited {
		if object.IdentityOf(obj) == object.IdentityOf(after) {
			edited[i] = after
		}
	}
	image := fmt.Sprint(container(object.MapOf(object.Copy(after)))["image"])
	want, got := flatten(edited), flatten(rendered)
	return slices.DeleteFunc(changedFields(want, got), func(field string) bool {
		isChecksum := strings.Contains(field, "/annotations/") && checksum.MatchString(want[field]) && checksum.MatchString(got[field])
		label, _, _ := strings.Cut(strings.Trim(got[field], `"`), "_sha256") // a label cannot have the @ of a digest
		isVersion := strings.HasSuffix(field, "/labels/app.kubernetes.io/version") && label != "" && strings.Contains(image, label)
		isDefault := strings.HasSuffix(field, "/spec/externalTrafficPolicy") && want[field] == "" && got[field] == `"Cluster"`
		return r.unstable[field] || isChecksum || isVersion || isDefault
	})
}

// unexplained returns the fields that are edited ones, or that are in none of the objects which an answer names.
func unexplained(r release, after map[string]any, fields []string, named []v1alpha1.AffectedObject) []string {
	before := find(r.objects, object.IdentityOf(after))
	edited := changedFields(flatten([]map[string]any{before}), flatten([]map[string]any{after}))
	return slices.DeleteFunc(fields, func(field string) bool {
		return !slices.Contains(edited, field) && slices.ContainsFunc(named, func(o v1alpha1.AffectedObject) bool {
			id := object.Referred(o.ObjectReference)
			withoutNamespace := object.Identity{Group: id.Group, Kind: id.Kind, Name: id.Name}
			return strings.HasPrefix(field, id.String()+"/") || strings.HasPrefix(field, withoutNamespace.String()+"/")
		})
	})
}

func changedFields(a, b map[string]string) []string {
	var fields []string
	for field, value := range a {
		if b[field] != value {
			fields = append(fields, field)
		}
	}
	for field := range b {
		if a[field] == "" {
			fields = append(fields, field)
		}
	}
	slices.Sort(fields)
	return fields
}

// flatten returns the scalars of objects by their paths. Elements count by position, except variables, the added flag and
// the added toleration.
func flatten(objects []map[string]any) map[string]string {
	fields := map[string]string{}
	var visit func(path string, value any)
	visit = func(path string, value any) {
		switch value := value.(type) {
		case nil:
		case map[string]any:
			for key, below := range value {
				visit(path+"/"+key, below)
			}
		case []any:
			position := 0
			for _, element := range value {
				switch {
				case strings.HasSuffix(path, "/env"):
					visit(path+"/"+object.NameOf(element), element)
				case strings.Contains(fmt.Sprint(element), addedName) && object.NameOf(element) == "":
					visit(path+"/added", element)
				default:
					visit(fmt.Sprint(path, "/", position), element)
					position++
				}
			}
		default:
			fields[path] += fmt.Sprintf("%#v", value) // a repeated name shows as a longer text
		}
	}
	for _, obj := range objects {
		visit(object.IdentityOf(obj).String(), obj)
	}
	return fields
}
