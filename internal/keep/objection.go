package keep

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/holdback/secretlike"
)

var (
	// quoted matches the values in a message of validation.
	quoted = regexp.MustCompile(`(?s)"(\\.|[^"\\])*("|$)|'[^']*('|$)`)
	// denier matches the name of what has rejected a write with a text of its own.
	denier = regexp.MustCompile(`admission webhook "[\w.-]+"|ValidatingAdmissionPolicy '[\w.-]+'|exceeded quota: [\w.-]+`)
)

// objectionIn returns what a rejection of the API server is about, or "". Any value may be a secret. So it leaves out what validation
// quotes, and the whole text of a webhook or a policy.
func objectionIn(rejection error) string {
	if name := denier.FindString(rejection.Error()); name != "" {
		return strings.Replace(name, "exceeded quota:", "ResourceQuota", 1)
	}
	answer, hasStatus := errors.AsType[*apierrors.StatusError](rejection)
	if !hasStatus || answer.ErrStatus.Details == nil || len(answer.ErrStatus.Details.Causes) == 0 || answer.ErrStatus.Details.Causes[0].Field == "" {
		return ""
	}
	cause := answer.ErrStatus.Details.Causes[0]
	return fmt.Sprintf("%.150s (%.150s)", secretlike.Mask(cause.Field), secretlike.Mask(quoted.ReplaceAllString(cause.Message, "…")))
}

// Objection returns what the API server's answer was about when the injector ended staying edits of a live object, or "".
func Objection(live *unstructured.Unstructured) string {
	_, objection, _ := strings.Cut(live.GetAnnotations()[v1alpha1.RejectedAnnotation], "\n")
	return fmt.Sprintf("%.303s", objection) // an editor can write the annotation too
}
