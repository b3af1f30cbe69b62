package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/program/prerequisite"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// promSample is one series in the answer to an instant query.
type promSample struct {
	Labels map[string]string  `json:"metric"`
	Point  [2]json.RawMessage `json:"value"` // the time, and the value as a string
}

// promValues returns the values of the series in Prometheus' answer that have these labels, given as name=value.
func promValues(ctx context.Context, prometheus, query string, labels ...string) ([]float64, error) {
	body, err := get(ctx, prometheus+"/api/v1/query?"+url.Values{"query": {query}}.Encode())
	if err != nil {
		return nil, err
	}
	var answer struct {
		Status string
		Data   struct{ Result []promSample }
	}
	if err := json.Unmarshal(body, &answer); err != nil || answer.Status != "success" {
		return nil, fmt.Errorf("query %s: %s", query, body)
	}
	var values []float64
	for _, sample := range answer.Data.Result {
		matches := true
		for _, label := range labels {
			name, value, _ := strings.Cut(label, "=")
			matches = matches && sample.Labels[name] == value
		}
		value, err := strconv.ParseFloat(strings.Trim(string(sample.Point[1]), `"`), 64)
		if err != nil {
			return nil, err
		}
		if matches {
			values = append(values, value)
		}
	}
	return values, nil
}

// dashboardQueries returns the query of each panel by its title, with Grafana's variable replaced.
func dashboardQueries(file string) map[string]string {
	GinkgoHelper()
	content, err := os.ReadFile(file)
	Expect(err).NotTo(HaveOccurred())
	var dashboard struct {
		Panels []struct {
			Title   string
			Targets []struct{ Expr string }
		}
	}
	Expect(json.Unmarshal(content, &dashboard)).To(Succeed())
	queries := map[string]string{}
	for _, panel := range dashboard.Panels {
		Expect(panel.Targets).To(HaveLen(1), panel.Title)
		queries[panel.Title] = strings.ReplaceAll(panel.Targets[0].Expr, "$__rate_interval", "5m")
	}
	Expect(queries).To(HaveLen(len(dashboard.Panels)), "each panel has its own title")
	return queries
}

