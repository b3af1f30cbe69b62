package e2e

import (
	"strings"

	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/test/cluster"
)

// argoCommandLabel marks the rows that need argocd-server. The page calls the same API as the command.
const argoCommandLabel = "argocd-command"

// argoCommandSession is Bob's, if a chosen story has argoCommandLabel.
var argoCommandSession cluster.ArgoCDSession

const (
	// endlessHook keeps a sync running, because the world has no node.
	endlessHook = `{apiVersion: batch/v1, kind: Job, metadata: {name: migrate, annotations: {argocd.argoproj.io/hook: PreSync}},
  spec: {template: {spec: {restartPolicy: Never, containers: [{name: migrate, image: registry.example/migrate}]}}}}`

	stoppedDeployment = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 0, selector: {matchLabels: {app: web}},
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: "registry.example/web:1"}]}}}}`

	confirmedPrune = "{apiVersion: v1, kind: ConfigMap, metadata: {name: extra, annotations: {argocd.argoproj.io/sync-options: Prune=confirm}}}"

	upsertCommand = "app create $NAME --upsert --repo $URL --path apps/web --revision main --label habit=$NAME " +
		"--dest-server https://kubernetes.default.svc --dest-namespace $NAME --sync-policy automated --self-heal --auto-prune"
	toggleCommand = "app actions run $NAME-parent toggle-auto-sync --kind Application --resource-name $NAME"
	imagePath     = "{.spec.template.spec.containers[0].image}"
)

// argoCommandHabits are the rows for argocd app and argocd appset. Only argocd app logs has none, because it reads pods.
var argoCommandHabits = []argoHabit{
	{name: "cli-wait", what: "argocd app wait ends when a push is live, and the reading commands agree", steps: argoSteps{
		gives("warn", committing("warn"), typing("app get $NAME --refresh"), func(a *argoApp) {
			typing("app wait $NAME --sync --health --operation --timeout 90")(a)
			a.Expect(a.level()).To(Equal("warn"))
		}),
		gives("warn", typing("app diff $NAME --hard-refresh"), failing("app diff $NAME --revision $FIRST"),
			printing("app history $NAME -o id", `^0\n1\n$`), printing("app list -l habit=$NAME", `Synced +Healthy +Auto-Prune +<none>`),
			printing("app get $NAME --show-operation", `Sync Policy: +Automated \(Prune\)`), printing("app manifests $NAME", "level: warn"),
			printing("app resources $NAME", "settings"), printing("app get-resource $NAME --kind ConfigMap --resource-name settings -o yaml", "level: warn")),
	}},
	{name: "cli-sync", what: "argocd app sync works with its options", steps: argoSteps{
		gives("info", typing("app sync $NAME")),
		gives("info", typing("app sync $NAME --dry-run")),
		gives("info", typing("app sync $NAME --resource :ConfigMap:settings --replace")),
		gives("info", typing("app sync -l habit=$NAME --strategy apply --force")),
		gives("info", typing("app sync $NAME --async --server-side --apply-out-of-sync-only --retry-limit 1"), typing("app wait $NAME --operation")),
		gives("warn", pushing("warn")),
	}},
	{name: "cli-manual", what: "argocd app sync deploys a manual app, also from local files", shape: argoShape{syncPolicy: manualSync, files: withExtraFile}, steps: argoSteps{
		gives("warn", pushingFile(extraFile, ""), committing("warn"), failing("app sync $NAME")),
		gives("warn", typing("app sync $NAME --prune"), lackingConfigMap("extra")),
		keeps("local", func(a *argoApp) { a.writeFile("settings.yaml", levelManifest("settings", "local")) }, typing("app sync $NAME --local .")),
	}},
	{name: "cli-back", what: "argocd app rollback needs --sync-policy none, and lasts until automated", steps: argoSteps{
		gives("bad", pushing("bad")),
		gives("bad", failing("app rollback $NAME 0")),
		keeps("info", typing("app set $NAME --sync-policy none"), typing("app rollback $NAME"), pushReadme),
		gives("bad", typing("app set $NAME --sync-policy automated")),
	}},
	{name: "cli-rev", what: "argocd app sync --revision needs --sync-policy none, and set --revision does not", steps: argoSteps{
		gives("bad", pushing("bad")),
		gives("bad", failing("app sync $NAME --revision $FIRST")),
		gives("info", typing("app set $NAME --revision $FIRST")),
		gives("bad", typing("app set $NAME --revision main")),
		keeps("info", typing("app set $NAME --sync-policy none"), typing("app sync $NAME --revision $FIRST")),
	}},
	{
		name: "cli-param", what: "argocd app set and unset deploy a parameter, and the action restart lasts",
		shape: argoShape{files: map[string]string{
			habitFolder + "/web.yaml": stoppedDeployment, habitFolder + "/kustomization.yaml": "resources: [settings.yaml, web.yaml]\n",
		}},
		steps: argoSteps{
			gives("info", typing("app set $NAME --kustomize-image registry.example/web:2"), showing("deployment/web", imagePath, "registry.example/web:2")),
			gives("info", typing("app unset $NAME --kustomize-image registry.example/web"), showing("deployment/web", imagePath, "registry.example/web:1")),
			keeps("info", typing("app actions run $NAME restart --kind Deployment")),
			gives("info", func(a *argoApp) {
				a.Expect(a.read(a.name, "deployment/web", "{.spec.template.metadata.annotations}")).To(ContainSubstring("restartedAt"))
			}),
		},
	},
	{name: "cli-path", what: "argocd app patch and edit deploy another folder", steps: argoSteps{
		gives("", typing(`app patch $NAME --type merge --patch {"spec":{"source":{"path":"apps/more"}}}`), havingConfigMap("more")),
		gives("info", typing("app edit $NAME", "EDITOR=sed -i s,apps/more,apps/web,"), lackingConfigMap("more")),
	}},
	{
		name: "cli-source", what: "argocd app add-source and remove-source deploy and prune",
		before: []argoAction{patching(`spec: {source: null, sources: [{repoURL: "$URL", path: apps/web, targetRevision: main}]}`), pressRefresh},
		steps: argoSteps{
			gives("info", typing("app add-source $NAME --repo $URL --path apps/more --revision main"), havingConfigMap("more")),
			gives("info", typing("app remove-source $NAME --source-position 2"), lackingConfigMap("more")),
		},
	},
	{name: "cli-create", what: "argocd app create --upsert keeps the hold, and delete works with and without its cascade", steps: argoSteps{
		gives("warn", typing(upsertCommand), typing(upsertCommand), ifHeld(editing("debug")), pushing("warn")),
		gives("warn", typing("app delete $NAME --yes --cascade=false"), awaiting("{.metadata.name}", "")),
		gives("error", committing("error"), typing(upsertCommand), pressRefresh, ifHeld(heldAtRest)),
		keeps("", typing("app delete $NAME --yes"), awaiting("{.metadata.name}", "")),
		gives("", fileHasLevel("error")),
	}},
	{name: "cli-stop", what: "argocd app terminate-op ends a sync until the next push", shape: argoShape{syncPolicy: "{automated: {}, retry: {limit: 0}}"}, steps: argoSteps{
		keeps("info", pushingFiles(map[string]string{habitFolder + "/job.yaml": endlessHook, habitSettings: levelManifest("settings", "bad")}),
			// Until Argo CD waits only for the Job, it writes the state of the sync, and may write over the termination.
			awaiting("{.status.operationState.message}", "waiting for completion of hook batch/Job/migrate"),
			showing("job/migrate", "{.metadata.name}", "migrate"), failing("app sync $NAME"), typing("app terminate-op $NAME")),
		gives("good", pushingFiles(map[string]string{habitFolder + "/job.yaml": "", habitSettings: levelManifest("settings", "good")})),
	}},
	{name: "cli-confirm", what: "argocd app confirm-deletion lets a sync prune", shape: argoShape{files: map[string]string{extraFile: confirmedPrune}}, steps: argoSteps{
		gives("info", pushingFile(extraFile, ""), func(a *argoApp) {
			a.Eventually(a.field).WithArguments("{.status.operationState.message}").Should(ContainSubstring("pruning confirmation"))
		}, havingConfigMap("extra"), typing("app confirm-deletion $NAME"), lackingConfigMap("extra")),
	}},
	{name: "cli-edit", what: "argocd app patch-resource and delete-resource are edits, which self-heal does not undo", shape: argoShape{files: withExtraFile}, steps: argoSteps{
		gives("warn", typing(`app patch-resource $NAME --kind ConfigMap --resource-name settings --patch {"data":{"level":"debug"}}`),
			differs("an edit", fileHasLevel("debug"), reaching("info")), ifHeld(stayingAt("debug")), pushing("warn")),
		gives("error", typing("app delete-resource $NAME --kind ConfigMap --resource-name extra"),
			differs("Delete", extraLeavesGit, havingConfigMap("extra")),
			pushingFiles(map[string]string{extraFile: "", habitSettings: levelManifest("settings", "error")})),
	}},
	{name: "cli-toggle", what: "the action toggle-auto-sync pauses a child, and resumes it", shape: argoShape{owner: ownedByParent}, steps: argoSteps{
		keeps("info", typing(toggleCommand), pushing("warn")),
		gives("warn", typing(toggleCommand)),
	}},
	{name: "cli-set", what: "argocd appset create --upsert pauses and resumes its apps, and delete removes them", shape: argoShape{owner: ownedBySet}, steps: argoSteps{
		keeps("info", upsertingSet(manualSync), awaiting("{.spec.syncPolicy.automated}", ""), pushing("warn")),
		gives("warn", upsertingSet(selfHealingSync), typing("appset generate set.yaml"), typing("appset get $NAME"), typing("appset list")),
		keeps("", typing("appset delete $NAME --yes"), awaiting("{.metadata.name}", "")),
		gives("", fileHasLevel("warn")),
	}},
}

// argocd runs that command as Bob, and returns what it has printed.
func (a *argoApp) argocd(line string, succeeds bool, env ...string) string {
	cmd := world.ArgoCDCommand(a.ctx, argoCommandSession, strings.Fields(a.expand(line))...)
	cmd.Env = append(cmd.Env, env...)
	return a.runAsTeam(cmd, succeeds)
}

// typing runs an argocd command that succeeds without Holdfast.
func typing(line string, env ...string) argoAction {
	return func(a *argoApp) { a.argocd(line, true, env...) }
}

// failing runs an argocd command that fails without Holdfast.
func failing(line string) argoAction { return func(a *argoApp) { a.argocd(line, false) } }

// printing runs an argocd command whose output must match a pattern.
func printing(line, pattern string) argoAction {
	return func(a *argoApp) { a.Expect(a.argocd(line, true)).To(MatchRegexp(pattern)) }
}

func upsertingSet(syncPolicy string) argoAction {
	return func(a *argoApp) {
		a.syncPolicy = syncPolicy
		a.writeFile("set.yaml", a.manifest())
		a.argocd("appset create --upsert set.yaml", true)
	}
}

func extraLeavesGit(a *argoApp) {
	a.Eventually(world.Git.Files).WithArguments(a.ctx, a.name, "main").ShouldNot(ContainElement(extraFile))
}
