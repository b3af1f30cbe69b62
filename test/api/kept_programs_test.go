package api

import (
	"context"
	"encoding/json"
	"strconv"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/metadata"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/apply/run"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/pullrequest"
	"github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/injector/webhook"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/helm/search"
	"github.com/holdfast-gitops/holdfast/internal/keep"
	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/object/managed"
	"github.com/holdfast-gitops/holdfast/sidecar/fields/handover/transfer"
	"github.com/holdfast-gitops/holdfast/test/cluster"
)

// This file stands in for the shells of gitmirror, the holder and the injector. Their cores make each decision. No pull request notices a
// push, as for a Helm value in a shared file. So only the digests can let a field in review yield.

const keptReviewBranch = "holdfast/1"

var keptKey = keep.NewKey([]byte("key"), keep.OwnCluster)

// keptInjector has the record of each held object, and the applier's last write of it, by its name.
type keptInjector struct {
	records, writes sync.Map
	overruled       sync.Map // has the objects that a user is rolling back
	api             metadata.Interface
}

func newKeptInjector() *keptInjector {
	config := world.RESTConfig(cluster.Admin)
	config.QPS = -1
	return &keptInjector{api: metadata.NewForConfigOrDie(config)}
}

func (i *keptInjector) review(r admission.Request) admission.Response {
	var options struct{ FieldManager string }
	var stored, written unstructured.Unstructured
	if json.Unmarshal(r.Options.Raw, &options) != nil || options.FieldManager != keptApplier || len(r.OldObject.Raw) == 0 {
		return admission.Allowed("")
	}
	i.writes.Store(r.Name, r.Object.Raw)
	value, _ := i.records.Load(r.Name)
	record, isHeld := value.(v1alpha1.EditedObject)
	if !isHeld {
		return admission.Allowed("")
	}
	if stored.UnmarshalJSON(r.OldObject.Raw) != nil || written.UnmarshalJSON(r.Object.Raw) != nil {
		return admission.Denied("the request is not an update of an object")
	}
	write := keep.Write{Stored: stored.Object, Written: written.Object, Manager: keptApplier, At: time.Now()}
	result := write.Keep(record, keptKey)
	if _, isOverruled := i.overruled.Load(r.Name); isOverruled {
		result = write.Overrule(record, keptKey, webhook.DryRunOf(context.Background(), i.api, r, &stored))
	}
	kept, err := json.Marshal(result)
	if err != nil {
		return admission.Denied(err.Error())
	}
	return admission.PatchResponseFromRaw(r.Object.Raw, kept)
}

// lastWrite returns an object as the API server has last passed it to the webhook.
func (i *keptInjector) lastWrite(name string) map[string]any {
	var written unstructured.Unstructured
	value, _ := i.writes.Load(name)
	text, _ := value.([]byte)
	_ = written.UnmarshalJSON(text) // an empty object fails each comparison
	return written.Object
}

// keptPrograms is what the programs know of one history.
type keptPrograms struct {
	injector *keptInjector
	ledger   *ledger.Ledger
	now      time.Time
	commits  keptCommits
	applied  int  // the commit of the last run
	hasRun   bool // a run has ended since the last call of follow
}

func newKeptPrograms(injector *keptInjector) keptPrograms {
	p := keptPrograms{injector: injector, ledger: ledger.Open(v1alpha1.GitTargetStatus{}), now: time.Now()}
	p.ledger.Follow(true, p.now)
	p.ledger.SetStayTerms(ledger.StayTerms{Duration: time.Hour, Key: keptKey})
	return p
}

// tick returns a time that is later than each wait of the ledger for a watch.
func (p *keptPrograms) tick() time.Time {
	p.now = p.now.Add(3 * time.Second)
	return p.now
}

func (h *keptHistory) live(object.Identity) *unstructured.Unstructured { return h.held }

// noteChange gives the ledger a change of the held object, as a watch does. The writer's last write seems older than it is, because
// managed fields have whole seconds.
func (h *keptHistory) noteChange(old *unstructured.Unstructured, writer string) (capture.Candidate, capture.Skip) {
	old = old.DeepCopy()
	for _, entry := range managed.Of(old.Object) {
		if entry.Manager == writer {
			entry.Raw["time"] = time.Now().Add(-time.Minute).UTC().Format(time.RFC3339)
		}
	}
	candidate, skip := capture.Consider(capture.Seen{Old: old, New: h.held})
	if skip == "" {
		candidate.Seen = h.tick()
		h.ledger.FollowLiveFields(candidate)
		h.ledger.NoteChange(ledger.NewID(h.held.GetResourceVersion()), candidate, true)
	}
	return candidate, skip
}

