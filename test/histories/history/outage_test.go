package history

import (
	"reflect"
	"slices"
	"testing"
)

func TestHistoriesWithAnOutageHaveEachSettingAndAPushInIt(t *testing.T) {
	chosen, err := Choose([]string{"outage-100"})
	if err != nil || len(chosen) != 100 {
		t.Fatalf("got %d histories, %v", len(chosen), err)
	}
	settings := map[string]bool{}
	for i, h := range chosen {
		if !reflect.DeepEqual(h, GenerateOutage(uint64(i+1))) {
			t.Errorf("seed %d is read as %s", i+1, h)
		}
		begin := slices.IndexFunc(h.Steps, func(s Step) bool { return s.Action.IsOutage() })
		during := History{Steps: h.Steps[begin:slices.Index(h.Steps, Step{Action: Recover})]}
		if !during.has(PushImage) && !during.has(PushNote) {
			t.Errorf("%s has no push in its outage", h)
		}
		h.Steps, h.Pace = h.Steps[begin:begin+1], ""
		settings[h.String()] = true
	}
	if len(settings) != len(outages)*len(appliers[:2])*len(layouts[:3])*len(routes) {
		t.Errorf("got only %v", settings)
	}
}

func TestWhatMayHappenDuringAnOutage(t *testing.T) {
	note, removal := Change{"settings", "note", "new"}, Change{"web", "env", Absent}
	begin := func(action Action) plant { return deed(12, action, "", Change{}) }
	away, expired := begin(LoseGitmirror), begin(ExpireToken)
	push := func(change Change, live bool, ready string) plant {
		return func(r *Record) {
			r.Deploys = append(r.Deploys, Deploy{Deed: len(r.Deeds), Change: change, Live: live, Ready: ready})
			r.Deeds = append(r.Deeds, Deed{Step: Step{Action: PushNote}, After: 15})
		}
	}
	committedBefore := func(r *Record) { r.Deeds[len(r.Deeds)-1].Older = r.Commits }
	inReview := func(r *Record) { r.Deploys[0].Reviews = []string{"holdfast/fix"} }
	remove := deed(13, RemoveEnv, "bob", removal)
	for _, row := range []struct {
		name   string
		plants []plant
		want   Breach
	}{
		{"a push goes live", []plant{away, push(note, true, "")}, ""},
		{"a push waits without a name", []plant{away, push(note, false, "gitmirror is absent")}, PushWaits},
		{"a push waits for a named edit", []plant{away, push(note, false, "team/web")}, ""},
		{"a push waits for a named review", []plant{away, push(note, false, "holdfast/fix"), inReview}, ""},
		{"an open review is not named", []plant{away, push(note, false, "edits are in review"), inReview}, PushWaits},
		{"the named object has no edit", []plant{away, push(note, false, "team/spare")}, PushWaits},
		{"the named edit is on the branch already", []plant{away, push(note, false, "team/web"), committedBefore}, PushWaits},
		{"a kept field hides a push, and an Event says so", []plant{expired, push(scaled, false, ""), event(16, "FetchFailed", "web")}, ""},
		{"an Event from before the push does not", []plant{expired, push(scaled, false, ""), event(14, "FetchFailed", "web")}, PushWaits},
		{"an Event explains no push to another field", []plant{expired, push(note, false, ""), event(16, "FetchFailed", "settings")}, PushWaits},
		{"a push may undo a removal while gitmirror is away", []plant{away, remove, push(note, true, "")}, ""},
		{"a removal is not lost with an expired token", []plant{expired, remove, push(note, true, "")}, Lost},
		{"a removal from before the outage is not lost", []plant{remove, away, push(note, true, "")}, Lost},
		{"a removal after the last push is not lost", []plant{away, push(note, true, ""), remove}, Lost},
		{"a written field is not lost", []plant{away, deed(13, SetKey, "bob", note), push(note, true, "")}, Lost},
	} {
		record := cleanRecord()
		for _, plant := range row.plants {
			plant(record)
		}
		var got Breach
		found := record.Check()
		if len(found) > 0 {
			got = found[0].Breach
		}
		if got != row.want || len(found) > 1 {
			t.Errorf("%s: got %v, want %q", row.name, found, row.want)
		}
	}
}
