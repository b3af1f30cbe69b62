package main

import (
	"flag"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
)

// bindDeprecated defines the flags that the injector of daa70cb and its users set.
func (s *settings) bindDeprecated(fs *flag.FlagSet) {
	fs.BoolVar(&s.election, "controller-leader-election", false, "deprecated: use --enable-leader-election")
	fs.Func("controller-feature-gates", "deprecated: use --feature-gates", fs.Lookup("feature-gates").Value.Set)
	fs.Duration("start-bound", 0, "deprecated: it has no effect, because no controller waits for its holder")
}

// serveDeprecated answers the startup probe of pods from that injector.
func serveDeprecated(mgr ctrl.Manager) error {
	return mgr.AddMetricsServerExtraHandler("/startz", healthz.CheckHandler{Checker: healthz.Ping})
}
