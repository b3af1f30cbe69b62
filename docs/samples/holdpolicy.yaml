# Holds the Kustomizations of this namespace, and follows them as they come, move and go (docs/guides/policy.md).
# It takes the place of the GitProvider, GitTarget, WatchRule and trigger in the other samples.
apiVersion: holdfast.dev/v1alpha1
kind: HoldPolicy
metadata:
  name: apps
  namespace: flux-system
spec:
  # Default: all Kustomizations and Applications of this namespace.
  selector:
    matchLabels: {tier: apps}
    #matchExpressions: [{key: team, operator: NotIn, values: [billing]}]
  # Only these of the selected apps. An app of another namespace is named as shop/web. Default: all.
  #apps: [web, db]
  # Watch holds and pushes nothing. Default: Hold.
  #mode: Hold
  # Local leaves the spec of each app as it is. Stored suspends it, or turns its automated sync off. Default: Local.
  #hold: Local
  # Run applies a Kustomization for each push, also if none of its files has changed. That is the default only where an Alert sets a commit status.
  #onPush: Run
  # Always applies a Kustomization at each interval, also if nothing has changed. Default: Enabled.
  #driftCorrection: Always
  # A scale to 0, a suspension and a deletion are committed only by holdfast save --keep (docs/guides/daily-work.md#stop-an-app-for-a-while). Default: true.
  #temporaryEdits: true
  # An edit that Git has no place for stays live this long, or until Git has another value for its field. With 0s, the next apply undoes it. Default: 72h.
  #refusedEditsStay: 72h
  # These edits only stay live, and never get a commit (docs/guides/held-back.md#keep-fields-out-of-git). Each key of a rule is optional.
  #liveOnly: [{app: web, kind: ConfigMap, name: flags-*, field: data.debug}]
  # A credential goes only to the URL beside it.
  repositories:
    - url: https://git.example.org/platform/fleet.git
      # A Secret in this namespace with the keys username and password. Over SSH: identity and known_hosts.
      secretRef: {name: fleet-push}
      # Edits go only to these branches. HEAD is the default branch. Default: all.
      branches: [main]
      # The Kustomizations of other namespaces, with the folders that they may write. Default: none.
      #namespaces: [{name: "*", folders: ["apps/{namespace}"]}]
      # Under Argo CD, the folders that the Applications of each AppProject may write.
      #projects: [{name: shop, folders: [teams/shop]}]
      # The next three are explained in docs/operate/git.md.
      #noticeSecretRef: {name: fleet-webhook}
      #api: {kind: Gitea, url: "https://git.example.org/api/v1"}
      #commit:
      #  committer: {name: Holdfast, email: holdfast@example.org}
      #  authors: [{user: "*@example.com", name: "{user}", email: "{user}@example.org"}]
      #  signingKey: {secretRef: {name: fleet-signing}}
  # Under Argo CD, the Secrets for private charts. gitmirror only reads there. Default: it pulls each chart anonymously.
  #chartRepositories: [{url: "oci://ghcr.io/acme", secretRef: {name: charts}}]
  # The other clusters whose apps the policy holds (docs/operate/clusters.md). Default: none.
  #clusters: [{name: production, namespaces: [shop]}]
  # Under Argo CD, also take the Applications of other namespaces, if their AppProjects permit those.
  #applicationsInAnyNamespace: true
  # The HelmReleases in charts may have the objects of shop mirrored. Default: only those of their own namespace.
  #crossNamespace: [{from: charts, to: [shop]}]
  # Edits become pull requests (docs/guides/pull-requests.md). {} is enough.
  #pullRequest:
  #  labels: [live-edit]
  #  reviewers: [bob]
  #  grouping: PerFix
  #  gracePeriod: 2m
  #  branchPrefix: holdfast/
  #  titleTemplate: "{subject}"
  #  clusterName: production
  # By default, only the writes of people and of Argo CD's UI are edits (docs/guides/authors.md#keep-operators-out-of-git).
  #editors: {serviceAccounts: [ci/deployer], excludedUsers: [backup-robot]}
  #resources: {include: [certificates.cert-manager.io], except: [cronjobs.batch], rbac: false, clusterScoped: false}
  # Commit changed values of Secrets to their SOPS files, with the age key in this Secret (docs/guides/secrets.md).
  #secrets: {ageKeyRef: {name: holdfast-age}}
  # Each app gets a gate, which lets a commit only create and update objects (docs/guides/gate.md).
  #gate: true
  # What becomes of live changes from before the hold: Commit, Discard or Leave. Default: Leave.
  #existingChanges: Commit
  # Apps to hold although holdfast adopt would ask first, by name or as "*".
  #accept: {sharedFolder: [web], selfManaged: [flux-system]}
