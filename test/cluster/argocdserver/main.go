// Command argocdserver is argocd-server, the API behind the page of Argo CD. If it is called by the name argocd, it is the command that
// users type. It has a module of its own, because it takes long to build, and only stories of `make soak` need it. The versions are
// those of test/cluster/argocd.
package main

import (
	"os"
	"path/filepath"

	server "github.com/argoproj/argo-cd/v3/cmd/argocd-server/commands"
	cli "github.com/argoproj/argo-cd/v3/cmd/argocd/commands"
)

func main() {
	program := server.NewCommand
	if filepath.Base(os.Args[0]) == "argocd" {
		program = cli.NewCommand
	}
	if program().Execute() != nil { // it has printed the error
		os.Exit(1)
	}
}
