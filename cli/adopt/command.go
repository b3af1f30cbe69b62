package adopt

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/cli/command"
	"github.com/holdfast-gitops/holdfast/cli/connect"
	"github.com/holdfast-gitops/holdfast/cli/githost"
	"github.com/holdfast-gitops/holdfast/internal/app"
	"github.com/holdfast-gitops/holdfast/internal/git/repourl"
	"github.com/holdfast-gitops/holdfast/internal/policy"
	"github.com/holdfast-gitops/holdfast/internal/policy/survey"
)

// adoptFlags are the flags of holdfast adopt.
type adoptFlags struct {
	policy.Input
	credential   command.CredentialFlags
	reviews      v1alpha1.GitTargetPullRequest
	ageKey       string
	selector     string
	changes      string
	hold         string
	onPush       string
	stay         string
	all, yes     bool
	follow       bool
	watch        bool
	pullRequests bool
	within       time.Duration
	output       command.Format
	verbose      verbosity

	temporary bool // --temporary-edits

	handBacks []handBack // that the user has agreed to end
}

// NewCommand returns holdfast adopt.
func NewCommand(c *command.Cluster) *cobra.Command {
	var f adoptFlags
	cmd := &cobra.Command{
		Use:   "adopt (kustomization/NAME... | application/NAME... | applicationset/NAME... | -l SELECTOR | --all)",
		Short: "Hold Kustomizations and Applications, with the objects that they need",
		Long: `Holds apps, which are Kustomizations of Flux or Applications of Argo CD, so that their live edits become commits.

The command writes a HoldPolicy, and gitmirror creates the objects of each app. With --all or -l, the policy also holds the apps that
come later. With names, or with --follow=false, it lists its apps. An app that a policy has already stays in that policy.
Run the command again with the same selection to add options, or to replace the credential.

The command first prints a plan. For each app, that has:
  - its repository, branch, folder, namespaces and kinds. Common kinds, such as Services, are mirrored even if the folder has none.
  - the fields that people have changed live. Without --existing-changes or an answer, they stay until the next apply.
  - the Secret that gets the credential, and who can read it.

With --all or -l, and for more than five names, it prints once what the apps have in common, and then the exceptions.
--verbose prints the lines of each app.

It then checks the right to push, and waits until the apps are held. The editors of the mirrored namespaces may then run holdfast save,
and read the GitTarget and its trigger. The command names each app that it skips. If a permission is missing, it prints how to grant it.
It warns if the branch is protected; --pull-requests then lets edits become pull requests. You can run it again at any time.

With --watch, it holds and pushes nothing, and reads Git with the app's own credential. holdfast status then shows what would become
of each edit. Run the command again without --watch to begin the hold, or holdfast release --watched to end the watch.

Without -n, it looks in the namespace of the context; if that is default, in all namespaces.

Exit codes: 0 all are held or watched, or -l or --all has skipped some; 1 at least one is not; 2 wrong arguments.`,
		Example: `  holdfast adopt --all --username bot --password-file token
  holdfast adopt kustomization/web --username bot --password-file token
  holdfast adopt --all --dry-run
  holdfast adopt --all --watch
  holdfast adopt application/web --gate --export > holdfast.yaml`,
		ValidArgsFunction: func(cmd *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
			return completeAppliers(cmd, c, args, typed)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 && f.follow && cmd.Flags().Changed("follow") {
				return errors.New("--follow selects apps by their labels; use -l or --all")
			}
			selection, err := f.selection(args)
			if err == nil {
				err = f.complete(selection)
			}
			if cmd.Flags().Changed("temporary-edits") {
				f.Spec.TemporaryEdits = &f.temporary
			}
			if err == nil && cmd.Flags().Changed("refused-edits-stay") {
				f.Spec.RefusedEditsStay, err = parseStay(f.stay)
			}
			if err == nil {
				selection.Namespace, err = applierScope(c)
			}
			if err != nil {
				return err
			}
			f.Everywhere = selection.Namespace == ""
			if f.AddNamespaces && !f.Everywhere {
				return errors.New("--add-namespaces must search all namespaces; add -A, and leave out -n")
			}
			warnOfFalseChoices(cmd)
			return command.Failed(f.run(cmd, c, selection))
		},
	}
	flags := cmd.Flags()
	flags.StringVarP(&f.selector, "selector", "l", "", "adopt the apps with these labels")
	flags.BoolVar(&f.all, "all", false, "adopt all Kustomizations and Applications")
	flags.BoolVar(&f.follow, "follow", true, "with -l or --all: also hold the apps that come later; if false, the policy lists the present ones")
	flags.BoolVar(&f.AddNamespaces, "add-namespaces", false, "with -l or --all: let a policy that holds already take the apps of other namespaces, with their present folders")
	flags.BoolVar(&f.AddFolders, "add-folders", false, "let each AppProject write the present folders of its Applications; a wider folder of another project is narrowed to the folders of its apps")
	flags.BoolVar(&f.Export, "export", false, "print the HoldPolicy as YAML for Git, and create nothing")
	flags.BoolVar(&f.DryRun, "dry-run", false, "print what would be done, and do nothing; works before the install")
	flags.BoolVar(&f.watch, "watch", false, "hold and push nothing, and only report what would become of each edit; what is held stays held")
	flags.BoolVar(&f.SelfManaged, "self-managed", false, "also hold apps that manage Flux, Argo CD or Holdfast itself; if a commit breaks those, its repair waits for holdfast release")
	flags.BoolVarP(&f.yes, "yes", "y", false, "do not ask before several apps or a shared folder are held")
	flags.StringVar(&f.changes, "existing-changes", "", "what to do with the live changes from before the hold: commit, discard or leave (default: ask on a terminal, else leave)")
	flags.StringVar(&f.hold, "hold", "", "how to hold apps: local leaves their spec as it is, stored suspends them or turns automated sync off; it switches held ones without an apply (default: local for new holds, if the install has it)")
	flags.StringVar(&f.onPush, "on-push", "", "which pushes apply a Kustomization: run for each, if a pipeline waits for its revision, or run-if-touched; it also changes held ones (default for new holds: run if an Alert sets a commit status, else run-if-touched)")
	flags.BoolVar(&f.temporary, "temporary-edits", true, "commit no deletion and no stop, such as a scale to 0 or a suspension, so that runbooks work as before")
	flags.StringVar(&f.stay, "refused-edits-stay", "", "how long an edit stays live if Git has no place for it, as a `duration`; 0 lets the next apply undo it (default 72h)")
	flags.BoolVar(&f.Spec.Gate, "gate", false, "add a GitOpsSource, which lets a commit only create and update objects")
	flags.BoolVar(&f.pullRequests, "pull-requests", false, "propose edits in pull requests, for a branch that takes no direct push")
	flags.StringSliceVar(&f.reviews.Labels, "pull-request-label", nil, "with --pull-requests: labels of each new request")
	flags.StringSliceVar(&f.reviews.Reviewers, "reviewer", nil, "with --pull-requests: reviewers of each new request, as USERNAME or ORGANISATION/TEAM")
	flags.StringVar(&f.reviews.BranchPrefix, "branch-prefix", "", "with --pull-requests: the beginning of each review branch (default: holdfast/)")
	flags.StringVar(&f.reviews.TitleTemplate, "title-template", "", "with --pull-requests: the title of a request, with {subject}, {author}, {target} and {cluster}")
	flags.StringVar(&f.reviews.ClusterName, "cluster-name", "", "with --pull-requests: what a request calls this cluster (default: the name of the KubeProvider)")
	flags.StringVar(&f.ageKey, "age-key", "", "write changed values of Secrets to their SOPS files, with the age key in this Secret, in the namespace of the HoldPolicy")
	flags.BoolVar(&f.Spec.Resources.RBAC, "rbac", false, "also mirror roles and their bindings")
	flags.BoolVar(&f.Spec.Resources.ClusterScoped, "cluster-scoped", false, "also mirror the app's cluster-scoped objects")
	flags.StringSliceVar(&f.Spec.Resources.Except, "except", nil, "resources not to mirror, such as jobs.batch")
	flags.StringSliceVar(&f.Spec.Resources.Include, "include", nil, "resources to mirror besides the app's own and the everyday ones, such as certificates.cert-manager.io")
	flags.StringSliceVar(&f.Spec.Editors.ServiceAccounts, "editor", nil, "service accounts whose writes are edits, as NAMESPACE/NAME; people's always are")
	flags.StringVar(&f.Branch, "branch", "", "a further branch to which edits may go")
	flags.StringVar(&f.Credential.URL, "url", "", "the repository that the credential is for, by the protocol to push with (default: as each app reads it, and HTTPS for a token)")
	flags.StringVar(&f.Credential.Secret, "secret", "", "push with the credential in this Secret, in the namespace of the HoldPolicy")
	flags.BoolVar(&f.Credential.Copy, "copy-credentials", false, "push with a copy of the credential that Flux or Argo CD reads with")
	flags.DurationVar(&f.within, "timeout", 5*time.Minute, "how long to wait until all are held")
	flags.BoolVar((*bool)(&f.verbose), "verbose", false, "print the plan, the warnings and the result of each app (default: a summary, unless you name up to five apps)")
	f.credential.AddTo(flags)
	f.output.AddTo(cmd)
	c.AddAllNamespaces(cmd)
	cmd.SetFlagErrorFunc(explainInto)
	cmd.MarkFlagsMutuallyExclusive("export", "dry-run")
	cmd.MarkFlagsMutuallyExclusive("export", "output")
	return cmd
}

