package e2e

import (
	"context"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

const debuggedState = "{.spec.replicas} {..containers[0].image} {..containers[0].env[*].name}"

// debugs runs holdfast debug as Alice, and returns what it prints.
func debugs(ctx context.Context, t *scene.Team, args ...string) string {
	GinkgoHelper()
	said := holdfast(ctx, cluster.Alice, append([]string{"debug", "-n", t.Name}, args...)...)
	Expect(said.code).To(BeZero(), said.out+said.errs+eventLines(ctx, t))
	return said.out + said.errs
}

// debuggingTeam returns a held team with plain manifests, in which Alice is debugging.
func debuggingTeam(ctx context.Context, o scene.Options) (s staySite) {
	GinkgoHelper()
	o.RefusedEditsStay = 72 * time.Hour
	s.Team = team(ctx, o)
	s.awaitMirrored(ctx)
	Expect(debugs(ctx, s.Team, "--for", "1h")).To(And(
		MatchRegexp(`^Until \d\d:\d\d.*, your edits in %s stay live and get no commit\. Then they are undone\.\n`, s.Name),
		ContainSubstring("share this login"), ContainSubstring("Argo CD's UI"),
	))
	return s
}

var _ = Describe("holdfast debug", Label("debug"), func() {
	underBothAppliers("keeps its user's edits live and out of Git, but for the fix, and undoes only those", "debug", nil, func(ctx context.Context, o scene.Options) {
		s := debuggingTeam(ctx, o)
		t := s.Team
		Expect(holdfast(ctx, cluster.Bob, "status", "-n", t.Name).out).To(ContainSubstring(cluster.Alice + " is debugging in " + t.Name))
		before := head(ctx, t)
		badEdit(ctx, t, "create deployment shell --image=registry.example/shell:1")
		badEdit(ctx, t, "set env deployment/shell TERM=xterm")
		badEdit(ctx, t, `patch configmap/settings -p {"data":{"level":"warn"}}`)
		s.stays(ctx, "set env deployment/web TRACE=on", "TRACE")
		s.stays(ctx, "scale deployment/web --replicas=3", "replicas")
		Expect(head(ctx, t)).To(Equal(before))

		By("a colleague's edit and the fix are committed, and a release goes live")
		kubectl(ctx, cluster.Bob, "-n", t.Name, "set", "env", "deployment/web", "REGION=north")
		Expect(t.AwaitCommit(ctx, before, cluster.Bob)).Error().NotTo(HaveOccurred())
		said := forced(ctx, t, cluster.Alice, "configmap/settings", "-m", "The level was too low")
		Expect(said.code).To(BeZero(), said.errs)
		s.pushText(ctx, "apps/web.yaml", "web:1.0", "web:2.0")
		Eventually(ctx, s.field).WithArguments(debuggedState).WithTimeout(time.Minute).Should(And(HavePrefix("3 registry.example/web:2.0"), ContainSubstring("TRACE")))

		By("the end undoes the rest, also a privilege, and names the new object")
		badEdit(ctx, t, `patch deployment/web -p {"spec":{"template":{"spec":{"containers":[{"name":"web","securityContext":{"privileged":true}}]}}}}`)
		Expect(debugs(ctx, t, "--end")).To(And(
			ContainSubstring("Your edits of apps/Deployment %s/web are undone", t.Name), ContainSubstring("You have created apps/Deployment %s/shell", t.Name),
			Not(ContainSubstring("settings")),
		))
		Expect(s.field(ctx, debuggedState+"{..privileged}")).To(Equal("1 registry.example/web:2.0 GREETING REGION"))
		Expect(fieldOf(ctx, t.Name, "configmap/settings", "{.data.level}")).To(Equal("warn"))
		awaitEventLine(ctx, t, "DebuggingEnded: .*new objects stay until you delete them: .*/shell")
		Expect(holdfast(ctx, cluster.Bob, "status", "-n", t.Name).out).NotTo(ContainSubstring("is debugging"))

		By("later edits are committed again, but give the new object no file")
		badEdit(ctx, t, "scale deployment/shell --replicas=2")
		committedBadEdit(ctx, t, "scale deployment/web --replicas=2")
		Expect(history(ctx, t, "main")).To(And(ContainSubstring("The level was too low"),
			Not(Or(ContainSubstring("TRACE"), ContainSubstring("shell"), ContainSubstring("privileged"), ContainSubstring("replicas: 3")))))
	})

	underBothAppliers("outlasts a restart of gitmirror, and its undo waits for a pause", "debug-restart", Label("soak"), func(ctx context.Context, o scene.Options) {
		s := debuggingTeam(ctx, o)
		t := s.Team
		Expect(holdfast(ctx, cluster.Alice, "debug", "-n", t.Name, "--for", "25h").code).To(Equal(2))
		Expect(holdfast(ctx, cluster.Alice, "debug", "-n", "default", "--target", t.Name+"/web")).To(refusedWith("does not mirror the namespace default"))
		Expect(holdfast(ctx, cluster.Bob, "debug", "-n", t.Name, "--end").out).To(ContainSubstring("You are not debugging"))
		restart := func() {
			Expect(world.StopGitmirror(false)).To(Succeed())
			runGitmirror(ctx)
		}
		badEdit(ctx, t, `patch configmap/settings -p {"data":{"level":"warn"}}`)
		s.stays(ctx, "set env deployment/web TRACE=on", "TRACE")
		Eventually(ctx, s.refusal).Should(HaveField("StaysUntil.Time", BeTemporally("~", time.Now().Add(time.Hour), 2*time.Minute)))
		restart()
		s.pushText(ctx, "apps/web.yaml", "web:1.0", "web:2.0")
		awaitExactly(ctx, t, "deployment/web", debuggedState, "1 registry.example/web:2.0 GREETING TRACE")
		s.stays(ctx, "scale deployment/web --replicas=3", "replicas")
		said := forced(ctx, t, cluster.Alice, "configmap/settings")
		Expect(said.code).To(BeZero(), said.errs)
		before := head(ctx, t)

		By("the time runs out during a pause, and gitmirror restarts again")
		Expect(holdfast(ctx, cluster.Admin, "suspend", t.Name+"/web").code).To(BeZero())
		debugs(ctx, t, "--for", "3s")
		awaitEventLine(ctx, t, "DebuggingEnded: .*an apply undoes the edits of apps/Deployment")
		Expect(debugs(ctx, t, "--end")).To(And(ContainSubstring("are still live"), ContainSubstring("during a pause")))
		restart()
		Expect(debugs(ctx, t, "--end")).To(ContainSubstring("are still live"))
		Expect(s.field(ctx, debuggedState)).To(Equal("3 registry.example/web:2.0 GREETING TRACE"))
		Expect(holdfast(ctx, cluster.Admin, "resume", t.Name+"/web").code).To(BeZero())
		awaitExactly(ctx, t, "deployment/web", debuggedState, "1 registry.example/web:2.0 GREETING")
		Eventually(ctx, s.refusal).WithTimeout(time.Minute).Should(BeZero())
		Expect(head(ctx, t)).To(Equal(before))
		Expect(fieldOf(ctx, t.Name, "configmap/settings", "{.data.level}")).To(Equal("warn"))
	})

	Context("in a Helm release", Label("helm"), func() {
		BeforeEach(runHelmController, NodeTimeout(30*time.Minute)) // a cold build is most of it

		underBothAppliers("ends without an upgrade, and also when its time is over", "debug-helm", Label("soak", "variant"), func(ctx context.Context, o scene.Options) {
			s := newStaySite(ctx, o, false)
			const state = "{.spec.replicas} {..livenessProbe.timeoutSeconds}"
			before := head(ctx, s.Team)
			debugs(ctx, s.Team)
			badEdit(ctx, s.Team, "scale deployment/web --replicas=2")
			badEdit(ctx, s.Team, "scale deployment/web --replicas=3")
			s.stays(ctx, fmt.Sprintf(timeoutFix, 5), "timeoutSeconds")
			s.correctsDrift(ctx)
			Expect(s.field(ctx, state)).To(Equal("3 5"))
			Expect(debugs(ctx, s.Team, "--end")).To(And(ContainSubstring("/web are undone"), Not(ContainSubstring("Warning"))))
			Expect(s.field(ctx, state)).To(Equal("1 1"))

			debugs(ctx, s.Team)
			s.stays(ctx, "scale deployment/web --replicas=4", "replicas")
			if !s.ArgoCD {
				Expect(fieldOf(ctx, s.Name, "helmreleases/web", "{.status.history[0].version}")).To(Equal("1"))
			}
			debugs(ctx, s.Team, "--for", "2s")
			awaitExactly(ctx, s.Team, "deployment/web", state, "1 1")
			Expect(head(ctx, s.Team)).To(Equal(before))
		})
	})
})
