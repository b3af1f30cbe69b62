package v1alpha1

import (
	"slices"
	"testing"
)

func TestAStatusListsItsFiles(t *testing.T) {
	web := ObjectFile{Object: ObjectReference{Group: "apps", Kind: "Deployment", Namespace: "shop", Name: "web"}, File: "prod/web.yaml"}
	role := ObjectFile{Object: ObjectReference{Group: "rbac.authorization.k8s.io", Kind: "ClusterRole", Name: `a,"b"`}, File: " ein\nfach ü.yaml"}
	for _, row := range []struct {
		name  string
		trail EditTrail
		want  []ObjectFile
	}{
		{"none", EditTrail{FileTable: NewFileTable()}, nil},
		{"the documented line", EditTrail{FileTable: "apps,Deployment,shop,web,prod/web.yaml\n"}, []ObjectFile{web}},
		{"names with commas, quotes and line breaks", EditTrail{FileTable: NewFileTable(role, web)}, []ObjectFile{role, web}},
		{"a stored list", EditTrail{Files: []ObjectFile{web}}, []ObjectFile{web}},
		{"the table wins over a stored list", EditTrail{FileTable: NewFileTable(role), Files: []ObjectFile{web}}, []ObjectFile{role}},
		{"a table with a short line", EditTrail{FileTable: "apps,Deployment\n"}, nil},
	} {
		if got := row.trail.ObjectFiles(); !slices.Equal(got, row.want) {
			t.Errorf("%s: got %v, want %v", row.name, got, row.want)
		}
	}
}