// explainInto says what to do in place of the flag --into, which the command does not have.
func explainInto(cmd *cobra.Command, err error) error {
	if unknown, isUnknown := errors.AsType[*pflag.NotExistError](err); isUnknown && unknown.GetSpecifiedName() == "into" {
		err = errors.New("--into was removed, because a HoldPolicy stays beside its apps, or beside their GitRepository or Argo CD. " +
			"Leave it out, or write the objects by hand")
	}
	return cmd.Parent().FlagErrorFunc()(cmd, err)
}

// applierKinds are the kinds that an argument may name, by the words that kubectl, flux and argocd have for them.
var applierKinds = map[string]string{
	"kustomization": app.Kustomization, "kustomizations": app.Kustomization, "ks": app.Kustomization,
	"application": app.Application, "applications": app.Application, "app": app.Application,
	"applicationset": app.ApplicationSet, "applicationsets": app.ApplicationSet, "appset": app.ApplicationSet,
}

// onPushChoices are the values of --on-push. The flag also takes the spelling of the field spec.onPush.
var onPushChoices = map[string]v1alpha1.OnPush{
	"run": v1alpha1.OnPushRun, "run-if-touched": v1alpha1.OnPushRunIfTouched, "runiftouched": v1alpha1.OnPushRunIfTouched,
}

