package timer

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/holdfast-gitops/holdfast/internal/gate"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
)

// units are the service and the timer of a source, for the system or for this user.
type units struct {
	Timers
	user bool
	path string // of both files, without their endings
}

func (t Timers) units(kind Kind) units {
	u, dir := units{Timers: t, user: kind == SystemdUser}, "/etc/systemd/system"
	if u.user {
		config, _ := os.UserConfigDir() // without a home, install fails on the relative path
		dir = filepath.Join(config, "systemd", "user")
	}
	s := t.Source
	u.path = filepath.Join(dir, fmt.Sprintf("%s%s-%s-%.8s", prefix, s.Namespace, s.Name, gate.Digest(t.Server, s.Namespace, s.Name)))
	return u
}

func (u units) timerName() string { return filepath.Base(u.path) + ".timer" }

// quoted returns text as one word of a unit file, in which systemd replaces nothing.
func quoted(text string) string {
	var b strings.Builder
	for _, c := range []byte(text) {
		switch {
		case c == '%':
			b.WriteString("%%")
		case c < ' ', c == '"', c == '\\', c == 0x7f:
			fmt.Fprintf(&b, `\x%02x`, c)
		default:
			b.WriteByte(c)
		}
	}
	return `"` + b.String() + `"`
}

func (u units) serviceText(o Options) string {
	words := append([]string{o.Program}, arguments(u.Source)...)
	if o.Context != "" {
		words = append(words, "--context="+o.Context)
	}
	if o.Impersonate {
		words = append(words, "--as="+remedy.UserOf(u.Source.Namespace, o.Account))
	}
	if o.MetricsFile != "" {
		words = append(words, "--metrics-file="+o.MetricsFile)
	}
	for i, word := range words {
		words[i] = quoted(word)
	}
	// The colon turns the expansion of variables off. Names of objects have no character that systemd would read.
	return fmt.Sprintf(`[Unit]
Description=Apply the GitOpsSource %s/%s
Wants=network-online.target
After=network-online.target

[Service]
Type=oneshot
Environment=XDG_CACHE_HOME=%%C %s
ExecStart=:%s
TimeoutStartSec=%.0f
NoNewPrivileges=yes
`, u.Source.Namespace, u.Source.Name, quoted("KUBECONFIG="+strings.Join(o.Kubeconfigs, ":")), strings.Join(words, " "), maxRun.Seconds())
}

func (u units) timerText() string {
	interval := u.Source.Interval()
	return fmt.Sprintf(`[Unit]
Description=Start runs of the GitOpsSource %s/%s

[Timer]
OnActiveSec=10
OnUnitInactiveSec=%d
RandomizedDelaySec=%d
AccuracySec=1

[Install]
WantedBy=timers.target
`, u.Source.Namespace, u.Source.Name, interval/time.Second, interval/10/time.Second)
}

func (u units) install(ctx context.Context, o Options) error {
	if !filepath.IsAbs(u.path) {
		return errors.New("a timer for this user needs $HOME")
	}
	if err := errors.Join(os.MkdirAll(filepath.Dir(u.path), 0o755), os.WriteFile(u.path+".service", []byte(u.serviceText(o)), 0o644),
		os.WriteFile(u.path+".timer", []byte(u.timerText()), 0o644)); err != nil {
		return fmt.Errorf("write the units: %w", err)
	}
	if err := u.systemctl(ctx, "enable "+u.timerName(), "daemon-reload", "restart "+u.timerName()); err != nil {
		return err
	}
	u.Say("%s.timer starts a run every %s", u.path, u.Source.Interval())
	if u.user && exec.CommandContext(ctx, "loginctl", "--no-ask-password", "enable-linger").Run() != nil {
		u.Say("warning: after a reboot, the timer starts only when you log in; run: sudo loginctl enable-linger $USER")
	}
	for _, warning := range u.environmentWarnings(o, os.Getenv) {
		u.Say("warning: %s", warning)
	}
	return nil
}

func (u units) reschedule(ctx context.Context) error {
	text, unreadable := os.ReadFile(u.path + ".timer")
	if unreadable != nil || string(text) == u.timerText() {
		return nil
	}
	if err := os.WriteFile(u.path+".timer", []byte(u.timerText()), 0o644); err != nil {
		return err
	}
	u.Say("%s now starts a run every %s", u.timerName(), u.Source.Interval())
	return u.systemctl(ctx, "daemon-reload", "restart "+u.timerName())
}

func (u units) remove(ctx context.Context) error {
	if _, missing := os.Stat(u.path + ".timer"); missing != nil {
		return nil
	}
	if err := u.systemctl(ctx, "disable "+u.timerName(), "stop "+u.timerName()); err != nil {
		return err
	}
	if err := errors.Join(os.Remove(u.path+".timer"), os.RemoveAll(u.path+".service")); err != nil {
		return err
	}
	u.Say("removed %s.timer and its service", u.path)
	return u.systemctl(ctx, "daemon-reload")
}

// systemctl runs commands, each a line of words, until one fails.
func (u units) systemctl(ctx context.Context, commands ...string) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for _, command := range commands {
		if u.user {
			command = "--user " + command
		}
		if out, err := exec.CommandContext(ctx, "systemctl", strings.Fields("--no-ask-password "+command)...).CombinedOutput(); err != nil {
			return fmt.Errorf("systemctl %s: %w: %s", command, err, bytes.TrimSpace(out))
		}
	}
	return nil
}
