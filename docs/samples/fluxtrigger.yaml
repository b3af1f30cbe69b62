# Holds one Kustomization: Flux applies it only when the holder says so, one commit at a time.
apiVersion: holdfast.dev/v1alpha1
kind: FluxTrigger
metadata:
  name: team-a
  namespace: team-a
spec:
  #kubeProviderRef:
  #  name: default
  # Its source must follow the branch that the GitTarget writes.
  kustomizationRef:
    namespace: flux-system
    name: team-a
  # Local leaves the Kustomization's spec as it is, so flux reconcile works.
  # Stored keeps the Kustomization suspended between applies. Default: Local.
  #hold: Local
  # true pauses: no operation starts until it is false again. Default: false.
  #suspend: false
  # Who has set suspend, why, and when the holder removes it. holdfast suspend writes this.
  #pause:
  #  by: alice@example.org
  #  reason: the database is migrated
  #  until: "2030-01-02T15:00:00Z"
  #  rollback: false # only the holder of an Application sets this
  # How long an apply waits after an edit. Most pushes do not wait for it. Default: 30s. Maximum: 1h.
  #quietPeriod: 30s
  # How long to collect pushes that follow each other closely. Default: 1s.
  #pushDelay: 1s
  # How long a push waits while gitmirror is down. Then the holder applies it by itself. Default: 2m.
  #deadline: 2m
  # How many operations the status keeps. A short history makes pushes cheaper. Default: 5.
  #historyLimit: 5
  # RunIfTouched skips the run for a push that changes no file of this Kustomization. That is the default, unless an Alert sets a commit status.
  #onPush: RunIfTouched
  # How long a commit may wait if there are always new edits. Default: 5m.
  #maxWait: 5m
  # Also applies at the Kustomization's interval, if something has changed. Always applies at each interval. Default: Enabled.
  #driftCorrection: Enabled
  # What happens to the applied objects when the Kustomization is deleted while it is held. Resume (default): Flux does
  # what its deletionPolicy and prune say. Orphan: all objects stay.
  #onDelete: Resume
  # Whether to hold a Kustomization that manages Holdfast, Flux or Argo CD: Refuse (default) or Allow.
  #selfManaged: Refuse