func (f *adoptFlags) selection(args []string) (s survey.Selection, err error) {
	if count(len(args) > 0, f.selector != "", f.all) != 1 {
		return s, errors.New("name apps as kustomization/NAME or application/NAME, or use one of -l and --all")
	}
	for _, arg := range args {
		resource, name, _ := strings.Cut(arg, "/")
		word, _, _ := strings.Cut(strings.ToLower(resource), ".") // kubectl get -o name prints the group too
		if applierKinds[word] == "" || name == "" || strings.Contains(name, "/") {
			return s, fmt.Errorf("%q is not kustomization/NAME, application/NAME or applicationset/NAME", arg)
		}
		s.Names = append(s.Names, survey.Name{Kind: applierKinds[word], Name: name})
	}
	if s.Selector, err = labels.Parse(f.selector); err != nil {
		return s, fmt.Errorf("--selector: %w", err)
	}
	return s, nil
}

func count(conditions ...bool) int {
	return len(slices.DeleteFunc(conditions, func(holds bool) bool { return !holds }))
}

// complete turns the remaining flags into the spec and the credential, and returns what is wrong with them.
func (f *adoptFlags) complete(s survey.Selection) (err error) {
	f.Named = len(s.Names) > 0
	f.Lists = f.Named || !f.follow
	f.Spec.ExistingChanges = changeChoices[f.changes]
	f.Spec.Hold = map[string]v1alpha1.HoldType{"local": v1alpha1.HoldLocal, "stored": v1alpha1.HoldStored}[strings.ToLower(f.hold)]
	f.Spec.OnPush = onPushChoices[strings.ToLower(f.onPush)]
	if f.watch {
		f.Spec.Mode = v1alpha1.HoldPolicyWatch
	}
	if f.pullRequests {
		f.Spec.PullRequest = &f.reviews
	}
	if f.ageKey != "" {
		f.Spec.Secrets = &v1alpha1.PolicySecrets{AgeKeyRef: v1alpha1.LocalReference{Name: f.ageKey}}
	}
	c := &f.Credential
	if c.Data, err = f.credential.Read(); err != nil {
		return command.Failed(err)
	}
	switch _, isRepository := repourl.Key(c.URL); {
	case count(len(c.Data) > 0, c.Secret != "", c.Copy) > 1:
		return errors.New("--secret, --copy-credentials and the files of a credential exclude each other")
	case f.Export && (len(c.Data) > 0 || c.Copy):
		return errors.New("--export prints no credential; name a Secret with --secret, and create it yourself")
	case f.AddNamespaces && f.Lists:
		return errors.New("--add-namespaces is for a policy with a selector; use -l or --all, and leave out --follow=false")
	case f.Watches() && count(f.Spec.Gate, f.pullRequests, f.changes != "") > 0:
		return errors.New("--watch holds and pushes nothing; leave out --gate, --pull-requests and --existing-changes")
	case len(f.reviews.Labels)+len(f.reviews.Reviewers) > 0 && !f.pullRequests:
		return errors.New("--pull-request-label and --reviewer need --pull-requests")
	case f.reviews.BranchPrefix+f.reviews.TitleTemplate+f.reviews.ClusterName != "" && !f.pullRequests:
		return errors.New("--branch-prefix, --title-template and --cluster-name need --pull-requests")
	case c.URL != "" && !isRepository:
		return errors.New("--url names no repository")
	case f.changes != "" && f.Spec.ExistingChanges == "":
		return errors.New("--existing-changes must be commit, discard or leave")
	case f.hold != "" && f.Spec.Hold == "":
		return errors.New("--hold must be local or stored")
	case f.onPush != "" && f.Spec.OnPush == "":
		return errors.New("--on-push must be run or run-if-touched")
	case f.ageKey != "" && len(validation.IsDNS1123Subdomain(f.ageKey)) > 0: // the text may be the key itself, so it is not repeated
		return errors.New("--age-key takes the name of a Secret that has the key in an entry *.agekey")
	case f.within <= 0:
		return errors.New("--timeout must be longer than 0s")
	}
	return nil
}

