package why

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

const (
	web     = `{kind: ConfigMap, namespace: shop, name: web}`
	inGit   = `fileCount: 1, files: [{object: ` + web + `, file: apps/web.yaml}]`
	another = `fileCount: 1, files: [{object: {kind: ConfigMap, namespace: shop, name: db}, file: apps/db.yaml}]`
	waits   = `waitingCount: 1, waiting: [{object: ` + web + `, author: alice, since: "2030-01-02T03:04:05Z"}]`
	refused = `refusedCount: 1, refused: [{object: ConfigMap shop/web, code: Variable, author: bob, at: "2030-01-02T03:04:05Z"}]`
	removed = `changes: [{object: ` + web + `, action: Delete, at: "2030-01-02T03:04:05Z"}]`
	byFlux  = `labels: {kustomize.toolkit.fluxcd.io/name: web, kustomize.toolkit.fluxcd.io/namespace: flux-system}`
	deleted = "deleted"

	existing = `existing: {objects: [{kind: ConfigMap, namespace: shop, name: web, fields: [{path: [{key: data}]}]}]}`
)

func decode[T any](t *testing.T, text string) (value T) {
	t.Helper()
	if err := yaml.UnmarshalStrict([]byte(text), &value); err != nil {
		t.Fatal(err)
	}
	return value
}

// question is about the ConfigMap shop/web with this metadata.
func question(t *testing.T, metadata string) Question {
	q := Question{Object: decode[v1alpha1.ObjectReference](t, web), Resource: "configmaps"}
	if metadata != deleted {
		q.Live = new(decode[unstructured.Unstructured](t, `{apiVersion: v1, kind: ConfigMap, metadata: {namespace: shop, name: web, `+metadata+`}}`))
	}
	return q
}

// mirror is the GitTarget shop/fleet with this status, a rule for ConfigMaps, and a trigger for the Kustomization web.
func mirror(t *testing.T, status string) Mirror {
	if !strings.Contains(status, "conditions:") {
		status = `conditions: [{type: Ready, status: "True"}], ` + status
	}
	return Mirror{
		Target:  new(decode[v1alpha1.GitTarget](t, `{metadata: {namespace: shop, name: fleet, uid: u1}, status: {`+status+`}}`)),
		Rules:   decode[[]v1alpha1.WatchRule](t, `[{spec: {rules: [{apiGroups: [""], resources: [configmaps]}]}}]`),
		Trigger: new(decode[v1alpha1.FluxTrigger](t, `spec: {kustomizationRef: {namespace: flux-system, name: web}}`)),
	}
}

// brief returns the state, the code and the codes of the notes of each finding.
func brief(a Answer) string {
	var words []string
	for _, f := range a.Findings {
		words = append(words, string(f.State), string(f.code()))
		for _, note := range f.Notes {
			words = append(words, "note:"+string(note.Code))
		}
	}
	return strings.Join(strings.Fields(strings.Join(words, " ")), " ")
}

func failing(condition, reason string) string {
	return `conditions: [{type: ` + condition + `, status: "False", reason: ` + reason + `}], `
}

func writtenBy(manager string) string {
	return `managedFields: [{manager: ` + manager + `, operation: Update, fieldsType: FieldsV1, fieldsV1: {"f:data": {"f:a": {}}}}]`
}

