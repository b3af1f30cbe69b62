// Package controller has gitmirror's reconcilers. They read gitmirror's kinds, ask the cores for conditions and
// requests, and write the answers.
//
// Conditions come from gitmirror/conditions, requests from gitmirror/apply, and
// gitmirror/mirror does the mirroring. Each reconcile writes at most one status.
package controller
