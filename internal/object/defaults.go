package object

import (
	"maps"
	"slices"
)

// WithoutDefaults returns a deep copy of a new object without the values that the API server gives to fields that the user left out. It
// knows the kinds that users create most. replicas stays, because many look for it.
func WithoutDefaults(obj map[string]any) map[string]any {
	out, _ := Copy(obj).(map[string]any)
	spec := MapOf(out["spec"])
	template := MapOf(spec["template"])
	kind, _ := out["kind"].(string)
	switch apiVersion, _ := out["apiVersion"].(string); apiVersion + "/" + kind {
	case "apps/v1/Deployment":
		drop(spec, fields{"revisionHistoryLimit": 10, "progressDeadlineSeconds": 600})
		dropStrategy(spec, "strategy", fields{"maxSurge": "25%", "maxUnavailable": "25%"})
	case "apps/v1/StatefulSet":
		dropStrategy(spec, "updateStrategy", fields{"partition": 0, "maxUnavailable": 1})
		drop(MapOf(spec["persistentVolumeClaimRetentionPolicy"]), fields{"whenDeleted": "Retain", "whenScaled": "Retain"})
		drop(spec, fields{"revisionHistoryLimit": 10, "podManagementPolicy": "OrderedReady", "serviceName": "",
			"persistentVolumeClaimRetentionPolicy": fields{}})
		for _, claim := range MapsOf(spec["volumeClaimTemplates"]) {
			drop(claim, fields{"apiVersion": "v1", "kind": "PersistentVolumeClaim", "status": fields{"phase": "Pending"}})
			dropEmptyMetadata(claim)
			drop(MapOf(claim["spec"]), fields{"volumeMode": "Filesystem"})
		}
	case "apps/v1/DaemonSet":
		drop(spec, fields{"revisionHistoryLimit": 10})
		dropStrategy(spec, "updateStrategy", fields{"maxSurge": 0, "maxUnavailable": 1})
	case "batch/v1/CronJob":
		drop(spec, fields{"concurrencyPolicy": "Allow", "suspend": false, "failedJobsHistoryLimit": 1, "successfulJobsHistoryLimit": 3})
		dropJob(MapOf(MapOf(spec["jobTemplate"])["spec"]))
		template = MapOf(MapOf(MapOf(spec["jobTemplate"])["spec"])["template"])
		dropEmptyMetadata(MapOf(spec["jobTemplate"]))
	case "batch/v1/Job":
		dropJob(spec)
		drop(MapOf(out["metadata"]), fields{"labels": MapOf(template["metadata"])["labels"]}) // the API server copies them
	case "v1/Pod":
		template = out
	case "v1/Service":
		drop(spec, fields{"type": "ClusterIP", "sessionAffinity": "None", "internalTrafficPolicy": "Cluster", "ipFamilyPolicy": "SingleStack",
			"externalTrafficPolicy": "Cluster", "allocateLoadBalancerNodePorts": true,
			"sessionAffinityConfig": fields{"clientIP": fields{"timeoutSeconds": 10800}}})
		if families, _ := spec["ipFamilies"].([]any); len(families) == 1 {
			delete(spec, "ipFamilies")
		}
		for _, port := range MapsOf(spec["ports"]) {
			drop(port, fields{"protocol": "TCP", "targetPort": port["port"]})
		}
		return out
	case "v1/PersistentVolumeClaim":
		drop(spec, fields{"volumeMode": "Filesystem"})
		return out
	case "networking.k8s.io/v1/NetworkPolicy":
		for _, rule := range append(MapsOf(spec["ingress"]), MapsOf(spec["egress"])...) {
			for _, port := range MapsOf(rule["ports"]) {
				drop(port, fields{"protocol": "TCP"})
			}
		}
		return out
	case "autoscaling/v2/HorizontalPodAutoscaler":
		drop(spec, fields{"minReplicas": 1})
		dropBehavior(MapOf(spec["behavior"]))
		return out
	case "autoscaling/v1/HorizontalPodAutoscaler":
		drop(spec, fields{"minReplicas": 1})
		return out
	default:
		return out
	}
	dropEmptyMetadata(template)
	dropPod(MapOf(template["spec"]))
	return out
}

// IsDefaultList reports whether a list is what the API server gives to an autoscaler without metrics, or to a NetworkPolicy without
// policyTypes. WithoutDefaults keeps these, because users often write them.
func IsDefaultList(p Path, list any) bool {
	switch p.String() {
	case "spec.metrics":
		cpu := fields{"name": "cpu", "target": fields{"type": "Utilization", "averageUtilization": 80}}
		return SameValue(list, Copy([]any{fields{"type": "Resource", "resource": cpu}}))
	case "spec.policyTypes":
		return SameValue(list, []any{"Ingress"}) || SameValue(list, []any{"Ingress", "Egress"})
	}
	return false
}

// WithoutContainerDefaults returns c without such values, if it adds a container.
func WithoutContainerDefaults(c Change) Change {
	if isContainer(c.Path) {
		c.Value = Copy(c.Value)
		dropContainer(MapOf(c.Value))
	}
	return c
}

// isContainer reports whether p leads to a container.
func isContainer(p Path) bool {
	n := len(p)
	return n > 1 && p[n-1].Name != "" && slices.Contains([]string{"containers", "initContainers"}, p[n-2].Key)
}

