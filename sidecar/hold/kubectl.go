package hold

import (
	"fmt"
	"strings"

	"github.com/holdfast-gitops/holdfast/internal/status"
)

// Messages about a stopped deploy name these commands, because the person on call may not have the command holdfast.

// kubectl returns the beginning of a command about the trigger, such as "kubectl -n team patch fluxtrigger web".
func (t Trigger) kubectl(verb string) string {
	return fmt.Sprintf("kubectl -n %s %s %s %s", t.Namespace, verb, strings.ToLower(t.Kind), t.Name)
}

// ApplyCommand returns the kubectl command that has the newest commit applied.
func (t Trigger) ApplyCommand() string {
	return status.ApplyCommand(t.Kind, t.Namespace, t.Name)
}

// HandBackCommand returns the kubectl command that ends the hold. A gate still judges that hand-back.
func (t Trigger) HandBackCommand() string { return t.kubectl("delete") }
