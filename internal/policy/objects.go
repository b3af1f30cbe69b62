package policy

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/app"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/object/managed"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
	"github.com/holdfast-gitops/holdfast/internal/text"
)

// ManagedByLabel is the label that says whether holdfast adopt or a policy keeps an object.
const ManagedByLabel = "app.kubernetes.io/managed-by"

// Manager is the field manager of holdfast adopt, and the label managed-by of the objects that it creates. It changes no others.
const Manager = "holdfast-adopt"

// AllNamespaces is the sourceNamespace of a WatchRule for cluster-scoped objects.
const AllNamespaces = "*"

// Marked returns the metadata of an object that holdfast adopt creates.
func Marked(namespace, name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: namespace, Name: name, Labels: map[string]string{ManagedByLabel: Manager}}
}

// Adopted reports whether holdfast adopt has created an object.
func Adopted(o metav1.Object) bool { return o.GetLabels()[ManagedByLabel] == Manager }

// TargetName returns the name of the GitTarget. It differs from that of the trigger after a policy has followed a move.
func (a *Adoption) TargetName() string { return cmp.Or(a.Followed.name, a.Name) }

func (a *Adoption) triggerRef() v1alpha1.ApplyTriggerReference {
	return v1alpha1.ApplyTriggerReference{Kind: v1alpha1.KindOf(a.Trigger()), Name: a.Name}
}

// Trigger returns the FluxTrigger or the ArgoCDTrigger of an adoption, as a new object.
func (a *Adoption) Trigger() v1alpha1.Trigger {
	ref := a.App.NamespacedReference
	var t v1alpha1.Trigger
	if a.App.Kind == app.Application {
		t = &v1alpha1.ArgoCDTrigger{ObjectMeta: Marked(a.Namespace, a.Name),
			Spec: v1alpha1.ArgoCDTriggerSpec{ApplicationRef: ref, ParentRef: a.Parent}}
	} else {
		t = &v1alpha1.FluxTrigger{ObjectMeta: Marked(a.Namespace, a.Name),
			Spec: v1alpha1.FluxTriggerSpec{KustomizationRef: ref}}
	}
	*holdOf(t) = a.Hold
	a.extendTrigger(t)
	return t
}

// extendTrigger gives a new or an existing trigger the choices of the adoption that may change later.
func (a *Adoption) extendTrigger(t v1alpha1.Trigger) {
	if a.SelfManaged != "" {
		*selfManagedOf(t) = v1alpha1.SelfManagedAllow
	}
	if a.OldTrigger != nil && a.Hold != *holdOf(a.OldTrigger) {
		*holdOf(t) = a.Hold
	}
	setOnTrigger(t, a.input.Spec)
}

// setOnTrigger has one line for each setting of a spec that goes to the triggers. If the spec lacks a setting, the trigger keeps its value.
func setOnTrigger(t v1alpha1.Trigger, spec v1alpha1.HoldPolicySpec) {
	t.Common().DriftCorrection = cmp.Or(spec.DriftCorrection, t.Common().DriftCorrection)
	if ofFlux, ok := t.(*v1alpha1.FluxTrigger); ok {
		ofFlux.Spec.OnPush = cmp.Or(spec.OnPush, chosenOnPush(ofFlux))
	}
}

// chosenOnPush returns spec.onPush of a trigger, unless it is a stored default that lets a required check wait: a RunIfTouched that
// only Holdfast has written, while an Alert sets the app's commit status.
func chosenOnPush(t *v1alpha1.FluxTrigger) v1alpha1.OnPush {
	owners := managed.Owners(t, "spec", "onPush")
	isOther := func(e metav1.ManagedFieldsEntry) bool { return e.Manager != Manager && e.Manager != PolicyManager }
	isOwn := len(owners) > 0 && !slices.ContainsFunc(owners, isOther)
	setsCommitStatus := t.Status.Source != nil && t.Status.Source.CommitStatusAlert != ""
	if isOwn && setsCommitStatus && t.Spec.OnPush == v1alpha1.OnPushRunIfTouched {
		return ""
	}
	return t.Spec.OnPush
}

