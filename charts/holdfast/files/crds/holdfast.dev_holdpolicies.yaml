---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.21.0
  name: holdpolicies.holdfast.dev
spec:
  group: holdfast.dev
  names:
    categories:
    - holdfast
    kind: HoldPolicy
    listKind: HoldPolicyList
    plural: holdpolicies
    singular: holdpolicy
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.mode
      name: Mode
      type: string
    - jsonPath: .status.summary
      name: Appliers
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.conditions[?(@.type=="AppliersCovered")].reason
      name: Reason
      type: string
    - jsonPath: .status.conditions[?(@.type=="AppliersCovered")].message
      name: Message
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: HoldPolicy holds the Kustomizations and Applications of its namespace,
          and follows them as they come, move and go.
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
            description: HoldPolicySpec selects apps, and says where their edits may
              go. An app is a Kustomization or an Application.
            properties:
              accept:
                description: Accept names apps to hold despite a risk about which
                  holdfast adopt would ask first.
                properties:
                  newFiles:
                    description: NewFiles has no effect. A live object that Git lacks
                      stops no hold, and gets a file only by holdfast save --force.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  selfManaged:
                    description: |-
                      SelfManaged names apps that manage Flux, Argo CD or Holdfast. If a commit breaks one of those, the commit that repairs
                      it is not applied until you run holdfast release.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  sharedFolder:
                    description: SharedFolder names apps whose folder another app
                      reads too, perhaps in another cluster. An edit then reaches
                      both.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              applicationsInAnyNamespace:
                description: |-
                  ApplicationsInAnyNamespace also takes the Applications that the Argo CD of this namespace syncs from other namespaces. The
                  AppProject of each must have that namespace in spec.sourceNamespaces, and decides which folders it may write. The triggers, the
                  GitTargets and the credential stay in this namespace, which spec.allowAppliersFor of the KubeProvider must list.
                type: boolean
              apps:
                description: |-
                  Apps limits the policy to the apps with these names. An app of another namespace is named as shop/web. Default: all. A policy
                  that lists an app wins over one that only selects it. holdfast adopt writes this list for the apps that you name.
                items:
                  minLength: 1
                  type: string
                minItems: 1
                type: array
                x-kubernetes-list-type: atomic
              chartRepositories:
                description: |-
                  ChartRepositories name the Secrets for private charts: in Helm repositories, in registries, and in other Git repositories than
                  their values. The GitTarget of each Application gets them in spec.helm.pull.repositories. gitmirror never writes there.
                items:
                  description: ChartRepository names the Secret for a Helm repository,
                    an OCI registry, or a Git repository with charts.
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
                      - message: url must be https://host/path, http://host/path or
                          oci://host/path without password, query or fragment
                        rule: self.matches('^(https?|oci)://[^/@?# ]+(/[^@?# ]*)?$')
                  required:
                  - secretRef
                  - url
                  type: object
                maxItems: 32
                type: array
                x-kubernetes-list-type: atomic
              clusters:
                description: Clusters are the other clusters whose apps the policy
                  holds. Flux or Argo CD deploys to any further cluster on its own.
                items:
                  description: PolicyCluster is another cluster whose apps a HoldPolicy
                    holds.
                  properties:
                    name:
                      description: Name of its KubeProvider.
                      type: string
                    namespaces:
                      description: Namespaces of that cluster whose objects may be
                        committed. "*" stands for all, and for cluster-scoped objects.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                  required:
                  - name
                  - namespaces
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              crossNamespace:
                description: |-
                  CrossNamespace lets what a team can write have the objects of other namespaces mirrored. Without an entry, a HelmRelease
                  or a Kustomization outside this namespace counts only for the objects in its own.
                items:
                  description: PolicyCrossNamespace trusts one namespace with the
                    objects of others.
                  properties:
                    from:
                      description: From is the trusted namespace.
                      type: string
                    to:
                      description: To are the namespaces whose objects it may have
                        committed. "*" stands for all, and for cluster-scoped objects.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                  required:
                  - from
                  - to
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              driftCorrection:
                description: |-
                  DriftCorrection sets spec.driftCorrection of the triggers. With Always, a Kustomization is applied at each interval, also if
                  nothing has changed. Without this field, a new trigger gets Enabled, and an existing one keeps its value.
                enum:
                - Enabled
                - Always
                - Disabled
                type: string
              editors:
                description: Editors says whose writes are edits. By default, those
                  of people and of Argo CD's UI are.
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
                  ExistingChanges says what happens to the fields that users changed live before the hold: Commit, Discard or Leave
                  (default). If an app is newer than the last change of this spec, the edits of its first ten minutes are always committed.
                enum:
                - Leave
                - Commit
                - Discard
                type: string
              firstPush:
                description: FirstPush has no effect.
                enum:
                - Delayed
                - Immediate
                type: string
              gate:
                description: |-
                  Gate gives each trigger a GitOpsSource, which lets a commit only create and update objects. You may change that object.
                  Turning this off removes no gate.
                type: boolean
              hold:
                description: |-
                  Hold sets spec.hold of the triggers: Stored or Local. A change switches them without an apply. Without this field, a new trigger
                  gets a local hold, and an existing one keeps its value.
                enum:
                - Stored
                - Local
                type: string
              liveOnly:
                description: |-
                  LiveOnly selects edits that never get a commit, not even by holdfast save --force. They stay live for refusedEditsStay.
                  Each GitTarget gets the rules for its app. The condition LiveOnlyValid names each rule that is ignored.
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
                default: Hold
                description: Mode is Hold (default) or Watch. With Watch, nothing
                  is held or pushed, and holdfast status shows what would become of
                  each edit.
                enum:
                - Hold
                - Watch
                type: string
              onPush:
                description: |-
                  OnPush sets spec.onPush of the triggers of Kustomizations. With Run, each push is applied, which suits a pipeline that waits for its
                  revision. With RunIfTouched, a push is skipped if it changes no file of the Kustomization. Without this field, a trigger
                  follows Flux's Alerts, as spec.onPush of a FluxTrigger says, unless it has Run or a user has set its value.
                enum:
                - Run
                - RunIfTouched
                type: string
              pullRequest:
                description: PullRequest makes edits become pull requests. An empty
                  value, {}, turns this on.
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
                  RefusedEditsStay sets that field in each GitTarget. An edit that Git has no place for then stays live for this long, or
                  until Git has another value for its field. With 0s, the next apply undoes such an edit. Default: 72h. Maximum: 720h.
                maxLength: 32
                type: string
                x-kubernetes-validations:
                - message: refusedEditsStay must be between 0s and 720h
                  rule: duration(self) >= duration('0s') && duration(self) <= duration('720h')
              repositories:
                description: |-
                  Repositories lists the Git repositories whose apps the policy holds. Each credential is sent only to the URL of its own
                  entry.
                items:
                  description: PolicyRepository is a repository with its credential.
                  properties:
                    api:
                      description: API says how gitmirror opens pull requests. Most
                        hosts need no setting.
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
                    branches:
                      description: |-
                        Branches are the branches to which edits may go. HEAD stands for the default branch, also after a rename. If a GitRepository in
                        this namespace changes from a listed branch to another one, its Kustomizations follow. Default: all branches.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    commit:
                      description: Commit sets the committer, the addresses of authors
                        and the signing key.
                      properties:
                        authors:
                          description: |-
                            Authors gives users another name and address in Git, for hosts that refuse addresses they do not know. The first
                            entry that matches a user counts. The commit names the user as the API server knows them too.
                          items:
                            description: CommitAuthor gives users a name and an address
                              in Git. In both, {user} is the username, or what the
                              * of user stands for.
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
                          description: Committer of every commit. The author of a
                            commit is the user who made the edit.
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
                          description: SigningKey signs every commit. Without it,
                            commits are not signed.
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
                    namespaces:
                      description: |-
                        Namespaces are the other namespaces whose Kustomizations the policy takes, each with the folders that they may write. Their
                        triggers, their GitTargets and the credential stay in this namespace, which spec.allowAppliersFor of the KubeProvider must list.
                      items:
                        description: PolicyNamespace says where the Kustomizations
                          of a namespace may write.
                        properties:
                          folders:
                            description: |-
                              Folders that its Kustomizations may write, each with the folders below it. {namespace} stands for the namespace of the
                              Kustomization, as in apps/{namespace}.
                            items:
                              minLength: 1
                              type: string
                            minItems: 1
                            type: array
                            x-kubernetes-list-type: atomic
                          name:
                            description: Name of the namespace, or "*" for each.
                            type: string
                        required:
                        - folders
                        - name
                        type: object
                      type: array
                      x-kubernetes-list-map-keys:
                      - name
                      x-kubernetes-list-type: map
                    noticeSecretRef:
                      description: NoticeSecretRef names a Secret in this namespace
                        whose key token is the secret of the host's push webhook.
                      properties:
                        name:
                          description: Name of the object.
                          maxLength: 253
                          minLength: 1
                          type: string
                      required:
                      - name
                      type: object
                    projects:
                      description: |-
                        Projects are the AppProjects whose Applications may write to this repository. Other Applications are left out.
                        Kustomizations need no entry.
                      items:
                        description: PolicyProject says where the Applications of
                          an AppProject may write.
                        properties:
                          folders:
                            description: Folders that its Applications may write,
                              each with the folders below it, such as teams/shop.
                              "." is the whole repository.
                            items:
                              minLength: 1
                              type: string
                            minItems: 1
                            type: array
                            x-kubernetes-list-type: atomic
                          name:
                            description: Name of the AppProject.
                            type: string
                        required:
                        - folders
                        - name
                        type: object
                      type: array
                      x-kubernetes-list-map-keys:
                      - name
                      x-kubernetes-list-type: map
                    secretRef:
                      description: |-
                        SecretRef names a Secret in this namespace with the keys username and password. Over SSH, it needs identity and
                        known_hosts. Without it, gitmirror uses the repository anonymously.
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
                        URL to push to, as https://host/path, ssh://user@host/path or user@host:path, without a password. Flux or Argo CD may
                        read the same repository by another protocol.
                      maxLength: 2048
                      pattern: ^(https?://|ssh://([^/:@ ]+@)?)[^/@ ]+/[^ ?#]*$|^[A-Za-z0-9_.-]+@[A-Za-z0-9_.-]+:[^
                        ?#@]+$
                      type: string
                  required:
                  - url
                  type: object
                maxItems: 32
                minItems: 1
                type: array
                x-kubernetes-list-type: atomic
              resources:
                description: |-
                  Resources changes which resources are mirrored. By default, those are the kinds that the app applies, and common ones
                  such as Services.
                properties:
                  clusterScoped:
                    description: ClusterScoped also mirrors the cluster-scoped kinds
                      that an app applies, with all objects of those kinds.
                    type: boolean
                  except:
                    description: Except names resources not to mirror, such as jobs.batch.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  include:
                    description: Include names further resources, such as certificates.cert-manager.io.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  rbac:
                    description: RBAC also mirrors roles and their bindings.
                    type: boolean
                type: object
              secrets:
                description: Secrets makes gitmirror write changed values of Secrets
                  to their SOPS files. Without it, no Secret is mirrored.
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
                required:
                - ageKeyRef
                type: object
              selector:
                description: |-
                  Selector selects apps by their labels, in this namespace and in the others that the policy takes. Default: all. If no policy
                  selects an app any more, Flux or Argo CD applies it on its own again, unless it has a gate or a pause.
                properties:
                  matchExpressions:
                    description: matchExpressions is a list of label selector requirements.
                      The requirements are ANDed.
                    items:
                      description: |-
                        A label selector requirement is a selector that contains values, a key, and an operator that
                        relates the key and values.
                      properties:
                        key:
                          description: key is the label key that the selector applies
                            to.
                          type: string
                        operator:
                          description: |-
                            operator represents a key's relationship to a set of values.
                            Valid operators are In, NotIn, Exists and DoesNotExist.
                          type: string
                        values:
                          description: |-
                            values is an array of string values. If the operator is In or NotIn,
                            the values array must be non-empty. If the operator is Exists or DoesNotExist,
                            the values array must be empty. This array is replaced during a strategic
                            merge patch.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                      required:
                      - key
                      - operator
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  matchLabels:
                    additionalProperties:
                      type: string
                    description: |-
                      matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                      map is equivalent to an element of matchExpressions, whose key field is "key", the
                      operator is "In", and the values array contains only "value". The requirements are ANDed.
                    type: object
                type: object
                x-kubernetes-map-type: atomic
              temporaryEdits:
                description: |-
                  TemporaryEdits sets that field in each GitTarget. A stop, such as a scale to 0 or a suspension, and the deletion
                  of an object that Git has are then committed only by holdfast save --keep. Default: true.
                type: boolean
            required:
            - repositories
            type: object
          status:
            description: HoldPolicyStatus is what gitmirror reports about a HoldPolicy.
            properties:
              appliers:
                description: |-
                  Appliers are the first 1000 that the policy selects or still holds, those with a reason first. They include the apps of other
                  namespaces that use a GitRepository or the Argo CD of this namespace, and that nothing holds.
                items:
                  description: PolicyApplier is a Kustomization or an Application
                    that a HoldPolicy selects.
                  properties:
                    kind:
                      description: Kind is Kustomization or Application.
                      type: string
                    message:
                      description: Message has the cause and the remedy, or else warnings.
                      type: string
                    name:
                      description: Name of the applier.
                      type: string
                    namespace:
                      description: Namespace of the applier. Absent if that is the
                        namespace of the policy.
                      type: string
                    reason:
                      description: Reason says why the applier is pending or left
                        out. If it is held or watched, a reason means that the policy
                        does not follow it.
                      type: string
                    state:
                      description: State is Held, Watched, Pending or LeftOut.
                      type: string
                  required:
                  - kind
                  - name
                  - state
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              conditions:
                description: 'Conditions: Ready, AppliersCovered.'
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
                  the status describes.
                format: int64
                type: integer
              summary:
                description: Summary counts the appliers by their state, such as "12
                  held, 1 left out".
                type: string
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