func TestExplainNamesTheStateAndTheReason(t *testing.T) {
	const temporary = `temporary: [{object: {kind: ConfigMap, namespace: shop, name: web}, action: Delete, at: "2030-01-02T03:04:05Z"`
	const missed = `missed: [{object: ` + web + `, at: "2030-01-02T03:04:05Z", cause: `
	const pushedLater = `changes: [{object: ` + web + `, action: Update, at: "2030-01-02T03:05:00Z"}]`
	for _, row := range []struct{ says, metadata, status, want string }{
		{"an object with a file is mirrored", byFlux, inGit, "Mirrored"},
		{"so is a new one whose commit is newer than the list of files", "", `committed: [{object: ` + web + `, action: Create}]`, "Mirrored"},
		{"so is a deleted one", deleted, `committed: [{object: ` + web + `, action: Delete}]`, "Mirrored"},
		{"a generated object has another hash", byFlux, `files: [{object: {kind: ConfigMap, namespace: shop, name: web-4h2mbtbbt6}, file: k}]`, "Mirrored"},
		{"an edit waits for its commit", "", failing("Pushed", "Progressing") + waits, "Waiting Collecting"},
		{"or for Git", "", failing("Pushed", "PushFailed") + waits, "Waiting PushBlocked"},
		{"a refusal has its own code", byFlux, refused, "Refused Variable"},
		{"it hides no later edit", byFlux, refused + "," + waits, "Refused Variable note:Collecting"},
		{"a temporary edit has its state", byFlux, temporary + "}]", "Temporary Temporary"},
		{"Git lacks an ended one too", byFlux, temporary + `, endedAt: "2030-01-02T03:04:06Z"}],` + inGit, "Reset Temporary"},
		{"after a later push it is a note", byFlux, temporary + `, endedAt: "2030-01-02T03:04:06Z"}],` + inGit + "," + pushedLater, "Mirrored note:Temporary"},
		{"an apply has reset a refused edit", byFlux, missed + "Reset, code: Variable}]," + inGit, "Reset Variable"},
		{"a push of other fields does not hide that", byFlux, missed + "Reset, code: Variable}]," + pushedLater, "Reset Variable"},
		{"the last writer is no editor", byFlux, missed + `NotAnEditor, author: "system:serviceaccount:ai:agent"}],` + inGit, "NotMirrored NotAnEditor"},
		{"the last writer may be no editor", byFlux, missed + "EditorUnproven}]," + inGit, "NotMirrored EditorUnproven"},
		{"a failing fetch is named before any edit", byFlux, failing("Pushed", "FetchFailed") + inGit, "Mirrored note:PushBlocked"},
		{"a refusal that the status does not name may be its own", byFlux, "refusedCount: 1, " + inGit, "Unknown ListCut"},
		{"so may a fresh edit that it does not name", byFlux, "moreWaiting: 1, " + inGit, "Unknown NotReported"},
		{"Git lacks a change from before the hold", byFlux, existing + "," + inGit, "NotMirrored BeforeTheHold"},
		{"a later edit does not hide that", byFlux, existing + "," + waits, "Waiting Collecting note:BeforeTheHold"},
		{"gitmirror may not watch", byFlux, failing("StreamsRunning", "Forbidden") + inGit, "NotMirrored GitTargetNotReady"},
		{"gitmirror has never run", "", "conditions: []", "NotMirrored GitTargetNotReady"},
		{"it had a secret", "", "withheld: [ConfigMap shop/web]", "NotMirrored Withheld"},
		{"a controller owns it", "ownerReferences: [{kind: Shop, name: a, controller: true}]", "", "NotMirrored Derived"},
		{"it waits for a finalizer", `deletionTimestamp: "2030-01-02T03:04:05Z"`, inGit, "NotMirrored BeingDeleted"},
		{"Helm has made it", "annotations: {meta.helm.sh/release-name: web}", "", "NotMirrored Chart"},
		{"an operator has made it", writtenBy("trust-manager"), "", "NotMirrored WrittenByOperator"},
		{"an operator has written a part of it", writtenBy("keda"), inGit + ", leftOut: [{serviceAccount: keda/keda-operator, fieldManagers: [keda]}]", "Mirrored note:WrittenByOperator"},
		{"Flux has placed it from another folder", byFlux, another, "NotMirrored NoDocument"},
		{"unless no file is listed yet", byFlux, "", "Unknown NotReported"},
		{"an object of the app needs no entry in a list of files that is cut", byFlux, "fileCount: 501", "Mirrored"},
		{"another object does", writtenBy("kubectl-create"), "fileCount: 501", "Unknown ListCut"},
		{"a user has just made it", writtenBy("kubectl-create"), "", "Unknown NotReported"},
		{"a push has reverted its creation before an apply", `creationTimestamp: "2030-01-02T03:04:00Z"`, removed, "NotMirrored NoDocument"},
		{"a user has just made it again", `creationTimestamp: "2030-01-02T03:04:09Z"`, removed, "Unknown NotReported"},
		{"its name is misspelled", deleted, "", "Unknown NotFound"},
	} {
		if got := brief(Explain(question(t, row.metadata), []Mirror{mirror(t, row.status)})); got != row.want {
			t.Errorf("%s: got %s, want %s", row.says, got, row.want)
		}
	}
}

