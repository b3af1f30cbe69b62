package api

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// The last column is the age, of which only the heading is compared.
func TestKubectlPrintsWhatAPersonLooksFor(t *testing.T) {
	for _, row := range []struct {
		kind string
		args string
		want []string
	}{
		{"KubeProvider", "", []string{"NAME READY AUDIT AGE", "printed True False"}},
		{"GitProvider", "-n team-a", []string{"NAME URL READY REASON AGE", "printed https://git.example.org/team-a/fleet.git False Unreachable"}},
		{"GitTarget", "-n team-a", []string{"NAME BRANCH PATH PUSHED READY REASON AGE", "printed main apps c0ffee Unknown Progressing"}},
		{"WatchRule", "-n team-a", []string{"NAME TARGET READY REASON AGE", "printed fleet False GitTargetNotFound"}},
		{"FluxTrigger", "-n team-a", []string{"NAME HELD OPERATION COMMIT BEHIND READY AGE", "printed Suspended Failed c0ffee <invalid> False"}},
		{"FluxTrigger", "-n team-a -o wide", []string{"NAME HELD OPERATION COMMIT BEHIND READY REASON APPLIER HOLDING HOLDER APPLIED PLAN REPAIRPENDING NEXT PAUSE MESSAGE AGE", "printed Suspended Failed c0ffee <invalid> False ApplyFailed app True Blocked paused"}},
		{"GitTarget", "-n team-a -o wide", []string{"NAME BRANCH PATH PUSHED READY REASON TRIGGER-KIND TRIGGER WAITING REFUSED TEMPORARY UNEDITABLE UNCHECKED NON-EDITOR DEBUGGING MODE CLUSTER NO-COMMITS NO-STAYS OVERRIDES MESSAGE AGE", `printed main apps c0ffee Unknown Progressing FluxTrigger app 2 1 1 3 4 agent alice default PushFailed never ["spec.images"]`}},
		{"ArgoCDTrigger", "-n team-a", []string{"NAME HELD SYNC COMMIT BEHIND READY AGE", "printed Suspended Failed c0ffee <invalid> False"}},
	} {
		t.Run(strings.TrimSpace(row.kind+" "+row.args), func(t *testing.T) {
			create(t, row.kind, "printed")
			out := kubectl(t, append([]string{"get", row.kind, "printed"}, strings.Fields(row.args)...)...)
			var got []string
			for i, line := range strings.Split(strings.TrimSpace(out), "\n") {
				words := strings.Fields(line)
				if i > 0 {
					words = words[:len(words)-1]
				}
				got = append(got, strings.Join(words, " "))
			}
			if diff := cmp.Diff(row.want, got); diff != "" {
				t.Errorf("(-want +got)\n%s", diff)
			}
		})
	}
}

func TestOneWordListsEverythingOfHoldfast(t *testing.T) {
	var want []string
	for kind := range full {
		create(t, kind, "listed")
		if kind != "KubeProvider" {
			want = append(want, strings.ToLower(kind)+".holdfast.dev/listed")
		}
	}
	slices.Sort(want)
	got := strings.Fields(kubectl(t, "-n", "team-a", "get", "holdfast", "-o", "name"))
	got = slices.DeleteFunc(got, func(name string) bool {
		return !strings.HasSuffix(name, "/listed") || strings.HasPrefix(name, "kubeprovider")
	})
	slices.Sort(got)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
}

func TestKubectlExplainsAField(t *testing.T) {
	for field, sentence := range map[string]string{
		"kubeprovider.spec.allowCrossNamespace.appliers": "Appliers lets a trigger hold a Kustomization or Application in another namespace, such as flux-system.",
		"kubeprovider.spec.accessFrom":                   "AccessFrom says which namespaces may use this cluster in GitTargets and triggers. Without it, every namespace may.",
		"gitprovider.spec.secretRef":                     "SecretRef names a Secret in this namespace with the credentials: keys username and password, or bearerToken.",
		"gittarget.spec.branch":                          "Branch to write. The GitProvider's allowedBranches must allow it.",
		"watchrule.spec.rules.apiGroups":                 `APIGroups of the resources. "" is the core group.`,
		"fluxtrigger.spec.quietPeriod":                   "QuietPeriod is how long an apply waits after an edit, in case more edits follow. A push waits for it only after a deletion or an edit of a Secret, and if Holdfast cannot delay the app's writes for a fresh edit. Default: 30s. Maximum: 1h.",
		"fluxtrigger.status.operation":                   "Operation is the newest apply.",
		"fluxtrigger":                                    "FluxTrigger holds one Kustomization: it applies nothing on its own, and the holder lets it apply one commit at a time.",
	} {
		t.Run(field, func(t *testing.T) {
			if out := kubectl(t, "explain", field); !strings.Contains(strings.Join(strings.Fields(out), " "), sentence) {
				t.Errorf("%q is not in\n%s", sentence, out)
			}
		})
	}
}
