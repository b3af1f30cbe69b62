package api

import "slices"

// rules and immutable have a row for every rule of every field of every kind; TestEveryRuleHasARow sees to that.
var rules = slices.Concat(clusterRules, spokeRules, providerRules, targetRules, watchRules, triggerRules, protocolRules, requestRules, reviewRules, modeRules, policyRules,
	secretRules, deadlineRules("FluxTrigger"), deadlineRules("ArgoCDTrigger"))

var clusterRules = []row{
	{"KubeProvider", "spec.inCluster", "inCluster must be true", true, false, "inCluster must be true"},
	{"KubeProvider", "spec.accessFrom.namespaceSelectors", "maxItems", same(64, map[string]any{}), same(65, map[string]any{}), "must have at most 64 items"},
	{"KubeProvider", "spec.accessFrom.namespaceSelectors[].matchLabels", "maxProperties", labels(16), labels(17), "must have at most 16 items"},
	{"KubeProvider", "spec.accessFrom.namespaceSelectors[].matchLabels", aLabel, map[string]any{letters(317): "v"}, map[string]any{letters(318): "v"}, aLabel},
	{"KubeProvider", "spec.accessFrom.namespaceSelectors[].matchLabels", aLabel, map[string]any{"k": letters(63)}, map[string]any{"k": letters(64)}, aLabel},
}

const (
	oneCluster = "set either inCluster or kubeConfig"
	whoMay     = "kubeConfig needs accessFrom, which says who may use that cluster; namespaceSelectors: [{}] admits every namespace"
	servedHere = "commitRequests is for a cluster with kubeConfig; those of this cluster are always served"
	selectors  = "accessFrom needs namespaceSelectors, and has no sourceNamespaces"
)

var aLoan = map[string]any{"namespace": "a", "sourceNamespaces": []any{"a"}}

var spokeRules = slices.Concat([]row{
	{"KubeProvider", "spec", oneCluster, spoke(), spoke("inCluster", true), oneCluster},
	{"KubeProvider", "spec", oneCluster, spoke(), spoke("kubeConfig", nil), oneCluster},
	{"KubeProvider", "spec", whoMay, spoke(), spoke("accessFrom", nil), whoMay},
	{"KubeProvider", "spec", servedHere, spoke("commitRequests", "Reconcile"), map[string]any{"inCluster": true, "commitRequests": "Reconcile"}, servedHere},
	{"KubeProvider", "spec.accessFrom", selectors, map[string]any{"namespaceSelectors": []any{}}, map[string]any{}, selectors},
	{"KubeProvider", "spec.accessFrom", selectors, map[string]any{"namespaceSelectors": []any{}}, map[string]any{"namespaceSelectors": []any{}, "sourceNamespaces": []any{"a"}}, selectors},
	{"KubeProvider", "spec.commitRequests", "enum", "ReconcileAndDeleteFinished", "Serve", unknown},
	{"KubeProvider", "spec.kubeConfig.secretRef.name", "maxLength", letters(253), letters(254), tooLong + "253"},
	{"KubeProvider", "spec.kubeConfig.secretRef.name", "pattern", "a.b", "other/a", aName},
	{"KubeProvider", "spec.kubeConfig.secretRef.key", "maxLength", letters(253), letters(254), tooLong + "253"},
	{"KubeProvider", "spec.allowedGitTargets", "maxItems", same(256, aLoan), same(257, aLoan), "must have at most 256 items"},
	{"KubeProvider", "spec.allowedGitTargets[].namespace", "maxLength", letters(63), letters(64), tooLong + "63"},
	{"KubeProvider", "spec.allowedGitTargets[].namespace", "pattern", "a", "*", aNamespace},
	{"KubeProvider", "spec.allowedGitTargets[].name", "maxLength", letters(253), letters(254), tooLong + "253"},
	{"KubeProvider", "spec.allowedGitTargets[].sourceNamespaces", "minItems", []any{"a"}, []any{}, "should have at least 1 items"},
}, words("KubeProvider", "spec.aliases"), words("KubeProvider", "spec.applierUsers"),
	sourceNamespaces("KubeProvider", "spec.allowedGitTargets[].sourceNamespaces"), sourceNamespaces("GitTarget", "spec.allowedCommitRequests.sourceNamespaces"))

const (
	anApplier   = "the mode Watch needs applierRef, and no other mode may have it"
	onlyWatches = "the mode Watch holds and pushes nothing; remove applyTriggerRef and pullRequest"

	aStay         = "refusedEditsStay must be between 0s and 720h"
	staysOrUndoes = "onRefusal: Reapply undoes a refused edit at once, and refusedEditsStay keeps it; remove one of them"
)

// reapplying returns the spec of a GitTarget that undoes refused edits at once, and also lets them stay for a time.
func reapplying(stay string) map[string]any {
	spec := watchingWith("onRefusal", "Reapply")
	spec["refusedEditsStay"] = stay
	return spec
}

var aLiveOnlyRule = map[string]any{"kind": "ConfigMap"}

// watchingWith is the spec of a GitTarget in the mode Watch, with one field set. nil removes the field.
func watchingWith(field string, value any) map[string]any {
	spec := map[string]any{
		"gitProviderRef": map[string]any{"name": "a"}, "branch": "main", "mode": "Watch",
		"applierRef": map[string]any{"kind": "Application", "namespace": "a", "name": "a", "parentRef": map[string]any{"namespace": "a", "name": "b"}},
	}
	spec[field] = value
	if value == nil {
		delete(spec, field)
	}
	return spec
}

var aWatch = watchingWith("mode", "Watch")

var modeRules = slices.Concat([]row{
	{"GitTarget", "spec", anApplier, aWatch, watchingWith("applierRef", nil), anApplier},
	{"GitTarget", "spec", anApplier, aWatch, watchingWith("mode", nil), anApplier},
	{"GitTarget", "spec", onlyWatches, aWatch, watchingWith("pullRequest", map[string]any{}), onlyWatches},
	{"GitTarget", "spec", onlyWatches, aWatch, watchingWith("applyTriggerRef", map[string]any{"kind": "FluxTrigger", "name": "a"}), onlyWatches},
	{"GitTarget", "spec.mode", "enum", "Mirror", "watch", unknown},
	{"GitTarget", "spec.applierRef.kind", "enum", "Application", "HelmRelease", unknown},
	{"GitTarget", "status.watched[].action", "enum", "Delete", "Remove", unknown},
}, located("GitTarget", "spec.applierRef"), located("GitTarget", "spec.applierRef.parentRef"))

