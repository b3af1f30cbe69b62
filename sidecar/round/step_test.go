package round

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// stage is a Line whose source has the commit c1.
type stage struct {
	Line
	Seen
	t *testing.T
}

func newStage(t *testing.T) *stage {
	return &stage{t: t, Seen: Seen{Now: time.Now(), Source: Source{Commit: "c1", Freezable: true}, Kustomizations: map[string]Kustomization{}}}
}

// held adds an idle member that has applied an older commit.
func (s *stage) held(name string, dependsOn ...string) {
	k := Kustomization{Held: true, Suspended: true, Ready: true}
	for _, d := range dependsOn {
		k.DependsOn = append(k.DependsOn, Dependency{Name: d})
	}
	s.Kustomizations[name] = k
	s.Join(name, Member{}, s.Now)
}

func (s *stage) asks(name, commit string, p Priority, dependsOn ...string) {
	s.held(name, dependsOn...)
	s.Join(name, Member{Phase: Waiting, Ask: name + commit, Commit: commit, Priority: p}, s.Now)
}

func (s *stage) runs(name string) {
	s.Join(name, Member{Phase: Running, Commit: s.Source.Commit}, s.Now)
}

func (s *stage) ends(name string, ready bool) {
	k := s.Kustomizations[name]
	k.Ready, k.Current, k.Failed = ready, ready, !ready
	s.Kustomizations[name] = k
	s.Join(name, Member{}, s.Now)
}

// step carries out a plan, and checks it together with the permits.
func (s *stage) step(want string) {
	s.t.Helper()
	var got []string
	switch plan := s.Step(s.Seen); {
	case plan.Freeze != "":
		got, s.Source.Frozen = append(got, "freeze"), plan.Freeze
	case plan.Thaw:
		got, s.Source.Frozen = append(got, "thaw"), ""
	case plan.Prefetch:
		got = append(got, "prefetch")
		s.Prefetched()
	}
	for _, e := range s.where(func(e *entry) bool { return e.turn.Permit != Wait }) {
		got = append(got, map[Permit]string{Fetch: "fetch ", Start: "start "}[e.turn.Permit]+e.name)
	}
	if text := strings.Join(got, ", "); text != want {
		s.t.Fatalf("got %q, want %q", text, want)
	}
}

func TestARoundThatOnlyCorrectsDriftLeavesTheSourceAlone(t *testing.T) {
	s := newStage(t)
	for _, name := range []string{"a", "b"} {
		s.held(name)
		s.Join(name, Member{Phase: Waiting, Ask: name, Commit: "c1", Drift: true}, s.Now)
	}
	s.step("start a, start b")
	s.asks("c", "c1", Changed)
	s.step("freeze, start a, start b, start c")
}

func TestOneFetchServesTheRequestsThatCameBeforeIt(t *testing.T) {
	s := newStage(t)
	s.asks("a", "c2", Changed)
	s.asks("b", "c2", Changed)
	s.step("fetch a")
	s.Fetching("token")
	s.asks("late", "c4", Changed)
	s.Source.Commit, s.Source.Fetched = "c3", "token"
	s.step("freeze, start a, start b")
	s.runs("a")
	s.runs("b")
	s.step("thaw")
	s.step("fetch late")
}

func TestTheFetchOfAHolderThatCrashedCounts(t *testing.T) {
	s := newStage(t)
	s.asks("a", "c2", Changed)
	s.Source.Commit, s.Source.Fetched = "c3", "ac2"
	s.step("start a")
}

func TestATurnNamesTheCommitOfTheSourceOnlyAfterTheFetch(t *testing.T) {
	s := newStage(t)
	s.asks("a", "c2", Changed)
	s.step("fetch a")
	if turn := s.Turn("a"); turn.Fetched || turn.Commit != "" {
		t.Errorf("before the fetch: %+v", turn)
	}
	s.Fetching("token")
	s.Source.Commit, s.Source.Fetched = "c3", "token"
	s.step("start a")
	if turn := s.Turn("a"); !turn.Fetched || turn.Commit != "c3" {
		t.Errorf("after the fetch: %+v", turn)
	}
	s.Source.Commit = "c4"
	if plan := s.Step(s.Seen); s.Turn("a").Commit != "c4" || !slices.Contains(plan.Turned, "a") {
		t.Errorf("after another fetch: %+v, %+v", s.Turn("a"), plan)
	}
}

func TestTheOrderOfARound(t *testing.T) {
	s := newStage(t)
	s.Serial = true
	s.asks("rest", "c1", Unchanged)
	s.asks("changed", "c1", Changed)
	s.asks("dependent", "c1", Changed, "base")
	s.asks("base", "c1", Unchanged)
	s.asks("repair", "c1", Repair)
	for _, next := range []string{"repair", "base", "changed", "dependent", "rest"} {
		s.step("start " + next)
		s.ends(next, true)
	}
}