// setOnTarget gives a new or an existing GitTarget the settings of a spec. last is what a policy has set before, and only that is
// removed.
func (a *Adoption) setOnTarget(t *v1alpha1.GitTarget, spec v1alpha1.HoldPolicySpec, last plannedSettings) {
	mergeTargetSettings(&t.Spec, last.TargetSettings, a.TargetSettings)
	if spec.ExistingChanges != last.ExistingChanges {
		t.Spec.ExistingChanges = spec.ExistingChanges
	}
	t.Spec.Helm.Pull = mergePull(t.Spec.Helm.Pull, last.ChartRepositories, a.chartRepositoriesOf(spec))
	if editors := t.Spec.Editors; editors != nil {
		accounts := slices.Concat(spec.Editors.ServiceAccounts, a.App.Servers)
		editors.ServiceAccounts = mergeNames(editors.ServiceAccounts, last.Editors.ServiceAccounts, accounts)
		editors.ExcludedUsers = mergeNames(editors.ExcludedUsers, last.Editors.ExcludedUsers, spec.Editors.ExcludedUsers)
	}
}

// bareTarget returns the GitTarget of an adoption without the settings of setOnTarget.
func (a *Adoption) bareTarget() *v1alpha1.GitTarget {
	editors := slices.Sorted(slices.Values(a.App.Servers))
	target := &v1alpha1.GitTarget{ObjectMeta: Marked(a.Namespace, a.TargetName()), Spec: v1alpha1.GitTargetSpec{
		GitProviderRef: v1alpha1.LocalReference{Name: a.Provider.Name}, Branch: a.Branch, Path: a.Folder, PullRequest: a.PullRequest.DeepCopy(),
		ApplyTriggerRef: new(a.triggerRef()), Editors: &v1alpha1.Editors{ServiceAccounts: slices.Compact(editors)},
		AllowedCommitRequests: a.admitSaves(), Secrets: a.Secrets.DeepCopy(),
	}}
	target.Spec.KubeProviderRef.Name = a.Cluster
	if a.Watch {
		target.Spec.Mode = v1alpha1.GitTargetWatch
		target.Spec.ApplierRef = &v1alpha1.WatchedApplier{Kind: a.App.Kind, NamespacedReference: a.App.NamespacedReference, ParentRef: a.Parent}
		target.Spec.ApplyTriggerRef = nil
	}
	a.noteExceptions(target)
	return target
}

// Gate returns the GitOpsSource that an adoption gets if the spec has gate: true.
func (a *Adoption) Gate() *v1alpha1.GitOpsSource {
	return &v1alpha1.GitOpsSource{ObjectMeta: Marked(a.Namespace, a.Name), Spec: v1alpha1.GitOpsSourceSpec{ApplyTriggerRef: new(a.triggerRef())}}
}

// RuleName returns the name of the WatchRule by which a GitTarget of a policy mirrors a namespace, or cluster-scoped objects.
func RuleName(target, namespace string) string {
	return target + "." + cmp.Or(namespace, "cluster-scoped")
}

// WatchRules returns one WatchRule for each namespace.
func (a *Adoption) WatchRules() (all []*v1alpha1.WatchRule) {
	mirrored := slices.Concat(a.Mirrored, a.Followed.inherited)
	slices.SortFunc(mirrored, compareScopes)
	for i, m := range mirrored {
		if i == 0 || m.Namespace != mirrored[i-1].Namespace {
			all = append(all, &v1alpha1.WatchRule{
				ObjectMeta: Marked(a.Namespace, RuleName(a.TargetName(), m.Namespace)),
				Spec:       v1alpha1.WatchRuleSpec{GitTargetRef: v1alpha1.LocalReference{Name: a.TargetName()}, SourceNamespace: cmp.Or(m.Namespace, AllNamespaces)},
			})
		}
		rule := all[len(all)-1]
		rule.Spec.Rules = withResource(rule.Spec.Rules, m.Scope)
	}
	return all
}