// servicePorts is where a Service has its ports.
var servicePorts = Path{{Key: "spec"}, {Key: "ports"}}

// WithTargetPorts adds the targetPort to each change of a Service's port that was its default. It stays the same in live, the
// edited value, but would follow the port in a document without it.
func WithTargetPorts(changes []Change, live any) []Change {
	for _, c := range changes {
		last := len(c.Path) - 1
		at := c.Path[:last].With(Step{Key: "targetPort"})
		if target, set := Lookup(live, at); set && c.Path[last].Key == "port" && SameValue(target, c.Old) {
			changes = append(changes, Change{Path: at, Value: target, Old: target})
		}
	}
	return changes
}

type fields = map[string]any

// drop removes the fields of m that have their default.
func drop(m map[string]any, defaults fields) {
	maps.DeleteFunc(m, func(key string, value any) bool {
		d, ok := defaults[key]
		return ok && SameValue(value, Copy(d))
	})
}

// dropEmptyMetadata removes what the API server shows in the metadata of each template. Older ones show a time of null.
func dropEmptyMetadata(template map[string]any) {
	drop(MapOf(template["metadata"]), fields{"creationTimestamp": nil})
	drop(template, fields{"metadata": fields{}})
}

func dropJob(spec map[string]any) {
	if spec["completions"] != nil && SameValue(spec["parallelism"], 1) { // completions has a default only without parallelism
		drop(spec, fields{"completions": 1, "parallelism": 1})
	}
	drop(spec, fields{"backoffLimit": 6, "completionMode": "NonIndexed", "suspend": false,
		"manualSelector": false, "podReplacementPolicy": "TerminatingOrFailed"})
}

func dropBehavior(behavior map[string]any) {
	policy := func(kind string, value int) any { return fields{"type": kind, "value": value, "periodSeconds": 15} }
	drop(MapOf(behavior["scaleUp"]), fields{"selectPolicy": "Max", "stabilizationWindowSeconds": 0, "policies": []any{policy("Pods", 4), policy("Percent", 100)}})
	drop(MapOf(behavior["scaleDown"]), fields{"selectPolicy": "Max", "policies": []any{policy("Percent", 100)}})
	drop(behavior, fields{"scaleUp": fields{}, "scaleDown": fields{}})
}

// dropFieldRefs removes the defaults from the source of a variable, or from an item of the downward API.
func dropFieldRefs(source map[string]any) {
	drop(MapOf(source["fieldRef"]), fields{"apiVersion": "v1"})
	drop(MapOf(source["resourceFieldRef"]), fields{"divisor": "0"})
}

func dropPod(spec map[string]any) {
	if spec["serviceAccount"] == spec["serviceAccountName"] {
		delete(spec, "serviceAccount") // the older name of the other field
	}
	drop(spec, fields{"restartPolicy": "Always", "dnsPolicy": "ClusterFirst", "schedulerName": "default-scheduler",
		"terminationGracePeriodSeconds": 30, "securityContext": fields{}, "enableServiceLinks": true})
	for _, c := range append(MapsOf(spec["containers"]), MapsOf(spec["initContainers"])...) {
		dropContainer(c)
	}
	for _, v := range MapsOf(spec["volumes"]) {
		for _, source := range v {
			drop(MapOf(source), fields{"defaultMode": 0o644})
		}
		drop(MapOf(v["hostPath"]), fields{"type": ""})
		drop(MapOf(v["image"]), fields{"pullPolicy": defaultPullPolicy(fields{"image": MapOf(v["image"])["reference"]})})
		drop(MapOf(MapOf(MapOf(v["ephemeral"])["volumeClaimTemplate"])["spec"]), fields{"volumeMode": "Filesystem"})
		for _, source := range append(MapsOf(MapOf(v["projected"])["sources"]), v) {
			drop(MapOf(source["serviceAccountToken"]), fields{"expirationSeconds": 3600})
			for _, item := range MapsOf(MapOf(source["downwardAPI"])["items"]) {
				dropFieldRefs(item)
			}
		}
	}
}

func dropContainer(c map[string]any) {
	drop(c, fields{"imagePullPolicy": defaultPullPolicy(c), "terminationMessagePath": "/dev/termination-log", "terminationMessagePolicy": "File", "resources": fields{}})
	for _, port := range MapsOf(c["ports"]) {
		drop(port, fields{"protocol": "TCP"})
	}
	for _, name := range []string{"livenessProbe", "readinessProbe", "startupProbe"} {
		probe := MapOf(c[name])
		drop(probe, fields{"timeoutSeconds": 1, "periodSeconds": 10, "successThreshold": 1, "failureThreshold": 3})
		drop(MapOf(probe["httpGet"]), fields{"scheme": "HTTP", "path": "/"})
		drop(MapOf(probe["grpc"]), fields{"service": ""})
	}
	for _, hook := range MapOf(c["lifecycle"]) {
		drop(MapOf(MapOf(hook)["httpGet"]), fields{"scheme": "HTTP", "path": "/"})
	}
	for _, variable := range MapsOf(c["env"]) {
		dropFieldRefs(MapOf(variable["valueFrom"]))
	}
}

// MapsOf returns the elements of a list that are maps.
func MapsOf(v any) []map[string]any {
	var out []map[string]any
	list, _ := v.([]any)
	for _, e := range list {
		if m, ok := e.(map[string]any); ok {
			out = append(out, m)
		}
	}
	return out
}
