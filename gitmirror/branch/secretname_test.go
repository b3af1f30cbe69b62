package branch

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/object/mask"
	"github.com/holdfast-gitops/holdfast/internal/render"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

// hidingKeyring opens no file, and hides names.
type hidingKeyring struct {
	render.Keyring
	nameHider
}

func TestACommitDoesNotShowTheHashOfAGeneratedSecret(t *testing.T) {
	key, err := mask.NewKey(bytes.Repeat([]byte{1}, mask.KeyBytes))
	if err != nil {
		t.Fatal(err)
	}
	written := []object.Identity{{Kind: "Secret", Namespace: "shop", Name: "token-5g8f7hk2bt"}, {Kind: "ConfigMap", Namespace: "shop", Name: "app-f86mbbmdhb"}}
	w := Write{Review: "holdfast/1"}
	w.Reading.Keyring = hidingKeyring{nameHider: key}
	text := message(w, Author{}, writeback.Result{Written: written})
	if strings.Contains(text, "5g8f7hk2bt") || !strings.Contains(text, "update Secret shop/token\nupdate ConfigMap shop/app-f86mbbmdhb\n") {
		t.Error(text)
	}
	if got := proposedObjects(text, w.Reading.Keyring); !slices.Equal(got, written) {
		t.Errorf("an apply would skip %v", got)
	}
}
