package backup

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strconv"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger"
	"github.com/holdfast-gitops/holdfast/gitmirror/ledger/bookmark"
)

var apps = types.NamespacedName{Namespace: "shop", Name: "apps"}

// marksAt returns the marks of one watch. Each open change has its version as its id.
func marksAt(version string, open ...int) bookmark.Set {
	m := bookmark.Mark{Version: version}
	for _, at := range open {
		m.Open = append(m.Open, bookmark.Change{ID: ledger.ID(strconv.Itoa(at)), After: strconv.Itoa(at - 1)})
	}
	return bookmark.Set{Watches: map[string]bookmark.Mark{"v1/configmaps/shop": m}, Steps: 1}
}

func nextMark(t *testing.T, c client.Client) (m bookmark.Mark) {
	process(t, c, func(s *Secret) { m = s.TakeMarks(t.Context(), apps).Watches["v1/configmaps/shop"] })
	return m
}

func TestAMarkPassesOnlyTheEditsThatTheSecretHas(t *testing.T) {
	c, fits, tooLarge := newCluster(t, emptySecret()), record(1, "apps", "web", 10), record(2, "apps", "db", 1_200_000)
	fits.ID, tooLarge.ID = "11", "12"
	open := []int{11, 12}
	for at := 14; at < 90; at++ {
		open = append(open, at)
	}
	process(t, c, func(s *Secret) {
		storing(fits, tooLarge)(s)
		s.StoreMarks(apps, marksAt("99", open...))
	})
	process(t, c, nil) // it ends before the target has started
	m := nextMark(t, c)
	if m.From() != "11" || !m.Covers("13", "13") {
		t.Errorf("the next process gets %+v", m)
	}
	for _, at := range open[1:] {
		if version := strconv.Itoa(at); m.Covers(version, ledger.ID(version)) {
			t.Errorf("the mark has passed the edit at %d", at)
		}
	}
}

func TestMarksThatHavePassedNoEditCauseNoWrite(t *testing.T) {
	c := newCluster(t, emptySecret())
	s := newSecret(t, c, new([]string))
	if err := s.load(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, version := range []string{"10", "20"} {
		s.StoreMarks(apps, marksAt(version))
		s.doubt()
		s.flush(t.Context(), requestBound)
	}
	before := nextMark(t, c)
	s.refresh()
	s.flush(t.Context(), requestBound)
	if after := nextMark(t, c); before.Version != "10" || after.Version != "20" {
		t.Errorf("the Secret has %+v, and %+v after a minute", before, after)
	}
}

func TestStoredMarksOpen(t *testing.T) {
	var data bytes.Buffer
	zip := gzip.NewWriter(&data)
	_, err := io.WriteString(zip, `{"Folder":"A","Targets":{"shop/apps":{"Owner":"o","At":"0001-01-01T00:00:01Z","Compared":true,
		"Watches":{"v1/configmaps/shop":{"Version":"9","Open":[{"ID":"7","After":"6"}]}}}}}`)
	if err := errors.Join(err, zip.Close()); err != nil {
		t.Fatal(err)
	}
	s := newSecret(t, nil, nil)
	want := bookmark.Set{Owner: "o", At: time.Time{}.Add(time.Second), Compared: true, Watches: marksAt("9", 7).Watches}
	if got := s.loadMarks(data.Bytes()).unclaimed["shop/apps"]; !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v", got)
	}
	if got := s.loadMarks(data.Bytes()[:40]).unclaimed; len(got) > 0 {
		t.Errorf("damaged marks give %+v", got)
	}
}

func TestAJournalIsRemovedOnlyIfAnotherFolderHasLedSince(t *testing.T) {
	dir := t.TempDir()
	journal := filepath.Join(dir, branch.JournalPrefix+"1")
	errWrite := os.WriteFile(journal, nil, 0o600)
	own, err := claimFolder(dir, "another") // an older release has used this folder
	if err := errors.Join(errWrite, err); err != nil {
		t.Fatal(err)
	}
	for _, last := range []string{"", own, "another"} {
		id, err := claimFolder(dir, last)
		_, errStat := os.Stat(journal)
		if isGone := errStat != nil; err != nil || id != own || isGone != (last == "another") {
			t.Errorf("after the folder %q: %q, %v, %v", last, id, err, errStat)
		}
	}
}
