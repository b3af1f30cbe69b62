package round

import "time"

// Phase says what a member does.
type Phase int

const (
	// Idle means that the member has nothing to apply.
	Idle Phase = iota
	// Waiting means that it has a request without an operation.
	Waiting
	// Starting means that it has an operation, for which kustomize-controller may still read the source.
	Starting
	// Running means that its operation does not need the source any more.
	Running
	// Leaving means that it needs a fetch before its hand-back, and no run.
	Leaving
)

// Priority orders the members that can start. The lowest goes first.
type Priority int

const (
	// Repair brings back an edit that an apply has undone.
	Repair Priority = iota
	// unfinished is a part of a chain that an earlier round did not finish.
	unfinished
	// passedOver could have run in an earlier round.
	passedOver
	// awaited is a dependency of a member that waits.
	awaited
	// Changed applies something new.
	Changed
	// Unchanged applies the same files at a new commit.
	Unchanged
)

// Member is a held Kustomization, as its trigger sees it.
type Member struct {
	Phase     Phase
	Ask       string // identifies the request that waits, and is the token of its own fetch
	Commit    string // of the request or the operation; empty if only a fetch can tell
	AnyCommit bool   // each commit of the source has the member's edits
	Priority  Priority
	Purpose   Purpose
	Gated     bool   // it starts only while the source is frozen
	Drift     bool   // it only corrects drift, which any commit of the source does
	Local     bool   // it has a local hold, so the source is not frozen for it unless it is Gated
	Elsewhere bool   // the holder in another pod acts for it
	Prefetch  string // a commit that gitmirror will ask for; empty if there is none
	NoticedAt int64  // when the Git host last announced a push, in Unix seconds; 0 if it never has
}

// Kustomization is what Flux checks of a dependency. It may be held or not.
type Kustomization struct {
	Held      bool
	Suspended bool
	Ready     bool // for its present generation
	Outside   bool // it has another source, so its revision does not matter
	Current   bool // it has applied the revision that the source has
	Failed    bool // it has tried that revision, and is not ready
	DependsOn []Dependency

	Paused           bool // a user has suspended it
	AwaitsDependency bool // Flux reports that one of its dependencies is not ready

	Copy    string // the ExternalArtifact by which it gets the files of the source; empty if it applies the source itself
	Lagging bool   // that artifact lacks the commit of the source, so a run must wait
}

// Dependency is an entry of spec.dependsOn.
type Dependency struct {
	Name   string // namespace/name
	Custom bool   // it has a readyExpr, which only Flux evaluates
}

// Source is the state of the GitRepository.
type Source struct {
	Commit     string // of its artifact; empty if it has none
	Fetched    string // the token of its last fetch, if that succeeded
	Fetching   bool   // source-controller has not handled its newest token or generation
	Frozen     string // the mark of the round that has suspended it; empty if none has
	Freezable  bool   // no other client decides its spec.suspend
	Prefetches bool   // a new artifact starts nothing, because all consumers are held
}

// Seen is the input of Step.
type Seen struct {
	Now    time.Time
	Source Source

	// Kustomizations are those of the source, and their dependencies, by namespace/name.
	Kustomizations map[string]Kustomization

	// Serial reports whether each operation of a stored hold freezes the source itself, to its end. While such a member waits or
	// runs, the members start one at a time.
	Serial bool

	// AdditiveReadyExpr reports whether Flux wants a dependency to be ready and up to date even if it has a readyExpr.
	AdditiveReadyExpr bool
}

// Permit is what a member may do with the source.
type Permit int

const (
	// Free means that no Line knows the member. It may fetch and start.
	Free Permit = iota
	// Wait permits nothing.
	Wait
	// Fetch permits a fetch.
	Fetch
	// Start permits an operation.
	Start
)

// Turn is what a member must know about the others.
type Turn struct {
	Permit     Permit
	Fetched    bool      // the source has the commit of the request, or a newer one
	Commit     string    // what the source has, if Fetched is set; the member may have read an older state of the source
	Dependency string    // the dependency that the member waits for; empty if there is none
	Needed     bool      // a dependent waits until the member has applied the source's commit
	Since      time.Time // since when the request waits
	Serial     bool      // a Local member may start, and the round will not freeze the source for it

	// SkipsDependencies is true if the member may start, and Flux must not check its dependencies.
	SkipsDependencies bool

	// DelaysOthers is true if the operation of the member has kept the source to itself for long enough, and a deploy waits for that.
	DelaysOthers bool
}

// May reports whether the turn includes the permit.
func (t Turn) May(p Permit) bool { return t.Permit == Free || t.Permit == p }
