package writeback

import (
	"slices"

	"github.com/holdfast-gitops/holdfast/internal/object"
)

// strategic writes to a strategic merge patch.
type strategic struct {
	*editor
	*page
}

// How kustomize merges the lists of Kubernetes' own kinds. It replaces all others, and each list of a custom resource.
var (
	mergedByName  = []string{"containers", "initContainers", "env", "volumes", "imagePullSecrets", "webhooks"}
	mergedByOther = []string{"ports", "volumeMounts", "volumeDevices", "hostAliases", "topologySpreadConstraints", "secrets"}
	ownGroups     = []string{"", "apps", "batch", "autoscaling", "policy", "networking.k8s.io", "rbac.authorization.k8s.io", "admissionregistration.k8s.io"}
)

func deletes(element any) bool { return object.MapOf(element)["$patch"] == "delete" }

func (w strategic) says(p object.Path) (int, any) {
	depth, value := depthIn(w.fields, p)
	if deletes(value) {
		value = nil
	}
	return depth, value
}

// foreignList returns the first list on a path that is not merged by name, or nil.
func (w strategic) foreignList(p object.Path) object.Path {
	for i, step := range p {
		if step.InList() && (!slices.Contains(ownGroups, w.object.Group) || !slices.Contains(mergedByName, p[i-1].Key)) {
			return p[:i]
		}
	}
	return nil
}

func (w strategic) set(c object.Change) bool {
	list, old := w.foreignList(c.Path), listOf(c.Old)
	if key := c.Path[len(c.Path)-1].Key; list == nil && old != nil && !c.Remove {
		if slices.Contains(mergedByName, key) && slices.Contains(ownGroups, w.object.Group) {
			return false // a new order
		}
		// Only a list of texts in a known kind is copied. A copy hides the base's later changes.
		if !slices.Contains(ownGroups, w.object.Group) || len(object.MapsOf(old)) > 0 {
			list = c.Path
		}
	}
	if list != nil && object.Has(w.have, list) {
		own, _ := object.Lookup(w.fields, list)
		merged := slices.Contains(mergedByOther, list[len(list)-1].Key) && slices.Contains(ownGroups, w.object.Group)
		return own != nil && (!merged || object.Has(w.fields, c.Path)) && object.Make(w.fields, c) == nil
	}
	fields := object.MapOf(object.Copy(w.fields))
	for i, step := range c.Path {
		if step.InList() && !object.Has(fields, c.Path[:i+1]) && !w.addElement(fields, c.Path[:i], step) {
			return false
		}
	}
	if name := c.Path[len(c.Path)-1].Name; c.Remove && name != "" {
		c.Value = map[string]any{"name": name, "$patch": "delete"}
	}
	if _, err := object.Apply(fields, object.Change{Path: c.Path, Value: c.Value}); err != nil {
		return false
	}
	w.fields = fields
	return true
}

// addElement names an element in a list of the patch. kustomize puts the elements of a patch in front of the others, so
// it reports false if that would change the order.
func (w strategic) addElement(fields map[string]any, list object.Path, step object.Step) bool {
	own, _ := object.Lookup(fields, list)
	wanted, _ := object.Lookup(w.next, list)
	c := object.Change{Path: list.With(step), Value: map[string]any{"name": step.Name}}
	switch i := step.Index(listOf(wanted)); {
	case i < 0: // it is deleted; there is no such element to go after, so it goes last
		c.After = step.Name
	case i > 0:
		if c.After = object.NameOf(listOf(wanted)[i-1]); (object.Step{Name: c.After}).Index(listOf(own)) < 0 {
			return false
		}
	}
	_, err := object.Apply(fields, c)
	return err == nil
}

func (w strategic) unset(p object.Path) bool {
	if w.foreignList(p) != nil {
		return false
	}
	for at := p; len(at) > 0 && (len(at) == len(p) || w.saysNothing(at)); at = at[:len(at)-1] {
		_, _ = object.Apply(w.fields, object.Change{Path: at, Remove: true}) // the patch has that path
	}
	w.finish = append(w.finish, func() {
		w.gone = onlyKeys(w.fields, "apiVersion", "kind", "metadata") && onlyKeys(object.MapOf(w.fields["metadata"]), "name", "namespace")
	})
	return true
}

// saysNothing reports whether the patch has an empty value at p, or an element that neither sets a field nor keeps an order.
func (w strategic) saysNothing(p object.Path) bool {
	value, _ := object.Lookup(w.fields, p)
	if last := p[len(p)-1]; last.InList() {
		list, _ := object.Lookup(w.fields, p[:len(p)-1])
		return onlyKeys(object.MapOf(value), "name") && last.Index(listOf(list)) == len(listOf(list))-1
	}
	return len(object.MapOf(value))+len(listOf(value)) == 0
}