func TestOnlySomeStartAtOnce(t *testing.T) {
	s := newStage(t)
	for i := range 2 * atOnce {
		s.asks(strconv.Itoa(i), "c1", Changed)
	}
	s.Step(s.Seen)
	s.runs("0")
	if plan := s.Step(s.Seen); len(s.where((*entry).isStarting)) != atOnce || !slices.Contains(plan.Turned, strconv.Itoa(atOnce)) {
		t.Errorf("the free place did not go to the next in line: %+v", plan)
	}
}

// inChain returns a stage on which base runs, and app waits for it.
func inChain(t *testing.T) *stage {
	t.Helper()
	s := newStage(t)
	s.asks("base", "c1", Changed)
	s.asks("app", "c1", Changed, "base")
	s.step("freeze, start base")
	s.runs("base")
	return s
}

func TestASlowDependencyDelaysOthersByTheBoundAndItsChainGoesFirstThen(t *testing.T) {
	s := inChain(t)
	s.asks("other", "c2", Changed)
	s.step("")
	s.Now = s.Now.Add(Bound)
	s.step("thaw")
	s.step("fetch other")
	s.Source.Commit, s.Serial = "c2", true
	s.asks("base", "c2", Unchanged)
	s.step("start base")
	s.ends("base", true)
	s.step("start app")
}

// playChain plays ten minutes in which the last of three Kustomizations in a chain waits for its run, and the branch gets a commit
// every 20 seconds. A run takes that long, and ends Ready or not. It returns when the last one has started, and how long the
// source was frozen at most. The first is 0 if it never started.
func playChain(t *testing.T, runTakes time.Duration, ready bool) (started, longestFreeze time.Duration) {
	t.Helper()
	s := newStage(t)
	s.held("base")
	s.held("db", "base")
	s.asks("app", "c1", Changed, "db")
	applied, runningSince := map[string]string{}, map[string]time.Duration{}
	var frozenFor time.Duration
	for clock := time.Second; clock < 10*time.Minute; clock += time.Second {
		s.Now = s.Now.Add(time.Second)
		if frozenFor += time.Second; s.Source.Frozen == "" {
			frozenFor, s.Source.Commit = 0, "c"+strconv.Itoa(1+int(clock/(20*time.Second)))
		}
		longestFreeze = max(longestFreeze, frozenFor)
		for _, name := range []string{"base", "db"} {
			k := s.Kustomizations[name]
			switch phase := s.Phase(name); {
			case phase == Running && clock-runningSince[name] >= runTakes:
				k.Ready = ready
				s.Join(name, Member{}, s.Now)
			case phase == Idle && s.Turn(name).Needed && applied[name] != s.Source.Commit:
				s.Join(name, Member{Phase: Waiting, Ask: name + clock.String(), AnyCommit: true, Priority: Unchanged}, s.Now)
			case s.Turn(name).Permit == Start:
				applied[name], runningSince[name] = s.Source.Commit, clock
				s.runs(name)
			}
			k.Current = applied[name] == s.Source.Commit && s.Phase(name) != Running
			s.Kustomizations[name] = k
		}
		switch plan := s.Step(s.Seen); {
		case s.Turn("app").Permit == Start:
			return clock, longestFreeze
		case plan.Freeze != "":
			s.Source.Frozen = plan.Freeze
		case plan.Thaw:
			s.Source.Frozen = ""
		}
	}
	return 0, longestFreeze
}

func TestAChainWhoseRunsSucceedEndsAmongSteadyPushes(t *testing.T) {
	for _, runTakes := range []time.Duration{15 * time.Second, 25 * time.Second, 90 * time.Second} {
		if started, _ := playChain(t, runTakes, true); started == 0 {
			t.Errorf("with runs of %s, the last Kustomization never starts", runTakes)
		}
	}
}

func TestAChainWhoseRunsFailDelaysOthersOnlyByAboutTheBound(t *testing.T) {
	if _, longestFreeze := playChain(t, 2*time.Minute, false); longestFreeze > Bound+2*time.Second {
		t.Errorf("the source was frozen for %s", longestFreeze)
	}
}

func TestAFailedDependencyEndsTheRound(t *testing.T) {
	s := inChain(t)
	s.ends("base", false)
	s.step("thaw")
	if got := s.Turn("app").Dependency; got != "base" {
		t.Errorf("app waits for %q", got)
	}
}

