package keep

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object/writers"
)

// Webhook is the name of the injector's webhook that keeps fields.
const Webhook = "keep.holdfast.dev"

// One of these separates the two parts of a label. The match conditions of the chart choose the webhook by it.
const (
	keepSeparator = "."
	staySeparator = "_"
)

// A probe is a dry run by ProbeManager that sets the label. The webhook changes its value to ProbeAnswer.
const (
	ProbeManager = "holdfast-keeping-probe"
	ProbeAnswer  = "answered"

	// ReplaceProbeManager probes for Argo CD with Replace=true. It gets no answer under impersonation, where the webhook would not
	// know Argo CD's write.
	ReplaceProbeManager = ProbeManager + "-replace"
)

// digestBytes fit into a label's 63 characters beside a uid.
const digestBytes = 13

// Label returns the value of v1alpha1.KeptLabel for a record: the trigger's uid, and a digest of both uids, the paths, their
// digests and the staying edits.
func Label(trigger types.UID, record v1alpha1.EditedObject) string {
	text := fmt.Appendf(nil, "%q%q", trigger, record.UID)
	for _, field := range record.Fields {
		text = append(text, '\n')
		for _, step := range field.Path {
			text = fmt.Appendf(text, "%q%q%s", step.Key, step.Name, step.Keys)
		}
	}
	if len(record.Digests) > 0 {
		digests, _ := json.Marshal(record.Digests) // they have only plain values
		text = append(text, digests...)
	}
	separator := keepSeparator
	if len(record.Staying) > 0 {
		staying, _ := json.Marshal(record.Staying) // it has only plain values
		text = append(text, staying...)
		if len(record.Fields) == 0 {
			separator = staySeparator
		}
	}
	sum := sha256.Sum256(text)
	return fmt.Sprintf("%s%s%x", trigger, separator, sum[:digestBytes])
}

// TriggerOf returns the uid of the trigger that a label names.
func TriggerOf(label string) types.UID {
	uid, _, _ := strings.Cut(label, keepSeparator)
	uid, _, _ = strings.Cut(uid, staySeparator)
	return types.UID(uid)
}

// OnlyStays reports whether a label is that of an object with only refused edits.
func OnlyStays(label string) bool { return strings.Contains(label, staySeparator) }

// Bound returns the record in the trigger's status.kept that the label of a live object was made for, or nil.
func Bound(trigger v1alpha1.Trigger, live metav1.Object) *v1alpha1.EditedObject {
	kept := trigger.Reported().Kept
	if kept == nil {
		return nil
	}
	label := live.GetLabels()[v1alpha1.KeptLabel]
	for _, record := range kept.Objects {
		if record.UID == string(live.GetUID()) && Label(trigger.GetUID(), record) == label {
			return &record
		}
	}
	return nil
}

// ValuesOf returns the record that keeps all values of a HelmRelease.
func ValuesOf(release v1alpha1.EditedObject) v1alpha1.EditedObject {
	release.Fields = []v1alpha1.UndoneField{{Path: []v1alpha1.FieldStep{{Key: "spec"}, {Key: "values"}}}}
	return release
}

// KeepsValues reports whether a live object is bound to the record of ValuesOf.
func KeepsValues(trigger v1alpha1.Trigger, live metav1.Object) bool {
	record := Bound(trigger, live)
	return record != nil && Label("", *record) == Label("", ValuesOf(*record))
}

// Writer is who sends a write. The match conditions of the chart's webhook repeat the rules of its methods.
type Writer struct {
	User         string
	FieldManager string
	DryRun       bool
}

// Probes reports whether the write is a holder's probe.
func (w Writer) Probes() bool {
	if w.FieldManager == ReplaceProbeManager {
		return w.isArgoCD() && w.DryRun
	}
	return w.isAccount() && w.DryRun && w.FieldManager == ProbeManager
}

// Applies reports whether the writer is an applier or helm-controller. Their field managers survive impersonation. With
// Replace=true, Argo CD is known only by its account, which the holder shares.
func (w Writer) Applies() bool {
	if !w.isAccount() || writers.IsHoldfast(w.FieldManager) {
		return false
	}
	return writers.IsDeployController(w.FieldManager) || w.isArgoCD()
}

// IsHelm reports whether the writer is the command helm. Its rollback wins over the kept fields, and so does its upgrade.
func (w Writer) IsHelm() bool { return writers.IsHelm(w.FieldManager) }

func (w Writer) isArgoCD() bool {
	return w.isAccount() && strings.HasSuffix(w.User, "-application-controller")
}

func (w Writer) isAccount() bool { return strings.HasPrefix(w.User, "system:serviceaccount:") }
