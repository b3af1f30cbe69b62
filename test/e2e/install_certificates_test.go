package e2e

import (
	"context"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"github.com/open-policy-agent/cert-controller/pkg/rotator"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/test/cluster"
)

var _ = Describe("The caBundle of the webhook", Label("install", "alone"), func() {
	It("comes back after it was removed", Label("soak"), storyBound, func(ctx SpecContext) {
		injecting(ctx)
		kubectl(ctx, cluster.Admin, "patch", "mutatingwebhookconfiguration", "holdfast-injector", "--type=json", "-p",
			`[{"op":"remove","path":"/webhooks/0/clientConfig/caBundle"}]`)
		Eventually(func() []byte { return configuration(ctx).Webhooks[0].ClientConfig.CABundle }, "30s", "100ms").ShouldNot(BeEmpty())
	})
})

var _ = Describe("The certificate of the webhook", Label("install", "alone"), func() {
	It("is renewed before its end, under the same authority", Label("soak"), storyBound, func(ctx SpecContext) {
		injecting(ctx)
		Expect(world.StopInjector(true)).To(Succeed())
		var secret corev1.Secret
		name := types.NamespacedName{Namespace: cluster.InjectorNamespace, Name: "holdfast-injector"}
		Expect(admin().Get(ctx, name, &secret)).To(Succeed())
		authority, err := tls.X509KeyPair(secret.Data["ca.crt"], secret.Data["ca.key"])
		Expect(err).NotTo(HaveOccurred())
		issuer := rotator.CertRotator{DNSName: name.Name + "." + name.Namespace + ".svc", ExtKeyUsages: &[]x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}}
		secret.Data["tls.crt"], secret.Data["tls.key"], err = issuer.CreateCertPEM(
			&rotator.KeyPairArtifacts{Cert: authority.Leaf, Key: authority.PrivateKey.(*rsa.PrivateKey)}, time.Now(), time.Now().AddDate(0, 1, 0))
		Expect(err).NotTo(HaveOccurred())
		Expect(admin().Update(ctx, &secret)).To(Succeed())

		Expect(world.StartInjector(ctx, 2)).To(Succeed())
		Eventually(func(g Gomega) {
			g.Expect(admin().Get(ctx, name, &secret)).To(Succeed())
			renewed, err := tls.X509KeyPair(secret.Data["tls.crt"], secret.Data["tls.key"])
			g.Expect(err).NotTo(HaveOccurred())
			g.Expect(renewed.Leaf.NotAfter).To(BeTemporally(">", time.Now().AddDate(0, 6, 0)))
			g.Expect(renewed.Leaf.CheckSignatureFrom(authority.Leaf)).To(Succeed())
		}, "30s", "100ms").Should(Succeed())
	})
})

func configuration(ctx context.Context) *admissionregistrationv1.MutatingWebhookConfiguration {
	GinkgoHelper()
	var c admissionregistrationv1.MutatingWebhookConfiguration
	Expect(admin().Get(ctx, types.NamespacedName{Name: "holdfast-injector"}, &c)).To(Succeed())
	return &c
}
