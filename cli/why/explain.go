package why

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/binding"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/remedy"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/status"
	"github.com/holdfast-gitops/holdfast/internal/status/editstate"
)

// Question names an object.
type Question struct {
	Object   v1alpha1.ObjectReference
	Resource string // the plural name of its kind

	// Live is nil if the object does not exist, or was not read.
	Live *unstructured.Unstructured

	// HelmRelease is the one that has installed Live. It is nil if there is none, or if the caller may not read it.
	HelmRelease *unstructured.Unstructured

	// Partial is set if the caller may read only the WatchRules in the object's namespace.
	Partial bool

	// FromConnected is set if the caller's context is for a connected cluster, and the command has found the hub by itself.
	FromConnected bool
	Context       string // the value of --context
}

// Mirror is a GitTarget with the objects that belong to it.
type Mirror struct {
	Target  *v1alpha1.GitTarget
	Rules   []v1alpha1.WatchRule // those that cover the object's namespace
	Trigger v1alpha1.Trigger     // nil if there is none, or if the caller may not read it
	Events  []corev1.Event       // about GitTargets of its namespace
}

// Explain answers a question from the GitTargets whose WatchRules cover the object's namespace. If some of them know the
// object, it leaves the others out. Otherwise it gives each reason once.
func Explain(q Question, mirrors []Mirror) Answer {
	if q.Object.IsSecret() {
		return q.explainSecret(mirrors)
	}
	var all []Finding
	for _, m := range mirrors {
		rules := slices.DeleteFunc(slices.Clone(m.Rules), func(rule v1alpha1.WatchRule) bool {
			return !binding.NamesResource(rule.Spec.Rules, q.Object.Group, q.Resource)
		})
		if len(rules) == 0 {
			continue
		}
		f := q.reportedBy(m)
		if refused := refusedRule(rules); refused != nil {
			f.State, f.Reason = editstate.NotMirrored, refused
		} else if f.State == "" {
			f.State, f.Reason = q.judgeLive(m, f)
		}
		q.addWatched(m.Target, &f)
		f.Notes = append(f.Notes, q.leftOutWrites(m, f.hasEdit())...)
		f.Undo = q.undoCommand(m, f)
		q.addOverrides(m, &f)
		if f.known() || !slices.ContainsFunc(all, func(o Finding) bool { return o.code() == f.code() }) {
			all = append(all, f)
		}
	}
	if len(all) > 0 {
		return Answer{q.Object, q.withMove(preferKnown(all), mirrors)}
	}
	state, reason := q.unwatched(mirrors)
	return Answer{q.Object, []Finding{{State: state, Reason: reason}}}
}

// With adds the findings of other GitTargets that know the object. If there is one, it drops the findings that do not know the object.
func (a Answer) With(other Answer) Answer {
	all := slices.Clone(a.Findings)
	for _, f := range other.Findings {
		if f.known() && !slices.ContainsFunc(all, func(k Finding) bool { return k.known() && k.GitTarget == f.GitTarget }) {
			all = append(all, f)
		}
	}
	return Answer{a.Object, preferKnown(all)}
}

// FromStatus answers a question from the statuses of GitTargets alone. The object may be in another cluster. If some of them know the
// object, it leaves the others out.
func FromStatus(q Question, mirrors ...Mirror) Answer {
	var all []Finding
	for _, m := range mirrors {
		f := q.reportedBy(m)
		switch {
		case q.Object.IsSecret() && !q.isInSecretsOf(m):
			f.State, f.Reason = editstate.NotMirrored, Code(capture.SecretNotMirrored).because("spec.secrets of the GitTarget does not have its namespace")
		case f.State != "":
		case q.unreadableFor(m) != nil:
			f.State, f.Reason = editstate.NotMirrored, q.unreadableFor(m)
		case f.known():
			f.State = editstate.Mirrored
		default:
			f.State, f.Reason = editstate.Unknown, NotReported.because("the status of the GitTarget does not name it")
		}
		q.addWatched(m.Target, &f)
		f.Undo = q.undoCommand(m, f)
		q.addOverrides(m, &f)
		all = append(all, f)
	}
	return Answer{q.Object, preferKnown(all)}
}