func (h *keptHistory) captureApply(old *unstructured.Unstructured) {
	if candidate, skip := h.noteChange(old, keptApplier); skip == "" && !candidate.Deployed() {
		h.t.Fatal("an apply counts as an edit")
	}
}

// captureEdit refuses the newest edit, or proposes it.
func (h *keptHistory) captureEdit(old *unstructured.Unstructured) {
	candidate, skip := h.noteChange(old, keptEditor)
	if skip != "" {
		h.t.Fatalf("the edit is skipped: %s", skip)
	}
	captured, _ := capture.Decide(candidate, nil)
	edit := ledger.Edit{ID: ledger.NewID(h.held.GetResourceVersion()), Seen: h.now, Intent: captured.Intent}
	edit.Intent.Create = false // Git has the object
	h.ledger.Accept(edit, h.now)
	outcome := ledger.Outcome{Edit: edit, At: h.now}
	if h.refuses {
		outcome.Result = ledger.Refused
		outcome.Refusal = ledger.Refusal{Kind: ledger.Unwritable, LacksOnlyPlace: true, BranchTip: h.commits.tip()}
	} else {
		outcome.Result = ledger.Pushed
		outcome.Commit = v1alpha1.CommittedEdit{Commit: string(edit.ID), Object: edit.Intent.Object.Reference(), Action: v1alpha1.EditUpdate}
		outcome.Commit.Review = &v1alpha1.EditReview{Branch: keptReviewBranch, State: v1alpha1.ReviewOpen}
	}
	h.ledger.NoteOutcome(outcome)
	h.ledger.NotePullRequests(&pullrequest.State{Tip: h.commits.tip(), Next: keptReviewBranch}, true, h.now)
	h.follow()
}

// follow compares the edits with the commits and with the held object, as gitmirror/mirror does.
func (h *keptHistory) follow() {
	for _, q := range h.ledger.QueryDigests("") {
		q.Answer(q.Objects[0], h.held, h.commits[h.applied:], h.schema())
		h.ledger.NoteDigests(q)
	}
	h.ledger.FollowDigests(h.live, h.now)
	for _, refused := range ledger.Copies(h.ledger.In(v1alpha1.EditRefused)) {
		if h.hasRun {
			h.ledger.NoteDeployedFields(refused, h.held, h.agreement(h.commits[h.applied]), h.now)
		}
		for _, q := range refused.StayQueries() {
			if q.NeedsDeployed {
				h.ledger.NoteManifestAtEdit(q, h.commits[h.applied])
			}
			var since []ledger.Agrees
			for _, manifest := range h.commits[indexOfCommit(q.ComparedTo)+1:] {
				since = append(since, h.agreement(manifest))
			}
			h.ledger.NoteCommits(q, h.commits.tip(), since, h.held, h.now)
		}
	}
	h.hasRun = false
	h.ledger.FollowStays(h.live, false, h.tick())
	h.ledger.FollowStays(h.live, false, h.tick())
	for _, news := range h.ledger.DrainStayNews() {
		h.t.Logf("the stay of %s has the news %d", keep.NamesOf(news.Edit), news.Cause)
	}
}

func (h *keptHistory) agreement(manifest map[string]any) ledger.Agrees {
	return func(field object.Path) bool {
		return search.Agree(h.schema().WithDefaults(manifest), h.held.Object, []object.Change{{Path: field}})
	}
}

// schema returns the defaults of testdata/kept.yaml for a Router, and nil for a built-in kind.
func (h *keptHistory) schema() *object.Schema {
	if h.held.GetKind() != "Router" {
		return nil
	}
	with := func(key string, field *object.Schema) *object.Schema {
		return &object.Schema{Properties: map[string]*object.Schema{key: field}}
	}
	return with("spec", with("routes", &object.Schema{Items: with("weight", &object.Schema{Default: int64(1)})}))
}

// endEdits lets the time of each stay run out, and closes the pull request.
func (h *keptHistory) endEdits() {
	h.now = h.now.Add(time.Hour)
	closed := pullrequest.Ended{PullRequest: v1alpha1.PullRequest{Branch: keptReviewBranch, State: v1alpha1.ReviewClosed}}
	h.ledger.NotePullRequests(&pullrequest.State{Tip: h.commits.tip(), Ended: []pullrequest.Ended{closed}}, false, h.now)
}

