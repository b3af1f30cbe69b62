package audit

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// Metrics counts what the receiver gets. It is a prometheus.Collector.
type Metrics struct {
	prometheus.Collector

	batches, events *prometheus.CounterVec
	repeated        prometheus.Counter
}

// NewMetrics returns Metrics with every count at zero.
func NewMetrics() *Metrics {
	registry := prometheus.NewRegistry()
	return &Metrics{
		Collector: registry,
		batches: promauto.With(registry).NewCounterVec(prometheus.CounterOpts{
			Name: "holdfast_gitmirror_audit_batches_total",
			Help: "Batches of audit events, by the HTTP status they were answered with. A 503 was sent again or dropped by the API server.",
		}, []string{"code"}),
		events: promauto.With(registry).NewCounterVec(prometheus.CounterOpts{
			Name: "holdfast_gitmirror_audit_events_total",
			Help: "Audit events, by their outcome. NoVersion: the audit policy logs a mirrored kind below RequestResponse, or the event was truncated.",
		}, []string{"outcome"}),
		repeated: promauto.With(registry).NewCounter(prometheus.CounterOpts{
			Name: "holdfast_gitmirror_audit_events_repeated_total",
			Help: "Audit events that were received before.",
		}),
	}
}
