package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"time"

	"github.com/holdfast-gitops/holdfast/test/bench/stats"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

const (
	fewApps = 5

	editorOfAll     = "carol@example.org"
	chartsGitmirror = "system:serviceaccount:" + cluster.HoldfastNamespace + ":holdfast-gitmirror"
)

// commands times what users wait for, with few and with many apps. Each size has a world of its own.
func (b *bench) commands(ctx context.Context) error {
	for _, apps := range []int{fewApps, b.held} {
		measure := func(ctx context.Context, w *cluster.World, us users) error { return b.commandsAmong(ctx, w, us, apps) }
		if err := b.inOwnWorld(measure)(ctx); err != nil {
			return fmt.Errorf("%d apps: %w", apps, err)
		}
	}
	return nil
}

// terminal runs holdfast as a user does whose API server is roundTrip away, and adds a row for each command.
type terminal struct {
	*estate
	program    string
	kubeconfig string
	checkout   string // the working directory
	distance   *distance
	rounds     int
	table      *table
}

// invocation is a command with a text that it must print. Its exit code does not count: doctor fails in a world without pods.
type invocation struct {
	name   string
	prints string
	args   []string
}

func (b *bench) commandsAmong(ctx context.Context, w *cluster.World, us users, apps int) error {
	ctx, stopRelays := context.WithCancel(ctx)
	defer stopRelays()
	say("commands: making %d apps", apps)
	t, err := b.newTerminal(ctx, w, us, apps)
	if err != nil {
		return err
	}
	first, last := t.apps[0], t.apps[apps-1]
	adopt := []string{"adopt", "--dry-run", "--copy-credentials"}
	err = t.time(ctx,
		invocation{"check", fmt.Sprintf("checking %[1]d of %[1]d", apps+1), []string{"check", "-o", "json"}},
		invocation{"doctor, before any hold", last, []string{"doctor"}},
		invocation{"adopt of one app", "apps/" + first, append(adopt, "kustomization/"+first)},
		invocation{"adopt --all", fmt.Sprint(apps, " planned"), append(adopt, "--all")})
	if err != nil {
		return err
	}
	say("commands: holding %d apps", apps)
	if err := errors.Join(t.hold(ctx), t.shareWith(ctx, editorOfAll)); err != nil {
		return err
	}
	why := []string{"why", "configmap/cm-000", "-n", first}
	err = t.time(ctx,
		invocation{"doctor", "gitmirror may read what is mirrored", []string{"doctor"}},
		invocation{"why", cluster.Alice, why},
		invocation{"why, by an editor of all apps", cluster.Alice, append(why, "--as", editorOfAll)})
	if err != nil {
		return err
	}
	if err := t.timePage(ctx); err != nil {
		return err
	}
	return t.timeUndo(ctx)
}

func (b *bench) newTerminal(ctx context.Context, w *cluster.World, us users, apps int) (*terminal, error) {
	t := &terminal{
		kubeconfig: filepath.Join(w.Dir, "distant.kubeconfig"), checkout: filepath.Join(w.Dir, "checkout"),
		distance: &distance{requests: amounts{}}, rounds: b.roundsOr(3), table: &b.table,
	}
	var err error
	if t.program, err = w.BuildCommand(ctx); err != nil {
		return nil, err
	}
	err = w.ApplyChart(ctx, "kubeProvider.default.enabled=false", "gitmirror.secrets.allNamespaces=true", "gitmirror.replicas=1",
		"holdPolicy.namespaces={"+cluster.FluxNamespace+"}", "statusPolicy.users={"+cluster.Admin+"}")
	if err != nil {
		return nil, err
	}
	if t.estate, err = newEstate(ctx, w, us, apps); err != nil {
		return nil, err
	}
	provider := scene.Provider()
	provider.Spec.AllowAppliersFor = []string{cluster.FluxNamespace}
	return t, errors.Join(us[0].Create(ctx, provider), writeFiles(t.checkout, t.files),
		w.StartHolder(ctx, "--enable-leader-election"), // no controller leads, so the holder only reads
		startRelay(ctx, w.RESTConfig(cluster.Admin), t.kubeconfig, t.distance.travel))
}

// time adds a row for each invocation.
func (t *terminal) time(ctx context.Context, all ...invocation) error {
	for _, one := range all {
		if err := t.addRow(ctx, one.name, func() (turn, error) { return t.run(ctx, one) }); err != nil {
			return err
		}
	}
	return nil
}

// turn is the time and the CPU time of one answer.
type turn struct{ took, cpu time.Duration }

