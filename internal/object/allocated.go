package object

import (
	"slices"

	"github.com/holdfast-gitops/holdfast/internal/object/managed"
)

// dropAllocated removes the fields of a live object that a user may set, if the API server has chosen them instead.
// No field manager owns such a field. An object without managed fields, such as a document, stays as it is.
func dropAllocated(obj map[string]any) {
	entries := managed.Of(obj)
	if len(entries) == 0 {
		return
	}
	dropUnowned := func(parent map[string]any, key string, within func(managed.Set) managed.Set) {
		if !slices.ContainsFunc(entries, func(entry managed.Entry) bool { return within(entry.Set).At(key) != nil }) {
			delete(parent, key)
		}
	}
	inSpec := func(all managed.Set) managed.Set { return all.At("spec") }
	spec := MapOf(obj["spec"])
	switch id := IdentityOf(obj); id.Group + "/" + id.Kind {
	case "/Service":
		for _, port := range MapsOf(spec["ports"]) {
			dropUnowned(port, "nodePort", func(all managed.Set) managed.Set { return all.At("spec", "ports").Element(port) })
		}
	case "/PersistentVolumeClaim":
		dropUnowned(spec, "storageClassName", inSpec)
	case "networking.k8s.io/Ingress":
		dropUnowned(spec, "ingressClassName", inSpec)
	}
}

// SanitizeDeleted is Sanitize for an object that is gone. It keeps the node ports that the API server chose, because a
// client may send them back when it creates the Service again.
//
// It does not keep a class. If a client sends that back, Git needs it: Flux removes a field of kubectl that the document
// lacks, and the API server fills in only a node port again.
func SanitizeDeleted(obj map[string]any) map[string]any {
	out := Sanitize(obj)
	live := portsOfService(obj)
	for i, port := range portsOfService(out) {
		if number, set := live[i]["nodePort"]; set {
			port["nodePort"] = number
		}
	}
	return out
}

// DropInheritedPorts removes from a Service that was created again the node ports that the deleted one had, and its
// document did not.
func DropInheritedPorts(created, deleted, doc map[string]any) {
	for _, port := range portsOfService(created) {
		same := func(other map[string]any) bool { return SameValue(other["nodePort"], port["nodePort"]) }
		if slices.ContainsFunc(portsOfService(deleted), same) && !slices.ContainsFunc(portsOfService(doc), same) {
			delete(port, "nodePort")
		}
	}
}

// portsOfService returns nil for another kind.
func portsOfService(obj map[string]any) []map[string]any {
	if id := IdentityOf(obj); id.Group != "" || id.Kind != "Service" {
		return nil
	}
	return MapsOf(MapOf(obj["spec"])["ports"])
}
