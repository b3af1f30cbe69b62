// Package remote reaches another cluster with a kubeconfig from a Secret.
//
// It never runs a program or reads a file that a kubeconfig names, and its errors quote no part of one but the server's address.
// A Connection follows the rotations of its kubeconfig, and makes sure that each leads to the same cluster.
package remote
