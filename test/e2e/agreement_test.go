package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/holdfast-gitops/holdfast/sidecar/statuspage"
	"github.com/holdfast-gitops/holdfast/test/cluster"
	"github.com/holdfast-gitops/holdfast/test/scene"
)

// agreementBound is how long the page and holdfast status may differ. They are read one after the other, while an app may go on.
const agreementBound = 40 * time.Second

// pageAgreesWithStatus waits until the status page and holdfast status -A list the same triggers of a team, each with the same state
// and the same commit. It leaves the other teams out, whose stories may still run.
func pageAgreesWithStatus(ctx context.Context, t *scene.Team) {
	GinkgoHelper()
	url, kind := world.HolderStatusURL(), "FluxTrigger"
	if t.ArgoCD {
		url, kind = world.ArgoCDHolderURL(), "ArgoCDTrigger"
	}
	Eventually(ctx, func(g Gomega) {
		var page statuspage.Status
		g.Expect(json.Unmarshal([]byte(servedAt(url+"/status")), &page)).To(Succeed())
		said := holdfast(ctx, cluster.Admin, "status", "-A", "-o", "json")
		var rows []struct{ Kind, Namespace, Name, State, AppliedCommit string }
		g.Expect(json.Unmarshal([]byte(said.out), &rows)).To(Succeed(), said.errs)

		onPage, inStatus := map[string]string{}, map[string]string{}
		for _, app := range page.Appliers {
			if app.Trigger.Namespace == t.Name && app.Trigger.Kind == kind {
				onPage[app.Trigger.Name] = fmt.Sprint(app.State, " at ", app.AppliedCommit)
			}
		}
		for _, row := range rows {
			if row.Namespace == t.Name && row.Kind == kind {
				inStatus[row.Name] = fmt.Sprint(row.State, " at ", row.AppliedCommit)
			}
		}
		g.Expect(onPage).To(Equal(inStatus))
	}).WithTimeout(agreementBound).WithPolling(500*time.Millisecond).Should(Succeed(), "holdfast status agrees with the page")
}
