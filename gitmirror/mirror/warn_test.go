package mirror

import (
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/gitmirror/authors/admission"
	"github.com/holdfast-gitops/holdfast/gitmirror/cluster"
	core "github.com/holdfast-gitops/holdfast/gitmirror/target"
	"github.com/holdfast-gitops/holdfast/internal/capture"
	"github.com/holdfast-gitops/holdfast/internal/capture/fact"
)

// advised is a stage whose Kustomization fills the ConfigMap filled with a variable, and also applies a Service and a Secret.
type advised struct {
	*stage
	adviser *Adviser
}

const editWaits = "Git cannot get your edit now, because the GitTarget of this app is suspended. holdfast why shows what becomes of it"

func beginAdvised(t *testing.T) advised {
	s := begin(t)
	s.server.Push("main", "bob", "more", map[string]string{
		"apps/filled.yaml":  manifestOf("filled", "${VALUE}"),
		"apps/service.yaml": strings.Replace(manifestOf("web", "1"), "ConfigMap", "Service", 1),
		"apps/secret.yaml":  strings.Replace(manifestOf("web", "1"), "ConfigMap", "Secret", 1),
		"apps/foreign.yaml": "{apiVersion: v1, kind: Service, metadata: {name: web, namespace: bank}}\n",
	})
	mapper := meta.NewDefaultRESTMapper([]schema.GroupVersion{{Version: "v1"}})
	for _, kind := range []string{"ConfigMap", "Service", "Secret"} {
		mapper.Add(schema.GroupVersionKind{Version: "v1", Kind: kind}, meta.RESTScopeNamespace)
	}
	s.cluster.Mapper = &cluster.Mapper{New: func() (meta.RESTMapper, error) { return mapper, nil }}
	a := advised{s, s.mirror.Adviser(func() {})}
	a.set(a.target())
	a.watched()
	a.look()
	return a
}

func (a advised) target() Target {
	t := a.stage.target()
	t.Applier = v1alpha1.ApplierReference{Kind: "Kustomization", NamespacedReference: v1alpha1.NamespacedReference{Namespace: "flux-system", Name: "shop"}}
	t.Reading.Applier, t.Reading.Substitution = t.Applier.String(), v1alpha1.SubstitutionAlways
	t.Editors = &v1alpha1.Editors{ExcludedUsers: []string{"robot"}}
	return t
}

// look brings all outlooks up to date.
func (a advised) look() {
	for _, l := range a.adviser.listTargets() {
		l.rests = time.Time{}
		l.refresh()
	}
}

// warning returns the warning for a user who sets the value of "KIND NAME" from 1 to another. "" deletes the object.
func (a advised) warning(user, kindAndName, value string) string {
	kind, name, _ := strings.Cut(kindAndName, " ")
	state := func(value string) *unstructured.Unstructured {
		o := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": kind, "data": map[string]any{"value": value}}}
		o.SetNamespace("shop")
		o.SetName(name)
		o.SetLabels(map[string]string{"kustomize.toolkit.fluxcd.io/namespace": "flux-system", "kustomize.toolkit.fluxcd.io/name": "shop"})
		return o
	}
	w := capture.Write{By: &fact.Fact{Username: user, Admitted: true}, Old: state("1")}
	w.Resource = schema.GroupVersionResource{Version: "v1", Resource: strings.ToLower(kind) + "s"}
	if value != "" {
		w.New = state(value)
	}
	return a.adviser.Warning(nil, w)
}

func TestAWriteThatGitWillNotGetHasAWarning(t *testing.T) {
	a := beginAdvised(t)
	for _, c := range []struct{ rule, user, object, value, want string }{
		{"a good edit", "alice", "ConfigMap web", "2", ""},
		{"a deletion that is meant for Git", "alice", "ConfigMap web", "",
			"your deletion is not temporary, so Holdfast tries to commit it, or the new object if you create it again. To take it back, run: holdfast undo configmap/web -n shop"},
		{"a variable", "alice", "ConfigMap filled", "2", "Git does not get your edit, because it touches a variable (${…}) of Flux. The next apply can undo it"},
		{"a write that changes nothing", "alice", "ConfigMap filled", "1", ""},
		{"an excluded user", "robot", "ConfigMap web", "2", "Git does not get your edit, because Holdfast is set to leave out your user"},
		{"a kind that is not mirrored", "alice", "Service web", "", "Git does not get your deletion, because the services of this app are not mirrored. The next apply can undo it"},
		{"such an object that Git does not have", "alice", "Service other", "2", ""},
		{"a Secret", "alice", "Secret web", "2", "Git does not get your edit, because Secrets are not mirrored. The next apply can undo it"},
		{"a Secret that stays the same", "alice", "Secret web", "1", ""},
	} {
		if got := a.warning(c.user, c.object, c.value); got != c.want {
			t.Errorf("%s: %q, want %q", c.rule, got, c.want)
		}
	}
	scopes := a.adviser.Unmirrored(nil)
	if len(scopes) != 3 || scopes[0].Namespace != "shop" || scopes[1].Namespace != "shop" || scopes[2].Namespace != "flux-system" {
		t.Errorf("it asks for calls about %v, want the Secrets and Services of shop, and its Kustomization", scopes)
	}
	if got := a.adviser.Unmirrored(admission.NewReceiver(admission.Bounds{})); got != nil {
		t.Errorf("it asks another cluster for calls about %v", got)
	}
}

