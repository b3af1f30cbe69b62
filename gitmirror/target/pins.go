package target

import (
	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// ImagePinned returns the Notice for an image that a live edit has set in a file, and that hides the image of another chart.
func ImagePinned(v writeback.AddedValue, chart, file string) Notice {
	return notice(v.Object, v1alpha1.ReasonChangeHidden,
		"the chart of %s has changed from %s to %s without effect on an image, because a live edit has set values.%s in %s. "+
			"To follow the chart again, remove that value", v.Object, v.Chart, chart, v.Name, file)
}
