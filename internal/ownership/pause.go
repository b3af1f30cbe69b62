package ownership

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// Note returns what a holder has told people about o. It is empty if no holder applied the annotation.
func Note(o metav1.Object) string { return annotation(o, v1alpha1.NoteAnnotation) }

// Pausable reports whether a holder has applied the annotation with which `flux suspend` pauses o.
func Pausable(o metav1.Object) bool { return annotation(o, v1alpha1.OnSuspendAnnotation) != "" }
