package capture

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/object/writers"
)

// byInstall reports whether c is only a restart by holdfast install. For a removal, obj is the state before it. The command's
// label needs no rule, because a sanitized object lacks it.
func byInstall(c object.Change, obj *unstructured.Unstructured) bool {
	value := c.Value
	if c.Remove {
		value = c.Old
	}
	isOnlyKey := slices.Equal(c.Path, podAnnotations) && len(object.MapOf(value)) == 1
	isRestart := isOnlyKey || slices.Equal(c.Path, RestartField)
	return isRestart && setBy(writers.Install, obj, RestartField)
}
