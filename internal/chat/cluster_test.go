package chat

import (
	"testing"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
)

func TestEachReceiverLearnsTheCluster(t *testing.T) {
	for want, k := range map[string]*kustomizev1.Kustomization{"web in cluster edge: changed": nil, "in cluster edge: changed": {}} {
		m := Message{Subject: "web", Text: "changed", Kustomization: &kustomizev1.Kustomization{}}.InCluster("edge")
		m.Kustomization = k // a Sender without Flux's address removes it
		if got := (burst{m}).text(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
