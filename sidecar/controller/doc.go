// Package controller is the holder's shell. It reads a trigger and the objects around it, calls flux.Decide or argocd.Decide,
// performs the one action that Decide returns, and writes the trigger's status.
//
// Each pass reads from the cache first. If the decision would write something, the pass reads the trigger, the Kustomization
// and the GitRepository again from the API server and decides again. Only the steps that flux.CacheSuffices names skip that read.
// Each write fails if the object has changed since it was read; the pass then starts again. At rest, only a
// Kustomization costs requests: its inputs are read every ten seconds, and its objects at its interval.
//
// The package has no rules of its own; they belong in packages hold, flux and argocd. It keeps nothing in memory that a restart may not lose.
package controller