func TestExplainReadsTheRulesAndTheSpecs(t *testing.T) {
	editors := &v1alpha1.Editors{}
	withTrigger := func(m *Mirror) { m.Target.Spec.ApplyTriggerRef = &v1alpha1.ApplyTriggerReference{Name: "web"} }
	for _, row := range []struct {
		says, metadata, status string
		change                 func(m *Mirror)
		want                   string
	}{
		{"the rule names the resource in another group", "", "", func(m *Mirror) { m.Rules[0].Spec.Rules[0].APIGroups[0] = "apps" }, "NotMirrored KindNotWatched"},
		{"the rule is refused", "", inGit, func(m *Mirror) {
			m.Rules[0].Status = decode[v1alpha1.WatchRuleStatus](t, "{"+failing("Ready", "ResourceNotFound")+"}")
		}, "NotMirrored WatchRuleNotReady"},
		{"another applier has placed it in a foreign namespace", strings.Replace(byFlux, "name: web", "name: db", 1), "", func(m *Mirror) { m.Target.Namespace = "fleet" }, "NotMirrored AppliedElsewhere"},
		{"its author may be no editor", writtenBy("script"), "", func(m *Mirror) { m.Target.Spec.Editors = editors }, "NotMirrored EditorUnproven"},
		{"Git lacks it under a trigger", writtenBy("kubectl-create"), "fileCount: 1, files: [{file: a}]", withTrigger, "NotMirrored Stray"},
		{"also if its tool is unknown", writtenBy("script"), "commit: c1", func(m *Mirror) { withTrigger(m); m.Target.Spec.Editors = editors }, "NotMirrored Stray"},
		{"gitmirror has not read the folder", writtenBy("kubectl-create"), "", withTrigger, "Unknown NotReported"},
		{"a writer is no editor", writtenBy("bot"), inGit + ", leftOut: [{serviceAccount: ci/bot, fieldManagers: [bot]}]", func(m *Mirror) { m.Target.Spec.Editors = editors }, "Mirrored note:NotAnEditor"},
		{"Argo CD ignores a field", "", inGit, func(m *Mirror) {
			m.Trigger.Reported().Source = &v1alpha1.TriggerSource{Ignored: []v1alpha1.IgnoredFields{{Kind: "*"}}}
		}, "Mirrored note:IgnoredField"},
	} {
		m := mirror(t, row.status)
		row.change(&m)
		if got := brief(Explain(question(t, row.metadata), []Mirror{m})); got != row.want {
			t.Errorf("%s: got %s, want %s", row.says, got, row.want)
		}
	}
}

func TestTheAnswerNamesTheOverlayIfTheFileIsInABase(t *testing.T) {
	for file, want := range map[string]string{"apps/base/web.yaml": "apps/production", "apps/production/web.yaml": ""} {
		m := mirror(t, `files: [{object: `+web+`, file: `+file+`}]`)
		m.Target.Spec.Path = "apps/production"
		if got := Explain(question(t, byFlux), []Mirror{m}).Findings[0].Overlay; got != want {
			t.Errorf("%s: got the overlay %q, want %q", file, got, want)
		}
	}
}

