package admission

import (
	"slices"
	"testing"
	"time"
)

func TestTheCreatorOfACommitRequestHasGroups(t *testing.T) {
	r, created := NewReceiver(Bounds{}), call("alice create")
	created.Resource.Group, created.Resource.Resource = "holdfast.dev", "commitrequests"
	created.UserInfo.Groups = []string{"dev"}
	r.record(created, time.Now())
	if user, _ := r.Creator("u").Subject.User(); user.Username != "alice" || !slices.Equal(user.Groups, []string{"dev"}) {
		t.Errorf("the creator is %+v", user)
	}
}
