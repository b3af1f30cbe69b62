// Package charts gives programs the files that they share with the chart.
package charts

import "embed"

// GitOps has the kind GitOpsSource and the policy for approvals, which holdfast gitops installs without the chart.
//
//go:embed holdfast/files/crds/holdfast.dev_gitopssources.yaml holdfast/files/gate/*.yaml
var GitOps embed.FS