// addRow adds the medians of all rounds, and the requests of the last.
func (t *terminal) addRow(ctx context.Context, name string, run func() (turn, error)) error {
	var took, cpu stats.Sample
	var requests amounts
	for range t.rounds {
		spent, err := run()
		if err != nil {
			return errors.Join(fmt.Errorf("%s: %w", name, err), context.Cause(ctx))
		}
		took, cpu, requests = append(took, spent.took), append(cpu, spent.cpu), t.distance.takeRequests()
	}
	line := fmt.Sprintf("%s, %d apps: %s, CPU %s, %.0f requests", name, len(t.apps), summary(took), ms(cpu.Median()), requests.total())
	say("%s", line)
	t.table.add(line, "requests: "+requests.list("%s %.0f", 1))
	return nil
}

// run runs holdfast once. Its CPU time includes that of its child processes.
func (t *terminal) run(ctx context.Context, one invocation) (turn, error) {
	cmd := exec.CommandContext(ctx, t.program, one.args...)
	cmd.Dir = t.checkout
	cmd.Env = []string{"HOME=" + t.world.Dir, "TMPDIR=" + t.world.Dir, "KUBECONFIG=" + t.kubeconfig}
	begin := time.Now()
	out, err := cmd.CombinedOutput()
	took := time.Since(begin)
	if !bytes.Contains(out, []byte(one.prints)) {
		return turn{}, errors.Join(err, fmt.Errorf("holdfast has not printed %q:\n%.3000s", one.prints, out))
	}
	return turn{took, cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()}, nil
}

// timePage adds a row for the holder's page. Its CPU time is that of the holder.
func (t *terminal) timePage(ctx context.Context) error {
	return t.addRow(ctx, "the page", func() (turn, error) {
		before, errBefore := t.cpuOfHolder()
		begin := time.Now()
		page, err := download(ctx, t.world.HolderStatusURL())
		took := time.Since(begin)
		after, errAfter := t.cpuOfHolder()
		if err == nil && !bytes.Contains(page, []byte(t.apps[0])) {
			err = fmt.Errorf("the page lacks %s: %.300s", t.apps[0], page)
		}
		return turn{took, seconds(after - before)}, errors.Join(errBefore, err, errAfter)
	})
}

func (t *terminal) cpuOfHolder() (float64, error) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", t.world.PIDs()[cluster.Holder]))
	if err != nil {
		return 0, err
	}
	return cpuIn(string(stat))
}

func download(ctx context.Context, url string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	return io.ReadAll(response.Body)
}

// timeUndo adds a row for the undo of a real edit, in a further team that gitmirror mirrors.
func (t *terminal) timeUndo(ctx context.Context) error {
	w, kubeconfig := t.world, filepath.Join(t.world.Dir, "gitmirror.kubeconfig")
	if err := w.AddUser(chartsGitmirror); err != nil {
		return err
	}
	if err := startRelay(ctx, w.RESTConfig(chartsGitmirror), kubeconfig, hideEstate); err != nil {
		return err
	}
	if err := w.StartChartsGitmirror(ctx, unpaced, "--kubeconfig="+kubeconfig); err != nil {
		return err
	}
	team, err := newWitnessedTeam(ctx, w, t.users[0])
	if err != nil {
		return err
	}
	undo := invocation{"undo", "The edit is undone", []string{"undo", "configmap/settings", "-n", team.Name, "--yes", "--timeout=30s"}}
	return t.addRow(ctx, undo.name, func() (turn, error) {
		if err := addKey(ctx, team); err != nil {
			return turn{}, err
		}
		return t.run(ctx, undo)
	})
}

// addKey lets Alice add a key to the team's ConfigMap, and waits for its commit. The undo of that edit needs no apply.
func addKey(ctx context.Context, team *scene.Team) error {
	before, errHead := team.World.Git.Head(ctx, team.Name, "main")
	_, errEdit := team.World.Kubectl(ctx, cluster.Alice, "-n", team.Name, "patch", "configmap/settings", "-p", `{"data":{"colour":"green"}}`)
	if err := errors.Join(errHead, errEdit); err != nil {
		return err
	}
	_, err := team.AwaitCommit(ctx, before, cluster.Alice)
	return err
}

var listOfEstateKind = regexp.MustCompile(`^/apis/holdfast\.dev/[^/]+/(gittargets|watchrules|fluxtriggers)$`)

// hideEstate leaves Holdfast's objects of the estate out of a list or a watch. gitmirror would otherwise replace their status.
func hideEstate(r *http.Request) {
	if listOfEstateKind.MatchString(r.URL.Path) {
		query := r.URL.Query()
		query.Set("fieldSelector", "metadata.namespace!="+cluster.FluxNamespace)
		r.URL.RawQuery = query.Encode()
	}
}
