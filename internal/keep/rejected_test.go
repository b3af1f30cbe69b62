package keep

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// Two edits stay: one has changed the field a, and one has added b. Two more are in review: one has changed c, and one has added d.
func TestDryRunsDecideWhichEditIsToBlameForARejection(t *testing.T) {
	var (
		invalid  = apierrors.NewInvalid(schema.GroupKind{}, "web", nil)
		quota    = apierrors.NewForbidden(schema.GroupResource{}, "web", errors.New("exceeded quota"))
		denied   = apierrors.NewBadRequest("denied the request")
		conflict = apierrors.NewConflict(schema.GroupResource{}, "web", errors.New("modified"))
	)
	const all = "keeps abcd, ends "
	type answers map[string]error // for an object that has the edit of a field; "" is for each other object
	key, web := ownKey("key"), v1alpha1.ObjectReference{Kind: "Pod", Namespace: "shop", Name: "web"}
	record := v1alpha1.EditedObject{Fields: []v1alpha1.UndoneField{{Path: object.Through("c").Steps()}, {Path: object.Through("d").Steps()}}}
	record.ObjectReference = web
	for i, replaced := range []any{"git", nil} {
		name := string("ab"[i])
		path := object.Through(name)
		field := v1alpha1.StayingField{Path: path.Steps(), Live: key.Digest(web, path, "edited"), Replaced: []string{key.Digest(web, path, replaced)}}
		record.Staying = append(record.Staying, v1alpha1.StayingEdit{ID: name, Until: metav1.NewTime(time.Now().Add(time.Hour)), Fields: []v1alpha1.StayingField{field}})
	}
	for _, row := range []struct {
		rule    string
		answers answers
		want    string
	}{
		{"an accepted write keeps all", nil, all},
		{"validation ends only the edit that it rejects", answers{"a": invalid}, "keeps bcd, ends a"},
		{"a quota ends an edit that has added a field", answers{"b": quota}, "keeps acd, ends b"},
		{"a webhook ends two edits", answers{"a": denied, "b": denied}, "keeps cd, ends a b"},
		{"an edit in review yields alone", answers{"c": invalid}, "keeps abd, ends , yields"},
		{"so does a field that it has added", answers{"d": invalid}, "keeps abc, ends , yields"},
		{"two edits in review yield", answers{"c": invalid, "d": invalid}, "keeps ab, ends , yields"},
		{"one of each kind yields", answers{"a": invalid, "c": invalid}, "keeps bd, ends a, yields"},
		{"a typo in Git blames no edit", answers{"": invalid}, all},
		{"a conflict does not count", answers{"a": conflict}, all},
		{"a 429 does not count", answers{"a": apierrors.NewTooManyRequests("", 1)}, all},
		{"a server's error does not count", answers{"a": apierrors.NewInternalError(errors.New("failed calling webhook"))}, all},
		{"a timeout does not count", answers{"a": context.DeadlineExceeded}, all},
		{"a timeout is no proof that Git alone passes", answers{"a": invalid, "": context.DeadlineExceeded}, all},
		{"a timeout blames no edit in review", answers{"a": invalid, "c": context.DeadlineExceeded}, all},
		{"a timeout ends no second edit", answers{"a": invalid, "b": context.DeadlineExceeded}, all},
	} {
		dryRun := func(next map[string]any) error {
			for _, name := range []string{"a", "b", "c", "d"} {
				if err := row.answers[name]; err != nil && next[name] == "edited" {
					return err
				}
			}
			return row.answers[""]
		}
		write := Write{
			Stored:  parse(t, "metadata: {name: web}, a: edited, b: edited, c: edited, d: edited"),
			Written: parse(t, "metadata: {name: web}, a: git, b: edited, c: git, d: edited"), Manager: "helm-controller", At: time.Now(),
		}
		result := write.KeepIfAccepted(record, key, dryRun)
		kept := slices.DeleteFunc([]string{"a", "b", "c", "d"}, func(name string) bool { return result[name] != "edited" })
		ended := slices.DeleteFunc(slices.Clone(record.Staying), func(edit v1alpha1.StayingEdit) bool {
			return !WasRejected(edit, &unstructured.Unstructured{Object: result})
		})
		got := fmt.Sprintf("keeps %s, ends %s", strings.Join(kept, ""), strings.Join(idsOf(ended), " "))
		if FieldsHaveYielded(&unstructured.Unstructured{Object: write.Stored}, &unstructured.Unstructured{Object: result}) {
			got += ", yields"
		}
		if got != row.want {
			t.Errorf("%s: got %q, want %q", row.rule, got, row.want)
		}
	}
}

func TestAFieldIsKeptBesideTwoThatAreToBlame(t *testing.T) {
	var record v1alpha1.EditedObject
	for _, name := range []string{"cpu", "replicas", "memory"} {
		record.Fields = append(record.Fields, v1alpha1.UndoneField{Path: object.Through(name).Steps()})
	}
	write := Write{
		Stored:  parse(t, "metadata: {name: web}, cpu: edited, replicas: edited, memory: edited"),
		Written: parse(t, "metadata: {name: web}, cpu: git, replicas: git, memory: git"),
	}
	result := write.KeepIfAccepted(record, nil, func(next map[string]any) error {
		if next["cpu"] == "edited" || next["memory"] == "edited" {
			return apierrors.NewInvalid(schema.GroupKind{}, "web", nil)
		}
		return nil
	})
	if result["cpu"] != "git" || result["replicas"] != "edited" || result["memory"] != "git" {
		t.Errorf("the write stores %v", result)
	}
}
