package e2e

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// maskWord begins each mask of a value.
const maskWord = "holdfast-mask1"

// passwordBook makes random passwords, and remembers the word by which each can be found.
type passwordBook map[string]string

// next returns a password with characters that JSON, YAML and Flux's variables treat specially. use says what it is for.
func (b passwordBook) next(use string) string {
	b[use] = rand.Text()
	return b[use] + ` "<&>\ $x`
}

// expectOnlyIn checks that no other place than these has a password.
func (b passwordBook) expectOnlyIn(e evidence, places ...string) {
	GinkgoHelper()
	for use, word := range b {
		Expect(e.placesOf(word)).To(Or(BeEmpty(), HaveEach(BeElementOf(places))), "the password %s", use)
	}
}

func (s *sopsSite) leakStories() {
	It("no password leaves its Secret and its SOPS file, whatever becomes of the edit", SpecTimeout(6*time.Minute), func(ctx SpecContext) {
		passwords, found, control := passwordBook{}, evidence{}, rand.Text()
		first := passwords.next("of the first commit")
		o := s.withLogin(ctx, "sops-leak", loginManifest(first, "  labels: {tier: gold}\n", ""))
		narrow := strings.Replace(loginManifest(first, "", ""), "name: login", "name: narrow", 1)
		o.Files["apps/narrow.yaml"] = s.encrypted(ctx, "narrow.yaml", narrow, "--encrypted-regex=^password$")
		t := newSOPSTeam(ctx, o)
		inGit := func() string { return t.secretIn(ctx, loginFile).StringData["password"] }

		By("a patch in the mode Watch")
		watching := holdfast(ctx, cluster.Admin, "adopt", t.applier(), "--watch", "--age-key", scene.AgeKey, "--yes", "--timeout=90s")
		Expect(watching.code).To(BeZero(), watching.out+watching.errs)
		found.addOutput(watching)
		Expect(t.AwaitReason(ctx, t.target(), v1alpha1.ConditionSecretsMirrored, v1alpha1.ReasonSucceeded)).Error().NotTo(HaveOccurred())
		badEdit(ctx, t.Team, setPassword("login", passwords.next("that is watched")))
		answers(ctx, t.Team, cluster.Admin, "why secret/login", "Watched .* would be written to "+loginFile)
		found.collect(ctx, s.gitmirrors, t)
		badEdit(ctx, t.Team, setPassword("login", first))
		found.addOutput(t.adopt(ctx))

		By("a patch, and an apply, which repeats the password in an annotation")
		patchedTo := passwords.next("of the patch")
		t.commits(ctx, setPassword("login", patchedTo))
		Expect(inGit()).To(Equal(patchedTo))
		appliedTo, before := passwords.next("of the apply"), head(ctx, t.Team)
		piped(ctx, cluster.Alice, loginManifest(appliedTo, "", ""), "-n", t.Name, "apply", "-f", "-")
		t.awaitCommit(ctx, before)
		Expect(inGit()).To(Equal(appliedTo))

		By("a rejected push, and a failover")
		accept := t.rejectPushes()
		waiting, before := passwords.next("that waits"), head(ctx, t.Team)
		piped(ctx, cluster.Alice, loginManifest(waiting, "", ""), "-n", t.Name, "apply", "-f", "-")
		badEdit(ctx, t.Team, `patch configmap/settings -p {"data":{"control":"`+control+`"}}`)
		home := &scene.Team{Options: scene.Options{Name: cluster.HoldfastNamespace}}
		Eventually(keptEdits, time.Minute, 500*time.Millisecond).WithArguments(ctx, home).Should(BeNumerically(">=", 2))
		found.collect(ctx, s.gitmirrors, t)
		Expect(leaderOf(ctx, s.gitmirrors).Kill()).To(Succeed())
		accept()
		Eventually(changesSince, healBound, time.Second).WithArguments(ctx, t.Team, before).
			Should(ConsistOf(cluster.Alice+" M "+loginFile, cluster.Alice+" M apps/settings.yaml"))
		Expect(inGit()).To(Equal(waiting))

		By("an undo")
		t.commits(ctx, setPassword("login", passwords.next("that is undone")))
		undone := holdfast(ctx, cluster.Alice, "undo", "secret/login", "-n", t.Name, "--yes")
		Expect(undone.code).To(BeZero(), undone.errs)
		Expect(undone.errs).To(ContainSubstring("restores the old values"))
		found.addOutput(undone)
		Expect(inGit()).To(Equal(waiting))
		lives(ctx, t.Team, "secret/login", "{.data.password}", inBase64(waiting))

		By("a key that would be in the clear, and a file with a wrong MAC")
		broken := push(ctx, t.Team, "Relabel", map[string]string{loginFile: strings.Replace(t.file(ctx, loginFile), "tier: gold", "tier: silver", 1)})
		Expect(t.AwaitApplied(ctx, broken)).Error().NotTo(HaveOccurred())
		badEdit(ctx, t.Team, fmt.Sprintf(`patch secret/narrow -p {"data":{"token":%q}}`, inBase64(passwords.next("that would be in the clear"))))
		badEdit(ctx, t.Team, setPassword("login", passwords.next("for the broken file")))
		t.awaitEvent(ctx, "EditRefused: .*/narrow")
		t.awaitEvent(ctx, "EditRefused: .*/login.*MAC")
		Expect(head(ctx, t.Team)).To(Equal(broken))
		found.collect(ctx, s.gitmirrors, t)
		found.addOutput(holdfast(ctx, cluster.Admin, "doctor"))

		By("the push that resets the refused password")
		t.pushLevel(ctx, "debug")
		t.awaitEvent(ctx, "SecretReset: .*/login")
		found.add("the last Events", []byte(t.events(ctx)))
		found.addLogs()

		By("the search")
		Expect(found.placesOf(control)).To(ContainElements(inServer, inJournal, inBackup), "the search finds a value of a ConfigMap")
		Expect(found.placesOf(passwords["that waits"])).To(ContainElement("Secret sops-leak/login"), "the search finds the password in its Secret")
		passwords.expectOnlyIn(found, "Secret sops-leak/login", "Secret sops-leak/narrow")
		Expect(found.placesOf(maskWord)).To(ConsistOf(inJournal, inBackup))
		Expect(found.placesOf(s.sops.GitmirrorKey[len("AGE-SECRET-KEY-1"):])).To(HaveEach(HaveSuffix("/" + scene.AgeKey)))
	})

	It("no password is in a pull request, and the new one stays live until the merge", Label("review"), reviewBound, func(ctx SpecContext) {
		var host reviewHost
		host.start(ctx)
		passwords, found := passwordBook{}, evidence{}
		o := s.withLogin(ctx, "sops-review", loginManifest(passwords.next("of the first commit"), "", ""))
		review := host.team(ctx, o)
		t := sopsTeam{review.Team}
		Expect(t.AllowSecrets(ctx, t.Name)).To(Succeed())
		review.hold(ctx, func(objects []client.Object) {
			part[*v1alpha1.GitTarget](objects).Spec.Secrets = &v1alpha1.GitTargetSecrets{AgeKeyRef: v1alpha1.LocalReference{Name: scene.AgeKey}}
		})
		Expect(t.AwaitSecretsMirrored(ctx, t.In("web"))).To(Succeed())

		proposed := passwords.next("in review")
		request := review.propose(ctx, cluster.Alice, setPassword("login", proposed))
		Expect(t.AwaitApplied(ctx, review.pushChange(ctx, "main", "level: info", "level: debug", "apps/settings.yaml"))).Error().NotTo(HaveOccurred())
		Expect(secretValue(ctx, t.Team, "login", "password")).To(Equal(proposed))
		found.collect(ctx, s.gitmirrors, t)
		review.merge(ctx, request, "squash")
		Expect(s.sops.Decrypt(ctx, loginFile, review.file(ctx, "main", loginFile)+"\n")).To(ContainSubstring(passwords["in review"]))
		Expect(secretValue(ctx, t.Team, "login", "password")).To(Equal(proposed))

		review.git(ctx, "fetch", "origin", "+refs/*:refs/host/*")
		found.addRepositories(ctx, inServer, review.clone)
		for _, path := range []string{"/pulls?state=all", "/issues/comments"} {
			var answer json.RawMessage
			Expect(review.call(ctx, http.MethodGet, path, "", &answer)).To(Succeed())
			found.add("the requests of the host", answer)
		}
		found.addLogs()
		Expect(found.placesOf("data.password")).To(ContainElement("the requests of the host"), "the search finds the name of the key")
		passwords.expectOnlyIn(found, "Secret sops-review/login")
		Expect(found.placesOf(maskWord)).To(Or(BeEmpty(), HaveEach(BeElementOf(inJournal, inBackup))))
	})
}
