package controller

import (
	"context"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/sidecar/flux"
	"github.com/holdfast-gitops/holdfast/sidecar/hold"
)

// Metrics counts what happened, and times the phases of operations this process saw from their beginning. Every value of a
// label is a constant.
type Metrics struct {
	Ready prometheus.Gauge       // 1 while /readyz passes
	Posts *prometheus.CounterVec // for chat.NewSender

	operations *prometheus.CounterVec
	phases     *prometheus.HistogramVec
	takenBack  prometheus.Counter
	mismatches prometheus.Counter
	requests   *prometheus.CounterVec

	driftChecks     *prometheus.CounterVec
	gitmirrorAbsent prometheus.Gauge

	mu      sync.Mutex
	entered map[types.UID]entry // by trigger, while an operation is in flight
}

// entry is when an operation entered its present phase.
type entry struct {
	token string
	phase v1alpha1.OperationPhase
	at    time.Time
}

// NewMetrics registers the holder's metrics. Each scrape counts the gauges from the triggers of this kind in cached.
func NewMetrics(registry prometheus.Registerer, cached client.Reader, kind Kind) (*Metrics, error) {
	m := &Metrics{
		Ready: prometheus.NewGauge(prometheus.GaugeOpts{Name: "holdfast_holder_ready", Help: "1 while /readyz of the holder passes."}),
		Posts: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "holdfast_holder_event_posts_total",
			Help: "Messages for the chat, by outcome: Delivered, or lost as Failed or QueueFull.",
		}, []string{"outcome"}),
		operations: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "holdfast_holder_operations_total",
			Help: "Finished applies, by outcome (Succeeded or Failed), reason and origin. The origin says who started the apply: Request " +
				"(gitmirror), Manual (a user), Deadline (the holder, without gitmirror), External (another client, as with flux resume) " +
				"or Deletion (the deletion of the Kustomization).",
		}, []string{"outcome", "reason", "origin"}),
		phases: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "holdfast_holder_phase_seconds",
			Help: "A histogram of how long applies stayed in a phase: Requested (about to start), Running, Settling (the holder waits for " +
				"the result) or Unresolved (overdue).",
			Buckets: []float64{0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 30, 60, 300, 900, 3600},
		}, []string{"phase"}),
		takenBack: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "holdfast_holder_taken_back_total",
			Help: "How often another client resumed a held app, and the holder held it again. You may want an alert if it increases.",
		}),
		mismatches: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "holdfast_holder_revision_mismatches_total",
			Help: "Applies of another commit than the requested one. You may want an alert if it increases.",
		}),
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "holdfast_holder_requests_answered_total",
			Help: "Requests of gitmirror and of users for an apply, by the answer: Succeeded, Failed, Current (no apply was needed), " +
				"Stale (the branch has moved on), Rejected (the app is paused or not held), RequestFailed (the apply could not start) " +
				"or Deferred (a dependency was not ready).",
		}, []string{"outcome"}),
		driftChecks: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "holdfast_holder_drift_checks_total",
			Help: "Reads of a Kustomization's objects at its interval, by result. Unchanged saves the apply. An apply follows Changed (an object " +
				"differs from before the last apply, also if that apply has corrected it), NewCommit (in any folder), Unhealthy " +
				"(also a dependency), Missing (an object is gone, or the app's account may not read it), ReadFailed, Periodic (the tenth " +
				"interval) and Unproven (there is no apply to compare with, as after a push or a restart, or with a remote base).",
		}, []string{"result"}),
		gitmirrorAbsent: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "holdfast_holder_gitmirror_absent",
			Help: "1 while no gitmirror renews its Lease.",
		}),
		entered: map[types.UID]entry{},
	}
	for _, o := range answers {
		m.requests.WithLabelValues(string(o))
	}
	for _, result := range flux.DriftResults {
		m.driftChecks.WithLabelValues(string(result))
	}
	// An alert on the increase of a series misses its first count, unless the series starts at 0.
	m.operations.WithLabelValues(string(v1alpha1.OperationSucceeded), string(v1alpha1.ReasonApplied), string(v1alpha1.OriginDeadline))
	held := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "holdfast_holder_held",
		Help: "Triggers that hold their Kustomization or Application now.",
	}, func() float64 { return count(cached, kind, isHeld) })
	unresolved := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "holdfast_holder_unresolved",
		Help: "Triggers with an apply that did not end within five minutes, or that another client began. You may want an alert if it " +
			"is above 0 for longer than an apply may take.",
	}, func() float64 { return count(cached, kind, isUnresolved) })
	for _, c := range []prometheus.Collector{m.operations, m.phases, m.takenBack, m.mismatches, m.requests, m.driftChecks, held, unresolved, m.Ready, m.Posts, m.gitmirrorAbsent, blockedPlans{cached, kind}, deployingAppliers{cached, kind}} {
		if err := registry.Register(c); err != nil {
			return nil, err
		}
	}
	return m, nil
}

