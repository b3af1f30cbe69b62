// Package save asks gitmirror to commit a user's edits now, through a CommitRequest, and waits for the commit.
package save

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/cli/command"
	"github.com/holdfast-gitops/holdfast/cli/connect"
	"github.com/holdfast-gitops/holdfast/cli/lookup"
	"github.com/holdfast-gitops/holdfast/internal/access"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
)

// saveFlags are the flags of holdfast save.
type saveFlags struct {
	message   string
	from      string
	permanent []string // the objects of --keep
	force     string
	dismiss   string
	fields    []string
	yes       bool
	apply     bool
	empty     bool
	within    time.Duration
}

// NewCommand returns holdfast save.
func NewCommand(c *command.Cluster) *cobra.Command {
	var f saveFlags
	cmd := &cobra.Command{
		Use:   "save ([NAMESPACE/]GITTARGET | --keep KIND/NAME | --force KIND/NAME | --dismiss KIND/NAME)",
		Short: "Commit your edits now, with a message of your own",
		Long: `Creates a CommitRequest for a GitTarget, waits for it, and prints the commit. Your edits that are not committed yet become one commit.
Edits of other users are not part of it. If the GitTarget opens pull requests, the message is also the title of the request, and the
command prints its address.

A deletion and a stop, such as a scale to 0, are temporary. The command lists yours, and commits only those that
--keep names. That also works for 15 minutes after Flux or Argo CD has undone the edit. With --keep, the GitTarget is optional.

If an object of --keep has a refused edit that stays, its time begins again. You need the right to change that object.

--force commits what Holdfast has held back of an object, under your name: a value that only looks like a secret, or an object that
Git lacks. It prints the fields, and asks. A field that looks like a secret is committed only if --field names it. You must be an editor
who may change the object, and cannot force a colleague's edit. With --force, the GitTarget is optional.

--dismiss says that Git does not need your refused edit of an object. holdfast status and the status page then stop showing it as a
problem. Nothing is committed or undone.

Exit codes: 0 the edits are in Git, or there were none; 1 they could not be committed; 2 wrong arguments.`,
		Example: `  holdfast save team-a/fleet -m "More replicas for the sale"
  holdfast save -n shop --keep statefulset/db
  holdfast save -n shop --force deployment/web --field 'env[DB_PASSWORD]'`,
		Args:              f.checkArgs,
		ValidArgsFunction: c.CompleteNames(command.GitTargetKind),
		RunE: func(cmd *cobra.Command, args []string) error {
			target, err := f.namedTarget(c, args)
			if err == nil && cmd.Flags().Changed("message") && strings.TrimSpace(f.message) == "" {
				err = errors.New("the message is empty; leave --message out for the message that other edits get")
			}
			if err != nil {
				return err
			}
			reach, err := connect.OpenView(cmd.Context(), c)
			var request *v1alpha1.CommitRequest
			if err == nil {
				request, err = f.request(cmd, c, reach, target)
			}
			if err == nil {
				ctx, cancel := context.WithTimeoutCause(cmd.Context(), f.within, fmt.Errorf("not done within %s", f.within))
				defer cancel()
				err = save(ctx, reach, request, cmd.OutOrStdout())
			}
			return command.Failed(err)
		},
	}
	cmd.Flags().StringVarP(&f.message, "message", "m", "", "message of the commit (default: as for other edits)")
	cmd.Flags().StringVar(&f.from, "from", "", "namespace for the request, which the GitTarget must admit (default: that of the GitTarget, or else one that it names and in which you may save)")
	cmd.Flags().StringSliceVar(&f.permanent, "keep", nil, "commit your temporary edits of these objects, or give their refused edits more time, as KIND/NAME in the namespace of -n")
	cmd.Flags().StringVar(&f.force, "force", "", "commit what is held back of this object, as KIND/NAME in the namespace of -n")
	cmd.Flags().StringArrayVar(&f.fields, "field", nil, "with --force, commit only this field, named by the end of its path, such as env[DB_PASSWORD]; repeat it for more")
	cmd.Flags().BoolVarP(&f.yes, "yes", "y", false, "with --force, do not ask")
	cmd.Flags().StringVar(&f.dismiss, "dismiss", "", "say that Git does not need your refused edit of this object, as KIND/NAME in the namespace of -n")
	cmd.MarkFlagsMutuallyExclusive("force", "keep", "dismiss")
	cmd.Flags().BoolVar(&f.apply, "apply", false, "have the commit applied at once, and wait for that")
	cmd.Flags().BoolVar(&f.empty, "allow-empty", false, "make a commit even if there is no edit")
	cmd.Flags().DurationVar(&f.within, "timeout", 2*time.Minute, "how long to wait")
	return cmd
}

