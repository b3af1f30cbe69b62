package command

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"

	"github.com/holdfast-gitops/holdfast/internal/kustomize"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	"github.com/go-logr/logr"
	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/argocd"
	"github.com/holdfast-gitops/holdfast/internal/program"
)

// Exit codes.
const (
	exitDone  = 0 // everything succeeded
	exitNot   = 1 // something failed
	exitUsage = 2 // wrong arguments

	exitChanges = 2 // holdfast gitops plan has found changes
)

// cluster selects the cluster of a command.
type cluster struct {
	kubeconfig string
	context    string
	as         string // the user to impersonate
}

// Main runs the command as a program, and exits.
func Main() {
	kustomize.ServeIfAsked()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	code := Run(ctx, os.Args[1:], os.Stdin, os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

// Run runs the command with args, which do not include the program's name, and returns the exit code.
func Run(ctx context.Context, args []string, in io.Reader, out, errs io.Writer) int {
	var c cluster
	root := &cobra.Command{
		Use:           "holdfast",
		Short:         "Command line of Holdfast",
		Version:       program.Version(),
		SilenceErrors: true,
		SilenceUsage:  true,
	}
	root.SetVersionTemplate(program.VersionLine("holdfast") + "\n")
	root.PersistentFlags().StringVar(&c.kubeconfig, "kubeconfig", "", "kubeconfig file (default: that of kubectl)")
	root.PersistentFlags().StringVar(&c.context, "context", "", "context in the kubeconfig file (default: the current one)")
	root.AddCommand(saveCommand(&c), planCommand(&c), approveCommand(&c), releaseCommand(&c), checkCommand(), gitopsCommand(&c), injectCommand())
	root.SetArgs(args)
	root.SetIn(in)
	root.SetOut(out)
	root.SetErr(errs)
	ran, err := root.ExecuteContextC(ctx)
	var failed failure
	switch {
	case err == nil:
		return exitDone
	case errors.Is(err, errChanges):
		return exitChanges
	case errors.As(err, &failed), ran.CommandPath() == "holdfast gitops plan": // there, 2 must mean changes
		fmt.Fprintln(errs, "holdfast:", err)
		return exitNot
	}
	fmt.Fprintf(errs, "holdfast: %v\nSee holdfast --help.\n", err)
	return exitUsage
}

// failure is an error of the work itself. Other errors are about the arguments.
type failure struct{ error }

// Unwrap returns the error itself.
func (f failure) Unwrap() error { return f.error }

func (c cluster) loader() clientcmd.ClientConfig {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = c.kubeconfig
	return clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, &clientcmd.ConfigOverrides{CurrentContext: c.context})
}

// config returns how to reach the cluster.
func (c cluster) config() (*rest.Config, error) {
	config, err := c.loader().ClientConfig()
	if err != nil {
		return nil, fmt.Errorf("find the cluster: %w; name a file with --kubeconfig", err)
	}
	config.QPS = -1 // the API server limits the rate itself
	if c.as != "" {
		config.Impersonate = rest.ImpersonationConfig{UserName: c.as}
	}
	return config, nil
}

// client returns a client without a cache.
func (c cluster) client() (client.Client, error) {
	config, err := c.config()
	if err != nil {
		return nil, err
	}
	return clientFor(config)
}

func clientFor(config *rest.Config) (client.Client, error) {
	ctrllog.SetLogger(logr.Discard())
	scheme := runtime.NewScheme()
	if err := errors.Join(v1alpha1.AddToScheme(scheme), argocd.AddToScheme(scheme), clientgoscheme.AddToScheme(scheme), kustomizev1.AddToScheme(scheme), sourcev1.AddToScheme(scheme)); err != nil {
		return nil, fmt.Errorf("register kinds: %w", err)
	}
	found, err := client.New(config, client.Options{Scheme: scheme})
	if err != nil {
		return nil, fmt.Errorf("reach the cluster: %w", err)
	}
	return found, nil
}
