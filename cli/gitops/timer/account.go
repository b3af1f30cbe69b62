package timer

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/gate"
)

const (
	// grantLabel marks the ClusterRoleBindings of a source. They cannot have an owner in a namespace.
	grantLabel = "gitops.holdfast.dev/timer"

	approvalsRole = prefix + "approvals"
)

// Account returns the name of the account that Grant was called with, or "".
func Account(ctx context.Context, c client.Reader, s *v1alpha1.GitOpsSource) (string, error) {
	binding := &rbacv1.RoleBinding{ObjectMeta: Meta(s)}
	if err := c.Get(ctx, client.ObjectKeyFromObject(binding), binding); err != nil || len(binding.Subjects) == 0 {
		return "", client.IgnoreNotFound(err)
	}
	return binding.Subjects[0].Name, nil
}

// rules are what a run needs apart from the objects that it applies.
func rules(s *v1alpha1.GitOpsSource) []rbacv1.PolicyRule {
	rule := func(group, resource string, names []string, verbs ...string) rbacv1.PolicyRule {
		return rbacv1.PolicyRule{APIGroups: []string{group}, Resources: []string{resource}, ResourceNames: names, Verbs: verbs}
	}
	source, own := []string{s.Name}, []string{Meta(s).Name}
	all := []rbacv1.PolicyRule{
		rule(v1alpha1.GroupVersion.Group, "gitopssources", source, "get", "patch"),
		rule(v1alpha1.GroupVersion.Group, "gitopssources/status", source, "patch"),
		rule("coordination.k8s.io", "leases", nil, "create"),
		rule("coordination.k8s.io", "leases", own, "get", "update"),
		rule("batch", "cronjobs", own, "get", "patch"),
		rule(rbacv1.GroupName, "rolebindings", own, "get"),
		rule("events.k8s.io", "events", nil, "create"),
	}
	for _, ref := range []*v1alpha1.LocalReference{s.Spec.Source.SecretRef, s.Spec.Source.KnownHostsRef, s.Spec.Source.TrustedKeysRef} {
		if ref != nil {
			all = append(all, rule("", "secrets", []string{ref.Name}, "get"))
		}
	}
	return all
}

// Grant creates the account of a timer if it is missing, and gives it what a run needs, and o.ClusterRole.
func (t Timers) Grant(ctx context.Context, o Options) error {
	s := t.Source
	account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: s.Namespace, Name: o.Account}}
	if err := client.IgnoreAlreadyExists(t.Client.Create(ctx, account)); err != nil {
		return fmt.Errorf("create the account: %w", err)
	}
	subjects := []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: s.Namespace, Name: o.Account}}
	if o.ClusterRole != "" {
		if err := t.Client.Get(ctx, client.ObjectKey{Name: o.ClusterRole}, &rbacv1.ClusterRole{}); err != nil {
			return fmt.Errorf("--cluster-role: %w", err)
		}
		if err := t.revoke(ctx); err != nil {
			return err
		}
		if err := t.bind(ctx, o.ClusterRole, subjects); err != nil {
			return err
		}
	}
	reader := &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: approvalsRole}, Rules: []rbacv1.PolicyRule{{APIGroups: []string{"admissionregistration.k8s.io"},
		Resources: []string{"validatingadmissionpolicies", "validatingadmissionpolicybindings"}, ResourceNames: []string{v1alpha1.ApprovalPolicy}, Verbs: []string{"get"}}}}
	err := client.IgnoreAlreadyExists(t.Client.Create(ctx, reader))
	if err == nil {
		err = t.bind(ctx, approvalsRole, subjects)
	}
	if apierrors.IsForbidden(err) {
		t.Say("warning: approvals count for the timer only if its account may read the policy %s, and you may not grant that", v1alpha1.ApprovalPolicy)
	} else if err != nil {
		return err
	}
	role, binding := &rbacv1.Role{ObjectMeta: Meta(s)}, &rbacv1.RoleBinding{ObjectMeta: Meta(s)}
	if err := t.put(ctx, role, func() { role.Rules = rules(s) }); err != nil {
		return err
	}
	return t.put(ctx, binding, func() {
		binding.Subjects, binding.RoleRef = subjects, rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: role.Name}
	})
}

func (t Timers) grantLabels() map[string]string {
	return map[string]string{grantLabel: gate.Digest(t.Source.Namespace, t.Source.Name)}
}

func (t Timers) bind(ctx context.Context, role string, subjects []rbacv1.Subject) error {
	binding := &rbacv1.ClusterRoleBinding{ObjectMeta: metav1.ObjectMeta{Name: prefix + t.Source.Namespace + ":" + t.Source.Name + ":" + role}}
	return t.put(ctx, binding, func() {
		binding.Labels, binding.Subjects, binding.RoleRef = t.grantLabels(), subjects, rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: role}
	})
}

// revoke deletes the ClusterRoleBindings of the source. A user who may not has created none.
func (t Timers) revoke(ctx context.Context) error {
	if err := t.Client.DeleteAllOf(ctx, &rbacv1.ClusterRoleBinding{}, client.MatchingLabels(t.grantLabels())); err != nil && !apierrors.IsForbidden(err) {
		return fmt.Errorf("delete the ClusterRoleBindings of the timer: %w", err)
	}
	return nil
}

// removeApprovalsRole deletes the ClusterRole that the timers share, once nobody has it.
func (t Timers) removeApprovalsRole(ctx context.Context) error {
	var bindings rbacv1.ClusterRoleBindingList
	err := t.Client.List(ctx, &bindings)
	if err == nil && !slices.ContainsFunc(bindings.Items, func(b rbacv1.ClusterRoleBinding) bool { return b.RoleRef.Name == approvalsRole }) {
		err = t.Client.Delete(ctx, &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: approvalsRole}})
	}
	if client.IgnoreNotFound(err) != nil && !apierrors.IsForbidden(err) {
		return fmt.Errorf("delete the ClusterRole %s: %w", approvalsRole, err)
	}
	return nil
}

// put creates or updates an object as set leaves it.
func (t Timers) put(ctx context.Context, o client.Object, set func()) error {
	owners := o.GetOwnerReferences()
	_, err := controllerutil.CreateOrUpdate(ctx, t.Client, o, func() error {
		o.SetOwnerReferences(owners)
		set()
		return nil
	})
	if err != nil {
		return fmt.Errorf("write %s: %w", o.GetName(), err)
	}
	return nil
}
