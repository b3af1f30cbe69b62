package fact

import (
	"regexp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/json"
)

// ArgoCDWindow is how long before and after a write an Event of argocd-server may be about that write. The server creates the
// Event as soon as the write has returned.
const ArgoCDWindow = 2 * time.Second

// anonymous is the name that argocd-server reports for a user who has not signed in.
const anonymous = "Unknown user"

// reportMessages match what follows the user's name in an Event of argocd-server. They capture the group, kind and name.
var reportMessages = []*regexp.Regexp{
	regexp.MustCompile(`^(?:patched|deleted) resource ([^/]*)/([^/]+) '([^/]+)'$`),
	regexp.MustCompile(`^ran action .+ on resource ([^/]*)/([^/]+)/([^/]+)$`),
}

// ArgoCDRequest is a request of argocd-server: a write of an object, or the creation of the Event that reports a write.
// Replicas exchange and store it with these JSON keys.
type ArgoCDRequest struct {
	// Key is the same each time that gitmirror hears of the request.
	Key Key       `json:"key"`
	At  time.Time `json:"at"`

	// Group and Name are those of the written object. An Event does not have its namespace.
	Group string `json:"group,omitempty"`
	Name  string `json:"name"`

	// Report is nil for a write.
	Report *ArgoCDReport `json:"report,omitempty"`
}

// ArgoCDReport is what an Event of argocd-server says about a write.
type ArgoCDReport struct {
	User        string               `json:"user,omitempty"` // empty if the user has no name that can be an author
	Kind        string               `json:"kind"`
	Application types.NamespacedName `json:"application"`
}

// ReadArgoCDRequest returns the request with which argocd-server has written an object. body is read only for an Event. The
// result is nil if the Event reports no patch, deletion or action. The caller must have checked the user of the request.
func ReadArgoCDRequest(key Key, at time.Time, object Ref, body []byte) *ArgoCDRequest {
	if object.Group != "" || object.Resource != "events" {
		return &ArgoCDRequest{Key: key, At: at, Group: object.Group, Name: object.Name}
	}
	var event corev1.Event
	if json.Unmarshal(body, &event) != nil || event.InvolvedObject.Kind != "Application" {
		return nil
	}
	user := event.Annotations["user"]
	action := strings.TrimPrefix(event.Message, user+" ")
	if user == anonymous || len(user) > maxUsername {
		user = ""
	}
	application := types.NamespacedName{Namespace: event.InvolvedObject.Namespace, Name: event.InvolvedObject.Name}
	for _, message := range reportMessages {
		if parts := message.FindStringSubmatch(action); parts != nil {
			report := &ArgoCDReport{User: user, Kind: parts[2], Application: application}
			return &ArgoCDRequest{Key: key, At: at, Group: parts[1], Name: parts[3], Report: report}
		}
	}
	return nil
}

// ArgoCDWrite is a write of argocd-server that has changed an object.
type ArgoCDWrite struct {
	Group, Kind, Name string
	Application       types.NamespacedName // that has the object; empty if it is not known
	At                time.Time            // when the API server got the request
}

// IsNear reports whether a request is about an object of the write's group and name, and within ArgoCDWindow of the write.
func (w ArgoCDWrite) IsNear(r ArgoCDRequest) bool {
	return r.Group == w.Group && r.Name == w.Name && r.At.Sub(w.At).Abs() <= ArgoCDWindow
}

// User returns the user of Argo CD who has asked for the write, or "" in doubt. near are the requests for which IsNear is true,
// oldest first. Only time ties an Event to a write, so three things must hold:
//
//   - All Events about the kind and name have one user.
//   - One of them follows the write, and is about the Application of the object.
//   - At that time or later, there have been as many Events as writes. Example: alice's Event is lost, and bob edits the same
//     object a second later. There are two writes and one Event, so bob is not named for her write.
func (w ArgoCDWrite) User(near []ArgoCDRequest) string {
	users, counted := map[string]bool{}, map[Key]bool{}
	unreported, candidate, proven := 0, "", ""
	for _, r := range near {
		switch {
		case counted[r.Key]:
		case r.Report == nil:
			unreported++
		case unreported > 0:
			unreported--
		}
		counted[r.Key] = true
		if r.Report != nil && r.Report.Kind == w.Kind {
			users[r.Report.User] = true
			if !r.At.Before(w.At) && (w.Application.Name == "" || w.Application == r.Report.Application) {
				candidate = r.Report.User
			}
		}
		if unreported == 0 {
			proven = candidate
		}
	}
	if len(users) != 1 {
		return ""
	}
	return proven
}
