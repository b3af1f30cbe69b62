package object

import (
	"fmt"
	"strings"
)

// Identity names one Kubernetes object. Documents are matched by everything but Version, since one object can be
// written in several versions of its group.
type Identity struct {
	Group     string // empty: the core group
	Version   string
	Kind      string
	Namespace string // empty: cluster-scoped, or left to the applier in a document
	Name      string
}

// String returns the identity as people read it, without its version: "apps/Deployment team-a/web".
func (id Identity) String() string {
	kind, name := id.Kind, id.Name
	if id.Group != "" {
		kind = id.Group + "/" + kind
	}
	if id.Namespace != "" {
		name = id.Namespace + "/" + name
	}
	return fmt.Sprintf("%s %s", kind, name)
}

// Unversioned returns id without its version, the key documents are matched by.
func (id Identity) Unversioned() Identity {
	id.Version = ""
	return id
}

// IdentityOf returns the identity of an object, without its version.
func IdentityOf(o map[string]any) Identity {
	meta := MapOf(o["metadata"])
	id := Identity{}
	id.Kind, _ = o["kind"].(string)
	id.Name, _ = meta["name"].(string)
	id.Namespace, _ = meta["namespace"].(string)
	apiVersion, _ := o["apiVersion"].(string)
	if group, _, ok := strings.Cut(apiVersion, "/"); ok {
		id.Group = group
	}
	return id
}