// orders returns what gitmirror asks of a run of the tip.
func (h *keptHistory) orders() run.Orders {
	edits := h.ledger.Undeployed(h.ledger.LiveRefusals(h.live, false, true))
	status := &v1alpha1.TriggerStatus{AtRest: &v1alpha1.Rest{Commit: strconv.Itoa(h.applied)}}
	plan := run.Decide(run.Seen{HandsOver: true, Status: status, Git: h.commits, Commits: run.Range{To: h.commits.tip()}, Edits: edits})
	var orders run.Orders // as they come back from a status
	text, err := json.Marshal(plan.Orders(&v1alpha1.ApplyRequest{Commit: h.commits.tip()}, nil, keptCluster{}))
	if err == nil {
		err = json.Unmarshal(text, &orders)
	}
	if err != nil {
		h.t.Fatal(err)
	}
	return orders
}

// prepareRun hands over the fields that the next run must reset, and gives the injector those that it must keep.
func (h *keptHistory) prepareRun() {
	orders := h.orders()
	h.injector.records.Delete(h.held.GetName())
	for _, handed := range orders.Request.HandOver {
		next := &unstructured.Unstructured{Object: transfer.Edited{HandedObject: handed, Live: h.held.Object, Applier: keptApplier}.ForServerSide()}
		if object.SameValue(next.Object, h.held.Object) {
			continue
		}
		if err := admin.Patch(h.t.Context(), next, client.MergeFrom(h.held), client.FieldOwner(keptApplier)); err != nil {
			h.t.Fatal(err)
		}
		h.held = next
	}
	h.label(orders.Keep)
}

// label gives the injector the fields of a list, which may be nil.
func (h *keptHistory) label(list *v1alpha1.Keep) {
	h.injector.records.Delete(h.held.GetName())
	if list != nil {
		record := list.Objects[0]
		h.t.Logf("kept: %s, with %d digests; staying: %s", object.PathsOf(record.Fields).Names(), len(record.Digests), keep.NamesOf(record.Staying...))
		h.injector.records.Store(h.held.GetName(), record)
	}
}

// noteRun tells the ledger that the tip was applied.
func (h *keptHistory) noteRun() {
	h.applied, h.hasRun = len(h.commits)-1, true
	h.ledger.NoteRun(ledger.Run{Began: h.tick(), Applied: true}, func(ledger.Undeployed) bool { return false }, h.now)
}

// keptCluster implements run.Cluster.
type keptCluster struct{}

func (keptCluster) HandOver(objects []v1alpha1.HandedObject) []v1alpha1.HandedObject {
	for i := range objects {
		objects[i].Managers = []string{keptEditor}
	}
	return objects
}

func (keptCluster) Releases([]v1alpha1.ObjectReference) []v1alpha1.EditedObject { return nil }

// keptCommits are the manifests of a branch, oldest first. The name of a commit is its index. They implement run.Git, for which each
// commit is a push to another file than that of the edits.
type keptCommits []map[string]any

func indexOfCommit(name string) int {
	index, _ := strconv.Atoi(name) // tip has made it
	return index
}

func (c keptCommits) tip() string { return strconv.Itoa(len(c) - 1) }

func (c keptCommits) Manifests(commit string, ids []object.Identity) (target.Documents, error) {
	return target.Documents{ids[0]: c[indexOfCommit(commit)]}, nil
}

func (keptCommits) Includes(newer, older string) bool {
	return indexOfCommit(newer) >= indexOfCommit(older)
}
func (keptCommits) Same(a, b string) bool                      { return a == b }
func (keptCommits) AreEdits(run.Range) bool                    { return false }
func (keptCommits) KSOPSDigest(string, string) (string, error) { return "", nil }

func (keptCommits) IsSelfContained(string) bool { return false }
func (keptCommits) HasOpenRange(string) bool    { return false }

func (keptCommits) Parent(string) string { return "" }

func (keptCommits) Pushed(run.Range, object.Identity) ([]object.Change, error) { return nil, nil }
func (keptCommits) Changed(run.Comparison) ([]object.Identity, error)          { return nil, nil }
func (keptCommits) Differing(string, string) ([]object.Identity, error)        { return nil, nil }

func (keptCommits) Edited([]types.NamespacedName, string, string) ([]object.Identity, bool) {
	return nil, false
}