func TestARepairDoesNotWaitForAChain(t *testing.T) {
	s := inChain(t)
	s.asks("repair", "c2", Repair)
	s.step("thaw")
	s.step("fetch repair")
}

func TestWhatCanNeverRunFreezesNothing(t *testing.T) {
	s := newStage(t)
	s.asks("hen", "c1", Changed, "egg")
	s.asks("egg", "c1", Changed, "hen")
	s.asks("orphan", "c1", Changed, "missing")
	s.step("")
}

func TestADependentThatIsNotHeldNeedsItsWholeChain(t *testing.T) {
	s := newStage(t)
	s.held("base")
	s.held("db", "base")
	s.held("other")
	s.Kustomizations["free"] = Kustomization{DependsOn: []Dependency{{Name: "db"}}}
	s.step("")
	if got := []bool{s.Turn("base").Needed, s.Turn("db").Needed, s.Turn("other").Needed}; !slices.Equal(got, []bool{true, true, false}) {
		t.Errorf("needed: %v", got)
	}
}

func TestASuspendOfAnotherClientIsLeftAlone(t *testing.T) {
	s := newStage(t)
	s.Source.Freezable = false
	s.asks("a", "c1", Changed)
	s.asks("b", "c1", Changed)
	s.step("start a, start b")
}

func TestTheRoundOfAnotherHolderEndsAtTheBoundEvenIfItsClockIsAhead(t *testing.T) {
	s := newStage(t)
	s.Source.Frozen = s.Now.Add(time.Hour).Format(time.RFC3339)
	s.asks("a", "c2", Changed)
	s.step("")
	s.Now = s.Now.Add(Bound)
	s.step("thaw")
}

func TestAPushIsPrefetchedOnceIfAllConsumersAreHeld(t *testing.T) {
	s := newStage(t)
	s.Join("a", Member{Prefetch: "c2"}, s.Now)
	s.step("")
	s.Source.Prefetches = true
	s.step("prefetch")
	s.step("")
}

func TestEachNoticeIsFetchedOnceIfAllConsumersAreHeld(t *testing.T) {
	s := newStage(t)
	s.Join("a", Member{NoticedAt: 1}, s.Now)
	s.step("")
	s.Source.Prefetches = true
	s.step("prefetch")
	s.step("")
	s.Join("a", Member{NoticedAt: 2}, s.Now)
	s.step("prefetch")
}

func TestTheSourceStaysFrozenUntilAGatedMemberRuns(t *testing.T) {
	s := newStage(t)
	s.held("a")
	s.Join("a", Member{Phase: Waiting, Ask: "r1", Commit: "c1", Gated: true}, s.Now)
	s.step("freeze, start a")
	s.Join("a", Member{Phase: Starting, Commit: "c1", Gated: true}, s.Now)
	s.Now = s.Now.Add(2 * Bound)
	if s.Step(s.Seen).Thaw {
		t.Fatal("thawed before the run began")
	}
	s.runs("a")
	s.step("thaw")
}

func TestALongSerialOperationLearnsThatItDelaysADeploy(t *testing.T) {
	retry := func(s *stage) {
		s.asks("other", "c1", Changed)
		s.Kustomizations["other"] = Kustomization{Held: true, Failed: true}
	}
	for _, row := range []struct {
		rule   string
		waits  func(*stage)
		after  time.Duration
		delays bool
	}{
		{"another member has the same push", func(s *stage) { s.asks("other", "c1", Changed) }, serialTurn, true},
		{"a short operation is left alone", func(s *stage) { s.asks("other", "c1", Changed) }, serialTurn - time.Second, false},
		{"another member needs a fetch", func(s *stage) { s.asks("other", "c2", Changed) }, serialTurn, true},
		{"a dependent would wait without Holdfast too", func(s *stage) { s.asks("other", "c1", Changed, "slow") }, Bound, false},
		{"drift can wait", func(s *stage) {
			s.Join("other", Member{Phase: Waiting, Ask: "a", Commit: "c1", Drift: true, Priority: Changed}, s.Now)
		}, Bound, false},
		{"a retry can wait", retry, Bound, false},
		{"a retry that a dependent needs cannot wait", func(s *stage) { retry(s); s.asks("app", "c1", Changed, "other") }, Bound, true},
	} {
		s := newStage(t)
		s.Serial = true
		s.held("slow")
		s.Join("slow", Member{Phase: Starting, Commit: "c1"}, s.Now)
		row.waits(s)
		s.Now = s.Now.Add(row.after)
		s.Step(s.Seen)
		if got := s.Turn("slow").DelaysOthers; got != row.delays {
			t.Errorf("%s: got %t", row.rule, got)
		}
	}
}
