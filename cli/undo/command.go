package undo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/cli/command"
	"github.com/holdfast-gitops/holdfast/cli/connect"
	"github.com/holdfast-gitops/holdfast/cli/save"
	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/internal/undo/seal"
)

// undoFlags are the flags of holdfast undo.
type undoFlags struct {
	commit string
	target string
	from   string
	yes    bool
	dryRun bool
	within time.Duration
}

// undoPollEvery is the first pause between two reads of a request. It grows to access.PollEvery.
const undoPollEvery = 20 * time.Millisecond

var commitPrefix = regexp.MustCompile(`^[0-9a-f]{7,64}$`)

// NewCommand returns holdfast undo.
func NewCommand(c *command.Cluster) *cobra.Command {
	var f undoFlags
	cmd := &cobra.Command{
		Use:   "undo [KIND/NAME] [--commit HASH]",
		Short: "Undo the newest live edit of an object, in Git and in the cluster",
		Long: `Shows the fields of the edit and asks. The command then writes the old values with your rights, and gitmirror commits them under
your name. An apply restores them instead if they may be secret or are not known, or if the holder cannot write the
objects. Run it again to undo the edit before. The undo of a merged edit is proposed in a pull request.

You need no access to Git, but the rights to make the same change with kubectl. To undo a push, use git revert.

Exit codes: 0 the cluster and Git have the old values; 1 one of them has not; 2 wrong arguments.`,
		Example: `  holdfast undo deployment/web -n team-a
  holdfast undo --commit 4f2a9c1 -n team-a   # all objects of one commit of live edits`,
		ValidArgsFunction: c.CompleteObjects,
		RunE: func(cmd *cobra.Command, args []string) error {
			named := strings.Join(args, "/") != ""
			kind, name, err := command.ParseObject(args)
			switch {
			case !named && f.commit == "":
				return errors.New("name an object, such as deployment/web, or a commit with --commit")
			case named && err != nil:
				return err
			case f.commit != "" && !commitPrefix.MatchString(f.commit):
				return fmt.Errorf("--commit %q is not a hash of seven characters or more; holdfast why lists the commits of an object", f.commit)
			}
			u := &undoing{undoFlags: f, out: cmd.OutOrStdout(), errs: cmd.ErrOrStderr()}
			if u.namespace, err = c.Namespace(); err != nil {
				return err
			}
			if u.gitTarget, err = command.ParseIn(u.namespace, f.target); err != nil {
				return err
			}
			return command.Failed(u.run(cmd, c, kind, name))
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.commit, "commit", "", "undo this commit of live edits; with KIND/NAME, only that object's part of it")
	flags.BoolVarP(&f.yes, "yes", "y", false, "do not ask")
	flags.BoolVar(&f.dryRun, "dry-run", false, "print what would be undone, and stop")
	flags.StringVar(&f.target, "target", "", "the GitTarget that mirrors the object, as [NAMESPACE/]NAME (default: the one whose status has the edit)")
	flags.StringVar(&f.from, "from", "", "namespace for the CommitRequests, as for holdfast save")
	flags.DurationVar(&f.within, "timeout", 2*time.Minute, "how long to wait for the plan, and then for the old values")
	cobra.CheckErr(cmd.RegisterFlagCompletionFunc("target", c.CompleteNames(command.GitTargetKind)))
	return cmd
}

// undoing is one run of holdfast undo.
type undoing struct {
	undoFlags
	out, errs io.Writer

	client     client.Client
	namespace  string
	gitTarget  client.ObjectKey // without a name until it is found
	toHandOver Objects          // empty if the holder hands the fields over, or if the command writes the old values
}

// run takes back an edit of an object, or the commit of the flags if kind is empty.
func (u *undoing) run(cmd *cobra.Command, c *command.Cluster, kind, name string) (err error) {
	ctx := cmd.Context()
	if u.client, err = connect.OpenView(ctx, c); err != nil {
		return err
	}
	key, err := seal.NewKey()
	if err != nil {
		return fmt.Errorf("make a key for the old values: %w", err)
	}
	asked := v1alpha1.UndoRequest{Commit: u.commit, PublicKey: key.Public()}
	if kind != "" {
		mapping, err := c.Mapping(kind)
		if err != nil {
			return command.AdviseOnKind(kind, err)
		}
		asked.Object = new(command.ReferenceTo(mapping, u.namespace, name))
	}
	planned, live, err := u.plan(ctx, asked)
	if err != nil {
		return err
	}
	if !u.acceptOldValues(planned, key, live) {
		asked.PublicKey = ""
	}
	if asked.PublicKey == "" && isSealed(planned) { // an apply may have to take back more edits in review
		if planned, live, err = u.plan(ctx, asked); err != nil {
			return err
		}
	}
	if err := u.rehearse(ctx, asked, live); err != nil {
		return err
	}
	plan, target := planned.Status.Undo, u.readTarget(ctx)
	switch {
	case u.holderTakesBack(ctx, target):
		live.LeaveToHolder()
	case asked.PublicKey == "":
		if err := live.checkPorts(target.Status, plan.Commit); err != nil {
			return err
		}
		u.toHandOver = live
	}
	live.Describe(plan, u.say)
	u.printSideEffects(target.Status, plan)
	u.printReview(target.Status, plan.Commit)
	for _, warning := range live.Warnings() {
		command.PrintLine(u.errs, "Warning: "+warning)
	}
	if u.dryRun {
		return nil
	}
	if err := command.ConfirmChange(cmd, u.yes, "Undo it?"); err != nil {
		return err
	}
	asked.Edit = plan.Edit
	if err := u.takeBack(ctx, asked, live); err != nil {
		return err
	}
	u.say("The edit is undone.")
	return nil
}

func (u *undoing) say(line string) { command.PrintLine(u.out, line) }

// rehearse returns an error if the old values cannot be restored. If the user may not send a dry run, gitmirror judges the undo as one by
// an apply.
func (u *undoing) rehearse(ctx context.Context, asked v1alpha1.UndoRequest, live Objects) error {
	ctx, cancel := u.bounded(ctx)
	defer cancel()
	mayWrite, err := live.Rehearse(ctx, u.client)
	if mayWrite || err != nil {
		return err
	}
	asked.PublicKey = ""
	_, _, err = u.plan(ctx, asked)
	return err
}

// readTarget returns the GitTarget. It is empty if the user may not read that.
func (u *undoing) readTarget(ctx context.Context) *v1alpha1.GitTarget {
	ctx, cancel := u.bounded(ctx)
	defer cancel()
	var target v1alpha1.GitTarget
	_ = u.client.Get(ctx, u.gitTarget, &target) // an undo needs no right to it
	return &target
}

// printSideEffects names the further objects that have changed with the Helm values of an undo.
func (u *undoing) printSideEffects(target v1alpha1.GitTargetStatus, plan *v1alpha1.UndoPlan) {
	isPlanned := func(ref v1alpha1.ObjectReference) bool {
		return slices.ContainsFunc(plan.Objects, func(o v1alpha1.UndoneObject) bool { return o.Object == ref })
	}
	for _, e := range target.Committed {
		if e.Commit != plan.Commit || e.Helm == nil || !isPlanned(e.Object) {
			continue
		}
		for _, affected := range e.Helm.SideEffects {
			if !affected.Hook && !isPlanned(affected.ObjectReference) {
				u.say(fmt.Sprintf("  update %s, which has the same value", object.Referred(affected.ObjectReference)))
			}
		}
	}
}

// printReview says what the undo of a commit means for pull requests.
func (u *undoing) printReview(target v1alpha1.GitTargetStatus, commit string) {
	i := slices.IndexFunc(target.Committed, func(e v1alpha1.CommittedEdit) bool { return e.Commit == commit && e.Review != nil })
	if i < 0 {
		return
	}
	review := target.Committed[i].Review
	if review.State == v1alpha1.ReviewMerged {
		u.say("The edit is merged, so the undo is a new change of the branch.")
	}
	for _, request := range target.OpenPullRequests() {
		if request.Branch == review.Branch {
			u.say("The edit is in review. The undo takes what is listed above out of " + request.String())
		}
	}
}

func (u *undoing) bounded(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, u.within, fmt.Errorf("not done within %s", u.within))
}

