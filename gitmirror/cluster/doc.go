// Package cluster has one value for each cluster that gitmirror works with: its clients, its resources, its watches and its
// source of authors. They begin and end together.
//
// Each KubeProvider with a kubeconfig has a Cluster of its own, so that no GitTarget reads with the credential of another provider.
// The package writes no status, and does not know what is mirrored.
package cluster
