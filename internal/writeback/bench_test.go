package writeback

import (
	"fmt"
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/internal/kustomize"
)

func BenchmarkPlanInABuiltFolder(b *testing.B) {
	for _, n := range []int{100, 1000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			f := &folder{files: map[string]string{"apps/web.yaml": web}}
			list := "images: [{name: web, newTag: '2'}]\nresources:\n- web.yaml\n"
			for i := range n - 1 {
				name := fmt.Sprintf("app-%d", i)
				f.files["apps/"+name+".yaml"] = strings.ReplaceAll(web, "web", name)
				list += "- " + name + ".yaml\n"
			}
			f.files["apps/kustomization.yaml"] = list
			ix := NewIndex(10_000, kustomize.Build)
			for b.Loop() {
				if got, err := ix.Plan("apps", Reading{}, f, nil, []Intent{scaleTo(b, 3)}); err != nil || len(got.Written) != 1 {
					b.Fatal(got, err)
				}
			}
		})
	}
}
