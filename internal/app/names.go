package app

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
)

// Home returns the namespace of the applier's trigger and GitTarget, unless the user names another.
func (a Applier) Home() string { return cmp.Or(a.PolicyHome, a.Namespace) }

// ObjectName returns the name for those objects: web, or shop.web for an app of another namespace. No namespace has a dot.
func (a Applier) ObjectName() string {
	if a.Home() == a.Namespace {
		return a.Name
	}
	name := a.Namespace + "." + a.Name
	if len(name) <= validation.LabelValueMaxLength {
		return name
	}
	hash := sha256.Sum256([]byte(name))
	return fmt.Sprintf("%s-%x", strings.TrimRight(name[:46], ".-"), hash[:8])
}

// AcceptName returns the entry for the applier in spec.accept. A tenant's app must not inherit what was accepted for its namesake.
func (a Applier) AcceptName() string {
	if a.Home() == a.Namespace {
		return a.Name
	}
	return a.Namespace + "/" + a.Name
}

// DefaultProject is the project of Argo CD that belongs to no team.
const DefaultProject = "default"

// ProjectName returns the AppProject of an Application.
func (a Applier) ProjectName() string { return cmp.Or(a.Project, DefaultProject) }

// ProjectOfFolder returns the project that owns the folder of an Application. A child writes into the folder of its parent. If the
// child's project got that folder, each other Application of that project could write there too.
func (a Applier) ProjectOfFolder() string {
	if a.Layout.Parent != nil {
		return cmp.Or(a.parentProject, DefaultProject)
	}
	return a.ProjectName()
}
