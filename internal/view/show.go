package view

import (
	"encoding/json"
	"strings"

	"github.com/fluxcd/pkg/apis/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// receiptPrefix begins each value of requestedAt that is a Receipt.
const receiptPrefix = "holdfast-view:"

// Receipt is what kustomize-controller gets as requestedAt. The controller sends it back as status.lastHandledReconcileAt when it
// has reconciled the Kustomization. It has all that the proxy must know then, so the proxy needs no memory.
type Receipt struct {
	// Token belongs into HandledAnnotation.
	Token string `json:"token"`

	// Request belongs into status.lastHandledReconcileAt. If it is empty, that field stays as it is.
	Request string `json:"request,omitempty"`

	// Idle is true if only the hold has kept the controller from a run. The status must then stay as it is. Otherwise
	// observedGeneration would tell a parent with `wait: true` that a changed spec is applied.
	Idle bool `json:"idle,omitempty"`
}

// ParseReceipt reads a value of status.lastHandledReconcileAt. It returns false if the value is no Receipt.
func ParseReceipt(handled string) (Receipt, bool) {
	var receipt Receipt
	text, found := strings.CutPrefix(handled, receiptPrefix)
	if !found || json.Unmarshal([]byte(text), &receipt) != nil {
		return Receipt{}, false
	}
	return receipt, true
}

// IsOutdated reports whether the holder has given the Kustomization a newer token. The holder then waits only for that one, so the
// Receipt needs no write. That is the usual end of a run, because the holder closes the view as soon as the run has started.
func (r Receipt) IsOutdated(k metav1.Object) bool {
	v, found := Of(k)
	return found && v.Token != r.Token
}

// Shown is what kustomize-controller sees in place of the stored values.
type Shown struct {
	// Suspended is true if the controller sees spec.suspend, whatever is stored. It also sees no source then, so a new revision
	// neither wakes it nor cancels a health check.
	Suspended bool

	// Independent is true if the controller sees no spec.dependsOn.
	Independent bool

	// RequestedAt is the annotation reconcile.fluxcd.io/requestedAt.
	RequestedAt string
}

// Show returns what the controller must see of a Kustomization, and false if it must see what is stored. paused is the stored
// spec.suspend. A Kustomization that is being deleted is shown as it is, so Flux prunes as it does without a hold.
func Show(k metav1.Object, paused bool) (Shown, bool) {
	v, found := Of(k)
	if !found || k.GetDeletionTimestamp() != nil {
		return Shown{}, false
	}
	receipt := Receipt{Token: v.Token, Request: v.Request, Idle: v.State == Closed && !paused}
	if v.State == Off || paused { // Flux handles the request as it does alone
		receipt.Request = k.GetAnnotations()[meta.ReconcileRequestAnnotation]
	}
	text, _ := json.Marshal(receipt) // strings and a boolean cannot fail
	return Shown{Suspended: v.Suspends(), Independent: v.SkipsDependencies, RequestedAt: receiptPrefix + string(text)}, true
}
