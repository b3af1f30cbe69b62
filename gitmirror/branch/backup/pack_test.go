package backup

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"fmt"
	"math/rand"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/holdfast-gitops/holdfast/gitmirror/branch"
	"github.com/holdfast-gitops/holdfast/internal/object"
)

// record returns an edit of a ConfigMap by alice, with a value of that size that cannot be compressed much.
func record(number uint64, target, name string, size int) branch.BackupRecord {
	value := make([]byte, size*3/4)
	rand.New(rand.NewSource(int64(number))).Read(value)
	return branch.BackupRecord{
		Number: number, Target: types.NamespacedName{Namespace: "shop", Name: target}, Author: "alice",
		Object: object.Identity{Version: "v1", Kind: "ConfigMap", Namespace: "shop", Name: name},
		Line:   fmt.Appendf(nil, `{"Value":%q}`, base64.StdEncoding.EncodeToString(value)),
	}
}

func TestTheStoredFormatOpens(t *testing.T) {
	var data bytes.Buffer
	zip := gzip.NewWriter(&data)
	fmt.Fprintln(zip, `{"Journal":"edits-1","Number":7,"Target":{"Namespace":"shop","Name":"apps"},"Later":true,`+
		`"Object":{"Group":"","Version":"v1","Kind":"ConfigMap","Namespace":"shop","Name":"web"},"Author":"alice","Line":{"Value":""}}`)
	zip.Close()
	got, err := unpack(data.Bytes())
	if diff := cmp.Diff(journals{"edits-1": {record(7, "apps", "web", 0)}}, got); diff != "" || err != nil {
		t.Errorf("%v (-want +got):\n%s", err, diff)
	}
}

func TestDamageLosesOnlyTheEditsBehindIt(t *testing.T) {
	data, _, err := pack(journals{"edits-1": {record(1, "apps", "web", 100), record(2, "apps", "db", 10_000)}})
	if err != nil {
		t.Fatal(err)
	}
	got, err := unpack(data[:len(data)/2])
	if len(got["edits-1"]) != 1 || err == nil {
		t.Errorf("read %d edits, %v", len(got["edits-1"]), err)
	}
}

func TestWhichEditsAreLeftOut(t *testing.T) {
	for _, row := range []struct {
		says    string
		records []branch.BackupRecord
		leftOut []uint64
	}{
		{"none within the bound", []branch.BackupRecord{record(1, "a", "x", 400_000), record(2, "a", "y", 400_000)}, nil},
		{"the newest of a target", []branch.BackupRecord{record(1, "a", "x", 600_000), record(2, "a", "y", 600_000)}, []uint64{2}},
		{"not a small one behind a large one", []branch.BackupRecord{record(1, "a", "x", 1_200_000), record(2, "a", "y", 10)}, []uint64{1}},
		{"the later ones of the same object", []branch.BackupRecord{record(1, "a", "x", 1_200_000), record(2, "a", "x", 10)}, []uint64{1, 2}},
		{"those of the target that needs most", []branch.BackupRecord{
			record(1, "a", "x", 450_000), record(2, "a", "y", 450_000), record(3, "b", "x", 400_000),
		}, []uint64{2}},
	} {
		t.Run(row.says, func(t *testing.T) {
			data, leftOut, err := pack(journals{"edits-1": row.records})
			if err != nil {
				t.Fatal(err)
			}
			var numbers []uint64
			for _, e := range leftOut {
				numbers = append(numbers, e.Number)
			}
			if diff := cmp.Diff(row.leftOut, numbers); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
			if kept, err := unpack(data); err != nil || len(kept["edits-1"])+len(leftOut) != len(row.records) {
				t.Errorf("it has %d edits, %v", len(kept["edits-1"]), err)
			}
		})
	}
}

func TestManyEditsFillWhatASecretMayHave(t *testing.T) {
	var records []branch.BackupRecord
	for number := range uint64(1500) {
		records = append(records, record(number, "apps", fmt.Sprint("web-", number), 1000))
	}
	data, leftOut, err := pack(journals{"edits-1": records})
	if err != nil || len(leftOut) == 0 || len(data) > corev1.MaxSecretSize || len(data) < corev1.MaxSecretSize*9/10 {
		t.Errorf("%d bytes, and %d edits are left out; %v", len(data), len(leftOut), err)
	}
}
