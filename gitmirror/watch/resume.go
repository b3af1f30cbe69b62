package watch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	apiwatch "k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
)

const (
	// replayBound is how long the changes before a subscription may take to read.
	replayBound = 30 * time.Second
	// replayQuiet ends a replay that has led to the present objects. An object may still come and go, and no event marks the end.
	replayQuiet = 300 * time.Millisecond
)

// Start is where a subscription resumes.
type Start struct {
	Version string
	// Singly asks for each change on its own. Otherwise the oldest ones may be found by comparing states.
	Singly bool
}

// catchUp puts the changes since the start before the objects that the stream has begun with.
func (s *Subscription) catchUp(ctx context.Context) error {
	var initial []Event
	listed, err := s.next(ctx)
	for ; err == nil && listed.Type != Progress; listed, err = s.next(ctx) {
		initial = append(initial, listed)
	}
	if err != nil {
		return err
	}
	scope := s.stream.scope
	r := replay{resource: s.streams.client.Resource(scope.Resource).Namespace(scope.Namespace), until: listed.Version}
	for _, e := range initial {
		r.present = append(r.present, *e.New)
	}
	changes, gap := r.since(s.stream.ctx, s.start)
	if s.stream.ctx.Err() != nil {
		return ErrClosed
	}
	changed := map[types.UID]bool{}
	for i, e := range changes {
		changes[i].Resumed, changed[cmp.Or(e.New, e.Old).GetUID()] = true, true
	}
	initial = slices.DeleteFunc(initial, func(e Event) bool { return changed[e.New.GetUID()] })
	listed.Gap = gap
	s.backlog, s.start = slices.Concat(changes, initial, []Event{listed}), Start{}
	return nil
}

// replay reads the past of a scope from the API server.
type replay struct {
	resource dynamic.ResourceInterface
	until    string
	present  []unstructured.Unstructured // at until

	states states
	events []Event
}

// oldestKept finds, in the refusal of a watch, the oldest version that the API server would accept. No field has it.
var oldestKept = regexp.MustCompile(`too old resource version: \d+ \((\d+)\)`)

// since returns all changes after start, or none.
//
// The API server lists old states for five minutes or more. It keeps the single changes of a busy resource for only 75 seconds.
// So a comparison of two lists may have to lead to the oldest change that it still has.
func (r *replay) since(ctx context.Context, start Start) ([]Event, error) {
	ctx, cancel := context.WithTimeout(ctx, replayBound)
	defer cancel()
	if start.Version == r.until {
		return nil, nil
	}
	if !isOlder(start.Version, r.until) {
		return nil, fmt.Errorf("the cluster is at version %q, and was at %q before", r.until, start.Version)
	}
	r.states.known = map[types.UID]*unstructured.Unstructured{}
	for at := start.Version; ; {
		err := r.list(ctx, at)
		if apierrors.IsResourceExpired(err) {
			err = r.listBeforeNextChange(ctx, at)
		}
		if err != nil {
			return nil, fmt.Errorf("list the objects at version %s: %w", at, err)
		}
		err = r.watch(ctx)
		if err == nil {
			return r.events, nil
		}
		if start.Singly || !apierrors.IsResourceExpired(err) {
			return nil, fmt.Errorf("watch from version %s: %w", at, err)
		}
		at = r.until
		oldest := oldestKept.FindStringSubmatch(err.Error())
		if len(oldest) == 2 && isOlder(r.states.version, oldest[1]) && isOlder(oldest[1], at) {
			at = oldest[1]
		}
	}
}

// list takes the states to a version.
func (r *replay) list(ctx context.Context, version string) error {
	list, err := r.resource.List(ctx, metav1.ListOptions{ResourceVersion: version, ResourceVersionMatch: metav1.ResourceVersionMatchExact})
	if err != nil {
		return err
	}
	if list.GetResourceVersion() != version { // an aggregated API may ignore the option
		return fmt.Errorf("the answer has version %q", list.GetResourceVersion())
	}
	var objects []*unstructured.Unstructured
	for i := range list.Items {
		objects = append(objects, &list.Items[i])
	}
	changes := slices.DeleteFunc(r.states.replace(objects, version), func(e Event) bool { return e.Type == Initial })
	r.events = append(r.events, changes...)
	return nil
}

// listBeforeNextChange is list for a quiet resource. Its bookmarks may repeat a version for hours, which only a watch accepts then.
// The objects were the same just before the next change.
func (r *replay) listBeforeNextChange(ctx context.Context, version string) error {
	w, err := r.resource.Watch(ctx, metav1.ListOptions{ResourceVersion: version, TimeoutSeconds: new(int64(1))})
	if err != nil {
		return err
	}
	defer w.Stop()
	next := ""
	if e, open := <-w.ResultChan(); open {
		obj, err := objectOf(e)
		if err != nil {
			return err
		}
		next = obj.GetResourceVersion()
	}
	if number, err := strconv.ParseUint(next, 10, 64); err == nil && !isOlder(r.until, next) {
		return r.list(ctx, strconv.FormatUint(number-1, 10))
	}
	if slices.ContainsFunc(r.present, func(obj unstructured.Unstructured) bool { return isOlder(version, obj.GetResourceVersion()) }) {
		return errEnded
	}
	r.states.version = r.until
	return ctx.Err()
}

var errEnded = errors.New("the API server has ended the watch early")

func objectOf(e apiwatch.Event) (*unstructured.Unstructured, error) {
	if e.Type == apiwatch.Error {
		return nil, apierrors.FromObject(e.Object)
	}
	return object(e.Object)
}

// watch takes the states to until, change by change.
func (r *replay) watch(ctx context.Context) error {
	if r.states.version == r.until {
		return nil
	}
	w, err := r.resource.Watch(ctx, metav1.ListOptions{ResourceVersion: r.states.version})
	if err != nil {
		return err
	}
	defer w.Stop()
	for r.states.version != r.until {
		select {
		case <-time.After(replayQuiet):
			if !backlogOf(r.states.known, r.present).any() {
				return nil
			}
		case e, open := <-w.ResultChan():
			if !open {
				return cmp.Or(ctx.Err(), errEnded)
			}
			obj, err := objectOf(e)
			if err != nil || isOlder(r.until, obj.GetResourceVersion()) { // the stream brings that one
				return err
			}
			r.events = append(r.events, r.states.take(obj, e.Type == apiwatch.Deleted)...)
		}
	}
	return nil
}

func isOlder(a, b string) bool {
	order, err := resourceversion.CompareResourceVersion(a, b)
	return err == nil && order < 0
}
