package inject

import (
	"fmt"
	"testing"
)

func TestAnnotationsSetImageAndResourcesUnlessThePodCouldNotRun(t *testing.T) {
	policy := DefaultPolicy()
	policy.Image = "own"
	for _, row := range []struct{ key, value, want string }{
		{"image", "other:1", "other:1 10m-1 64Mi-768Mi"},
		{"cpu-request", "20m", "own 20m-1 64Mi-768Mi"},
		{"cpu-limit", "2", "own 10m-2 64Mi-768Mi"},
		{"memory-request", "32Mi", "own 10m-1 32Mi-768Mi"},
		{"memory-limit", "1Gi", "own 10m-1 64Mi-1Gi"},
		{"image", "", ""}, {"cpu-limit", "much", ""}, {"cpu-request", "-1", ""}, {"memory-request", "1Gi", ""}, {"memory-limit", "512m", ""},
	} {
		pod := standard()
		pod.Annotations = map[string]string{"holdfast.dev/holder-" + row.key: row.value}
		if _, warnings := policy.annotated(pod.Annotations); row.want == "" && len(warnings) == 1 {
			row.want = "own 10m-1 64Mi-768Mi"
		}
		_, holder := patched(t, pod, policy)
		r := holder.Resources
		if got := fmt.Sprintf("%s %s-%s %s-%s", holder.Image, r.Requests.Cpu(), r.Limits.Cpu(), r.Requests.Memory(), r.Limits.Memory()); got != row.want {
			t.Errorf("%s=%s: %s, want %q", row.key, row.value, got, row.want)
		}
	}
}
