package run_test

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply/run"
	"github.com/holdfast-gitops/holdfast/gitmirror/branch/history"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/git/store"
	"github.com/holdfast-gitops/holdfast/internal/git/store/storetest"
	"github.com/holdfast-gitops/holdfast/internal/kustomize"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

const (
	settingsFile = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: %s, namespace: shop}\ndata: {%s}\n"
	releaseFile  = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: chart, namespace: shop}\n" +
		"spec: {%svaluesFrom: [{kind: ConfigMap, name: common}], values: {%s}}\n"
)

// world is a real repository and a real ledger, with a holder that does what it is asked.
type world struct {
	*testing.T
	server  *storetest.Server
	git     history.Reader
	ledger  *ledger.Ledger
	status  v1alpha1.TriggerStatus
	proof   run.Proof
	now     time.Time
	tip     string
	argoCD  bool
	asked   bool
	reviews reviews

	releaseSpec string // further fields for the next commit of the HelmRelease
}

func newWorld(t *testing.T) *world {
	t.Helper()
	w := &world{T: t, server: storetest.New(t), now: time.Now()}
	repo, err := store.Open(t.TempDir(), w.server.URL, store.Options{
		Timeout: time.Minute,
		Credentials: func(context.Context) (store.Credentials, error) {
			return store.Credentials{Username: storetest.Username, Password: storetest.Password}, nil
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	w.git = history.Reader{Repository: repo, Renderer: render.New(100, kustomize.Build), Cache: history.NewCache(), Folder: "apps"}.OfFolder()
	w.commit(map[string]string{"apps/web.yaml": fmt.Sprintf(settingsFile, "web", "a: x"), "apps/chart.yaml": fmt.Sprintf(releaseFile, "", "a: x")})
	w.status.AtRest = &v1alpha1.Rest{Commit: w.tip}
	w.status.Source = &v1alpha1.TriggerSource{Spares: true}
	w.open(v1alpha1.EditTrail{})
	return w
}

func (w *world) open(trail v1alpha1.EditTrail) {
	w.ledger, w.proof = ledger.Open(v1alpha1.GitTargetStatus{EditTrail: trail}), run.Proof{}
	w.ledger.Follow(true, w.now)
}

func (w *world) commit(files map[string]string) {
	w.server.Push("main", "bob", "change", files)
	w.fetch()
}

func (w *world) fetch() {
	var err error
	if w.tip, err = w.git.Repository.Fetch(w.Context(), "main"); err != nil {
		w.Fatal(err)
	}
}

// write commits the keys of an object. The object chart is a HelmRelease, which makes a ConfigMap of that name.
func (w *world) write(name, keys string) {
	text := fmt.Sprintf(settingsFile, name, keys)
	if name == "chart" {
		text = fmt.Sprintf(releaseFile, w.releaseSpec, keys)
	}
	w.commit(map[string]string{"apps/" + name + ".yaml": text})
}

// edit adds a key to a live object.
func (w *world) edit(name, key string) ledger.Outcome { return w.editTo(name, key, "x") }

func (w *world) editTo(name, key string, value any) ledger.Outcome {
	id := object.Identity{Version: "v1", Kind: "ConfigMap", Namespace: "shop", Name: name}
	o := ledger.Outcome{At: w.now, Result: ledger.Pushed, Commit: v1alpha1.CommittedEdit{Object: id.Reference(), Action: v1alpha1.EditUpdate, Live: true}}
	o.Edit = ledger.Edit{ID: ledger.ID(w.now.String()), Intent: writeback.Intent{Object: id, Changes: []object.Change{{Path: object.Through("data", key), Value: value}}}}
	switch name {
	case "chart":
		release := v1alpha1.NamespacedReference{Namespace: "shop", Name: name}
		changes := []object.Change{{Path: object.Through("spec", "values", key), Value: value}}
		o.Edit.Intent.Values = &writeback.Values{Release: release, Document: target.HelmRelease(release), Changes: changes}
		o.Commit.Helm = &v1alpha1.HelmEdit{Release: release, Document: target.HelmRelease(release).Reference(), Values: []string{key}}
	case "common": // it has values of chart
		release := v1alpha1.NamespacedReference{Namespace: "shop", Name: "chart"}
		o.Edit.Intent.Values = &writeback.Values{Release: release, Document: id, Changes: o.Edit.Intent.Changes}
		o.Commit.Helm = &v1alpha1.HelmEdit{Release: release, Document: id.Reference()}
		id.Name = "made"
		o.Edit.Intent.Object, o.Commit.Object = id, id.Reference()
	case "new":
		o.Edit.Intent.Made, o.Commit.Action = true, v1alpha1.EditCreate
	}
	w.ledger.Accept(o.Edit, w.now)
	for _, r := range w.ledger.Of(id) {
		r.UID = types.UID(name)
	}
	return o
}

// play performs one step of a row, such as "edit web".
func (w *world) play(step string) {
	w.now = w.now.Add(time.Minute)
	verb, rest, _ := strings.Cut(step, " ")
	name, keys, _ := strings.Cut(rest, " ")
	switch verb {
	case "edit", "effect":
		o := w.edit(name, "b")
		w.write(name, "a: x, b: x")
		o.Commit.Commit, o.Commit.Live = w.tip, verb == "edit"
		w.ledger.NoteOutcome(o)
	case "hook", "autoscaler": // the value of an edit of the chart also changes such an object
		o := w.edit("chart", "b")
		w.write("chart", "a: x, b: x")
		o.Commit.Commit, o.Commit.Live = w.tip, verb == "hook"
		o.Commit.Helm.SideEffects = []v1alpha1.AffectedObject{{Hook: verb == "hook"}}
		w.ledger.NoteOutcome(o)
	case "shared": // the value of an edit of the chart also gives the same edit of a worker
		o := w.edit("chart", "b")
		worker := ledger.Outcome{Edit: o.Edit, Result: ledger.AlreadyInGit, At: w.now}
		worker.Edit.ID, worker.Edit.Intent.Object.Name = "worker", "worker"
		worker.Edit.Intent.Values = &writeback.Values{Release: o.Commit.Helm.Release, Document: o.Edit.Intent.Values.Document}
		o.Commit.Helm.SideEffects = []v1alpha1.AffectedObject{{ObjectReference: worker.Edit.Intent.Object.Reference()}}
		w.write("chart", "a: x, b: x")
		o.Commit.Commit, o.Commit.Live = w.tip, false
		w.ledger.NoteOutcome(o)
		w.ledger.NoteOutcome(worker)
	case "refused":
		w.ledger.NoteOutcome(ledger.Outcome{Edit: w.edit(name, "r").Edit, Result: ledger.Refused, At: w.now})
	case "temporary": // of the key that an edit adds
		edit := w.edit(name, "b").Edit
		w.ledger.Forget(edit, v1alpha1.EditWaiting)
		w.ledger.NoteTemporary(edit, v1alpha1.TemporarySuspend, w.now).UID = types.UID(name)
	case "stuck":
		w.edit(name, "b")
	case "stuck-map": // it adds b with the key request
		w.editTo(name, "b", map[string]any{"request": "x"})
	case "undo", "quick-undo":
		w.undo(name, verb == "quick-undo")
	case "push":
		w.write(name, keys)
	case "corrects": // the release corrects drift from the start
		w.releaseSpec = "driftDetection: {mode: enabled}, "
		w.write("chart", rest)
		w.run("")
	case "follows": // each commit gives the chart a new version
		w.releaseSpec = "chart: {spec: {reconcileStrategy: Revision}}, "
		w.write("chart", rest)
		w.run("")
	case "bump": // of the chart, with these values
		w.releaseSpec += "chart: {spec: {version: v2}}, "
		w.write("chart", rest)
	case "unknown-kind":
		w.status.Kept = &v1alpha1.Kept{Failed: []v1alpha1.ObjectReference{{Kind: "ConfigMap", Namespace: "shop", Name: name}}}
	case "remove":
		w.commit(map[string]string{"apps/" + name + ".yaml": "# gone\n"})
	case "elsewhere":
		w.commit(map[string]string{"README": w.now.String()})
	case "force":
		w.server.Git("update-ref", "refs/heads/main", "main~")
		w.fetch()
	case "unkept":
		w.status.Kept = &v1alpha1.Kept{Failed: w.withoutRequest().ReliedOn()}
	case "restart":
		w.open(v1alpha1.EditTrail{Committed: w.ledger.Listed(), Undeployed: run.Listed(w.ledger.Undeployed(nil))})
	case "ask":
		w.asked = true
	case "apply":
		w.status.ClearanceRequest = &v1alpha1.ClearanceRequest{}
	case "adopt-after":
		w.status.AtRest.Commit, w.status.AtRest.ReadyReason = w.tip, name
	case "start":
		w.status.Operation = &v1alpha1.Operation{Commit: w.tip, Phase: v1alpha1.OperationRunning}
	case "deadline":
		w.runAtDeadline(name == "unnoticed")
	case "run":
		w.run(name)
	default:
		w.playReview(verb, name, keys)
	}
	w.follow()
	w.plan()
}

func (w *world) undo(name string, restored bool) {
	edit := w.ledger.Committed()[0]
	id := object.Referred(edit.Object)
	w.ledger.Of(id)[0].Restored = restored
	w.write(name, "a: x")
	undo := v1alpha1.CommittedEdit{Object: edit.Object, Commit: w.tip, Undoes: edit.Commit, Live: true}
	if edit.Helm != nil {
		undo.Helm = &v1alpha1.HelmEdit{Release: edit.Helm.Release, Document: edit.Helm.Document}
	}
	w.ledger.NoteOutcome(ledger.Outcome{Edit: ledger.Edit{Intent: writeback.Intent{Object: id}}, Result: ledger.Pushed, At: w.now, Commit: undo})
}

// run applies the tip. failure is the reason of Flux, or "".
func (w *world) run(failure string) {
	ask := w.request(w.plan(), v1alpha1.ApplyForeignCommit)
	op := &v1alpha1.Operation{Token: w.now.String(), Commit: w.tip, Phase: v1alpha1.OperationSucceeded, RequestedAt: metav1.NewTime(w.now)}
	op.HandOver = &v1alpha1.HandOver{Objects: ask.HandOver, State: v1alpha1.HandOverDone}
	w.status.Operation, w.status.AtRest.ReadyReason = op, failure
	if failure == "BuildFailed" || failure == "ReconciliationFailed" {
		op.HandOver.State = v1alpha1.HandOverGiven
	}
	w.ledger.NoteRun(run.Last(&w.status), func(ledger.Undeployed) bool { return true }, w.now)
	if failure != "" {
		op.Phase, op.Result, op.Retry = v1alpha1.OperationFailed, v1alpha1.ReasonNotReady, &v1alpha1.Retry{}
		return
	}
	w.status.AtRest.Commit = w.tip
	sought, _ := w.ledger.Unapplied()
	w.ledger.NoteApply(w.tip, sought, sought, w.now, ask.Spare...)
}

// runAtDeadline applies the tip as the holder does without gitmirror, so with no hand-over.
func (w *world) runAtDeadline(isUnnoticed bool) {
	op := &v1alpha1.Operation{Token: w.now.String(), Commit: w.tip, Phase: v1alpha1.OperationSucceeded, RequestedAt: metav1.NewTime(w.now)}
	op.Origin, op.Keep = v1alpha1.OriginDeadline, []v1alpha1.ObjectReference{{Kind: "ConfigMap", Namespace: "shop", Name: "chart"}}
	w.status.Operation, w.status.AtRest.Commit = op, w.tip
	if !isUnnoticed {
		sought, _ := w.ledger.Unapplied()
		w.ledger.NoteApply(w.tip, sought, sought, w.now)
	}
}

func (w *world) seen() run.Seen {
	return run.Seen{
		HandsOver: true,
		ArgoCD:    w.argoCD, UserWaits: w.asked,
		Status: &w.status, Git: w.git, Proven: w.proof, Commits: run.Range{To: w.tip, Listed: w.ledger.Listed()},
		Edits: append(w.ledger.Undeployed(ledger.Copies(w.ledger.In(v1alpha1.EditRefused))), w.ledger.UnpushedAtRisk(w.tip)...),
	}
}

func (w *world) plan() run.Plan {
	p := run.Decide(w.seen())
	w.proof = p.Proof
	return p
}

// allLive is a cluster that has each object.
type allLive struct{}

func (allLive) HandOver(objects []v1alpha1.HandedObject) []v1alpha1.HandedObject { return objects }

func (allLive) Releases(names []v1alpha1.ObjectReference) (releases []v1alpha1.EditedObject) {
	for _, o := range names {
		releases = append(releases, v1alpha1.EditedObject{InventoryObject: v1alpha1.InventoryObject{ObjectReference: o}, UID: "release"})
	}
	return releases
}

// clearance lets holdfast apply go on. It returns nil before the step "apply".
func (w *world) clearance() *v1alpha1.Clearance {
	if w.status.ClearanceRequest == nil {
		return nil
	}
	return &v1alpha1.Clearance{}
}

// orders returns the orders for a new run of the tip.
func (w *world) orders(p run.Plan, reason v1alpha1.ApplyReason) run.Orders {
	return p.Orders(&v1alpha1.ApplyRequest{ID: "next", Commit: w.tip, Reason: reason}, w.clearance(), allLive{})
}

func (w *world) request(p run.Plan, reason v1alpha1.ApplyReason) *v1alpha1.ApplyRequest {
	return w.orders(p, reason).Request
}

// withoutRequest returns the orders while gitmirror asks for no new run.
func (w *world) withoutRequest() run.Orders { return w.plan().Orders(nil, w.clearance(), allLive{}) }

// handedByHand returns the hand-over for holdfast apply.
func handedByHand(p run.Plan) []v1alpha1.HandedObject {
	return p.Orders(nil, &v1alpha1.Clearance{}, allLive{}).Clearance.HandOver
}

func named(verb string, objects ...v1alpha1.ObjectReference) (words []string) {
	for _, o := range objects {
		words = append(words, verb+" "+o.Name)
	}
	return words
}

// answers words the plan for the tip. It takes the kept fields from the reconcile that follows the request.
func (w *world) answers() string {
	p, ask, words := w.plan(), &v1alpha1.ApplyRequest{}, []string{"live"}
	if p.LiveSince == "" {
		orders := w.orders(p, v1alpha1.ApplyPublish)
		ask, words = orders.Request, []string{"run"}
		w.status.Request, w.status.Keep = ask, orders.Keep
	}
	name := func(verb string, objects ...v1alpha1.ObjectReference) {
		words = append(words, named(verb, objects...)...)
	}
	nameFields := func(verb string, o v1alpha1.EditedObject) {
		for _, field := range o.Fields {
			words = append(words, verb+" "+o.Name+"."+object.PathOf(field)[1:].String())
		}
	}
	name("only for", ask.Objects...)
	name("spare", ask.Spare...)
	for _, o := range ask.HandOver {
		nameFields("hand", o.EditedObject)
		if o.Delete {
			name("delete", o.ObjectReference)
		}
		if o.Upgrade {
			name("upgrade", o.ObjectReference)
		}
	}
	keeping := w.withoutRequest()
	for _, o := range cmp.Or(keeping.Keep, &v1alpha1.Keep{}).Objects {
		nameFields("keep", o)
	}
	name("safe", p.Safe(keeping)...)
	return strings.Join(words, "; ")
}
