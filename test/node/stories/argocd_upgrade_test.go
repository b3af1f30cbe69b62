package stories

import (
	"fmt"
	"path/filepath"
	"regexp"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
)

// storedHoldRelease is the commit of the last release that has no local hold.
const storedHoldRelease = "6cccc84a"

// patchOfSet returns the command in a message that patches an ApplicationSet.
func patchOfSet(message string) string {
	GinkgoHelper()
	command := regexp.MustCompile(`kubectl -n argocd patch applicationset[^']*'[^']*'`).FindString(message)
	Expect(command).NotTo(BeEmpty(), message)
	return command
}

// upgradeArgoCDPolicy upgrades a policy that holds a plain Application and an ApplicationSet, and then switches its hold.
func upgradeArgoCDPolicy(ctx SpecContext) {
	const (
		plain, generated, later = "stored-plain", "stored-generated", "stored-later"
		switchTo                = "holdfast adopt --all --follow --yes --hold "
	)
	apps := []string{plain, generated}
	checkout := importRelease(ctx, storedHoldRelease, "")
	f := newArgoCDFleet(ctx, "stored", plain, generated, later)
	f.generate(ctx, generated)

	By("the release advises to turn automated sync off in the template, and then holds both apps")
	released := withBotToken() + filepath.Join(checkout, "image", "holdfast")
	adopt := released + " adopt --all --follow --yes --username bot --password-file token"
	shell(ctx, released+" install --yes --applier argocd --image "+chartImageOf(checkout))
	shell(ctx, patchOfSet(fails(ctx, adopt)))
	eventuallyField(ctx, cluster.ArgoCDNamespace, "application/"+generated, "{.spec.syncPolicy.automated.enabled}").Should(Equal("false"))
	const application = "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: %s, namespace: argocd}\nspec: %s\n"
	Expect(world.Apply(ctx, fmt.Sprintf(application, plain, f.spec(plain)))).To(Succeed())
	areSynced(ctx, "info", plain)
	Expect(shell(ctx, adopt)).To(ContainSubstring("2 held"))
	f.deploys(ctx, "before", apps...)

	By("the upgrade keeps the stored hold, and pushes are still deployed")
	f.editsSurvive(ctx, apps, func() {
		shell(ctx, outsideCheckout()+onTerminal(typedIn("operate/upgrade.md")[0], "y"))
		Expect(holderOf(argoCDWorkload.pod(ctx))).To(HaveField("Image", chartImage()))
		haveHold(ctx, v1alpha1.HoldStored, apps...)
	})
	Expect(liveField(ctx, "", "mutatingwebhookconfigurations", "{.items[*].webhooks[*].name}")).NotTo(ContainSubstring("hold.holdfast.dev"))
	f.deploys(ctx, "upgraded", apps...)

	By("a new app of the ApplicationSet is deployed, although its automated sync is off")
	kubectl(ctx, "-n", cluster.ArgoCDNamespace, "patch", "applicationset/"+f.name, "--type=json", "-p",
		`[{"op":"add","path":"/spec/generators/0/list/elements/-","value":{"app":"`+later+`"}}]`)
	areSynced(ctx, "info", later)
	haveHold(ctx, v1alpha1.HoldStored, later)

	By("the chart's value alone switches no hold")
	syncs := lastSyncs(ctx)
	shell(ctx, outsideCheckout()+"holdfast install --yes --set argocd.localHold=true")
	eventuallyField(ctx, "", "kubeprovider/default", "{.status.localHold}").Should(Equal("true"))
	haveHold(ctx, v1alpha1.HoldStored, apps...)
	Expect(lastSyncs(ctx)).To(Equal(syncs))

	toLocal := func() {
		shell(ctx, switchTo+"local")
		haveHold(ctx, v1alpha1.HoldLocal, plain)
		eventuallyField(ctx, cluster.ArgoCDNamespace, "argocdtrigger/"+generated, "{.status.hold.cause}").ShouldNot(BeEmpty())
		haveHold(ctx, v1alpha1.HoldStored, generated)
	}
	By("the policy switches to the local hold without a sync, and the template keeps its apps in the stored hold")
	f.editsSurvive(ctx, apps, toLocal)
	f.deploys(ctx, "local", apps...)

	By("and back")
	f.editsSurvive(ctx, apps, func() {
		shell(ctx, switchTo+"stored")
		haveHold(ctx, v1alpha1.HoldStored, apps...)
	})
	f.deploys(ctx, "stored", apps...)

	By("after the reverse patch, the apps of the ApplicationSet get the local hold too")
	f.editsSurvive(ctx, apps, func() {
		toLocal()
		shell(ctx, patchOfSet(liveField(ctx, cluster.ArgoCDNamespace, "argocdtrigger/"+generated, "{.status.hold.cause}")))
		haveHold(ctx, v1alpha1.HoldLocal, generated, later)
	})
	healthy(ctx)

	nothingWaits(ctx)
	shell(ctx, "holdfast uninstall --yes")
	f.deploys(ctx, "alone", plain, generated, later)
}