// request returns the CommitRequest that the flags ask for. target is empty if the objects of --keep or --force must find it.
func (f *saveFlags) request(cmd *cobra.Command, c *command.Cluster, reach client.Client, target client.ObjectKey) (*v1alpha1.CommitRequest, error) {
	request := &v1alpha1.CommitRequest{
		ObjectMeta: metav1.ObjectMeta{Namespace: f.from},
		Spec:       v1alpha1.CommitRequestSpec{GitTargetRef: v1alpha1.GitTargetReference(target), Message: f.message},
	}
	if f.apply {
		request.Spec.CatchUp = v1alpha1.CatchUpAfterPush
	}
	if f.empty {
		request.Spec.WhenNothingToCommit = v1alpha1.CommitEmpty
	}
	objects, err := namedObjects(c, f.objects())
	switch {
	case err != nil:
	case f.dismiss != "":
		request.Spec.Dismiss = &objects[0]
	case f.force != "":
		err = f.askToForce(cmd, reach, request, objects[0])
	default:
		request.Spec.Keep = objects
	}
	if err == nil && request.Spec.GitTargetRef.Name == "" {
		target, err = findPermanentTarget(cmd.Context(), reach, objects)
		request.Spec.GitTargetRef = v1alpha1.GitTargetReference(target)
	}
	request.GenerateName = request.Spec.GitTargetRef.Name + "-"
	return request, err
}

// takenWithin is how long gitmirror usually needs at most to take a request.
const takenWithin = 10 * time.Second

// servedAfar returns the KubeProvider of a GitTarget if that is known to be another cluster, in which requests are served; else "".
// A request in this cluster would get no answer.
func servedAfar(ctx context.Context, c client.Client, ref v1alpha1.GitTargetReference) string {
	var target v1alpha1.GitTarget
	var provider v1alpha1.KubeProvider
	var system corev1.Namespace
	if c.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, &target) != nil ||
		c.Get(ctx, client.ObjectKey{Name: target.Spec.KubeProviderRef.Name}, &provider) != nil || !provider.ServesCommitRequests() ||
		c.Get(ctx, client.ObjectKey{Name: metav1.NamespaceSystem}, &system) != nil || string(system.UID) == provider.Status.ClusterUID {
		return ""
	}
	return provider.Name
}

// createRequest creates a request. One without a namespace goes to that of its GitTarget. If the caller may not create it there, it
// goes to a namespace that the GitTarget admits by name.
func createRequest(ctx context.Context, c client.Client, r *v1alpha1.CommitRequest) error {
	if r.Namespace != "" {
		return c.Create(ctx, r)
	}
	if view, isConnected := c.(connect.View); isConnected {
		return createRequestIn(ctx, view, r)
	}
	ref := r.Spec.GitTargetRef
	r.Namespace = ref.Namespace
	refusal := c.Create(ctx, r)
	if !apierrors.IsForbidden(refusal) {
		return refusal
	}
	var target v1alpha1.GitTarget
	if err := c.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, &target); err != nil || target.Spec.AllowedCommitRequests == nil {
		return refusal
	}
	for _, selector := range target.Spec.AllowedCommitRequests.NamespaceSelectors {
		r.Namespace = selector.MatchLabels[corev1.LabelMetadataName]
		if r.Namespace == "" || r.Namespace == ref.Namespace {
			continue
		}
		if err := c.Create(ctx, r); !apierrors.IsForbidden(err) {
			return err
		}
	}
	r.Namespace = ref.Namespace
	return refusal
}

// createRequestIn creates a request in a connected cluster, in the first mirrored namespace in which the caller may.
func createRequestIn(ctx context.Context, view connect.View, r *v1alpha1.CommitRequest) error {
	var target v1alpha1.GitTarget
	name := client.ObjectKey(r.Spec.GitTargetRef)
	if err := view.Get(ctx, name, &target); apierrors.IsForbidden(err) {
		return fmt.Errorf("you may not read the GitTarget %s in Holdfast's cluster; name your own namespace with --from", name)
	} else if err != nil {
		return err
	}
	if mirrored := target.Spec.KubeProviderRef.Name; mirrored != view.Cluster {
		return fmt.Errorf("the GitTarget %s mirrors the cluster %s, and your context is for %s", name, mirrored, view.Cluster)
	}
	err := fmt.Errorf("the GitTarget %s admits the requests of no namespace by name; name yours with --from", name)
	for _, namespace := range cmp.Or(target.Spec.AllowedCommitRequests, &v1alpha1.AccessFrom{}).SourceNamespaces {
		if namespace == "*" {
			continue
		}
		r.Namespace = namespace
		if err = view.Create(ctx, r); !apierrors.IsForbidden(err) {
			break
		}
	}
	return err
}

