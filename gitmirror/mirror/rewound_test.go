package mirror

import (
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apiwatch "k8s.io/apimachinery/pkg/watch"
	clienttesting "k8s.io/client-go/testing"

	core "github.com/holdfast-gitops/holdfast/gitmirror/target"
)

func TestTheRestoreOfABackupIsNoEdit(t *testing.T) {
	s := begin(t)
	s.put("web", "7", "1")
	s.put("other", "8", "1")
	events := apiwatch.NewRaceFreeFake()
	s.client.PrependWatchReactor("*", func(clienttesting.Action) (bool, apiwatch.Interface, error) {
		return !events.IsStopped(), events, nil
	})
	s.set(s.target())
	s.watched()
	commits := s.authors()

	s.put("web", "3", "of the backup")
	s.put("other", "4", "of the backup")
	events.Error(&apierrors.NewResourceExpired("too old resource version").ErrStatus)
	s.eventually("an Event or a commit", func() bool { return len(s.refusals()) > 0 || s.authors() != commits })
	s.until("the request for a repair", func(st core.Report) bool { return !st.RewoundAt.IsZero() })
	s.ends()
	if got := s.authors(); got != commits {
		t.Errorf("the commits are by %q", got)
	}
	if told := s.refusals(); len(told) != 1 || !strings.Contains(told[0], "earlier state") {
		t.Errorf("told %q", told)
	}
}