// applierScope is scope, except that a context without a namespace of its own stands for all. Few appliers are in default.
func applierScope(c *command.Cluster) (string, error) {
	namespace, err := c.Scope()
	if namespace == metav1.NamespaceDefault && *c.Flags.Namespace == "" {
		namespace = ""
	}
	return namespace, err
}

func (f *adoptFlags) run(cmd *cobra.Command, c *command.Cluster, s survey.Selection) error {
	reach, err := c.Client()
	if err != nil {
		return err
	}
	appliers, unseen, err := survey.Find(cmd.Context(), reach, s)
	if err != nil {
		return err
	}
	if !f.Named && unseen != "" {
		command.PrintLine(cmd.ErrOrStderr(), "warning: apps may be left out: "+unseen)
	}
	if !f.Named && s.Namespace != *c.Flags.Namespace && s.Namespace != "" {
		command.PrintLine(cmd.ErrOrStderr(), "Only the namespace "+s.Namespace+" of the context is searched; -A searches all.")
	}
	if f.handBacks, err = f.confirmHandBacks(cmd, reach, appliers); err != nil {
		return err
	}
	adopter := Adopter{Surveyor: survey.Surveyor{Client: reach, Reach: connect.ReachFrom(c, reach), Input: f.Input}}
	drafts, all, err := f.writerFor(cmd, adopter).draftAfterHandBacks(cmd.Context(), appliers, s.Selector)
	if err != nil {
		return err
	}
	if err := f.checkEffect(cmd.Flags().Changed, all); err != nil {
		return err
	}
	hosts := adopter.ListedHosts(cmd.Context())
	findSharedFolders(cmd.Context(), adopter, withOutcome(all, policy.Planned), hosts.Allowed())
	for _, a := range withOutcome(all, policy.Planned) {
		a.NoteLiveSharers()
	}
	if f.yes && !f.Named {
		for _, d := range drafts {
			d.declineSharedFolders()
		}
	}
	noteHosts(all, hosts)
	words := cmd.OutOrStdout()
	if f.Export || f.output != "" {
		words = cmd.ErrOrStderr()
	}
	f.printPlanned(words, withOutcome(all, policy.Planned))
	printDrafts(words, drafts, f.verbose)
	printUnknownAuthors(cmd.ErrOrStderr(), withOutcome(all, policy.Planned))
	printHeld(words, all, f.verbose)
	printAdoptionProblems(words, all, f.verbose)
	isSummary := f.verbose.summarizes(len(all) - len(withOutcome(all, policy.Skipped)) - len(withOutcome(all, policy.Failed)))
	switch planned := withOutcome(all, policy.Planned); {
	case f.Export:
		err = exportDrafts(cmd, adopter, drafts)
	case f.DryRun:
		if connect.LacksHoldfast(reach) {
			command.PrintLine(cmd.ErrOrStderr(), "Holdfast is not installed yet; holdfast install does that. Until then, its rights and grants cannot be checked.")
		}
		command.PrintLine(cmd.ErrOrStderr(), "Nothing was changed. A dry run does not check that a credential may push.")
	case len(planned) > 0:
		if err := f.confirm(cmd, planned); err != nil {
			return err
		}
		mayAsk := f.changes == "" && !f.yes && !f.Watches() && command.IsTerminal(cmd.InOrStdin())
		if mayAsk && slices.ContainsFunc(planned, (*policy.Adoption).NeedsChoice) {
			adopter.Spec.ExistingChanges = askAboutChanges(cmd.Context(), cmd.InOrStdin(), cmd.ErrOrStderr())
		}
		ctx, cancel := context.WithTimeout(cmd.Context(), f.within)
		defer cancel()
		err = followAll(ctx, f.writerFor(cmd, adopter), drafts)
		printHeld(words, planned, f.verbose)
		printAdoptionProblems(words, planned, f.verbose)
		if !isSummary {
			printWhereToLook(cmd.ErrOrStderr(), planned)
		}
	}
	f.writerFor(cmd, adopter).AskHosts(cmd.Context(), all, githost.Ask)
	printWarnings(cmd.ErrOrStderr(), all, f.verbose)
	if !f.Named || isSummary {
		command.PrintLine(words, summarizeAdoptions(all, !f.Export && !f.DryRun, f.verbose))
	}
	if isSummary {
		f.printNextStep(cmd.ErrOrStderr(), all)
	}
	printLastRemedy(words, all)
	return errors.Join(err, f.output.Show(cmd.OutOrStdout(), resultsOf(all), func() {}), f.verdict(all))
}

