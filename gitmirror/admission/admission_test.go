package admission

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	registration "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/gitmirror/audit/fact"
	"github.com/holdfast-gitops/holdfast/gitmirror/watch"
)

// web returns a version of one object as JSON. more has further fields of its metadata.
func web(version, replicas int, more string) []byte {
	return fmt.Appendf(nil, `{"apiVersion":"apps/v1","kind":"Deployment","metadata":{"uid":"u","resourceVersion":"%d"%s},"spec":{"replicas":%d}}`, version, more, replicas)
}

func object(t *testing.T, text []byte) *unstructured.Unstructured {
	t.Helper()
	if text == nil {
		return nil
	}
	var o unstructured.Unstructured
	if err := o.UnmarshalJSON(text); err != nil {
		t.Fatal(err)
	}
	return &o
}

// call returns "USER VERB [REPLICAS]" as a request from version 1. The verbs are set, scale, try, create and delete.
func call(text string) *admissionv1.AdmissionRequest {
	var verb string
	var replicas int
	c := &admissionv1.AdmissionRequest{Operation: admissionv1.Update}
	_, _ = fmt.Sscan(text, &c.UserInfo.Username, &verb, &replicas)
	c.OldObject.Raw, c.Object.Raw, c.DryRun = web(1, 1, ""), web(1, replicas, ""), new(verb == "try")
	switch verb {
	case "scale":
		c.SubResource = verb
	case "create", "delete":
		c.Operation = admissionv1.Operation(strings.ToUpper(verb))
	}
	return c
}

func TestAChangeHasAnAuthorIfOneUserAskedForIt(t *testing.T) {
	one, three := web(1, 1, ""), web(2, 3, `,"generation":2`)
	for _, c := range []struct {
		name      string
		calls     []string // five seconds apart
		old, next []byte
		later     time.Duration
		want      string
	}{
		{"an update", []string{"alice set 3"}, one, three, 0, "alice"},
		{"a scale", []string{"alice scale 3"}, one, three, 0, "alice"},
		{"a retry of the API server", []string{"alice set 3", "alice set 3"}, one, three, 0, "alice"},
		{"another user's dry run, no-op and other change", []string{"alice set 3", "bob try 3", "bob set 1", "bob scale 4"}, one, three, 0, "alice"},
		{"two users with the same change", []string{"alice set 3", "bob scale 3"}, one, three, 0, ""},
		{"a missed call after a denied other change", []string{"bob set 4"}, one, three, 0, ""},
		{"a missed call after a scale that changes nothing", []string{"bob scale 1"}, one, web(2, 1, `,"labels":{"a":"b"}`), 0, ""},
		{"a request from another version", []string{"alice set 3"}, web(7, 1, ""), three, 0, ""},
		{"an old request is forgotten", []string{"alice set 3"}, one, three, 16 * time.Second, ""},
		{"and causes no doubt", []string{"bob set 3", "bob set 4", "bob set 5", "bob set 6", "alice set 3"}, one, three, 0, "alice"},
		{"a creation", []string{"alice create 3"}, nil, three, 0, "alice"},
		{"a deletion", []string{"bob set 3", "alice delete"}, one, nil, 0, "alice"},
		{"two users' deletions", []string{"alice delete", "bob delete"}, one, nil, 0, ""},
	} {
		r, now := NewReceiver(Bounds{}), time.Now()
		for _, text := range c.calls {
			now = now.Add(5 * time.Second)
			r.record(call(text), now)
		}
		if got, _ := r.ledger.saw(object(t, c.old), object(t, c.next), now.Add(c.later)); got.user != c.want {
			t.Errorf("%s: %q, want %q", c.name, got.user, c.want)
		}
	}
}

