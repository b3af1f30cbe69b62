package cluster

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// grantAccess creates the namespaces of the controllers, and the roles of the users.
func (w *World) grantAccess(ctx context.Context) error {
	if err := w.Apply(ctx, accessYAML); err != nil {
		return err
	}
	for user, file := range map[string]string{HolderUser: "holder.yaml", GitmirrorUser: "gitmirror.yaml"} {
		if err := w.grantProduct(ctx, user, file); err != nil {
			return fmt.Errorf("give %s its access: %w", user, err)
		}
	}
	if w.options.WithoutControllerManager {
		if err := w.aggregateRoles(ctx); err != nil {
			return fmt.Errorf("fill the roles view, edit and admin: %w", err)
		}
	}
	return w.CreateNamespace(ctx, "team-a")
}

// aggregateRoles gives the standard roles their rules, once. They are empty until kube-controller-manager does that.
func (w *World) aggregateRoles(ctx context.Context) error {
	for _, name := range []string{"view", "edit", "admin"} { // each is a part of the next
		var role rbacv1.ClusterRole
		var parts rbacv1.ClusterRoleList
		if err := errors.Join(w.client.Get(ctx, client.ObjectKey{Name: name}, &role),
			w.client.List(ctx, &parts, client.MatchingLabels{"rbac.authorization.k8s.io/aggregate-to-" + name: "true"})); err != nil {
			return err
		}
		for _, part := range parts.Items {
			role.Rules = append(role.Rules, part.Rules...)
		}
		if err := w.client.Update(ctx, &role); err != nil {
			return err
		}
	}
	return nil
}

// grantProduct gives a program of Holdfast the roles of its chart. A missing right thus fails in the tests first.
func (w *World) grantProduct(ctx context.Context, user, file string) error {
	content, err := os.ReadFile(filepath.Join(w.root, "charts", "holdfast", "files", "rbac", file))
	if errors.Is(err, fs.ErrNotExist) {
		return w.bind(ctx, "", "cluster-admin", "ClusterRole", user)
	}
	if err != nil {
		return err
	}
	return w.grantRoles(ctx, user, content)
}

// grantRoles applies the roles in content, and binds them to user.
func (w *World) grantRoles(ctx context.Context, user string, content []byte) error {
	roles, err := decode(content)
	if err != nil {
		return fmt.Errorf("read the roles of %s: %w", user, err)
	}
	for _, r := range roles {
		if err := w.apply(ctx, []*unstructured.Unstructured{r}); err != nil {
			return err
		}
		if err := w.bind(ctx, r.GetNamespace(), r.GetName(), r.GetKind(), user); err != nil {
			return err
		}
	}
	return nil
}

// CreateNamespace makes a namespace of a team: alice and bob are admin there, the deployer may edit.
func (w *World) CreateNamespace(ctx context.Context, name string) error {
	o := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": name}}}
	if err := w.apply(ctx, []*unstructured.Unstructured{o}); err != nil {
		return err
	}
	for user, role := range map[string]string{Alice: "admin", Bob: "admin", Deployer: "edit"} {
		if err := w.bind(ctx, name, role, "ClusterRole", user); err != nil {
			return err
		}
	}
	return nil
}

// bind gives user a role in a namespace, or in the whole cluster if namespace is empty.
func (w *World) bind(ctx context.Context, namespace, role, kind, user string) error {
	meta := metav1.ObjectMeta{Namespace: namespace, Name: bindingName(role, user)}
	ref := rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: kind, Name: role}
	subjects := []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: user}}
	var binding client.Object = &rbacv1.RoleBinding{ObjectMeta: meta, RoleRef: ref, Subjects: subjects}
	if namespace == "" {
		binding = &rbacv1.ClusterRoleBinding{ObjectMeta: meta, RoleRef: ref, Subjects: subjects}
	}
	if err := client.IgnoreAlreadyExists(w.client.Create(ctx, binding)); err != nil {
		return fmt.Errorf("bind %s to %s: %w", role, user, err)
	}
	return nil
}

// bindingName returns the name of the binding that gives a user a role.
func bindingName(role, user string) string {
	return strings.NewReplacer(":", ".", "@", ".").Replace(role + "." + user)
}
