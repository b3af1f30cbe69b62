// Package timer installs what starts the runs of holdfast gitops: a CronJob, or units of systemd.
//
// A timer is for one source, and acts as one ServiceAccount. A run may change the schedule of a timer that exists. Only a
// person's command creates one.
package timer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/gate"
)

const prefix = "holdfast-gitops-"

// Kind is where a timer lives.
type Kind string

// The kinds of timers.
const (
	CronJob     Kind = "cronjob"
	Systemd     Kind = "systemd"
	SystemdUser Kind = "systemd-user"
)

var kinds = []Kind{CronJob, Systemd, SystemdUser}

// Options say what a timer runs.
type Options struct {
	Kind        Kind
	Account     string // a ServiceAccount in the namespace of the source
	ClusterRole string // is bound to Account. Optional.

	Image string // for a CronJob

	// For systemd:
	Program     string   // an absolute path
	Kubeconfigs []string // absolute paths
	Context     string
	ExecPlugin  string // the command that the kubeconfig runs to log in; "": none
	Impersonate bool   // the kubeconfig is of another user than Account
	MetricsFile string // optional
}

// Check returns an error if the options do not fit their kind.
func (o Options) Check() error {
	switch {
	case !slices.Contains(kinds, o.Kind):
		return fmt.Errorf("--timer must be one of %v", kinds)
	case o.Account == "":
		return errors.New("a timer needs --service-account, the account whose rights its runs have")
	case (o.Kind == CronJob) != (o.Image != ""):
		return errors.New("--timer cronjob needs --image, Holdfast's image; other timers take none")
	case o.Kind == CronJob && o.MetricsFile != "":
		return errors.New("--metrics-file is only for a timer of systemd")
	}
	return nil
}

// Meta returns the metadata of the CronJob, Lease, Role and RoleBinding of a source. They are deleted with it.
func Meta(s *v1alpha1.GitOpsSource) metav1.ObjectMeta {
	const maxCronJobName = 52
	name := prefix + s.Name
	if len(name) > maxCronJobName {
		name = fmt.Sprintf("%s-%.8s", strings.TrimRight(name[:maxCronJobName-9], ".-"), gate.Digest(s.Name))
	}
	return metav1.ObjectMeta{Namespace: s.Namespace, Name: name,
		OwnerReferences: []metav1.OwnerReference{{APIVersion: v1alpha1.GroupVersion.String(), Kind: "GitOpsSource", Name: s.Name, UID: s.UID}}}
}

// Timers are those that a source can have in its cluster and on this machine.
type Timers struct {
	Client client.Client
	Server string // of the cluster; one machine can have timers for several
	Source *v1alpha1.GitOpsSource
	Say    func(format string, args ...any)
}

// Install creates or updates a timer, and removes those of other kinds. Grant comes before it.
func (t Timers) Install(ctx context.Context, o Options) error {
	if err := t.remove(ctx, o.Kind); err != nil {
		return err
	}
	if o.Kind == CronJob {
		return t.installCronJob(ctx, o)
	}
	return t.units(o.Kind).install(ctx, o)
}

// Reschedule gives each timer that exists the interval of the source.
func (t Timers) Reschedule(ctx context.Context) error {
	return errors.Join(t.rescheduleCronJob(ctx), t.units(Systemd).reschedule(ctx), t.units(SystemdUser).reschedule(ctx))
}

// Remove removes each timer, and the rights that Grant has given.
func (t Timers) Remove(ctx context.Context) error {
	return errors.Join(t.remove(ctx, ""), t.revoke(ctx), t.removeApprovalsRole(ctx))
}

func (t Timers) remove(ctx context.Context, keep Kind) (err error) {
	for _, kind := range kinds {
		switch kind {
		case keep:
		case CronJob:
			err = errors.Join(err, t.removeCronJob(ctx))
		default:
			err = errors.Join(err, t.units(kind).remove(ctx))
		}
	}
	return err
}

// arguments returns those of the command that a timer runs.
func arguments(s *v1alpha1.GitOpsSource) []string {
	return []string{"gitops", "reconcile", "--once", "--by-timer", s.Namespace + "/" + s.Name}
}