// SubmitRequest is createRequest, with advice in its errors.
func SubmitRequest(ctx context.Context, c client.Client, r *v1alpha1.CommitRequest) error {
	if p := servedAfar(ctx, c, r.Spec.GitTargetRef); p != "" {
		return fmt.Errorf("the GitTarget mirrors the cluster of KubeProvider %s; undo or save there, with --context", p)
	}
	hasFrom := r.Namespace != ""
	if err := createRequest(ctx, c, r); meta.IsNoMatchError(err) {
		return errors.New("the cluster does not have the kind CommitRequest; see https://github.com/holdfast-gitops/holdfast/blob/main/docs/operate/clusters.md if another one mirrors it")
	} else if apierrors.IsForbidden(err) && !hasFrom {
		return fmt.Errorf("you may not create commitrequests.holdfast.dev in namespace %s; name your own namespace with --from, or, %s: %w",
			r.Namespace, lookup.AdoptAgain, err)
	} else if apierrors.IsForbidden(err) {
		return fmt.Errorf("%w; for an object in another cluster, add --context", access.Advise("create", "commitrequests.holdfast.dev", r.Namespace, err))
	} else if err != nil {
		return access.Advise("create", "commitrequests.holdfast.dev", r.Namespace, err)
	}
	return nil
}

// savedLines returns the output for a request that has succeeded. The commit is the last line, which scripts read.
func savedLines(message string, st v1alpha1.CommitRequestStatus, commands editstate.Commands) string {
	for _, edit := range st.Temporary {
		line := "temporary, not committed: " + editstate.DescribeTemporary(edit)
		if !editstate.IsRecreated(edit) {
			line += "; to keep that, run: " + commands.MakePermanent(edit.Object)
		}
		message += "\n" + command.OneLine(line)
	}
	if st.PullRequestURL != "" {
		message += "\nin review: " + command.OneLine(st.PullRequestURL)
	}
	if st.Commit != "" {
		message += "\n" + st.Commit
	}
	return message
}

// save creates a request, and prints what becomes of it.
func save(ctx context.Context, c client.Client, r *v1alpha1.CommitRequest, out io.Writer) error {
	namesEdits := r.Spec.NamesEdits() || r.Spec.Dismiss != nil
	if err := SubmitRequest(ctx, c, r); err != nil {
		return err
	}
	if namesEdits && !r.Spec.NamesEdits() && r.Spec.Dismiss == nil {
		return errors.New("the cluster's CRDs are older than this command, and do not know this flag; upgrade the chart")
	}
	commands := editstate.Commands{GitTarget: client.ObjectKey(r.Spec.GitTargetRef), InOtherCluster: connect.LacksHoldfast(c)}
	said, begun := "", time.Now()
	err := wait.PollUntilContextCancel(ctx, access.PollEvery, true, func(ctx context.Context) (bool, error) {
		if err := c.Get(ctx, client.ObjectKeyFromObject(r), r); err != nil && ctx.Err() == nil {
			return false, access.Advise("get", "commitrequests.holdfast.dev", r.Namespace, err)
		}
		ready, applied := status.Get(r.Status.Conditions, v1alpha1.ConditionReady), status.Get(r.Status.Conditions, v1alpha1.ConditionApplied)
		done := ready != nil && ready.Status != metav1.ConditionUnknown
		inReview := applied != nil && applied.Reason == string(v1alpha1.ReasonInReview)
		line := ""
		switch {
		case ready == nil && time.Since(begun) > takenWithin:
			line = "gitmirror has not taken the request yet; it may be down, or not serve this cluster and namespace"
		case ready == nil || ready.Status == metav1.ConditionFalse:
		case done:
			line = savedLines(ready.Message, r.Status, commands)
		default:
			line = ready.Message
		}
		if line != said && line != "" {
			fmt.Fprintln(out, line)
			said = line
		}
		switch {
		case done && (ready.Status == metav1.ConditionFalse || ready.Reason == string(v1alpha1.ReasonAuthorUnresolved)):
			return false, errors.New(ready.Message)
		case done && applied != nil && applied.Status == metav1.ConditionFalse && !inReview:
			return false, errors.New("the commit is not applied: " + applied.Message)
		case done && (r.Spec.CatchUp == "" || r.Status.Commit == "" || inReview || applied != nil && applied.Status == metav1.ConditionTrue):
			if c := status.Get(r.Status.Conditions, v1alpha1.ConditionEditsAccepted); c != nil && c.Status == metav1.ConditionFalse {
				return false, errors.New(c.Message)
			}
			return true, nil
		case done:
			if err := applyObstacle(ctx, c, r); err != nil {
				return false, fmt.Errorf("the commit is in Git, and is not applied: %w", err)
			}
		}
		return false, GitmirrorAbsence(ctx, c, r, time.Since(begun))
	})
	switch {
	case ctx.Err() == nil || !wait.Interrupted(err):
		return err
	case status.Get(r.Status.Conditions, v1alpha1.ConditionReady) == nil:
		return fmt.Errorf("%w: gitmirror has not taken request %s. If the GitTarget mirrors another cluster, see https://github.com/holdfast-gitops/holdfast/blob/main/docs/operate/clusters.md", context.Cause(ctx), r.Name)
	}
	return fmt.Errorf("%w; the save goes on, and kubectl -n %s get commitrequest.holdfast.dev %s shows its end", context.Cause(ctx), r.Namespace, r.Name)
}
