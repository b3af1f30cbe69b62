package history

import (
	"fmt"
	"reflect"
	"testing"
)

func TestLocalHistoriesHaveEachIncidentWithEachLayoutAndRoute(t *testing.T) {
	chosen, err := Choose([]string{"local-24"})
	if err != nil {
		t.Fatal(err)
	}
	settings := map[string]bool{}
	for i, h := range chosen {
		if h.Applier != ArgoCDLocal || !reflect.DeepEqual(h, GenerateLocal(uint64(i+1))) {
			t.Errorf("seed %d is read as %s", i+1, h)
		}
		settings[fmt.Sprint(h.Layout, h.Route, h.has(KillInjector), h.has(Rollback), h.has(Enable))] = true
	}
	if len(settings) != 24 {
		t.Errorf("got only %v", settings)
	}
}

func wantBreach(t *testing.T, name string, found []Violation, want Breach) {
	t.Helper()
	var got Breach
	if len(found) > 0 {
		got = found[0].Breach
	}
	if got != want || len(found) > 1 {
		t.Errorf("%s: got %v, want %q", name, found, want)
	}
}

func TestWhatMayHappenDuringAPause(t *testing.T) {
	pause := func(action Action, since Version, replicas string, deeds ...Deed) plant {
		return func(r *Record) {
			r.Pauses = append(r.Pauses, Pause{len(r.Deeds), since, State{"web": web("1")}, State{"web": web(replicas)}, deeds})
			r.Deeds = append(r.Deeds, Deed{Step: Step{Action: action}, After: 15})
		}
	}
	sync := func(username string, paused bool) plant {
		return func(r *Record) { r.Syncs = append(r.Syncs, Sync{Username: username, Paused: paused}) }
	}
	scales := func(action Action) Deed { return Deed{Step: Step{Action: action}, Changes: []Change{scaled}} }
	for _, row := range []struct {
		name   string
		plants []plant
		want   Breach
	}{
		{"a user edits during a pause", []plant{pause(Disable, 16, "2", scales(Scale))}, ""},
		{"a push goes live during a pause", []plant{pause(Disable, 16, "2", scales(Revert))}, PauseBroken},
		{"an edit from before a rollback comes back", []plant{pause(Rollback, 16, "2")}, PauseBroken},
		{"the holder syncs during a pause", []plant{sync("holdfast", true)}, PauseBroken},
		{"the holder syncs outside a pause", []plant{sync("holdfast", false)}, ""},
		{"a user rolls back during a pause", []plant{sync(OnCall, true)}, ""},
		{"a rollback undoes an edit", []plant{pause(Rollback, 20, "1"), resetAt20}, ""},
		{"an edit is undone after the end of a rollback", []plant{pause(Rollback, 19, "1"), resetAt20}, Undone},
		{"an edit is undone as a pause begins", []plant{pause(Disable, 20, "1"), resetAt20}, Undone},
	} {
		record := cleanRecord()
		for _, plant := range row.plants {
			plant(record)
		}
		wantBreach(t, row.name, record.Check(), row.want)
	}
}

func TestAnEditWithoutTheInjectorReachesGitAndComesBack(t *testing.T) {
	for _, row := range []struct {
		name   string
		plants []plant
		live   string
		want   Breach
	}{
		{"the edit is on the branch and live", nil, "2", ""},
		{"the edit is on the branch and not live", nil, "1", StaysUndone},
		{"an edit in review may wait for its merge", []plant{func(r *Record) { r.Commits[0].OnBranch = false }}, "1", ""},
		{"the commit has another author", []plant{noCommit, commit("bob", false, scaled)}, "2", StaysUndone},
		{"a refusal is no excuse", []plant{noCommit, event(16, "EditRefused", "web")}, "1", StaysUndone},
	} {
		record := cleanRecord()
		for _, plant := range row.plants {
			plant(record)
		}
		wantBreach(t, row.name, record.CheckUnprotected(record.Deeds[0], row.live), row.want)
	}
}
