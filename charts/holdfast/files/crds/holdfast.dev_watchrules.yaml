---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.21.0
  name: watchrules.holdfast.dev
spec:
  group: holdfast.dev
  names:
    categories:
    - holdfast
    kind: WatchRule
    listKind: WatchRuleList
    plural: watchrules
    singular: watchrule
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.gitTargetRef.name
      name: Target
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
        description: WatchRule mirrors resources of one or all namespaces to a GitTarget.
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
            description: WatchRuleSpec says which resources gitmirror mirrors to a
              GitTarget.
            properties:
              gitTargetRef:
                description: GitTargetRef names the GitTarget in this namespace.
                properties:
                  name:
                    description: Name of the object.
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - name
                type: object
              rules:
                description: Rules name the resources. An object is mirrored if at
                  least one rule names its resource.
                items:
                  description: ResourceRule names resources as RBAC does, without
                    wildcards.
                  properties:
                    apiGroups:
                      description: APIGroups of the resources. "" is the core group.
                      items:
                        maxLength: 253
                        type: string
                      maxItems: 16
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: set
                    resources:
                      description: Resources by their plural, lower-case names, without
                        subresources, such as deployments.
                      items:
                        maxLength: 253
                        pattern: ^[a-z][a-z0-9-]*$
                        type: string
                      maxItems: 32
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: set
                  required:
                  - apiGroups
                  - resources
                  type: object
                  x-kubernetes-validations:
                  - message: a WatchRule cannot mirror secrets; to write them to their
                      SOPS files, set spec.secrets of the GitTarget
                    rule: '!self.apiGroups.exists(g, size(g) == 0) || !self.resources.exists(r,
                      r == ''secrets'')'
                maxItems: 32
                minItems: 1
                type: array
                x-kubernetes-list-type: atomic
              sourceNamespace:
                description: |-
                  SourceNamespace is the namespace of the objects, or "*" for all namespaces and cluster-scoped objects. Default: this namespace. Another one needs
                  spec.allowCrossNamespace.sources of the KubeProvider, or an entry in its spec.allowedGitTargets.
                maxLength: 63
                pattern: ^(\*|[a-z0-9]([-a-z0-9]*[a-z0-9])?)$
                type: string
            required:
            - gitTargetRef
            - rules
            type: object
          status:
            description: WatchRuleStatus says whether gitmirror can watch the resources.
            properties:
              conditions:
                description: 'Conditions: Ready, Reconciling, Stalled.'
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
              observedGeneration:
                description: ObservedGeneration is the generation of the spec that
                  the conditions describe.
                format: int64
                type: integer
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
