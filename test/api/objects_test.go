package api

import (
	"context"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

// full is each kind with every field of its spec, and with a status that has every field that is not a condition's own.
var full = map[string]string{
	"HoldPolicy": fullHoldPolicy,
	"KubeProvider": `
spec:
  inCluster: true
  accessFrom: {namespaceSelectors: [{matchLabels: {team: a}}]}
  allowAppliersFor: [flux-system]
  allowCrossNamespace: {appliers: true, sources: true}
  fluxKubeConfigs: [{namespace: flux-system, name: production, key: value}]
  holderAccess: {secretName: production}
  aliases: [prod]
  applierUsers: [hub]
  allowedGitTargets: [{namespace: team-a, name: web, sourceNamespaces: [shop]}]
status:
  observedGeneration: 1
  announced: [{reason: AuthenticationFailed}]
  clusterUID: c1
  localHold: true
  fluxLocalHold: true
  argoCDNames: [{namespace: argocd, name: staging, server: "https://kubernetes.default.svc", restricted: true}]
  conditions:
    - {type: Ready, status: "True", reason: Succeeded, message: "", lastTransitionTime: "2030-01-02T03:04:05Z"}
    - {type: AuditFactsReceived, status: "False", reason: NoAuditFacts, message: "", lastTransitionTime: "2030-01-02T03:04:05Z"}
`,
	"GitProvider": `
spec:
  url: https://git.example.org/team-a/fleet.git
  secretRef: {name: fleet-git}
  noticeSecretRef: {name: hook}
  api: {kind: Gitea, url: "https://git.example.org/api/v1"}
  allowedBranches: [main]
  commit: {committer: {name: Holdfast, email: holdfast@example.org}, authors: [{user: a, name: A, email: a@b}], signingKey: {secretRef: {name: key}}}
status:
  announced: [{reason: AuthenticationFailed}]
  skips: [{branch: main, commit: c0ffeec0ffeec0ffeec0ffeec0ffeec0ffeec0ff, reason: ForeignCommit, at: "2030-01-02T03:04:05Z",
    triggers: [0123456789abcdef=c0ffeec0ffeec0ffeec0ffeec0ffeec0ffeec0ff]}]
  observedGeneration: 1
  conditions:
    - {type: Ready, status: "False", reason: Unreachable, message: "", lastTransitionTime: "2030-01-02T03:04:05Z"}
`,
	"GitTarget": `
spec:
  gitProviderRef: {name: fleet}
  kubeProviderRef: {name: default}
  branch: main
  parentBranch: main
  path: apps
  editors: {serviceAccounts: [ci/deployer]}
  newFilePath: "{name}.yaml"
  suspend: true
  commit: {idleTimeout: 5s, maxDuration: 30s, message: {liveTemplate: "{subject}", requestTemplate: "{message}"}}
  allowedCommitRequests: {namespaceSelectors: [{matchLabels: {team: a}}]}
  deletions: Mirror
  temporaryEdits: true
  liveOnly: [{app: web, kind: ConfigMap, name: flags, field: data.debug}]
  onRefusal: Report
  existingChanges: Leave
  helm: {writeValues: true, allowNearSideEffects: true, pull: {repositories: [{url: "oci://ghcr.io/acme", secretRef: {name: charts}}]}}
  pullRequest: {labels: [live], reviewers: [bob], grouping: PerFix, gracePeriod: 2m0s, branchPrefix: fix/, titleTemplate: "{subject}", clusterName: prod}
  applyTriggerRef: {kind: FluxTrigger, name: app}
  secrets: {ageKeyRef: {name: holdfast-age}, namespaces: [shop]}
status:
  observedGeneration: 1
  commit: c0ffee
  announced: [{reason: EditOverridden, edit: ConfigMap team-a/app (data.a)}]
  leftOut: [{serviceAccount: db/operator, fieldManagers: [db]}]
  temporaryCount: 1
  temporary: [{id: e1, object: {group: apps, kind: StatefulSet, namespace: team-a, name: db}, action: ScaleToZero, author: alice,
    at: "2030-01-02T03:04:05Z", replicasBefore: 2, endedAt: "2030-01-02T03:04:06Z"}]
  missed: [{object: {kind: ConfigMap, name: app}, cause: NotAnEditor, author: agent, at: "2030-01-02T03:04:05Z"}]
  debugging: [{user: alice, namespace: team-a, since: "2030-01-02T03:04:05.000006Z", until: "2030-01-02T04:04:05.000000Z",
    objects: [{group: apps, kind: Deployment, namespace: team-a, name: shell}]}]
  protection: {noCommits: PushFailed, noStays: never, overrides: [spec.images]}
  refusedCount: 1
  refused: [{object: ConfigMap team-a/app, reason: "", code: Variable, file: apps/app.yaml, dismissed: true, at: "2030-01-02T03:04:05Z"}]
  uneditable: {count: 3, unchecked: 4,
    parts: [{object: {kind: HelmRelease, name: app}, cause: HostNotListed, code: Variable, reason: list the host, file: apps/app.yaml}],
    missingHosts: [{host: charts.example.org, chart: {repository: "https://charts.example.org", name: shop, version: 1.0.0}}]}
  waitingCount: 2
  moreWaiting: 1
  waiting: [{object: {kind: ConfigMap, name: app}, author: alice, since: "2030-01-02T03:04:05Z"}]
  committed: [{object: {kind: ConfigMap, name: app}, action: Update, author: alice, commit: c0ffee, at: "2030-01-02T03:04:05Z", appliedWith: c0ffee,
    helm: {release: {namespace: team-a, name: app}, document: {kind: HelmRelease, name: app}, values: [level], appliedWith: c0ffee, failure: has failed,
      followers: [{group: apps, kind: Deployment, name: app}], sideEffects: [{group: batch, kind: Job, name: migrate, hook: true}],
      rollback: {tags: [v1], fields: [{object: {group: apps, kind: Deployment, name: app}, path: [{key: image}]}]},
      undo: [{object: {kind: ConfigMap, name: app}, action: Update, fields: [{path: [{key: data}]}], helmRelease: {namespace: team-a, name: app}}]},
    review: {branch: holdfast/a, state: Merged, url: "https://git.example.org/7", mergedIn: decade},
    changed: {fields: [data.level], moreFields: 1}, note: a bot updates it, live: true, rewritten: true, droppedAt: "2030-01-02T03:04:05Z"}]
  changes: [{object: {kind: ConfigMap, name: app}, action: Update, author: bob, commit: decade, at: "2030-01-02T03:04:05Z", liveEdit: true, after: c0ffee,
    fields: [data.level], moreFields: 1}]
  watched: [{object: {kind: ConfigMap, name: app}, id: w-1, state: WatchedUndone, action: Update, author: alice, at: "2030-01-02T03:04:05Z",
    places: [{file: apps/app.yaml, line: 7}], refusal: {code: Variable, reason: ""}, endedAt: "2030-01-02T03:04:05Z"}]
  existing: {heldAt: "2030-01-02T03:04:05Z", objects: [{` + editedObject + `}]}
  undeployed: [{` + editedObject + `, state: NotDeployed, created: true, notLive: [{path: [{key: data}]}],
    leftByRelease: [{path: [{key: data}]}], document: {kind: HelmRelease, name: app}, edit: w-1}]
  pullRequest: &request {branch: holdfast/a, state: Open, number: 7, url: "https://git.example.org/7", since: "2030-01-02T03:04:05Z", commit: c0ffee,
    closedAt: "2030-01-02T03:04:05Z", superseded: [{object: {kind: ConfigMap, name: app}, action: Update}],
    message: it conflicts, objectCount: 1, objects: [{object: {kind: ConfigMap, name: app}, action: Update, authors: [alice], fields: [data.level]}]}
  otherPullRequests: [*request]
  lastPullRequest: *request
  lastReviewNumber: 7
  fileCount: 1
  fileTable: ",ConfigMap,,app,apps/app.yaml"
  files: [{object: {kind: ConfigMap, name: app}, file: apps/app.yaml}]
  conditions:
    - {type: Ready, status: Unknown, reason: Progressing, message: "", lastTransitionTime: "2030-01-02T03:04:05Z"}
`,
	"WatchRule": `
spec:
  gitTargetRef: {name: fleet}
  sourceNamespace: team-a
  rules: [{apiGroups: [apps], resources: [deployments]}]
status:
  observedGeneration: 1
  conditions:
    - {type: Ready, status: "False", reason: GitTargetNotFound, message: "", lastTransitionTime: "2030-01-02T03:04:05Z"}
`,
	"GitOpsSource": `
spec:
  applyTriggerRef: {kind: FluxTrigger, name: web}
  source: {url: "https://git.example/a", ref: main, path: apps, interval: 1m0s, secretRef: {name: a}, knownHostsRef: {name: b}, signedCommitsRequired: true, trustedKeysRef: {name: c}}
  safety: {mode: Report, allow: [Delete], prune: true, allowEmpty: true, maximumDeletes: 5, protectedResources: [Secret/*]}
status:
  observedGeneration: 1
  revisions: [{commit: a, tree: b, signer: c, problem: d,
    syncOptions: {force: [{group: a, kind: B, namespace: c, name: d}], replace: [{group: a, kind: B, namespace: c, name: d}]}}]
  mirrored: [{group: apps, kind: Deployment, namespace: team-a}]
  plan: {verdict: Blocked, commit: c0ffee, at: "2030-01-02T03:04:05Z", actions: [{action: Delete, object: {kind: Job, name: a}}]}
  leftOver: [{kind: Job, name: a}]
  history: [{verdict: Allowed, commit: c0ffee, startedAt: "2030-01-02T03:04:05Z", outcome: Succeeded}]
  conditions:
    - {type: Ready, status: "False", reason: NotEnforced, message: "", lastTransitionTime: "2030-01-02T03:04:05Z"}
`,
	"CommitRequest": `
spec:
  gitTargetRef: {namespace: team-a, name: fleet}
  message: "Prepare the sale"
  window: {attach: Next, attachTimeout: 5s, idleTimeout: 2s, maxDuration: 30s}
  whenNothingToCommit: CommitEmpty
  catchUp: AfterPush
  keep: [{group: apps, kind: StatefulSet, namespace: team-a, name: db}]
  force: {object: {group: apps, kind: Deployment, namespace: team-a, name: web}, fields: ["env[DB_PASSWORD]"]}
  undo: {object: {group: apps, kind: Deployment, namespace: team-a, name: web}, commit: decade0, dryRun: true, edit: w-1, publicKey: a2V5}
  debug: {namespace: team-a, duration: 1h0m0s, end: true}
  dismiss: {group: apps, kind: Deployment, namespace: team-a, name: web}
status:
  debugging: {user: alice, namespace: team-a, since: "2030-01-02T03:04:05.000006Z", until: "2030-01-02T04:04:05.000000Z", ended: true,
    objects: [{group: apps, kind: Deployment, namespace: team-a, name: shell, lacksFile: true, created: true, undoEdit: e1}]}
  temporary: [{id: e1, object: {group: apps, kind: StatefulSet, namespace: team-a, name: db}, action: ScaleToZero, author: alice,
    at: "2030-01-02T03:04:05Z", replicasBefore: 2, endedAt: "2030-01-02T03:04:06Z"}]
  undo: {edit: w-1, commit: decade0, author: bob, sealed: b2xk,
    objects: [{object: {kind: ConfigMap, name: app}, action: Update, fields: [{path: [{key: data}, {name: app}], remove: true}],
      helmRelease: {namespace: team-a, name: app}}]}
  observedGeneration: 1
  author: alice
  impersonator: admin
  gitTargetUID: u1
  commit: c0ffee
  branch: main
  pullRequestURL: https://git.example.org/7
  conditions:
    - {type: Ready, status: "True", reason: Committed, message: "", lastTransitionTime: "2030-01-02T03:04:05Z"}
`,
	"FluxTrigger": `
spec:
  kubeProviderRef: {name: default}
  kustomizationRef: {namespace: flux-system, name: app}
  quietPeriod: 30s
  pushDelay: 1s
  firstPush: Immediate
  historyLimit: 5
  onPush: RunIfTouched
  hold: Local
  onSuspend: Pause
  pause: {by: alice, reason: a migration, until: "2030-01-02T03:04:05Z"}
  onDelete: Resume
  selfManaged: Refuse
  onEdit: RunIfNeeded
  onTakeBack: Remove
  deadline: 2m0s
  pendingEdits: KeepFields
` + triggerStatus,
	"ArgoCDTrigger": `
spec:
  kubeProviderRef: {name: default}
  applicationRef: {namespace: argocd, name: app}
  parentRef: {namespace: argocd, name: root}
  quietPeriod: 30s
  pushDelay: 1s
  firstPush: Immediate
  historyLimit: 5
  automatedSync: TurnOff
  hold: Local
  pause: {rollback: true, by: alice, reason: a migration, until: "2030-01-02T03:04:05Z"}
  selfManaged: Refuse
  onEdit: RunIfNeeded
  onTakeBack: Remove
  deadline: 2m0s
  pendingEdits: KeepFields
` + triggerStatus,
}

// editedObject are the fields of an EditedObject, which other types embed.
const editedObject = `kind: ConfigMap, name: app, version: v1, uid: u1, helmRelease: {namespace: team-a, name: app},
    fields: [{path: [{key: data}], remove: true}], digests: [{path: [{key: data}], key: k1, values: [d1]}],
    staying: [{id: e1, author: alice, commit: c0ffee, until: "2030-01-02T03:04:05Z", fields: [{path: [{key: data}], live: d1, replaced: [d2], follows: true}],
      images: [{path: [{key: image}], live: d3}]}]`

// triggerStatus is the status of both kinds of trigger.
const triggerStatus = `status:
  observedGeneration: 1
  conditions:
    - {type: Ready, status: "False", reason: ApplyFailed, message: "", lastTransitionTime: "2030-01-02T03:04:05Z"}
    - {type: Held, status: "True", reason: Suspended, message: "", lastTransitionTime: "2030-01-02T03:04:05Z"}
  due: Drift
  deadline: {reason: ForeignCommit, since: "2030-01-02T03:04:05Z", requestID: deadline-1, cause: gitmirror is down,
    obstacle: {reason: FetchFailed, message: the token has expired, reviewBranch: holdfast/a}}
  pause: paused
  overruledBy: Pin
  ignoredByAnnotation: [{kind: Deployment}]
  noticedAt: "2030-01-02T03:04:05Z"
  gate: {source: web, version: v, fenced: true, policy: {safety: {mode: Report}},
    earlier: {safety: {protectedResources: [Job/*]}, signedBy: keys, inGit: true, replacedAt: "2030-01-02T03:04:05Z"},
    plan: {verdict: Blocked, commit: c0ffee, at: "2030-01-02T03:04:05Z", actions: [{action: Delete, object: {kind: Job, name: a}}]}}
  clearanceRequest: {id: hand-back, since: "2030-01-02T03:04:05Z"}
  clearance: {id: hand-back, editsDeployed: true, token: t4, reason: WaitingForReview, spare: &spare [{kind: ConfigMap, name: limits}], keep: *spare,
    handOver: &handed [{` + editedObject + `, managers: [kubectl], delete: true, upgrade: true, restarted: true, edits: w-1}]}
  keep: {id: k1, objects: &edited [{` + editedObject + `}]}
  kept: {id: k1, objects: *edited, claimed: true, probed: [r1], failed: *spare, message: the injector does not answer}
  obstacle: {reason: FetchFailed, message: the token has expired, reviewBranch: holdfast/a}
  request: {objects: &objects [{kind: ConfigMap, name: settings}], spare: *spare, keep: *spare, handOver: *handed, noRun: true, spareChanged: true, selfContained: true,
    id: r1, reason: Publish, commit: c0ffeec0ffeec0ffeec0ffeec0ffeec0ffeec0ff, revision: "main@sha1:c0ffeec0ffeec0ffeec0ffeec0ffeec0ffeec0ff", requestedAt: "2030-01-02T03:04:05Z"}
  source: {gitRepository: {namespace: flux-system, name: app}, url: "https://git.example.org/app", branch: main, commitStatusAlert: flux-system/checks, paths: [apps], valueFiles: [prod/values.yaml], ignored: [{kind: Deployment}], otherConsumers: *objects, handsOver: true, hasChildren: true,
    claims: {respected: false, obstacle: the ignore rule is missing, scaled: [{kind: Deployment, name: web}]}}
  operation: &operation
    requestID: r1
    objects: *objects
    sparing: {marks: Set, objects: [{kind: ConfigMap, name: limits, version: v1}]}
    keep: *spare
    handOver: {state: Given, objects: *handed, releases: [{namespace: team-a, name: app, digest: c0ffee}]}
    charts: [{name: shop, version: 1.0.0}]
    retry: {after: 5s}
    plan: {verdict: Allowed}
    origin: Request
    by: field manager flux (Update)
    sourceRef: flux-system/app
    freezeToken: t3
    selfContained: true
    specDigest: "sha256:c0ffee"
    controller: kustomize-controller-0_1
    abandoned: OperationUnfollowed
    phase: Failed
    reason: Publish
    commit: c0ffee
    token: t1
    suspendToken: t2
    applierUID: k1
    before: {readyTransition: "2030-01-02T03:04:05Z", readyReason: Progressing, historyDigest: d1, historyStatus: s1, historyTotal: 7}
    appliedRevision: main@sha1:c0ffee
    requestedAt: "2030-01-02T03:04:05Z"
    startedAt: "2030-01-02T03:04:05Z"
    finishedAt: "2030-01-02T03:04:05Z"
    message: NotReady
  lastHandledRequest: {id: r1, outcome: Failed, token: t1, message: NotReady}
  lastHandledReconcile: {id: reconcile-1, outcome: Current, message: ""}
  lastHandledManual: {id: manual-1, outcome: Current, message: ""}
  atRest: {applierUID: k1, firstInputsDigest: c0ffee, readyReason: Progressing, historyTotal: 7}
  parent: {commit: c0ffee, sync: s1, valuesDigest: c0ffee}
  releasingSince: "2030-01-02T03:04:05Z"
  behindSince: "2030-01-02T03:04:05Z"
  hold: {type: Local, cause: a gate, syncOff: Pause, automated: {prune: true, selfHeal: true, allowEmpty: true},
    webhook: {applierUID: k1, phase: Holding, since: "2030-01-02T03:04:05Z"}}
  holder: flux-system/holdfast-holder-0
  history: [*operation]
`

// read returns an object of kind with the fields that text, YAML, says.
func read(t *testing.T, kind, name, text string) *unstructured.Unstructured {
	t.Helper()
	o := &unstructured.Unstructured{}
	if err := yaml.NewYAMLToJSONDecoder(strings.NewReader(text)).Decode(&o.Object); err != nil {
		t.Fatal(err)
	}
	o.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind))
	o.SetName(name)
	if kind != "KubeProvider" {
		o.SetNamespace("team-a")
	}
	return o
}

// create puts a full object of kind into the cluster, with its status, and returns it as it is there.
func create(t *testing.T, kind, name string) *unstructured.Unstructured {
	t.Helper()
	said := read(t, kind, name, full[kind])
	o := said.DeepCopy()
	if err := admin.Create(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { // the test's context is over by now
		ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
		defer cancel()
		if err := admin.Delete(ctx, o); err != nil {
			t.Error(err)
		}
	})
	o.Object["status"] = said.Object["status"]
	if err := admin.Status().Update(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	return o
}

// place sets what is at path below v, such as spec.rules[].resources[], where [] is the first element; nil takes it out.
func place(v any, path string, value any) {
	step, rest, deeper := strings.Cut(path, ".")
	key, listed := strings.CutSuffix(step, "[]")
	m := v.(map[string]any)
	switch {
	case listed && deeper:
		place(m[key].([]any)[0], rest, value)
	case listed:
		m[key] = []any{value}
	case deeper:
		place(m[key], rest, value)
	case value == nil:
		delete(m, key)
	default:
		m[key] = value
	}
}
