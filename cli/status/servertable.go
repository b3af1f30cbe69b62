package status

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/cli/lookup"
	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/status/appstate"
)

// holdfast status lists only the printer columns of triggers and GitTargets, and makes an outline of each object from them. An outline
// has all that there is to say about most apps. readDetails reads the other objects whole, each of them once.

// columns are the printer columns of one object, as package api defines them.
type columns struct {
	name  types.NamespacedName
	index map[string]int // of cells, by the name of the column
	cells []any

	annotations map[string]string
}

// cell returns the value of a column, or the zero value if the object has none.
func cell[T string | float64](c columns, name string) (value T) {
	if i, known := c.index[name]; known && i < len(c.cells) {
		value, _ = c.cells[i].(T)
	}
	return value
}

func (c columns) text(name string) string { return cell[string](c, name) }

func (c columns) count(name string) int32 { return int32(cell[float64](c, name)) }

// readColumns reads a resource as kubectl get -o wide does. Whole objects are many times larger, because of their histories. A key
// without a name lists its namespace.
func readColumns(ctx context.Context, server rest.Interface, resource string, key client.ObjectKey) ([]columns, error) {
	plural, _, _ := strings.Cut(resource, ".")
	request := server.Get().AbsPath("apis", v1alpha1.GroupVersion.String()).Namespace(key.Namespace).Resource(plural)
	if key.Name != "" {
		request = request.Name(key.Name)
	}
	result := request.SetHeader("Accept", "application/json;as=Table;v=v1;g=meta.k8s.io").Do(ctx)
	if err := result.Error(); err != nil {
		return nil, err
	}
	body, _ := result.Raw() // it has the same error
	var table struct {
		ColumnDefinitions []struct{ Name string }
		Rows              []struct {
			Cells  []any
			Object struct {
				Metadata struct {
					client.ObjectKey
					Annotations map[string]string
				}
			}
		}
	}
	if err := json.Unmarshal(body, &table); err != nil {
		return nil, fmt.Errorf("read the table: %w", err)
	}
	index := map[string]int{}
	for i, column := range table.ColumnDefinitions {
		index[column.Name] = i
	}
	if _, current := index["Message"]; !current {
		return nil, errors.New("its CRD is older than this command; upgrade the chart")
	}
	all := make([]columns, len(table.Rows))
	for i, row := range table.Rows {
		all[i] = columns{name: row.Object.Metadata.ObjectKey, index: index, cells: row.Cells, annotations: row.Object.Metadata.Annotations}
	}
	return all, nil
}

// appsIn returns the apps in the columns of the three kinds, with outlines of their objects.
func appsIn(fluxTriggers, argoCDTriggers, targets []columns) []listedApp {
	var triggers []v1alpha1.Trigger
	for _, c := range fluxTriggers {
		t := &v1alpha1.FluxTrigger{}
		t.Spec.KustomizationRef.Name = c.text("Applier")
		triggers = append(triggers, c.outlineTrigger(t))
	}
	for _, c := range argoCDTriggers {
		t := &v1alpha1.ArgoCDTrigger{}
		t.Spec.ApplicationRef.Name = c.text("Applier")
		triggers = append(triggers, c.outlineTrigger(t))
	}
	outlines := make([]*v1alpha1.GitTarget, len(targets))
	for i, c := range targets {
		outlines[i] = c.outlineTarget()
	}
	return joinApps(triggers, outlines)
}

// outlineTrigger gives t the fields that both kinds of trigger have as columns, and returns it.
func (c columns) outlineTrigger(t v1alpha1.Trigger) v1alpha1.Trigger {
	t.SetNamespace(c.name.Namespace)
	t.SetName(c.name.Name)
	st := t.Reported()
	st.Conditions = slices.Concat(
		outlineCondition(v1alpha1.ConditionReady, c.text("Ready"), c.text("Reason"), c.text("Message")),
		outlineCondition(v1alpha1.ConditionHeld, c.text("Holding"), c.text("Held"), ""),
		outlineCondition(v1alpha1.ConditionHolderAvailable, c.text("Holder"), "", ""),
	)
	st.Pause, st.Prefetch = c.text("Pause"), c.text("Next")
	st.AtRest = &v1alpha1.Rest{Commit: c.text("Applied")}
	st.Gate = &v1alpha1.GateStatus{Plan: &v1alpha1.Plan{}}
	st.Gate.Plan.Verdict = v1alpha1.PlanVerdict(c.text("Plan"))
	if c.text("Behind") != "" {
		st.BehindSince = &metav1.Time{} // the column has only an age
	}
	return t
}

