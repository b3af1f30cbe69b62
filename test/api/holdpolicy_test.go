package api

import (
	"slices"
	"strings"
)

const fullHoldPolicy = `
spec:
  selector: {matchExpressions: [{key: team, operator: Exists}]}
  onPush: RunIfTouched
  driftCorrection: Always
  firstPush: Immediate
  repositories:
    - url: https://git.example.org/team-a/fleet.git
      secretRef: {name: fleet-git}
      noticeSecretRef: {name: hook}
      branches: [main, HEAD]
      namespaces: [{name: "*", folders: ["apps/{namespace}"]}]
      projects: [{name: shop, folders: [apps]}]
      api: {kind: Gitea, url: "https://git.example.org/api/v1"}
      commit: {committer: {name: Holdfast, email: holdfast@example.org}, authors: [{user: a, name: A, email: a@b}], signingKey: {secretRef: {name: key}}}
  chartRepositories: [{url: "oci://ghcr.io/acme", secretRef: {name: charts}}]
  apps: [web]
  applicationsInAnyNamespace: true
  crossNamespace: [{from: charts, to: [shop]}]
  clusters: [{name: production, namespaces: [shop]}]
  temporaryEdits: true
  refusedEditsStay: 72h0m0s
  liveOnly: [{app: web, kind: ConfigMap, name: flags, field: data.debug}]
  editors: {serviceAccounts: [ci/deployer]}
  secrets: {ageKeyRef: {name: holdfast-age}}
  pullRequest: {labels: [live], reviewers: [bob], grouping: PerFix, gracePeriod: 2m0s, branchPrefix: fix/, titleTemplate: "{subject}", clusterName: prod}
status:
  observedGeneration: 1
  summary: 1 left out
  appliers: [{kind: Kustomization, namespace: shop, name: web, state: LeftOut, reason: SharedFolder, message: accept it}]
  conditions:
    - {type: Ready, status: "True", reason: Succeeded, message: "", lastTransitionTime: "2030-01-02T03:04:05Z"}
`

var policyRules = slices.Concat(
	sharedRules("GitProvider", "spec.repositories[].", "secretRef", "noticeSecretRef", "api", "commit"),
	sharedRules("GitTarget", "spec.", "pullRequest", "editors", "existingChanges", "refusedEditsStay", "liveOnly"),
	named("HoldPolicy", "spec.secrets.ageKeyRef.name", 253),
	named("HoldPolicy", "spec.chartRepositories[].secretRef.name", 253),
	[]row{
		{"HoldPolicy", "spec.apps", "minItems", []any{"web"}, []any{}, "should have at least 1 items"},
		{"HoldPolicy", "spec.apps[]", "minLength", "a", "", tooShort},
		{"HoldPolicy", "spec.chartRepositories", "maxItems", same(32, aChartRepository), same(33, aChartRepository), "must have at most 32 items"},
		{"HoldPolicy", "spec.chartRepositories[].url", aChartURL, "https://a:8443/b", "https://user:word@a/b", aChartURL},
		{"HoldPolicy", "spec.chartRepositories[].url", "maxLength", "oci://" + letters(2042), "oci://" + letters(2043), tooLong + "2048"},
		{"HoldPolicy", "spec.hold", "enum", "Local", "Remote", unknown},
		{"HoldPolicy", "spec.firstPush", "enum", "Delayed", "Now", unknown},
		{"HoldPolicy", "spec.driftCorrection", "enum", "Always", "On", unknown},
		{"HoldPolicy", "spec.onPush", "enum", "Run", "Skip", unknown},
		{"HoldPolicy", "spec.mode", "enum", "Watch", "Mirror", unknown},
		{"HoldPolicy", "spec.repositories", "minItems", repositories(1), []any{}, "should have at least 1 items"},
		{"HoldPolicy", "spec.repositories", "maxItems", repositories(32), repositories(33), "must have at most 32 items"},
		{"HoldPolicy", "spec.repositories[].url", "maxLength", "https://g/" + letters(2038), "https://g/" + letters(2039), tooLong + "2048"},
		{"HoldPolicy", "spec.repositories[].url", "pattern", "git@g:a", "https://bot:token@g/a", "should match"},
		{"HoldPolicy", "spec.repositories[].namespaces[].folders", "minItems", []any{"."}, []any{}, "should have at least 1 items"},
		{"HoldPolicy", "spec.repositories[].namespaces[].folders[]", "minLength", "a", "", tooShort},
		{"HoldPolicy", "spec.repositories[].projects[].folders", "minItems", []any{"."}, []any{}, "should have at least 1 items"},
		{"HoldPolicy", "spec.repositories[].projects[].folders[]", "minLength", "a", "", tooShort},
	},
)

func repositories(n int) []any { return same(n, map[string]any{"url": "https://g/a"}) }

// sharedRules returns the rows of another kind for the fields that a HoldPolicy has too, below a prefix.
func sharedRules(kind, prefix string, fields ...string) (all []row) {
	for _, r := range slices.Concat(providerRules, targetRules, reviewRules, modeRules) {
		below, inSpec := strings.CutPrefix(r.field, "spec.")
		if first, _, _ := strings.Cut(below, "."); inSpec && r.kind == kind && slices.Contains(fields, strings.TrimSuffix(first, "[]")) {
			r.kind, r.field = "HoldPolicy", prefix+below
			all = append(all, r)
		}
	}
	return all
}