// withResource returns rules that name the resource of s too.
func withResource(rules []v1alpha1.ResourceRule, s remedy.Scope) []v1alpha1.ResourceRule {
	switch i := slices.IndexFunc(rules, func(r v1alpha1.ResourceRule) bool { return slices.Equal(r.APIGroups, []string{s.Group}) }); {
	case binding.NamesResource(rules, s.Group, s.Resource):
	case i < 0:
		rules = append(rules, v1alpha1.ResourceRule{APIGroups: []string{s.Group}, Resources: []string{s.Resource}})
	default:
		rules[i].Resources = append(rules[i].Resources, s.Resource)
	}
	return rules
}

// EmptyLike returns an empty object of the same kind.
func EmptyLike[T metav1.Object](o T) T { return reflect.New(reflect.TypeOf(o).Elem()).Interface().(T) }

// KindOf returns the kind of a typed object.
func KindOf(o metav1.Object) string { return reflect.TypeOf(o).Elem().Name() }

// Describe names an object for a message, as "GitTarget shop/web".
func Describe(o metav1.Object) string { return KindOf(o) + " " + o.GetNamespace() + "/" + o.GetName() }

// EditorsRolePrefix begins the names of the Role and the RoleBinding for the editors of an app.
const EditorsRolePrefix = "holdfast-editors."

// EditorsRoleName returns the name of the Role and the RoleBinding for the editors.
func (a *Adoption) EditorsRoleName() string { return EditorsRolePrefix + a.Name }

// EditorsRole returns the Role that may get the GitTarget, the trigger and the WatchRules of an adoption, and nothing else.
func (a *Adoption) EditorsRole() *rbacv1.Role {
	getting := func(names []string, resources ...string) rbacv1.PolicyRule {
		return rbacv1.PolicyRule{APIGroups: []string{v1alpha1.GroupVersion.Group}, Resources: resources, ResourceNames: names, Verbs: []string{"get"}}
	}
	var rules []string
	for _, rule := range a.WatchRules() {
		rules = append(rules, rule.Name)
	}
	triggers := strings.ToLower(a.triggerRef().Kind) + "s"
	role := &rbacv1.Role{ObjectMeta: Marked(a.Namespace, a.EditorsRoleName())}
	if a.TargetName() == a.Name {
		role.Rules = append(role.Rules, getting([]string{a.Name}, readingTarget.Resource, triggers))
	} else {
		role.Rules = append(role.Rules, getting([]string{a.TargetName()}, readingTarget.Resource), getting([]string{a.Name}, triggers))
	}
	if len(rules) > 0 { // a rule without names would cover all WatchRules
		role.Rules = append(role.Rules, getting(rules, "watchrules"))
	}
	return role
}

// bindEditors returns the RoleBinding that gives the Role of EditorsRole to these editors.
func (a *Adoption) bindEditors(editors []rbacv1.Subject) *rbacv1.RoleBinding {
	return &rbacv1.RoleBinding{
		ObjectMeta: Marked(a.Namespace, a.EditorsRoleName()),
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: a.EditorsRoleName()},
		Subjects:   editors,
	}
}

// commandFor returns the shell command that creates an object.
func commandFor(o metav1.Object) (string, error) {
	document, err := ManifestOf(o)
	if err != nil {
		return "", err
	}
	line, err := yaml.YAMLToJSON(document)
	return "printf %s " + text.ShellWord(string(line)) + " | kubectl create -f -", err
}

// ManifestOf returns the name and the content of an object. It lacks the label of holdfast adopt, because Git is its source.
func ManifestOf(o metav1.Object) ([]byte, error) {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(o)
	if err != nil {
		return nil, err
	}
	delete(content, "metadata")
	delete(content, "status")
	manifest := unstructured.Unstructured{Object: content}
	manifest.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(KindOf(o)))
	manifest.SetNamespace(o.GetNamespace())
	manifest.SetName(o.GetName())
	return yaml.Marshal(manifest.Object)
}
