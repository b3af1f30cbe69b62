package access

import (
	"context"
	"fmt"
	"reflect"
	"sync"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// requestsAtOnce limits the load on the API server.
const requestsAtOnce = 16

// InParallel calls ask for several questions at a time, and returns the answers in their order. After an error, it begins no further
// call. A user's API server is often 30 ms away, so a request for each of 500 apps would take 15 s in a row.
func InParallel[Question, Answer any](questions []Question, ask func(Question) (Answer, error)) ([]Answer, error) {
	answers := make([]Answer, len(questions))
	asking, failed := errgroup.WithContext(context.Background())
	asking.SetLimit(requestsAtOnce)
	for i, question := range questions {
		asking.Go(func() (err error) {
			if failed.Err() == nil {
				answers[i], err = ask(question)
			}
			return err
		})
	}
	return answers, asking.Wait()
}

// ForEach calls do for several items at a time, and waits for all calls. It is for requests whose failure stops no other.
func ForEach[T any](items []T, do func(T)) {
	workqueue.ParallelizeUntil(context.Background(), requestsAtOnce, len(items), func(i int) { do(items[i]) })
}

// ReadingOnce returns a client that sends each Get and List only once, and then repeats the answer or the error. It is for one
// report, and must not be used to wait for a change. It is safe for concurrent use.
func ReadingOnce(c client.Client) client.Client {
	if _, does := c.(*onceReader); does {
		return c
	}
	return &onceReader{Client: c}
}

type onceReader struct {
	client.Client
	answers sync.Map // for each read, a function that returns its answer
}

type read struct {
	goType  reflect.Type
	kind    schema.GroupVersionKind // an unstructured object has one Go type for all kinds
	subject string                  // the name of an object, or the options of a list
}

func (c *onceReader) Get(ctx context.Context, key client.ObjectKey, into client.Object, options ...client.GetOption) error {
	return readOnce(c, key.String(), into, func(o client.Object) error { return c.Client.Get(ctx, key, o, options...) })
}

func (c *onceReader) List(ctx context.Context, into client.ObjectList, options ...client.ListOption) error {
	all := new(client.ListOptions).ApplyOptions(options)
	subject := fmt.Sprint(all.Namespace, all.AsListOptions())
	return readOnce(c, subject, into, func(list client.ObjectList) error { return c.Client.List(ctx, list, options...) })
}

// readOnce fills into with a copy of the answer, so that each caller may change it.
func readOnce[T runtime.Object](c *onceReader, subject string, into T, send func(T) error) error {
	key := read{reflect.TypeOf(into), into.GetObjectKind().GroupVersionKind(), subject}
	empty := into.DeepCopyObject().(T)
	first, _ := c.answers.LoadOrStore(key, sync.OnceValues(func() (T, error) { return empty, send(empty) }))
	answer, err := first.(func() (T, error))()
	if err == nil {
		reflect.ValueOf(into).Elem().Set(reflect.ValueOf(answer.DeepCopyObject()).Elem())
	}
	return err
}
