---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.21.0
  name: gitproviders.holdfast.dev
spec:
  group: holdfast.dev
  names:
    categories:
    - holdfast
    kind: GitProvider
    listKind: GitProviderList
    plural: gitproviders
    singular: gitprovider
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.url
      name: URL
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
        description: GitProvider is a Git repository, with the credentials to write
          to it.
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
            description: GitProviderSpec says where a repository is and how to write
              to it.
            properties:
              allowedBranches:
                default:
                - main
                description: |-
                  AllowedBranches are the branches that GitTargets may write: names, or globs such as release/*. A * does not match
                  a slash. Default: main.
                items:
                  maxLength: 255
                  minLength: 1
                  type: string
                maxItems: 64
                minItems: 1
                type: array
                x-kubernetes-list-type: set
              api:
                description: |-
                  API says how gitmirror opens pull requests, for GitTargets with spec.pullRequest. Most hosts need no setting. The token
                  is that of secretRef; over SSH, add the key bearerToken there.
                properties:
                  kind:
                    description: |-
                      Kind of the host. Forgejo counts as Gitea. With Other, gitmirror pushes review branches, and people open the requests.
                      Default: gitmirror asks the host.
                    enum:
                    - GitHub
                    - GitLab
                    - Gitea
                    - Other
                    type: string
                  url:
                    description: 'URL of the API''s root, such as https://git.example.org/api/v1.
                      Default: the usual place at the repository''s host.'
                    maxLength: 1024
                    pattern: ^https?://[^\s@?#]+$
                    type: string
                type: object
              commit:
                default: {}
                description: Commit says how commits to this repository are made.
                properties:
                  authors:
                    description: |-
                      Authors gives users another name and address in Git, for hosts that refuse addresses they do not know. The first
                      entry that matches a user counts. The commit names the user as the API server knows them too.
                    items:
                      description: CommitAuthor gives users a name and an address
                        in Git. In both, {user} is the username, or what the * of
                        user stands for.
                      properties:
                        email:
                          description: Email as Git shows it, such as {user}@example.org.
                          maxLength: 254
                          minLength: 3
                          pattern: ^([^<>{}\s\x00]|[{]user[}])+@([^<>{}\s\x00]|[{]user[}])+$
                          type: string
                        name:
                          description: 'Name as Git shows it. Default: the username.'
                          maxLength: 128
                          pattern: ^[^<>\n\r\x00]*$
                          type: string
                        user:
                          description: |-
                            User as the API server knows them, such as alice. One * stands for any text, such as in oidc:*. Without a user, the
                            entry is for edits whose user is not known.
                          maxLength: 253
                          pattern: ^[^*]*[*]?[^*]*$
                          type: string
                      required:
                      - email
                      type: object
                    maxItems: 1000
                    type: array
                    x-kubernetes-list-type: atomic
                  committer:
                    default:
                      email: holdfast@holdfast.invalid
                      name: Holdfast
                    description: Committer of every commit. The author of a commit
                      is the user who made the edit.
                    properties:
                      email:
                        description: Email as Git shows it.
                        maxLength: 254
                        minLength: 3
                        pattern: ^[^<>\s\x00]+@[^<>\s\x00]+$
                        type: string
                      name:
                        description: Name as Git shows it.
                        maxLength: 128
                        minLength: 1
                        pattern: ^[^<>\n\r\x00]+$
                        type: string
                    required:
                    - email
                    - name
                    type: object
                  signingKey:
                    description: SigningKey signs every commit. Without it, commits
                      are not signed.
                    properties:
                      secretRef:
                        description: |-
                          SecretRef names a Secret in this namespace with the private key in identity, and its passphrase in password if it is
                          encrypted.
                        properties:
                          name:
                            description: Name of the object.
                            maxLength: 253
                            minLength: 1
                            type: string
                        required:
                        - name
                        type: object
                    required:
                    - secretRef
                    type: object
                type: object
              noticeSecretRef:
                description: |-
                  NoticeSecretRef names a Secret in this namespace whose key token is the secret of the host's push webhook. Without it,
                  gitmirror takes no such webhook for this repository.
                properties:
                  name:
                    description: Name of the object.
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - name
                type: object
              readOnly:
                description: |-
                  ReadOnly says that the credentials are only for reading. gitmirror then does not ask the server whether it may push,
                  and only GitTargets in the mode Watch can use this GitProvider.
                type: boolean
              secretRef:
                description: |-
                  SecretRef names a Secret in this namespace with the credentials: keys username and password, or bearerToken. Over SSH:
                  identity and known_hosts, and password if identity is encrypted. The keys of a GitHub App work as in Flux and
                  Argo CD. Without it, gitmirror uses the repository anonymously.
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
                description: URL of the repository, https, http or ssh, without a
                  password in it.
                maxLength: 2048
                type: string
                x-kubernetes-validations:
                - message: url must be https://host/path, ssh://user@host/path or
                    user@host:path without password, query or fragment; put credentials
                    into secretRef
                  rule: self.matches('^(https?://|ssh://([^/:@ ]+@)?)[^/@ ]+/[^ ?#]*$|^[A-Za-z0-9_.-]+@[A-Za-z0-9_.-]+:[^
                    ?#@]+$')
                - message: the path of url must not have .., %3F or %23, and over
                    HTTP no %25
                  optionalOldSelf: true
                  rule: '!self.matches(''(?i)%3f|%23|^https?://[^/]*/.*%25|(/|:|%2f)([.]|%2e){2}(/|%2f|$)'')
                    || oldSelf.hasValue() && oldSelf.value() == self'
            required:
            - url
            type: object
          status:
            description: GitProviderStatus is what gitmirror found when it connected
              to the server, and which commits the apps may skip.
            properties:
              acceptedURL:
                description: |-
                  AcceptedURL is the spec.url whose server has accepted the credentials for reading and for pushing. Until then, no
                  trigger holds a Kustomization for a GitTarget of this GitProvider. It stays when the credentials expire later.
                type: string
              announced:
                description: |-
                  Announced are the problems that gitmirror has announced, and that are not over. After a restart, it sends the chat
                  their end, and not their beginning again.
                items:
                  description: AnnouncedProblem is a problem whose beginning gitmirror
                    has announced, and whose end it has not.
                  properties:
                    edit:
                      description: Edit names the object and the field of an overridden
                        edit.
                      type: string
                    reason:
                      description: Reason is the reason of the problem's Event.
                      type: string
                  type: object
                type: array
                x-kubernetes-list-type: atomic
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
              defaultBranch:
                description: |-
                  DefaultBranch is the branch that HEAD names in the repository at acceptedURL. gitmirror checks it once a minute. An
                  Application whose targetRevision is HEAD or empty follows this branch.
                type: string
              failure:
                description: Failure is why the last connection to the server has
                  failed. The message of the condition Ready adds the remedy.
                type: string
              observedGeneration:
                description: ObservedGeneration is the generation of the spec that
                  the conditions describe.
                format: int64
                type: integer
              skips:
                description: |-
                  Skips are the newest commits that have left apps of this repository untouched. The triggers of those apps get no request for
                  them, so their status.request names an older commit. A trigger that is missing here gets a request.
                items:
                  description: |-
                    Skip says that a commit changes no file of some apps. It stands for a request to each of their triggers that needs no run, and
                    for the answer Current.
                  properties:
                    at:
                      description: At is when gitmirror has decided this, UTC.
                      format: date-time
                      type: string
                    branch:
                      description: Branch that has the commit.
                      maxLength: 255
                      type: string
                    commit:
                      description: Commit that the apps skip, as a full hash.
                      pattern: ^([0-9a-f]{40}|[0-9a-f]{64})$
                      type: string
                    reason:
                      description: Reason is the reason that a request for the commit
                        would have.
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
                    triggers:
                      description: |-
                        Triggers has KEY=COMMIT for each trigger. KEY is a digest of its uid and the id of its status.request, so a newer request
                        ends the skip. COMMIT is the applied commit, which has the same files.
                      items:
                        pattern: ^[0-9a-f]{16}=([0-9a-f]{40}|[0-9a-f]{64})$
                        type: string
                      maxItems: 2000
                      type: array
                      x-kubernetes-list-type: atomic
                  required:
                  - at
                  - branch
                  - commit
                  - reason
                  - triggers
                  type: object
                maxItems: 200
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
