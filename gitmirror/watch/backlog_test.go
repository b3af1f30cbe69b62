package watch

import (
	"errors"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
)

func TestAStreamIsBehindUntilItHasBroughtWhatItMissed(t *testing.T) {
	at := func(uid types.UID, version string) *unstructured.Unstructured {
		o := &unstructured.Unstructured{}
		o.SetUID(uid)
		o.SetResourceVersion(version)
		return o
	}
	s := newStream(t.Context(), Scope{}, func(Scope) {})
	if err := s.Replace([]any{at("same", "1"), at("edited", "2"), at("deleted", "3")}, ""); err != nil || !s.status().Running() {
		t.Fatalf("%+v, %v", s.status(), err)
	}
	s.backlog = backlogOf(s.states.known, []unstructured.Unstructured{*at("same", "1"), *at("edited", "10"), *at("new", "11")})
	for i, bring := range []func() error{
		func() error { return s.Update(at("edited", "9")) },
		func() error { return s.Add(at("new", "11")) },
		func() error { return s.Update(at("deleted", "12")) },
		func() error { return s.Delete(at("deleted", "13")) },
		func() error { return s.Update(at("edited", "14")) },
	} {
		if s.status().Running() || bring() != nil {
			t.Errorf("it runs before event %d", i)
		}
	}
	if !s.status().Running() {
		t.Errorf("in the end it is %+v", s.status())
	}
}

func TestAWatchThatGoesOnAfterAFailureIsBehindOnlyIfItHasMissedAChange(t *testing.T) {
	for _, missed := range []bool{false, true} {
		server, client := newAPI(t, false)
		server.put("a", "1")
		resource := client.Resource(configMaps.Resource).Namespace(configMaps.Namespace)
		listed, err := resource.List(t.Context(), metav1.ListOptions{})
		s := newStream(t.Context(), configMaps, func(Scope) {})
		if err != nil || s.Replace([]any{&listed.Items[0]}, "") != nil {
			t.Fatalf("the first list: %v, %+v", err, s.status())
		}
		s.report("watch", errors.New("connection refused"))
		if missed {
			server.put("a", "2")
		}
		w, err := s.watch(t.Context(), resource, metav1.ListOptions{ResourceVersion: listed.GetResourceVersion()})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(w.Stop)
		if s.report("watch", nil); s.status().Behind != missed {
			t.Errorf("missed a change: %t, and the stream is %+v", missed, s.status())
		}
	}
}

// The API server accepts a watch from a version that it has not reached, and then sends nothing. So only the list can tell.
func TestAWatchThatGoesOnAfterARestoreStartsOver(t *testing.T) {
	server, client := newAPI(t, false)
	server.put("a", "of the backup")
	resource := client.Resource(configMaps.Resource).Namespace(configMaps.Namespace)
	listed, err := resource.List(t.Context(), metav1.ListOptions{})
	if err != nil {
		t.Fatal(err)
	}
	const beforeRestore = "1000"
	listed.Items[0].SetResourceVersion(beforeRestore)
	s := newStream(t.Context(), configMaps, func(Scope) {})
	if err := s.Replace([]any{&listed.Items[0]}, beforeRestore); err != nil {
		t.Fatal(err)
	}
	s.report("watch", errors.New("connection refused"))
	w, err := s.watch(t.Context(), resource, metav1.ListOptions{ResourceVersion: beforeRestore})
	if err == nil {
		w.Stop()
	}
	if !apierrors.IsResourceExpired(err) {
		t.Errorf("the watch has returned %v, so the reflector does not list again", err)
	}
}
