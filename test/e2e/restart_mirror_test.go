package e2e

import (
	"context"
	"fmt"
	"math/rand"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/gitmirror/apply"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// stopGitmirror ends gitmirror for the length of a story at most, gracefully or not.
func stopGitmirror(graceful bool) {
	GinkgoHelper()
	DeferCleanup(func(ctx SpecContext) {
		if !world.Running(cluster.Gitmirror) {
			runGitmirror(ctx)
		}
	})
	Expect(world.StopGitmirror(graceful)).To(Succeed())
}

// startGitmirror starts gitmirror again and waits until it has seen what the team has. What is edited before that is not
// seen as an edit. From then on edits of the team are not collected.
func startGitmirror(ctx context.Context, t *scene.Team) {
	GinkgoHelper()
	kubectl(ctx, cluster.Admin, "-n", t.Name, "patch", "gittarget", "web", "--type=merge", "-p", `{"spec":{"commit":{"idleTimeout":"0s"}}}`)
	runGitmirror(ctx)
	Expect(t.Await(ctx, "the Deployment and the ConfigMap that Flux placed are seen", func(ctx context.Context) (bool, string, error) {
		n, err := gitmirrorMetric(ctx, `holdfast_gitmirror_changes_total{outcome="PlacedByApplier"}`)
		return n >= 2, fmt.Sprint(n), err // it serves metrics a moment after it takes audit events
	})).To(Succeed())
}

// request is the id of the team's newest request.
func request(ctx context.Context, t *scene.Team) string {
	GinkgoHelper()
	f, err := t.Trigger(ctx)
	Expect(err).NotTo(HaveOccurred())
	return f.Status.Request.ID
}

// gitmirrorMetric is the value of one of gitmirror's metrics, 0 when there is none yet.
func gitmirrorMetric(ctx context.Context, series string) (float64, error) {
	page, err := get(ctx, world.GitmirrorMetricsURL())
	for line := range strings.Lines(string(page)) {
		if value, ok := strings.CutPrefix(line, series+" "); ok {
			return strconv.ParseFloat(strings.TrimSpace(value), 64)
		}
	}
	return 0, err
}

var _ = Describe("gitmirror that is stopped", Label("mirror", "alone"), func() {
	It("pushes what it collects before it ends, each edit by its author", Label("soak"), storyBound, func(ctx SpecContext) {
		t := mirrored(ctx, scene.Options{Name: "team-sigterm", Idle: 30 * time.Second})
		before := head(ctx, t)
		kubectl(ctx, cluster.Bob, "-n", t.Name, "set", "env", "deployment/web", "GREETING=first")
		kubectl(ctx, cluster.Alice, "-n", t.Name, "scale", "deployment/web", "--replicas=3")
		stopGitmirror(true) // the name of the last edit's author may not have arrived yet
		log, err := world.Git.Log(ctx, t.Name, "main")
		Expect(err).NotTo(HaveOccurred())
		Expect(log).To(HaveLen(3))
		Expect([]string{log[0].AuthorEmail, log[1].AuthorEmail, log[2].Hash}).To(Equal([]string{cluster.Alice, cluster.Bob, before}))

		startGitmirror(ctx, t)
		follows(ctx, t, log[0].Hash)
	})

	It("and killed still commits the edits that it had collected, each by its author", Label("first"), storyBound, func(ctx SpecContext) {
		t := settledTeam(ctx, scene.Options{Name: "team-sigkill", Idle: 30 * time.Second})
		before := head(ctx, t)
		edits := `holdfast_gitmirror_changes_total{outcome="Edit"}`
		count, err := gitmirrorMetric(ctx, edits)
		Expect(err).NotTo(HaveOccurred())
		kubectl(ctx, cluster.Alice, "-n", t.Name, "scale", "deployment/web", "--replicas=3")
		Expect(t.Await(ctx, "the edit is collected", func(ctx context.Context) (bool, string, error) {
			now, err := gitmirrorMetric(ctx, edits)
			return now > count, fmt.Sprint(now), err
		})).To(Succeed())
		Expect(head(ctx, t)).To(Equal(before))
		stopGitmirror(false)
		startGitmirror(ctx, t)
		_, err = t.AwaitCommit(ctx, before, cluster.Alice)
		Expect(err).NotTo(HaveOccurred())
		caughtUp(ctx, t)
		Expect(fieldOf(ctx, t.Name, "deployment/web", "{.spec.replicas}")).To(Equal("3"))
	})

	It("finds the edits that were made meanwhile and their authors, before an apply undoes them", storyBound, func(ctx SpecContext) {
		t := settledTeam(ctx, scene.Options{Name: "team-meanwhile"})
		stopGitmirror(true)
		kubectl(ctx, cluster.Alice, "-n", t.Name, "set", "image", "deployment/web", "web=registry.example/web:2.0")
		kubectl(ctx, cluster.Bob, "-n", t.Name, "patch", "configmap", "settings", "--type=merge", "-p", `{"data":{"level":"trace"}}`)
		kubectl(ctx, cluster.Bob, "-n", t.Name, "set", "env", "deployment/web", "ADDED=yes")
		pushed := push(ctx, t, "Another field", map[string]string{"README.md": "Pushed meanwhile.\n"})
		startGitmirror(ctx, t)

		caughtUp(ctx, t)
		log, err := world.Git.Log(ctx, t.Name, "main")
		Expect(err).NotTo(HaveOccurred())
		authors := map[string]bool{}
		for i := 0; log[i].Hash != pushed; i++ {
			authors[log[i].AuthorEmail] = true
		}
		Expect(authors).To(Equal(map[string]bool{cluster.Alice: true, cluster.Bob: true}))
		Expect(fieldOf(ctx, t.Name, "deployment/web", "{.spec.template.spec.containers[0].image}")).To(Equal("registry.example/web:2.0"))
		Expect(fieldOf(ctx, t.Name, "configmap/settings", "{.data.level}")).To(Equal("trace"))
		Expect(world.Git.ReadFile(ctx, t.Name, head(ctx, t), "apps/web.yaml")).To(And(ContainSubstring("image: registry.example/web:2.0"), ContainSubstring("name: ADDED"), ContainSubstring("# enough for the night")))
	})

	It("finds who deleted an object meanwhile, and removes its document", Label("soak"), storyBound, func(ctx SpecContext) {
		t := settledTeam(ctx, scene.Options{Name: "team-gone-meanwhile"})
		before := head(ctx, t)
		stopGitmirror(true)
		kubectl(ctx, cluster.Bob, "-n", t.Name, "delete", "configmap", "settings")
		runGitmirror(ctx)
		_, err := t.AwaitCommit(ctx, before, cluster.Bob)
		Expect(err).NotTo(HaveOccurred())
		caughtUp(ctx, t)
		_, err = world.Git.ReadFile(ctx, t.Name, head(ctx, t), "apps/settings.yaml")
		Expect(err).To(HaveOccurred())
		Expect(kubectl(ctx, cluster.Admin, "-n", t.Name, "get", "configmap", "settings", "--ignore-not-found")).To(BeEmpty())
	})

	It("takes back an apply that no holder has begun, so that it undoes no later edit", Label("soak"), storyBound, func(ctx SpecContext) {
		t := settledTeam(ctx, scene.Options{Name: "team-taken-back"})
		crashHolder()
		pushed := push(ctx, t, "Log more", map[string]string{"apps/settings.yaml": scene.Settings(t.Name, "debug")})
		requested := func(ctx context.Context) (bool, string, error) {
			f, err := t.Trigger(ctx)
			return err == nil && f.Status.Request != nil && f.Status.Request.Commit == pushed, "", err
		}
		Expect(t.Await(ctx, "the apply is asked for", requested)).To(Succeed())
		stopGitmirror(true)
		Expect(requested(ctx)).To(BeFalse())

		kubectl(ctx, cluster.Bob, "-n", t.Name, "scale", "deployment/web", "--replicas=4")
		Expect(world.StartHolder(ctx)).To(Succeed())
		startGitmirror(ctx, t)
		c, err := t.AwaitCommit(ctx, pushed, cluster.Bob)
		Expect(err).NotTo(HaveOccurred())
		Expect(t.AwaitApplied(ctx, c.Hash)).NotTo(BeNil())
		Expect(fieldOf(ctx, t.Name, "deployment/web", "{.spec.replicas}")).To(Equal("4"))
	})

	DescribeTable("or killed at any moment loses no edit, doubles none, and names no wrong author", Label("lossless", "soak"), func(ctx SpecContext, seed int64) {
		t := settledTeam(ctx, scene.Options{Name: fmt.Sprint("team-lossless-", seed), Idle: time.Second})
		stopGitmirror(true)
		random, typed, others := rand.New(rand.NewSource(seed)), map[string]string{}, map[string]string{}
		for i := range 30 {
			user, key := []string{cluster.Alice, cluster.Bob}[random.Intn(2)], string(rune('a'+random.Intn(6)))
			typed[key] = fmt.Sprintf("%s-%d", strings.Split(user, "@")[0], i)
			kubectl(ctx, user, "-n", t.Name, "patch", "configmap", "settings", "--type=merge", "-p", fmt.Sprintf(`{"data":{%q:%q}}`, key, typed[key]))
			switch other := fmt.Sprint("other-", random.Intn(3)); {
			case i%3 > 0:
			case others[other] == "":
				others[other] = fmt.Sprint("made-", i)
				kubectl(ctx, user, "-n", t.Name, "create", "configmap", other, "--from-literal=state="+others[other])
			case random.Intn(2) == 0:
				others[other] = fmt.Sprint("changed-", i)
				kubectl(ctx, user, "-n", t.Name, "patch", "configmap", other, "--type=merge", "-p", fmt.Sprintf(`{"data":{"state":%q}}`, others[other]))
			default:
				others[other] = ""
				kubectl(ctx, user, "-n", t.Name, "delete", "configmap", other)
			}
			switch what := random.Intn(8); {
			case what == 0:
				push(ctx, t, "Another file", map[string]string{"README.md": fmt.Sprintln("Pushed after edit", i)})
			case what == 1 && world.Running(cluster.Gitmirror):
				Expect(world.StopGitmirror(true)).To(Succeed())
			case what < 4 && world.Running(cluster.Gitmirror):
				Expect(world.StopGitmirror(false)).To(Succeed())
				// An apply that is under way undoes what is edited during it, and nobody sees that now.
				Expect(t.Await(ctx, "no apply is under way", func(ctx context.Context) (bool, string, error) {
					f, err := t.Trigger(ctx)
					return err == nil && f.Status.Operation.FinishedAt != nil && f.Status.LastHandledRequest.ID == f.Status.Request.ID, "", err
				})).To(Succeed())
			case what < 4:
				runGitmirror(ctx)
			}
		}
		if !world.Running(cluster.Gitmirror) {
			runGitmirror(ctx)
		}
		Expect(t.Await(ctx, "Git has the last value of each field", func(ctx context.Context) (bool, string, error) {
			text, err := world.Git.ReadFile(ctx, t.Name, "main", "apps/settings.yaml")
			for key, value := range typed {
				if !strings.Contains(text, fmt.Sprintf("  %s: %s\n", key, value)) {
					return false, fmt.Sprintf("%s is not %s in\n%s", key, value, text), err
				}
			}
			return true, "", err
		})).To(Succeed())
		caughtUp(ctx, t)
		for key, value := range typed {
			Expect(fieldOf(ctx, t.Name, "configmap/settings", "{.data."+key+"}")).To(Equal(value))
		}

		By("and it has the objects that users have not deleted, as the cluster does")
		events := liveField(ctx, t.Name, "events", "{.items[*].message}")
		for other, state := range others {
			if strings.Contains(events, other+" is in Git and was not there when gitmirror started") {
				continue // the event came to a gitmirror that was killed
			}
			text, _ := world.Git.ReadFile(ctx, t.Name, "main", "apps/"+other+".yaml") // "" if there is none
			if text == "" && state != "" {                                            // the audit event of its creation came to a gitmirror that was killed
				answers(ctx, t, cluster.Admin, "why configmap/"+other, "Stray: ")
				Expect(fieldOf(ctx, t.Name, "configmap/"+other, "{.data.state}")).To(Equal(state), other)
				continue
			}
			says := BeEmpty()
			if state != "" {
				says = ContainSubstring("state: " + state)
			}
			Expect(text).To(says, "%s in Git", other)
			Expect(fieldOf(ctx, t.Name, "configmap/"+other, "{.data.state}")).To(Equal(state), other)
		}

		log, err := world.Git.Log(ctx, t.Name, "main")
		Expect(err).NotTo(HaveOccurred())
		seen, before := map[string]bool{}, map[string]bool{}
		for _, c := range slices.Backward(log) {
			text, err := world.Git.ReadFile(ctx, t.Name, c.Hash, "apps/settings.yaml")
			Expect(err).NotTo(HaveOccurred())
			now := map[string]bool{}
			for _, value := range regexp.MustCompile(`(alice|bob)-\d+`).FindAllString(text, -1) {
				now[value] = true
				if before[value] {
					continue
				}
				Expect(seen[value]).To(BeFalse(), "%s came back with %s", value, c.Message)
				seen[value] = true
				if c.AuthorEmail != "attribution-unresolved@holdfast.invalid" {
					Expect(c.AuthorEmail).To(HavePrefix(strings.Split(value, "-")[0]), value)
				}
			}
			before = now
		}
	}, Entry(nil, storyBound, int64(1)), Entry(nil, storyBound, int64(2)), Entry(nil, storyBound, int64(3)))
})

// caughtUp waits until gitmirror has dealt with the newest commit, and then applies the branch, with each edit that was on its way.
func caughtUp(ctx context.Context, t *scene.Team) {
	GinkgoHelper()
	Expect(t.Await(ctx, "the newest commit is applied, or needs no run", func(ctx context.Context) (bool, string, error) {
		f, err := t.JoinedTrigger(ctx)
		if err != nil {
			return false, "", err
		}
		tip, err := world.Git.Head(ctx, t.Name, "main")
		return apply.Settled(*f.Reported(), tip), scene.Say(f), err
	})).To(Succeed())
	said := holdfast(ctx, cluster.Admin, "apply", t.Name+"/web")
	Expect(said.code).To(BeZero(), said.out+said.errs)
}
