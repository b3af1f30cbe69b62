package scene

import (
	"cmp"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// These are settings of a trigger that holdfast adopt creates.
const (
	PushDelay    = time.Second
	HistoryLimit = 5
	deadline     = 2 * time.Minute
)

// commonSettings returns the timers with the other settings that holdfast adopt gives each trigger. A plain team gets only the timers.
func (o Options) commonSettings(timers v1alpha1.TriggerSpec) v1alpha1.TriggerSpec {
	if o.Plain {
		return timers
	}
	spec := timers
	spec.PushDelay, spec.FirstPush = &metav1.Duration{Duration: PushDelay}, v1alpha1.FirstPushImmediate
	spec.Deadline = &metav1.Duration{Duration: cmp.Or(o.Deadline, deadline)}
	spec.HistoryLimit = HistoryLimit
	spec.DriftCorrection = v1alpha1.DriftCorrectionEnabled
	spec.OnEdit = cmp.Or(o.OnEdit, v1alpha1.OnEditRunIfNeeded)
	spec.OnTakeBack = v1alpha1.OnTakeBackRemove
	spec.PendingEdits = v1alpha1.PendingEditsKeepFields
	return spec
}

// hold returns spec.hold of the team's triggers.
func (o Options) hold() v1alpha1.HoldType {
	if o.Plain {
		return o.Hold
	}
	return cmp.Or(o.Hold, v1alpha1.HoldLocal)
}

// trigger returns the trigger of a Kustomization, or of an Application if the team has Argo CD.
func (o Options) trigger(name metav1.ObjectMeta, applier v1alpha1.NamespacedReference, timers v1alpha1.TriggerSpec) v1alpha1.Trigger {
	common := o.commonSettings(timers)
	if o.ArgoCD {
		return &v1alpha1.ArgoCDTrigger{ObjectMeta: name, Spec: v1alpha1.ArgoCDTriggerSpec{
			TriggerSpec: common, ApplicationRef: applier, AutomatedSync: v1alpha1.AutomatedSyncTurnOff, Hold: o.hold(),
		}}
	}
	spec := v1alpha1.FluxTriggerSpec{TriggerSpec: common, KustomizationRef: applier, Hold: o.hold()}
	if !o.Plain {
		spec.OnPush, spec.OnSuspend = v1alpha1.OnPushRunIfTouched, v1alpha1.OnSuspendPause
	}
	return &v1alpha1.FluxTrigger{ObjectMeta: name, Spec: spec}
}
