// Command argocd is the two controllers and the repo-server of Argo CD, and kustomize, in one binary. The name it is called by picks the
// program. Argo CD's own main has all its programs, and takes much longer to build.
package main

import (
	"fmt"
	"os"
	"path/filepath"

	controller "github.com/argoproj/argo-cd/v3/cmd/argocd-application-controller/commands"
	applicationset "github.com/argoproj/argo-cd/v3/cmd/argocd-applicationset-controller/commands"
	askpass "github.com/argoproj/argo-cd/v3/cmd/argocd-git-ask-pass/commands"
	reposerver "github.com/argoproj/argo-cd/v3/cmd/argocd-repo-server/commands"
	"github.com/spf13/cobra"
	"sigs.k8s.io/kustomize/kustomize/v5/commands"
)

// binaryName names the program, like in Argo CD's own main. The repo-server sets it when git calls it for a password.
const binaryName = "ARGOCD_BINARY_NAME"

// kustomize is what the repo-server calls to build a folder. It gets the variable of git too.
const kustomize = "kustomize"

var programs = map[string]func() *cobra.Command{
	"argocd-application-controller":    controller.NewCommand,
	"argocd-applicationset-controller": applicationset.NewCommand,
	"argocd-git-ask-pass":              askpass.NewCommand,
	"argocd-repo-server":               reposerver.NewCommand,
	kustomize:                          commands.NewDefaultCommand,
}

func main() {
	name := filepath.Base(os.Args[0])
	if v := os.Getenv(binaryName); v != "" && name != kustomize {
		name = v
	}
	program := programs[name]
	if program == nil {
		fmt.Fprintf(os.Stderr, "argocd: unknown program %q\n", name)
		os.Exit(2)
	}
	if program().Execute() != nil { // it has printed the error
		os.Exit(1)
	}
}