// preferKnown drops the findings that do not know the object, if another one knows it.
func preferKnown(all []Finding) []Finding {
	if !slices.ContainsFunc(all, Finding.known) {
		return all
	}
	return slices.DeleteFunc(all, func(f Finding) bool { return !f.known() })
}

// known reports whether the GitTarget's status names the object.
func (f Finding) known() bool {
	return f.File != "" || len(f.History) > 0 || len(f.Watched) > 0 || f.Since != nil
}

func (f Finding) code() Code {
	if f.Reason == nil {
		return ""
	}
	return f.Reason.Code
}

// unwatched returns the state of an object that no known WatchRule names.
func (q Question) unwatched(mirrors []Mirror) (editstate.State, *Reason) {
	resource := schema.GroupResource{Group: q.Object.Group, Resource: q.Resource}
	switch {
	case q.Live == nil:
		return editstate.Unknown, NotFound.because("the cluster does not have it")
	case q.unreadableFor(mirrors...) != nil:
		return editstate.NotMirrored, q.unreadableFor(mirrors...)
	case q.Partial && !slices.ContainsFunc(mirrors, func(m Mirror) bool { return capture.NamesApplier(q.Live, m.applier()) }):
		return editstate.Unknown, NotVisible.because(fmt.Sprintf("no WatchRule that you may read names %s, and one in another namespace may", resource))
	case len(mirrors) > 0:
		rule := mirrors[0].Rules[0]
		for _, other := range mirrors[0].Rules {
			if binding.SourceNamespace(&other) == q.Object.Namespace { // it fits better than a rule for all namespaces
				rule = other
			}
		}
		reason := KindNotWatched.because(fmt.Sprintf("no WatchRule names %s; WatchRule %s/%s mirrors other resources", resource, rule.Namespace, rule.Name))
		reason.Remedy = q.howToMirrorKind()
		return editstate.NotMirrored, reason
	case q.Object.Namespace == "":
		reason := NamespaceNotWatched.because(`it has no namespace, and no GitTarget has a WatchRule with sourceNamespace "*"`)
		reason.Remedy = q.howToMirrorKind()
		return editstate.NotMirrored, reason
	}
	return editstate.NotMirrored, NamespaceNotWatched.because("no GitTarget has a WatchRule for the namespace " + q.Object.Namespace)
}

func (q Question) scope() remedy.Scope {
	return remedy.Scope{Namespace: q.Object.Namespace, Group: q.Object.Group, Resource: q.Resource}
}

// unreadableFor returns the missing right with its grant, if one of the GitTargets leaves the object's kind out for that cause; or nil.
func (q Question) unreadableFor(mirrors ...Mirror) *Reason {
	for _, m := range mirrors {
		if missing := remedy.UncoveredOf(m.Target).Unreadable; missing.Has(q.scope()) {
			p := missing.Reader.CannotRead([]remedy.Scope{q.scope()})
			return &Reason{
				Code: KindNotWatched, Message: "Git gets no edit of it, because " + p.Message,
				Remedy: fmt.Sprintf("make this change in Git. The kind is mirrored after %s: %s", p.Remedy, strings.Join(p.Lines, "")),
			}
		}
	}
	return nil
}

// howToMirrorKind returns the remedy for an object whose kind no WatchRule names.
func (q Question) howToMirrorKind() string {
	return remedies[KindNotWatched] + ". Under a HoldPolicy, this adds the kind: holdfast adopt --all " + remedy.FlagsToMirror(q.scope())
}

// refusedRule returns why gitmirror refuses all of these rules, or nil if it does not.
func refusedRule(rules []v1alpha1.WatchRule) (reason *Reason) {
	for _, rule := range rules {
		ready := status.Get(rule.Status.Conditions, v1alpha1.ConditionReady)
		if ready == nil || ready.Status != metav1.ConditionFalse {
			return nil
		}
		reason = WatchRuleNotReady.because(fmt.Sprintf("WatchRule %s/%s: %s (%s)", rule.Namespace, rule.Name, ready.Message, ready.Reason))
	}
	return reason
}

