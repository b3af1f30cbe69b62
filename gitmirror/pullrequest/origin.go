package pullrequest

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/types"
)

const defaultPrefix = "holdfast/"

// Origin is what never changes for a Tracker.
type Origin struct {
	Target       types.NamespacedName
	UID          types.UID // of the GitTarget; clusters that share a repository often have GitTargets of one name
	Base, Folder string

	// Before is from the GitTarget's status. It tells of a branch that was deleted before the start.
	Before State
}

// branch returns the name of a review branch. They are numbered from 1.
func (o Origin) branch(prefix string, number int) string {
	return cmp.Or(prefix, defaultPrefix) + o.stem() + strconv.Itoa(number)
}

func (o Origin) stem() string {
	return fmt.Sprintf("%s/%.100s-%.8s/", o.Target.Namespace, o.Target.Name, o.UID)
}

// number returns the number of a review branch, or 0 for another branch. Any prefix counts, because the setting can change.
func (o Origin) number(branch string) int {
	prefix, digits, _ := strings.Cut(branch, o.stem())
	number, err := strconv.Atoi(digits)
	if err != nil || number < 0 || o.branch(prefix, number) != branch {
		return 0
	}
	return number
}