func TestTheSettingsOfATargetWarnAtOnce(t *testing.T) {
	a := beginAdvised(t)
	target := a.target()
	target.KeepDeleted, target.Suspended = true, true
	a.set(target)
	if got := a.warning("alice", "ConfigMap web", ""); got != "Git does not get your deletion, because Holdfast leaves the manifest of this object there. The next apply can undo it" {
		t.Errorf("a deletion: %q", got)
	}
	if got := a.warning("alice", "ConfigMap web", "2"); got != editWaits {
		t.Errorf("an edit: %q", got)
	}
}

func TestAScaleIsWarnedOfBeforeTheFirstFetch(t *testing.T) {
	s := begin(t)
	s.outage()
	scaledTo := func(replicas int64) *unstructured.Unstructured {
		return &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "v1", "kind": "ConfigMap", "spec": map[string]any{"replicas": replicas},
			"metadata": map[string]any{"namespace": "shop", "name": "web", "uid": "web", "resourceVersion": "1"},
		}}
	}
	if err := s.client.Tracker().Create(configMaps.GroupVersionResource, scaledTo(1), "shop"); err != nil {
		t.Fatal(err)
	}
	a := advised{s, s.mirror.Adviser(func() {})}
	target := s.target()
	target.Suspended = true
	a.set(target)
	scale := capture.Write{By: &fact.Fact{Username: "alice", Admitted: true}, Resource: configMaps.GroupVersionResource, Scales: true}
	scale.Old, scale.New = scaledTo(1), scaledTo(2)
	a.eventually("the warning", func() bool {
		a.look()
		return a.adviser.Warning(nil, scale) == editWaits
	})
}

func TestAnOutdatedOutlookGivesNoWarning(t *testing.T) {
	a := beginAdvised(t)
	tip := a.server.Push("main", "bob", "move the variable", map[string]string{
		"apps/filled.yaml": manifestOf("filled", "1"), "apps/web.yaml": manifestOf("web", "${VALUE}"),
	})
	a.until("the push", func(st core.Report) bool { return st.Tip == tip })
	if got := a.warning("alice", "ConfigMap filled", "2"); got != "" {
		t.Errorf("after a push: %q", got)
	}
	a.look()
	if a.warning("alice", "ConfigMap web", "2") == "" {
		t.Error("the next outlook does not know the push")
	}
	target := a.target()
	target.Reading.Substitution = ""
	a.set(target)
	if got := a.warning("alice", "ConfigMap web", "2"); got != "" {
		t.Errorf("after the Kustomization has lost its variables: %q", got)
	}
}

func TestThereIsNoWarningIfAnotherTargetCommitsTheEdit(t *testing.T) {
	a := beginAdvised(t)
	suspended := a.target()
	suspended.Name.Name, suspended.Suspended = "copy", true
	a.set(suspended)
	a.look()
	if got := a.warning("alice", "ConfigMap web", "2"); got != "" {
		t.Error(got)
	}
}

func TestAScaleOfAKindThatIsNotMirroredHasAWarning(t *testing.T) {
	a := beginAdvised(t)
	for _, row := range []struct {
		rule, resource, name string
		replicas             int64
		want                 string
	}{
		{"Git has the object", "services", "web", 3, "Git does not get your edit, because the services of this app are not mirrored. The next apply can undo it"},
		{"the scale changes nothing", "services", "web", 1, ""},
		{"Git lacks the object", "services", "other", 3, ""},
		{"Git has that name only for other kinds", "replicationcontrollers", "web", 3, ""},
	} {
		scale := func(replicas int64) *unstructured.Unstructured {
			return &unstructured.Unstructured{Object: map[string]any{
				"apiVersion": "autoscaling/v1", "kind": "Scale", "spec": map[string]any{"replicas": replicas},
				"metadata": map[string]any{"namespace": "shop", "name": row.name},
			}}
		}
		w := capture.Write{By: &fact.Fact{Username: "alice", Admitted: true}, Old: scale(1), New: scale(row.replicas), Scales: true}
		w.Resource = schema.GroupVersionResource{Version: "v1", Resource: row.resource}
		if got := a.adviser.Warning(nil, w); got != row.want {
			t.Errorf("%s: %q, want %q", row.rule, got, row.want)
		}
	}
}

func TestAnEditOfAStrayObjectHasAWarningWithTheCommandThatCommitsIt(t *testing.T) {
	a := beginAdvised(t)
	w := capture.Write{By: &fact.Fact{Username: "alice", Admitted: true}, Resource: configMaps.GroupVersionResource}
	w.Old, w.New = configMapOf("kubectl", "db", "1", "1"), configMapOf("kubectl", "db", "2", "2")
	const want = "Git does not get your edit, because no editor is known to have created this object. " +
		"To give the whole object a file, run: holdfast save -n shop --force configmap/db"
	if got := a.adviser.Warning(nil, w); got != want {
		t.Errorf("got %q", got)
	}
	w.Old = nil
	if got := a.adviser.Warning(nil, w); got != "" {
		t.Errorf("her own new object has the warning %q", got)
	}
}