// reportedBy returns what the status of a GitTarget says about the object. The state is empty if it names no obstacle.
func (q Question) reportedBy(m Mirror) Finding {
	t := m.Target
	f := Finding{
		GitTarget: t.Namespace + "/" + t.Name, Branch: t.Spec.Branch, File: q.fileIn(t.Status.ObjectFiles()),
		Cluster: binding.MirroredCluster(t).OtherName(), Edits: q.editsIn(m), Events: q.eventsIn(m),
	}
	f.History = q.historyOf(f.Edits, t.Status.Changes)
	if f.File != "" && !render.Within(t.Spec.Path, f.File) {
		f.Overlay = t.Spec.Path
	}
	q.addRelease(m, &f)
	if f.File == "" && t.Spec.Helm.WritesValues() {
		f.File = q.valuesFiles(m, f)
	}
	f.noteTrouble()
	q.addTrigger(m.Trigger, &f)
	request := q.requestIn(t, f.Edits)
	showClosed(f.History, request)
	f.Notes = append(f.Notes, q.reviewNotes(m, request, f.Edits)...)
	if ref := t.Spec.ApplyTriggerRef; ref != nil {
		f.Trigger = ref.Name
	}
	f.showState(q.editsOf(t).Object(q.Object, q.knownOf(m, f, request)))
	q.addWaitNotes(m, request, &f)
	f.dropEndedRefusals()
	f.Events = f.Events[:min(len(f.Events), maxEvents)]
	return f
}

// knownOf returns what the commits and the missed edits say about the object. request is the one with its edits, or nil.
func (q Question) knownOf(m Mirror, f Finding, request *v1alpha1.PullRequest) editstate.Known {
	known := editstate.Known{Trigger: m.Trigger}
	if authors, since := q.inReview(request, f.Edits); since != nil {
		known.InReview = editstate.In(m.Target).InReview(q.Object, request)
		known.InReview.Author, known.InReview.Since = strings.Join(authors, ", "), since
	}
	if missed := m.Target.Status.MissedEditOf(q.Object); missed != nil {
		account := capture.AccountOf(missed.Author)
		known.Missed = editstate.Missed(*missed, account, HowToAddEditor(m.Target, m.applier(), account))
	}
	if lost := lostEdit(f.History); lost != nil {
		known.Lost = editstate.Lost(v1alpha1.CommittedEdit{State: lost.State, Author: lost.Author, Commit: lost.Commit, At: lost.At, Review: lost.Review})
	}
	if len(f.History) > 0 {
		known.ChangedAt = &f.History[0].At
	}
	return known
}

// showState adds the result of editstate.Seen.Object to a finding.
func (f *Finding) showState(decisive editstate.Cause, notes []editstate.Cause) {
	if decisive.State != "" {
		f.State, f.Reason, f.Author, f.Since = decisive.State, reasonFor(decisive), decisive.Author, decisive.Since
	}
	if decisive.Refusal != nil {
		f.showRefusal(*decisive.Refusal)
	}
	for _, note := range notes {
		f.Notes = append(f.Notes, *reasonFor(note))
	}
}

// addWaitNotes says what delays the present or the next edit of the object, and drops the Events about earlier delays.
func (q Question) addWaitNotes(m Mirror, request *v1alpha1.PullRequest, f *Finding) {
	waiting, blocked := m.Target.Status.Waiting, editstate.In(m.Target).Fault(v1alpha1.ConditionPushed)
	i := slices.IndexFunc(waiting, func(w v1alpha1.WaitingEdit) bool { return w.Object == q.Object })
	f.Events = slices.DeleteFunc(f.Events, func(e Event) bool {
		over := i < 0 || blocked == "" || e.At.Before(&waiting[i].Since)
		return e.Reason == v1alpha1.ReasonPushFailed && over
	})
	if i < 0 {
		if blocked != "" && f.State != editstate.Refused && f.State != editstate.NotMirrored {
			f.Notes = append(f.Notes, *PushBlocked.because(blocked))
		}
		return
	}
	if blocked == "" && request != nil && request.Message != "" {
		f.Notes = append(f.Notes, *PullRequestOpen.because(status.InReview(*request)))
	}
	hasDocument := f.File != "" || len(f.History) > 0 // an apply leaves a new object alone
	if note := appliedOver(m.Trigger, waiting[i]); note != nil && f.State == editstate.Waiting && hasDocument && f.HelmRelease == "" {
		f.Notes = append(f.Notes, *note)
	}
}