func TestOfSeveralGitTargetsThoseAnswerThatKnowTheObject(t *testing.T) {
	for want, mirrors := range map[string][]Mirror{
		"NotMirrored NamespaceNotWatched": nil,
		"NotMirrored NoDocument":          {mirror(t, another), mirror(t, another)},
		"Mirrored Waiting Collecting":     {mirror(t, ""), mirror(t, inGit), mirror(t, waits)},
	} {
		if got := brief(Explain(question(t, byFlux), mirrors)); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestWithoutARuleTheAnswerSaysOnlyWhatTheCallerCanKnow(t *testing.T) {
	partial := question(t, byFlux)
	partial.Partial = true
	for want, q := range map[string]Question{"Unknown NotFound": question(t, deleted), "Unknown NotVisible": partial} {
		if got := brief(Explain(q, nil)); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestTheRemedyForAnUnwatchedObjectSendsItsEditToGit(t *testing.T) {
	role, priorityClass := question(t, byFlux), question(t, byFlux)
	role.Resource = "roles"
	role.Object.Group = "rbac.authorization.k8s.io"
	priorityClass.Object.Namespace = ""
	clusterRole := role
	clusterRole.Object.Namespace = ""
	for _, row := range []struct {
		says     string
		question Question
		mirrors  []Mirror
		flag     string
	}{
		{"its namespace is not mirrored", question(t, byFlux), nil, "holdfast adopt --all"},
		{"its kind is not mirrored", role, []Mirror{mirror(t, "")}, "--include roles.rbac.authorization.k8s.io"},
		{"it has no namespace", priorityClass, nil, "--cluster-scoped"},
		{"it is a ClusterRole", clusterRole, nil, "--cluster-scoped --rbac"},
	} {
		got := Explain(row.question, row.mirrors).Findings[0].Reason.Remedy
		if !strings.HasPrefix(got, "make this change in Git") || !strings.Contains(got, row.flag) {
			t.Errorf("%s: got %q, want the advice to use Git, and %s", row.says, got, row.flag)
		}
	}
}

func TestAnAnswerWaitsOnlyForAnEditThatWasMadeJustNow(t *testing.T) {
	now := time.Now().Truncate(time.Second)
	for _, row := range []struct {
		says, subresource string
		age, want         time.Duration
	}{
		{"an edit is a second old", "", time.Second, 2 * time.Second},
		{"it is a minute old", "", time.Minute, 0},
		{"a controller has written the status", "status", 0, 0},
		{"the caller's clock is late", "", -time.Hour, 3 * time.Second},
	} {
		q := question(t, "")
		q.Live.SetManagedFields([]metav1.ManagedFieldsEntry{{Subresource: row.subresource, Time: new(metav1.NewTime(now.Add(-row.age)))}})
		if got := q.Patience(now); got != row.want {
			t.Errorf("%s: waits %s, want %s", row.says, got, row.want)
		}
	}
}

func TestAnAnswerWaitsForAnEditThatHasNoTime(t *testing.T) {
	scaled := question(t, "")
	scaled.Live.SetManagedFields([]metav1.ManagedFieldsEntry{{Manager: "kubectl", Subresource: "scale"}})
	for says, q := range map[string]Question{"a scale": scaled, "a deletion": question(t, deleted)} {
		if got := q.Patience(time.Now()); got != 3*time.Second {
			t.Errorf("%s: waits %s, want 3s", says, got)
		}
	}
}

func TestAnEditHasTheFirstOperationThatAppliedIt(t *testing.T) {
	m := mirror(t, `committed: [{object: `+web+`, commit: c3}, {object: {kind: Job, name: web}, commit: c2}, {object: `+web+`, commit: c1, appliedWith: c2}]`)
	m.Trigger.Reported().History = decode[[]v1alpha1.Operation](t, `[{token: again, phase: Succeeded, appliedRevision: "main@sha1:c2"},
{token: first, phase: Succeeded, appliedRevision: "main@sha1:c2"}, {token: before, phase: Succeeded, appliedRevision: "main@sha1:c0"}]`)
	edits := FromStatus(question(t, deleted), m).Findings[0].Edits
	if len(edits) != 2 || edits[0].Operation != nil || edits[1].Operation == nil || edits[1].Operation.Token != "first" {
		t.Errorf("%+v", edits)
	}
}

func TestOnlyEventsAboutTheObjectAndItsGitTargetAreShown(t *testing.T) {
	m := mirror(t, inGit)
	m.Events = decode[[]corev1.Event](t, `[{message: own, involvedObject: {uid: u1}, related: {apiVersion: v1, kind: ConfigMap, namespace: shop, name: web}},
{involvedObject: {uid: u2}, related: {apiVersion: v1, kind: ConfigMap, namespace: shop, name: web}},
{involvedObject: {uid: u1}, related: {apiVersion: v1, kind: ConfigMap, namespace: shop, name: db}}, {involvedObject: {uid: u1}}]`)
	if events := FromStatus(question(t, deleted), m).Findings[0].Events; len(events) != 1 || events[0].Message != "own" {
		t.Errorf("%+v", events)
	}
}

func TestAKindOfAnotherClusterIsFoundInTheStatus(t *testing.T) {
	m := mirror(t, `refused: [{object: example.org/Policy shop/web, code: NoPlace}], files: [{object: {group: example.org, kind: Zone, name: web}, file: z}]`)
	for typed, want := range map[string]string{
		"policies.example.org": "Refused NoPlace", "policy": "Refused NoPlace", "zone": "Mirrored", "policy.other.org": "Unknown NotReported",
	} {
		q := Question{Object: Find(m.Target.Status, schema.ParseGroupResource(typed), "shop", "web")}
		if got := brief(FromStatus(q, m)); got != want {
			t.Errorf("%s: got %s, want %s", typed, got, want)
		}
	}
}

func TestEachCodeHasARemedyAndARowInTheDocumentation(t *testing.T) {
	read := func(file string) string {
		text, err := os.ReadFile(filepath.Join("..", "..", file))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	sources := read("cli/why/code.go") + read("internal/writeback/refusal.go") + read("internal/render/problem.go") + read("internal/capture/skip.go")
	noCause := map[Code]bool{"Unchanged": true, "OnlyCause": true, "PlacedByApplier": true, "WrittenByApplier": true} // there was no edit
	page, count := read("docs/troubleshoot/missing-edits.md"), 0
	for _, found := range regexp.MustCompile(`(?:Code|Skip) += (?:"|editstate\.)(\w+)`).FindAllStringSubmatch(sources, -1) {
		if code := Code(found[1]); !noCause[code] {
			if count++; remedies[code] == "" || !regexp.MustCompile(`(?m)^\| (\w+, )*`+found[1]+`[ ,]`).MatchString(page) {
				t.Errorf("%s lacks a remedy, or a row in docs/troubleshoot/missing-edits.md", code)
			}
		}
	}
	if count != len(remedies) {
		t.Errorf("%d codes, %d remedies", count, len(remedies))
	}
}

func TestOfSeveralStatusesOnlyThoseAnswerThatKnowTheObject(t *testing.T) {
	knowing, other := mirror(t, `files: [{object: {group: example.org, kind: Zone, name: web}, file: z}]`), mirror(t, `files: []`)
	q := Question{Object: Find(knowing.Target.Status, schema.ParseGroupResource("zone"), "shop", "web")}
	if got := FromStatus(q, other, knowing).Findings; len(got) != 1 || got[0].File != "z" {
		t.Errorf("got %+v", got)
	}
}

func TestASharedGitTargetAnswersBesideThoseOfTheTeam(t *testing.T) {
	own, ownUnaware := Finding{GitTarget: "shop/own", File: "a.yaml"}, Finding{GitTarget: "shop/own"}
	shared, sharedUnaware := Finding{GitTarget: "flux-system/x", File: "a.yaml"}, Finding{GitTarget: "flux-system/x"}
	for _, row := range []struct {
		rule        string
		own, shared Finding
		want        string
	}{
		{"only the shared one knows the object", ownUnaware, shared, "flux-system/x"},
		{"both know it", own, shared, "shop/own flux-system/x"},
		{"neither knows it", ownUnaware, sharedUnaware, "shop/own"},
		{"a GitTarget answers once", own, own, "shop/own"},
	} {
		var got []string
		for _, f := range (Answer{Findings: []Finding{row.own}}).With(Answer{Findings: []Finding{row.shared}}).Findings {
			got = append(got, f.GitTarget)
		}
		if strings.Join(got, " ") != row.want {
			t.Errorf("%s: got %v, want %s", row.rule, got, row.want)
		}
	}
}

func TestAnAbsentGitmirrorIsANote(t *testing.T) {
	for _, status := range []string{inGit, waits, refused, ""} {
		q, m := question(t, byFlux), mirror(t, status)
		*m.Trigger.Reported() = decode[v1alpha1.TriggerStatus](t, "{"+failing("Ready", "GitmirrorAbsent")+"}")
		for _, answer := range []Answer{Explain(q, []Mirror{m}), FromStatus(q, m)} {
			if got := brief(answer); !strings.Contains(got, "note:GitmirrorAbsent") || strings.HasPrefix(got, "Mirrored") {
				t.Errorf("%s: got %s", status, got)
			}
		}
	}
}

func TestWhyDoesNotOfferToDeleteARestoredObject(t *testing.T) {
	const restored = `temporary: [{object: ` + web + `, action: Delete, at: "2030-01-02T03:04:05Z", endedAt: "2030-01-02T03:04:06Z"}], `
	reason := Explain(question(t, byFlux), []Mirror{mirror(t, restored+inGit)}).Findings[0].Reason
	if strings.Contains(reason.Remedy, "--keep") {
		t.Error(reason.Remedy)
	}
}

func TestAGrantForGitmirrorIsNotCalledTheWorkOfAController(t *testing.T) {
	q := question(t, writtenBy("holdfast-grant"))
	q.Live.SetAPIVersion("rbac.authorization.k8s.io/v1")
	q.Live.SetKind("Role")
	if _, reason := q.judgeLive(mirror(t, ""), Finding{}); !strings.Contains(reason.Message, "lets gitmirror read") {
		t.Error(reason.Message)
	}
}

func TestAPersonsKubectlIsNotTakenForThatOfAPipeline(t *testing.T) {
	const pipeline = `leftOut: [{serviceAccount: ci/deployer, fieldManagers: [kubectl-create]}], ` + inGit
	for status, notes := range map[string]int{pipeline: 1, pipeline + ", " + refused: 0} {
		q, m := question(t, `managedFields: [{manager: kubectl-create}]`), mirror(t, status)
		m.Target.Spec.Editors = &v1alpha1.Editors{}
		if got := q.leftOutWrites(m, q.reportedBy(m).hasEdit()); len(got) != notes {
			t.Errorf("with the status %s, the notes are %+v", status, got)
		}
	}
}

func TestAKindThatGitmirrorMayNotReadIsNotMirroredForEachCaller(t *testing.T) {
	admin := question(t, byFlux)
	admin.Object.Group, admin.Resource = "example.org", "queues"
	editor := admin
	editor.Partial = true
	m := mirror(t, `files: [{object: {group: example.org, kind: ConfigMap, namespace: shop, name: web}, file: values.yaml}]`)
	m.Target.Annotations = map[string]string{
		v1alpha1.UncoveredAnnotation: `{"unreadable":{"reader":{"grantor":1},"scopes":[{"namespace":"shop","group":"example.org","resource":"queues"}]}}`,
	}
	for caller, answer := range map[string]Answer{
		"an administrator": Explain(admin, []Mirror{m}), "an editor": Explain(editor, []Mirror{m}), "a user of --target": FromStatus(editor, m),
	} {
		if got := brief(answer); got != "NotMirrored KindNotWatched" {
			t.Fatalf("%s gets %s", caller, got)
		}
		reason := answer.Findings[0].Reason
		namesRight := strings.Contains(reason.Message, "may not read queues.example.org")
		if !namesRight || !strings.HasSuffix(reason.Remedy, "holdfast install --keep-version") || strings.Contains(reason.Remedy, "--include") {
			t.Errorf("%s gets %+v", caller, reason)
		}
	}
}

func TestAnOldRefusalIsShownBehindManyNewerOnes(t *testing.T) {
	m := mirror(t, inGit+`, refusedCount: 106, refused: [`+strings.Repeat(`{object: ConfigMap shop/other}, `, 105)+
		`{object: ConfigMap shop/web, code: NoPlace, staysUntil: "2030-01-02T03:04:05Z"}]`)
	if got := headingOf(Explain(question(t, byFlux), []Mirror{m}).Findings[0]); !strings.HasPrefix(got, "Refused, and stays live until 2030-01-02") {
		t.Error(got)
	}
}

func TestTheEventOfARefusalIsShownOnlyWhileThatIsTheNewestEdit(t *testing.T) {
	const reset = `missed: [{object: ` + web + `, cause: Reset}]`
	for status, want := range map[string]int{refused: 1, reset: 1, inGit: 0, waits: 0} {
		m := mirror(t, status)
		m.Events = decode[[]corev1.Event](t, `[{reason: EditRefused, involvedObject: {uid: u1}, related: {kind: ConfigMap, namespace: shop, name: web}}]`)
		if got := Explain(question(t, byFlux), []Mirror{m}).Findings[0].Events; len(got) != want {
			t.Errorf("%s: got %+v", status, got)
		}
	}
}

func TestCommandsNameTheGitTargetOnlyIfTheCallerHasHadToNameIt(t *testing.T) {
	m := mirror(t, refused)
	m.Target.Spec.KubeProviderRef.Name, m.Target.Spec.AllowedCommitRequests = "production", &v1alpha1.AccessFrom{}
	for isFound, want := range map[bool]string{true: "--context prod", false: "--from shop --target shop/fleet"} {
		q := question(t, byFlux)
		q.FromConnected, q.Context = isFound, "prod"
		if got := FromStatus(q, m).Findings[0].Undo; got != "holdfast undo configmap/web -n shop "+want {
			t.Errorf("got %q, want it to end in %q", got, want)
		}
	}
}
