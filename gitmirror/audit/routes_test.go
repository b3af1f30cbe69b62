package audit

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestEachClusterNamesAuthorsOnlyOnItsOwnRoute(t *testing.T) {
	routes := &Routes{Metrics: NewMetrics()}
	for name, token := range map[string]string{"a": "of-a\n", "b": "of-b", "closed": " "} {
		routes.Set(name, []byte(token), &Receiver{Index: NewIndex(1, 0), Metrics: routes.Metrics})
	}
	for call, want := range map[string]int{
		"/clusters/a of-a": 200, "/clusters/b of-b": 200, "/clusters/b of-a": 401, "/clusters/a ": 401, "/clusters/closed ": 401, "/audit of-a": 401,
	} {
		path, token, _ := strings.Cut(call, " ")
		req, answer := httptest.NewRequest(http.MethodPost, path, strings.NewReader(`{"kind":"EventList","apiVersion":"audit.k8s.io/v1","items":[]}`)), httptest.NewRecorder()
		req.Header.Set("Authorization", "Bearer "+token)
		if routes.ServeHTTP(answer, req); answer.Code != want {
			t.Errorf("%s: %d %s", call, answer.Code, answer.Body)
		}
	}
}