// outlineTarget returns a GitTarget with the fields that it has as columns.
func (c columns) outlineTarget() *v1alpha1.GitTarget {
	t := &v1alpha1.GitTarget{ObjectMeta: metav1.ObjectMeta{Namespace: c.name.Namespace, Name: c.name.Name, Annotations: c.annotations}}
	t.Spec.Mode = v1alpha1.GitTargetMode(c.text("Mode"))
	t.Spec.KubeProviderRef.Name = c.text("Cluster")
	if name := c.text("Trigger"); name != "" {
		t.Spec.ApplyTriggerRef = &v1alpha1.ApplyTriggerReference{Kind: c.text("Trigger-Kind"), Name: name}
	}
	st := &t.Status
	st.Conditions = outlineCondition(v1alpha1.ConditionReady, c.text("Ready"), c.text("Reason"), c.text("Message"))
	if _, isKnown := c.index["No-Stays"]; isKnown && len(st.Conditions) > 0 {
		st.Protection = &v1alpha1.Protection{NoCommits: v1alpha1.Reason(c.text("No-Commits")), NoStays: c.text("No-Stays")}
		_ = json.Unmarshal([]byte(c.text("Overrides")), &st.Protection.Overrides) // the API server prints a list as JSON, and none as nothing
	}
	st.WaitingCount, st.RefusedCount, st.TemporaryCount = c.count("Waiting"), c.count("Refused"), c.count("Temporary")
	st.Uneditable = v1alpha1.Uneditable{Count: c.count("Uneditable"), Unchecked: c.count("Unchecked")}
	if author := c.text("Non-Editor"); author != "" {
		st.Missed = []v1alpha1.MissedEdit{{Author: author}}
	}
	if user := c.text("Debugging"); user != "" {
		st.Debugging = []v1alpha1.DebugSession{{User: user}}
	}
	return t
}

// outlineCondition returns a list with one condition, or an empty one if the object lacks that condition.
func outlineCondition(t v1alpha1.ConditionType, status, reason, message string) []metav1.Condition {
	if status == "" && reason == "" {
		return nil
	}
	return []metav1.Condition{{Type: string(t), Status: metav1.ConditionStatus(status), Reason: reason, Message: message}}
}

// readDetails adds the HoldPolicies and the gates to the apps, and replaces each outline that lacks something to show with the whole
// object. An outline stays if that fails. namespace is where the caller may list policies, if not everywhere.
func readDetails(ctx context.Context, reach client.Client, apps []listedApp, namespace string) error {
	var policies v1alpha1.HoldPolicyList
	if reach.List(ctx, &policies) != nil && namespace != "" {
		_ = reach.List(ctx, &policies, client.InNamespace(namespace)) // the caller needs no right to policies
	}
	var gates v1alpha1.GitOpsSourceList
	_ = reach.List(ctx, &gates, client.InNamespace(namespace)) // nor to gates
	var reading errgroup.Group
	reading.SetLimit(listsAtOnce)
	for i := range apps {
		app := &apps[i]
		app.Policies, app.Gates = policies.Items, gates.Items
		if app.Trigger != nil && triggerHasDetails(app.Seen) {
			reading.Go(func() error {
				return readWhole(ctx, reach, access.ResourceOf(app.Trigger), &app.Trigger, access.TriggerOfKind(app.kind))
			})
		}
		for j, t := range app.Targets {
			if targetHasDetails(t) {
				reading.Go(func() error {
					return readWhole(ctx, reach, lookup.GitTargetResource, &app.Targets[j], &v1alpha1.GitTarget{})
				})
			}
		}
	}
	return reading.Wait()
}

// readWhole reads the object of an outline into whole, which is empty, and then replaces the outline with it.
func readWhole[T client.Object](ctx context.Context, reach client.Client, resource string, outline *T, whole T) error {
	key := client.ObjectKeyFromObject(*outline)
	if err := reach.Get(ctx, key, whole); err != nil {
		return access.Advise("get", resource, key.Namespace, client.IgnoreNotFound(err))
	}
	*outline = whole
	return nil
}

// triggerHasDetails reports whether the outline of a trigger is not enough. It lacks the operations, the message of the condition Held,
// the mark of a manual sync, and the namespace of the applier, without which no entry of a policy fits. The command that adds an editor
// needs that namespace too.
func triggerHasDetails(seen appstate.Seen) bool {
	if slices.ContainsFunc(seen.Targets, func(t *v1alpha1.GitTarget) bool { return len(t.Status.Missed) > 0 }) {
		return true
	}
	app := appstate.Of(seen)
	_, isArgoCD := seen.Trigger.(*v1alpha1.ArgoCDTrigger)
	hasFailed := slices.ContainsFunc(app.Problems, func(p appstate.Problem) bool { return p.Reason == v1alpha1.ReasonApplyFailed })
	if hasFailed || app.Wait == appstate.Blocked || isArgoCD && app.Pause == appstate.Paused {
		return true
	}
	name := seen.Trigger.Applier().Name
	for _, p := range seen.Policies {
		if slices.ContainsFunc(p.Status.Appliers, func(entry v1alpha1.PolicyApplier) bool { return entry.Reason != "" && entry.Name == name }) {
			return true
		}
	}
	return false
}

// targetHasDetails reports whether a GitTarget has a list that holdfast status prints.
func targetHasDetails(t *v1alpha1.GitTarget) bool {
	st := &t.Status
	return t.Watches() || st.RefusedCount > 0 || st.TemporaryCount > 0 || st.Uneditable.Count > 0 || len(st.Missed)+len(st.Debugging) > 0
}
