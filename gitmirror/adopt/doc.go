// Package adopt makes the objects that hold an applier, from what the applier itself says.
//
// Find reads the appliers. Plan decides, for each, which objects it needs or why it cannot be held. Adopter.Prepare adds what
// only the cluster knows: missing rights, and the live objects that would get a file. Nothing is changed until Adopter.Hold,
// which creates no trigger before gitmirror has found that it may push. With Options.Watch, it creates a GitTarget that only
// watches, with a GitProvider that only reads. A later hold replaces both.
//
// Follower keeps the objects of a HoldPolicy in line with the same plan, inside gitmirror. Adopter.Draft makes such policies from the
// choices of a user, and Adopter.Follow writes them.
//
// The package grants one thing: the editors of the mirrored namespaces may save, and read the GitTarget, its trigger and its WatchRules. It copies
// no credential into another namespace unasked, never changes an applier, and never changes an object that it did not create
// or was not given.
package adopt
