package install

import (
	"context"
	"errors"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/cli/dryrun"
	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/helm/releases"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// conflict is a field of the chart to which another field manager has given another value, for example by kubectl set resources.
// It does not have that value, which may be a secret.
type conflict struct {
	object  object.Identity
	field   string
	manager string
}

// conflictsOf asks the API server, with a dry run of Helm's apply for each object.
func (c *Cluster) conflictsOf(ctx context.Context, objects []*unstructured.Unstructured) (found []conflict, _ error) {
	for _, o := range objects {
		id := object.IdentityOf(o.Object)
		err := c.client.Apply(ctx, client.ApplyConfigurationFromUnstructured(o.DeepCopy()), client.FieldOwner(releases.FieldManager), client.DryRunAll)
		switch {
		case apierrors.IsConflict(err):
			found = append(found, conflictsIn(err, id)...)
		case access.Gone(err), dryrun.IsDenied(err), apierrors.IsInternalError(err):
			// The release may bring what this object needs. For example, a field that the installed CRD lacks is an internal error.
			// Otherwise Helm gets the same answer, and reports it.
		case err != nil:
			return nil, fmt.Errorf("look for changed fields of %s: %w", id, err)
		}
	}
	return found, nil
}

// conflictsIn reads the API server's answer. It leaves out Helm's own client-side writes, which count as another field manager.
func conflictsIn(err error, id object.Identity) (found []conflict) {
	var answer *apierrors.StatusError
	if !errors.As(err, &answer) || answer.ErrStatus.Details == nil {
		return nil
	}
	for _, cause := range answer.ErrStatus.Details.Causes {
		_, quoted, _ := strings.Cut(cause.Message, `"`) // conflict with "kubectl-set" using apps/v1
		manager, _, _ := strings.Cut(quoted, `"`)
		if cause.Type == metav1.CauseTypeFieldManagerConflict && manager != releases.FieldManager {
			found = append(found, conflict{object: id, field: cause.Field, manager: manager})
		}
	}
	return found
}

// conflictLines returns the part of a plan that names the conflicts, or nil.
func conflictLines(conflicts []conflict) []string {
	if len(conflicts) == 0 {
		return nil
	}
	lines := []string{"These fields were changed outside Helm. The upgrade gives them the chart's values, and a rollback does not restore them:"}
	for _, c := range conflicts {
		lines = append(lines, fmt.Sprintf("  %s: %s (%s)", c.object, c.field, c.manager))
	}
	return append(lines, "To keep such a change, answer no, and give its value with --set.")
}
