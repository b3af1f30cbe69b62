package adopt

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/app"
	"github.com/holdfast-gitops/holdfast/internal/app/leftout"
	"github.com/holdfast-gitops/holdfast/internal/policy"
	"github.com/holdfast-gitops/holdfast/internal/policy/survey"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

// Draft is a HoldPolicy that holdfast adopt would write.
type Draft struct {
	*policy.Policy
	Old       *v1alpha1.HoldPolicy // nil if the policy is new
	Secrets   []*corev1.Secret     // to create or replace
	Adoptions []*policy.Adoption

	AddedFolders []v1alpha1.PolicyProject // by --add-folders or --add-namespaces
	Narrowings   []Narrowing

	group    group
	isShared bool             // the policy has apps that the user has not selected, or may get some
	unread   *policy.Adoption // stands for a repository of --url that no app reads yet; may be nil
}

// Draft returns the policies for the appliers, in the namespaces in which gitmirror may serve one,
// and what would become of each applier. It changes nothing.
func (r Adopter) Draft(ctx context.Context, appliers []app.Applier, selector labels.Selector) (drafts []*Draft, all []*policy.Adoption, _ error) {
	barred, err := r.barredNamespaces(ctx, appliers)
	if err != nil {
		return nil, nil, err
	}
	cluster, err := r.ReadSnapshot(ctx, appliers)
	if err != nil {
		return nil, nil, err
	}
	appliers, held := r.splitHeld(appliers, barred, cluster)
	all = slices.Clone(held)
	appliers, beyond := r.assignHomes(appliers, barred, cluster)
	groups, err := r.groupAppliers(ctx, r.findAnonymous(ctx, appliers), cluster)
	if err != nil {
		return nil, nil, err
	}
	drafts, credited, err := r.creditAppliers(ctx, groups, selector, cluster)
	if err != nil {
		return nil, nil, err
	}
	if err := r.creditUnread(drafts, credited, beyond); err != nil {
		return nil, nil, err
	}
	for _, d := range drafts {
		own := slices.DeleteFunc(slices.Clone(credited), func(a *policy.Adoption) bool { return !d.group.has(a.App) })
		if d.unread != nil {
			own = append(own, d.unread)
		}
		if err := r.completeDraft(ctx, d, own, appliers, cluster); err != nil {
			return nil, nil, err
		}
		for _, a := range d.Adoptions {
			if !slices.ContainsFunc(held, func(other *policy.Adoption) bool { return other.Applier == a.Applier }) {
				all = append(all, a)
			}
		}
	}
	noteUnconnected(beyond, drafts)
	all = append(all, r.skipUntaken(ctx, beyond, all, selector)...)
	return neededDrafts(drafts, cluster), all, nil
}

// barredNamespaces reports for the namespaces of the appliers and of their platforms whether gitmirror may serve no policy there. If
// the user may not ask that, the status of the policy says it.
func (r Adopter) barredNamespaces(ctx context.Context, appliers []app.Applier) (map[string]bool, error) {
	user, err := survey.GitmirrorUser(ctx, r.Client)
	var needed, lacking []remedy.Right
	for _, a := range appliers {
		needed = append(needed, survey.RightsOfPolicy(a.Namespace)...)
		needed = append(needed, survey.RightsOfPolicy(a.PlatformNamespace())...)
	}
	if user != "" {
		lacking, err = access.Lacking(ctx, r.Client, user, needed)
	}
	if err != nil && !apierrors.IsForbidden(err) {
		return nil, err
	}
	barred := map[string]bool{}
	for _, a := range appliers {
		for _, namespace := range []string{a.Namespace, a.PlatformNamespace()} {
			barred[namespace] = sets.New(survey.RightsOfPolicy(namespace)...).HasAny(lacking...)
		}
	}
	return barred, nil
}

