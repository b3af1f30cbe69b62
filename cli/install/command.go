package install

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/holdfast-gitops/holdfast/cli/command"
	"github.com/holdfast-gitops/holdfast/cli/connect"
	"github.com/holdfast-gitops/holdfast/cli/doctor"
	"github.com/holdfast-gitops/holdfast/cli/rendering"
	"github.com/holdfast-gitops/holdfast/internal/helm/releases"
	"github.com/holdfast-gitops/holdfast/internal/program"
	"github.com/holdfast-gitops/holdfast/internal/text"
)

// publishedIn is the registry that has this version's image and chart. make dist REGISTRY=… sets it with the linker.
// If it is empty, a tagged version has the registry of its chart.
var publishedIn string

// settleWithin is how long new pods may take to elect a leader and to report, before a failed check counts.
const settleWithin = 45 * time.Second

// The commands that follow an install in the quick start, and in its trial.
const (
	commandToHold  = "holdfast adopt --all --username USER --password-file FILE"
	commandToWatch = "holdfast adopt --all --watch"
)

// chartAddress matches a chart in a registry, without a version.
var chartAddress = regexp.MustCompile(`^oci://[\w.:-]+(/[\w.-]+)+$`)

// installFlags are the flags of holdfast install.
type installFlags struct {
	command.SetupFlags
	image, applier, chart     string
	files, set, setJSON       []string
	withoutAuthors            []string
	keepVersion, wait, export bool
	watch                     bool
}

// NewCommand returns holdfast install.
func NewCommand(c *command.Cluster) *cobra.Command {
	var f installFlags
	cmd := &cobra.Command{
		Use:   "install",
		Short: "Install or upgrade Holdfast beside Flux or Argo CD",
		Long: `Finds Flux and Argo CD, prints a plan, and asks. It then installs the built-in chart as a Helm release in holdfast-system, labels the
controller's namespace, restarts the controller with a holder, and runs holdfast doctor. It prints the checks that have not passed.
Nothing is held until holdfast adopt.
Your rights and the image are tried first. If a later step fails, or after Ctrl-C, the release, the label and the restart are undone.

With --watch, it installs gitmirror alone, for a trial with holdfast adopt --watch. It then sets no label and restarts no controller.
A later run without --watch adds the rest, unless it only sets values, or upgrades to another version.

A second run keeps the release's values. With --image, it upgrades to this command's chart. A published command also does so if you
give no values, and the release names no tag or digest. Otherwise the installed version stays.

Exit codes: 0 done, 1 a step or a check has failed, 2 wrong arguments.`,
		Example: `  holdfast install --watch --image registry.example.org/holdfast:dev
  holdfast install                                  # add what a hold needs
  holdfast install --set gitmirror.logLevel=DEBUG   # change one value
  holdfast install --export > holdfast.yaml         # the same install, for Git`,
		Args:              cobra.NoArgs,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, _ []string) error {
			request, err := f.request(cmd)
			if err != nil {
				return err
			}
			target, err := openCluster(cmd, c, f.Timeout)
			if err != nil {
				return err
			}
			reach, err := c.Client()
			if err != nil {
				return err
			}
			request.BaseHosts = func() []string { return rendering.BaseHostsOfAppliers(cmd.Context(), reach) }
			if f.export {
				return command.Failed(f.runExport(cmd, target, request))
			}
			return command.Failed(f.run(cmd, c, target, request))
		},
	}
	f.AddTo(cmd)
	cmd.Flags().DurationVar(&f.Timeout, "timeout", 5*time.Minute, "how long each step may take")
	flags := cmd.Flags()
	flags.StringVar(&f.image, "image", "", "image of this version, as `REPOSITORY:TAG` or REPOSITORY@DIGEST (default: the installed or the published one)")
	flags.StringVar(&f.applier, "applier", "", "flux or argocd; a second run adds it (default: those that the release serves, or without a release each that runs)")
	flags.StringArrayVarP(&f.files, "values", "f", nil, "`FILE` with values of the chart, or - for standard input; can be repeated")
	flags.StringArrayVar(&f.set, "set", nil, "value of the chart as `NAME=VALUE`, as for helm; can be repeated")
	flags.StringArrayVar(&f.setJSON, "set-json", nil, "value of the chart as `NAME=JSON`; can be repeated")
	flags.BoolVar(&f.watch, "watch", false, "install gitmirror alone, which can watch edits but hold nothing, and leave Flux and Argo CD as they are")
	flags.BoolVar(&f.keepVersion, "keep-version", false, "apply the installed chart again, which puts back its objects")
	flags.BoolVar(&f.wait, "wait", true, "wait for the pods; with false, only the release is applied, without the label, the restart and the checks")
	flags.BoolVar(&f.export, "export", false, "print a HelmRelease or an Application for Git, with the HoldPolicies of the cluster, and change nothing")
	flags.StringVar(&f.chart, "chart", "", "address of the chart for --export, as `oci://REGISTRY/PATH` (default: charts/holdfast beside the image)")
	flags.StringSliceVar(&f.withoutAuthors, connect.CommitWithoutAuthorsFlag, nil,
		"in an upgrade, accept direct commits for the `CLUSTERS` of these KubeProviders although they name no authors")
	cmd.MarkFlagsMutuallyExclusive("image", "keep-version")
	cmd.MarkFlagsMutuallyExclusive("export", connect.CommitWithoutAuthorsFlag)
	appliers := []string{string(Flux), string(ArgoCD)}
	cobra.CheckErr(cmd.RegisterFlagCompletionFunc("applier", cobra.FixedCompletions(appliers, cobra.ShellCompDirectiveNoFileComp)))
	return cmd
}

