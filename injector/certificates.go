package main

import (
	"context"
	"net/http"
	"path"

	"github.com/open-policy-agent/cert-controller/pkg/rotator"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/webhook"
)

// ownName is the name of the injector's Service, and the default name of its Secret and MutatingWebhookConfiguration.
const ownName = "holdfast-injector"

// +kubebuilder:rbac:groups="",namespace=holdfast-system,resources=secrets,resourceNames=holdfast-injector;holdfast-injector-certificates,verbs=list;watch;update
// +kubebuilder:rbac:groups=admissionregistration.k8s.io,resources=mutatingwebhookconfigurations,resourceNames=holdfast-injector,verbs=list;watch;update

// rotateCertificates keeps a certificate for the webhook in the Secret, which kubelet mounts, and its authority in the
// webhook configuration. It closes ready once both are there.
func rotateCertificates(mgr ctrl.Manager, s settings, ready chan struct{}) error {
	return rotator.AddRotator(ownObjects{mgr, s}, &rotator.CertRotator{
		SecretKey:      types.NamespacedName{Namespace: s.namespace, Name: s.secret},
		CertDir:        s.certificates,
		CAName:         ownName,
		CAOrganization: ownName,
		DNSName:        ownName + "." + s.namespace + ".svc",
		IsReady:        ready,
		Webhooks:       []rotator.WebhookInfo{{Name: s.configuration, Type: rotator.Mutating}},
		FieldOwner:     ownName,
	})
}

// ownObjects is the manager for the rotator. The rotator makes a cache of every Secret in the namespace and every webhook
// configuration. Here its requests ask for the injector's own objects alone, because the injector may read no others.
type ownObjects struct {
	ctrl.Manager
	names settings
}

// GetConfig returns the configuration for the cache of the rotator.
func (m ownObjects) GetConfig() *rest.Config {
	config := rest.CopyConfig(m.Manager.GetConfig())
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return selectOwn{next, m.names} })
	return config
}

type selectOwn struct {
	next  http.RoundTripper
	names settings
}

func (s selectOwn) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	query := r.URL.Query()
	name := s.names.configuration
	if path.Base(r.URL.Path) == "secrets" {
		name = s.names.secret
	}
	query.Set("fieldSelector", "metadata.name="+name)
	r.URL.RawQuery = query.Encode()
	return s.next.RoundTrip(r)
}

// certifiedServer starts the webhook server when ready is closed, because the server needs its certificate to start.
type certifiedServer struct {
	webhook.Server
	ready <-chan struct{}
}

func (s certifiedServer) Start(ctx context.Context) error {
	select {
	case <-s.ready:
		return s.Server.Start(ctx)
	case <-ctx.Done():
		return nil
	}
}