// skipUntaken returns those of the adoptions that no draft has taken. All with the same code get the same remedy.
func (r Adopter) skipUntaken(ctx context.Context, beyond, taken []*policy.Adoption, selector labels.Selector) (skipped []*policy.Adoption) {
	var lackingRights []string
	for _, a := range beyond {
		if slices.ContainsFunc(taken, func(other *policy.Adoption) bool { return other.Applier == a.Applier }) {
			continue
		}
		skipped = append(skipped, a)
		if a.Cause.Is(leftout.NoPolicyRights) {
			lackingRights = append(lackingRights, a.App.Namespace)
		}
	}
	grant := survey.GrantPolicyRights(ctx, r.Client, lackingRights...)
	for _, a := range skipped {
		if a.Cause.Is(leftout.NoPolicyRights) {
			a.Cause.Lines = grant
		} else if a.Cause.Is(leftout.NamespaceNotListed) && !r.Lists {
			a.Cause.Lines = append(a.Cause.Lines, policy.CommandToAddNamespaces(selector, r.Watches()))
		}
		a.Skip(a.Cause)
	}
	return skipped
}

// beginDraft returns the policy of a group, or a new one, with the user's choices added.
func (r Adopter) beginDraft(ctx context.Context, g group, selector labels.Selector) (*Draft, error) {
	namespace := g.namespace
	wanted, err := labelSelector(selector)
	if err != nil {
		return nil, err
	}
	var policies v1alpha1.HoldPolicyList
	if err := survey.List(ctx, r.Client, &policies, namespace); err != nil {
		return nil, fmt.Errorf("list HoldPolicies: %w", err)
	}
	next := &v1alpha1.HoldPolicy{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: policyName(selector)}}
	next.Spec.Selector = wanted
	d := &Draft{Policy: &policy.Policy{HoldPolicy: next, IsDraft: true, Additions: r.Additions}, group: g}
	hasSelector := func(old v1alpha1.HoldPolicy) bool {
		return len(old.Spec.Apps) == 0 && metav1.FormatLabelSelector(&old.Spec.Selector) == metav1.FormatLabelSelector(&wanted)
	}
	switch i := slices.IndexFunc(policies.Items, hasSelector); {
	case g.owner != nil:
		d.Old, d.HoldPolicy = g.owner, g.owner.DeepCopy()
	case r.Lists:
		d.Name, d.Spec.Selector = listName(g.apps, policies.Items), metav1.LabelSelector{}
		for _, a := range g.apps {
			d.Spec.Apps = append(d.Spec.Apps, d.NameOf(a.ApplierReference))
		}
	case i >= 0:
		d.Old, d.HoldPolicy = &policies.Items[i], policies.Items[i].DeepCopy()
	}
	if d.Old == nil && slices.ContainsFunc(policies.Items, func(old v1alpha1.HoldPolicy) bool { return old.Name == d.Name }) {
		return nil, fmt.Errorf("the HoldPolicy %s/%s selects other apps; give its selector with -l, or change the policy with kubectl", namespace, d.Name)
	}
	if r.Watches() && d.held() {
		return nil, fmt.Errorf("the HoldPolicy %s/%s holds already, and --watch ends no hold; to hand its apps back, set its spec.mode to Watch", namespace, d.Name)
	}
	if d.held() && len(d.Spec.Repositories) > 1 && r.Credential.Given() && r.Credential.URL == "" {
		return nil, fmt.Errorf("the HoldPolicy %s/%s lists several repositories; name the one that the credential is for with --url", namespace, d.Name)
	}
	spec := &d.Spec
	spec.Mode = cmp.Or(r.Spec.Mode, v1alpha1.HoldPolicyHold)
	spec.PullRequest = policy.MergePullRequest(spec.PullRequest, nil, r.Spec.PullRequest)
	spec.Editors.ServiceAccounts = policy.AppendMissing(spec.Editors.ServiceAccounts, r.Spec.Editors.ServiceAccounts)
	spec.Resources.Include = policy.AppendMissing(spec.Resources.Include, r.Spec.Resources.Include)
	spec.Resources.Except = policy.AppendMissing(policy.WithoutResources(spec.Resources.Except, r.Spec.Resources.Include), r.Spec.Resources.Except)
	spec.Resources.RBAC = spec.Resources.RBAC || r.Spec.Resources.RBAC
	spec.Resources.ClusterScoped = spec.Resources.ClusterScoped || r.Spec.Resources.ClusterScoped
	spec.OnPush = cmp.Or(r.Spec.OnPush, spec.OnPush)
	spec.Gate = spec.Gate || r.Spec.Gate
	policy.AddTargetSettings(spec, r.Spec)
	spec.Secrets = cmp.Or(r.Spec.Secrets, spec.Secrets)
	if err := survey.ReadClusters(ctx, r.Client, d.Policy); err != nil {
		return nil, err
	}
	d.proposeClusters()
	return d, nil
}