func openCluster(cmd *cobra.Command, c *command.Cluster, timeout time.Duration) (*Cluster, error) {
	namespace := *c.Flags.Namespace
	switch {
	case timeout <= 0:
		return nil, errors.New("--timeout must be longer than 0s")
	case namespace != "" && len(validation.IsDNS1123Label(namespace)) > 0:
		return nil, fmt.Errorf("--namespace: %q is not the name of a namespace", namespace)
	}
	config, err := c.Config()
	if err != nil {
		return nil, err
	}
	target, err := Open(cmd.Context(), config, namespace, timeout, func(line string) { command.PrintLine(cmd.OutOrStdout(), line) })
	if err != nil {
		return nil, command.Failed(unchanged(cmd.Context(), err))
	}
	return target, nil
}

// request checks the arguments, and reads the files of values.
func (f *installFlags) request(cmd *cobra.Command) (r Request, err error) {
	r = Request{Applier: Applier(f.applier), Registry: publishedIn, KeepVersion: f.keepVersion, Watch: f.watch, Wait: f.wait}
	r.CommitWithoutAuthors = f.withoutAuthors
	switch {
	case !slices.Contains([]Applier{"", Flux, ArgoCD}, r.Applier):
		return r, fmt.Errorf("--applier takes flux or argocd, not %q", f.applier)
	case f.chart != "" && !f.export:
		return r, errors.New("--chart needs --export; an install uses the built-in chart")
	case f.chart != "" && !chartAddress.MatchString(f.chart):
		return r, errors.New("--chart takes oci://REGISTRY/PATH, without a version or a credential")
	}
	if r.Registry == "" {
		if r.Registry, err = registryOf(program.Version()); err != nil {
			return r, err
		}
	}
	if cmd.Flags().Changed("image") {
		if r.Image, err = parseImage(f.image); err != nil {
			return r, fmt.Errorf("--image: %w", err)
		}
	}
	r.Values, err = releases.ReadValues(f.files, f.setJSON, f.set)
	return r, err
}

func (f *installFlags) runExport(cmd *cobra.Command, target *Cluster, request Request) error {
	plan, err := target.PlanExport(cmd.Context(), request)
	if err != nil {
		return err
	}
	return plan.Export(cmd.OutOrStdout(), f.chart)
}

func (f *installFlags) run(cmd *cobra.Command, c *command.Cluster, target *Cluster, request Request) error {
	ctx, out := cmd.Context(), cmd.OutOrStdout()
	plan, err := target.PlanInstall(ctx, request)
	if err != nil {
		return unchanged(ctx, err)
	}
	command.PrintLine(out, c.Headline())
	for _, line := range plan.Lines() {
		command.PrintLine(out, line)
	}
	if f.DryRun {
		return nil
	}
	if err := command.ConfirmChange(cmd, f.Yes, "Go on?"); err != nil {
		return err
	}
	if err := target.Install(ctx, plan); err != nil {
		return err
	}
	if !f.wait {
		command.PrintLine(out, "The Helm release is applied. holdfast doctor names the steps that are left.")
		return nil
	}
	checks, err := checkInstall(ctx, c, out, min(f.Timeout, settleWithin))
	printOpenChecks(out, checks, !plan.Upgrades() || plan.EndsWatch())
	if err != nil {
		return fmt.Errorf("the install is done, but holdfast doctor has not passed: %w", err)
	}
	switch {
	case plan.EndsWatch():
		command.PrintLine(out, "Holdfast can hold apps now. Next: "+commandToHold)
	case plan.Upgrades() && plan.OnlyWatches():
		command.PrintLine(out, "Holdfast is up to date, and only watches. holdfast install without values adds what a hold needs.")
	case plan.Upgrades():
		command.PrintLine(out, "Holdfast is up to date.")
	case plan.OnlyWatches():
		command.PrintLine(out, "Holdfast is installed. Next: "+commandToWatch)
	default:
		command.PrintLine(out, "Holdfast is installed. Next: "+commandToHold)
	}
	return nil
}

// printOpenChecks prints the checks that have failed or that warn, and counts the others in one line. If holdfast adopt comes next,
// it leaves out the check which warns that apps are not held.
func printOpenChecks(out io.Writer, checks []doctor.Check, adoptComesNext bool) {
	var open []doctor.Check
	var passed int
	for _, check := range checks {
		switch {
		case check.Verdict == doctor.Skipped:
		case check.Verdict == doctor.OK:
			passed++
		case check.Name == doctor.HeldCheck && adoptComesNext:
		default:
			open = append(open, check)
		}
	}
	doctor.PrintChecks(out, open)
	if passed > 0 {
		command.PrintLine(out, text.Count(passed, "check")+" passed; holdfast doctor prints all checks")
	}
}

// checkInstall repeats the checks of holdfast doctor until they pass, and returns the last result.
func checkInstall(ctx context.Context, c *command.Cluster, out io.Writer, within time.Duration) (checks []doctor.Check, err error) {
	command.PrintLine(out, fmt.Sprintf("waiting up to %s until holdfast doctor passes", within))
	_ = wait.PollUntilContextTimeout(ctx, 3*time.Second, within, true, func(context.Context) (bool, error) { // err tells the result
		var facts doctor.Facts
		if facts, err = doctor.ReadFacts(ctx, c, types.NamespacedName{}); err != nil {
			return false, nil
		}
		checks = doctor.Examine(facts)
		if slices.ContainsFunc(checks, func(check doctor.Check) bool { return check.Verdict == doctor.Failed }) {
			err = errors.New("follow the first remedy above")
		}
		return err == nil, nil
	})
	return checks, err
}
