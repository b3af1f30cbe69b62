// Package gitops applies a GitOpsSource that has no trigger, in one short run: lock, fetch, verify, render, plan, judge, apply.
//
// Packages survey and gate make and judge the plan, as they do for a holder. This package decides whether a run is due, what
// a source may declare of itself, and what the status keeps. It writes only what the plan lists, and nothing before the whole
// plan is allowed. It never runs a program of the repository, and never stays running.
package gitops
