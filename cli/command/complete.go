package command

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/access"
)

// completeWithin limits how long the shell waits for a cluster.
const completeWithin = 3 * time.Second

// Kinds whose names the shell completes.
var (
	fluxTriggerKind   = v1alpha1.GroupVersion.WithKind("FluxTrigger")
	argoCDTriggerKind = v1alpha1.GroupVersion.WithKind("ArgoCDTrigger")
	gitTargetKind     = v1alpha1.GroupVersion.WithKind("GitTarget")
	gitOpsSourceKind  = v1alpha1.GroupVersion.WithKind("GitOpsSource")
)

// completeNames returns a ValidArgsFunction for arguments that c.name reads. It offers the objects of these kinds.
func (c *cluster) completeNames(kinds ...schema.GroupVersionKind) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
		namespace, _, qualified := strings.Cut(typed, "/")
		prefix := namespace + "/"
		if !qualified {
			var err error
			if namespace, err = c.namespace(); err != nil {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			prefix = ""
		}
		return offer(c.listNames(cmd.Context(), namespace, prefix, kinds...), typed, args)
	}
}

func (c *cluster) completeNamespaces(cmd *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
	return offer(c.listNames(cmd.Context(), "", "", corev1.SchemeGroupVersion.WithKind("Namespace")), typed, nil)
}

func (c *cluster) completeContexts(_ *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
	raw, err := c.loader().RawConfig()
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return offer(slices.Collect(maps.Keys(raw.Contexts)), typed, nil)
}

// listNames returns prefix and name of each object. It leaves out what it cannot list, because a shell has no place for an error.
func (c *cluster) listNames(ctx context.Context, namespace, prefix string, kinds ...schema.GroupVersionKind) []string {
	config, err := c.config()
	if err != nil {
		return nil
	}
	config.Timeout = completeWithin
	reach, err := access.ClientFor(config)
	if err != nil {
		return nil
	}
	var names []string
	for _, kind := range kinds {
		var list metav1.PartialObjectMetadataList
		list.SetGroupVersionKind(kind)
		if reach.List(ctx, &list, client.InNamespace(namespace)) == nil {
			for _, o := range list.Items {
				names = append(names, prefix+o.Name)
			}
		}
	}
	return names
}

// offer returns the names that begin with typed and are not among the arguments yet.
func offer(names []string, typed string, args []string) ([]string, cobra.ShellCompDirective) {
	names = slices.DeleteFunc(names, func(name string) bool { return !strings.HasPrefix(name, typed) || slices.Contains(args, name) })
	slices.Sort(names)
	return slices.Compact(names), cobra.ShellCompDirectiveNoFileComp
}
