package chart

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	monitoringv1 "github.com/prometheus-operator/prometheus-operator/pkg/apis/monitoring/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/internal/program/prerequisite"
)

// renderMonitoring renders the chart with these values below monitoring, and decodes one object strictly.
func renderMonitoring[T any](t *testing.T, monitoring, kind, name string) T {
	t.Helper()
	var set values
	if err := yaml.Unmarshal([]byte("monitoring: "+monitoring), &set); err != nil {
		t.Fatal(err)
	}
	var object T
	rendered := find(t, mustRender(t, set, install), kind, name)
	if err := runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(rendered.Object, &object, true); err != nil {
		t.Fatal(err)
	}
	return object
}

func renderAlerts(t *testing.T, overrides string) monitoringv1.PrometheusRuleSpec {
	t.Helper()
	set := "{alerts: {enabled: true, overrides: {" + overrides + "}}}"
	return renderMonitoring[monitoringv1.PrometheusRule](t, set, monitoringv1.PrometheusRuleKind, "holdfast").Spec
}

func readText(t *testing.T, path ...string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

func TestPromtoolAcceptsTheAlertsAndSeesThemFire(t *testing.T) {
	prerequisite.Command(t, "the alerts of the chart", "promtool")
	rules, err := yaml.Marshal(renderAlerts(t, ""))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for name, content := range map[string]string{"alerts.yaml": string(rules), "tests.yaml": readText(t, "testdata", "promtool.yaml")} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, args := range [][]string{{"check", "rules", "alerts.yaml"}, {"test", "rules", "tests.yaml"}} {
		cmd := exec.CommandContext(t.Context(), "promtool", args...)
		cmd.Dir = dir
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("promtool %s: %v\n%s", args[0], err, out)
		}
	}
}

func TestEachAlertHasARunbookAndATest(t *testing.T) {
	page, tests := readText(t, "..", "..", "docs", "alerts.md"), readText(t, "testdata", "promtool.yaml")
	rules := renderAlerts(t, "").Groups[0].Rules
	if sections := strings.Count(page, "\n## Holdfast"); sections != len(rules) {
		t.Errorf("%d alerts, and %d runbooks", len(rules), sections)
	}
	for _, rule := range rules {
		url := rule.Annotations["runbook_url"]
		if !strings.HasSuffix(url, "/docs/alerts.md#"+strings.ToLower(rule.Alert)) || !strings.Contains(page, "\n## "+rule.Alert+"\n") {
			t.Errorf("%s: %q leads to no runbook of that name", rule.Alert, url)
		}
		if row := ") | " + rule.Labels["severity"] + " | " + string(*rule.For) + " |"; !strings.Contains(page, strings.ToLower(rule.Alert)+row) {
			t.Errorf("%s: its row in docs/alerts.md lacks %q", rule.Alert, row)
		}
		if !strings.Contains(tests, "alertname: "+rule.Alert+"\n") {
			t.Errorf("%s: promtool does not test it", rule.Alert)
		}
	}
}

func TestAnOverrideChangesOnlyWhatItNames(t *testing.T) {
	var want []monitoringv1.Rule
	for _, rule := range renderAlerts(t, "").Groups[0].Rules {
		if rule.Alert == "HoldfastBehind" {
			rule.For, rule.Labels["team"], rule.Annotations["runbook_url"] = new(monitoringv1.Duration("2h")), "shop", "https://wiki.example/behind"
		}
		if rule.Alert != "HoldfastBlocked" {
			want = append(want, rule)
		}
	}
	got := renderAlerts(t, `HoldfastBlocked: {enabled: false},
  HoldfastBehind: {enabled: true, for: 2h, labels: {team: shop}, annotations: {runbook_url: "https://wiki.example/behind"}}`)
	if diff := cmp.Diff(want, got.Groups[0].Rules); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// A story in test/e2e sends the file's queries to Prometheus.
func TestTheDashboardIsWhereGrafanasSidecarLooks(t *testing.T) {
	file := readText(t, chartDir, "files", "monitoring", "dashboard.json")
	for _, row := range []struct{ set, namespace, label string }{
		{"enabled: true", install.Namespace, "1"},
		{"enabled: true, namespace: grafana, labels: {grafana_dashboard: platform}", "grafana", "platform"},
	} {
		got := renderMonitoring[corev1.ConfigMap](t, "{dashboard: {"+row.set+"}}", "ConfigMap", "holdfast-dashboard")
		if got.Namespace != row.namespace || got.Labels["grafana_dashboard"] != row.label {
			t.Errorf("%s: namespace %s, labels %v", row.set, got.Namespace, got.Labels)
		}
		if diff := cmp.Diff(strings.TrimSpace(file), strings.TrimSpace(got.Data["holdfast.json"])); diff != "" {
			t.Errorf("%s (-file +rendered):\n%s", row.set, diff)
		}
	}
}