// held reports whether the policy was in the mode Hold before this command.
func (d *Draft) held() bool { return d.Old != nil && d.Old.Spec.Mode != v1alpha1.HoldPolicyWatch }

// chooseHold sets spec.hold of the policy. A policy that holds already changes it only if the user says so.
func (d *Draft) chooseHold(in policy.Input, c policy.Snapshot, appliers []app.Applier) {
	d.Spec.Hold = cmp.Or(in.Spec.Hold, d.Spec.Hold)
	beginsToHold := !d.held() && !in.Watches()
	if d.Old == nil || beginsToHold {
		own := slices.DeleteFunc(slices.Clone(appliers), func(a app.Applier) bool { return a.Namespace != d.Namespace })
		d.Spec.Hold = cmp.Or(d.Spec.Hold, c.DefaultHold(policy.DecidingKind(own)))
	}
}

// policyName returns the name of a new policy: "all", or the words of its selector with a hash.
func policyName(selector labels.Selector) string {
	if selector.Empty() {
		return policy.NameForAll
	}
	words := strings.Trim(fmt.Sprintf("%.40s", policy.NotInName.ReplaceAllString(strings.ToLower(selector.String()), "-")), "-")
	hash := sha256.Sum256([]byte(selector.String()))
	return fmt.Sprintf("%s-%x", words, hash[:2])
}

// labelSelector returns the selector of -l as a spec has it. metav1.ParseToLabelSelector cannot do that for !=.
func labelSelector(selector labels.Selector) (out metav1.LabelSelector, _ error) {
	operators := map[selection.Operator]metav1.LabelSelectorOperator{
		selection.In: metav1.LabelSelectorOpIn, selection.NotIn: metav1.LabelSelectorOpNotIn, selection.NotEquals: metav1.LabelSelectorOpNotIn,
		selection.Exists: metav1.LabelSelectorOpExists, selection.DoesNotExist: metav1.LabelSelectorOpDoesNotExist,
	}
	requirements, _ := selector.Requirements()
	for _, one := range requirements {
		values := one.ValuesUnsorted()
		switch operator := one.Operator(); {
		case operator == selection.Equals, operator == selection.DoubleEquals:
			metav1.AddLabelToSelector(&out, one.Key(), values[0])
		case operators[operator] != "":
			out.MatchExpressions = append(out.MatchExpressions, metav1.LabelSelectorRequirement{Key: one.Key(), Operator: operators[operator], Values: values})
		default:
			return out, fmt.Errorf("--selector: a HoldPolicy cannot select by %s", one.String())
		}
	}
	return out, nil
}

