---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.21.0
  name: fluxtriggers.holdfast.dev
spec:
  group: holdfast.dev
  names:
    categories:
    - holdfast
    kind: FluxTrigger
    listKind: FluxTriggerList
    plural: fluxtriggers
    singular: fluxtrigger
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Held")].reason
      name: Held
      type: string
    - jsonPath: .status.operation.phase
      name: Operation
      type: string
    - jsonPath: .status.operation.commit
      name: Commit
      type: string
    - jsonPath: .status.behindSince
      name: Behind
      type: date
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      priority: 1
      type: string
    - jsonPath: .spec.kustomizationRef.name
      name: Applier
      priority: 1
      type: string
    - jsonPath: .status.conditions[?(@.type=="Held")].status
      name: Holding
      priority: 1
      type: string
    - jsonPath: .status.conditions[?(@.type=="HolderAvailable")].status
      name: Holder
      priority: 1
      type: string
    - jsonPath: .status.atRest.commit
      name: Applied
      priority: 1
      type: string
    - jsonPath: .status.gate.plan.verdict
      name: Plan
      priority: 1
      type: string
    - jsonPath: .status.repairPending
      name: RepairPending
      priority: 1
      type: boolean
    - jsonPath: .status.prefetch
      name: Next
      priority: 1
      type: string
    - jsonPath: .status.pause
      name: Pause
      priority: 1
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: Message
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: 'FluxTrigger holds one Kustomization: it applies nothing on its
          own, and the holder lets it apply one commit at a time.'
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: FluxTriggerSpec says which Kustomization to hold, and when
              to apply.
            properties:
              deadline:
                default: 2m
                description: |-
                  Deadline is how long a push may wait while gitmirror is down. After that, the holder applies the push by itself. If
                  gitmirror runs but requests no apply, the holder does so one minute after maxWait. A changed spec and a retry are
                  treated like a push. The holder waits longer only for a pause, a sync window, a gate, an open pull request, or a live
                  edit that Git lacks. Default: 2m. Minimum: 1s. Maximum: 24h.
                type: string
                x-kubernetes-validations:
                - message: deadline must be between 1s and 24h
                  rule: duration(self) >= duration('1s') && duration(self) <= duration('24h')
              driftCorrection:
                default: Enabled
                description: |-
                  DriftCorrection set to Enabled corrects drift when Flux or Argo CD would do so without Holdfast: at the interval of a
                  Kustomization, or when an Application with selfHeal is OutOfSync. The correction waits until all edits are in Git.
                  If nothing has changed, a Kustomization is applied only at each tenth interval. With Always, it is applied at each, which
                  suits an alert on the age of the last apply. For an Application, Always is the same as Enabled. Default: Enabled.
                enum:
                - Enabled
                - Always
                - Disabled
                type: string
              firstPush:
                description: FirstPush has no effect.
                enum:
                - Delayed
                - Immediate
                type: string
              historyLimit:
                default: 5
                description: |-
                  HistoryLimit is how many applies status.history keeps. A short history means less work for the API server at each push.
                  Default and minimum: 5. Maximum: 20.
                format: int32
                maximum: 20
                minimum: 5
                type: integer
              hold:
                default: Local
                description: |-
                  Hold is Local (default) or Stored. Under a local hold, only kustomize-controller sees the Kustomization as suspended, so
                  `flux reconcile`, `suspend` and `resume` work as always. A stored hold sets spec.suspend. The holder also chooses that if a local
                  hold is impossible or not enough, as with a gate. status.hold says which is in force.
                enum:
                - Stored
                - Local
                type: string
              kubeProviderRef:
                default:
                  name: default
                description: |-
                  KubeProviderRef names the cluster that has the Kustomization or Application. That may differ from the cluster to which
                  it applies. Default: default.
                properties:
                  name:
                    default: default
                    description: Name of the KubeProvider.
                    maxLength: 253
                    minLength: 1
                    type: string
                type: object
              kustomizationRef:
                description: KustomizationRef names the Kustomization to hold.
                properties:
                  name:
                    description: Name of the object.
                    maxLength: 253
                    minLength: 1
                    pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                    type: string
                  namespace:
                    description: Namespace of the object.
                    maxLength: 63
                    minLength: 1
                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                    type: string
                required:
                - name
                - namespace
                type: object
              maxWait:
                default: 5m
                description: |-
                  MaxWait is how long a commit may wait while further edits keep coming. After that,
                  Holdfast pushes the edits that it has collected, and applies the newest commit. Default: 5m. Maximum: 24h. A value below
                  quietPeriod counts as quietPeriod.
                type: string
                x-kubernetes-validations:
                - message: maxWait must be between 0s and 24h
                  rule: duration(self) >= duration('0s') && duration(self) <= duration('24h')
              onDelete:
                default: Resume
                description: |-
                  OnDelete says what happens to the applied objects when the Kustomization is deleted while it is held. Resume
                  (default) resumes it, so that Flux does what the Kustomization's own deletionPolicy and prune say. Orphan leaves
                  all objects in place, which is what Flux does with a suspended Kustomization.
                enum:
                - Resume
                - Orphan
                type: string
              onEdit:
                description: OnEdit has no effect.
                enum:
                - Run
                - RunIfNeeded
                type: string
              onPush:
                description: |-
                  OnPush says which pushes make Flux apply the Kustomization. With RunIfTouched, a push is skipped if it provably
                  changes no file that the Kustomization reads. Its status.lastAppliedRevision then still names the older commit. With Run, each
                  push to the branch is applied, which suits a pipeline that waits for its revision. Without this field, Run counts while an
                  Alert of Flux sets a commit status for the Kustomization, and RunIfTouched otherwise.
                enum:
                - Run
                - RunIfTouched
                type: string
              onSuspend:
                description: OnSuspend has no effect.
                enum:
                - Ignore
                - Pause
                type: string
              onTakeBack:
                description: OnTakeBack has no effect.
                enum:
                - Report
                - Remove
                type: string
              pause:
                description: |-
                  Pause says who has set suspend, why, and until when. It pauses nothing by itself, and the holder removes it when
                  suspend is false.
                properties:
                  by:
                    description: By is the user who has paused. The client writes
                      it, so only the audit log proves it.
                    maxLength: 256
                    type: string
                  reason:
                    description: Reason says why pushes must wait.
                    maxLength: 256
                    type: string
                  rollback:
                    description: |-
                      Rollback is true if the holder has paused, because a user has rolled the Application back. Turning automated sync on ends this
                      pause too, unless the Application has a gate, a parent or an ApplicationSet.
                    type: boolean
                  until:
                    description: 'Until is when the holder removes spec.suspend. Default:
                      the pause does not end by itself.'
                    format: date-time
                    type: string
                type: object
              pendingEdits:
                description: PendingEdits has no effect.
                enum:
                - SpareObject
                - KeepFields
                type: string
              pushDelay:
                default: 1s
                description: |-
                  PushDelay is how long Holdfast collects pushes that follow each other closely, counted from the first that waits. A push
                  does not wait at all if the branch had not moved for that long.
                  Default: 1s. A value above quietPeriod counts as quietPeriod.
                type: string
                x-kubernetes-validations:
                - message: pushDelay must be between 0s and 1h
                  rule: duration(self) >= duration('0s') && duration(self) <= duration('1h')
              quietPeriod:
                default: 30s
                description: |-
                  QuietPeriod is how long an apply waits after an edit, in case more edits follow. A push waits for it only after a deletion
                  or an edit of a Secret, and if Holdfast cannot delay the app's writes for a fresh edit.
                  Default: 30s. Maximum: 1h.
                type: string
                x-kubernetes-validations:
                - message: quietPeriod must be between 0s and 1h
                  rule: duration(self) >= duration('0s') && duration(self) <= duration('1h')
              selfManaged:
                default: Refuse
                description: |-
                  SelfManaged says whether to hold a Kustomization that manages Holdfast, Flux or Argo CD itself: their controllers,
                  their releases, their kinds or their namespaces. A fault in one of these could then not be repaired through Git.
                  Refuse (default) does not hold such a Kustomization; Allow does.
                enum:
                - Refuse
                - Allow
                type: string
              suspend:
                description: |-
                  Suspend pauses the app: it stays held, and no apply starts until this field is false again. An apply that has begun is
                  completed.
                type: boolean
            required:
            - kustomizationRef
            type: object
            x-kubernetes-validations:
            - message: kustomizationRef and kubeProviderRef are immutable; make a
                new FluxTrigger
              rule: self.kustomizationRef == oldSelf.kustomizationRef && self.kubeProviderRef
                == oldSelf.kubeProviderRef
          status:
            description: |-
              TriggerStatus is the status of every kind of trigger. gitmirror and the holder talk to each other through it: gitmirror
              writes request, repairPending, prefetch, noticedAt, clearance, obstacle, keep and the condition HolderAvailable; the holder writes
              the rest.
            properties:
              applierCluster:
                description: ApplierCluster is the uid of kube-system in the cluster
                  of the applier. Absent if that is the cluster of this trigger.
                type: string
              atRest:
                description: |-
                  AtRest is the Kustomization's status when it was last found held. If that status changes while the Kustomization
                  is held, an apply ran that the holder did not begin.
                properties:
                  applierUID:
                    description: ApplierUID is the Kustomization's uid.
                    type: string
                  commit:
                    description: Commit is the commit that was applied last. An Application's
                      own history lacks the syncs of single objects.
                    type: string
                  firstInputsDigest:
                    description: FirstInputsDigest identifies the versions of an Application's
                      charts when the hold began.
                    type: string
                  firstSpecDigest:
                    description: FirstSpecDigest identifies the applier's spec when
                      the hold began.
                    type: string
                  historyDigest:
                    description: HistoryDigest is the digest in the first entry of
                      status.history.
                    type: string
                  historyStatus:
                    description: HistoryStatus is the status in the first entry of
                      status.history.
                    type: string
                  historyTotal:
                    description: |-
                      HistoryTotal is totalReconciliations in the first entry of status.history. For an Application, it counts the full
                      syncs.
                    format: int64
                    type: integer
                  readyReason:
                    description: ReadyReason is the reason of the Ready condition.
                      It distinguishes two changes within the same second.
                    type: string
                  readyTransition:
                    description: ReadyTransition is when the Ready condition last
                      changed, in whole seconds.
                    format: date-time
                    type: string
                  sync:
                    description: Sync identifies the newest sync of an Application
                      that has ended, by its start and who started it.
                    type: string
                required:
                - applierUID
                type: object
              behindSince:
                description: |-
                  BehindSince is since when the source has had a commit that is not applied, UTC. Absent if its newest commit is
                  applied. It can appear some seconds late.
                format: date-time
                type: string
              clearance:
                description: Clearance is gitmirror's answer to it.
                properties:
                  commit:
                    description: Commit is the only commit that the run may apply,
                      because these lists may be wrong for another. Absent if any
                      commit will do.
                    type: string
                  editsDeployed:
                    description: EditsDeployed is true if each edit in Git has been
                      applied. `flux reconcile` may then apply a source that cannot
                      fetch.
                    type: boolean
                  handOver:
                    description: HandOver are the objects whose edited fields the
                      applier gets before the run.
                    items:
                      description: HandedObject is an object whose edited fields the
                        applier gets before a run. The run then removes those that
                        its commit lacks.
                      properties:
                        delete:
                          description: Delete is true if an edit has created the object,
                            and is taken back. The holder deletes it if the applier
                            prunes.
                          type: boolean
                        digests:
                          description: Digests say against which values some of Fields
                            are kept. A field without an entry is kept against any
                            value.
                          items:
                            description: FieldDigests has the values of a field whose
                              edit waits or is in review. If the applier writes any
                              other value, that value wins.
                            properties:
                              key:
                                description: Key identifies the key of the digests.
                                  With another key, the field is kept against any
                                  value.
                                type: string
                              path:
                                description: Path leads from the root of the object
                                  to the field.
                                items:
                                  description: FieldStep is one step of the path to
                                    a field.
                                  properties:
                                    key:
                                      description: Key in a map. Absent for a step
                                        into a list.
                                      type: string
                                    keys:
                                      description: Keys identify the element for the
                                        API server, as JSON, such as {"mountPath":"/data"}.
                                        Without them, the name selects it.
                                      type: string
                                    name:
                                      description: Name of an element in a list. Absent
                                        for a step into a map.
                                      type: string
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              values:
                                description: Values are the keyed digests of the edited
                                  value, and of those that the edit has replaced in
                                  the cluster and in Git.
                                items:
                                  type: string
                                type: array
                                x-kubernetes-list-type: atomic
                            required:
                            - key
                            - path
                            - values
                            type: object
                          maxItems: 50
                          type: array
                          x-kubernetes-list-type: atomic
                        edits:
                          description: Edits identifies the edits that gitmirror knew
                            of. The holder only repeats it.
                          type: string
                        fields:
                          description: |-
                            Fields are those that edits have set or removed, each with all that is below it. remove is true only if an edit has
                            added the field, and Git is known not to keep that edit, as after a revert or an undo.
                          items:
                            description: UndoneField is a field that an undo changes.
                            properties:
                              path:
                                description: Path leads from the root of the object
                                  to the field.
                                items:
                                  description: FieldStep is one step of the path to
                                    a field.
                                  properties:
                                    key:
                                      description: Key in a map. Absent for a step
                                        into a list.
                                      type: string
                                    keys:
                                      description: Keys identify the element for the
                                        API server, as JSON, such as {"mountPath":"/data"}.
                                        Without them, the name selects it.
                                      type: string
                                    name:
                                      description: Name of an element in a list. Absent
                                        for a step into a map.
                                      type: string
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              remove:
                                description: Remove reports whether the edit has added
                                  the field. Otherwise the field gets its old value.
                                type: boolean
                            required:
                            - path
                            type: object
                          maxItems: 50
                          type: array
                          x-kubernetes-list-type: atomic
                        group:
                          description: Group of the object. Optional.
                          type: string
                        helmRelease:
                          description: HelmRelease is set if helm-controller writes
                            the object, for this release of the Kustomization.
                          properties:
                            name:
                              description: Name of the object.
                              maxLength: 253
                              minLength: 1
                              pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                              type: string
                            namespace:
                              description: Namespace of the object.
                              maxLength: 63
                              minLength: 1
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                              type: string
                          required:
                          - name
                          - namespace
                          type: object
                        kind:
                          description: Kind of the object.
                          type: string
                        managers:
                          description: Managers are the field managers of the editors.
                            Only they lose the fields, so a field of an operator stays.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        name:
                          description: Name of the object.
                          type: string
                        namespace:
                          description: Namespace of the object. Absent if it has none.
                          type: string
                        restarted:
                          description: Restarted is true if the object has the annotation
                            of kubectl rollout restart, which the run must not remove.
                          type: boolean
                        staying:
                          description: Staying are the refused edits of the object
                            that stay, oldest first.
                          items:
                            description: |-
                              StayingEdit is a refused edit whose fields the injector keeps, for as long as the applier writes the values that the edit has
                              replaced. Any other value for one of its fields ends the whole edit. A trigger also lists a new edit in this form, for two minutes
                              after a write was delayed for it.
                            properties:
                              author:
                                description: Author is the username of the editor.
                                  Absent if it is not known.
                                type: string
                              commit:
                                description: Commit is the tip of the app's branch
                                  when the edit was refused. The edit ends if a later
                                  commit has had its value.
                                maxLength: 64
                                type: string
                              debugging:
                                description: Debugging reports whether the edit was
                                  made after holdfast debug. It is then undone at
                                  its end.
                                type: boolean
                              fields:
                                description: Fields that the edit has set or removed.
                                items:
                                  description: |-
                                    StayingField names a field and its values. A value may be a password, so each stands as a digest, with a key that only gitmirror
                                    and the injector read.
                                  properties:
                                    elementDepth:
                                      description: |-
                                        ElementDepth is the number of steps of Path that lead to an element which a user has removed and added again. That element keeps
                                        its position in its list. Absent for any other field.
                                      format: int32
                                      type: integer
                                    follows:
                                      description: |-
                                        Follows is true for a label or annotation that has changed with the other fields, as a checksum does with kubectl rollout undo.
                                        Another value for it ends only this field.
                                      type: boolean
                                    inGit:
                                      description: InGit are the digests of the value
                                        that Git has given at the time of the edit,
                                        in each spelling. Absent if Replaced has that
                                        value.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    live:
                                      description: Live is the digest of the value
                                        that the edit has left.
                                      type: string
                                    path:
                                      description: Path leads from the root of the
                                        object to the field.
                                      items:
                                        description: FieldStep is one step of the
                                          path to a field.
                                        properties:
                                          key:
                                            description: Key in a map. Absent for
                                              a step into a list.
                                            type: string
                                          keys:
                                            description: Keys identify the element
                                              for the API server, as JSON, such as
                                              {"mountPath":"/data"}. Without them,
                                              the name selects it.
                                            type: string
                                          name:
                                            description: Name of an element in a list.
                                              Absent for a step into a map.
                                            type: string
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    replaced:
                                      description: Replaced are the digests of the
                                        field's other values since the last apply.
                                        The first is the one that the applier writes.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  required:
                                  - live
                                  - path
                                  type: object
                                maxItems: 50
                                type: array
                                x-kubernetes-list-type: atomic
                              id:
                                description: ID of the edit.
                                maxLength: 64
                                type: string
                              images:
                                description: |-
                                  Images are those of the containers in which the edit has changed command or args, or has removed a probe. They are not
                                  kept, and a new one ends the edit.
                                items:
                                  description: |-
                                    StayingField names a field and its values. A value may be a password, so each stands as a digest, with a key that only gitmirror
                                    and the injector read.
                                  properties:
                                    elementDepth:
                                      description: |-
                                        ElementDepth is the number of steps of Path that lead to an element which a user has removed and added again. That element keeps
                                        its position in its list. Absent for any other field.
                                      format: int32
                                      type: integer
                                    follows:
                                      description: |-
                                        Follows is true for a label or annotation that has changed with the other fields, as a checksum does with kubectl rollout undo.
                                        Another value for it ends only this field.
                                      type: boolean
                                    inGit:
                                      description: InGit are the digests of the value
                                        that Git has given at the time of the edit,
                                        in each spelling. Absent if Replaced has that
                                        value.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    live:
                                      description: Live is the digest of the value
                                        that the edit has left.
                                      type: string
                                    path:
                                      description: Path leads from the root of the
                                        object to the field.
                                      items:
                                        description: FieldStep is one step of the
                                          path to a field.
                                        properties:
                                          key:
                                            description: Key in a map. Absent for
                                              a step into a list.
                                            type: string
                                          keys:
                                            description: Keys identify the element
                                              for the API server, as JSON, such as
                                              {"mountPath":"/data"}. Without them,
                                              the name selects it.
                                            type: string
                                          name:
                                            description: Name of an element in a list.
                                              Absent for a step into a map.
                                            type: string
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    replaced:
                                      description: Replaced are the digests of the
                                        field's other values since the last apply.
                                        The first is the one that the applier writes.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  required:
                                  - live
                                  - path
                                  type: object
                                maxItems: 50
                                type: array
                                x-kubernetes-list-type: atomic
                              until:
                                description: Until is when the injector stops keeping
                                  the fields, UTC.
                                format: date-time
                                type: string
                            required:
                            - fields
                            - id
                            - until
                            type: object
                          maxItems: 50
                          type: array
                          x-kubernetes-list-type: atomic
                        uid:
                          description: UID of the object. Another object of the same
                            name is not meant.
                          type: string
                        upgrade:
                          description: Upgrade is true if the HelmRelease needs an
                            upgrade, even if the run does not change it.
                          type: boolean
                        version:
                          description: Version of the object's API group.
                          type: string
                      required:
                      - kind
                      - name
                      - uid
                      - version
                      type: object
                    maxItems: 200
                    type: array
                    x-kubernetes-list-type: atomic
                  id:
                    description: ID of the ClearanceRequest.
                    type: string
                  keep:
                    description: |-
                      Keep are the objects of status.keep whose edits the run would undo. It starts only if their fields are kept, and applies no
                      other commit.
                    items:
                      description: ObjectReference names an object of any kind.
                      properties:
                        group:
                          description: Group of the object. Optional.
                          type: string
                        kind:
                          description: Kind of the object.
                          type: string
                        name:
                          description: Name of the object.
                          type: string
                        namespace:
                          description: Namespace of the object. Absent if it has none.
                          type: string
                      required:
                      - kind
                      - name
                      type: object
                    maxItems: 200
                    type: array
                    x-kubernetes-list-type: atomic
                  obstacle:
                    description: Obstacle says why the holder must wait. Absent if
                      it may go on.
                    type: string
                  reason:
                    description: |-
                      Reason is WaitingForReview if the obstacle is a pull request. The holder then refuses a user's request, because a
                      review can take days.
                    type: string
                  spare:
                    description: Spare are objects with edits that cannot be pushed.
                      The run skips them.
                    items:
                      description: ObjectReference names an object of any kind.
                      properties:
                        group:
                          description: Group of the object. Optional.
                          type: string
                        kind:
                          description: Kind of the object.
                          type: string
                        name:
                          description: Name of the object.
                          type: string
                        namespace:
                          description: Namespace of the object. Absent if it has none.
                          type: string
                      required:
                      - kind
                      - name
                      type: object
                    maxItems: 200
                    type: array
                    x-kubernetes-list-type: atomic
                  token:
                    description: Token is new each time that an obstacle ends. The
                      holder fetches the branch after it has seen the token.
                    type: string
                required:
                - id
                type: object
              clearanceRequest:
                description: ClearanceRequest is there while a user's request or a
                  hand-back waits.
                properties:
                  id:
                    description: ID of the user's request, or of the hand-back.
                    type: string
                  since:
                    description: Since is when the holder asked, UTC. Without an answer
                      in ten seconds, it takes gitmirror for stopped.
                    format: date-time
                    type: string
                required:
                - id
                - since
                type: object
              conditions:
                description: 'Conditions: Ready, Reconciling, Stalled, Configured,
                  Held, HolderAvailable.'
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: |-
                        lastTransitionTime is the last time the condition transitioned from one status to another.
                        This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable.
                      format: date-time
                      type: string
                    message:
                      description: |-
                        message is a human readable message indicating details about the transition.
                        This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: |-
                        observedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: |-
                        reason contains a programmatic identifier indicating the reason for the condition's last transition.
                        Producers of specific condition types may define expected values and meanings for this field,
                        and whether the values are considered a guaranteed API.
                        The value should be a CamelCase string.
                        This field may not be empty.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              deadline:
                description: Deadline is there while an apply is due that gitmirror
                  has not asked for.
                properties:
                  cause:
                    description: Cause says why gitmirror has not asked. It is set
                      together with requestID.
                    maxLength: 1024
                    type: string
                  obstacle:
                    description: Obstacle says why nothing was applied when the deadline
                      passed last time. The holder tries again at the next deadline.
                    properties:
                      message:
                        description: Message for the user.
                        maxLength: 1024
                        type: string
                      reason:
                        description: Reason becomes the reason of the trigger's condition
                          Ready.
                        maxLength: 64
                        pattern: ^[A-Za-z]+$
                        type: string
                      reviewBranch:
                        description: ReviewBranch is the branch of the pull request
                          for which the apply waits. Optional.
                        maxLength: 300
                        type: string
                    required:
                    - message
                    - reason
                    type: object
                  reason:
                    description: Reason says why the applier would run now if it were
                      not held.
                    enum:
                    - Manual
                    - Repair
                    - Refusal
                    - ForeignCommit
                    - Publish
                    - CatchUp
                    - SpecChanged
                    - Dependency
                    - Drift
                    type: string
                  requestID:
                    description: RequestID is set once the deadline has passed. The
                      holder's own operation has this id.
                    maxLength: 64
                    type: string
                  since:
                    description: Since is when the clock started, UTC.
                    format: date-time
                    type: string
                required:
                - reason
                - since
                type: object
              driftAt:
                description: DriftAt has no effect. Earlier releases have stored it,
                  and the holder removes it.
                format: date-time
                type: string
              dryRuns:
                additionalProperties:
                  description: |-
                    DryRun asks the holder whether the app may apply a live object that is about to get a file. gitmirror writes the question, the holder
                    adds the result, and gitmirror removes both.
                  properties:
                    object:
                      description: Object is the live object.
                      properties:
                        group:
                          description: Group of the object. Optional.
                          type: string
                        kind:
                          description: Kind of the object.
                          type: string
                        name:
                          description: Name of the object.
                          type: string
                        namespace:
                          description: Namespace of the object. Absent if it has none.
                          type: string
                        version:
                          description: Version of the object's API group.
                          type: string
                      required:
                      - kind
                      - name
                      - version
                      type: object
                    result:
                      description: Result is Accepted, NoRight, NotPermitted, Rejected
                        or Unknown. Absent until the holder has answered.
                      type: string
                    uid:
                      description: UID of the object. Another object of the same name
                        is not meant.
                      type: string
                  required:
                  - object
                  - uid
                  type: object
                description: DryRuns ask the holder whether the app may apply new
                  objects, by the name of the GitTarget that asks. An entry lasts
                  for seconds.
                type: object
              due:
                description: Due is why the applier would run now if it were alone,
                  without a new commit. gitmirror asks for that at a safe moment.
                enum:
                - Manual
                - Repair
                - Refusal
                - ForeignCommit
                - Publish
                - CatchUp
                - SpecChanged
                - Dependency
                - Drift
                type: string
              gate:
                description: Gate has the GitOpsSource that the holder enforces, and
                  the newest plan. Absent if no source names the trigger.
                properties:
                  earlier:
                    description: Earlier is the policy from before the source was
                      loosened or deleted, while it still counts.
                    properties:
                      inGit:
                        description: InGit is true if an applier applies the source.
                        type: boolean
                      replacedAt:
                        description: ReplacedAt is when the holder found the source
                          loosened or deleted, UTC. Only an earlier policy has it.
                        format: date-time
                        type: string
                      safety:
                        description: Safety is spec.safety of the source.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      signedBy:
                        description: SignedBy is the Secret with the trusted keys.
                          Absent if commits need no signature.
                        type: string
                    type: object
                  fenced:
                    description: Fenced is true if the API server keeps a parent from
                      resuming the applier, and from deleting an Application with
                      its objects.
                    type: boolean
                  plan:
                    description: Plan is the newest one. Absent before the first request.
                    properties:
                      actions:
                        description: 'Actions are the first 200 that are no NoOp:
                          the blocked ones, then other deletions, then the rest.'
                        items:
                          description: PlannedAction is one line of a plan.
                          properties:
                            action:
                              description: Action is what the apply does.
                              enum:
                              - Create
                              - Adopt
                              - Update
                              - Replace
                              - Delete
                              - NoOp
                              - Conflict
                              type: string
                            note:
                              description: Note names the other applier, or the objects
                                that go with this one.
                              type: string
                            object:
                              description: Object is what it does it to.
                              properties:
                                group:
                                  description: Group of the object. Optional.
                                  type: string
                                kind:
                                  description: Kind of the object.
                                  type: string
                                name:
                                  description: Name of the object.
                                  type: string
                                namespace:
                                  description: Namespace of the object. Absent if
                                    it has none.
                                  type: string
                              required:
                              - kind
                              - name
                              type: object
                            rule:
                              description: Rule is the field of spec.safety that blocks
                                it. Absent if none does.
                              type: string
                          required:
                          - action
                          - object
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                      approver:
                        description: Approver is the user who approved it.
                        type: string
                      at:
                        description: At is when it was planned, UTC.
                        format: date-time
                        type: string
                      basis:
                        description: Basis identifies the policy, the approval and
                          the applier's spec that the verdict is for.
                        type: string
                      commit:
                        description: Commit that was planned.
                        type: string
                      digest:
                        description: Digest identifies the blocked actions and all
                          deletions, for an approval. Absent if there is nothing to
                          approve.
                        type: string
                      message:
                        description: Message says why it is blocked, or would be.
                        type: string
                      prunes:
                        description: Prunes is true if the apply deletes an object
                          that has left Git.
                        type: boolean
                      signer:
                        description: Signer is the trusted key that vouches for the
                          commit.
                        type: string
                      summary:
                        description: Summary counts the actions, such as "1 Update,
                          9 NoOp".
                        type: string
                      tree:
                        description: Tree is the hash of the applier's folder in the
                          commit.
                        type: string
                      verdict:
                        description: Verdict is Pending, Allowed, Approved, Reported
                          or Blocked.
                        type: string
                    required:
                    - at
                    - commit
                    - verdict
                    type: object
                  policy:
                    description: Policy is what that version says.
                    properties:
                      inGit:
                        description: InGit is true if an applier applies the source.
                        type: boolean
                      replacedAt:
                        description: ReplacedAt is when the holder found the source
                          loosened or deleted, UTC. Only an earlier policy has it.
                        format: date-time
                        type: string
                      safety:
                        description: Safety is spec.safety of the source.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      signedBy:
                        description: SignedBy is the Secret with the trusted keys.
                          Absent if commits need no signature.
                        type: string
                    type: object
                  source:
                    description: Source is the name of the GitOpsSource.
                    type: string
                  version:
                    description: Version is its uid and generation. It is empty if
                      the source is deleted.
                    type: string
                required:
                - source
                - version
                type: object
              history:
                description: |-
                  History is the last operations, newest first, up to spec.historyLimit. One that only repeats the newest entry, as a correction
                  of drift at the same commit does, gets no entry. It always keeps the
                  last one that applied all objects, and the last resume by another client. All but the
                  newest lack before, generation, controller, specDigest, inputsDigest, sourceRef and freezeToken.
                items:
                  description: Operation is one apply. The holder records it before
                    it resumes the Kustomization.
                  properties:
                    abandoned:
                      description: Abandoned is the reason why the operation has failed
                        already, while the holder still waits for its end.
                      type: string
                    allIfOutOfSync:
                      description: AllIfOutOfSync says that the operation drops Objects,
                        if any object differs from the commit.
                      type: boolean
                    appliedRevision:
                      description: AppliedRevision is the revision that the controller
                        reported as applied at the end of the operation.
                      type: string
                    applierUID:
                      description: ApplierUID is the Kustomization's uid.
                      type: string
                    before:
                      description: Before is the Kustomization's status before the
                        resume. Absent if nothing had ever been applied.
                      properties:
                        historyDigest:
                          description: HistoryDigest is the digest in the first entry
                            of status.history.
                          type: string
                        historyStatus:
                          description: HistoryStatus is the status in the first entry
                            of status.history.
                          type: string
                        historyTotal:
                          description: |-
                            HistoryTotal is totalReconciliations in the first entry of status.history. For an Application, it counts the full
                            syncs.
                          format: int64
                          type: integer
                        readyReason:
                          description: ReadyReason is the reason of the Ready condition.
                            It distinguishes two changes within the same second.
                          type: string
                        readyTransition:
                          description: ReadyTransition is when the Ready condition
                            last changed, in whole seconds.
                          format: date-time
                          type: string
                        sync:
                          description: Sync identifies the newest sync of an Application
                            that has ended, by its start and who started it.
                          type: string
                      type: object
                    by:
                      description: |-
                        By is the field manager, other than the holder's, that resumed the Kustomization during this operation or, if the
                        origin is External, caused it. If there were several, it is the last.
                      maxLength: 256
                      type: string
                    charts:
                      description: Charts are the versions that the operation syncs,
                        of the sources of an Application that are not in Git.
                      items:
                        description: ChartVersion is the version of a chart of an
                          Application that is not in the repository of its GitTarget.
                        properties:
                          name:
                            description: Name of the chart, or of its Git repository.
                            type: string
                          version:
                            description: Version of the chart. It is a digest if the
                              source's repoURL begins with oci://, and a commit for
                              a chart in Git.
                            type: string
                        required:
                        - name
                        - version
                        type: object
                      type: array
                      x-kubernetes-list-type: atomic
                    commit:
                      description: |-
                        Commit to apply, as a full hash. If the origin is External, it is the commit that was applied, as soon as that is
                        known.
                      type: string
                    controller:
                      description: |-
                        Controller is the kustomize-controller process that was the leader when the Kustomization was last resumed or
                        suspended, as its Lease names it. Without leader election, it is the Lease of the holder in the same pod.
                      type: string
                    finishedAt:
                      description: FinishedAt is when the operation ended, UTC.
                      format: date-time
                      type: string
                    freezeToken:
                      description: |-
                        FreezeToken is the value of reconcile.fluxcd.io/requestedAt with which the GitRepository was suspended during
                        this operation. It is resumed before the operation ends. Absent if the GitRepository was not suspended.
                      type: string
                    generation:
                      description: |-
                        Generation is the Kustomization's metadata.generation when the operation was recorded. While it is the same, the
                        Kustomization has not been resumed. Absent if the operation was not recorded beforehand.
                      format: int64
                      type: integer
                    handOver:
                      description: HandOver has the edited objects that the applier
                        gets. Absent if there are none.
                      properties:
                        objects:
                          description: Objects of the request. The history leaves
                            them out.
                          items:
                            description: HandedObject is an object whose edited fields
                              the applier gets before a run. The run then removes
                              those that its commit lacks.
                            properties:
                              delete:
                                description: Delete is true if an edit has created
                                  the object, and is taken back. The holder deletes
                                  it if the applier prunes.
                                type: boolean
                              digests:
                                description: Digests say against which values some
                                  of Fields are kept. A field without an entry is
                                  kept against any value.
                                items:
                                  description: FieldDigests has the values of a field
                                    whose edit waits or is in review. If the applier
                                    writes any other value, that value wins.
                                  properties:
                                    key:
                                      description: Key identifies the key of the digests.
                                        With another key, the field is kept against
                                        any value.
                                      type: string
                                    path:
                                      description: Path leads from the root of the
                                        object to the field.
                                      items:
                                        description: FieldStep is one step of the
                                          path to a field.
                                        properties:
                                          key:
                                            description: Key in a map. Absent for
                                              a step into a list.
                                            type: string
                                          keys:
                                            description: Keys identify the element
                                              for the API server, as JSON, such as
                                              {"mountPath":"/data"}. Without them,
                                              the name selects it.
                                            type: string
                                          name:
                                            description: Name of an element in a list.
                                              Absent for a step into a map.
                                            type: string
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    values:
                                      description: Values are the keyed digests of
                                        the edited value, and of those that the edit
                                        has replaced in the cluster and in Git.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  required:
                                  - key
                                  - path
                                  - values
                                  type: object
                                maxItems: 50
                                type: array
                                x-kubernetes-list-type: atomic
                              edits:
                                description: Edits identifies the edits that gitmirror
                                  knew of. The holder only repeats it.
                                type: string
                              fields:
                                description: |-
                                  Fields are those that edits have set or removed, each with all that is below it. remove is true only if an edit has
                                  added the field, and Git is known not to keep that edit, as after a revert or an undo.
                                items:
                                  description: UndoneField is a field that an undo
                                    changes.
                                  properties:
                                    path:
                                      description: Path leads from the root of the
                                        object to the field.
                                      items:
                                        description: FieldStep is one step of the
                                          path to a field.
                                        properties:
                                          key:
                                            description: Key in a map. Absent for
                                              a step into a list.
                                            type: string
                                          keys:
                                            description: Keys identify the element
                                              for the API server, as JSON, such as
                                              {"mountPath":"/data"}. Without them,
                                              the name selects it.
                                            type: string
                                          name:
                                            description: Name of an element in a list.
                                              Absent for a step into a map.
                                            type: string
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    remove:
                                      description: Remove reports whether the edit
                                        has added the field. Otherwise the field gets
                                        its old value.
                                      type: boolean
                                  required:
                                  - path
                                  type: object
                                maxItems: 50
                                type: array
                                x-kubernetes-list-type: atomic
                              group:
                                description: Group of the object. Optional.
                                type: string
                              helmRelease:
                                description: HelmRelease is set if helm-controller
                                  writes the object, for this release of the Kustomization.
                                properties:
                                  name:
                                    description: Name of the object.
                                    maxLength: 253
                                    minLength: 1
                                    pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                    type: string
                                  namespace:
                                    description: Namespace of the object.
                                    maxLength: 63
                                    minLength: 1
                                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                    type: string
                                required:
                                - name
                                - namespace
                                type: object
                              kind:
                                description: Kind of the object.
                                type: string
                              managers:
                                description: Managers are the field managers of the
                                  editors. Only they lose the fields, so a field of
                                  an operator stays.
                                items:
                                  type: string
                                type: array
                                x-kubernetes-list-type: atomic
                              name:
                                description: Name of the object.
                                type: string
                              namespace:
                                description: Namespace of the object. Absent if it
                                  has none.
                                type: string
                              restarted:
                                description: Restarted is true if the object has the
                                  annotation of kubectl rollout restart, which the
                                  run must not remove.
                                type: boolean
                              staying:
                                description: Staying are the refused edits of the
                                  object that stay, oldest first.
                                items:
                                  description: |-
                                    StayingEdit is a refused edit whose fields the injector keeps, for as long as the applier writes the values that the edit has
                                    replaced. Any other value for one of its fields ends the whole edit. A trigger also lists a new edit in this form, for two minutes
                                    after a write was delayed for it.
                                  properties:
                                    author:
                                      description: Author is the username of the editor.
                                        Absent if it is not known.
                                      type: string
                                    commit:
                                      description: Commit is the tip of the app's
                                        branch when the edit was refused. The edit
                                        ends if a later commit has had its value.
                                      maxLength: 64
                                      type: string
                                    debugging:
                                      description: Debugging reports whether the edit
                                        was made after holdfast debug. It is then
                                        undone at its end.
                                      type: boolean
                                    fields:
                                      description: Fields that the edit has set or
                                        removed.
                                      items:
                                        description: |-
                                          StayingField names a field and its values. A value may be a password, so each stands as a digest, with a key that only gitmirror
                                          and the injector read.
                                        properties:
                                          elementDepth:
                                            description: |-
                                              ElementDepth is the number of steps of Path that lead to an element which a user has removed and added again. That element keeps
                                              its position in its list. Absent for any other field.
                                            format: int32
                                            type: integer
                                          follows:
                                            description: |-
                                              Follows is true for a label or annotation that has changed with the other fields, as a checksum does with kubectl rollout undo.
                                              Another value for it ends only this field.
                                            type: boolean
                                          inGit:
                                            description: InGit are the digests of
                                              the value that Git has given at the
                                              time of the edit, in each spelling.
                                              Absent if Replaced has that value.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          live:
                                            description: Live is the digest of the
                                              value that the edit has left.
                                            type: string
                                          path:
                                            description: Path leads from the root
                                              of the object to the field.
                                            items:
                                              description: FieldStep is one step of
                                                the path to a field.
                                              properties:
                                                key:
                                                  description: Key in a map. Absent
                                                    for a step into a list.
                                                  type: string
                                                keys:
                                                  description: Keys identify the element
                                                    for the API server, as JSON, such
                                                    as {"mountPath":"/data"}. Without
                                                    them, the name selects it.
                                                  type: string
                                                name:
                                                  description: Name of an element
                                                    in a list. Absent for a step into
                                                    a map.
                                                  type: string
                                              type: object
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          replaced:
                                            description: Replaced are the digests
                                              of the field's other values since the
                                              last apply. The first is the one that
                                              the applier writes.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - live
                                        - path
                                        type: object
                                      maxItems: 50
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    id:
                                      description: ID of the edit.
                                      maxLength: 64
                                      type: string
                                    images:
                                      description: |-
                                        Images are those of the containers in which the edit has changed command or args, or has removed a probe. They are not
                                        kept, and a new one ends the edit.
                                      items:
                                        description: |-
                                          StayingField names a field and its values. A value may be a password, so each stands as a digest, with a key that only gitmirror
                                          and the injector read.
                                        properties:
                                          elementDepth:
                                            description: |-
                                              ElementDepth is the number of steps of Path that lead to an element which a user has removed and added again. That element keeps
                                              its position in its list. Absent for any other field.
                                            format: int32
                                            type: integer
                                          follows:
                                            description: |-
                                              Follows is true for a label or annotation that has changed with the other fields, as a checksum does with kubectl rollout undo.
                                              Another value for it ends only this field.
                                            type: boolean
                                          inGit:
                                            description: InGit are the digests of
                                              the value that Git has given at the
                                              time of the edit, in each spelling.
                                              Absent if Replaced has that value.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          live:
                                            description: Live is the digest of the
                                              value that the edit has left.
                                            type: string
                                          path:
                                            description: Path leads from the root
                                              of the object to the field.
                                            items:
                                              description: FieldStep is one step of
                                                the path to a field.
                                              properties:
                                                key:
                                                  description: Key in a map. Absent
                                                    for a step into a list.
                                                  type: string
                                                keys:
                                                  description: Keys identify the element
                                                    for the API server, as JSON, such
                                                    as {"mountPath":"/data"}. Without
                                                    them, the name selects it.
                                                  type: string
                                                name:
                                                  description: Name of an element
                                                    in a list. Absent for a step into
                                                    a map.
                                                  type: string
                                              type: object
                                            type: array
                                            x-kubernetes-list-type: atomic
                                          replaced:
                                            description: Replaced are the digests
                                              of the field's other values since the
                                              last apply. The first is the one that
                                              the applier writes.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - live
                                        - path
                                        type: object
                                      maxItems: 50
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    until:
                                      description: Until is when the injector stops
                                        keeping the fields, UTC.
                                      format: date-time
                                      type: string
                                  required:
                                  - fields
                                  - id
                                  - until
                                  type: object
                                maxItems: 50
                                type: array
                                x-kubernetes-list-type: atomic
                              uid:
                                description: UID of the object. Another object of
                                  the same name is not meant.
                                type: string
                              upgrade:
                                description: Upgrade is true if the HelmRelease needs
                                  an upgrade, even if the run does not change it.
                                type: boolean
                              version:
                                description: Version of the object's API group.
                                type: string
                            required:
                            - kind
                            - name
                            - uid
                            - version
                            type: object
                          maxItems: 200
                          type: array
                          x-kubernetes-list-type: atomic
                        releases:
                          description: Releases are the HelmReleases that need an
                            upgrade, as they were before the run.
                          items:
                            description: ReleaseDigest identifies what helm-controller
                              would deploy for a HelmRelease.
                            properties:
                              digest:
                                description: Digest changes with all that causes an
                                  upgrade.
                                type: string
                              name:
                                description: Name of the object.
                                maxLength: 253
                                minLength: 1
                                pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                type: string
                              namespace:
                                description: Namespace of the object.
                                maxLength: 63
                                minLength: 1
                                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                type: string
                            required:
                            - digest
                            - name
                            - namespace
                            type: object
                          type: array
                          x-kubernetes-list-type: atomic
                        state:
                          description: State says how far the holder is.
                          enum:
                          - Pending
                          - Given
                          - Done
                          type: string
                      required:
                      - state
                      type: object
                    inputsDigest:
                      description: |-
                        InputsDigest identifies the versions of the ConfigMaps, Secrets and includes that the Kustomization reads, and not
                        their content. For an Application, it identifies the chart versions for which no further sync is due. Absent if there are none.
                      type: string
                    keep:
                      description: Keep are the objects whose edited fields the injector
                        keeps during the run.
                      items:
                        description: ObjectReference names an object of any kind.
                        properties:
                          group:
                            description: Group of the object. Optional.
                            type: string
                          kind:
                            description: Kind of the object.
                            type: string
                          name:
                            description: Name of the object.
                            type: string
                          namespace:
                            description: Namespace of the object. Absent if it has
                              none.
                            type: string
                        required:
                        - kind
                        - name
                        type: object
                      type: array
                      x-kubernetes-list-type: atomic
                    message:
                      description: Message says why the operation failed, or what
                        it waits for.
                      maxLength: 1024
                      type: string
                    objects:
                      description: Objects are the only objects that the operation
                        syncs. Absent if it is about all.
                      items:
                        description: ObjectReference names an object of any kind.
                        properties:
                          group:
                            description: Group of the object. Optional.
                            type: string
                          kind:
                            description: Kind of the object.
                            type: string
                          name:
                            description: Name of the object.
                            type: string
                          namespace:
                            description: Namespace of the object. Absent if it has
                              none.
                            type: string
                        required:
                        - kind
                        - name
                        type: object
                      maxItems: 200
                      type: array
                      x-kubernetes-list-type: atomic
                    offTarget:
                      description: |-
                        OffTarget is true if another client has synced the Application to another revision or source than its spec asks for, as a
                        rollback does, or if Flux has worked alone and not reached what its source has. An apply is then due as soon as nothing is paused.
                      type: boolean
                    origin:
                      description: Origin says where the operation comes from.
                      enum:
                      - Request
                      - Manual
                      - Deadline
                      - External
                      - Deletion
                      type: string
                    phase:
                      description: Phase says how far the operation has got.
                      enum:
                      - Requested
                      - Running
                      - Settling
                      - Unresolved
                      - Succeeded
                      - Failed
                      type: string
                    plan:
                      description: Plan is the verdict of the gate. Absent if no GitOpsSource
                        names the trigger.
                      properties:
                        approver:
                          description: Approver is the user who approved it.
                          type: string
                        basis:
                          description: Basis identifies the policy, the approval and
                            the applier's spec that the verdict is for.
                          type: string
                        digest:
                          description: Digest identifies the blocked actions and all
                            deletions, for an approval. Absent if there is nothing
                            to approve.
                          type: string
                        prunes:
                          description: Prunes is true if the apply deletes an object
                            that has left Git.
                          type: boolean
                        signer:
                          description: Signer is the trusted key that vouches for
                            the commit.
                          type: string
                        summary:
                          description: Summary counts the actions, such as "1 Update,
                            9 NoOp".
                          type: string
                        tree:
                          description: Tree is the hash of the applier's folder in
                            the commit.
                          type: string
                        verdict:
                          description: Verdict is Pending, Allowed, Approved, Reported
                            or Blocked.
                          type: string
                      required:
                      - verdict
                      type: object
                    reason:
                      description: Reason for the apply. Absent if there was no request.
                      enum:
                      - Manual
                      - Repair
                      - Refusal
                      - ForeignCommit
                      - Publish
                      - CatchUp
                      - SpecChanged
                      - Dependency
                      - Drift
                      type: string
                    repeats:
                      description: Repeats is how many syncs in a row before this
                        one failed with the same commit, or corrected drift.
                      format: int32
                      type: integer
                    requestID:
                      description: RequestID is the id of the request that this operation
                        carries out. Absent if there was no request.
                      type: string
                    requestedAt:
                      description: RequestedAt is when the operation was recorded,
                        UTC.
                      format: date-time
                      type: string
                    result:
                      description: Result is Applied, or the reason of the failure.
                        Absent until the operation has ended.
                      maxLength: 64
                      type: string
                    retry:
                      description: |-
                        Retry says when a failed operation is tried again. Absent if the applier's settings do not cover the failure;
                        gitmirror then waits 15 seconds, and twice as long each time, up to ten minutes.
                      properties:
                        after:
                          description: After is the time from the end of the operation
                            to the next try. Absent if the applier would not try again.
                          type: string
                      type: object
                    selfContained:
                      description: SelfContained is true if the request has said so
                        of the operation's commit.
                      type: boolean
                    sourceRef:
                      description: SourceRef is namespace and name of the GitRepository
                        that has the commit.
                      type: string
                    sparing:
                      description: Sparing has the objects that the run skips. Absent
                        if no edit has to be spared.
                      properties:
                        marks:
                          description: Marks says whether the objects have their marks.
                          enum:
                          - Pending
                          - Set
                          - Removed
                          type: string
                        objects:
                          description: Objects that get a mark. They were in the Kustomization's
                            inventory.
                          items:
                            description: InventoryObject is an entry of a Kustomization's
                              inventory.
                            properties:
                              group:
                                description: Group of the object. Optional.
                                type: string
                              kind:
                                description: Kind of the object.
                                type: string
                              name:
                                description: Name of the object.
                                type: string
                              namespace:
                                description: Namespace of the object. Absent if it
                                  has none.
                                type: string
                              version:
                                description: Version of the object's API group.
                                type: string
                            required:
                            - kind
                            - name
                            - version
                            type: object
                          maxItems: 200
                          type: array
                          x-kubernetes-list-type: atomic
                      required:
                      - marks
                      type: object
                    specDigest:
                      description: |-
                        SpecDigest identifies the Kustomization's spec that the operation applies, without spec.suspend. It is "changed"
                        if the spec changed during the operation, because it is not known then which spec was applied.
                      type: string
                    startedAt:
                      description: StartedAt is when the Kustomization was resumed,
                        UTC. It can be up to ten seconds late.
                      format: date-time
                      type: string
                    suspendToken:
                      description: SuspendToken is the value of reconcile.fluxcd.io/requestedAt
                        with which the Kustomization is suspended again.
                      type: string
                    token:
                      description: |-
                        Token is the value of reconcile.fluxcd.io/requestedAt with which the Kustomization is resumed. It identifies the
                        operation.
                      type: string
                  required:
                  - applierUID
                  - origin
                  - phase
                  - requestedAt
                  - token
                  type: object
                maxItems: 20
                type: array
                x-kubernetes-list-type: atomic
              hold:
                description: Hold says whether the applier has a stored or a local
                  hold, and why. Absent for a FluxTrigger that has never had spec.hold.
                properties:
                  automated:
                    description: |-
                      Automated has the last settings of spec.syncPolicy.automated that the holder has seen. If a user removes that field, the holder
                      starts no sync until it is back. Absent if the Application has not had the field during this hold.
                    properties:
                      allowEmpty:
                        description: AllowEmpty is true if a sync may delete all objects.
                        type: boolean
                      prune:
                        description: Prune is true if a sync deletes the objects that
                          Git lacks.
                        type: boolean
                      selfHeal:
                        description: SelfHeal is true if drift starts a sync.
                        type: boolean
                    type: object
                  cause:
                    description: Cause says why the holder has chosen another hold
                      than spec.hold asks for. Absent if it has not.
                    maxLength: 1024
                    type: string
                  syncOff:
                    description: |-
                      SyncOff says what it means that a client other than the holder has automated sync off. With Pause, the holder starts no sync.
                      With Hold, the holder syncs each push, as for an ApplicationSet whose template has `enabled: false` for a stored hold.
                    enum:
                    - Pause
                    - Hold
                    type: string
                  type:
                    description: 'Type is the hold that is in force: Stored or Local.'
                    enum:
                    - Stored
                    - Local
                    type: string
                  webhook:
                    description: Webhook tells the injector whose automated syncs
                      to drop. Absent if it must drop none.
                    properties:
                      applierUID:
                        description: ApplierUID is the uid of the Application.
                        type: string
                      phase:
                        description: Phase is Holding, Ending or Ended. The injector
                          drops automated syncs until it is Ended.
                        enum:
                        - Holding
                        - Ending
                        - Ended
                        type: string
                      since:
                        description: Since is when that phase began, UTC.
                        format: date-time
                        type: string
                    required:
                    - applierUID
                    - phase
                    - since
                    type: object
                required:
                - type
                type: object
              holder:
                description: Holder is namespace and name of the Lease that the acting
                  holder renews.
                maxLength: 512
                type: string
              ignoredByAnnotation:
                description: |-
                  IgnoredByAnnotation has the rules that the objects of an Application in another cluster bring in their annotation
                  argocd.argoproj.io/ignore-differences. gitmirror lists them, because they count for source.claims.
                items:
                  description: IgnoredFields selects fields of applied objects, as
                    an entry of an Application's spec.ignoreDifferences does.
                  properties:
                    group:
                      description: Group of the objects. It may be a pattern such
                        as *.
                      type: string
                    jsonPointers:
                      description: JSONPointers to the fields.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    kind:
                      description: Kind of the objects. It may be a pattern such as
                        *.
                      type: string
                    managedFieldsManagers:
                      description: ManagedFieldsManagers are field managers whose
                        fields are ignored.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    name:
                      description: 'Name of the object. Default: any.'
                      type: string
                    namespace:
                      description: 'Namespace of the objects. Default: any.'
                      type: string
                  required:
                  - kind
                  type: object
                maxItems: 200
                type: array
                x-kubernetes-list-type: atomic
              keep:
                description: Keep has the edited fields that gitmirror wants kept.
                  Absent if there are none.
                properties:
                  id:
                    description: ID changes with Objects.
                    maxLength: 64
                    type: string
                  objects:
                    description: Objects with edits that are on their way, or that
                      are refused and stay.
                    items:
                      description: EditedObject names fields of a live object, without
                        their values.
                      properties:
                        digests:
                          description: Digests say against which values some of Fields
                            are kept. A field without an entry is kept against any
                            value.
                          items:
                            description: FieldDigests has the values of a field whose
                              edit waits or is in review. If the applier writes any
                              other value, that value wins.
                            properties:
                              key:
                                description: Key identifies the key of the digests.
                                  With another key, the field is kept against any
                                  value.
                                type: string
                              path:
                                description: Path leads from the root of the object
                                  to the field.
                                items:
                                  description: FieldStep is one step of the path to
                                    a field.
                                  properties:
                                    key:
                                      description: Key in a map. Absent for a step
                                        into a list.
                                      type: string
                                    keys:
                                      description: Keys identify the element for the
                                        API server, as JSON, such as {"mountPath":"/data"}.
                                        Without them, the name selects it.
                                      type: string
                                    name:
                                      description: Name of an element in a list. Absent
                                        for a step into a map.
                                      type: string
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              values:
                                description: Values are the keyed digests of the edited
                                  value, and of those that the edit has replaced in
                                  the cluster and in Git.
                                items:
                                  type: string
                                type: array
                                x-kubernetes-list-type: atomic
                            required:
                            - key
                            - path
                            - values
                            type: object
                          maxItems: 50
                          type: array
                          x-kubernetes-list-type: atomic
                        fields:
                          description: |-
                            Fields are those that edits have set or removed, each with all that is below it. remove is true only if an edit has
                            added the field, and Git is known not to keep that edit, as after a revert or an undo.
                          items:
                            description: UndoneField is a field that an undo changes.
                            properties:
                              path:
                                description: Path leads from the root of the object
                                  to the field.
                                items:
                                  description: FieldStep is one step of the path to
                                    a field.
                                  properties:
                                    key:
                                      description: Key in a map. Absent for a step
                                        into a list.
                                      type: string
                                    keys:
                                      description: Keys identify the element for the
                                        API server, as JSON, such as {"mountPath":"/data"}.
                                        Without them, the name selects it.
                                      type: string
                                    name:
                                      description: Name of an element in a list. Absent
                                        for a step into a map.
                                      type: string
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              remove:
                                description: Remove reports whether the edit has added
                                  the field. Otherwise the field gets its old value.
                                type: boolean
                            required:
                            - path
                            type: object
                          maxItems: 50
                          type: array
                          x-kubernetes-list-type: atomic
                        group:
                          description: Group of the object. Optional.
                          type: string
                        helmRelease:
                          description: HelmRelease is set if helm-controller writes
                            the object, for this release of the Kustomization.
                          properties:
                            name:
                              description: Name of the object.
                              maxLength: 253
                              minLength: 1
                              pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                              type: string
                            namespace:
                              description: Namespace of the object.
                              maxLength: 63
                              minLength: 1
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                              type: string
                          required:
                          - name
                          - namespace
                          type: object
                        kind:
                          description: Kind of the object.
                          type: string
                        name:
                          description: Name of the object.
                          type: string
                        namespace:
                          description: Namespace of the object. Absent if it has none.
                          type: string
                        staying:
                          description: Staying are the refused edits of the object
                            that stay, oldest first.
                          items:
                            description: |-
                              StayingEdit is a refused edit whose fields the injector keeps, for as long as the applier writes the values that the edit has
                              replaced. Any other value for one of its fields ends the whole edit. A trigger also lists a new edit in this form, for two minutes
                              after a write was delayed for it.
                            properties:
                              author:
                                description: Author is the username of the editor.
                                  Absent if it is not known.
                                type: string
                              commit:
                                description: Commit is the tip of the app's branch
                                  when the edit was refused. The edit ends if a later
                                  commit has had its value.
                                maxLength: 64
                                type: string
                              debugging:
                                description: Debugging reports whether the edit was
                                  made after holdfast debug. It is then undone at
                                  its end.
                                type: boolean
                              fields:
                                description: Fields that the edit has set or removed.
                                items:
                                  description: |-
                                    StayingField names a field and its values. A value may be a password, so each stands as a digest, with a key that only gitmirror
                                    and the injector read.
                                  properties:
                                    elementDepth:
                                      description: |-
                                        ElementDepth is the number of steps of Path that lead to an element which a user has removed and added again. That element keeps
                                        its position in its list. Absent for any other field.
                                      format: int32
                                      type: integer
                                    follows:
                                      description: |-
                                        Follows is true for a label or annotation that has changed with the other fields, as a checksum does with kubectl rollout undo.
                                        Another value for it ends only this field.
                                      type: boolean
                                    inGit:
                                      description: InGit are the digests of the value
                                        that Git has given at the time of the edit,
                                        in each spelling. Absent if Replaced has that
                                        value.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    live:
                                      description: Live is the digest of the value
                                        that the edit has left.
                                      type: string
                                    path:
                                      description: Path leads from the root of the
                                        object to the field.
                                      items:
                                        description: FieldStep is one step of the
                                          path to a field.
                                        properties:
                                          key:
                                            description: Key in a map. Absent for
                                              a step into a list.
                                            type: string
                                          keys:
                                            description: Keys identify the element
                                              for the API server, as JSON, such as
                                              {"mountPath":"/data"}. Without them,
                                              the name selects it.
                                            type: string
                                          name:
                                            description: Name of an element in a list.
                                              Absent for a step into a map.
                                            type: string
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    replaced:
                                      description: Replaced are the digests of the
                                        field's other values since the last apply.
                                        The first is the one that the applier writes.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  required:
                                  - live
                                  - path
                                  type: object
                                maxItems: 50
                                type: array
                                x-kubernetes-list-type: atomic
                              id:
                                description: ID of the edit.
                                maxLength: 64
                                type: string
                              images:
                                description: |-
                                  Images are those of the containers in which the edit has changed command or args, or has removed a probe. They are not
                                  kept, and a new one ends the edit.
                                items:
                                  description: |-
                                    StayingField names a field and its values. A value may be a password, so each stands as a digest, with a key that only gitmirror
                                    and the injector read.
                                  properties:
                                    elementDepth:
                                      description: |-
                                        ElementDepth is the number of steps of Path that lead to an element which a user has removed and added again. That element keeps
                                        its position in its list. Absent for any other field.
                                      format: int32
                                      type: integer
                                    follows:
                                      description: |-
                                        Follows is true for a label or annotation that has changed with the other fields, as a checksum does with kubectl rollout undo.
                                        Another value for it ends only this field.
                                      type: boolean
                                    inGit:
                                      description: InGit are the digests of the value
                                        that Git has given at the time of the edit,
                                        in each spelling. Absent if Replaced has that
                                        value.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    live:
                                      description: Live is the digest of the value
                                        that the edit has left.
                                      type: string
                                    path:
                                      description: Path leads from the root of the
                                        object to the field.
                                      items:
                                        description: FieldStep is one step of the
                                          path to a field.
                                        properties:
                                          key:
                                            description: Key in a map. Absent for
                                              a step into a list.
                                            type: string
                                          keys:
                                            description: Keys identify the element
                                              for the API server, as JSON, such as
                                              {"mountPath":"/data"}. Without them,
                                              the name selects it.
                                            type: string
                                          name:
                                            description: Name of an element in a list.
                                              Absent for a step into a map.
                                            type: string
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    replaced:
                                      description: Replaced are the digests of the
                                        field's other values since the last apply.
                                        The first is the one that the applier writes.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  required:
                                  - live
                                  - path
                                  type: object
                                maxItems: 50
                                type: array
                                x-kubernetes-list-type: atomic
                              until:
                                description: Until is when the injector stops keeping
                                  the fields, UTC.
                                format: date-time
                                type: string
                            required:
                            - fields
                            - id
                            - until
                            type: object
                          maxItems: 50
                          type: array
                          x-kubernetes-list-type: atomic
                        uid:
                          description: UID of the object. Another object of the same
                            name is not meant.
                          type: string
                        version:
                          description: Version of the object's API group.
                          type: string
                      required:
                      - kind
                      - name
                      - uid
                      - version
                      type: object
                    maxItems: 200
                    type: array
                    x-kubernetes-list-type: atomic
                required:
                - id
                - objects
                type: object
              kept:
                description: Kept is the holder's answer to it. Absent if no object
                  has the label holdfast.dev/kept.
                properties:
                  claimed:
                    description: |-
                      Claimed is true if the objects are in another cluster. In place of the label, their fields then have the field manager
                      holdfast-kept, and Argo CD keeps them.
                    type: boolean
                  failed:
                    description: Failed are the objects of the Keep whose fields are
                      not kept.
                    items:
                      description: ObjectReference names an object of any kind.
                      properties:
                        group:
                          description: Group of the object. Optional.
                          type: string
                        kind:
                          description: Kind of the object.
                          type: string
                        name:
                          description: Name of the object.
                          type: string
                        namespace:
                          description: Namespace of the object. Absent if it has none.
                          type: string
                      required:
                      - kind
                      - name
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  id:
                    description: ID of the Keep that the labels agree with. Absent
                      while they change.
                    type: string
                  message:
                    description: Message says why, for the first of them.
                    maxLength: 1024
                    type: string
                  objects:
                    description: Objects that may have the label. The injector keeps
                      these fields.
                    items:
                      description: EditedObject names fields of a live object, without
                        their values.
                      properties:
                        digests:
                          description: Digests say against which values some of Fields
                            are kept. A field without an entry is kept against any
                            value.
                          items:
                            description: FieldDigests has the values of a field whose
                              edit waits or is in review. If the applier writes any
                              other value, that value wins.
                            properties:
                              key:
                                description: Key identifies the key of the digests.
                                  With another key, the field is kept against any
                                  value.
                                type: string
                              path:
                                description: Path leads from the root of the object
                                  to the field.
                                items:
                                  description: FieldStep is one step of the path to
                                    a field.
                                  properties:
                                    key:
                                      description: Key in a map. Absent for a step
                                        into a list.
                                      type: string
                                    keys:
                                      description: Keys identify the element for the
                                        API server, as JSON, such as {"mountPath":"/data"}.
                                        Without them, the name selects it.
                                      type: string
                                    name:
                                      description: Name of an element in a list. Absent
                                        for a step into a map.
                                      type: string
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              values:
                                description: Values are the keyed digests of the edited
                                  value, and of those that the edit has replaced in
                                  the cluster and in Git.
                                items:
                                  type: string
                                type: array
                                x-kubernetes-list-type: atomic
                            required:
                            - key
                            - path
                            - values
                            type: object
                          maxItems: 50
                          type: array
                          x-kubernetes-list-type: atomic
                        fields:
                          description: |-
                            Fields are those that edits have set or removed, each with all that is below it. remove is true only if an edit has
                            added the field, and Git is known not to keep that edit, as after a revert or an undo.
                          items:
                            description: UndoneField is a field that an undo changes.
                            properties:
                              path:
                                description: Path leads from the root of the object
                                  to the field.
                                items:
                                  description: FieldStep is one step of the path to
                                    a field.
                                  properties:
                                    key:
                                      description: Key in a map. Absent for a step
                                        into a list.
                                      type: string
                                    keys:
                                      description: Keys identify the element for the
                                        API server, as JSON, such as {"mountPath":"/data"}.
                                        Without them, the name selects it.
                                      type: string
                                    name:
                                      description: Name of an element in a list. Absent
                                        for a step into a map.
                                      type: string
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              remove:
                                description: Remove reports whether the edit has added
                                  the field. Otherwise the field gets its old value.
                                type: boolean
                            required:
                            - path
                            type: object
                          maxItems: 50
                          type: array
                          x-kubernetes-list-type: atomic
                        group:
                          description: Group of the object. Optional.
                          type: string
                        helmRelease:
                          description: HelmRelease is set if helm-controller writes
                            the object, for this release of the Kustomization.
                          properties:
                            name:
                              description: Name of the object.
                              maxLength: 253
                              minLength: 1
                              pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                              type: string
                            namespace:
                              description: Namespace of the object.
                              maxLength: 63
                              minLength: 1
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                              type: string
                          required:
                          - name
                          - namespace
                          type: object
                        kind:
                          description: Kind of the object.
                          type: string
                        name:
                          description: Name of the object.
                          type: string
                        namespace:
                          description: Namespace of the object. Absent if it has none.
                          type: string
                        staying:
                          description: Staying are the refused edits of the object
                            that stay, oldest first.
                          items:
                            description: |-
                              StayingEdit is a refused edit whose fields the injector keeps, for as long as the applier writes the values that the edit has
                              replaced. Any other value for one of its fields ends the whole edit. A trigger also lists a new edit in this form, for two minutes
                              after a write was delayed for it.
                            properties:
                              author:
                                description: Author is the username of the editor.
                                  Absent if it is not known.
                                type: string
                              commit:
                                description: Commit is the tip of the app's branch
                                  when the edit was refused. The edit ends if a later
                                  commit has had its value.
                                maxLength: 64
                                type: string
                              debugging:
                                description: Debugging reports whether the edit was
                                  made after holdfast debug. It is then undone at
                                  its end.
                                type: boolean
                              fields:
                                description: Fields that the edit has set or removed.
                                items:
                                  description: |-
                                    StayingField names a field and its values. A value may be a password, so each stands as a digest, with a key that only gitmirror
                                    and the injector read.
                                  properties:
                                    elementDepth:
                                      description: |-
                                        ElementDepth is the number of steps of Path that lead to an element which a user has removed and added again. That element keeps
                                        its position in its list. Absent for any other field.
                                      format: int32
                                      type: integer
                                    follows:
                                      description: |-
                                        Follows is true for a label or annotation that has changed with the other fields, as a checksum does with kubectl rollout undo.
                                        Another value for it ends only this field.
                                      type: boolean
                                    inGit:
                                      description: InGit are the digests of the value
                                        that Git has given at the time of the edit,
                                        in each spelling. Absent if Replaced has that
                                        value.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    live:
                                      description: Live is the digest of the value
                                        that the edit has left.
                                      type: string
                                    path:
                                      description: Path leads from the root of the
                                        object to the field.
                                      items:
                                        description: FieldStep is one step of the
                                          path to a field.
                                        properties:
                                          key:
                                            description: Key in a map. Absent for
                                              a step into a list.
                                            type: string
                                          keys:
                                            description: Keys identify the element
                                              for the API server, as JSON, such as
                                              {"mountPath":"/data"}. Without them,
                                              the name selects it.
                                            type: string
                                          name:
                                            description: Name of an element in a list.
                                              Absent for a step into a map.
                                            type: string
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    replaced:
                                      description: Replaced are the digests of the
                                        field's other values since the last apply.
                                        The first is the one that the applier writes.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  required:
                                  - live
                                  - path
                                  type: object
                                maxItems: 50
                                type: array
                                x-kubernetes-list-type: atomic
                              id:
                                description: ID of the edit.
                                maxLength: 64
                                type: string
                              images:
                                description: |-
                                  Images are those of the containers in which the edit has changed command or args, or has removed a probe. They are not
                                  kept, and a new one ends the edit.
                                items:
                                  description: |-
                                    StayingField names a field and its values. A value may be a password, so each stands as a digest, with a key that only gitmirror
                                    and the injector read.
                                  properties:
                                    elementDepth:
                                      description: |-
                                        ElementDepth is the number of steps of Path that lead to an element which a user has removed and added again. That element keeps
                                        its position in its list. Absent for any other field.
                                      format: int32
                                      type: integer
                                    follows:
                                      description: |-
                                        Follows is true for a label or annotation that has changed with the other fields, as a checksum does with kubectl rollout undo.
                                        Another value for it ends only this field.
                                      type: boolean
                                    inGit:
                                      description: InGit are the digests of the value
                                        that Git has given at the time of the edit,
                                        in each spelling. Absent if Replaced has that
                                        value.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    live:
                                      description: Live is the digest of the value
                                        that the edit has left.
                                      type: string
                                    path:
                                      description: Path leads from the root of the
                                        object to the field.
                                      items:
                                        description: FieldStep is one step of the
                                          path to a field.
                                        properties:
                                          key:
                                            description: Key in a map. Absent for
                                              a step into a list.
                                            type: string
                                          keys:
                                            description: Keys identify the element
                                              for the API server, as JSON, such as
                                              {"mountPath":"/data"}. Without them,
                                              the name selects it.
                                            type: string
                                          name:
                                            description: Name of an element in a list.
                                              Absent for a step into a map.
                                            type: string
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    replaced:
                                      description: Replaced are the digests of the
                                        field's other values since the last apply.
                                        The first is the one that the applier writes.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  required:
                                  - live
                                  - path
                                  type: object
                                maxItems: 50
                                type: array
                                x-kubernetes-list-type: atomic
                              until:
                                description: Until is when the injector stops keeping
                                  the fields, UTC.
                                format: date-time
                                type: string
                            required:
                            - fields
                            - id
                            - until
                            type: object
                          maxItems: 50
                          type: array
                          x-kubernetes-list-type: atomic
                        uid:
                          description: UID of the object. Another object of the same
                            name is not meant.
                          type: string
                        version:
                          description: Version of the object's API group.
                          type: string
                      required:
                      - kind
                      - name
                      - uid
                      - version
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  probed:
                    description: Probed are the ids of the request and of the clearance
                      for which the holder has tested the webhook, or renewed the
                      claims.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              lastHandledManual:
                description: |-
                  LastHandledManual is the holder's answer to the newest value of the annotation holdfast.dev/requestedAt. Its id
                  is made from that value.
                properties:
                  id:
                    description: ID of the request.
                    type: string
                  message:
                    description: Message for the user.
                    maxLength: 1024
                    type: string
                  notSpared:
                    description: NotSpared is true if the request failed because the
                      holder cannot spare its objects.
                    type: boolean
                  outcome:
                    description: Outcome of the request.
                    enum:
                    - Succeeded
                    - Failed
                    - Current
                    - Stale
                    - Rejected
                    - RequestFailed
                    - Deferred
                    type: string
                  token:
                    description: Token of the operation that carried out the request.
                      Absent if there was none.
                    type: string
                required:
                - id
                - outcome
                type: object
              lastHandledReconcile:
                description: |-
                  LastHandledReconcile is the holder's answer to the newest `flux reconcile`, `flux resume` or change of the spec of a
                  Kustomization that has a local hold.
                properties:
                  id:
                    description: ID of the request.
                    type: string
                  message:
                    description: Message for the user.
                    maxLength: 1024
                    type: string
                  notSpared:
                    description: NotSpared is true if the request failed because the
                      holder cannot spare its objects.
                    type: boolean
                  outcome:
                    description: Outcome of the request.
                    enum:
                    - Succeeded
                    - Failed
                    - Current
                    - Stale
                    - Rejected
                    - RequestFailed
                    - Deferred
                    type: string
                  token:
                    description: Token of the operation that carried out the request.
                      Absent if there was none.
                    type: string
                required:
                - id
                - outcome
                type: object
              lastHandledRequest:
                description: LastHandledRequest is the holder's newest answer to a
                  request of gitmirror.
                properties:
                  id:
                    description: ID of the request.
                    type: string
                  message:
                    description: Message for the user.
                    maxLength: 1024
                    type: string
                  notSpared:
                    description: NotSpared is true if the request failed because the
                      holder cannot spare its objects.
                    type: boolean
                  outcome:
                    description: Outcome of the request.
                    enum:
                    - Succeeded
                    - Failed
                    - Current
                    - Stale
                    - Rejected
                    - RequestFailed
                    - Deferred
                    type: string
                  token:
                    description: Token of the operation that carried out the request.
                      Absent if there was none.
                    type: string
                required:
                - id
                - outcome
                type: object
              noticedAt:
                description: |-
                  NoticedAt is when a webhook of the Git host last announced a push, UTC. The holder then has the GitRepository fetch.
                  gitmirror sets it on one trigger of each GitRepository, and only if source.prefetch is true.
                format: date-time
                type: string
              observedGeneration:
                description: ObservedGeneration is the generation of the spec that
                  the conditions describe.
                format: int64
                type: integer
              obstacle:
                description: Obstacle says why gitmirror does not ask for the apply
                  of pushes. The holder repeats it in the condition Ready.
                properties:
                  message:
                    description: Message for the user.
                    maxLength: 1024
                    type: string
                  reason:
                    description: Reason becomes the reason of the trigger's condition
                      Ready.
                    maxLength: 64
                    pattern: ^[A-Za-z]+$
                    type: string
                  reviewBranch:
                    description: ReviewBranch is the branch of the pull request for
                      which the apply waits. Optional.
                    maxLength: 300
                    type: string
                required:
                - message
                - reason
                type: object
              operation:
                description: Operation is the newest apply.
                properties:
                  abandoned:
                    description: Abandoned is the reason why the operation has failed
                      already, while the holder still waits for its end.
                    type: string
                  allIfOutOfSync:
                    description: AllIfOutOfSync says that the operation drops Objects,
                      if any object differs from the commit.
                    type: boolean
                  appliedRevision:
                    description: AppliedRevision is the revision that the controller
                      reported as applied at the end of the operation.
                    type: string
                  applierUID:
                    description: ApplierUID is the Kustomization's uid.
                    type: string
                  before:
                    description: Before is the Kustomization's status before the resume.
                      Absent if nothing had ever been applied.
                    properties:
                      historyDigest:
                        description: HistoryDigest is the digest in the first entry
                          of status.history.
                        type: string
                      historyStatus:
                        description: HistoryStatus is the status in the first entry
                          of status.history.
                        type: string
                      historyTotal:
                        description: |-
                          HistoryTotal is totalReconciliations in the first entry of status.history. For an Application, it counts the full
                          syncs.
                        format: int64
                        type: integer
                      readyReason:
                        description: ReadyReason is the reason of the Ready condition.
                          It distinguishes two changes within the same second.
                        type: string
                      readyTransition:
                        description: ReadyTransition is when the Ready condition last
                          changed, in whole seconds.
                        format: date-time
                        type: string
                      sync:
                        description: Sync identifies the newest sync of an Application
                          that has ended, by its start and who started it.
                        type: string
                    type: object
                  by:
                    description: |-
                      By is the field manager, other than the holder's, that resumed the Kustomization during this operation or, if the
                      origin is External, caused it. If there were several, it is the last.
                    maxLength: 256
                    type: string
                  charts:
                    description: Charts are the versions that the operation syncs,
                      of the sources of an Application that are not in Git.
                    items:
                      description: ChartVersion is the version of a chart of an Application
                        that is not in the repository of its GitTarget.
                      properties:
                        name:
                          description: Name of the chart, or of its Git repository.
                          type: string
                        version:
                          description: Version of the chart. It is a digest if the
                            source's repoURL begins with oci://, and a commit for
                            a chart in Git.
                          type: string
                      required:
                      - name
                      - version
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  commit:
                    description: |-
                      Commit to apply, as a full hash. If the origin is External, it is the commit that was applied, as soon as that is
                      known.
                    type: string
                  controller:
                    description: |-
                      Controller is the kustomize-controller process that was the leader when the Kustomization was last resumed or
                      suspended, as its Lease names it. Without leader election, it is the Lease of the holder in the same pod.
                    type: string
                  finishedAt:
                    description: FinishedAt is when the operation ended, UTC.
                    format: date-time
                    type: string
                  freezeToken:
                    description: |-
                      FreezeToken is the value of reconcile.fluxcd.io/requestedAt with which the GitRepository was suspended during
                      this operation. It is resumed before the operation ends. Absent if the GitRepository was not suspended.
                    type: string
                  generation:
                    description: |-
                      Generation is the Kustomization's metadata.generation when the operation was recorded. While it is the same, the
                      Kustomization has not been resumed. Absent if the operation was not recorded beforehand.
                    format: int64
                    type: integer
                  handOver:
                    description: HandOver has the edited objects that the applier
                      gets. Absent if there are none.
                    properties:
                      objects:
                        description: Objects of the request. The history leaves them
                          out.
                        items:
                          description: HandedObject is an object whose edited fields
                            the applier gets before a run. The run then removes those
                            that its commit lacks.
                          properties:
                            delete:
                              description: Delete is true if an edit has created the
                                object, and is taken back. The holder deletes it if
                                the applier prunes.
                              type: boolean
                            digests:
                              description: Digests say against which values some of
                                Fields are kept. A field without an entry is kept
                                against any value.
                              items:
                                description: FieldDigests has the values of a field
                                  whose edit waits or is in review. If the applier
                                  writes any other value, that value wins.
                                properties:
                                  key:
                                    description: Key identifies the key of the digests.
                                      With another key, the field is kept against
                                      any value.
                                    type: string
                                  path:
                                    description: Path leads from the root of the object
                                      to the field.
                                    items:
                                      description: FieldStep is one step of the path
                                        to a field.
                                      properties:
                                        key:
                                          description: Key in a map. Absent for a
                                            step into a list.
                                          type: string
                                        keys:
                                          description: Keys identify the element for
                                            the API server, as JSON, such as {"mountPath":"/data"}.
                                            Without them, the name selects it.
                                          type: string
                                        name:
                                          description: Name of an element in a list.
                                            Absent for a step into a map.
                                          type: string
                                      type: object
                                    type: array
                                    x-kubernetes-list-type: atomic
                                  values:
                                    description: Values are the keyed digests of the
                                      edited value, and of those that the edit has
                                      replaced in the cluster and in Git.
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - path
                                - values
                                type: object
                              maxItems: 50
                              type: array
                              x-kubernetes-list-type: atomic
                            edits:
                              description: Edits identifies the edits that gitmirror
                                knew of. The holder only repeats it.
                              type: string
                            fields:
                              description: |-
                                Fields are those that edits have set or removed, each with all that is below it. remove is true only if an edit has
                                added the field, and Git is known not to keep that edit, as after a revert or an undo.
                              items:
                                description: UndoneField is a field that an undo changes.
                                properties:
                                  path:
                                    description: Path leads from the root of the object
                                      to the field.
                                    items:
                                      description: FieldStep is one step of the path
                                        to a field.
                                      properties:
                                        key:
                                          description: Key in a map. Absent for a
                                            step into a list.
                                          type: string
                                        keys:
                                          description: Keys identify the element for
                                            the API server, as JSON, such as {"mountPath":"/data"}.
                                            Without them, the name selects it.
                                          type: string
                                        name:
                                          description: Name of an element in a list.
                                            Absent for a step into a map.
                                          type: string
                                      type: object
                                    type: array
                                    x-kubernetes-list-type: atomic
                                  remove:
                                    description: Remove reports whether the edit has
                                      added the field. Otherwise the field gets its
                                      old value.
                                    type: boolean
                                required:
                                - path
                                type: object
                              maxItems: 50
                              type: array
                              x-kubernetes-list-type: atomic
                            group:
                              description: Group of the object. Optional.
                              type: string
                            helmRelease:
                              description: HelmRelease is set if helm-controller writes
                                the object, for this release of the Kustomization.
                              properties:
                                name:
                                  description: Name of the object.
                                  maxLength: 253
                                  minLength: 1
                                  pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                                  type: string
                                namespace:
                                  description: Namespace of the object.
                                  maxLength: 63
                                  minLength: 1
                                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                                  type: string
                              required:
                              - name
                              - namespace
                              type: object
                            kind:
                              description: Kind of the object.
                              type: string
                            managers:
                              description: Managers are the field managers of the
                                editors. Only they lose the fields, so a field of
                                an operator stays.
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            name:
                              description: Name of the object.
                              type: string
                            namespace:
                              description: Namespace of the object. Absent if it has
                                none.
                              type: string
                            restarted:
                              description: Restarted is true if the object has the
                                annotation of kubectl rollout restart, which the run
                                must not remove.
                              type: boolean
                            staying:
                              description: Staying are the refused edits of the object
                                that stay, oldest first.
                              items:
                                description: |-
                                  StayingEdit is a refused edit whose fields the injector keeps, for as long as the applier writes the values that the edit has
                                  replaced. Any other value for one of its fields ends the whole edit. A trigger also lists a new edit in this form, for two minutes
                                  after a write was delayed for it.
                                properties:
                                  author:
                                    description: Author is the username of the editor.
                                      Absent if it is not known.
                                    type: string
                                  commit:
                                    description: Commit is the tip of the app's branch
                                      when the edit was refused. The edit ends if
                                      a later commit has had its value.
                                    maxLength: 64
                                    type: string
                                  debugging:
                                    description: Debugging reports whether the edit
                                      was made after holdfast debug. It is then undone
                                      at its end.
                                    type: boolean
                                  fields:
                                    description: Fields that the edit has set or removed.
                                    items:
                                      description: |-
                                        StayingField names a field and its values. A value may be a password, so each stands as a digest, with a key that only gitmirror
                                        and the injector read.
                                      properties:
                                        elementDepth:
                                          description: |-
                                            ElementDepth is the number of steps of Path that lead to an element which a user has removed and added again. That element keeps
                                            its position in its list. Absent for any other field.
                                          format: int32
                                          type: integer
                                        follows:
                                          description: |-
                                            Follows is true for a label or annotation that has changed with the other fields, as a checksum does with kubectl rollout undo.
                                            Another value for it ends only this field.
                                          type: boolean
                                        inGit:
                                          description: InGit are the digests of the
                                            value that Git has given at the time of
                                            the edit, in each spelling. Absent if
                                            Replaced has that value.
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        live:
                                          description: Live is the digest of the value
                                            that the edit has left.
                                          type: string
                                        path:
                                          description: Path leads from the root of
                                            the object to the field.
                                          items:
                                            description: FieldStep is one step of
                                              the path to a field.
                                            properties:
                                              key:
                                                description: Key in a map. Absent
                                                  for a step into a list.
                                                type: string
                                              keys:
                                                description: Keys identify the element
                                                  for the API server, as JSON, such
                                                  as {"mountPath":"/data"}. Without
                                                  them, the name selects it.
                                                type: string
                                              name:
                                                description: Name of an element in
                                                  a list. Absent for a step into a
                                                  map.
                                                type: string
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        replaced:
                                          description: Replaced are the digests of
                                            the field's other values since the last
                                            apply. The first is the one that the applier
                                            writes.
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      required:
                                      - live
                                      - path
                                      type: object
                                    maxItems: 50
                                    type: array
                                    x-kubernetes-list-type: atomic
                                  id:
                                    description: ID of the edit.
                                    maxLength: 64
                                    type: string
                                  images:
                                    description: |-
                                      Images are those of the containers in which the edit has changed command or args, or has removed a probe. They are not
                                      kept, and a new one ends the edit.
                                    items:
                                      description: |-
                                        StayingField names a field and its values. A value may be a password, so each stands as a digest, with a key that only gitmirror
                                        and the injector read.
                                      properties:
                                        elementDepth:
                                          description: |-
                                            ElementDepth is the number of steps of Path that lead to an element which a user has removed and added again. That element keeps
                                            its position in its list. Absent for any other field.
                                          format: int32
                                          type: integer
                                        follows:
                                          description: |-
                                            Follows is true for a label or annotation that has changed with the other fields, as a checksum does with kubectl rollout undo.
                                            Another value for it ends only this field.
                                          type: boolean
                                        inGit:
                                          description: InGit are the digests of the
                                            value that Git has given at the time of
                                            the edit, in each spelling. Absent if
                                            Replaced has that value.
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        live:
                                          description: Live is the digest of the value
                                            that the edit has left.
                                          type: string
                                        path:
                                          description: Path leads from the root of
                                            the object to the field.
                                          items:
                                            description: FieldStep is one step of
                                              the path to a field.
                                            properties:
                                              key:
                                                description: Key in a map. Absent
                                                  for a step into a list.
                                                type: string
                                              keys:
                                                description: Keys identify the element
                                                  for the API server, as JSON, such
                                                  as {"mountPath":"/data"}. Without
                                                  them, the name selects it.
                                                type: string
                                              name:
                                                description: Name of an element in
                                                  a list. Absent for a step into a
                                                  map.
                                                type: string
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        replaced:
                                          description: Replaced are the digests of
                                            the field's other values since the last
                                            apply. The first is the one that the applier
                                            writes.
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      required:
                                      - live
                                      - path
                                      type: object
                                    maxItems: 50
                                    type: array
                                    x-kubernetes-list-type: atomic
                                  until:
                                    description: Until is when the injector stops
                                      keeping the fields, UTC.
                                    format: date-time
                                    type: string
                                required:
                                - fields
                                - id
                                - until
                                type: object
                              maxItems: 50
                              type: array
                              x-kubernetes-list-type: atomic
                            uid:
                              description: UID of the object. Another object of the
                                same name is not meant.
                              type: string
                            upgrade:
                              description: Upgrade is true if the HelmRelease needs
                                an upgrade, even if the run does not change it.
                              type: boolean
                            version:
                              description: Version of the object's API group.
                              type: string
                          required:
                          - kind
                          - name
                          - uid
                          - version
                          type: object
                        maxItems: 200
                        type: array
                        x-kubernetes-list-type: atomic
                      releases:
                        description: Releases are the HelmReleases that need an upgrade,
                          as they were before the run.
                        items:
                          description: ReleaseDigest identifies what helm-controller
                            would deploy for a HelmRelease.
                          properties:
                            digest:
                              description: Digest changes with all that causes an
                                upgrade.
                              type: string
                            name:
                              description: Name of the object.
                              maxLength: 253
                              minLength: 1
                              pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                              type: string
                            namespace:
                              description: Namespace of the object.
                              maxLength: 63
                              minLength: 1
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                              type: string
                          required:
                          - digest
                          - name
                          - namespace
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                      state:
                        description: State says how far the holder is.
                        enum:
                        - Pending
                        - Given
                        - Done
                        type: string
                    required:
                    - state
                    type: object
                  inputsDigest:
                    description: |-
                      InputsDigest identifies the versions of the ConfigMaps, Secrets and includes that the Kustomization reads, and not
                      their content. For an Application, it identifies the chart versions for which no further sync is due. Absent if there are none.
                    type: string
                  keep:
                    description: Keep are the objects whose edited fields the injector
                      keeps during the run.
                    items:
                      description: ObjectReference names an object of any kind.
                      properties:
                        group:
                          description: Group of the object. Optional.
                          type: string
                        kind:
                          description: Kind of the object.
                          type: string
                        name:
                          description: Name of the object.
                          type: string
                        namespace:
                          description: Namespace of the object. Absent if it has none.
                          type: string
                      required:
                      - kind
                      - name
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  message:
                    description: Message says why the operation failed, or what it
                      waits for.
                    maxLength: 1024
                    type: string
                  objects:
                    description: Objects are the only objects that the operation syncs.
                      Absent if it is about all.
                    items:
                      description: ObjectReference names an object of any kind.
                      properties:
                        group:
                          description: Group of the object. Optional.
                          type: string
                        kind:
                          description: Kind of the object.
                          type: string
                        name:
                          description: Name of the object.
                          type: string
                        namespace:
                          description: Namespace of the object. Absent if it has none.
                          type: string
                      required:
                      - kind
                      - name
                      type: object
                    maxItems: 200
                    type: array
                    x-kubernetes-list-type: atomic
                  offTarget:
                    description: |-
                      OffTarget is true if another client has synced the Application to another revision or source than its spec asks for, as a
                      rollback does, or if Flux has worked alone and not reached what its source has. An apply is then due as soon as nothing is paused.
                    type: boolean
                  origin:
                    description: Origin says where the operation comes from.
                    enum:
                    - Request
                    - Manual
                    - Deadline
                    - External
                    - Deletion
                    type: string
                  phase:
                    description: Phase says how far the operation has got.
                    enum:
                    - Requested
                    - Running
                    - Settling
                    - Unresolved
                    - Succeeded
                    - Failed
                    type: string
                  plan:
                    description: Plan is the verdict of the gate. Absent if no GitOpsSource
                      names the trigger.
                    properties:
                      approver:
                        description: Approver is the user who approved it.
                        type: string
                      basis:
                        description: Basis identifies the policy, the approval and
                          the applier's spec that the verdict is for.
                        type: string
                      digest:
                        description: Digest identifies the blocked actions and all
                          deletions, for an approval. Absent if there is nothing to
                          approve.
                        type: string
                      prunes:
                        description: Prunes is true if the apply deletes an object
                          that has left Git.
                        type: boolean
                      signer:
                        description: Signer is the trusted key that vouches for the
                          commit.
                        type: string
                      summary:
                        description: Summary counts the actions, such as "1 Update,
                          9 NoOp".
                        type: string
                      tree:
                        description: Tree is the hash of the applier's folder in the
                          commit.
                        type: string
                      verdict:
                        description: Verdict is Pending, Allowed, Approved, Reported
                          or Blocked.
                        type: string
                    required:
                    - verdict
                    type: object
                  reason:
                    description: Reason for the apply. Absent if there was no request.
                    enum:
                    - Manual
                    - Repair
                    - Refusal
                    - ForeignCommit
                    - Publish
                    - CatchUp
                    - SpecChanged
                    - Dependency
                    - Drift
                    type: string
                  repeats:
                    description: Repeats is how many syncs in a row before this one
                      failed with the same commit, or corrected drift.
                    format: int32
                    type: integer
                  requestID:
                    description: RequestID is the id of the request that this operation
                      carries out. Absent if there was no request.
                    type: string
                  requestedAt:
                    description: RequestedAt is when the operation was recorded, UTC.
                    format: date-time
                    type: string
                  result:
                    description: Result is Applied, or the reason of the failure.
                      Absent until the operation has ended.
                    maxLength: 64
                    type: string
                  retry:
                    description: |-
                      Retry says when a failed operation is tried again. Absent if the applier's settings do not cover the failure;
                      gitmirror then waits 15 seconds, and twice as long each time, up to ten minutes.
                    properties:
                      after:
                        description: After is the time from the end of the operation
                          to the next try. Absent if the applier would not try again.
                        type: string
                    type: object
                  selfContained:
                    description: SelfContained is true if the request has said so
                      of the operation's commit.
                    type: boolean
                  sourceRef:
                    description: SourceRef is namespace and name of the GitRepository
                      that has the commit.
                    type: string
                  sparing:
                    description: Sparing has the objects that the run skips. Absent
                      if no edit has to be spared.
                    properties:
                      marks:
                        description: Marks says whether the objects have their marks.
                        enum:
                        - Pending
                        - Set
                        - Removed
                        type: string
                      objects:
                        description: Objects that get a mark. They were in the Kustomization's
                          inventory.
                        items:
                          description: InventoryObject is an entry of a Kustomization's
                            inventory.
                          properties:
                            group:
                              description: Group of the object. Optional.
                              type: string
                            kind:
                              description: Kind of the object.
                              type: string
                            name:
                              description: Name of the object.
                              type: string
                            namespace:
                              description: Namespace of the object. Absent if it has
                                none.
                              type: string
                            version:
                              description: Version of the object's API group.
                              type: string
                          required:
                          - kind
                          - name
                          - version
                          type: object
                        maxItems: 200
                        type: array
                        x-kubernetes-list-type: atomic
                    required:
                    - marks
                    type: object
                  specDigest:
                    description: |-
                      SpecDigest identifies the Kustomization's spec that the operation applies, without spec.suspend. It is "changed"
                      if the spec changed during the operation, because it is not known then which spec was applied.
                    type: string
                  startedAt:
                    description: StartedAt is when the Kustomization was resumed,
                      UTC. It can be up to ten seconds late.
                    format: date-time
                    type: string
                  suspendToken:
                    description: SuspendToken is the value of reconcile.fluxcd.io/requestedAt
                      with which the Kustomization is suspended again.
                    type: string
                  token:
                    description: |-
                      Token is the value of reconcile.fluxcd.io/requestedAt with which the Kustomization is resumed. It identifies the
                      operation.
                    type: string
                required:
                - applierUID
                - origin
                - phase
                - requestedAt
                - token
                type: object
              overruledBy:
                description: 'OverruledBy says why the holder keeps no field of Keep
                  at present: a user has pinned the app, or is rolling it back.'
                enum:
                - Pin
                - Rollback
                type: string
              parent:
                description: Parent says what the Application of spec.parentRef has
                  given to the held one. Absent without that field.
                properties:
                  commit:
                    description: Commit is the newest commit whose manifest of the
                      Application the parent is known to have applied.
                    type: string
                  sync:
                    description: Sync identifies the parent's last successful sync
                      of the Application.
                    type: string
                  valuesDigest:
                    description: ValuesDigest identifies the inline values that the
                      Application had then. Other values count as a changed spec.
                    type: string
                required:
                - commit
                type: object
              pause:
                description: Pause says who has paused the trigger or its applier,
                  why, until when, and how to go on. Absent if nothing is paused.
                type: string
              prefetch:
                description: Prefetch is a pushed commit that gitmirror will ask for
                  once it has waited for the app's edits.
                type: string
              releasingSince:
                description: |-
                  ReleasingSince is when the holder began to hand the Kustomization back, UTC. After ten minutes the holder leaves
                  it as it is.
                format: date-time
                type: string
              repairPending:
                description: |-
                  RepairPending is true while an apply has undone a live edit that is not back yet. gitmirror has the edit pushed
                  and applied at once.
                type: boolean
              request:
                description: Request is what gitmirror asks the holder to apply.
                properties:
                  allIfOutOfSync:
                    description: |-
                      AllIfOutOfSync asks for a full sync in place of Objects, if any object differs from the commit. gitmirror sets it if the
                      commit may bring a new version of a chart's dependency.
                    type: boolean
                  commit:
                    description: Commit to apply, as a full hash.
                    pattern: ^([0-9a-f]{40}|[0-9a-f]{64})$
                    type: string
                  editedSince:
                    description: EditedSince is the commit that was applied last,
                      if only live edits have changed the applied folder since.
                    type: string
                  handOver:
                    description: HandOver are the objects whose edited fields the
                      applier gets before the run.
                    items:
                      description: HandedObject is an object whose edited fields the
                        applier gets before a run. The run then removes those that
                        its commit lacks.
                      properties:
                        delete:
                          description: Delete is true if an edit has created the object,
                            and is taken back. The holder deletes it if the applier
                            prunes.
                          type: boolean
                        digests:
                          description: Digests say against which values some of Fields
                            are kept. A field without an entry is kept against any
                            value.
                          items:
                            description: FieldDigests has the values of a field whose
                              edit waits or is in review. If the applier writes any
                              other value, that value wins.
                            properties:
                              key:
                                description: Key identifies the key of the digests.
                                  With another key, the field is kept against any
                                  value.
                                type: string
                              path:
                                description: Path leads from the root of the object
                                  to the field.
                                items:
                                  description: FieldStep is one step of the path to
                                    a field.
                                  properties:
                                    key:
                                      description: Key in a map. Absent for a step
                                        into a list.
                                      type: string
                                    keys:
                                      description: Keys identify the element for the
                                        API server, as JSON, such as {"mountPath":"/data"}.
                                        Without them, the name selects it.
                                      type: string
                                    name:
                                      description: Name of an element in a list. Absent
                                        for a step into a map.
                                      type: string
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              values:
                                description: Values are the keyed digests of the edited
                                  value, and of those that the edit has replaced in
                                  the cluster and in Git.
                                items:
                                  type: string
                                type: array
                                x-kubernetes-list-type: atomic
                            required:
                            - key
                            - path
                            - values
                            type: object
                          maxItems: 50
                          type: array
                          x-kubernetes-list-type: atomic
                        edits:
                          description: Edits identifies the edits that gitmirror knew
                            of. The holder only repeats it.
                          type: string
                        fields:
                          description: |-
                            Fields are those that edits have set or removed, each with all that is below it. remove is true only if an edit has
                            added the field, and Git is known not to keep that edit, as after a revert or an undo.
                          items:
                            description: UndoneField is a field that an undo changes.
                            properties:
                              path:
                                description: Path leads from the root of the object
                                  to the field.
                                items:
                                  description: FieldStep is one step of the path to
                                    a field.
                                  properties:
                                    key:
                                      description: Key in a map. Absent for a step
                                        into a list.
                                      type: string
                                    keys:
                                      description: Keys identify the element for the
                                        API server, as JSON, such as {"mountPath":"/data"}.
                                        Without them, the name selects it.
                                      type: string
                                    name:
                                      description: Name of an element in a list. Absent
                                        for a step into a map.
                                      type: string
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              remove:
                                description: Remove reports whether the edit has added
                                  the field. Otherwise the field gets its old value.
                                type: boolean
                            required:
                            - path
                            type: object
                          maxItems: 50
                          type: array
                          x-kubernetes-list-type: atomic
                        group:
                          description: Group of the object. Optional.
                          type: string
                        helmRelease:
                          description: HelmRelease is set if helm-controller writes
                            the object, for this release of the Kustomization.
                          properties:
                            name:
                              description: Name of the object.
                              maxLength: 253
                              minLength: 1
                              pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                              type: string
                            namespace:
                              description: Namespace of the object.
                              maxLength: 63
                              minLength: 1
                              pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                              type: string
                          required:
                          - name
                          - namespace
                          type: object
                        kind:
                          description: Kind of the object.
                          type: string
                        managers:
                          description: Managers are the field managers of the editors.
                            Only they lose the fields, so a field of an operator stays.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        name:
                          description: Name of the object.
                          type: string
                        namespace:
                          description: Namespace of the object. Absent if it has none.
                          type: string
                        restarted:
                          description: Restarted is true if the object has the annotation
                            of kubectl rollout restart, which the run must not remove.
                          type: boolean
                        staying:
                          description: Staying are the refused edits of the object
                            that stay, oldest first.
                          items:
                            description: |-
                              StayingEdit is a refused edit whose fields the injector keeps, for as long as the applier writes the values that the edit has
                              replaced. Any other value for one of its fields ends the whole edit. A trigger also lists a new edit in this form, for two minutes
                              after a write was delayed for it.
                            properties:
                              author:
                                description: Author is the username of the editor.
                                  Absent if it is not known.
                                type: string
                              commit:
                                description: Commit is the tip of the app's branch
                                  when the edit was refused. The edit ends if a later
                                  commit has had its value.
                                maxLength: 64
                                type: string
                              debugging:
                                description: Debugging reports whether the edit was
                                  made after holdfast debug. It is then undone at
                                  its end.
                                type: boolean
                              fields:
                                description: Fields that the edit has set or removed.
                                items:
                                  description: |-
                                    StayingField names a field and its values. A value may be a password, so each stands as a digest, with a key that only gitmirror
                                    and the injector read.
                                  properties:
                                    elementDepth:
                                      description: |-
                                        ElementDepth is the number of steps of Path that lead to an element which a user has removed and added again. That element keeps
                                        its position in its list. Absent for any other field.
                                      format: int32
                                      type: integer
                                    follows:
                                      description: |-
                                        Follows is true for a label or annotation that has changed with the other fields, as a checksum does with kubectl rollout undo.
                                        Another value for it ends only this field.
                                      type: boolean
                                    inGit:
                                      description: InGit are the digests of the value
                                        that Git has given at the time of the edit,
                                        in each spelling. Absent if Replaced has that
                                        value.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    live:
                                      description: Live is the digest of the value
                                        that the edit has left.
                                      type: string
                                    path:
                                      description: Path leads from the root of the
                                        object to the field.
                                      items:
                                        description: FieldStep is one step of the
                                          path to a field.
                                        properties:
                                          key:
                                            description: Key in a map. Absent for
                                              a step into a list.
                                            type: string
                                          keys:
                                            description: Keys identify the element
                                              for the API server, as JSON, such as
                                              {"mountPath":"/data"}. Without them,
                                              the name selects it.
                                            type: string
                                          name:
                                            description: Name of an element in a list.
                                              Absent for a step into a map.
                                            type: string
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    replaced:
                                      description: Replaced are the digests of the
                                        field's other values since the last apply.
                                        The first is the one that the applier writes.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  required:
                                  - live
                                  - path
                                  type: object
                                maxItems: 50
                                type: array
                                x-kubernetes-list-type: atomic
                              id:
                                description: ID of the edit.
                                maxLength: 64
                                type: string
                              images:
                                description: |-
                                  Images are those of the containers in which the edit has changed command or args, or has removed a probe. They are not
                                  kept, and a new one ends the edit.
                                items:
                                  description: |-
                                    StayingField names a field and its values. A value may be a password, so each stands as a digest, with a key that only gitmirror
                                    and the injector read.
                                  properties:
                                    elementDepth:
                                      description: |-
                                        ElementDepth is the number of steps of Path that lead to an element which a user has removed and added again. That element keeps
                                        its position in its list. Absent for any other field.
                                      format: int32
                                      type: integer
                                    follows:
                                      description: |-
                                        Follows is true for a label or annotation that has changed with the other fields, as a checksum does with kubectl rollout undo.
                                        Another value for it ends only this field.
                                      type: boolean
                                    inGit:
                                      description: InGit are the digests of the value
                                        that Git has given at the time of the edit,
                                        in each spelling. Absent if Replaced has that
                                        value.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    live:
                                      description: Live is the digest of the value
                                        that the edit has left.
                                      type: string
                                    path:
                                      description: Path leads from the root of the
                                        object to the field.
                                      items:
                                        description: FieldStep is one step of the
                                          path to a field.
                                        properties:
                                          key:
                                            description: Key in a map. Absent for
                                              a step into a list.
                                            type: string
                                          keys:
                                            description: Keys identify the element
                                              for the API server, as JSON, such as
                                              {"mountPath":"/data"}. Without them,
                                              the name selects it.
                                            type: string
                                          name:
                                            description: Name of an element in a list.
                                              Absent for a step into a map.
                                            type: string
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    replaced:
                                      description: Replaced are the digests of the
                                        field's other values since the last apply.
                                        The first is the one that the applier writes.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  required:
                                  - live
                                  - path
                                  type: object
                                maxItems: 50
                                type: array
                                x-kubernetes-list-type: atomic
                              until:
                                description: Until is when the injector stops keeping
                                  the fields, UTC.
                                format: date-time
                                type: string
                            required:
                            - fields
                            - id
                            - until
                            type: object
                          maxItems: 50
                          type: array
                          x-kubernetes-list-type: atomic
                        uid:
                          description: UID of the object. Another object of the same
                            name is not meant.
                          type: string
                        upgrade:
                          description: Upgrade is true if the HelmRelease needs an
                            upgrade, even if the run does not change it.
                          type: boolean
                        version:
                          description: Version of the object's API group.
                          type: string
                      required:
                      - kind
                      - name
                      - uid
                      - version
                      type: object
                    maxItems: 200
                    type: array
                    x-kubernetes-list-type: atomic
                  id:
                    description: ID of the request; a handled id never runs again.
                    maxLength: 64
                    minLength: 1
                    type: string
                  keep:
                    description: |-
                      Keep are the objects of status.keep whose edits the run would undo. It starts only if their fields are kept, and applies no
                      other commit.
                    items:
                      description: ObjectReference names an object of any kind.
                      properties:
                        group:
                          description: Group of the object. Optional.
                          type: string
                        kind:
                          description: Kind of the object.
                          type: string
                        name:
                          description: Name of the object.
                          type: string
                        namespace:
                          description: Namespace of the object. Absent if it has none.
                          type: string
                      required:
                      - kind
                      - name
                      type: object
                    maxItems: 200
                    type: array
                    x-kubernetes-list-type: atomic
                  noRun:
                    description: |-
                      NoRun is true if the cluster has the commit already: only live edits have changed the applied folder after editedSince.
                      The holder answers Current.
                    type: boolean
                  objects:
                    description: Objects are the objects of these edits. An Application
                      syncs only them, without hooks.
                    items:
                      description: ObjectReference names an object of any kind.
                      properties:
                        group:
                          description: Group of the object. Optional.
                          type: string
                        kind:
                          description: Kind of the object.
                          type: string
                        name:
                          description: Name of the object.
                          type: string
                        namespace:
                          description: Namespace of the object. Absent if it has none.
                          type: string
                      required:
                      - kind
                      - name
                      type: object
                    maxItems: 200
                    type: array
                    x-kubernetes-list-type: atomic
                  orNewer:
                    description: |-
                      OrNewer lets a Kustomization apply a newer commit of the branch, if its source has fetched one. Flux cannot fetch an
                      older commit, so steady pushes would otherwise make each request Stale.
                    type: boolean
                  reason:
                    description: Reason is the strongest reason for the request.
                    enum:
                    - Manual
                    - Repair
                    - Refusal
                    - ForeignCommit
                    - Publish
                    - CatchUp
                    - SpecChanged
                    - Dependency
                    - Drift
                    type: string
                  requestedAt:
                    description: RequestedAt is when the request was made, UTC.
                    format: date-time
                    type: string
                  revision:
                    description: Revision is the commit in Flux's notation, `<branch>@sha1:<commit>`.
                    maxLength: 512
                    type: string
                  sameAs:
                    description: |-
                      SameAs is a commit at which the applied folder says the same, if that was applied last. An Application is then not
                      synced again, because each sync runs its hooks. A Kustomization does not run for the live edits of others, nor
                      for a push that spec.onPush lets it skip. Absent if the folder has changed.
                    type: string
                  selfContained:
                    description: |-
                      SelfContained is true for a correction of drift if the Kustomization provably reads only files of the commit, and so no
                      remote base. Only then may the holder leave out later corrections.
                    type: boolean
                  spare:
                    description: Spare are objects with edits that cannot be pushed.
                      The run of a Kustomization skips them, and applies no other
                      commit.
                    items:
                      description: ObjectReference names an object of any kind.
                      properties:
                        group:
                          description: Group of the object. Optional.
                          type: string
                        kind:
                          description: Kind of the object.
                          type: string
                        name:
                          description: Name of the object.
                          type: string
                        namespace:
                          description: Namespace of the object. Absent if it has none.
                          type: string
                      required:
                      - kind
                      - name
                      type: object
                    maxItems: 200
                    type: array
                    x-kubernetes-list-type: atomic
                  spareChanged:
                    description: |-
                      SpareChanged is true if only edits or their take-back cause the run. It then skips the objects that users have changed,
                      except those in objects.
                    type: boolean
                required:
                - commit
                - id
                - reason
                - requestedAt
                - revision
                type: object
              source:
                description: Source is what the Kustomization applies.
                properties:
                  branch:
                    description: Branch that the applier follows.
                    maxLength: 255
                    type: string
                  claims:
                    description: Claims is set if the Application deploys to another
                      cluster, and the holder can write there.
                    properties:
                      obstacle:
                        description: Obstacle says why it does not, and what to change.
                        maxLength: 1024
                        type: string
                      respected:
                        description: Respected is true if it does.
                        type: boolean
                      scaled:
                        description: |-
                          Scaled are the objects whose spec.replicas an ignore rule covers. A sync that keeps fields leaves their replicas as they are,
                          unlike the Application's other syncs.
                        items:
                          description: ObjectReference names an object of any kind.
                          properties:
                            group:
                              description: Group of the object. Optional.
                              type: string
                            kind:
                              description: Kind of the object.
                              type: string
                            name:
                              description: Name of the object.
                              type: string
                            namespace:
                              description: Namespace of the object. Absent if it has
                                none.
                              type: string
                          required:
                          - kind
                          - name
                          type: object
                        maxItems: 200
                        type: array
                        x-kubernetes-list-type: atomic
                    required:
                    - respected
                    type: object
                  commitStatusAlert:
                    description: |-
                      CommitStatusAlert is the namespace and name of an Alert that sets a commit status for the Kustomization. Each push then
                      runs it, unless spec.onPush is RunIfTouched.
                    type: string
                  destination:
                    description: Destination is the address or name of the cluster
                      that the applier applies to. Absent if that is the applier's
                      own cluster.
                    type: string
                  gitRepository:
                    description: GitRepository that the Kustomization names. Absent
                      for an Application.
                    properties:
                      name:
                        description: Name of the object.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                        type: string
                      namespace:
                        description: Namespace of the object.
                        maxLength: 63
                        minLength: 1
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        type: string
                    required:
                    - name
                    - namespace
                    type: object
                  handsOver:
                    description: |-
                      HandsOver is true if the holder can write edited objects as the applier does. Otherwise gitmirror asks for no handOver and
                      for no keep.
                    type: boolean
                  hasChildren:
                    description: HasChildren is true if the Application applies other
                      Applications. Its GitTarget then needs no WatchRule.
                    type: boolean
                  ignored:
                    description: |-
                      Ignored are the fields that the Application does not compare with Git, by its spec.ignoreDifferences or by argocd-cm. A
                      change of such a field is no edit.
                    items:
                      description: IgnoredFields selects fields of applied objects,
                        as an entry of an Application's spec.ignoreDifferences does.
                      properties:
                        group:
                          description: Group of the objects. It may be a pattern such
                            as *.
                          type: string
                        jsonPointers:
                          description: JSONPointers to the fields.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        kind:
                          description: Kind of the objects. It may be a pattern such
                            as *.
                          type: string
                        managedFieldsManagers:
                          description: ManagedFieldsManagers are field managers whose
                            fields are ignored.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        name:
                          description: 'Name of the object. Default: any.'
                          type: string
                        namespace:
                          description: 'Namespace of the objects. Default: any.'
                          type: string
                      required:
                      - kind
                      type: object
                    maxItems: 100
                    type: array
                    x-kubernetes-list-type: atomic
                  namespace:
                    description: Namespace of documents that name none. Absent if
                      the applier does not say it.
                    maxLength: 63
                    type: string
                  otherConsumers:
                    description: |-
                      OtherConsumers are the first 20 users of the GitRepository that no trigger holds: Kustomizations, and the HelmCharts
                      of HelmReleases. They apply each commit that it fetches. Among hundreds of triggers, the names can be some minutes old.
                    items:
                      description: ObjectReference names an object of any kind.
                      properties:
                        group:
                          description: Group of the object. Optional.
                          type: string
                        kind:
                          description: Kind of the object.
                          type: string
                        name:
                          description: Name of the object.
                          type: string
                        namespace:
                          description: Namespace of the object. Absent if it has none.
                          type: string
                      required:
                      - kind
                      - name
                      type: object
                    maxItems: 20
                    type: array
                    x-kubernetes-list-type: atomic
                  path:
                    description: |-
                      Path of the folder that the applier applies, from the root of the repository. "." is the root itself. If paths or
                      valueFiles is set, it is the first of paths, or else the folder of the first values file.
                    type: string
                  paths:
                    description: Paths are the folders that the Git sources of an
                      Application apply. Absent if it has one folder and no valueFiles.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  prefetch:
                    description: Prefetch is true if there are no other consumers.
                      The GitRepository then fetches a push while that waits for an
                      edit.
                    type: boolean
                  replaces:
                    description: |-
                      Replaces is true if the spec lets the applier replace objects: by force, or by the sync option Replace=true. Its writes are
                      then not delayed for a fresh edit.
                    type: boolean
                  spares:
                    description: Spares is true if the holder can make a run skip
                      objects. Otherwise gitmirror does not ask for that.
                    type: boolean
                  substitution:
                    description: Substitution says whether Flux replaces variables
                      in the documents. Absent if it does not.
                    enum:
                    - Always
                    - Maybe
                    type: string
                  url:
                    description: URL of the repository.
                    maxLength: 2048
                    type: string
                  valueFiles:
                    description: |-
                      ValueFiles are the Application's own values files: for each chart, the last of its valueFiles that is in the repository.
                      Each is a path from the root, or a pattern. A GitTarget may write a folder that contains one. With spec.parentRef, patterns
                      for the parent's folders follow.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  verified:
                    description: Verified reports whether the GitRepository accepts
                      only signed commits.
                    type: boolean
                required:
                - branch
                - url
                type: object
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
