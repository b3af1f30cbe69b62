// Package cluster starts a real cluster for Holdfast on this machine, called a world: etcd, kube-apiserver,
// kube-controller-manager, Flux's source- and kustomize-controller, and a Git server. They run on loopback, with
// certificates, RBAC and the audit webhook. They are built from the Go modules in kube/ and flux/, and kept in a cache
// (package buildcache). If the folder in KUBEBUILDER_ASSETS has all programs of etcd and Kubernetes that a world runs,
// the world takes those. Otherwise it takes them from conda-forge, if micromamba is on PATH and PINNED=1 is not set.
// VERSIONS=oldest and VERSIONS=newest choose other versions of all programs; see versions.go.
//
// A suite starts one world. Each story has its own namespace and repository:
//
//	w, err := cluster.Start(ctx, cluster.Options{})
//	defer w.Stop()
//
//	err = w.CreateNamespace(ctx, "team-story")                       // alice and bob are admin there
//	err = w.Git.AddRepo(ctx, "story", map[string]string{"cm.yaml": …})
//	err = w.Apply(ctx, manifests)                                    // what exists before the story
//	err = w.StartGitmirror(ctx)                                      // built from the checkout
//	err = w.StartHolder(ctx)
//
//	out, err := w.Kubectl(ctx, cluster.Alice, "-n", "team-story", "scale", "deployment/web", "--replicas=3")
//	log, err := w.Git.Log(ctx, "story", "main")                      // the result
//	n, err := w.Field(ctx, "team-story", "deployment/web", "{.spec.replicas}")
//
// Other processes can Join a world, to run more stories in it at the same time. They cannot start or stop its programs.
//
// Stories can cause trouble with Kill, Revive, Restart and RestartWith of any component, with StopHolder and
// StopGitmirror, and in Git with Down, Up, SetHook and Commit. LogTail returns the last log lines of a component.
// A program that ends by itself is reported at once, and makes Stop fail.
//
// With Options.LocalHolds, the real proxy stands between kustomize-controller and the API server.
//
// StartPair starts a further kustomize-controller with its own holder, as in one pod. Stop the usual one first, or give
// the pair a selector.
//
// StartChartsGitmirrors starts a leader and a standby, as the chart does with two replicas. A Gap keeps the standby from
// leading while a story makes its edits.
//
// StartArgoCD adds Argo CD's application-controller and repo-server, for the stories that need them.
//
// To start a world by hand, run `go run ./cluster/cmd/cluster`. It prints a kubeconfig for each user and waits for
// Ctrl-C. With -build it only fills the cache. HOLDFAST_CACHE sets the folder of the cache, and KEEP=1 keeps the folder
// of a world.
//
// A world has no node, so no pod runs. Package node adds one (Options.ForNode). Audit events are lost after about four
// seconds while gitmirror does not run, as in any cluster. On Linux, all programs end with the process that started the
// world, even if it is killed. Only its folder stays.
package cluster
