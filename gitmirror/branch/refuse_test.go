package branch

import (
	"reflect"
	"testing"
	"time"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/writeback"
)

func TestARefusedChangeEndsWhenALaterEditWritesIt(t *testing.T) {
	good, bad := object.Change{Path: object.Path{{Key: "good"}}, Value: "a"}, object.Change{Path: object.Path{{Key: "bad"}}, Value: "b"}
	var target target
	target.refuse(time.Now(), &pending{refused: []writeback.Refusal{{Intent: writeback.Intent{Changes: []object.Change{good, bad}}}}})
	write := func(c object.Change) {
		target.refuse(time.Now(), &pending{Write: Write{Intents: []writeback.Intent{{Changes: []object.Change{c}}}}})
	}
	if write(good); len(target.refused) != 1 || !reflect.DeepEqual(target.refused[0].Changes, []object.Change{bad}) {
		t.Errorf("after one of two: %+v", target.refused)
	}
	if write(bad); len(target.refused) > 0 {
		t.Errorf("after both: %+v", target.refused)
	}
}
