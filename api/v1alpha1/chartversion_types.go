package v1alpha1

import "strings"

// ChartVersion is the version of a source of an Application that is not in Git.
type ChartVersion struct {
	// Name of the chart.
	Name string `json:"name"`

	// Version of the chart. It is a digest if the source's repoURL begins with oci://.
	Version string `json:"version"`
}

// ChartVersions are in the order of an Application's spec.sources.
// +listType=atomic
type ChartVersions []ChartVersion

// String returns the versions for messages, such as "chart shop 1.2.0".
func (c ChartVersions) String() string {
	var all []string
	for _, chart := range c {
		all = append(all, "chart "+chart.Name+" "+chart.Version)
	}
	return strings.Join(all, ", ")
}