// plan asks gitmirror what the undo would change, and reads those objects.
func (u *undoing) plan(ctx context.Context, asked v1alpha1.UndoRequest) (_ *v1alpha1.CommitRequest, _ Objects, err error) {
	ctx, cancel := u.bounded(ctx)
	defer cancel()
	if u.gitTarget.Name == "" {
		if u.gitTarget, err = findUndoTarget(ctx, u.client, u.namespace, u.from, asked); err != nil {
			return nil, nil, err
		}
	}
	asked.DryRun = true
	r, err := u.request(ctx, asked)
	if err != nil {
		return nil, nil, err
	}
	live, err := Read(ctx, u.client, r.Status.Undo.Objects)
	if err != nil {
		return nil, nil, err
	}
	return r, live, live.CheckDeletions(asked.Object)
}

// takeBack has the undo carried out, and waits until the cluster has the old values.
func (u *undoing) takeBack(ctx context.Context, asked v1alpha1.UndoRequest, live Objects) error {
	ctx, cancel := u.bounded(ctx)
	defer cancel()
	if err := u.toHandOver.handOver(ctx, u.client); err != nil {
		command.PrintLine(u.errs, "Warning: "+err.Error())
	}
	r, err := u.request(ctx, asked)
	if err != nil {
		return err
	}
	if asked.PublicKey != "" && isSealed(r) {
		return u.restore(ctx, r, live)
	}
	if awaitedMerge(r) != "" {
		u.say(undoInGit(r))
		return errLiveUntilMerge
	}
	u.say(undoInGit(r) + " Waiting for the apply.")
	applied, err := u.await(ctx, r, v1alpha1.ConditionApplied, nil)
	switch {
	case err != nil:
		return fmt.Errorf("the undo is not applied yet, and holdfast status %s says why: %w", u.gitTarget, err)
	case applied.Reason == string(v1alpha1.ReasonApplyTriggerNotFound):
		command.PrintLine(u.errs, applied.Message)
	case applied.Reason == string(v1alpha1.ReasonUpgradeFailed):
		return fmt.Errorf("the undo is not applied: %s; set the old values with kubectl, and then run flux reconcile helmrelease --force for it",
			command.OneLine(applied.Message))
	case applied.Status == metav1.ConditionFalse:
		return fmt.Errorf("the undo is not applied: %s; set the old values with kubectl, and then run holdfast save %s --apply --allow-empty",
			command.OneLine(applied.Message), u.gitTarget)
	}
	hasTrigger := applied.Reason != string(v1alpha1.ReasonApplyTriggerNotFound)
	return live.Finish(ctx, u.client, hasTrigger, u.say)
}

