---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.21.0
  name: gitopssources.holdfast.dev
spec:
  group: holdfast.dev
  names:
    categories:
    - holdfast
    kind: GitOpsSource
    listKind: GitOpsSourceList
    plural: gitopssources
    singular: gitopssource
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.applyTriggerRef.name
      name: Trigger
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: GitOpsSource says what may be applied. A commit that would do
          more changes nothing.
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
            description: GitOpsSourceSpec says which commits may be applied, and what
              they may do.
            properties:
              applyTriggerRef:
                description: ApplyTriggerRef names the trigger in this namespace whose
                  operations pass the gate.
                properties:
                  kind:
                    description: Kind of the trigger.
                    enum:
                    - FluxTrigger
                    - ArgoCDTrigger
                    type: string
                  name:
                    description: Name of the trigger.
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - kind
                - name
                type: object
              safety:
                description: 'Safety says what a commit may do without an approval.
                  Default: create and update objects.'
                properties:
                  allow:
                    description: 'Allow lists the actions that need no approval. NoOp
                      never needs one. Default: Create and Update.'
                    items:
                      description: PlanAction is what an apply does to one object.
                      enum:
                      - Create
                      - Adopt
                      - Update
                      - Replace
                      - Delete
                      - NoOp
                      - Conflict
                      type: string
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: set
                  allowEmpty:
                    description: AllowEmpty allows a commit to delete objects and
                      keep none.
                    type: boolean
                  maximumDeletes:
                    description: 'MaximumDeletes is how many objects one apply may
                      delete, with those that they take along. Default: any number.'
                    format: int32
                    minimum: 0
                    type: integer
                  mode:
                    description: 'Mode Report applies each commit, and only reports
                      what Enforce would block. Default: Enforce.'
                    enum:
                    - Enforce
                    - Report
                    type: string
                  protectedResources:
                    description: |-
                      ProtectedResources are deleted or replaced only with an approval. Each is KIND/NAME or KIND/NAMESPACE/NAME, where * is
                      any text.
                    items:
                      pattern: ^[A-Z*][A-Za-z0-9*]*(/[A-Za-z0-9*:._-]+){1,2}$
                      type: string
                    maxItems: 200
                    type: array
                    x-kubernetes-list-type: set
                  prune:
                    description: Prune allows a Delete, if Allow has it too.
                    type: boolean
                type: object
              source:
                description: Source is the folder in Git. What it leaves out comes
                  from the GitTarget of the trigger.
                properties:
                  interval:
                    description: 'Interval is how often the branch is verified again
                      although it has not moved, for example with changed keys. Default:
                      1m.'
                    pattern: ^([0-9]{1,4}[smh]){1,3}$
                    type: string
                  knownHostsRef:
                    description: KnownHostsRef names a Secret in this namespace whose
                      key known_hosts has the SSH keys of the host.
                    properties:
                      name:
                        description: Name of the object.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  path:
                    description: Path of the folder. If it is set, nothing is applied
                      by an applier of another folder.
                    maxLength: 1024
                    type: string
                  ref:
                    description: Ref is the branch, as main or refs/heads/main. If
                      it is set, nothing is applied from another branch.
                    maxLength: 255
                    type: string
                  secretRef:
                    description: SecretRef names a Secret in this namespace with credentials
                      for Git, as in a GitProvider.
                    properties:
                      name:
                        description: Name of the object.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  signedCommitsRequired:
                    description: SignedCommitsRequired blocks a commit that no trusted
                      key has signed. No approval opens that.
                    type: boolean
                  trustedKeysRef:
                    description: |-
                      TrustedKeysRef names a Secret in this namespace. Each of its values has public SSH keys, one on each line, or an
                      armored OpenPGP key ring.
                    properties:
                      name:
                        description: Name of the object.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  url:
                    description: URL of the repository, without a password. If it
                      is set, nothing is applied from another repository.
                    maxLength: 2048
                    pattern: ^(https?://|ssh://([^/:@]+@)?)[^@]+$
                    type: string
                type: object
                x-kubernetes-validations:
                - message: signedCommitsRequired needs trustedKeysRef
                  rule: '!has(self.signedCommitsRequired) || !self.signedCommitsRequired
                    || has(self.trustedKeysRef)'
            required:
            - applyTriggerRef
            type: object
          status:
            description: GitOpsSourceStatus is written by gitmirror. The plan is in
              the status of the trigger.
            properties:
              conditions:
                description: Conditions has Ready, which is True while a holder enforces
                  this generation and blocks nothing.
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
              mirrored:
                description: Mirrored are the kinds that the GitTargets of the trigger
                  mirror.
                items:
                  description: MirroredKind is a kind whose new objects become commits.
                  properties:
                    group:
                      description: Group of the kind.
                      type: string
                    kind:
                      description: Kind is its name.
                      type: string
                    namespace:
                      description: 'Namespace of the objects. Absent: any.'
                      type: string
                  required:
                  - kind
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              observedGeneration:
                description: ObservedGeneration is the generation that this status
                  is about.
                format: int64
                type: integer
              revisions:
                description: Revisions are the tip of the branch, and the commit that
                  the holder plans if that is another one.
                items:
                  description: Revision is a commit that gitmirror has checked.
                  properties:
                    commit:
                      description: Commit is its hash.
                      type: string
                    problem:
                      description: Problem says why it must not be applied. Absent
                        if it may.
                      type: string
                    signer:
                      description: Signer is the trusted key that signed the newest
                        commit which is no live edit.
                      type: string
                    tree:
                      description: Tree is the hash of the applier's folder in it.
                      type: string
                  required:
                  - commit
                  type: object
                type: array
                x-kubernetes-list-type: atomic
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