var reviewRules = slices.Concat([]row{
	{"GitProvider", "spec.api.kind", "enum", "Other", "Forgejo", unknown},
	{"GitProvider", "spec.api.url", "pattern", "https://g/api/v1", "https://user:word@g/api/v1", "should match"},
	{"GitProvider", "spec.api.url", "pattern", "http://g:3000", "ssh://g", "should match"},
	{"GitProvider", "spec.api.url", "maxLength", "https://g/" + letters(1014), "https://g/" + letters(1015), tooLong + "1024"},
	{"GitTarget", "spec.pullRequest.labels", "maxItems", list(20, "l%d"), list(21, "l%d"), "must have at most 20 items"},
	{"GitTarget", "spec.pullRequest.reviewers", "maxItems", list(15, "r%d"), list(16, "r%d"), "must have at most 15 items"},
	{"GitTarget", "status.committed[].review.state", "enum", "Obsolete", "Draft", unknown},
	{"GitTarget", "status.pullRequest.state", "enum", "Open", "Draft", unknown},
	{"GitTarget", "status.pullRequest.objects[].action", "enum", "Delete", "Remove", unknown},
	{"GitTarget", "status.lastPullRequest.state", "enum", "Closed", "Draft", unknown},
	{"GitTarget", "status.lastPullRequest.objects[].action", "enum", "Delete", "Remove", unknown},
	{"GitTarget", "status.pullRequest.superseded[].action", "enum", "Delete", "Remove", unknown},
	{"GitTarget", "status.lastPullRequest.superseded[].action", "enum", "Delete", "Remove", unknown},
	{"GitTarget", "status.otherPullRequests[].superseded[].action", "enum", "Delete", "Remove", unknown},
	{"GitTarget", "status.otherPullRequests[].objects[].action", "enum", "Delete", "Remove", unknown},
	{"GitTarget", "status.otherPullRequests[].state", "enum", "Open", "Draft", unknown},
	{"GitTarget", "spec.pullRequest.grouping", "enum", "Together", "Each", unknown},
	{"GitTarget", "spec.pullRequest.gracePeriod", between("gracePeriod"), "0s", "61m", between("gracePeriod")},
	{"GitTarget", "spec.pullRequest.branchPrefix", "pattern", "fix/live-", "../", "should match"},
	{"GitTarget", "spec.pullRequest.branchPrefix", "maxLength", letters(59) + "/", letters(60) + "/", tooLong + "60"},
	{"GitTarget", "spec.pullRequest.titleTemplate", aTitle, "fix({cluster}): {subject}", "{objects}", aTitle},
	{"GitTarget", "spec.pullRequest.titleTemplate", "maxLength", letters(200), letters(201), tooLong + "200"},
	{"GitTarget", "spec.pullRequest.clusterName", "maxLength", letters(253), letters(254), tooLong + "253"},
}, named("GitTarget", "spec.pullRequest.labels[]", 100), named("GitTarget", "spec.pullRequest.reviewers[]", 200))

var providerRules = slices.Concat([]row{
	{"GitProvider", "spec.url", aURL, "https://git.example.org/a", "https://user:word@git.example.org/a", aURL},
	{"GitProvider", "spec.url", aURL, "http://git.example.org:3000/a.git", "https://git.example.org/a?b=c", aURL},
	{"GitProvider", "spec.url", aURL, "ssh://git@git.example.org/a", "ssh://git:word@git.example.org/a", aURL},
	{"GitProvider", "spec.url", aURL, "https://git.example.org/", "https://git.example.org", aURL},
	{"GitProvider", "spec.url", aURL, "git@git.example.org:team/a.git", "git:word@git.example.org:a", aURL},
	{"GitProvider", "spec.url", aPlainPath, "https://g/my%20team/a..b", "https://g/a/../b", aPlainPath},
	{"GitProvider", "spec.url", aPlainPath, "https://g/..a", "https://g/a%2F.%2e%2fb", aPlainPath},
	{"GitProvider", "spec.url", aPlainPath, "https://g/a", "https://g/a%3f", aPlainPath},
	{"GitProvider", "spec.url", aPlainPath, "ssh://git@g/a", "ssh://git@g/a%23", aPlainPath},
	{"GitProvider", "spec.url", aPlainPath, "ssh://git@g/my%2520team/a", "https://g/%2561", aPlainPath},
	{"GitProvider", "spec.url", aPlainPath, "git@g:my%20team/a", "git@g:../a", aPlainPath},
	{"GitProvider", "spec.url", "maxLength", "https://g/" + letters(2038), "https://g/" + letters(2039), tooLong + "2048"},
	{"GitProvider", "spec.allowedBranches", "minItems", list(1, "b%d"), []any{}, "should have at least 1 items"},
	{"GitProvider", "spec.allowedBranches", "maxItems", list(64, "b%d"), list(65, "b%d"), "must have at most 64 items"},
	{"GitProvider", "spec.allowedBranches", "set", list(2, "b%d"), []any{"main", "main"}, duplicate},
	{"GitProvider", "spec.commit.committer.name", "pattern", "Ada Lovelace", "Ada <ada@example.org>", `should match '^[^<>\n\r\x00]+$'`},
	{"GitProvider", "spec.commit.committer.name", "pattern", "Ada", "Ada\nauthor Bob", `should match '^[^<>\n\r\x00]+$'`},
	{"GitProvider", "spec.commit.committer.email", "pattern", "a@b", "not-an-address", `should match '^[^<>\s\x00]+@[^<>\s\x00]+$'`},
	{"GitProvider", "spec.commit.committer.email", "minLength", "a@b", "a@", "should be at least 3 chars long"},
	{"GitProvider", "spec.commit.committer.email", "maxLength", "a@" + letters(252), "a@" + letters(253), tooLong + "254"},
	{"GitProvider", "spec.commit.authors", "maxItems", same(1000, map[string]any{"email": "a@b"}), same(1001, map[string]any{"email": "a@b"}), "must have at most 1000 items"},
	{"GitProvider", "spec.commit.authors[].user", "pattern", "oidc:*@example.org", "*:*", `should match '^[^*]*[*]?[^*]*$'`},
	{"GitProvider", "spec.commit.authors[].user", "maxLength", letters(253), letters(254), tooLong + "253"},
	{"GitProvider", "spec.commit.authors[].name", "pattern", "Ada Lovelace", "Ada <ada@example.org>", `should match '^[^<>\n\r\x00]*$'`},
	{"GitProvider", "spec.commit.authors[].name", "maxLength", letters(128), letters(129), tooLong + "128"},
	{"GitProvider", "spec.commit.authors[].email", "pattern", "{user}@b", "{username}@b", `should match '^([^<>{}\s\x00]|[{]user[}])+@([^<>{}\s\x00]|[{]user[}])+$'`},
	{"GitProvider", "status.skips", "maxItems", same(200, aSkip), same(201, aSkip), "must have at most 200 items"},
	{"GitProvider", "status.skips[].branch", "maxLength", letters(255), letters(256), tooLong + "255"},
	{"GitProvider", "status.skips[].commit", "pattern", letters(40), "main", aHash},
	{"GitProvider", "status.skips[].reason", "enum", "Publish", "Because", unknown},
	{"GitProvider", "status.skips[].triggers", "maxItems", same(2000, aSkipper), same(2001, aSkipper), "must have at most 2000 items"},
	{"GitProvider", "status.skips[].triggers[]", "pattern", aSkipper, "web", "should match"},
	{"GitProvider", "spec.commit.authors[].email", "minLength", "a@b", "a@", "should be at least 3 chars long"},
	{"GitProvider", "spec.commit.authors[].email", "maxLength", "a@" + letters(252), "a@" + letters(253), tooLong + "254"},
},
	named("GitProvider", "spec.secretRef.name", 253),
	named("GitProvider", "spec.noticeSecretRef.name", 253),
	named("GitProvider", "spec.allowedBranches[]", 255),
	named("GitProvider", "spec.commit.committer.name", 128),
	named("GitProvider", "spec.commit.signingKey.secretRef.name", 253),
)

