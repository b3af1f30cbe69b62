package install

import "github.com/holdfast-gitops/holdfast/internal/helm/releases"

// withAlerts adds the address of notification-controller, if that runs beside a kustomize-controller. The team's Alerts then get the
// edits. Only a first install does this, so that an upgrade sends no new messages.
func (s survey) withAlerts(values releases.Values, c controller) releases.Values {
	for _, w := range s.workloads {
		if appliers[c.flavour] == Flux && w.Namespace == c.Namespace && w.Template.Labels["app"] == "notification-controller" {
			return values.With("notifications.eventsAddress", "http://notification-controller."+c.Namespace+".svc/")
		}
	}
	return values
}
