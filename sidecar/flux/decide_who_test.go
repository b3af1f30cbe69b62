package flux

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

func TestConfiguredSaysWhetherTheTriggerMayHold(t *testing.T) {
	bound := func(r v1alpha1.Reason, refused bool) edit {
		return func(s *Seen) {
			s.Binding = binding.Verdict{Reason: r, Refused: refused, Message: "GitTarget a: x; GitTarget b: y"}
		}
	}
	tests := []struct {
		name    string
		seen    Seen
		want    string // Configured, then Ready, then whether it is Stalled or Reconciling
		message string // of Configured
	}{
		{"a trigger that no GitTarget names is Ready, for health checks", seen(bound(v1alpha1.ReasonNotReferenced, false)), "Unknown/NotReferenced True/NotReferenced", "GitTarget a"},
		{"Reconciling while a GitTarget may still bind the trigger", seen(bound(v1alpha1.ReasonNotBound, false)), "Unknown/NotBound Unknown/NotBound Reconciling", "GitTarget a: x; GitTarget b: y"},
		{"Stalled when each GitTarget is refused", seen(bound(v1alpha1.ReasonNotBound, true)), "False/NotBound False/NotBound Stalled", "GitTarget a: x; GitTarget b: y"},
		{"a GitTarget for another repository", seen(bound(v1alpha1.ReasonSourceMismatch, true)), "False/SourceMismatch False/SourceMismatch Stalled", "GitTarget a: x; GitTarget b: y"},
		{"a namespace that the KubeProvider does not admit", seen(func(s *Seen) { s.Admitted = false }), "False/NamespaceNotAuthorized False/NamespaceNotAuthorized Stalled", "accessFrom"},
		{"no KubeProvider and no admission", seen(func(s *Seen) { s.Admitted, s.KubeProvider = false, nil }), "False/KubeProviderNotFound False/KubeProviderNotFound Stalled", "KubeProvider default"},
		{"no KubeProvider of the name in the trigger", seen(func(s *Seen) { s.KubeProvider, s.Trigger.Spec.KubeProviderRef.Name = nil, "prod" }), "False/KubeProviderNotFound False/KubeProviderNotFound Stalled", "KubeProvider prod"},
		{"a Kustomization of another namespace, without the grant", seen(func(s *Seen) { s.Trigger.Spec.KustomizationRef.Namespace = "flux-system" }), "False/ApplierNamespaceNotAllowed False/ApplierNamespaceNotAllowed Stalled", "allowCrossNamespace"},
		{"no Kustomization", seen(noKustomization), "False/ApplierNotFound False/ApplierNotFound Stalled", "team/app"},
		{"a Kustomization that is being deleted and was never held", seen(kDeleting(fluxs)), "False/ApplierNotFound False/ApplierNotFound Stalled", "being deleted"},
		{"a source that is no GitRepository", seen(func(s *Seen) { s.Kustomization.Spec.SourceRef.Kind = "Bucket" }), "False/UnsupportedSource False/UnsupportedSource Stalled", "Bucket"},
		{"another trigger holds it", seen(heldBy(other), otherLives), "False/HeldByAnotherTrigger False/HeldByAnotherTrigger Stalled", "team/other"},
		{"a trigger of another cluster holds it", seen(heldBy("elsewhere/uid")), "False/HeldByAnotherTrigger False/HeldByAnotherTrigger Stalled", "another cluster"},
		{"a Kustomization that manages kustomize-controller", seen(inventory("flux-system_kustomize-controller_apps_Deployment")), "False/SelfManaged False/SelfManaged Stalled", "spec.selfManaged"},
		{"another field manager applies spec.suspend", seen(owner("argo", "Apply")), "False/SuspendOwnedElsewhere False/SuspendOwnedElsewhere Stalled", "field manager argo"},
		{"bound, and not held yet", seen(finalizer), "True/Succeeded False/Suspending Reconciling", "bound by"},
		{"bound and held", seen(held), "True/Succeeded True/Succeeded", "bound by"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			st := Decide(tt.seen).Status
			says := func(t v1alpha1.ConditionType) string {
				c := status.Get(st.Conditions, t)
				return string(c.Status) + "/" + c.Reason
			}
			got := says(v1alpha1.ConditionConfigured) + " " + says(v1alpha1.ConditionReady)
			for _, c := range []v1alpha1.ConditionType{v1alpha1.ConditionReconciling, v1alpha1.ConditionStalled} {
				if status.Get(st.Conditions, c) != nil {
					got += " " + string(c)
				}
			}
			if got != tt.want {
				t.Errorf("\n got %s\nwant %s", got, tt.want)
			}
			if m := status.Get(st.Conditions, v1alpha1.ConditionConfigured).Message; !strings.Contains(m, tt.message) {
				t.Errorf("%q does not say %q", m, tt.message)
			}
		})
	}
}