var (
	aSkipper = letters(16) + "=" + letters(40)
	aSkip    = map[string]any{"branch": "main", "commit": letters(40), "reason": "Publish", "at": "2030-01-02T03:04:05Z", "triggers": []any{aSkipper}}
)

const aChartURL = "url must be https://host/path, http://host/path or oci://host/path without password, query or fragment"

var aChartRepository = map[string]any{"url": "oci://a", "secretRef": map[string]any{"name": "a"}}

var targetRules = slices.Concat([]row{
	{"GitTarget", "spec.helm.pull.repositories", "maxItems", same(32, aChartRepository), same(33, aChartRepository), "must have at most 32 items"},
	{"GitTarget", "spec.helm.pull.repositories[].url", aChartURL, "https://a:8443/b", "https://user:word@a/b", aChartURL},
	{"GitTarget", "spec.helm.pull.repositories[].url", aChartURL, "oci://a", "a/b", aChartURL},
	{"GitTarget", "spec.helm.pull.repositories[].url", "maxLength", "oci://" + letters(2042), "oci://" + letters(2043), tooLong + "2048"},
	{"GitTarget", "spec.helm", "allowSideEffects needs writeValues", map[string]any{"writeValues": true, "allowSideEffects": true}, map[string]any{"writeValues": false, "allowSideEffects": true}, "allowSideEffects needs writeValues"},
	{"GitTarget", "spec.helm", "allowSideEffects needs writeValues", map[string]any{"allowSideEffects": true}, map[string]any{"writeValues": false, "allowSideEffects": true}, "allowSideEffects needs writeValues"},
	{"GitTarget", "spec.helm", "allowSideEffects needs writeValues", map[string]any{"writeValues": false}, map[string]any{"writeValues": false, "allowSideEffects": true}, "allowSideEffects needs writeValues"},
	{"GitTarget", "spec.branch", aBranch, "release/1.2", "-x", aBranch},
	{"GitTarget", "spec.branch", aBranch, "feat/a_b-c", "a..b", aBranch},
	{"GitTarget", "spec.branch", aBranch, "v1", "refs//heads", aBranch},
	{"GitTarget", "spec.branch", aBranch, "a.b/c", "a/.b", aBranch},
	{"GitTarget", "spec.branch", aBranch, "a", "a/", aBranch},
	{"GitTarget", "spec.branch", aBranch, "a.b", "a.", aBranch},
	{"GitTarget", "spec.branch", aBranch, "lock", "a.lock", aBranch},
	{"GitTarget", "spec.branch", aBranch, "a.locks/b", "a.lock/b", aBranch},
	{"GitTarget", "spec.branch", aBranch, "a", "a b", aBranch},
	{"GitTarget", "spec.parentBranch", aParent, "release/1.2", "a..b", aParent},
	{"GitTarget", "spec.parentBranch", "maxLength", letters(255), letters(256), tooLong + "255"},
	{"GitTarget", "spec.path", aPath, ".", "./apps", aPath},
	{"GitTarget", "spec.path", aPath, "apps/team-a", "/etc", aPath},
	{"GitTarget", "spec.path", aPath, "..apps", "../other", aPath},
	{"GitTarget", "spec.path", aPath, "a/b..c", "apps/../../x", aPath},
	{"GitTarget", "spec.path", aPath, ".github", "apps/.GIT/hooks", aPath},
	{"GitTarget", "spec.path", aPath, "apps", "apps/", aPath},
	{"GitTarget", "spec.path", aPath, "a/b", "a//b", aPath},
	{"GitTarget", "spec.commit.idleTimeout", between("idleTimeout"), "0s", "-1s", between("idleTimeout")},
	{"GitTarget", "spec.commit.idleTimeout", between("idleTimeout"), "1h", "61m", between("idleTimeout")},
	{"GitTarget", "spec.commit.idleTimeout", between("idleTimeout"), "0.5s", "5", between("idleTimeout")},
	{"GitTarget", "spec.commit.maxDuration", between("maxDuration"), "0s", "-1s", between("maxDuration")},
	{"GitTarget", "spec.commit.maxDuration", between("maxDuration"), "1h", "61m", between("maxDuration")},
	{"GitTarget", "spec.commit.message.liveTemplate", aTemplate, "a: {subject}\n\n{objects}", "{{.Subject}}", aTemplate},
	{"GitTarget", "spec.commit.message.liveTemplate", "pattern", "{subject}", " {subject}", `should match '^\S'`},
	{"GitTarget", "spec.commit.message.liveTemplate", "maxLength", letters(1024), letters(1025), tooLong + "1024"},
	{"GitTarget", "spec.commit.message.requestTemplate", aFrame, "{message}\n\n{objects}", "{objects}", aFrame},
	{"GitTarget", "spec.commit.message.requestTemplate", aFrame, "a: {message}", "{message} {user}", aFrame},
	{"GitTarget", "spec.commit.message.requestTemplate", "maxLength", "{message}" + letters(1015), "{message}" + letters(1016), tooLong + "1024"},
	{"GitTarget", "spec.allowedCommitRequests.namespaceSelectors", "maxItems", same(64, map[string]any{}), same(65, map[string]any{}), "must have at most 64 items"},
	{"GitTarget", "spec.allowedCommitRequests.namespaceSelectors[].matchLabels", "maxProperties", labels(16), labels(17), "must have at most 16 items"},
	{"GitTarget", "spec.allowedCommitRequests.namespaceSelectors[].matchLabels", aLabel, map[string]any{letters(317): "v"}, map[string]any{letters(318): "v"}, aLabel},
	{"GitTarget", "spec.editors.serviceAccounts[]", anAccount, "ci/*", "system:serviceaccount:ci:deployer", anAccount},
	{"GitTarget", "spec.editors.serviceAccounts[]", "maxLength", "a/" + letters(315), "a/" + letters(316), tooLong + "317"},
	{"GitTarget", "spec.editors.excludedUsers[]", "minLength", "a", "", tooShort},
	{"GitTarget", "spec.editors.excludedUsers[]", "maxLength", letters(512), letters(513), tooLong + "512"},
	{"GitTarget", "spec.editors.excludedUsers", "maxItems", list(100, "bot%d"), list(101, "bot%d"), "must have at most 100 items"},
	{"GitTarget", "spec.editors.serviceAccounts", "maxItems", list(100, "ci/a%d"), list(101, "ci/a%d"), "must have at most 100 items"},
	{"GitTarget", "spec.newFilePath", aNewFile, "{namespace}/{kind}-{name}.yaml", "{kind}.yaml", aNewFile},
	{"GitTarget", "spec.newFilePath", aNewFile, "{name}.yml", "../{name}.yml", aNewFile},
	{"GitTarget", "spec.deletions", "enum", "Keep", "Ignore", unknown},
	{"GitTarget", "spec.existingChanges", "enum", "Discard", "Keep", unknown},
	{"GitTarget", "spec.refusedEditsStay", aStay, "720h", "721h", aStay},
	{"GitTarget", "spec.refusedEditsStay", aStay, "0s", "-1s", aStay},
	{"GitTarget", "spec.refusedEditsStay", "maxLength", "0000000000000000000000000000001s", "00000000000000000000000000000001s", tooLong + "32"},
	{"GitTarget", "spec.liveOnly", "maxItems", same(100, aLiveOnlyRule), same(101, aLiveOnlyRule), "must have at most 100 items"},
	{"GitTarget", "spec.liveOnly[]", "minProperties", aLiveOnlyRule, map[string]any{}, "should have at least 1 properties"},
	{"GitTarget", "spec.liveOnly[].app", "minLength", "a", "", tooShort},
	{"GitTarget", "spec.liveOnly[].app", "maxLength", letters(317), letters(318), tooLong + "317"},
	{"GitTarget", "spec.liveOnly[].kind", "minLength", "a", "", tooShort},
	{"GitTarget", "spec.liveOnly[].kind", "maxLength", letters(317), letters(318), tooLong + "317"},
	{"GitTarget", "spec.liveOnly[].name", "minLength", "a", "", tooShort},
	{"GitTarget", "spec.liveOnly[].name", "maxLength", letters(253), letters(254), tooLong + "253"},
	{"GitTarget", "spec.liveOnly[].field", "minLength", "a", "", tooShort},
	{"GitTarget", "spec.liveOnly[].field", "maxLength", letters(1024), letters(1025), tooLong + "1024"},
	{"GitTarget", "spec", staysOrUndoes, reapplying("0s"), reapplying("1h"), staysOrUndoes},
	{"GitTarget", "spec.onRefusal", "enum", "Reapply", "Ignore", unknown},
	{"GitTarget", "status.committed[].action", "enum", "Delete", "Remove", unknown},
	{"GitTarget", "status.committed[].helm.undo[].action", "enum", "Delete", "Remove", unknown},
	{"GitTarget", "status.undeployed[].leftByRelease", "maxItems", same(50, map[string]any{"path": []any{}}), same(51, map[string]any{"path": []any{}}), "must have at most 50 items"},
	{"GitTarget", "status.undeployed[].notLive", "maxItems", same(50, map[string]any{"path": []any{}}), same(51, map[string]any{"path": []any{}}), "must have at most 50 items"},
	{"GitTarget", "status.changes[].action", "enum", "Delete", "Remove", unknown},
	{"GitTarget", "spec.applyTriggerRef.kind", "enum", "FluxTrigger", "Kustomization", `supported values: "FluxTrigger"`},
},
	edited("GitTarget", "status.existing.objects[]"),
	edited("GitTarget", "status.undeployed[]"),
	located("GitTarget", "status.committed[].helm.release"),
	located("GitTarget", "status.committed[].helm.undo[].helmRelease"),
	named("GitTarget", "spec.helm.pull.repositories[].secretRef.name", 253),
	named("GitTarget", "spec.gitProviderRef.name", 253),
	named("GitTarget", "spec.kubeProviderRef.name", 253),
	named("GitTarget", "spec.branch", 255),
	named("GitTarget", "spec.path", 1024),
	[]row{{"GitTarget", "spec.newFilePath", "maxLength", "{name}" + letters(245) + ".yaml", "{name}" + letters(246) + ".yaml", tooLong + "256"}},
	named("GitTarget", "spec.applyTriggerRef.name", 253),
)

