package timer

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/robfig/cron/v3"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/program/prerequisite"
)

func source(name string) *v1alpha1.GitOpsSource {
	s := &v1alpha1.GitOpsSource{}
	s.Namespace, s.Name = "edge", name
	return s
}

func TestSystemdReadsTheUnitsAndTakesTextAsText(t *testing.T) {
	prerequisite.Command(t, "the timers of holdfast gitops", "systemd-analyze")
	dir := t.TempDir()
	program := filepath.Join(dir, "100% hold fast")
	u := Timers{Source: source("site")}.units(Systemd)
	unit := filepath.Join(dir, filepath.Base(u.path))
	service := u.serviceText(Options{Program: program, Kubeconfigs: []string{`/a b/"%h`}, Context: "a\nExecStartPost=/evil %h ; \\"})
	if err := errors.Join(os.WriteFile(program, nil, 0o755), os.WriteFile(unit+".service", []byte(service), 0o644), os.WriteFile(unit+".timer", []byte(u.timerText()), 0o644)); err != nil {
		t.Fatal(err)
	}
	verify := exec.Command("systemd-analyze", "verify", unit+".service", unit+".timer")
	if out, err := verify.CombinedOutput(); err != nil || strings.Contains(string(out), prefix) {
		t.Fatalf("%v: %s", err, out)
	}
	dump := exec.Command("systemd-analyze", "verify", unit+".service")
	dump.Env = append(os.Environ(), "SYSTEMD_LOG_LEVEL=debug") // it then prints the unit as it has understood it
	out, _ := dump.Output()
	for _, want := range []string{`Environment: KUBECONFIG=/a b/"%h`, `"--context=a\nExecStartPost=/evil %h ; \\"`} {
		if !strings.Contains(string(out), want) {
			t.Errorf("systemd has not read %s:\n%s", want, out)
		}
	}
}

func TestACronJobFiresAtLeastAsOftenAsTheIntervalSays(t *testing.T) {
	for _, interval := range []time.Duration{time.Minute, 90 * time.Second, 7 * time.Minute, 59 * time.Minute, time.Hour, 5 * time.Hour, 100 * time.Hour} {
		parsed, err := cron.ParseStandard(schedule(interval))
		if err != nil {
			t.Fatal(err)
		}
		var longest time.Duration
		for at, n := parsed.Next(time.Now().UTC()), 0; n < 30; at, n = parsed.Next(at), n+1 {
			longest = max(longest, parsed.Next(at).Sub(at))
		}
		if longest > interval || longest <= min(interval, 24*time.Hour)/2 {
			t.Errorf("for %s, %q waits up to %s", interval, schedule(interval), longest)
		}
	}
}

func TestLongNamesGiveDifferentNamesThatACronJobMayHave(t *testing.T) {
	long := strings.Repeat("a-", 31)
	a, b := Meta(source(long+"a")).Name, Meta(source(long+"b")).Name
	if a == b || len(a) > 52 || len(validation.IsDNS1123Subdomain(a)) > 0 {
		t.Errorf("%s and %s", a, b)
	}
}
