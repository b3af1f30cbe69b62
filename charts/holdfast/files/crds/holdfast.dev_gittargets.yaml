---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.21.0
  name: gittargets.holdfast.dev
spec:
  group: holdfast.dev
  names:
    categories:
    - holdfast
    kind: GitTarget
    listKind: GitTargetList
    plural: gittargets
    singular: gittarget
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.branch
      name: Branch
      type: string
    - jsonPath: .spec.path
      name: Path
      type: string
    - jsonPath: .status.commit
      name: Pushed
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - jsonPath: .spec.applyTriggerRef.kind
      name: Trigger-Kind
      priority: 1
      type: string
    - jsonPath: .spec.applyTriggerRef.name
      name: Trigger
      priority: 1
      type: string
    - jsonPath: .status.waitingCount
      name: Waiting
      priority: 1
      type: integer
    - jsonPath: .status.refusedCount
      name: Refused
      priority: 1
      type: integer
    - jsonPath: .status.temporaryCount
      name: Temporary
      priority: 1
      type: integer
    - jsonPath: .status.uneditable.count
      name: Uneditable
      priority: 1
      type: integer
    - jsonPath: .status.uneditable.unchecked
      name: Unchecked
      priority: 1
      type: integer
    - jsonPath: .status.missed[?(@.cause=="NotAnEditor")].author
      name: Non-Editor
      priority: 1
      type: string
    - jsonPath: .status.debugging[0].user
      name: Debugging
      priority: 1
      type: string
    - jsonPath: .spec.mode
      name: Mode
      priority: 1
      type: string
    - jsonPath: .spec.kubeProviderRef.name
      name: Cluster
      priority: 1
      type: string
    - jsonPath: .status.protection.noCommits
      name: No-Commits
      priority: 1
      type: string
    - jsonPath: .status.protection.noStays
      name: No-Stays
      priority: 1
      type: string
    - jsonPath: .status.protection.overrides
      name: Overrides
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
        description: GitTarget mirrors objects of its own namespace into one folder
          on one branch.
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
            description: GitTargetSpec names one folder on one branch, and the cluster
              to mirror there.
            properties:
              allowedCommitRequests:
                description: 'AllowedCommitRequests says whose CommitRequests may
                  commit to this GitTarget. Default: those of its own namespace.'
                properties:
                  namespaceSelectors:
                    description: |-
                      NamespaceSelectors admit a namespace if at least one of them matches its labels. An empty list admits no
                      namespace.
                    items:
                      description: NamespaceSelector selects namespaces by their labels.
                      properties:
                        matchLabels:
                          additionalProperties:
                            type: string
                          description: |-
                            MatchLabels are the labels that a namespace must have. If it is empty, the selector matches every namespace. The
                            label kubernetes.io/metadata.name selects a namespace by its name.
                          maxProperties: 16
                          type: object
                          x-kubernetes-validations:
                          - message: a label's key has at most 317 characters and
                              its value at most 63
                            rule: self.all(k, size(k) <= 317 && size(self[k]) <= 63)
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                  sourceNamespaces:
                    description: |-
                      SourceNamespaces admit the CommitRequests of namespaces in another cluster, by name or with "*" for all. The field is
                      valid only in allowedCommitRequests of a GitTarget. The KubeProvider's allowedGitTargets must list the namespace for
                      that GitTarget too.
                    items:
                      maxLength: 63
                      pattern: ^(\*|[a-z0-9]([-a-z0-9]*[a-z0-9])?)$
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: set
                type: object
              applierRef:
                description: |-
                  ApplierRef names the Kustomization or Application of this folder, in the mode Watch. It must be in the mirrored
                  cluster. Another namespace needs allowCrossNamespace.appliers of the KubeProvider.
                properties:
                  kind:
                    description: Kind is Kustomization or Application.
                    enum:
                    - Kustomization
                    - Application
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
                  parentRef:
                    description: |-
                      ParentRef names the Application that applies the manifest of this one, as spec.parentRef of an ArgoCDTrigger does. Edits
                      are then reported as inline values of that manifest. A Kustomization ignores it.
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
                required:
                - kind
                - name
                - namespace
                type: object
              applyTriggerRef:
                description: |-
                  ApplyTriggerRef names the trigger in this namespace that holds the Kustomization or Application of this folder. Without
                  it, gitmirror only writes to Git and never asks for an apply.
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
              branch:
                description: Branch to write. The GitProvider's allowedBranches must
                  allow it. Immutable.
                maxLength: 255
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: branch must be a plain branch name, such as main or release/1.2
                  rule: self.matches('^[A-Za-z0-9_][A-Za-z0-9._/-]*$') && !self.contains('..')
                    && !self.contains('//') && !self.contains('/.') && !self.contains('.lock/')
                    && !self.endsWith('/') && !self.endsWith('.') && !self.endsWith('.lock')
              commit:
                default: {}
                description: Commit says when gitmirror commits the edits of an author,
                  and with which message.
                properties:
                  idleTimeout:
                    default: 5s
                    description: |-
                      IdleTimeout is how long the author must make no further edit before gitmirror commits. Default: 5s. With 0s, each
                      edit is committed at once.
                    type: string
                    x-kubernetes-validations:
                    - message: idleTimeout must be between 0s and 1h
                      rule: duration(self) >= duration('0s') && duration(self) <=
                        duration('1h')
                  maxDuration:
                    default: 30s
                    description: 'MaxDuration is how long after the first edit gitmirror
                      commits at the latest. Default: 30s.'
                    type: string
                    x-kubernetes-validations:
                    - message: maxDuration must be between 0s and 1h
                      rule: duration(self) >= duration('0s') && duration(self) <=
                        duration('1h')
                  message:
                    description: Message says what the commits say.
                    properties:
                      liveTemplate:
                        description: |-
                          LiveTemplate is the message for live edits. {subject} is a line such as "update Deployment team-a/web", {objects} has
                          such a line for each object if there are several, and {author} and {email} are those of the commit. Default: the subject, and the objects
                          if there are several.
                        maxLength: 1024
                        pattern: ^\S
                        type: string
                        x-kubernetes-validations:
                        - message: liveTemplate may have {subject}, {objects}, {author}
                            and {email} in it, and no other braces
                          rule: self.matches('^([^{}]|[{](subject|objects|author|email)[}])*$')
                      requestTemplate:
                        description: |-
                          RequestTemplate is the message of a commit that holdfast save or another CommitRequest asks for. It must contain
                          {message}, which is the user's text. It may also have the placeholders of liveTemplate.
                        maxLength: 1024
                        type: string
                        x-kubernetes-validations:
                        - message: requestTemplate must have {message} in it, and
                            may have {subject}, {objects}, {author} and {email}
                          rule: self.contains('{message}') && self.matches('^([^{}]|[{](message|subject|objects|author|email)[}])*$')
                    type: object
                type: object
              deletions:
                default: Mirror
                description: |-
                  Deletions says what happens to the document of an object that a user deletes. Mirror (default) removes it. Keep
                  leaves it in Git, and the next apply creates the object again.
                enum:
                - Mirror
                - Keep
                type: string
              editors:
                description: 'Editors says whose writes are edits. Default: those
                  of people, and of a service account whose name ends in argocd-server.'
                properties:
                  excludedUsers:
                    description: |-
                      ExcludedUsers are usernames whose writes are not committed, with * for any text, such as backup-robot or oidc:bot-*.
                      They do not apply to service accounts. All other users make edits, except those of the control plane.
                    items:
                      maxLength: 512
                      minLength: 1
                      type: string
                    maxItems: 100
                    type: array
                    x-kubernetes-list-type: atomic
                  serviceAccounts:
                    description: |-
                      ServiceAccounts are patterns of the form namespace/name, such as argocd/argocd-server or ci/*. Writes of other service
                      accounts are not committed. An empty list admits none.
                    items:
                      maxLength: 317
                      type: string
                      x-kubernetes-validations:
                      - message: a service account is written as namespace/name, such
                          as argocd/argocd-server or ci/*
                        rule: self.matches('^[a-z0-9*-]+/[a-z0-9*.-]+$')
                    maxItems: 100
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              existingChanges:
                description: |-
                  ExistingChanges says what happens to the fields that users changed live before the app was held. Commit writes them to
                  Git, and Discard resets them to what Git says. With Leave (default), they stay until the next apply.
                enum:
                - Leave
                - Commit
                - Discard
                type: string
              gitProviderRef:
                description: GitProviderRef names the GitProvider in this namespace
                  whose repository gitmirror writes. Immutable.
                properties:
                  name:
                    description: Name of the object.
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - name
                type: object
              helm:
                description: Helm says what becomes of edits of the objects that a
                  HelmRelease of Flux has installed.
                properties:
                  allowNearSideEffects:
                    description: |-
                      AllowNearSideEffects accepts an edit whose Helm value also changes other fields of the edited object, its autoscaler, or
                      the same field of a hook. The author of the edit must be known, and be allowed to patch those objects and to create the
                      hook. The value must not add or remove an object, or also change a port, selector, service account or security context.
                      With false, such an edit is refused. Default: true.
                    type: boolean
                  allowSideEffects:
                    description: |-
                      AllowSideEffects accepts an edit whose Helm value also changes any other fields, objects or hooks of the same release. A
                      user who may edit one object can then change those too. Default: such an edit is refused.
                    type: boolean
                  pull:
                    description: |-
                      Pull has the credentials for the charts of an Application that are not in this repository. gitmirror pulls only from the hosts
                      in helm.chartHosts of Holdfast's chart.
                    properties:
                      repositories:
                        description: |-
                          Repositories are those that need a Secret. gitmirror pulls from others anonymously. If several entries match a chart,
                          the one with the longest path counts.
                        items:
                          description: ChartRepository names the Secret for a Helm
                            repository, an OCI registry, or a Git repository with
                            charts.
                          properties:
                            secretRef:
                              description: |-
                                SecretRef names a Secret in this namespace. Its key url must match the chart too, so that a GitTarget cannot send the
                                Secret elsewhere. Optional keys: username and password, ca.crt for a private authority, and insecureOCIForceHttp with
                                the value true for a registry without TLS.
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
                              description: |-
                                URL of the repository, such as https://charts.example.org/stable or oci://ghcr.io/acme. It also matches each path below.
                                A Git repository is read by this URL, also if the Application has its address for SSH.
                              maxLength: 2048
                              type: string
                              x-kubernetes-validations:
                              - message: url must be https://host/path, http://host/path
                                  or oci://host/path without password, query or fragment
                                rule: self.matches('^(https?|oci)://[^/@?# ]+(/[^@?#
                                  ]*)?$')
                          required:
                          - secretRef
                          - url
                          type: object
                        maxItems: 32
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                  writeValues:
                    description: |-
                      WriteValues commits an edit of a chart's object as a change of the release's values. The folder must have the
                      HelmRelease, or the Application's values file. With false, such edits are refused. Default: true.
                    type: boolean
                type: object
                x-kubernetes-validations:
                - message: allowSideEffects needs writeValues
                  rule: '!has(self.allowSideEffects) || !self.allowSideEffects ||
                    !has(self.writeValues) || self.writeValues'
              kubeProviderRef:
                default:
                  name: default
                description: 'KubeProviderRef names the cluster to mirror. Default:
                  default. Immutable.'
                properties:
                  name:
                    default: default
                    description: Name of the KubeProvider.
                    maxLength: 253
                    minLength: 1
                    type: string
                type: object
              liveOnly:
                description: LiveOnly selects edits that never get a commit, not even
                  by holdfast save --force. They stay live for refusedEditsStay.
                items:
                  description: LiveOnlyRule selects edits that get no commit. An edit
                    must match all that the rule sets.
                  minProperties: 1
                  properties:
                    app:
                      description: |-
                        App is the name of a Kustomization or an Application. An app of another namespace is named as shop/web. Default: all.
                        It only chooses the GitTargets that get the rule from a HoldPolicy. A GitTarget follows each rule that it has.
                      maxLength: 317
                      minLength: 1
                      type: string
                    field:
                      description: |-
                        Field is a path as holdfast why prints it, such as spec.template.spec.containers[*].env[LOG_LEVEL]. * stands for any one key
                        or element. The other fields of the same write are committed, and a new object is committed whole. Default: the whole object.
                      maxLength: 1024
                      minLength: 1
                      type: string
                    kind:
                      description: 'Kind of the edited object, such as ConfigMap.
                        It may have a group, as in Deployment.apps. Default: all.'
                      maxLength: 317
                      minLength: 1
                      type: string
                    name:
                      description: 'Name of the edited object. It may be a pattern
                        such as debug-*. Default: all.'
                      maxLength: 253
                      minLength: 1
                      type: string
                  type: object
                maxItems: 100
                type: array
                x-kubernetes-list-type: atomic
              mode:
                description: |-
                  Mode is Mirror (default) or Watch. With Watch, gitmirror pushes nothing and no app is held. status.watched and Events
                  say where each edit would be written, or why it would be refused.
                enum:
                - Mirror
                - Watch
                type: string
              newFilePath:
                description: |-
                  NewFilePath is the path in this folder for the file of a new object, such as {namespace}/{kind}-{name}.yaml. It may
                  also have {group} and {resource}. Default: beside the files of similar objects, and named as they are.
                maxLength: 256
                type: string
                x-kubernetes-validations:
                - message: newFilePath must be a path such as {kind}/{name}.yaml,
                    with {name} in it, and without a point at the start of a name
                  rule: self.contains('{name}') && self.matches('^[A-Za-z0-9_{}.-]+(/[A-Za-z0-9_{}.-]+)*[.]ya?ml$')
                    && self.split('/').all(s, !s.startsWith('.'))
              onRefusal:
                default: Report
                description: |-
                  OnRefusal says what happens to a live edit that cannot be written to Git. Report (default) leaves it live until
                  the next apply. Reapply asks the trigger for an apply at once, which undoes the edit.
                enum:
                - Report
                - Reapply
                type: string
              parentBranch:
                description: |-
                  ParentBranch is the branch from which gitmirror creates spec.branch, if that does not exist. With an applyTriggerRef,
                  gitmirror does this only before its first commit.
                maxLength: 255
                type: string
                x-kubernetes-validations:
                - message: parentBranch must be a plain branch name, such as main
                    or release/1.2
                  rule: self.matches('^[A-Za-z0-9_][A-Za-z0-9._/-]*$') && !self.contains('..')
                    && !self.contains('//') && !self.contains('/.') && !self.contains('.lock/')
                    && !self.endsWith('/') && !self.endsWith('.') && !self.endsWith('.lock')
              path:
                default: .
                description: |-
                  Path of the folder from the root of the repository, such as apps/web. "." is the root itself, and the default.
                  With an applyTriggerRef it must be the folder that the trigger's Kustomization applies, or a folder below it.
                  Immutable.
                maxLength: 1024
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: 'path must be a folder of the repository, written as apps/web:
                    without ./ in front, without / at either end, and without .. or
                    .git'
                  rule: self == '.' || (self.matches('^[A-Za-z0-9_.-]+(/[A-Za-z0-9_.-]+)*$')
                    && self.split('/').all(s, s != '.' && s != '..' && s.lowerAscii()
                    != '.git'))
              pullRequest:
                description: |-
                  PullRequest makes gitmirror propose edits in a pull request against Branch, instead of pushing to it. An edit stays
                  live until its request is merged or closed. An empty value, {}, turns this on.
                properties:
                  branchPrefix:
                    description: 'BranchPrefix begins the name of each new review
                      branch, as in fix/live- or bots/holdfast/. Default: holdfast/.'
                    maxLength: 60
                    pattern: ^([A-Za-z0-9]+[/_-])+$
                    type: string
                  clusterName:
                    description: 'ClusterName tells reviewers where the edits are
                      live. Default: the name of the KubeProvider.'
                    maxLength: 253
                    type: string
                  gracePeriod:
                    description: |-
                      GracePeriod is how long the edits of a closed pull request stay live, so that you can reopen it. It is also how long
                      gitmirror waits for the Git host to report a merge that is already on the branch. Default: 2m. Maximum: 1h.
                    type: string
                    x-kubernetes-validations:
                    - message: gracePeriod must be between 0s and 1h
                      rule: duration(self) >= duration('0s') && duration(self) <=
                        duration('1h')
                  grouping:
                    description: |-
                      Grouping says which edits share a pull request. With Together, all do. With PerFix (default), an edit joins the request
                      that already changes its object, or that has the same holdfast save. Otherwise it joins the request with its author's
                      edits of the last five minutes, unless that is approved. Otherwise it opens a new request. If ten are open, it joins the
                      newest.
                    enum:
                    - Together
                    - PerFix
                    type: string
                  labels:
                    description: Labels of a new request.
                    items:
                      maxLength: 100
                      minLength: 1
                      type: string
                    maxItems: 20
                    type: array
                    x-kubernetes-list-type: atomic
                  reviewers:
                    description: Reviewers of a new request, by their usernames at
                      the host. A team of GitHub or Gitea is written as organisation/team.
                    items:
                      maxLength: 200
                      minLength: 1
                      type: string
                    maxItems: 15
                    type: array
                    x-kubernetes-list-type: atomic
                  titleTemplate:
                    description: |-
                      TitleTemplate is the title of a pull request. {subject} is the first line of the first message given to holdfast save,
                      or else of the first commit. {author} is the author of that message, {target} is the GitTarget, and {cluster} is
                      clusterName. Default: {subject}.
                    maxLength: 200
                    type: string
                    x-kubernetes-validations:
                    - message: titleTemplate may have {subject}, {author}, {target}
                        and {cluster} in it, and no other braces
                      rule: self.matches('^([^{}]|[{](subject|author|target|cluster)[}])*$')
                type: object
              refusedEditsStay:
                description: |-
                  RefusedEditsStay is how long an edit stays live if Git has no place for it, or if it is held back. Applies then keep its fields,
                  until that time is over or Git has another value for one of them. Meanwhile gitmirror writes no line of an image bot. With 0s, the
                  next apply undoes a refused edit. Default: 72h, or 0s with onRefusal: Reapply. Maximum: 720h. Nothing stays without a trigger.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: refusedEditsStay must be between 0s and 720h
                  rule: duration(self) >= duration('0s') && duration(self) <= duration('720h')
              secrets:
                description: |-
                  Secrets makes gitmirror write changed values of Secrets to their SOPS files. That covers only the Secrets that the Kustomization
                  or Application of this folder applies. Without it, no Secret is mirrored.
                properties:
                  ageKeyRef:
                    description: |-
                      AgeKeyRef names a Secret in this namespace with age identities, in keys.txt or entries that end with .agekey. One of them must be a
                      recipient of each SOPS file that gitmirror changes.
                    properties:
                      name:
                        description: Name of the object.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  namespaces:
                    description: |-
                      Namespaces of the Secrets. Default: this namespace. spec.allowedGitTargets of the KubeProvider must lend each other one by its
                      name; "*" and allowCrossNamespace do not count. gitmirror needs a RoleBinding in each, to list and watch Secrets.
                    items:
                      maxLength: 63
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: set
                required:
                - ageKeyRef
                type: object
              suspend:
                description: Suspend stops writing to Git. Edits wait until it is
                  false again, and the trigger applies nothing new meanwhile.
                type: boolean
              temporaryEdits:
                description: |-
                  TemporaryEdits leaves the usual stops out of Git, such as a scale to 0, a suspension or a pause, and also the
                  deletion of an object that Git has. Flux or Argo CD then treats them as it does without Holdfast. holdfast save --keep
                  commits one. Default: true. A GitTarget without a trigger has no temporary edits.
                type: boolean
            required:
            - branch
            - gitProviderRef
            type: object
            x-kubernetes-validations:
            - message: gitProviderRef, branch and path are immutable; make a new GitTarget
              rule: self.gitProviderRef == oldSelf.gitProviderRef && self.branch ==
                oldSelf.branch && self.path == oldSelf.path
            - message: kubeProviderRef is immutable; make a new GitTarget
              rule: self.kubeProviderRef == oldSelf.kubeProviderRef
            - message: the mode Watch needs applierRef, and no other mode may have
                it
              rule: has(self.applierRef) == (has(self.mode) && self.mode == 'Watch')
            - message: the mode Watch holds and pushes nothing; remove applyTriggerRef
                and pullRequest
              rule: '!has(self.applierRef) || !has(self.applyTriggerRef) && !has(self.pullRequest)'
            - message: 'onRefusal: Reapply undoes a refused edit at once, and refusedEditsStay
                keeps it; remove one of them'
              rule: '!has(self.refusedEditsStay) || duration(self.refusedEditsStay)
                == duration(''0s'') || !has(self.onRefusal) || self.onRefusal != ''Reapply'''
          status:
            description: GitTargetStatus is what gitmirror reports about this GitTarget.
            properties:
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
              changes:
                description: |-
                  Changes are the newest 100 changes of mirrored objects by other commits than those of Committed, newest first, and at
                  most five of one object. They may be some seconds behind the branch.
                items:
                  description: PushedChange is what a commit of the branch changes
                    in one object, as the applier builds it.
                  properties:
                    action:
                      description: Action says what happened to it.
                      enum:
                      - Create
                      - Update
                      - Delete
                      type: string
                    after:
                      description: |-
                        After is the commit of the object's newest edit in Committed that the branch has before this change. It orders the two
                        lists, whatever the clock of the committer says.
                      type: string
                    at:
                      description: At is when the commit was made, UTC.
                      format: date-time
                      type: string
                    author:
                      description: Author is the name of the commit's author, as the
                        commit gives it.
                      type: string
                    commit:
                      description: Commit that has the change, as a full hash.
                      type: string
                    fields:
                      description: |-
                        Fields are the first ten, such as spec.replicas. Absent if the whole object was created or deleted, and if its
                        document is encrypted or cannot be built.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    liveEdit:
                      description: LiveEdit is true if the commit's message says that
                        a gitmirror made it of live edits, perhaps in another cluster.
                      type: boolean
                    moreFields:
                      description: MoreFields is how many others there are.
                      format: int32
                      type: integer
                    object:
                      description: Object that has changed.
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
                  required:
                  - action
                  - at
                  - commit
                  - object
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              commit:
                description: Commit is the newest commit that gitmirror pushed for
                  this GitTarget, as a full hash.
                type: string
              committed:
                description: |-
                  Committed are 50 edits that gitmirror has pushed, newest first, and at most five of one object. If there are more,
                  the oldest of those that need no further apply are left out first.
                items:
                  description: CommittedEdit is the part of a commit that is about
                    one object.
                  properties:
                    action:
                      description: Action says what happened to its document.
                      enum:
                      - Create
                      - Update
                      - Delete
                      type: string
                    appliedWith:
                      description: |-
                        AppliedWith is the commit of the first operation that gitmirror saw apply the edit. Absent until then, and
                        without a trigger. For an object of a HelmRelease, it is absent until the release is deployed.
                      type: string
                    at:
                      description: At is when the commit was pushed, UTC.
                      format: date-time
                      type: string
                    author:
                      description: Author is the username of the editor. Absent if
                        it is not known.
                      type: string
                    changed:
                      description: Changed names the fields of the edit. Optional.
                      properties:
                        fields:
                          description: |-
                            Fields are the first ten, such as spec.replicas. Absent if the whole object was created or deleted, and if its
                            document is encrypted or cannot be built.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        moreFields:
                          description: MoreFields is how many others there are.
                          format: int32
                          type: integer
                      type: object
                    commit:
                      description: Commit that has the edit, as a full hash.
                      type: string
                    droppedAt:
                      description: DroppedAt is when gitmirror found that the branch
                        has lost the edit, as by a force push, UTC.
                      format: date-time
                      type: string
                    helm:
                      description: Helm is set if Helm makes the object, so that the
                        commit changes values.
                      properties:
                        appliedWith:
                          description: |-
                            AppliedWith is the commit of the operation that has given the values to helm-controller. The edit itself is applied
                            when the release is deployed.
                          type: string
                        document:
                          description: |-
                            Document is the object whose document has the values: the HelmRelease, or a ConfigMap of its valuesFrom. For an
                            Application, its kind is ValuesFile, and its name is the path of the file.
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
                        failure:
                          description: Failure says what has become of the upgrade.
                            Absent unless that has failed, and no later one is deployed.
                          type: string
                        followers:
                          description: |-
                            Followers are the first ten other objects of an Application that the values change, such as a Deployment with the
                            checksum of a ConfigMap. The sync of the edit names them too.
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
                                description: Namespace of the object. Absent if it
                                  has none.
                                type: string
                            required:
                            - kind
                            - name
                            type: object
                          type: array
                          x-kubernetes-list-type: atomic
                        release:
                          description: Release is the HelmRelease or the Application
                            of the object.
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
                        remedy:
                          description: |-
                            Remedy says what ends the failure.
                            Absent unless the cause is known, and an undo would fail too.
                          type: string
                        rollback:
                          description: Rollback is set if the edit takes an image
                            of a HelmRelease back to an earlier tag, and only an upgrade
                            completes that.
                          properties:
                            fields:
                              description: Fields are the first 20 images and variables
                                that get one of the tags.
                              items:
                                description: RolledBackField is a field of a live
                                  object.
                                properties:
                                  object:
                                    description: Object has the field.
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
                                        description: Namespace of the object. Absent
                                          if it has none.
                                        type: string
                                    required:
                                    - kind
                                    - name
                                    type: object
                                  path:
                                    description: Path leads to the field.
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
                                required:
                                - object
                                - path
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            tags:
                              description: Tags are the earlier tags, each with its
                                digest if it has one.
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          required:
                          - tags
                          type: object
                        sideEffects:
                          description: |-
                            SideEffects are the objects in which the values change more than the edit did. An undo needs the rights for them too.
                            Absent with allowSideEffects.
                          items:
                            description: AffectedObject is an object that changes
                              with the values of an edit.
                            properties:
                              group:
                                description: Group of the object. Optional.
                                type: string
                              hook:
                                description: Hook is true for a hook of the chart,
                                  which Helm or Argo CD creates anew each time.
                                type: boolean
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
                            required:
                            - kind
                            - name
                            type: object
                          type: array
                          x-kubernetes-list-type: atomic
                        undo:
                          description: |-
                            Undo is what changes in the cluster if the commit's change of the document is taken back. Absent if that is more than
                            ten fields. An undo then needs the rights to change the document's object.
                          items:
                            description: UndoneObject is the part of an undo that
                              is about one object.
                            properties:
                              action:
                                description: 'Action is what the undo does: Delete
                                  if the edit has created the object, and Create if
                                  the edit has deleted it.'
                                enum:
                                - Create
                                - Update
                                - Delete
                                type: string
                              fields:
                                description: Fields that an Update changes.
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
                                type: array
                                x-kubernetes-list-type: atomic
                              helmRelease:
                                description: HelmRelease is set if the object gets
                                  its old values by an upgrade of this release.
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
                              object:
                                description: Object that the undo changes.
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
                            required:
                            - action
                            - object
                            type: object
                          type: array
                          x-kubernetes-list-type: atomic
                        values:
                          description: Values are the first ten values that the commit
                            changes for the object, such as resources.limits.memory.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                      required:
                      - document
                      - release
                      type: object
                    id:
                      description: ID of the newest edit of the object in the commit,
                        as in the trailer Holdfast-Edits. Optional.
                      type: string
                    live:
                      description: Live is true if the commit needs no run to take
                        effect. A new hash of a generator and a side effect in a chart
                        need one.
                      type: boolean
                    note:
                      description: Note is what the commit's message says about the
                        edit, such as that a bot updates the edited line too.
                      type: string
                    object:
                      description: Object that was edited.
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
                    review:
                      description: Review is set if the commit went to a review branch.
                      properties:
                        branch:
                          description: Branch of the pull request.
                          type: string
                        mergedIn:
                          description: MergedIn is a commit of the GitTarget's branch
                            that has the merge. Absent unless State is Merged.
                          type: string
                        state:
                          description: State of the pull request. It is Obsolete if
                            the request is open, and has no edit of the object any
                            more.
                          enum:
                          - Open
                          - Merged
                          - Closed
                          - Obsolete
                          type: string
                        url:
                          description: URL of the pull request. Optional.
                          type: string
                      required:
                      - branch
                      - state
                      type: object
                    rewritten:
                      description: Rewritten is true if the branch has the edit in
                        another commit now, as after a rebase or a squash.
                      type: boolean
                    state:
                      description: State of the edit, such as InReview, Committed,
                        Applied or Undone.
                      type: string
                    undoes:
                      description: Undoes is set if holdfast undo has made the commit.
                        It is the commit that was taken back.
                      type: string
                  required:
                  - action
                  - at
                  - commit
                  - object
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              conditions:
                description: |-
                  Conditions: Ready, Reconciling, Stalled, Validated, StreamsRunning, Pushed, EditsAccepted, ApplyTriggerReady, EditsApplied,
                  SecretsMirrored.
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
              debugging:
                description: |-
                  Debugging are the sessions of holdfast debug, at most 20. One that has ended is listed until its edits are undone, and for at
                  least 15 minutes.
                items:
                  description: DebugSession is a time in which the edits of one user
                    in one namespace stay live and get no commit. They are undone
                    at its end.
                  properties:
                    ended:
                      description: Ended reports whether the time is over, and gitmirror
                        has seen all edits of the session.
                      type: boolean
                    namespace:
                      description: Namespace of the objects.
                      type: string
                    objects:
                      description: Objects are the first 100 objects that still have
                        an edit of the session.
                      items:
                        description: DebuggedObject is an object with an edit of a
                          DebugSession.
                        properties:
                          created:
                            description: Created reports whether the user has created
                              the object in the session.
                            type: boolean
                          group:
                            description: Group of the object. Optional.
                            type: string
                          kind:
                            description: Kind of the object.
                            type: string
                          lacksFile:
                            description: LacksFile reports whether Git lacks the object,
                              so that no apply undoes its edits.
                            type: boolean
                          name:
                            description: Name of the object.
                            type: string
                          namespace:
                            description: Namespace of the object. Absent if it has
                              none.
                            type: string
                          undoEdit:
                            description: |-
                              UndoEdit is the edit that holdfast debug --end takes back as holdfast undo does, because an apply would upgrade a Helm release.
                              Absent for other objects, and if such an undo would take back more than the session's edits.
                            type: string
                        required:
                        - kind
                        - name
                        type: object
                      type: array
                      x-kubernetes-list-type: atomic
                    since:
                      description: Since is when the session began, UTC.
                      format: date-time
                      type: string
                    until:
                      description: Until is when it ends, UTC.
                      format: date-time
                      type: string
                    user:
                      description: User is the username that the API server has proven.
                      type: string
                  required:
                  - namespace
                  - since
                  - until
                  - user
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              existing:
                description: Existing has the changes from before the hold that wait
                  for spec.existingChanges. Absent unless the hold began without a
                  run.
                properties:
                  heldAt:
                    description: HeldAt is when that hold began.
                    format: date-time
                    type: string
                  objects:
                    description: Objects with such fields. One without fields has
                      too many to name.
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
                required:
                - heldAt
                type: object
              fileCount:
                description: FileCount is how many objects of mirrored kinds the folder
                  gives. It may be some seconds behind the branch.
                format: int32
                type: integer
              fileTable:
                description: |-
                  FileTable has a line of CSV for each of the first 500 of these objects: its group, kind, namespace, name and file, such as
                  `apps,Deployment,shop,web,prod/web.yaml`. For each chart of an Application, a line of the kind ValuesFile follows.
                type: string
              files:
                description: Files is that list as earlier releases have stored it.
                  gitmirror replaces it by fileTable.
                items:
                  description: ObjectFile says where an object comes from.
                  properties:
                    file:
                      description: File has the object's document, or the kustomization
                        that generates it. It is a path from the root of the repository.
                      type: string
                    object:
                      description: Object as the applier names it.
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
                  required:
                  - file
                  - object
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              lastPullRequest:
                description: LastPullRequest is the newest request that has ended.
                properties:
                  branch:
                    description: Branch has the commits of the edits. Its name is
                      never used again.
                    type: string
                  closedAt:
                    description: ClosedAt is when gitmirror saw that the request was
                      closed, UTC. State stays Open for the grace period.
                    format: date-time
                    type: string
                  commit:
                    description: Commit is the head of the review branch. After the
                      end, it is the tip that the GitTarget's branch had then.
                    type: string
                  message:
                    description: Message says what a person must do, such as to open
                      the request or to resolve a conflict. Optional.
                    type: string
                  number:
                    description: Number of the request. Absent until it is opened,
                      and if gitmirror does not know the host's API.
                    format: int64
                    type: integer
                  objectCount:
                    description: ObjectCount is how many live objects have edits that
                      the GitTarget's branch lacks, or lacked at the end.
                    format: int32
                    type: integer
                  objects:
                    description: Objects are the first 200 of them. For an object
                      that Helm makes, this names the object that has the values.
                    items:
                      description: ReviewedObject is an object with edits in a pull
                        request.
                      properties:
                        action:
                          description: Action is what the edits together do to its
                            document.
                          enum:
                          - Create
                          - Update
                          - Delete
                          type: string
                        authors:
                          description: Authors are the usernames of the first ten
                            editors.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        fields:
                          description: |-
                            Fields are the first ten, such as spec.replicas. Absent if the whole object was created or deleted, and if its
                            document is encrypted or cannot be built.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        moreFields:
                          description: MoreFields is how many others there are.
                          format: int32
                          type: integer
                        object:
                          description: Object with the edits.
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
                      required:
                      - action
                      - object
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  since:
                    description: Since is when the request got its State, UTC.
                    format: date-time
                    type: string
                  state:
                    description: State of the request.
                    enum:
                    - Open
                    - Merged
                    - Closed
                    - Obsolete
                    type: string
                  superseded:
                    description: Superseded are the first 20 objects with edits that
                      have left the request, because a later push has set their fields.
                    items:
                      description: ReviewedObject is an object with edits in a pull
                        request.
                      properties:
                        action:
                          description: Action is what the edits together do to its
                            document.
                          enum:
                          - Create
                          - Update
                          - Delete
                          type: string
                        authors:
                          description: Authors are the usernames of the first ten
                            editors.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        fields:
                          description: |-
                            Fields are the first ten, such as spec.replicas. Absent if the whole object was created or deleted, and if its
                            document is encrypted or cannot be built.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        moreFields:
                          description: MoreFields is how many others there are.
                          format: int32
                          type: integer
                        object:
                          description: Object with the edits.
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
                      required:
                      - action
                      - object
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  takenBackAt:
                    description: TakenBackAt is when this request or an earlier one
                      last ended with such objects, UTC. An apply must follow that.
                    format: date-time
                    type: string
                  url:
                    description: URL of the request's page. It is absent if Number
                      is.
                    type: string
                required:
                - branch
                - since
                - state
                type: object
              lastReviewNumber:
                description: LastReviewNumber is the highest number that a review
                  branch has had.
                format: int32
                type: integer
              leftOut:
                description: LeftOut are the first 100 service accounts and users
                  that have written mirrored objects and are no editors.
                items:
                  description: LeftOutAccount is a service account or a user whose
                    writes are no edits.
                  properties:
                    fieldManagers:
                      description: |-
                        FieldManagers that it has written with. gitmirror knows its writes by them if no audit event names the account, as
                        after a restart.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    serviceAccount:
                      description: ServiceAccount as namespace/name. It is empty for
                        a user.
                      type: string
                    user:
                      description: User is the username, if spec.editors.excludedUsers
                        leaves it out.
                      type: string
                  required:
                  - serviceAccount
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              missed:
                description: |-
                  Missed are 50 objects whose newest edit Git will not get, newest first. That is a refused edit that the cluster has lost, or
                  the write of an account that is no editor.
                items:
                  description: MissedEdit is the newest edit of an object, if Git
                    will not get it.
                  properties:
                    at:
                      description: At is when the edit was made, UTC. It may be a
                        minute behind if the author keeps writing.
                      format: date-time
                      type: string
                    author:
                      description: Author is the username of the writer. Absent if
                        it is not known.
                      type: string
                    cause:
                      description: Cause is Reset for a refused edit that the cluster
                        has lost, NotAnEditor, or EditorUnproven.
                      type: string
                    code:
                      description: Code is that of the refusal, if the cause is Reset.
                      type: string
                    object:
                      description: Object that was edited.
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
                  required:
                  - at
                  - cause
                  - object
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              moreWaiting:
                description: MoreWaiting is how many objects with such edits the list
                  lacks.
                format: int32
                type: integer
              observedGeneration:
                description: ObservedGeneration is the generation of the spec that
                  the conditions describe.
                format: int64
                type: integer
              otherPullRequests:
                description: OtherPullRequests are the other open requests, oldest
                  first. Each lists its first 50 objects.
                items:
                  description: PullRequest is a review branch with its request at
                    the host.
                  properties:
                    branch:
                      description: Branch has the commits of the edits. Its name is
                        never used again.
                      type: string
                    closedAt:
                      description: ClosedAt is when gitmirror saw that the request
                        was closed, UTC. State stays Open for the grace period.
                      format: date-time
                      type: string
                    commit:
                      description: Commit is the head of the review branch. After
                        the end, it is the tip that the GitTarget's branch had then.
                      type: string
                    message:
                      description: Message says what a person must do, such as to
                        open the request or to resolve a conflict. Optional.
                      type: string
                    number:
                      description: Number of the request. Absent until it is opened,
                        and if gitmirror does not know the host's API.
                      format: int64
                      type: integer
                    objectCount:
                      description: ObjectCount is how many live objects have edits
                        that the GitTarget's branch lacks, or lacked at the end.
                      format: int32
                      type: integer
                    objects:
                      description: Objects are the first 200 of them. For an object
                        that Helm makes, this names the object that has the values.
                      items:
                        description: ReviewedObject is an object with edits in a pull
                          request.
                        properties:
                          action:
                            description: Action is what the edits together do to its
                              document.
                            enum:
                            - Create
                            - Update
                            - Delete
                            type: string
                          authors:
                            description: Authors are the usernames of the first ten
                              editors.
                            items:
                              type: string
                            type: array
                            x-kubernetes-list-type: atomic
                          fields:
                            description: |-
                              Fields are the first ten, such as spec.replicas. Absent if the whole object was created or deleted, and if its
                              document is encrypted or cannot be built.
                            items:
                              type: string
                            type: array
                            x-kubernetes-list-type: atomic
                          moreFields:
                            description: MoreFields is how many others there are.
                            format: int32
                            type: integer
                          object:
                            description: Object with the edits.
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
                            required:
                            - kind
                            - name
                            type: object
                        required:
                        - action
                        - object
                        type: object
                      type: array
                      x-kubernetes-list-type: atomic
                    since:
                      description: Since is when the request got its State, UTC.
                      format: date-time
                      type: string
                    state:
                      description: State of the request.
                      enum:
                      - Open
                      - Merged
                      - Closed
                      - Obsolete
                      type: string
                    superseded:
                      description: Superseded are the first 20 objects with edits
                        that have left the request, because a later push has set their
                        fields.
                      items:
                        description: ReviewedObject is an object with edits in a pull
                          request.
                        properties:
                          action:
                            description: Action is what the edits together do to its
                              document.
                            enum:
                            - Create
                            - Update
                            - Delete
                            type: string
                          authors:
                            description: Authors are the usernames of the first ten
                              editors.
                            items:
                              type: string
                            type: array
                            x-kubernetes-list-type: atomic
                          fields:
                            description: |-
                              Fields are the first ten, such as spec.replicas. Absent if the whole object was created or deleted, and if its
                              document is encrypted or cannot be built.
                            items:
                              type: string
                            type: array
                            x-kubernetes-list-type: atomic
                          moreFields:
                            description: MoreFields is how many others there are.
                            format: int32
                            type: integer
                          object:
                            description: Object with the edits.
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
                            required:
                            - kind
                            - name
                            type: object
                        required:
                        - action
                        - object
                        type: object
                      type: array
                      x-kubernetes-list-type: atomic
                    takenBackAt:
                      description: TakenBackAt is when this request or an earlier
                        one last ended with such objects, UTC. An apply must follow
                        that.
                      format: date-time
                      type: string
                    url:
                      description: URL of the request's page. It is absent if Number
                        is.
                      type: string
                  required:
                  - branch
                  - since
                  - state
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              protection:
                description: Protection says whether new edits are committed, and
                  whether refused ones can stay. Absent in the mode Watch.
                properties:
                  noCommits:
                    description: NoCommits is why edits get no commit, such as PushFailed
                      or NoAuthors. Empty if they are committed.
                    type: string
                  noStays:
                    description: NoStays says why no refused edit stays live. Empty
                      if an edit can stay.
                    type: string
                  overrides:
                    description: |-
                      Overrides are the fields of the Kustomization or Application, such as spec.images, that a user has changed in the cluster.
                      Git does not get such a change, and it can hide pushes.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              pullRequest:
                description: PullRequest is the oldest open request with edits that
                  are in review. Absent if there is none.
                properties:
                  branch:
                    description: Branch has the commits of the edits. Its name is
                      never used again.
                    type: string
                  closedAt:
                    description: ClosedAt is when gitmirror saw that the request was
                      closed, UTC. State stays Open for the grace period.
                    format: date-time
                    type: string
                  commit:
                    description: Commit is the head of the review branch. After the
                      end, it is the tip that the GitTarget's branch had then.
                    type: string
                  message:
                    description: Message says what a person must do, such as to open
                      the request or to resolve a conflict. Optional.
                    type: string
                  number:
                    description: Number of the request. Absent until it is opened,
                      and if gitmirror does not know the host's API.
                    format: int64
                    type: integer
                  objectCount:
                    description: ObjectCount is how many live objects have edits that
                      the GitTarget's branch lacks, or lacked at the end.
                    format: int32
                    type: integer
                  objects:
                    description: Objects are the first 200 of them. For an object
                      that Helm makes, this names the object that has the values.
                    items:
                      description: ReviewedObject is an object with edits in a pull
                        request.
                      properties:
                        action:
                          description: Action is what the edits together do to its
                            document.
                          enum:
                          - Create
                          - Update
                          - Delete
                          type: string
                        authors:
                          description: Authors are the usernames of the first ten
                            editors.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        fields:
                          description: |-
                            Fields are the first ten, such as spec.replicas. Absent if the whole object was created or deleted, and if its
                            document is encrypted or cannot be built.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        moreFields:
                          description: MoreFields is how many others there are.
                          format: int32
                          type: integer
                        object:
                          description: Object with the edits.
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
                      required:
                      - action
                      - object
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  since:
                    description: Since is when the request got its State, UTC.
                    format: date-time
                    type: string
                  state:
                    description: State of the request.
                    enum:
                    - Open
                    - Merged
                    - Closed
                    - Obsolete
                    type: string
                  superseded:
                    description: Superseded are the first 20 objects with edits that
                      have left the request, because a later push has set their fields.
                    items:
                      description: ReviewedObject is an object with edits in a pull
                        request.
                      properties:
                        action:
                          description: Action is what the edits together do to its
                            document.
                          enum:
                          - Create
                          - Update
                          - Delete
                          type: string
                        authors:
                          description: Authors are the usernames of the first ten
                            editors.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        fields:
                          description: |-
                            Fields are the first ten, such as spec.replicas. Absent if the whole object was created or deleted, and if its
                            document is encrypted or cannot be built.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        moreFields:
                          description: MoreFields is how many others there are.
                          format: int32
                          type: integer
                        object:
                          description: Object with the edits.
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
                      required:
                      - action
                      - object
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  takenBackAt:
                    description: TakenBackAt is when this request or an earlier one
                      last ended with such objects, UTC. An apply must follow that.
                    format: date-time
                    type: string
                  url:
                    description: URL of the request's page. It is absent if Number
                      is.
                    type: string
                required:
                - branch
                - since
                - state
                type: object
              refused:
                description: Refused are the newest 1000 of these objects, newest
                  first. In a long list, the older entries lack their reasons.
                items:
                  description: RefusedEdit is a live object with an edit that could
                    not be written to Git.
                  properties:
                    at:
                      description: At is when the edit was refused, UTC.
                      format: date-time
                      type: string
                    author:
                      description: Author is the username of the editor. Absent if
                        it is not known.
                      type: string
                    checksum:
                      description: Checksum tells a gitmirror that starts whether
                        the object has changed since. It is made of versions, not
                        of values.
                      type: string
                    code:
                      description: Code is the cause, for programs. holdfast why explains
                        it.
                      type: string
                    dismissed:
                      description: Dismissed is true if the author has said with holdfast
                        save --dismiss that Git does not need the edit.
                      type: boolean
                    file:
                      description: File is where to look, as a path from the root
                        of the repository. Absent if no file is at fault.
                      type: string
                    heldBack:
                      description: HeldBack are the fields that holdfast save --force
                        can commit, at most 50. Absent if Git has no place for the
                        edit.
                      items:
                        description: HeldBackField is a field of an edit that Git
                          has a place for, and gets only by holdfast save --force.
                        properties:
                          author:
                            description: Author is the username of the editor, who
                              alone can force the field. Absent if it is not known;
                              then each editor can.
                            type: string
                          looksSecret:
                            description: LooksSecret reports whether the field has
                              a value that looks like a secret. It is committed only
                              if its author names it.
                            type: boolean
                          path:
                            description: Path leads from the root of the object to
                              the field. Absent if the whole object is held back,
                              because it has no file yet.
                            items:
                              description: FieldStep is one step of the path to a
                                field.
                              properties:
                                key:
                                  description: Key in a map. Absent for a step into
                                    a list.
                                  type: string
                                keys:
                                  description: Keys identify the element for the API
                                    server, as JSON, such as {"mountPath":"/data"}.
                                    Without them, the name selects it.
                                  type: string
                                name:
                                  description: Name of an element in a list. Absent
                                    for a step into a map.
                                  type: string
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                        type: object
                      type: array
                      x-kubernetes-list-type: atomic
                    object:
                      description: Object with the edit, such as apps/Deployment team-a/web.
                      type: string
                    reason:
                      description: Reason says why the edit is not in Git, and what
                        to do.
                      type: string
                    staysUntil:
                      description: |-
                        StaysUntil is when applies stop keeping the edit, UTC. Absent if they do not keep it. If the object has several edits that stay,
                        it is the first end, and status.undeployed has each of them.
                      format: date-time
                      type: string
                  required:
                  - at
                  - object
                  - reason
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              refusedCount:
                description: RefusedCount is how many live objects have an edit that
                  is not in Git because it cannot be written there.
                format: int32
                type: integer
              temporary:
                description: |-
                  Temporary lists up to 100 temporary edits: first those that are live, and then those that an apply has ended in the last
                  15 minutes.
                items:
                  description: TemporaryEdit is an edit that gitmirror does not commit,
                    because it only stops an object for a while.
                  properties:
                    action:
                      description: Action is ScaleToZero, Suspend, Pause, SelectNoNode
                        or Delete.
                      type: string
                    at:
                      description: At is when the edit was made, UTC.
                      format: date-time
                      type: string
                    author:
                      description: Author is the username of the editor. Absent if
                        it is not known.
                      type: string
                    endedAt:
                      description: EndedAt is when the cluster lost the edit, as by
                        self-heal. Absent while the edit is live.
                      format: date-time
                      type: string
                    id:
                      description: ID identifies the edit.
                      type: string
                    key:
                      description: Key is the name of the field, the label, the annotation
                        or the entry of a node selector that stops the object.
                      type: string
                    object:
                      description: Object with the edit.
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
                    replicasBefore:
                      description: ReplicasBefore is the number from which the object
                        was scaled to 0. A scale back to that number is no edit.
                      format: int64
                      type: integer
                    value:
                      description: Value is the text that the edit has given to that
                        key. Absent for a number or a boolean.
                      type: string
                  required:
                  - action
                  - at
                  - object
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              temporaryCount:
                description: TemporaryCount is how many temporary edits are live.
                format: int32
                type: integer
              undeployed:
                description: Undeployed are the objects with edits that no run has
                  dealt with, if the holder can write those objects.
                items:
                  description: UndeployedObject is an object with edits that no run
                    of the applier has dealt with.
                  properties:
                    created:
                      description: Created is true if an edit has created the object.
                      type: boolean
                    digests:
                      description: Digests say against which values some of Fields
                        are kept. A field without an entry is kept against any value.
                      items:
                        description: FieldDigests has the values of a field whose
                          edit waits or is in review. If the applier writes any other
                          value, that value wins.
                        properties:
                          key:
                            description: Key identifies the key of the digests. With
                              another key, the field is kept against any value.
                            type: string
                          path:
                            description: Path leads from the root of the object to
                              the field.
                            items:
                              description: FieldStep is one step of the path to a
                                field.
                              properties:
                                key:
                                  description: Key in a map. Absent for a step into
                                    a list.
                                  type: string
                                keys:
                                  description: Keys identify the element for the API
                                    server, as JSON, such as {"mountPath":"/data"}.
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
                              value, and of those that the edit has replaced in the
                              cluster and in Git.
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
                    document:
                      description: Document has the values, if Helm makes the object.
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
                    edit:
                      description: Edit identifies the newest of the edits.
                      type: string
                    fieldRemovedAt:
                      description: |-
                        FieldRemovedAt is when a write that was no edit has last removed a field of an object with staying edits. The managed fields
                        do not show that, so self-heal goes by this time.
                      format: date-time
                      type: string
                    fields:
                      description: |-
                        Fields are those that edits have set or removed, each with all that is below it. remove is true only if an edit has
                        added the field, and Git is known not to keep that edit, as after a revert or an undo.
                      items:
                        description: UndoneField is a field that an undo changes.
                        properties:
                          path:
                            description: Path leads from the root of the object to
                              the field.
                            items:
                              description: FieldStep is one step of the path to a
                                field.
                              properties:
                                key:
                                  description: Key in a map. Absent for a step into
                                    a list.
                                  type: string
                                keys:
                                  description: Keys identify the element for the API
                                    server, as JSON, such as {"mountPath":"/data"}.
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
                      description: HelmRelease is set if helm-controller writes the
                        object, for this release of the Kustomization.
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
                    leftByRelease:
                      description: |-
                        LeftByRelease are fields that an edit has added, and that a client-side upgrade of Helm has left when it ended the stay of that
                        edit. An apply removes them, unless the chart has them.
                      items:
                        description: UndoneField is a field that an undo changes.
                        properties:
                          path:
                            description: Path leads from the root of the object to
                              the field.
                            items:
                              description: FieldStep is one step of the path to a
                                field.
                              properties:
                                key:
                                  description: Key in a map. Absent for a step into
                                    a list.
                                  type: string
                                keys:
                                  description: Keys identify the element for the API
                                    server, as JSON, such as {"mountPath":"/data"}.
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
                    name:
                      description: Name of the object.
                      type: string
                    namespace:
                      description: Namespace of the object. Absent if it has none.
                      type: string
                    notLive:
                      description: |-
                        NotLive are the fields that have lost their edited values, by a write that was no edit, such as a rollback. No apply keeps
                        them, and self-heal corrects them.
                      items:
                        description: UndoneField is a field that an undo changes.
                        properties:
                          path:
                            description: Path leads from the root of the object to
                              the field.
                            items:
                              description: FieldStep is one step of the path to a
                                field.
                              properties:
                                key:
                                  description: Key in a map. Absent for a step into
                                    a list.
                                  type: string
                                keys:
                                  description: Keys identify the element for the API
                                    server, as JSON, such as {"mountPath":"/data"}.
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
                    state:
                      description: State is NotDeployed if the branch has the edits.
                        Otherwise it says how they were taken back, or that they were
                        refused.
                      type: string
                    staying:
                      description: Staying are the refused edits of the object that
                        stay, oldest first.
                      items:
                        description: |-
                          StayingEdit is a refused edit whose fields the injector keeps, for as long as the applier writes the values that the edit has
                          replaced. Any other value for one of its fields ends the whole edit. A trigger also lists a new edit in this form, for two minutes
                          after a write was delayed for it.
                        properties:
                          author:
                            description: Author is the username of the editor. Absent
                              if it is not known.
                            type: string
                          commit:
                            description: Commit is the tip of the app's branch when
                              the edit was refused. The edit ends if a later commit
                              has had its value.
                            maxLength: 64
                            type: string
                          debugging:
                            description: Debugging reports whether the edit was made
                              after holdfast debug. It is then undone at its end.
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
                                    that Git has given at the time of the edit, in
                                    each spelling. Absent if Replaced has that value.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                live:
                                  description: Live is the digest of the value that
                                    the edit has left.
                                  type: string
                                path:
                                  description: Path leads from the root of the object
                                    to the field.
                                  items:
                                    description: FieldStep is one step of the path
                                      to a field.
                                    properties:
                                      key:
                                        description: Key in a map. Absent for a step
                                          into a list.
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
                                replaced:
                                  description: Replaced are the digests of the field's
                                    other values since the last apply. The first is
                                    the one that the applier writes.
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
                                    that Git has given at the time of the edit, in
                                    each spelling. Absent if Replaced has that value.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                live:
                                  description: Live is the digest of the value that
                                    the edit has left.
                                  type: string
                                path:
                                  description: Path leads from the root of the object
                                    to the field.
                                  items:
                                    description: FieldStep is one step of the path
                                      to a field.
                                    properties:
                                      key:
                                        description: Key in a map. Absent for a step
                                          into a list.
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
                                replaced:
                                  description: Replaced are the digests of the field's
                                    other values since the last apply. The first is
                                    the one that the applier writes.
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
                      description: UID of the object. Another object of the same name
                        is not meant.
                      type: string
                    version:
                      description: Version of the object's API group.
                      type: string
                  required:
                  - edit
                  - kind
                  - name
                  - state
                  - uid
                  - version
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              uneditable:
                description: Uneditable lists the releases, objects and parts of the
                  folder whose edits would not reach Git. Absent if none is known.
                properties:
                  count:
                    description: Count is how many releases, objects and parts of
                      the folder cannot be edited.
                    format: int32
                    type: integer
                  missingHosts:
                    description: MissingHosts are the first 50 hosts that gitmirror
                      needs and may not contact.
                    items:
                      description: MissingHost is a host that is not in helm.chartHosts
                        of Holdfast's chart.
                      properties:
                        chart:
                          description: Chart needs the host, and may need further
                            ones behind it. Absent if the host has a base of kustomize,
                            or a chart in Git.
                          properties:
                            name:
                              description: Name of the chart. Absent if Repository
                                is the chart's whole address.
                              type: string
                            repository:
                              description: Repository is the URL of the repository
                                or registry. It has no credentials.
                              type: string
                            version:
                              description: Version of the chart, or a range.
                              type: string
                          required:
                          - repository
                          type: object
                        host:
                          description: Host is a name or an address, with the port
                            if its URL has one.
                          type: string
                      required:
                      - host
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  parts:
                    description: Parts are the first 30 of these.
                    items:
                      description: UneditablePart is a release, an object or a part
                        of the folder whose edits would not reach Git.
                      properties:
                        cause:
                          description: Cause is HostNotListed, ChartUnavailable, NotRendered,
                            Differs, ValuesOff or Folder.
                          type: string
                        code:
                          description: Code is that of the refusal that an edit would
                            get. Absent if the edit would wait.
                          type: string
                        file:
                          description: File is where to look, as a path from the root
                            of the repository. Absent if no file is at fault.
                          type: string
                        object:
                          description: |-
                            Object is a live object, or the HelmRelease or Application if all objects of a chart are concerned. Absent for a part of
                            the folder.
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
                        reason:
                          description: Reason is the cause in words, and says what
                            to do.
                          type: string
                      required:
                      - cause
                      - reason
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  unchecked:
                    description: Unchecked is how many releases gitmirror has not
                      compared yet since its start. It waits for an upgrade that runs.
                    format: int32
                    type: integer
                type: object
              waiting:
                description: 'Waiting are the objects of these edits, oldest first:
                  the first 20, and up to 1000 whose edits have waited for a minute.'
                items:
                  description: WaitingEdit is an object with an edit that is not pushed
                    yet.
                  properties:
                    author:
                      description: Author is the username of the editor. Absent if
                        it is not known.
                      type: string
                    object:
                      description: Object with the edit.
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
                    since:
                      description: Since is when the edit was made, UTC.
                      format: date-time
                      type: string
                    state:
                      description: State is FindingValues or Waiting.
                      type: string
                  required:
                  - object
                  - since
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              waitingCount:
                description: WaitingCount is how many edits wait for their commit
                  or their push. It may be a second behind.
                format: int32
                type: integer
              watched:
                description: Watched are the newest 50 edits in the mode Watch, newest
                  first, and at most five of one object.
                items:
                  description: WatchedEdit is an edit that a GitTarget has seen in
                    the mode Watch.
                  properties:
                    action:
                      description: Action says what the edit did to the object.
                      enum:
                      - Create
                      - Update
                      - Delete
                      type: string
                    at:
                      description: At is when the edit was made, UTC.
                      format: date-time
                      type: string
                    author:
                      description: Author is the username of the editor. Absent if
                        it is not known.
                      type: string
                    endedAt:
                      description: EndedAt is when gitmirror saw the edit undone or
                        replaced, UTC.
                      format: date-time
                      type: string
                    existing:
                      description: Existing is true if the object existed before the
                        watch, and Git lacks it.
                      type: boolean
                    fields:
                      description: |-
                        Fields are the first ten, such as spec.replicas. Absent if the whole object was created or deleted, and if its
                        document is encrypted or cannot be built.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    id:
                      description: ID of the edit.
                      type: string
                    moreFields:
                      description: MoreFields is how many others there are.
                      format: int32
                      type: integer
                    object:
                      description: Object that was edited.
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
                    places:
                      description: Places are the first five lines that a commit would
                        change. Adjacent lines count as one. For a refusal, it is
                        the file at fault.
                      items:
                        description: FileLine is a place in a repository.
                        properties:
                          file:
                            description: File is a path from the root of the repository.
                            type: string
                          line:
                            description: Line counts from 1, in the file as the branch
                              had it. Absent if the whole file is meant, such as a
                              new one.
                            format: int32
                            type: integer
                        required:
                        - file
                        type: object
                      type: array
                      x-kubernetes-list-type: atomic
                    refusal:
                      description: Refusal is set if the edit could not be written
                        to Git.
                      properties:
                        code:
                          description: Code is the cause, for programs.
                          type: string
                        reason:
                          description: Reason is the cause in words.
                          type: string
                      required:
                      - reason
                      type: object
                    state:
                      description: State is Watched, WatchedUndone or WatchedReplaced.
                      type: string
                    values:
                      description: Values are the first ten Helm values that a commit
                        would change, such as replicaCount.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                  required:
                  - action
                  - at
                  - id
                  - object
                  - state
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              withheld:
                description: Withheld are the live objects that get no file, because
                  they had a value that may come from a Secret or an encrypted file.
                items:
                  type: string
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
