package connect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/cli/command"
	"github.com/holdfast-gitops/holdfast/internal/policy/survey"
)

// connectFlags are the flags of holdfast connect.
type connectFlags struct {
	command.SetupFlags
	Options
	acceptsNoAuthors bool
}

// NewCommand returns holdfast connect.
func NewCommand(c *command.Cluster) *cobra.Command {
	var f connectFlags
	cmd := &cobra.Command{
		Use:   "connect CONTEXT",
		Short: "Connect another cluster to which Argo CD or Flux deploys",
		Long: `Run it in Holdfast's cluster. CONTEXT names the other cluster in your kubeconfig, and you must be an administrator of both.

The command finds the name and the address by which Argo CD or Flux knows that cluster, prints a plan, and asks. It creates an account
there, and a KubeProvider here. Your own credential stays on your machine. It then tests both directions, and says what is lost if the
other cluster cannot call gitmirror. Afterwards, holdfast adopt --all holds the apps of that cluster.

Run it again to renew the credential, or to let gitmirror read a new kind of an app. -n names the namespace of Holdfast, if the
command cannot find it.

Exit codes: 0 gitmirror reaches the cluster, 1 it does not, 2 wrong arguments.`,
		Example: "  holdfast connect production\n  holdfast connect admin@prod-eu --known-as prod-eu",
		Args: func(_ *cobra.Command, args []string) error {
			return cmp.Or(checkContext(args, f.Timeout), f.checkServer())
		},
		ValidArgsFunction: c.CompleteContexts,
		RunE:              func(cmd *cobra.Command, args []string) error { return command.Failed(f.run(cmd, c, args[0])) },
	}
	f.AddTo(cmd)
	cmd.Flags().DurationVar(&f.Timeout, "timeout", 5*time.Minute, "how long each step may take")
	flags := cmd.Flags()
	flags.StringVar(&f.Name, "name", "", "what Holdfast calls the cluster (default: its name in Argo CD, or else the context)")
	flags.StringSliceVar(&f.KnownAs, "known-as", nil, "its name in Argo CD, or that of Flux's kubeconfig (default: found by its address or certificate authority)")
	flags.StringVar(&f.Server, "server", "", "https:// address of its own API server, if that of Argo CD or Flux is a proxy that refuses service accounts")
	flags.StringSliceVar(&f.AddressReaders, "address-readers", nil,
		`its groups that may read the address of this cluster, for holdfast why; "" for none (default: system:authenticated, or those of the last run)`)
	flags.StringSliceVar(&f.AppsIn, "apps-in", ApplierHomes, "namespaces of Argo CD or of the Kustomizations; each that knows the cluster may mirror all of it")
	flags.BoolVar(&f.acceptsNoAuthors, CommitWithoutAuthorsFlag, false,
		"if it cannot call gitmirror, commit its edits directly, also those of programs that run kubectl (default: as in the last run)")
	return cmd
}

// CommitWithoutAuthorsFlag is a flag of holdfast connect and holdfast install.
const CommitWithoutAuthorsFlag = "commit-without-authors"

// checkContext checks the arguments of holdfast connect and holdfast disconnect.
func checkContext(args []string, timeout time.Duration) error {
	switch {
	case len(args) != 1 || args[0] == "":
		return errors.New("name the other cluster by one context of your kubeconfig")
	case timeout <= 0:
		return errors.New("--timeout must be longer than 0s")
	}
	return nil
}

// checkServer keeps a password out of --server, because the KubeProvider shows that address.
func (f *connectFlags) checkServer() error {
	if f.Server != "" && (!strings.HasPrefix(f.Server, "https://") || strings.Contains(f.Server, "@")) {
		return errors.New("--server takes an address such as https://prod.example.org:6443")
	}
	return nil
}

func (f *connectFlags) run(cmd *cobra.Command, c *command.Cluster, contextName string) error {
	hub, errHub := currentCluster(c)
	spoke, errSpoke := clusterOfContext(c, contextName)
	if err := cmp.Or(errHub, errSpoke); err != nil {
		return err
	}
	f.Namespace = cmp.Or(*c.Flags.Namespace, gitmirrorNamespace(cmd.Context(), hub))
	if cmd.Flags().Changed(CommitWithoutAuthorsFlag) {
		f.CommitWithoutAuthors = &f.acceptsNoAuthors
	}
	plan, err := NewPlan(cmd.Context(), hub, spoke, f.Options)
	if err != nil {
		return err
	}
	out := cmd.OutOrStdout()
	for _, line := range append([]string{c.Headline()}, plan.Lines()...) {
		command.PrintLine(out, line)
	}
	if f.DryRun {
		return nil
	}
	if err := command.ConfirmChange(cmd, f.Yes, "Go on?"); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), f.Timeout)
	defer cancel()
	provider, err := plan.Connect(ctx)
	if err != nil {
		return err
	}
	for _, warning := range plan.Warnings {
		command.PrintLine(cmd.ErrOrStderr(), "warning: "+warning+".")
	}
	command.PrintLine(out, "gitmirror reaches "+plan.Name+".")
	if err := plan.TestCallback(ctx, provider); err != nil {
		command.PrintLine(cmd.ErrOrStderr(), fmt.Sprintf("warning: %s cannot call gitmirror: %v.", plan.Name, err))
		command.PrintLine(cmd.ErrOrStderr(), withoutCallback(provider))
	} else {
		command.PrintLine(out, plan.Name+" reaches gitmirror, so edits there get their authors.")
	}
	for _, line := range plan.AdviseOnClaims(ctx) {
		fmt.Fprintln(out, line)
	}
	command.PrintLine(out, "To hold its apps, run: "+plan.AdoptCommand())
	return nil
}

// currentCluster returns the cluster of the command.
func currentCluster(c *command.Cluster) (*Cluster, error) {
	config, err := c.Config()
	if err != nil {
		return nil, err
	}
	raw, _ := c.Loader().RawConfig() // Config has reported its error
	return NewCluster(config, cmp.Or(*c.Flags.Context, raw.CurrentContext))
}

// clusterOfContext returns the cluster of another context of the kubeconfig.
func clusterOfContext(c *command.Cluster, name string) (*Cluster, error) {
	raw, err := c.Loader().RawConfig()
	if err != nil {
		return nil, command.NoCluster(err)
	}
	return Open(raw, name)
}

// ReachFrom returns the way to the clusters that the KubeProviders of hub stand for.
func ReachFrom(c *command.Cluster, hub client.Client) func(context.Context, *v1alpha1.KubeProvider) (*survey.Cluster, error) {
	raw, _ := c.Loader().RawConfig() // a pod has no kubeconfig
	return func(ctx context.Context, p *v1alpha1.KubeProvider) (*survey.Cluster, error) {
		return Reach(ctx, raw, hub, p)
	}
}

// OpenView returns the client for a command about live objects. In a connected cluster, that reads the GitTargets of the hub.
func OpenView(ctx context.Context, c *command.Cluster) (client.Client, error) {
	live, err := c.Client()
	if err != nil {
		return nil, err
	}
	raw, _ := c.Loader().RawConfig() // a pod has no kubeconfig
	return viewOf(ctx, live, raw), nil
}

// ApplierHomes are the usual namespaces of Flux and Argo CD. holdfast adopt puts a GitTarget beside its applier.
var ApplierHomes = []string{"flux-system", "argocd", "openshift-gitops"}
