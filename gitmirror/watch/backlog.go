package watch

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
)

// backlog is what a stream has missed during a failure. An apply must not start before the stream has brought it. The zero
// backlog is empty.
type backlog struct {
	unknown bool                 // the stream has failed, and has not listed since
	awaited map[types.UID]string // the version that each object must reach; "" if it must be deleted
}

// backlogOf returns the difference between the states that a stream knows and the listed ones.
func backlogOf(known map[types.UID]*unstructured.Unstructured, listed []unstructured.Unstructured) backlog {
	b := backlog{awaited: map[types.UID]string{}}
	for uid := range known {
		b.awaited[uid] = ""
	}
	for i := range listed {
		uid := listed[i].GetUID()
		b.awaited[uid] = listed[i].GetResourceVersion()
		if have := known[uid]; have != nil {
			b.saw(have)
		}
	}
	return b
}

// saw takes an object off the backlog if this state is new enough.
func (b backlog) saw(obj *unstructured.Unstructured) {
	wanted := b.awaited[obj.GetUID()]
	order, err := resourceversion.CompareResourceVersion(obj.GetResourceVersion(), wanted)
	if wanted != "" && (err != nil || order >= 0) {
		delete(b.awaited, obj.GetUID())
	}
}

func (b backlog) any() bool { return b.unknown || len(b.awaited) > 0 }
