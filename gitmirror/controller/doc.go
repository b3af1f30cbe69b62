// Package controller has gitmirror's reconcilers. They read gitmirror's kinds, ask the cores for conditions and
// requests, and write the answers.
//
// Conditions come from gitmirror/conditions, the time of a request from gitmirror/apply, and its objects from
// gitmirror/apply/run. gitmirror/mirror does the mirroring. Each reconcile writes at most one status.
package controller
