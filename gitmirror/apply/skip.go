package apply

import "github.com/holdfast-gitops/holdfast/api/v1alpha1"

// OnlySkips reports whether a new request only says that the tip has the files of the applied commit. The list of skips in the
// GitProvider can then stand for it. The request may be nil.
//
// An app whose edits are in the commits gets its own request, and so does an app for which a run is due. A push that reverts an edit
// also leaves the same files, but it needs a run.
func OnlySkips(s Seen, request *v1alpha1.ApplyRequest) bool {
	if request == nil || !request.NoRun || s.Due != "" || s.Protection != nil {
		return false
	}
	return s.SameAs != "" && request.EditedSince == s.SameAs
}
