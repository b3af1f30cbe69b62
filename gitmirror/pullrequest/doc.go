// Package pullrequest follows the pull requests of one GitTarget. It decides which live objects are in review, to which request the
// next edit goes, and when a request is opened, planned anew or over.
//
// The review branches are the record. Each Look reads them again, and compares rendered objects with those of the protected branch.
// So a crash at any point repeats a step at most. docs/adr/0017-pull-requests.md has the reasons.
//
//	no branch ── an edit is pushed ──► Open ──► Merged, Closed or Obsolete
//	                                    ▲                  │ edits that came too late
//	                                    └── next branch ◄──┘
//
// The package reaches Git and the host only through interfaces. It never merges a request, never writes the protected branch,
// and never replaces a person's commit.
package pullrequest
