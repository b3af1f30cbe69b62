package timer

import (
	"context"
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// schedule returns a cron expression that fires at least as often as interval says, and at most once a minute.
func schedule(interval time.Duration) string {
	switch {
	case interval < 2*time.Minute:
		return "* * * * *"
	case interval < time.Hour:
		return fmt.Sprintf("*/%d * * * *", interval/time.Minute)
	case interval < 24*time.Hour:
		return fmt.Sprintf("0 */%d * * *", interval/time.Hour)
	}
	return "0 0 * * *"
}

func cronJobSpec(s *v1alpha1.GitOpsSource, o Options) batchv1.CronJobSpec {
	const cache = "/cache"
	pod := corev1.PodSpec{
		ServiceAccountName: o.Account, AutomountServiceAccountToken: new(true), RestartPolicy: corev1.RestartPolicyNever,
		SecurityContext: &corev1.PodSecurityContext{RunAsNonRoot: new(true), SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault}},
		Volumes:         []corev1.Volume{{Name: "cache", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}}},
		Containers: []corev1.Container{{
			Name: "reconcile", Image: o.Image, Command: []string{"/holdfast"}, Args: arguments(s),
			Env:                      []corev1.EnvVar{{Name: "XDG_CACHE_HOME", Value: cache}},
			VolumeMounts:             []corev1.VolumeMount{{Name: "cache", MountPath: cache}},
			TerminationMessagePolicy: corev1.TerminationMessageFallbackToLogsOnError,
			Resources: corev1.ResourceRequirements{
				Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("50m"), corev1.ResourceMemory: resource.MustParse("64Mi")},
				Limits:   corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("1Gi")}}, // for the run and one build
			SecurityContext: &corev1.SecurityContext{AllowPrivilegeEscalation: new(false), ReadOnlyRootFilesystem: new(true),
				Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}}},
		}},
	}
	return batchv1.CronJobSpec{
		Schedule: schedule(s.Interval()), ConcurrencyPolicy: batchv1.ForbidConcurrent,
		SuccessfulJobsHistoryLimit: new(int32(1)), FailedJobsHistoryLimit: new(int32(1)),
		JobTemplate: batchv1.JobTemplateSpec{Spec: batchv1.JobSpec{
			BackoffLimit:          new(int32(0)),
			ActiveDeadlineSeconds: new(int64(maxRun.Seconds())), // also for a pod that never starts
			Template:              corev1.PodTemplateSpec{Spec: pod}}},
	}
}

// maxRun is when a timer ends a run that would keep the next one from starting.
const maxRun = time.Hour

func (t Timers) installCronJob(ctx context.Context, o Options) error {
	job := &batchv1.CronJob{ObjectMeta: Meta(t.Source)}
	if err := t.put(ctx, job, func() { job.Spec = cronJobSpec(t.Source, o) }); err != nil {
		return err
	}
	t.Say("the CronJob %s starts a run at %q", client.ObjectKeyFromObject(job), job.Spec.Schedule)
	return nil
}

func (t Timers) rescheduleCronJob(ctx context.Context) error {
	job, want := &batchv1.CronJob{ObjectMeta: Meta(t.Source)}, schedule(t.Source.Interval())
	switch err := t.Client.Get(ctx, client.ObjectKeyFromObject(job), job); {
	case apierrors.IsNotFound(err), apierrors.IsForbidden(err), err == nil && job.Spec.Schedule == want:
		return nil
	case err != nil:
		return err
	}
	patch := client.MergeFrom(job.DeepCopy())
	job.Spec.Schedule = want
	if err := t.Client.Patch(ctx, job, patch); err != nil {
		return err
	}
	t.Say("the CronJob now starts a run at %q", want)
	return nil
}

func (t Timers) removeCronJob(ctx context.Context) error {
	job := &batchv1.CronJob{ObjectMeta: Meta(t.Source)}
	err := t.Client.Delete(ctx, job, client.PropagationPolicy(metav1.DeletePropagationBackground))
	if err == nil {
		t.Say("removed the CronJob %s", client.ObjectKeyFromObject(job))
	}
	return client.IgnoreNotFound(err)
}