var (
	apps  = []any{"apps"}
	cores = []any{""}
	pods  = []any{"pods"}
)

var watchRules = slices.Concat([]row{
	{"WatchRule", "spec.sourceNamespace", "pattern", "*", "team-*", "should match"},
	{"WatchRule", "spec.sourceNamespace", "maxLength", letters(63), letters(64), tooLong + "63"},
	{"WatchRule", "spec.rules", "minItems", []any{rule(apps, pods)}, []any{}, "should have at least 1 items"},
	{"WatchRule", "spec.rules", "maxItems", slices.Repeat([]any{rule(apps, pods)}, 32), slices.Repeat([]any{rule(apps, pods)}, 33), "must have at most 32 items"},
	{"WatchRule", "spec.rules[]", noSecrets, rule([]any{"example.org"}, []any{"secrets"}), rule([]any{"apps", ""}, []any{"pods", "secrets"}), noSecrets},
	{"WatchRule", "spec.rules[].apiGroups", "minItems", cores, []any{}, "should have at least 1 items"},
	{"WatchRule", "spec.rules[].apiGroups", "maxItems", list(16, "g%d"), list(17, "g%d"), "must have at most 16 items"},
	{"WatchRule", "spec.rules[].apiGroups", "set", list(2, "g%d"), []any{"apps", "apps"}, duplicate},
	{"WatchRule", "spec.rules[].apiGroups[]", "maxLength", letters(253), letters(254), tooLong + "253"},
	{"WatchRule", "spec.rules[].resources", "minItems", pods, []any{}, "should have at least 1 items"},
	{"WatchRule", "spec.rules[].resources", "maxItems", list(32, "r%d"), list(33, "r%d"), "must have at most 32 items"},
	{"WatchRule", "spec.rules[].resources", "set", list(2, "r%d"), []any{"pods", "pods"}, duplicate},
	{"WatchRule", "spec.rules[].resources[]", "maxLength", letters(253), letters(254), tooLong + "253"},
	{"WatchRule", "spec.rules[].resources[]", "pattern", "deployments", "Deployment", "should match '^[a-z][a-z0-9-]*$'"},
	{"WatchRule", "spec.rules[].resources[]", "pattern", "deployments", "deployments/scale", "should match '^[a-z][a-z0-9-]*$'"},
	{"WatchRule", "spec.rules[].resources[]", "pattern", "deployments", "*", "should match '^[a-z][a-z0-9-]*$'"},
},
	named("WatchRule", "spec.gitTargetRef.name", 253),
)

