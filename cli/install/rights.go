package install

import (
	"fmt"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/holdfast-gitops/holdfast/internal/status"
)

// Scope is a resource in one namespace. An empty Namespace is the whole cluster.
type Scope struct {
	Namespace string `json:"namespace,omitempty"`
	Group     string `json:"group,omitempty"`
	Resource  string `json:"resource"` // may have a subresource, as in gittargets/status
}

// GroupResource returns the resource as kubectl names it, such as deployments.apps.
func (s Scope) GroupResource() string {
	return schema.GroupResource{Group: s.Group, Resource: s.Resource}.String()
}

func (s Scope) String() string {
	if s.Namespace == "" {
		return s.GroupResource()
	}
	return s.GroupResource() + " in " + s.Namespace
}

// Right is one verb on a scope.
type Right struct {
	Scope
	Verb string
	Name string // of the only object; "": all
}

func (r Right) String() string { return r.Verb + " " + r.Scope.String() }

// UserOf returns the username of a ServiceAccount.
func UserOf(namespace, account string) string {
	return "system:serviceaccount:" + namespace + ":" + account
}

// CannotRead returns the problem that gitmirror, which acts as user, may not read some scopes. The remedy grants no more.
func CannotRead(user string, scopes []Scope) *Problem {
	var names, commands []string
	for _, s := range scopes {
		names = append(names, s.String())
		resource := status.ShellWord(s.GroupResource())
		kubectl, role := "kubectl -n "+s.Namespace, "role"
		if s.Namespace == "" {
			kubectl, role = "kubectl", "clusterrole"
		}
		own := ""
		if s.Group == rbacv1.GroupName {
			own = " --field-manager=holdfast-grant" // with kubectl's own, the grant itself would get a file in Git
		}
		commands = append(commands,
			fmt.Sprintf("%s create %s holdfast-reads-%s --verb=get,list,watch --resource=%[3]s", kubectl, role, resource)+own,
			fmt.Sprintf("%s create %sbinding holdfast-reads-%s --%[2]s=holdfast-reads-%[3]s --user=%s", kubectl, role, resource, status.ShellWord(user))+own)
	}
	return Problemf("gitmirror may not read %s", strings.Join(names, ", ")).Mend("an administrator gives it that right", commands...)
}
