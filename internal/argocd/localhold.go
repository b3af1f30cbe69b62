package argocd

// The names on which the holder, the injector and the chart agree for a local hold.
const (
	// HoldProbeAnnotation is what the holder adds to an Application in a dry run. A working webhook removes it.
	HoldProbeAnnotation = "holdfast.dev/hold-probe"

	// HolderElection is the Lease by which the holders beside one Argo CD elect the one that acts. It outlasts their restarts.
	HolderElection = "holdfast-holder-argocd"
)