var triggerRules = slices.Concat([]row{
	{"FluxTrigger", "spec.quietPeriod", between("quietPeriod"), "0s", "-1s", between("quietPeriod")},
	{"FluxTrigger", "spec.quietPeriod", between("quietPeriod"), "1h", "61m", between("quietPeriod")},
	{"FluxTrigger", "spec.quietPeriod", between("quietPeriod"), "1m30s", "soon", between("quietPeriod")},
	{"FluxTrigger", "spec.pushDelay", between("pushDelay"), "0s", "-1s", between("pushDelay")},
	{"FluxTrigger", "spec.pushDelay", between("pushDelay"), "1h", "61m", between("pushDelay")},
	{"FluxTrigger", "spec.firstPush", "enum", "Delayed", "Now", unknown},
	{"ArgoCDTrigger", "spec.firstPush", "enum", "Delayed", "Now", unknown},
	{"FluxTrigger", "spec.onPush", "enum", "RunIfTouched", "Skip", unknown},
	{"FluxTrigger", "spec.maxWait", upToADay, "0s", "-1s", upToADay},
	{"FluxTrigger", "spec.maxWait", upToADay, "24h", "25h", upToADay},
	{"FluxTrigger", "spec.onDelete", "enum", "Orphan", "Delete", unknown},
	{"FluxTrigger", "spec.historyLimit", "minimum", int64(5), int64(4), "greater than or equal to 5"},
	{"FluxTrigger", "spec.historyLimit", "maximum", int64(20), int64(21), "less than or equal to 20"},
	{"FluxTrigger", "spec.selfManaged", "enum", "Allow", "true", unknown},
	{"FluxTrigger", "spec.onSuspend", "enum", "Pause", "Stop", unknown},
	{"FluxTrigger", "spec.pause.by", "maxLength", letters(256), letters(257), tooLong + "256"},
	{"FluxTrigger", "spec.pause.reason", "maxLength", letters(256), letters(257), tooLong + "256"},
},
	named("FluxTrigger", "spec.kubeProviderRef.name", 253),
	located("FluxTrigger", "spec.kustomizationRef"),
	[]row{
		{"ArgoCDTrigger", "spec.quietPeriod", between("quietPeriod"), "1h", "61m", between("quietPeriod")},
		{"ArgoCDTrigger", "spec.pushDelay", between("pushDelay"), "1h", "61m", between("pushDelay")},
		{"ArgoCDTrigger", "spec.maxWait", upToADay, "24h", "25h", upToADay},
		{"ArgoCDTrigger", "spec.historyLimit", "minimum", int64(5), int64(4), "greater than or equal to 5"},
		{"ArgoCDTrigger", "spec.historyLimit", "maximum", int64(20), int64(21), "less than or equal to 20"},
		{"ArgoCDTrigger", "spec.automatedSync", "enum", "TurnOff", "Off", unknown},
		{"FluxTrigger", "spec.hold", "enum", "Stored", "Remote", unknown},
		{"ArgoCDTrigger", "spec.hold", "enum", "Stored", "Remote", unknown},
		{"ArgoCDTrigger", "spec.selfManaged", "enum", "Allow", "true", unknown},
		{"ArgoCDTrigger", "spec.pause.by", "maxLength", letters(256), letters(257), tooLong + "256"},
		{"ArgoCDTrigger", "spec.pause.reason", "maxLength", letters(256), letters(257), tooLong + "256"},
	},
	named("ArgoCDTrigger", "spec.kubeProviderRef.name", 253),
	located("ArgoCDTrigger", "spec.applicationRef"),
	located("ArgoCDTrigger", "spec.parentRef"),
)

