package command

import (
	"bytes"
	"strings"
	"testing"
)

func TestInject(t *testing.T) {
	const (
		workload = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: k}, spec: {template: {metadata: {labels: {app: kustomize-controller}}, spec: {containers: [{name: manager}]}}}}"
		other    = "kind: Service # stays\n"
	)
	for name, row := range map[string]struct {
		input, args, prints string
		code                int
	}{
		"a patch":             {other + "---\n" + workload, "", `"path": "/spec/template/spec/initContainers"`, 0},
		"a List":              {"{kind: List, items: [" + workload + "]}", "", `"/items/0/spec/template/spec/initContainers"`, 0},
		"the objects":         {workload, "-o yaml --image other:1", "image: other:1", 0},
		"other objects":       {"\ufeff# empty\r\n---\r\n" + other + "---\n" + workload, "-o yaml", other + "---\n", 0},
		"no controller":       {other, "", "0 pods get a holder", 1},
		"an unknown account":  {strings.Replace(workload, "containers", "serviceAccountName: x, containers", 1), "-n flux", `"flux/k": it runs as ServiceAccount x`, 1},
		"no YAML":             {"{", "", "yaml", 1},
		"an unknown --output": {workload, "-o xml", "patch or yaml", 2},
	} {
		var out bytes.Buffer
		code := Run(t.Context(), strings.Fields("inject -f - "+row.args), strings.NewReader(row.input), &out, &out)
		if code != row.code || !strings.Contains(out.String(), row.prints) {
			t.Errorf("%s: exit code %d\n%s", name, code, &out)
		}
	}
}
