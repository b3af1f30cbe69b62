// Command argocdserver is argocd-server, the API behind the page and the command of Argo CD. It has a module of its own, because
// it takes long to build, and only a story of `make soak` needs it. The versions are those of test/cluster/argocd.
package main

import (
	"os"

	"github.com/argoproj/argo-cd/v3/cmd/argocd-server/commands"
)

func main() {
	if commands.NewCommand().Execute() != nil { // it has printed the error
		os.Exit(1)
	}
}
