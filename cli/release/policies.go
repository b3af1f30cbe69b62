package release

import (
	"context"
	"fmt"
	"io"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/access"
)

// DeletePolicies deletes all HoldPolicies before an uninstall. Otherwise gitmirror would create each trigger again that is handed
// back. The triggers stay, so that the caller can hand them back and follow that.
func (r *Releaser) DeletePolicies(ctx context.Context, out io.Writer) error {
	var policies v1alpha1.HoldPolicyList
	if err := r.client.List(ctx, &policies); err != nil && !access.Gone(err) {
		return access.Advise("list", "holdpolicies", "", err)
	}
	for _, p := range policies.Items {
		if err := client.IgnoreNotFound(r.client.Delete(ctx, &p, client.PropagationPolicy(metav1.DeletePropagationOrphan))); err != nil {
			return access.Advise("delete", "holdpolicies", p.Namespace, err)
		}
		fmt.Fprintf(out, "HoldPolicy %s/%s is deleted\n", p.Namespace, p.Name)
	}
	return nil
}
