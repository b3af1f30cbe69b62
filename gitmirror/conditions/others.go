package conditions

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
)

// Provider returns the whole status of a GitProvider. found and defaultBranch are what gitmirror found when it connected to
// the server.
func Provider(p *v1alpha1.GitProvider, found Fault, defaultBranch string, now time.Time) v1alpha1.GitProviderStatus {
	accepted := p.Spec.URL
	if !found.None() {
		accepted, defaultBranch = p.Status.AcceptedURL, p.Status.DefaultBranch
	}
	return v1alpha1.GitProviderStatus{
		ObservedGeneration: p.Generation,
		AcceptedURL:        accepted,
		DefaultBranch:      defaultBranch,
		Conditions:         on(p.Status.Conditions, p.Generation, now).ready(found, "the repository can be read and pushed with the credentials"),
	}
}

// Rule returns the whole status of a WatchRule. found is why its resources cannot be watched.
func Rule(r *v1alpha1.WatchRule, found Fault, now time.Time) v1alpha1.WatchRuleStatus {
	return v1alpha1.WatchRuleStatus{
		ObservedGeneration: r.Generation,
		Conditions:         on(r.Status.Conditions, r.Generation, now).ready(found, "the resources are mirrored"),
	}
}

// KubeProvider returns the whole status of a KubeProvider. factsReceived says whether an audit event has arrived since
// gitmirror started. A cluster that sends no audit events is mirrored too, so Ready stays True and AuditFactsReceived
// says what is missing. Once AuditFactsReceived is True it stays True: a cluster that has sent events is expected to
// send more.
func KubeProvider(p *v1alpha1.KubeProvider, factsReceived bool, now time.Time) v1alpha1.KubeProviderStatus {
	l := on(p.Status.Conditions, p.Generation, now)
	switch {
	case factsReceived:
		l.set(v1alpha1.ConditionAuditFactsReceived, Fault{}, "audit events arrive")
	case status.IsTrue(p.Status.Conditions, v1alpha1.ConditionAuditFactsReceived):
		l.set(v1alpha1.ConditionAuditFactsReceived, Fault{}, "audit events have arrived before; none has since gitmirror was started last")
	default:
		status.Set(&l.conds, v1alpha1.ConditionAuditFactsReceived, metav1.ConditionFalse, v1alpha1.ReasonNoAuditEvents, p.Generation, now,
			"no audit event has ever arrived; until one does, commits name no author, unless admission is on. "+
				"Point the API server's --audit-webhook-config-file at gitmirror's audit address")
	}
	return v1alpha1.KubeProviderStatus{
		ObservedGeneration: p.Generation,
		Conditions:         l.ready(Fault{}, "the cluster is mirrored"),
	}
}

// Admission returns the conditions of a KubeProvider with the one about the admission webhook. problem is why its
// configuration cannot be written, or "".
func Admission(st v1alpha1.KubeProviderStatus, called bool, problem string, now time.Time) []metav1.Condition {
	l, found := on(st.Conditions, st.ObservedGeneration, now), Fault{}
	switch {
	case problem != "":
		found = Fault{Reason: v1alpha1.ReasonNoAdmissionCalls, Message: "gitmirror cannot write its ValidatingWebhookConfiguration: " + problem}
	case !called:
		found = Fault{Reason: v1alpha1.ReasonNoAdmissionCalls, Unknown: true, Message: "the API server has not called since gitmirror started. " +
			"If a mirrored object was written meanwhile, let the API server reach gitmirror's port for admission"}
	}
	l.set(v1alpha1.ConditionAdmissionCallsReceived, found, "the API server calls the admission webhook")
	return l.conds
}

// ExpectFacts reports whether audit events are expected, which is so once a cluster has sent any. all are the
// KubeProviders, and next is the new status of one of them.
func ExpectFacts(all []v1alpha1.KubeProvider, next v1alpha1.KubeProviderStatus) bool {
	return status.IsTrue(next.Conditions, v1alpha1.ConditionAuditFactsReceived) ||
		slices.ContainsFunc(all, func(p v1alpha1.KubeProvider) bool {
			return status.IsTrue(p.Status.Conditions, v1alpha1.ConditionAuditFactsReceived)
		})
}
