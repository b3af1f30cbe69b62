# For Argo CD, in place of the FluxTrigger. Name it in applyTriggerRef of the GitTarget.
apiVersion: holdfast.dev/v1alpha1
kind: ArgoCDTrigger
metadata:
  name: apps
  namespace: team-a
spec:
  kubeProviderRef:
    name: default
  applicationRef:
    namespace: argocd
    name: team-a
  # The held Application that applies this one's manifest. Edits then become its inline Helm values. Default: none.
  #parentRef:
  #  namespace: argocd
  #  name: root
  # Local leaves the Application as it is, if the chart has argocd.localHold. Default: Stored.
  hold: Local
  # A stored hold turns automated sync off. Default: Refuse.
  automatedSync: TurnOff
  # A commit is synced when nothing has touched the folder for this time, or when it has waited for maxWait.
  quietPeriod: 30s
  maxWait: 5m
  # How long to wait after a push by others. A live edit still starts the whole quietPeriod. Default: quietPeriod.
  pushDelay: 1s
  # Immediate skips pushDelay if the branch had not moved for that long. Default: Delayed.
  firstPush: Immediate
  # How long a push waits while gitmirror is down. Then the holder applies it by itself. Default: it waits for gitmirror.
  deadline: 2m
  # How many operations the status keeps. A short history makes pushes cheaper. Default: 20.
  historyLimit: 5
  # RunIfNeeded starts no run for a commit of edits, which are live already. Default: Run.
  onEdit: RunIfNeeded
  # Remove also removes what an edit has added, after a revert or an undo. Default: Report.
  onTakeBack: Remove
  # KeepFields applies all but the fields of edits that are still on their way. Default: SpareObject.
  pendingEdits: KeepFields
  # Does what selfHeal of the Application would do, once all edits are in Git. Default: Disabled.
  driftCorrection: Enabled
  # Allow holds an Application that manages Holdfast, Argo CD or Flux itself. Default: Refuse.
  selfManaged: Refuse
  # true pauses the trigger: nothing is synced.
  suspend: false
  # Who has set suspend, why, and when the holder removes it. holdfast suspend writes this.
  #pause:
  #  by: alice@example.org
  #  reason: the database is migrated
  #  until: "2030-01-02T15:00:00Z"
  #  rollback: false