// protocolRules are those of the status two programs talk through: a mistake of either is refused and not believed.
var protocolRules = slices.Concat(statusRules("FluxTrigger"), statusRules("ArgoCDTrigger"))

func statusRules(kind string) []row {
	aJob := map[string]any{"kind": "Job", "name": "a"}
	aSparedJob := map[string]any{"kind": "Job", "name": "a", "version": "v1"}
	return slices.Concat([]row{
		{kind, "status.request.id", "minLength", "r", "", tooShort},
		{kind, "status.request.id", "maxLength", letters(64), letters(65), tooLong + "64"},
		{kind, "status.request.reason", "enum", "ForeignCommit", "Because", unknown},
		{kind, "status.request.commit", "pattern", letters(40), letters(39), aHash},
		{kind, "status.request.commit", "pattern", letters(64), letters(65), aHash},
		{kind, "status.request.commit", "pattern", "0123456789abcdef" + letters(24), "main", aHash},
		{kind, "status.request.commit", "pattern", letters(40), "", aHash},
		{kind, "status.request.revision", "maxLength", letters(512), letters(513), tooLong + "512"},
		{kind, "status.source.url", "maxLength", letters(2048), letters(2049), tooLong + "2048"},
		{kind, "status.source.claims.obstacle", "maxLength", letters(1024), letters(1025), tooLong + "1024"},
		{kind, "status.source.branch", "maxLength", letters(255), letters(256), tooLong + "255"},
		{kind, "status.source.namespace", "maxLength", letters(63), letters(64), tooLong + "63"},
		{kind, "spec.driftCorrection", "enum", "Always", "On", unknown},
		{kind, "spec.onEdit", "enum", "Run", "Skip", unknown},
		{kind, "spec.onTakeBack", "enum", "Report", "Delete", unknown},
		{kind, "spec.pendingEdits", "enum", "SpareObject", "Keep", unknown},
		{kind, "status.gate.plan.actions[].action", "enum", "Adopt", "Delte", unknown},
		{kind, "status.overruledBy", "enum", "Rollback", "Whim", unknown},
		{kind, "status.due", "enum", "SpecChanged", "Because", unknown},
		{kind, "status.request.objects", "maxItems", same(200, map[string]any{"kind": "Job", "name": "a"}), same(201, map[string]any{"kind": "Job", "name": "a"}), "must have at most 200 items"},
		{kind, "status.operation.objects", "maxItems", same(200, map[string]any{"kind": "Job", "name": "a"}), same(201, map[string]any{"kind": "Job", "name": "a"}), "must have at most 200 items"},
		{kind, "status.history[].objects", "maxItems", same(200, map[string]any{"kind": "Job", "name": "a"}), same(201, map[string]any{"kind": "Job", "name": "a"}), "must have at most 200 items"},
		{kind, "status.clearance.spare", "maxItems", same(200, aJob), same(201, aJob), "must have at most 200 items"},
		{kind, "status.request.spare", "maxItems", same(200, aJob), same(201, aJob), "must have at most 200 items"},
		{kind, "status.clearance.keep", "maxItems", same(200, aJob), same(201, aJob), "must have at most 200 items"},
		{kind, "status.request.keep", "maxItems", same(200, aJob), same(201, aJob), "must have at most 200 items"},
		{kind, "status.keep.id", "maxLength", letters(64), letters(65), tooLong + "64"},
		{kind, "status.kept.message", "maxLength", letters(1024), letters(1025), tooLong + "1024"},
		{kind, "status.operation.sparing.objects", "maxItems", same(200, aSparedJob), same(201, aSparedJob), "must have at most 200 items"},
		{kind, "status.history[].sparing.objects", "maxItems", same(200, aSparedJob), same(201, aSparedJob), "must have at most 200 items"},
		{kind, "status.operation.sparing.marks", "enum", "Pending", "Perhaps", unknown},
		{kind, "status.history[].sparing.marks", "enum", "Removed", "Perhaps", unknown},
		{kind, "status.obstacle.reason", "maxLength", letters(64), letters(65), tooLong + "64"},
		{kind, "status.obstacle.reason", "pattern", "PushFailed", "push failed", "should match"},
		{kind, "status.obstacle.reviewBranch", "maxLength", letters(300), letters(301), tooLong + "300"},
		{kind, "status.obstacle.message", "maxLength", letters(1024), letters(1025), tooLong + "1024"},
		{kind, "status.source.otherConsumers", "maxItems", same(20, map[string]any{"kind": "Job", "name": "a"}), same(21, map[string]any{"kind": "Job", "name": "a"}), "must have at most 20 items"},
		{kind, "status.source.claims.scaled", "maxItems", same(200, map[string]any{"kind": "Job", "name": "a"}), same(201, map[string]any{"kind": "Job", "name": "a"}), "must have at most 200 items"},
		{kind, "status.ignoredByAnnotation", "maxItems", same(200, map[string]any{"kind": "Job"}), same(201, map[string]any{"kind": "Job"}), "must have at most 200 items"},
		{kind, "status.source.ignored", "maxItems", same(100, map[string]any{"kind": "Job"}), same(101, map[string]any{"kind": "Job"}), "must have at most 100 items"},
		{kind, "status.source.substitution", "enum", "Maybe", "Never", unknown},
		{kind, "status.operation.phase", "enum", "Requested", "Resumed", unknown},
		{kind, "status.operation.origin", "enum", "External", "Nobody", unknown},
		{kind, "status.operation.by", "maxLength", letters(256), letters(257), tooLong + "256"},
		{kind, "status.operation.reason", "enum", "Publish", "Because", unknown},
		{kind, "status.operation.message", "maxLength", letters(1024), letters(1025), tooLong + "1024"},
		{kind, "status.operation.result", "maxLength", letters(64), letters(65), tooLong + "64"},
		{kind, "status.lastHandledRequest.outcome", "enum", "RequestFailed", "Perhaps", unknown},
		{kind, "status.lastHandledRequest.message", "maxLength", letters(1024), letters(1025), tooLong + "1024"},
		{kind, "status.lastHandledManual.outcome", "enum", "Current", "Perhaps", unknown},
		{kind, "status.lastHandledManual.message", "maxLength", letters(1024), letters(1025), tooLong + "1024"},
		{kind, "status.lastHandledReconcile.outcome", "enum", "Current", "Perhaps", unknown},
		{kind, "status.lastHandledReconcile.message", "maxLength", letters(1024), letters(1025), tooLong + "1024"},
		{kind, "status.hold.type", "enum", "Stored", "Remote", unknown},
		{kind, "status.hold.cause", "maxLength", letters(1024), letters(1025), tooLong + "1024"},
		{kind, "status.hold.syncOff", "enum", "Hold", "Off", unknown},
		{kind, "status.hold.webhook.phase", "enum", "Ended", "Over", unknown},
		{kind, "status.holder", "maxLength", letters(512), letters(513), tooLong + "512"},
		{kind, "status.history[].origin", "enum", "Deletion", "Nobody", unknown},
		{kind, "status.history[].by", "maxLength", letters(256), letters(257), tooLong + "256"},
		{kind, "status.history[].phase", "enum", "Succeeded", "Resumed", unknown},
		{kind, "status.history[].reason", "enum", "CatchUp", "Because", unknown},
		{kind, "status.history[].message", "maxLength", letters(1024), letters(1025), tooLong + "1024"},
		{kind, "status.history[].result", "maxLength", letters(64), letters(65), tooLong + "64"},
		{kind, "status.history", "maxItems", operations(20), operations(21), "must have at most 20 items"},
	},
		editedList(kind, "status.request.handOver"),
		editedList(kind, "status.clearance.handOver"),
		editedList(kind, "status.keep.objects"),
		edited(kind, "status.kept.objects[]"),
		handedOver(kind, "status.operation.handOver"),
		handedOver(kind, "status.history[].handOver"),
		located(kind, "status.source.gitRepository"),
	)
}

