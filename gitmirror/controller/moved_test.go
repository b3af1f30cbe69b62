package controller

import (
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
)

func (m *fakeMirror) Abandon(name types.NamespacedName) []ledger.Edit {
	m.Pause(name)
	m.Remove(name)
	return nil
}