// completeDraft lists the repositories that have got a credential, and plans the appliers as gitmirror will.
func (r Adopter) completeDraft(ctx context.Context, d *Draft, credited []*policy.Adoption, selection []app.Applier, c policy.Snapshot) error {
	earlier := d.Spec.Repositories
	if !d.held() { // the credentials of a watch may only read
		d.Spec.Repositories = nil
	}
	secrets := map[string]*policy.Secret{} // by URL
	for _, a := range policy.OnlyPlanned(credited) {
		if _, done := secrets[a.Provider.Spec.URL]; done {
			continue
		}
		if err := r.addRepository(ctx, d, a, earlier, c); err != nil {
			return err
		}
		secrets[a.Provider.Spec.URL] = a.Secret
	}
	if len(d.Spec.Repositories) == 0 {
		d.Adoptions = credited
		return nil
	}
	d.proposeNamespaces(selection)
	appliers, err := survey.ReadApps(ctx, r.Client, d.Policy)
	if err != nil {
		return err
	}
	selected := d.Selected(appliers)
	if owner := d.group.owner; owner != nil {
		count := len(selected)
		selected = slices.DeleteFunc(selected, func(a app.Applier) bool { return !d.group.has(a) })
		d.isShared = len(owner.Spec.Apps) == 0 || len(selected) < count
	}
	if err := d.checkShared(); err != nil {
		return err
	}
	for _, a := range selected {
		if rival := d.RivalFor(a); rival != "" {
			return fmt.Errorf("the HoldPolicy %s/%s selects %s already; give its selector with -l, or choose other apps", d.Namespace, rival, a)
		}
	}
	if err := d.proposeBranches(d.Selected(appliers), r.Input); err != nil {
		return err
	}
	d.proposeJoiningBranches(selected)
	d.ChooseProviders(c)
	for _, listed := range d.Repositories {
		listed.Secret = secrets[listed.URL]
	}
	preview := Adopter{survey.Surveyor{Client: r.Client, Reach: r.Reach, Input: d.Input()}}
	preview.DryRun, preview.SelfManaged = r.DryRun || r.Export, r.SelfManaged
	preview.Named = preview.Named && (r.Named || d.Old != nil)
	preview.Spec.ExistingChanges = d.existingChanges(r.Spec)
	if d.Adoptions, err = preview.prepare(ctx, selected); err != nil {
		return err
	}
	if planned := policy.OnlyPlanned(d.Adoptions); d.Old == nil && r.Lists && len(planned) > 0 {
		// gitmirror takes a listed app as if the user had named it, so no skipped app may stay in the list
		d.Spec.Apps = nil
		for _, a := range planned {
			d.Spec.Apps = append(d.Spec.Apps, d.NameOf(a.App.ApplierReference))
		}
	}
	for i := range d.Spec.Repositories {
		if entry := &d.Spec.Repositories[i]; len(entry.Projects) == 0 {
			entry.Projects = proposeProjects(entry.URL, policy.OnlyPlanned(d.Adoptions), appliers)
		}
	}
	d.completeClusters(appliers)
	d.addFolders()
	if !d.held() && d.Spec.PullRequest == nil {
		d.Spec.PullRequest = commonPullRequest(policy.OnlyPlanned(d.Adoptions))
	}
	return nil
}

// commonPullRequest returns the setting for new appliers, if all GitTargets of an earlier adopt make pull requests. Otherwise it
// returns nil.
func commonPullRequest(all []*policy.Adoption) (common *v1alpha1.GitTargetPullRequest) {
	for _, a := range all {
		switch {
		case a.Followed.Model == nil:
		case a.PullRequest == nil:
			return nil
		case !reflect.DeepEqual(a.PullRequest, cmp.Or(common, a.PullRequest)):
			common = &v1alpha1.GitTargetPullRequest{}
		default:
			common = a.PullRequest
		}
	}
	return common
}

// existingChanges returns spec.existingChanges of the policy. A choice for some of its apps goes only to their GitTargets.
func (d *Draft) existingChanges(chosen v1alpha1.HoldPolicySpec) v1alpha1.ExistingChanges {
	if d.isShared {
		return d.Spec.ExistingChanges
	}
	return cmp.Or(chosen.ExistingChanges, d.Spec.ExistingChanges)
}

// Accept records in the policy which risks the plan has shown, and what the user has answered to its questions. Call it after
// the user has agreed. A watch has no such risk.
func (d *Draft) Accept(answers v1alpha1.HoldPolicySpec) {
	d.Spec.ExistingChanges = d.existingChanges(answers)
	accept := &d.Spec.Accept
	for _, a := range policy.OnlyPlanned(d.Adoptions) {
		name := []string{a.App.AcceptName()}
		if a.SelfManaged != "" {
			accept.SelfManaged = policy.AppendMissing(accept.SelfManaged, name)
		}
		if len(a.SharedWith) > 0 && !a.Watch {
			accept.SharedFolder = policy.AppendMissing(accept.SharedFolder, name)
		}
	}
}
