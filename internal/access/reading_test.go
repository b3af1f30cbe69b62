package access

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
)

func TestParallelAnswersHaveTheOrderOfTheirQuestions(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	secondIsAsked := make(chan struct{})
	answers, err := InParallel([]string{"first", "second"}, func(question string) (string, error) {
		if question == "second" {
			close(secondIsAsked)
		}
		select {
		case <-secondIsAsked:
			return question, nil
		case <-ctx.Done():
			return "", errors.New("the questions were asked in a row")
		}
	})
	if err != nil || !slices.Equal(answers, []string{"first", "second"}) {
		t.Errorf("answers %v, error %v", answers, err)
	}
}

func TestNoQuestionBeginsAfterAnError(t *testing.T) {
	var asked atomic.Int32
	down := errors.New("the server is down")
	_, err := InParallel(make([]int, 500), func(int) (int, error) {
		asked.Add(1)
		return 0, down
	})
	if !errors.Is(err, down) || asked.Load() > requestsAtOnce {
		t.Errorf("%d questions, error %v", asked.Load(), err)
	}
}

func TestAReadIsRepeatedOnlyForTheSameQuestion(t *testing.T) {
	web := metav1.ObjectMeta{Namespace: "shop", Name: "web", Labels: map[string]string{"app": "web"}}
	live := fake.NewClientBuilder().WithObjects(&corev1.ConfigMap{ObjectMeta: web}).Build()
	c := ReadingOnce(live)
	count := func(kind string, options ...client.ListOption) int {
		list := &metav1.PartialObjectMetadataList{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: kind + "List"}}
		if err := c.List(t.Context(), list, options...); err != nil {
			t.Fatal(err)
		}
		return len(list.Items)
	}
	for rule, row := range map[string]struct{ got, want int }{
		"the first list has the object":    {count("ConfigMap"), 1},
		"another kind is asked for":        {count("Secret"), 0},
		"another namespace is asked for":   {count("ConfigMap", client.InNamespace("mall")), 0},
		"another label value is asked for": {count("ConfigMap", client.MatchingLabels{"app": "cart"}), 0},
	} {
		if row.got != row.want {
			t.Errorf("%s: %d objects", rule, row.got)
		}
	}

	var first, second corev1.ConfigMap
	name := client.ObjectKey{Namespace: "shop", Name: "web"}
	if err := errors.Join(c.Get(t.Context(), name, &first), live.Delete(t.Context(), &first)); err != nil {
		t.Fatal(err)
	}
	first.Labels["app"] = "changed by the first caller"
	if err := c.Get(t.Context(), name, &second); err != nil || second.Labels["app"] != "web" || count("ConfigMap") != 1 {
		t.Errorf("the second read has the labels %v, and the error %v", second.Labels, err)
	}
	if err := c.Get(t.Context(), client.ObjectKey{Namespace: "shop", Name: "cart"}, &second); !apierrors.IsNotFound(err) {
		t.Errorf("another name has the error %v", err)
	}
}