var _ = Describe("A real Prometheus", Label("monitoring", "alone"), func() {
	It("answers each query of the dashboard, and sees the causes of the alerts", Label("soak"), storyBound, func(ctx SpecContext) {
		prerequisite.Command(GinkgoT(), "the dashboard and the alerts on a running Holdfast", cluster.Prometheus)
		files := filepath.Join(world.Checkout(), "charts", "holdfast", "files", "monitoring")
		panels, rules := dashboardQueries(filepath.Join(files, "dashboard.json")), filepath.Join(files, "alerts.yaml")
		prometheus, err := world.StartPrometheus(ctx, rules)
		Expect(err).NotTo(HaveOccurred())
		DeferCleanup(world.StopPrometheus)
		values := func(query string, labels ...string) AsyncAssertion {
			return Eventually(func() ([]float64, error) { return promValues(ctx, prometheus, query, labels...) }, time.Minute, 200*time.Millisecond)
		}
		one, positive := ConsistOf(1.0), ContainElement(BeNumerically(">", 0))

		By("a team at rest")
		t := gatedTeam(ctx, "monitored", false, map[string]string{"apps/extra.yaml": coreObject("ConfigMap", "extra", "data: {a: b}")})
		const target, trigger = "target=monitored/web", "trigger=monitored/web"
		Expect(t.Gate(ctx, "safety: {allow: [Create, Update]}")).To(Succeed())
		values("up").Should(ConsistOf(1.0, 1.0))
		values("holdfast_gitmirror_behind_seconds", trigger).Should(ConsistOf(0.0))
		values(panels["Blocked"]).Should(HaveLen(1), "a number, also if no plan is blocked")
		values("ALERTS", "alertname=HoldfastGitmirrorAway").Should(BeEmpty())

		By("two edits are applied, so that each counter has a first value and a later one")
		for _, value := range []string{"debug", "trace"} {
			Expect(t.EnsureApplied(ctx, t.edit(ctx, `patch configmap settings -p {"data":{"level":"`+value+`"}}`))).Error().NotTo(HaveOccurred())
			values(fmt.Sprint("timestamp(up) * 1000 > ", time.Now().UnixMilli())).Should(HaveLen(2), "both programs have been scraped since")
		}

		By("the gate blocks a deletion, and an edit of that object is refused")
		_, err = t.AwaitBlocked(ctx, push(ctx, t.Team, "Tidy up", map[string]string{"apps/extra.yaml": ""}), "extra")
		Expect(err).NotTo(HaveOccurred())
		kubectl(ctx, cluster.Alice, "-n", t.Name, "patch", "configmap", "extra", "-p", `{"data":{"a":"c"}}`)
		Expect(t.AwaitEvent(ctx, v1alpha1.ReasonEditRefused, "web")).To(ContainSubstring("extra"))

		By("an edit waits for a suspended GitTarget")
		patched(ctx, t.Name, "gittarget", "web", `{"spec":{"suspend":true}}`)
		gitTarget, err := t.Target(ctx)
		Expect(err).NotTo(HaveOccurred())
		Expect(t.AwaitReason(ctx, gitTarget, v1alpha1.ConditionPushed, v1alpha1.ReasonTargetSuspended)).Error().NotTo(HaveOccurred())
		editLevel(ctx, cluster.Alice, t.Name, "warn")

		values(panels["Edits that cannot reach Git"], target, "reason=TargetSuspended").Should(one)
		values(panels["Refused edits"], "kind=ConfigMap").Should(positive)
		values(panels["Blocked plans"], trigger, "action=Delete", "commit="+head(ctx, t.Team)).Should(one)
		values(panels["Behind, by trigger"], trigger, "kind=FluxTrigger").Should(positive)
		values(panels["Unresolved operations"]).Should(HaveLen(1))
		for title, query := range panels {
			if title != "Unresolved operations" && title != "Without a holder" {
				values(query).Should(positive, title)
			}
		}
		values("ALERTS", "alertname=HoldfastEditsWaiting", target).Should(one)
		values("ALERTS", "alertname=HoldfastBlocked", trigger).Should(one)

		By("a refused edit of another team stays for an hour")
		staying := team(ctx, scene.Options{Name: "monitored-stay", RefusedEditsStay: time.Hour, Files: map[string]string{
			"apps/kustomization.yaml": "commonAnnotations: {tier: standard}\nresources: [settings.yaml]\n",
			"apps/settings.yaml":      scene.Settings("monitored-stay", "info"),
		}})
		seen(ctx, staying)
		kubectl(ctx, cluster.Alice, "-n", staying.Name, "annotate", "--overwrite", "configmap/settings", "tier=hot")
		values("ALERTS", "alertname=HoldfastStayEndsSoon", "target=monitored-stay/web", "object=ConfigMap monitored-stay/settings").Should(one)

		By("each metric that an alert names exists; promtool tests the alert that takes half an hour")
		text, err := os.ReadFile(rules)
		Expect(err).NotTo(HaveOccurred())
		for _, metric := range regexp.MustCompile(`holdfast_\w+`).FindAllString(string(text), -1) {
			values(metric).ShouldNot(BeEmpty(), metric)
		}

		By("the holder stops")
		values("holdfast_gitmirror_holder_missing", trigger).Should(ConsistOf(0.0))
		Expect(world.StopHolder(true)).To(Succeed())
		DeferCleanup(func(ctx SpecContext) { Expect(world.StartHolder(ctx)).To(Succeed()) }, NodeTimeout(time.Minute))
		values("holdfast_gitmirror_holder_missing", trigger).Should(one)
		values(panels["Without a holder"]).Should(positive)
		values("ALERTS", "alertname=HoldfastHolderAway", "kind=FluxTrigger").Should(one)
	})
})