func TestADeletionThatWaitsForFinalizersIsByItsFirstUser(t *testing.T) {
	r, now := NewReceiver(Bounds{}), time.Now()
	leaving := object(t, web(2, 1, fmt.Sprintf(`,"deletionTimestamp":%q`, now.UTC().Format(time.RFC3339))))
	r.record(call("alice delete"), now)
	r.ledger.saw(object(t, web(1, 1, "")), leaving, now)
	now = now.Add(time.Hour)
	r.record(call("bob delete"), now)
	if got, _ := r.ledger.saw(leaving, nil, now); got.user != "alice" {
		t.Errorf("it is by %q", got.user)
	}
}

func TestAFullLedgerNamesNoAuthorUntilTheLostRequestWouldBeForgotten(t *testing.T) {
	l, now := newLedger(), time.Now()
	first := fact.CreationOf("0")
	for i := range maxStates + 1 {
		if kept := l.record(fact.CreationOf(types.UID(fmt.Sprint(i))), request{user: "alice", at: now}); kept != (i < maxStates) {
			t.Fatalf("request %d is kept: %t", i, kept)
		}
	}
	if _, known := l.only(first, now, anyRequest); known {
		t.Error("it names an author")
	}
	now = now.Add(keep + time.Second)
	l.record(first, request{user: "bob", at: now})
	if got, _ := l.only(first, now, anyRequest); got.user != "bob" || l.count != 1 {
		t.Errorf("later it names %q, and has %d requests", got.user, l.count)
	}
}

func TestOnlyACallerWithTheSecretPathIsHeard(t *testing.T) {
	r := NewReceiver(Bounds{})
	review := fmt.Sprintf(`{"request":{"uid":"r","operation":"CREATE","userInfo":{"username":"alice"},"object":%s}}`, web(1, 1, ""))
	for _, c := range []struct {
		path, body string
		code       int
	}{{"/authors/", review, 404}, {r.path + "a", review, 404}, {r.path, "{}", 400}, {r.path, review + strings.Repeat(" ", maxCall), 400}, {r.path, review, 200}} {
		answer := httptest.NewRecorder()
		r.ServeHTTP(answer, httptest.NewRequest(http.MethodPost, c.path, strings.NewReader(c.body)))
		if heard := r.Creator("u") != nil; answer.Code != c.code || heard != (c.code == 200) || heard != strings.Contains(answer.Body.String(), `"allowed":true`) {
			t.Errorf("want %d: %d %s, heard: %t", c.code, answer.Code, answer.Body, heard)
		}
	}
}

func TestTheWebhooksSelectWhatIsMirroredWithinTheBounds(t *testing.T) {
	in := func(namespace, group, resource string) watch.Scope {
		return watch.Scope{Namespace: namespace, Resource: schema.GroupVersionResource{Group: group, Version: "v1", Resource: resource}}
	}
	watched := []watch.Scope{in("b", "", "configmaps"), in("a", "", "configmaps"), in("", "apps", "deployments"),
		in("kube-system", "", "services"), in("a", "", "secrets"), in("a", "coordination.k8s.io", "leases")}
	for _, c := range []struct {
		bounds Bounds
		want   string
	}{
		{Bounds{}, "commitrequests NotIn[kube-system]; configmaps NotIn[kube-system] In[a b]; deployments NotIn[kube-system]"},
		{Bounds{Namespaces: []string{"a"}}, "commitrequests NotIn[kube-system] In[a]; configmaps NotIn[kube-system] In[a]; deployments NotIn[kube-system] In[a]"},
		{Bounds{Resources: []string{"secrets", "deployments.apps"}}, "commitrequests NotIn[kube-system]; deployments NotIn[kube-system]"},
	} {
		var got []string
		for _, w := range webhooks(watched, c.bounds, registration.WebhookClientConfig{}) {
			text := w.Rules[0].Resources[0]
			for _, e := range w.NamespaceSelector.MatchExpressions {
				text += fmt.Sprintf(" %s%v", e.Operator, e.Values)
			}
			got = append(got, text)
		}
		if strings.Join(got, "; ") != c.want {
			t.Errorf("%+v: %s", c.bounds, strings.Join(got, "; "))
		}
	}
}
