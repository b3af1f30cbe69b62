package sim

import (
	"slices"
	"strings"
	"testing"

	"github.com/holdfast-gitops/holdfast/api/v1alpha1"
)

func TestTheListOfSkips(t *testing.T) {
	push, fetch := deedNamed("a push"), deedNamed("flux reconcile source")
	isBehind := func(w *World) bool { return w.trigger().Status.BehindSince != nil }
	late := listArrives
	late.when = isBehind
	for _, row := range []struct {
		rule  string
		deeds []deed
		want  v1alpha1.OperationOrigin // of the last operation
	}{
		{"a listed app skips the push", []deed{untouchedPush, listArrives, fetch}, v1alpha1.OriginRequest},
		{"a late list stops the deadline", []deed{untouchedPush, fetch, late}, v1alpha1.OriginRequest},
		{"if gitmirror stops before the list, the deadline applies the push", []deed{untouchedPush, fetch}, v1alpha1.OriginDeadline},
		{"a list hides no later push", []deed{untouchedPush, listArrives, push, fetch}, v1alpha1.OriginDeadline},
		{"a late list hides no push that has come before it", []deed{untouchedPush, push, fetch, late}, v1alpha1.OriginDeadline},
	} {
		t.Run(row.rule, func(t *testing.T) {
			deeds := slices.Concat([]deed{deedNamed("a push, and a request"), mirrorFallsSilent}, row.deeds)
			w, err := run(plan{seed: 1, quick: true, deeds: deeds}, newVisits(), true)
			if err != nil {
				t.Fatalf("%s\n\n%v", strings.Join(w.told.lines, "\n"), err)
			}
			if st := w.trigger().Status; st.Operation.Origin != row.want || st.BehindSince != nil || st.Deadline != nil {
				t.Errorf("%s\n\nthe last operation is %+v, behind since %v", strings.Join(w.told.lines, "\n"), st.Operation, st.BehindSince)
			}
		})
	}
}

func TestALateOrLostListOfSkipsInManyOrders(t *testing.T) {
	for seed := uint64(1); seed <= seedsToTry(8, 120); seed++ {
		p := planOf(seed)
		deeds := slices.Concat(p.deeds[:1], []deed{untouchedPush, deedNamed("flux reconcile source")}, p.deeds[1:])
		if isLost := seed%4 == 0; !isLost {
			deeds = slices.Insert(deeds, 2+int(seed)%(len(deeds)-1), listArrives)
		}
		p.deeds = append(deeds, mirrorFallsSilent)
		if _, err := run(p, newVisits(), false); err != nil {
			replay(t, p, "-run TestALateOrLostListOfSkipsInManyOrders")
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}