func TestTriggersInLineForOneKustomization(t *testing.T) {
	// beside adds the other trigger, older by an hour, changed by the edits.
	beside := func(edits ...edit) edit {
		return func(s *Seen) {
			s.Trigger.CreationTimestamp = metav1.NewTime(now)
			otherLives(s)
			for _, e := range edits {
				e(&s.Others[0])
			}
		}
	}
	younger := func(s *Seen) { s.Trigger.CreationTimestamp = metav1.NewTime(now.Add(time.Hour)) }
	inFlight := func(s *Seen) { s.Trigger.Status.Operation = &v1alpha1.Operation{Phase: v1alpha1.OperationRunning} }
	check(t, []row{
		{"an older trigger is first", seen(beside()), "Wait 1m0s | Ready=False/HeldByAnotherTrigger Held=False/NotConfigured"},
		{"a younger trigger is not first", seen(beside(younger)), "AddFinalizer"},
		{"the uid decides between triggers of the same age", seen(beside(func(s *Seen) { s.Trigger.CreationTimestamp = metav1.NewTime(now) })), "Wait 1m0s | Ready=False/HeldByAnotherTrigger Held=False/NotConfigured"},
		{"an older trigger does not displace the trigger that holds", seen(held, beside()), "Wait | Ready=True/Succeeded Held=True/Suspended"},
		{"a trigger with an operation in flight is before the trigger that holds", seen(held, beside(inFlight, finalizer)), "Wait 1m0s | Ready=False/HeldByAnotherTrigger Held=False/NotConfigured"},
		{"a trigger follows its operation beside an older trigger", seen(held, operation("Running"), resumedWith(t1), beside()), "Wait 5m0s | Ready=True/Succeeded Held=True/Applying | Request Running"},
		{"an older trigger without a KubeProvider is not in line", seen(beside(func(s *Seen) { s.KubeProvider = nil })), "AddFinalizer"},
		{"an older trigger that no GitTarget names is not in line", seen(beside(verdict(v1alpha1.ReasonNotReferenced))), "AddFinalizer"},
		{"an older trigger without the grant is not in line, even with the finalizer",
			seen(beside(finalizer, func(s *Seen) { s.Trigger.Namespace = "elsewhere" })), "AddFinalizer"},
		{"an older trigger that is deleted before it adopts is not in line", seen(beside(deleting)), "AddFinalizer"},
		{"an older trigger that may not hold is not in line, even with the finalizer", seen(beside(finalizer, verdict(v1alpha1.ReasonSourceMismatch))), "AddFinalizer"},
		{"a trigger that hands back is in line", seen(beside(finalizer, verdict(v1alpha1.ReasonNotReferenced))), "Wait 1m0s | Ready=False/HeldByAnotherTrigger Held=False/NotConfigured"},
		{"leaves a suspend by another client to the trigger that holds", seen(held, beside(finalizer), suspendedBy("flux"), heldBy(other)), "Wait 1m0s | Ready=False/HeldByAnotherTrigger Held=False/NotConfigured"},
		{"leaves a resume by another client to the trigger that holds", seen(held, heldBy(other), beside(finalizer), resumedBy("flux"), func(s *Seen) {
			owners(s, "flux", "Update", "holdfast", "Apply")
		}), "Wait 1m0s | Ready=False/HeldByAnotherTrigger Held=False/NotConfigured"},
		{"does not hand back for another trigger that has adopted", seen(suspended("x"), handled("x"), heldBy(""), beside(finalizer), deleting, func(s *Seen) { s.Trigger.Finalizers = nil }), "Wait"},
		{"hands back without held-by if there is no other trigger", seen(suspended("x"), handled("x"), heldBy(""), deleting, func(s *Seen) { s.Trigger.Finalizers = nil }), "Release guarded again event Released | Ready=False/Releasing Held=False/Releasing"},
	})
}

