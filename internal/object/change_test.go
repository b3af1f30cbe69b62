package object_test

import (
	"testing"

	"github.com/holdfast-gitops/holdfast/internal/object"
	"github.com/holdfast-gitops/holdfast/internal/object/objecttest"
)

func TestWhatWasAppliedAndIsDifferentNow(t *testing.T) {
	base := objecttest.Parse(t, `{'spec':{'ports':[{'port':80}],'replicas':1,'cpu':'1','image':'${TAG}','empty':{}},'metadata':{'labels':{'a':'b'}}}`)
	for _, row := range []struct {
		says, live string
		want       bool
	}{
		{"a changed value", `{'spec':{'ports':[{'port':80}],'replicas':3,'cpu':'1','image':'${TAG}','empty':{}},'metadata':{'labels':{'a':'b'}}}`, true},
		{"a removed value", `{'spec':{'ports':[{'port':80}],'cpu':'1','image':'${TAG}','empty':{}},'metadata':{'labels':{'a':'b'}}}`, true},
		{"a changed element", `{'spec':{'ports':[{'port':81}],'replicas':1,'cpu':'1','image':'${TAG}','empty':{}},'metadata':{'labels':{'a':'b'}}}`, true},
		{"defaults in an element", `{'spec':{'ports':[{'port':80,'protocol':'TCP'}],'replicas':1,'cpu':'1','image':'${TAG}','empty':{}},'metadata':{'labels':{'a':'b'}}}`, false},
		{"an added value", `{'spec':{'ports':[{'port':80}],'replicas':1,'cpu':'1','image':'${TAG}','empty':{},'paused':true},'metadata':{'labels':{'a':'b'}}}`, false},
		{"a variable of Flux", `{'spec':{'ports':[{'port':80}],'replicas':1,'cpu':'1','image':'v1','empty':{}},'metadata':{'labels':{'a':'b'}}}`, false},
		{"an empty value that the API server drops", `{'spec':{'ports':[{'port':80}],'replicas':1,'cpu':'1','image':'${TAG}'},'metadata':{'labels':{'a':'b'}}}`, false},
	} {
		found := false
		for _, c := range object.Diff(base, objecttest.Parse(t, row.live)) {
			found = found || object.Applied(base, c)
		}
		if found != row.want {
			t.Errorf("%s: %t", row.says, found)
		}
	}
}

func TestIdentityStringIsWhatPeopleRead(t *testing.T) {
	for want, id := range map[string]object.Identity{
		"apps/Deployment team-a/web": {Group: "apps", Version: "v1", Kind: "Deployment", Namespace: "team-a", Name: "web"},
		"ConfigMap team-a/web":       {Version: "v1", Kind: "ConfigMap", Namespace: "team-a", Name: "web"},
		"Namespace team-a":           {Version: "v1", Kind: "Namespace", Name: "team-a"},
	} {
		if got := id.String(); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

func TestPathStringIsWhatPeopleWrite(t *testing.T) {
	for _, text := range []string{"spec.containers[web].image", `metadata.annotations["a.b/c"]`, `data["a b"].c`} {
		if got := objecttest.Path(t, text).String(); got != text {
			t.Errorf("%s became %s", text, got)
		}
	}
}