func (f *adoptFlags) writerFor(cmd *cobra.Command, adopter Adopter) Writer {
	progress := func(line string) { command.PrintLine(cmd.ErrOrStderr(), line) }
	return Writer{Adopter: adopter, Progress: progress, Summarizes: f.verbose.summarizes, handBacks: f.handBacks}
}

// confirm asks the user, unless nothing is held, or one named applier whose plan has no shared folder and no risk.
func (f *adoptFlags) confirm(cmd *cobra.Command, planned []*policy.Adoption) error {
	first := planned[0]
	hasRisk := first.SelfManaged != "" || first.EndsSuspension
	asExpected := f.Named && len(planned) == 1 && len(first.SharedWith) == 0 && !hasRisk
	return command.ConfirmChange(cmd, f.yes || f.Watches() || asExpected, fmt.Sprintf("Hold the planned apps (%d) as printed?", len(planned)))
}

// verdict returns an error unless the command has done what the user asked for. A selection may contain appliers that cannot be held.
func (f *adoptFlags) verdict(all []*policy.Adoption) error {
	reached, skipped := len(withOutcome(all, policy.Held)), len(withOutcome(all, policy.Skipped))
	reached += len(withOutcome(all, policy.Watched))
	if f.Export || f.DryRun {
		reached += len(withOutcome(all, policy.Planned))
	}
	if reached == len(all) || !f.Named && reached > 0 && reached+skipped == len(all) {
		return nil
	}
	if failures := len(withOutcome(all, policy.Failed)); failures > 0 {
		return fmt.Errorf("%d of %d apps failed; correct the cause that is printed above, and run this again", failures, len(all))
	}
	if waiting := len(all) - reached - skipped; waiting > 0 {
		return fmt.Errorf("stopped waiting for %d of %d apps; Holdfast goes on in the cluster. To wait longer, run this again", waiting, len(all))
	}
	return fmt.Errorf("skipped %d of %d apps", skipped, len(all))
}

func completeAppliers(cmd *cobra.Command, c *command.Cluster, args []string, typed string) ([]string, cobra.ShellCompDirective) {
	namespace, err := applierScope(c)
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	argoCD := schema.GroupVersion{Group: "argoproj.io", Version: "v1alpha1"}
	var names []string
	for _, kind := range []schema.GroupVersionKind{
		kustomizev1.GroupVersion.WithKind(app.Kustomization), argoCD.WithKind(app.Application), argoCD.WithKind(app.ApplicationSet),
	} {
		names = append(names, c.ListNames(cmd.Context(), namespace, strings.ToLower(kind.Kind)+"/", kind)...)
	}
	return command.Offer(names, typed, args)
}
