package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"strings"

	"github.com/go-logr/logr"
	registration "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/holdfast-gitops/holdfast/gitmirror/admission"
	"github.com/holdfast-gitops/holdfast/gitmirror/audit"
	"github.com/holdfast-gitops/holdfast/gitmirror/controller"
	"github.com/holdfast-gitops/holdfast/gitmirror/mirror"
)

// admissionSettings are the values of the flags for the admission webhook.
type admissionSettings struct {
	address, url string
	bounds       admission.Bounds
}

func (s *admissionSettings) addFlags() {
	list := func(into *[]string) func(string) error {
		return func(text string) error {
			*into = append(*into, strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == ' ' })...)
			return nil
		}
	}
	flag.StringVar(&s.address, "admission-bind-address", nowhere, "address for the admission webhook, which names authors without audit events; 0 turns it off")
	flag.StringVar(&s.url, "admission-url", "", "where the API server reaches that address, as https://HOST[:PORT]; NAME.NAMESPACE.svc is a Service")
	flag.Func("admission-namespaces", "the only namespaces for which the webhook is called, with commas between (default: all that are mirrored)", list(&s.bounds.Namespaces))
	flag.Func("admission-resources", "the only such resources, as configmaps,deployments.apps (default: all that are mirrored)", list(&s.bounds.Resources))
}

// authors are the sources that say who made a change.
type authors struct {
	facts     *audit.Index
	audit     *audit.Server       // nil if it is off
	admission *admission.Server   // nil if it is off
	admitted  *admission.Receiver // of admission
}

// listenForAuthors opens the ports of the sources that are on.
func listenForAuthors(s settings, mgr ctrl.Manager, log logr.Logger) (a authors, err error) {
	a.facts = audit.NewIndex(audit.DefaultIndexSize, audit.DefaultIndexTTL)
	counts := audit.NewMetrics()
	if err := metrics.Registry.Register(counts); err != nil {
		return a, fmt.Errorf("register metrics: %w", err)
	}
	if a.facts.Expect(s.audit.Address != nowhere); s.audit.Address != nowhere {
		s.audit.Log = log.WithName("audit")
		s.audit.Handler = &audit.Receiver{Index: a.facts, TokenFile: s.token, Metrics: counts, Log: s.audit.Log}
		if a.audit, err = audit.Listen(s.audit); err != nil {
			return a, err
		}
	}
	if s.admission.address == nowhere {
		return a, nil
	}
	if a.admission, err = admission.Listen(s.admission.address, s.admission.url, s.admission.bounds, log.WithName("admission")); err != nil {
		return a, err
	}
	scheme := runtime.NewScheme()
	a.admitted = a.admission.Receiver
	a.admission.Client, err = client.New(mgr.GetConfig(), client.Options{Scheme: scheme, HTTPClient: mgr.GetHTTPClient(), Mapper: mgr.GetRESTMapper()})
	return a, errors.Join(err, registration.AddToScheme(scheme), metrics.Registry.Register(a.admitted.Calls))
}

// providers connects the sources to the mirror, and returns the reconciler that reports on them, still without client and clock.
func (a authors) providers(m *mirror.Mirror, news controller.Wakes) *controller.KubeProviderReconciler {
	r := &controller.KubeProviderReconciler{
		FactsReceived: func() bool { first, _ := a.facts.Received(); return !first.IsZero() },
		ExpectFacts:   func(sent bool) { a.facts.Expect(sent && a.audit != nil) },
	}
	if a.admission != nil {
		r.Admission, a.admission.Watched = a.admission.State, m.Watched
		a.admission.Turned = func(ctx context.Context) { news.Wake(ctx, types.NamespacedName{}) }
	}
	return r
}

// around returns a function that runs the mirror together with the sources. They end last, so that the last changes also get
// their authors.
func (a authors) around(m *mirror.Mirror) func(context.Context) error {
	var servers []manager.Runnable
	if a.audit != nil {
		servers = append(servers, a.audit)
	}
	if a.admission != nil {
		servers = append(servers, a.admission)
	}
	return func(ctx context.Context) error {
		ctx, cancel := context.WithCancelCause(ctx)
		defer cancel(nil)
		receiving, end := context.WithCancel(context.WithoutCancel(ctx))
		ended := make(chan error, len(servers))
		for _, server := range servers {
			go func() {
				err := server.Start(receiving)
				cancel(err) // without it, commits would have no author
				ended <- err
			}()
		}
		err := m.Start(ctx)
		end()
		for range servers {
			err = errors.Join(err, <-ended)
		}
		return err
	}
}