func TestAFieldManagerThatAppliesSuspendKeepsIt(t *testing.T) {
	const parent = "field manager kustomize-controller (Apply)"
	applied := func(suspend bool) edit {
		return func(s *Seen) {
			s.Kustomization.Spec.Suspend = suspend
			owner("kustomize-controller", "Apply")(s)
		}
	}
	before := func(ago time.Duration, by string) edit {
		return func(s *Seen) {
			at := status.Moment(now.Add(-ago))
			s.Trigger.Status.History = []v1alpha1.Operation{{Origin: v1alpha1.OriginExternal, By: by, Phase: "Succeeded", ApplierUID: "k-uid", FinishedAt: &at}}
		}
	}
	newest := func(op v1alpha1.Operation) edit {
		return func(s *Seen) {
			s.Trigger.Status.History = append([]v1alpha1.Operation{op}, s.Trigger.Status.History...)
		}
	}
	refused := "Wait 1m0s event SuspendOwnedElsewhere | Ready=False/SuspendOwnedElsewhere Held=False/NotConfigured"
	takes := "Suspend fresh event ResumedElsewhere | Ready=False/OperationUnresolved Held=False/Suspending | External Unresolved fresh"
	yields := "Wait event SuspendOwnedElsewhere | Ready=False/SuspendOwnedElsewhere Held=False/NotConfigured | Request Failed SuspendOwnedElsewhere | answer r1 Failed"
	check(t, []row{
		{"refuses a Kustomization that the manager suspends", seen(finalizer, applied(true)), refused},
		{"refuses a Kustomization that the manager resumes", seen(applied(false)), refused},
		{"refuses when the manager suspends a held Kustomization", seen(held, applied(true)), refused},
		{"suspends again after the manager's first resume", seen(held, applied(false)), takes},
		{"refuses after a second resume within an hour", seen(held, applied(false), before(59*time.Minute, parent)), refused},
		{"suspends again after a second resume an hour later", seen(held, applied(false), before(time.Hour, parent)), takes},
		{"suspends again after the first resume by a second manager", seen(held, applied(false), before(time.Minute, "field manager argo (Apply)")), takes},
		{"refuses after a second resume with a request in between", seen(held, applied(false), before(time.Minute, parent), newest(v1alpha1.Operation{Origin: v1alpha1.OriginRequest, Phase: "Succeeded"})), refused},
		{"refuses when two managers resume in turn", seen(held, applied(false), before(2*time.Minute, parent), newest(v1alpha1.Operation{Origin: v1alpha1.OriginExternal, By: "field manager argo (Apply)", FinishedAt: &v1Now})), refused},
		{"rejects a request after a second resume", seen(held, applied(false), before(time.Minute, parent), request("r1", c1)), refused + " | answer r1 Rejected"},
		{"sends the Event once", seen(held, applied(false), before(time.Minute, parent), func(s *Seen) {
			status.Set(&s.Trigger.Status.Conditions, v1alpha1.ConditionConfigured, "False", v1alpha1.ReasonSuspendOwnedElsewhere, 3, now, "")
		}), strings.Replace(refused, " event SuspendOwnedElsewhere", "", 1)},
		{"suspends again after the first resume during an operation", seen(held, operation("Running"), applied(false)), "Suspend fresh event ResumedElsewhere | Ready=True/Succeeded Held=True/Applying | Request Settling fresh"},
		{"refuses after a second resume if the first was during an operation", seen(held, applied(false), newest(v1alpha1.Operation{Origin: v1alpha1.OriginRequest, By: parent, Phase: "Succeeded", FinishedAt: &v1Now})), refused},
		{"ends an operation after a second resume in it", seen(held, operation("Running"), op(func(o *v1alpha1.Operation) { o.By = parent }), applied(false)), yields},
		{"ends an operation if the first resume was before it", seen(held, operation("Running"), applied(false), before(time.Minute, parent)), yields},
		{"leaves spec.suspend to the manager at the hand-back", seen(held, applied(true), deleting), "GiveUp guarded again event Released | Ready=False/SuspendOwnedElsewhere Held=False/Releasing"},
	})

	s := seen(held, externalOp(parent), suspended(t2), handled(t2))
	got := Decide(s).Status
	if len(got.History) != 1 || got.History[0].Phase != v1alpha1.OperationFailed || got.History[0].By != parent {
		t.Errorf("the first resume is not in the history: %+v", got.History)
	}
}

func TestAKustomizationThatManagesFluxOrHoldfastIsNotHeld(t *testing.T) {
	const allowed = "Suspend fresh guarded | Ready=False/Suspending Held=False/Suspending"
	const refused = "Wait 1m0s | Ready=False/SelfManaged Held=False/NotConfigured"
	rows := []row{}
	for id, want := range map[string]string{
		"flux-system_kustomize-controller_apps_Deployment":                                          refused,
		"flux-system_kustomize-controller-shard1_apps_Deployment":                                   refused,
		"flux-system_source-controller_apps_Deployment":                                             refused,
		"_flux-system__Namespace":                                                                   refused,
		"_kustomizations.kustomize.toolkit.fluxcd.io_apiextensions.k8s.io_CustomResourceDefinition": refused,
		"_fluxtriggers.holdfast.dev_apiextensions.k8s.io_CustomResourceDefinition":                  refused,
		"holdfast-system_holdfast-gitmirror_apps_Deployment":                                        refused,
		"_holdfast-injector_admissionregistration.k8s.io_MutatingWebhookConfiguration":              refused,
		"team_kustomize-controller_apps_Deployment":                                                 allowed,
		"_team__Namespace": allowed,
		"flux-system_kustomize-controller__ServiceAccount":                   allowed,
		"_widgets.example.com_apiextensions.k8s.io_CustomResourceDefinition": allowed,
		"team_web_apps_Deployment":                                           allowed,
		"not an id":                                                          allowed,
	} {
		rows = append(rows,
			row{"manages " + id, seen(finalizer, inventory("team_web__ConfigMap", id)), want},
			row{"allowed by the trigger: " + id, seen(finalizer, inventory(id), func(s *Seen) { s.Trigger.Spec.SelfManaged = v1alpha1.SelfManagedAllow }), allowed})
	}
	check(t, rows)
}