// answers are all outcomes of a request. Their counters start at 0.
var answers = []v1alpha1.RequestOutcome{
	v1alpha1.OutcomeSucceeded, v1alpha1.OutcomeFailed, v1alpha1.OutcomeCurrent,
	v1alpha1.OutcomeStale, v1alpha1.OutcomeRejected, v1alpha1.OutcomeRequestFailed, v1alpha1.OutcomeDeferred,
}

func cachedTriggers(cached client.Reader, kind Kind) []v1alpha1.Trigger {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	triggers := kind.List()
	if err := cached.List(ctx, triggers, client.UnsafeDisableDeepCopy); err != nil {
		return nil // the cache is not filled yet
	}
	return triggers.Triggers()
}

// count returns the number of triggers in the cache whose status matches.
func count(cached client.Reader, kind Kind, matches func(*v1alpha1.TriggerStatus) bool) float64 {
	n := 0
	for _, t := range cachedTriggers(cached, kind) {
		if matches(t.Reported()) {
			n++
		}
	}
	return float64(n)
}

func isHeld(st *v1alpha1.TriggerStatus) bool {
	return status.IsTrue(st.Conditions, v1alpha1.ConditionHeld)
}

func isUnresolved(st *v1alpha1.TriggerStatus) bool {
	return st.Operation != nil && st.Operation.Phase == v1alpha1.OperationUnresolved
}

// told counts what people were told of.
func (m *Metrics) told(e hold.Event) {
	if e.Reason == v1alpha1.ReasonResumedElsewhere {
		m.takenBack.Inc()
	}
}

// observe counts an action after it was performed and its status was written.
func (m *Metrics) observe(t v1alpha1.Trigger, now time.Time, a hold.Action) {
	if a.Verb == hold.RemoveFinalizer || a.Verb == flux.Halt {
		m.forget(t.GetUID())
	}
	if a.Status == nil {
		return
	}
	was := t.Reported()
	m.answered(was.LastHandledRequest, a.Status.LastHandledRequest)
	m.answered(was.LastHandledManual, a.Status.LastHandledManual)
	m.answered(was.LastHandledReconcile, a.Status.LastHandledReconcile)
	op, before := a.Status.Operation, was.Operation
	m.time(t, now, op)
	if op == nil || !op.Phase.Final() || before == nil || before.Token != op.Token || before.Phase.Final() {
		return
	}
	m.operations.WithLabelValues(string(op.Phase), string(a.Reason), string(op.Origin)).Inc()
	if a.Reason == v1alpha1.ReasonRevisionMismatch {
		m.mismatches.Inc()
	}
}

// answered counts now if it is a new answer.
func (m *Metrics) answered(before, now *v1alpha1.HandledRequest) {
	if now == nil || before != nil && before.ID == now.ID && before.Outcome == now.Outcome {
		return
	}
	m.requests.WithLabelValues(string(now.Outcome)).Inc()
}

// time measures the phase that the trigger's operation leaves, and starts to measure the one that it enters. It ignores
// phases that began before this process.
func (m *Metrics) time(t v1alpha1.Trigger, now time.Time, op *v1alpha1.Operation) {
	m.mu.Lock()
	defer m.mu.Unlock()
	was, timed := m.entered[t.GetUID()]
	if timed && (op == nil || op.Token != was.token || op.Phase != was.phase) {
		m.phases.WithLabelValues(string(was.phase)).Observe(max(0, now.Sub(was.at).Seconds()))
		delete(m.entered, t.GetUID())
	}
	before := t.Reported().Operation
	if _, isTimed := m.entered[t.GetUID()]; isTimed || !op.InFlight() || before != nil && before.Token == op.Token && before.Phase == op.Phase {
		return
	}
	m.entered[t.GetUID()] = entry{op.Token, op.Phase, now}
}

// forget removes the entry of a deleted trigger.
func (m *Metrics) forget(trigger types.UID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.entered, trigger)
}

// deployingAppliers has one series for each applier of this cluster that is held and not paused. An alert on suspended
// Kustomizations can leave those out.
type deployingAppliers struct {
	cached client.Reader
	kind   Kind
}

// The labels exported_namespace and name are those of Flux's gotk_resource_info, so that a query can join both.
var deployingDesc = prometheus.NewDesc("holdfast_holder_deploying", "1 for each Kustomization or Application of this cluster that is held and not paused.",
	[]string{"trigger", "kind", "exported_namespace", "name"}, nil)

func (deployingAppliers) Describe(to chan<- *prometheus.Desc) { to <- deployingDesc }

func (d deployingAppliers) Collect(to chan<- prometheus.Metric) {
	for _, t := range cachedTriggers(d.cached, d.kind) {
		st, applier := t.Reported(), t.Applier()
		if isHeld(st) && st.Pause == "" && st.ApplierCluster == "" {
			to <- prometheus.MustNewConstMetric(deployingDesc, prometheus.GaugeValue, 1,
				client.ObjectKeyFromObject(t).String(), applier.Kind, applier.Namespace, applier.Name)
		}
	}
}