// request creates a CommitRequest, and returns it when it has succeeded or has the old values.
func (u *undoing) request(ctx context.Context, asked v1alpha1.UndoRequest) (*v1alpha1.CommitRequest, error) {
	r := &v1alpha1.CommitRequest{
		ObjectMeta: metav1.ObjectMeta{Namespace: u.from, GenerateName: "undo-"},
		Spec:       v1alpha1.CommitRequestSpec{GitTargetRef: v1alpha1.GitTargetReference(u.gitTarget), Undo: &asked},
	}
	if err := save.SubmitRequest(ctx, u.client, r); err != nil {
		return nil, err
	}
	return r, u.awaitResult(ctx, r, isSealed)
}

// awaitResult waits until a request has succeeded, or until enough returns true for it. enough may be nil.
func (u *undoing) awaitResult(ctx context.Context, r *v1alpha1.CommitRequest, enough requestTest) error {
	ready, err := u.await(ctx, r, v1alpha1.ConditionReady, enough)
	switch {
	case err != nil:
		return err
	case ready.Status == metav1.ConditionFalse:
		return errors.New(command.OneLine(ready.Message))
	case r.Status.Undo == nil:
		return errors.New("the Holdfast of this cluster is too old for an undo; upgrade it")
	}
	return nil
}

type requestTest func(*v1alpha1.CommitRequest) bool

// await reads a request until a condition is True or False, or enough returns true, and returns the condition.
// It says once what holds the apply back.
func (u *undoing) await(ctx context.Context, r *v1alpha1.CommitRequest, want v1alpha1.ConditionType, enough requestTest) (c *metav1.Condition, err error) {
	said, begun := "", time.Now()
	pauses := wait.Backoff{Duration: undoPollEvery, Factor: 1.1, Steps: math.MaxInt, Cap: access.PollEvery}
	err = pauses.DelayFunc().Until(ctx, true, true, func(ctx context.Context) (bool, error) {
		if err := u.client.Get(ctx, client.ObjectKeyFromObject(r), r); err != nil && ctx.Err() == nil {
			return false, access.Advise("get", "commitrequests.holdfast.dev", r.Namespace, err)
		}
		c = status.Get(r.Status.Conditions, want)
		if c != nil && c.Status != metav1.ConditionUnknown {
			return true, nil
		}
		if err := save.GitmirrorAbsence(ctx, u.client, r, time.Since(begun)); err != nil || c == nil {
			return false, err
		}
		if want == v1alpha1.ConditionApplied && c.Reason != string(v1alpha1.ReasonApplying) && c.Message != said {
			said = c.Message
			command.PrintLine(u.errs, "Warning: "+command.OneLine(said))
		}
		return enough != nil && enough(r), nil
	})
	if ctx.Err() != nil && wait.Interrupted(err) {
		state := cmp.Or(c, &metav1.Condition{Message: "gitmirror has not taken it; it may be down, or not serve this cluster"})
		return nil, fmt.Errorf("%w; CommitRequest %s/%s goes on: %s", context.Cause(ctx), r.Namespace, r.Name, command.OneLine(state.Message))
	}
	return c, err
}
