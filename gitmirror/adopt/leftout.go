package adopt

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// WhyLeftOut returns why an adoption with these options would not mirror a kind, or "". It needs no cluster.
func WhyLeftOut(kind schema.GroupKind, clusterScoped bool, o Options) string {
	if kind == secretKind && o.AgeKey != "" {
		return ""
	}
	m := Mirrored{kind: kind.WithVersion("")}
	if !clusterScoped {
		m.Namespace = metav1.NamespaceDefault
	}
	return leaveOut(m, o)
}
