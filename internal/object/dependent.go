package object

import (
	"regexp"
	"strings"
)

// KeepDefaults adds to an edited document those defaults of the live object that followed from a field before the edit.
// They stay the same live, but an object that is made from the document would get others.
func KeepDefaults(before, edited, live map[string]any) {
	keep := func(at Path, key string, defaultOf func(fields map[string]any) any) {
		old, _ := Lookup(before, at)
		now, _ := Lookup(edited, at)
		value, set := Lookup(live, at.With(Step{Key: key}))
		if fields := MapOf(now); set && fields != nil && fields[key] == nil && SameValue(value, defaultOf(MapOf(old))) && !SameValue(value, defaultOf(fields)) {
			fields[key] = Copy(value)
		}
	}
	switch id := IdentityOf(edited); id.Group + "/" + id.Kind {
	case "networking.k8s.io/NetworkPolicy":
		keep(Path{{Key: "spec"}}, "policyTypes", func(spec map[string]any) any {
			if empty(spec["egress"]) {
				return []any{"Ingress"}
			}
			return []any{"Ingress", "Egress"}
		})
	case "apps/StatefulSet": // only a strategy without a type gets a partition
		at := Path{{Key: "spec"}, {Key: "updateStrategy"}, {Key: "type"}}
		if kind, set := Lookup(live, at); set && !Has(edited, at) && !Has(live, at[:2].With(Step{Key: "rollingUpdate"})) {
			_, _ = Apply(edited, Change{Path: at, Value: kind}) // the API server has accepted the document
		}
	case "/Service":
		keep(Path{{Key: "spec"}}, "ipFamilyPolicy", func(spec map[string]any) any {
			if spec["clusterIP"] == "None" && empty(spec["selector"]) {
				return "RequireDualStack"
			}
			return "SingleStack"
		})
	}
	for _, l := range LeavesOf(Path{{Key: "spec"}}, edited["spec"]) {
		if n := len(l.Path) - 1; l.Path[n].Key == "image" && isContainer(l.Path[:n]) && !Variable.MatchString(l.Text) {
			keep(l.Path[:n], "imagePullPolicy", defaultPullPolicy)
		}
	}
}

// defaultPullPolicy is Always for the tag latest, and for an image without tag and digest.
func defaultPullPolicy(container map[string]any) any {
	image, _ := container["image"].(string)
	name, _, pinned := strings.Cut(image[strings.LastIndex(image, "/")+1:], "@")
	if validImage.MatchString(name) && (!strings.Contains(name, ":") && !pinned || strings.HasSuffix(name, ":latest")) {
		return "Always"
	}
	return "IfNotPresent"
}

var validImage = regexp.MustCompile(`^[a-z0-9][a-z0-9._-]*(:\w[\w.-]*)?$`)