var secretRules = append(named("GitTarget", "spec.secrets.ageKeyRef.name", 253), []row{
	{"GitTarget", "spec.secrets.namespaces", "maxItems", list(64, "n%d"), list(65, "n%d"), "must have at most 64 items"},
	{"GitTarget", "spec.secrets.namespaces", "set", []any{"a", "b"}, []any{"a", "a"}, duplicate},
	{"GitTarget", "spec.secrets.namespaces[]", "maxLength", letters(63), letters(64), tooLong + "63"},
	{"GitTarget", "spec.secrets.namespaces[]", "pattern", "team-1", "*", aNamespace},
}...)

func deadlineRules(kind string) []row {
	const inRange = "deadline must be between 1s and 24h"
	return []row{
		{kind, "spec.deadline", inRange, "1s", "0s", inRange},
		{kind, "spec.deadline", inRange, "24h", "25h", inRange},
		{kind, "status.deadline.reason", "enum", "ForeignCommit", "Because", unknown},
		{kind, "status.deadline.requestID", "maxLength", letters(64), letters(65), tooLong + "64"},
		{kind, "status.deadline.cause", "maxLength", letters(1024), letters(1025), tooLong + "1024"},
		{kind, "status.deadline.obstacle.reason", "maxLength", letters(64), letters(65), tooLong + "64"},
		{kind, "status.deadline.obstacle.reason", "pattern", "PushFailed", "push failed", "should match"},
		{kind, "status.deadline.obstacle.reviewBranch", "maxLength", letters(300), letters(301), tooLong + "300"},
		{kind, "status.deadline.obstacle.message", "maxLength", letters(1024), letters(1025), tooLong + "1024"},
	}
}

// operations returns n operations of a history.
func operations(n int) []any {
	return slices.Repeat([]any{map[string]any{
		"requestID": "r1", "origin": "Request", "phase": "Succeeded", "reason": "Publish", "commit": "c", "token": "t", "applierUID": "k",
		"before": map[string]any{}, "requestedAt": "2030-01-02T03:04:05Z",
	}}, n)
}

var requestRules = slices.Concat([]row{
	{"GitOpsSource", "spec.applyTriggerRef.kind", "enum", "ArgoCDTrigger", "Kustomization", unknown},
	{"GitOpsSource", "spec", "a source without applyTriggerRef needs source.url", pulled(), map[string]any{}, "needs source.url"},
	{"GitOpsSource", "spec", "sync is only for a source without applyTriggerRef", pulled("sync", map[string]any{"wait": true}),
		pulled("sync", map[string]any{"wait": true}, "applyTriggerRef", map[string]any{"kind": "FluxTrigger", "name": "web"}), "sync is only"},
	{"GitOpsSource", "spec.sync.healthTimeout", "pattern", "5m", "1d", "should match"},
	{"GitOpsSource", "status.plan.actions[].action", "enum", "Adopt", "Delte", unknown},
	{"GitOpsSource", "spec.source", "signedCommitsRequired needs trustedKeysRef", map[string]any{}, map[string]any{"signedCommitsRequired": true}, "needs trustedKeysRef"},
	{"GitOpsSource", "spec.source.url", "pattern", "ssh://git@git.example/a", "https://token@git.example/a", "should match"},
	{"GitOpsSource", "spec.source.url", aPlainPath, "https://g/a..b", "https://g/a/../b", aPlainPath},
	{"GitOpsSource", "spec.source.url", "maxLength", "https://" + letters(2040), "https://" + letters(2041), tooLong + "2048"},
	{"GitOpsSource", "spec.source.ref", "maxLength", letters(255), letters(256), tooLong + "255"},
	{"GitOpsSource", "spec.source.path", "maxLength", letters(1024), letters(1025), tooLong + "1024"},
	{"GitOpsSource", "spec.source.interval", "pattern", "1m30s", "1d", "should match"},
	{"GitOpsSource", "spec.safety.mode", "enum", "Enforce", "Off", unknown},
	{"GitOpsSource", "spec.safety.allow", "minItems", []any{"NoOp"}, []any{}, "should have at least 1 items"},
	{"GitOpsSource", "spec.safety.allow", "set", []any{"Create", "Update"}, []any{"Create", "Create"}, duplicate},
	{"GitOpsSource", "spec.safety.protectedResources", "set", list(2, "Secret/a%d"), []any{"Secret/a", "Secret/a"}, duplicate},
	{"GitOpsSource", "spec.safety.allow[]", "enum", "Adopt", "Delte", unknown},
	{"GitOpsSource", "spec.safety.maximumDeletes", "minimum", int64(0), int64(-1), "greater than or equal to 0"},
	{"GitOpsSource", "spec.safety.protectedResources", "maxItems", list(200, "Secret/a%d"), list(201, "Secret/a%d"), "at most 200"},
	{"GitOpsSource", "spec.safety.protectedResources[]", "pattern", "*/shop/db-*", "pvc/data", "should match"},
	{"CommitRequest", "spec.message", aMessage, "two\n\nlines, 100 %, {objects}", " \n ", aMessage},
	{"CommitRequest", "spec.message", aMessage, "é", "a\tb", aMessage},
	{"CommitRequest", "spec.message", aMessage, "a", "a\x7f", aMessage},
	{"CommitRequest", "spec.message", "minLength", "a", "", tooShort},
	{"CommitRequest", "spec.message", "maxLength", letters(1024), letters(1025), tooLong + "1024"},
	{"CommitRequest", "spec.window.attach", "enum", "Next", "Current", unknown},
	{"CommitRequest", "spec.window.attachTimeout", "attachTimeout must be between 0s and 1m", "0s", "61s", "attachTimeout must be between 0s and 1m"},
	{"CommitRequest", "spec.window.idleTimeout", "idleTimeout must be between 0s and 5m", "5m", "-1s", "idleTimeout must be between 0s and 5m"},
	{"CommitRequest", "spec.window.maxDuration", "maxDuration must be between 0s and 5m", "0s", "6m", "maxDuration must be between 0s and 5m"},
	{"CommitRequest", "spec.whenNothingToCommit", "enum", "CommitEmpty", "Fail", unknown},
	{"CommitRequest", "spec.keep", "maxItems", same(100, map[string]any{"kind": "Service", "name": "a"}),
		same(101, map[string]any{"kind": "Service", "name": "a"}), "must have at most 100 items"},
	{"CommitRequest", "spec.force.fields", "maxItems", same(50, "data"), same(51, "data"), "must have at most 50 items"},
	{"CommitRequest", "spec.force.fields[]", "minLength", "a", "", tooShort},
	{"CommitRequest", "spec.force.fields[]", "maxLength", letters(1024), letters(1025), tooLong + "1024"},
	{"CommitRequest", "spec.debug.duration", "duration must be between 1s and 24h", "24h", "24h1s", "duration must be between 1s and 24h"},
	{"CommitRequest", "spec.debug.namespace", "minLength", "a", "", tooShort},
	{"CommitRequest", "spec.debug.namespace", "maxLength", letters(63), letters(64), tooLong + "63"},
	{"CommitRequest", "spec.catchUp", "enum", "AfterPush", "Now", unknown},
	{"CommitRequest", "spec.undo", "undo needs an object or a commit", map[string]any{"commit": "decade0"}, map[string]any{"dryRun": true}, "undo needs an object or a commit"},
	{"CommitRequest", "spec.undo.commit", "pattern", "decade0", "decade", "should match"},
	{"CommitRequest", "spec.undo.edit", "maxLength", letters(128), letters(129), tooLong + "128"},
	{"CommitRequest", "spec.undo.publicKey", "maxLength", letters(64), letters(65), tooLong + "64"},
	{"CommitRequest", "status.undo.objects[].action", "enum", "Delete", "Remove", unknown},
	{"CommitRequest", "spec.gitTargetRef.namespace", "maxLength", letters(63), letters(64), tooLong + "63"},
},
	located("CommitRequest", "status.undo.objects[].helmRelease"),
	named("GitOpsSource", "spec.applyTriggerRef.name", 253),
	named("GitOpsSource", "spec.source.secretRef.name", 253),
	named("GitOpsSource", "spec.source.knownHostsRef.name", 253),
	named("GitOpsSource", "spec.source.trustedKeysRef.name", 253),
	named("CommitRequest", "spec.gitTargetRef.name", 253),
)

var immutable = []frozen{
	{"KubeProvider", "spec", "a KubeProvider cannot change between inCluster and kubeConfig; make a new one", spoke()},
	{"GitOpsSource", "spec.applyTriggerRef", "applyTriggerRef cannot be added or removed; create another source", nil},
	{"CommitRequest", "spec.message", "a CommitRequest cannot be changed; create another one", "other"},
	{"GitTarget", "spec.gitProviderRef.name", sameTarget, "other"},
	{"GitTarget", "spec.branch", sameTarget, "other"},
	{"GitTarget", "spec.path", sameTarget, "other"},
	{"GitTarget", "spec.path", sameTarget, nil},
	{"GitTarget", "spec.kubeProviderRef.name", sameCluster, "other"},
	{"FluxTrigger", "spec.kustomizationRef.name", sameApplier, "other"},
	{"FluxTrigger", "spec.kustomizationRef.namespace", sameApplier, "other"},
	{"FluxTrigger", "spec.kubeProviderRef.name", sameApplier, "other"},
	{"ArgoCDTrigger", "spec.applicationRef.name", sameApplication, "other"},
	{"ArgoCDTrigger", "spec.kubeProviderRef.name", sameApplication, "other"},
}
