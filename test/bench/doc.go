// Command bench measures what holding costs, in a world that it starts for itself: a real API server, real Flux, a real Git
// server, and the holder and gitmirror of this checkout. `make bench` runs it.
//
// Every comparison is of runs that take turns, and the one that begins alternates too, so that whatever
// else the machine does is shared by both. What counts is the ratio of the medians; the times are this machine's. Each
// side has run once before its rounds count. A goal that is missed is printed and is no error; the exit code is 1 only
// when something did not work. An interrupt prints the rows that are complete.
//
// # What users get
//
// The world has all admission policies of the chart, with fence.mode Deny and gate.fence. The programs of Holdfast are built
// as for the image, whatever GOFLAGS says; -build-flags changes that. Kubernetes, Flux, Argo CD and bench itself follow GOFLAGS.
//
// In the parts notice, afteredit, touched, shared, scale, steady, gate and sync, gitmirror has its default flags. The triggers have all
// settings of holdfast adopt, and the default quiet period. Their histories are full: bench
// repeats the entry of a real operation. A push reaches gitmirror by its webhook. Alone, Flux gets the stamp that a Receiver
// would write, and Argo CD the annotation that its webhook would.
//
// # The baseline
//
// In the parts notice, touched, shared, scale, quiet, day and busy, the side "alone" runs in a second world. That has the same Kubernetes and Flux, and
// of Holdfast only its kinds: no proxy, audit, webhook or admission policy. One world idles while the other has a turn.
//
// # The two holds
//
// Kustomizations have the local hold, as after holdfast adopt, unless they have a gate. Their fence then only warns. With -hold stored,
// they have the stored hold, and kustomize-controller reaches the API server directly. Applications always have the stored hold.
//
// # The proxy
//
// The part proxy does not depend on -hold. One Kustomization without a hold applies 100 changed ConfigMaps, and kustomize-controller
// is restarted to take turns with and without the proxy. Each turn has two applies. The second one counts, with the duration in the
// Kustomization's status.history. The idle proxy's resident memory is read after that. Its peak is read after -held Kustomizations
// have got a local hold and an apply, and a restarted controller has listed them.
//
// # Profiles
//
// Below a row are the CPU seconds of each program, and the API server's requests by verb and resource, as the mean of one turn.
// CPU time is read from /proc, for the API server, etcd, Flux, Argo CD and Holdfast. A turn counts until these have used
// less than a fifth of a core for two seconds, so it includes the work after the apply. Their idle use is subtracted:
// for each program, the least of three samples from before the turns.
// Requests are from the API server's metrics, without watches and Leases.
//
// With -pprof-port 6060, this takes a profile of gitmirror while a part runs: go tool pprof http://127.0.0.1:6060/debug/pprof/profile
//
// # Pushes
//
// From the webhook until a Kustomization has the commit as lastAppliedRevision, so the push delay counts. The Kustomizations
// of a side share one GitRepository, and each has a folder and a namespace.
//
//   - notice: there is one Kustomization.
//   - touched: a push changes one of -folders. Flux alone runs them all, in an order that does not depend on the push. So its
//     time is that of the median Kustomization.
//   - shared: a push changes all objects in all of -shared folders, which have 1 and then 100 each. The last apply ends it.
//
// The part afteredit has one held Kustomization, and the admission webhook in place of audit events.
// Alice edits a ConfigMap, and a second later Bob's push changes another one. The time runs
// from his webhook until that change is live. The edit must outlast that apply.
//
// # The cost for each trigger
//
// The part scale holds a tenth of -held triggers on one source, and then all of them. It divides the CPU time by their number:
// for the hold with its first apply, and for a push to one folder. The holder and gitmirror are also shown without the others,
// because each run of Flux unpacks the whole repository. Their resident memory is read at rest.
// A push to all of -held folders is then compared as in the part shared. At last both fleets are deleted and pruned.
// The held one counts until its triggers are gone too.
//
// # A policy
//
// The part policy has a HoldPolicy hold a tenth of -held Kustomizations that have applied, and then all of them. It compares the CPU time
// of the whole adoption, and of one further pass, which an annotation causes. It then counts the passes and requests of an idle minute.
//
// # A fleet over time
//
// The parts quiet, day and busy have as many Kustomizations as -folders says, with the interval of -interval. Both worlds run at the same
// time, from two minutes after the set-up. What a world used before Holdfast and the fleet existed is subtracted from its CPU time, so the
// idle use of the holder and gitmirror counts for the held side. Nothing is subtracted from the requests.
//
//   - quiet: each app has one ConfigMap. Nobody pushes or edits for ten intervals, in which a held app runs once.
//   - day: each app has ten ConfigMaps. Four of twenty intervals, one after the other, are working hours. Each of these has three pushes
//     to single apps and an edit, and the last one also has a push to all objects of all apps.
//   - busy: each app has ten ConfigMaps, and each of three intervals has a push to a single app.
//
// The interval of day and busy is at least three minutes, because two cores cannot do their work faster.
//
// The part quietapps has Applications with one ConfigMap each, which Argo CD refreshes at that interval, with self-heal. There is only one
// Argo CD, so they are measured alone for three intervals, and then held.
//
// # Steady work
//
// The part steady runs only if -only names it.
// It has 50 Kustomizations on one source, for the time of -steady. One of them gets an edit every four seconds. Each
// minute also has a push, a save with an apply, and a request for an apply. After each minute and a garbage collection, bench reads the memory and the goroutines
// of the holder and gitmirror, and the sizes of all triggers, all GitTargets and the data folder. A size is flat if its mean in the last
// quarter is at most 1.1 times that in the third. At the end, the cluster must equal Git.
//
// # The gate
//
// The part gate pushes one change among 100 objects, with and without a GitOpsSource. The time runs from gitmirror's request
// until the trigger says that the operation Succeeded and that the applier is held. A second row begins at the webhook.
//
// # A sync of Argo CD
//
// The part sync times a held Application as the part gate does. It is compared with automated sync, from the request for a
// refresh until the sync of that commit has succeeded. Both have one ConfigMap.
//
// The part applications counts the requests of an idle holder in one minute, with 20 and with 200 Applications. Its Leases
// are in them.
//
// # Refused edits that stay
//
// Each app has 100 ConfigMaps, and each push changes all. An edit changes an annotation that commonAnnotations sets, so it is refused.
// The part stay times an app with 20 such edits and one without, as the part gate does. The part stays has the CPU time for ten apps
// with 100 edits each, and for one such app. It is an error if an apply has undone an edit, or has not brought the push.
//
// # Two gitmirrors
//
// The part restart runs a leader and a standby with the chart's arguments, authors from admission, and no pause between pushes.
// A write that both hear takes turns with the same write in a namespace that is not mirrored, for which no webhook is called.
// The resident memory of both is read after those writes, so it is that of an install with one small team.
//
// A failover runs from the signal until the branch has an edit under its author. The edit is sent when the old leader is gone, so
// only its successor can commit it. The goal is for the slowest round.
//
// # Bulk
//
// gitmirror with idleTimeout 0 and no pause between pushes, from sending the first request until the branch has the last commit.
// The git command writes the same files, makes as many commits, and pushes once. The part single has one edit in a folder of
// -objects and in one of 2. The part bulk has 1,000 edits by 20 users at once, and a GitTarget that is created just after two
// users have made 5,000 objects. Another number of commits, or a commit without its user, is an error.
//
// The end is seen by reading the branch's file every millisecond. git sends its password with the first request, as gitmirror does.
// The API server collects audit events for up to 100 ms, and the edits are spread evenly over that period.
//
// BenchmarkManyEdits of gitmirror/branch has 1,000 commits among 10,000 files, without an API server. `make bench` runs it too.
//
// # Ten times the size
//
// The part check has the CPU time of `holdfast check`, with its child processes, in generated checkouts. The part records has that of
// gitmirror for 1,000 and for 100 edits as in the part bulk, each among 1,000 files.
//
// # An edit among many Kustomizations
//
// The part among has no quiet period and no idleTimeout. The time runs from sending an edit until its Kustomization has applied
// the commit. A source with -folders Kustomizations is compared with a source that has one.
//
// # Folders
//
// How long gitmirror needs to find out which bytes an edit changes, in a folder that kustomize must build for it. A folder of 1,000
// documents is compared with one of 100. There is no cluster in this part.
//
// # Status
//
// `holdfast status -A` and `kubectl get fluxtriggers -A`, from the start of the process to its end, in a world of their own. There are as many
// triggers as -held says, each with a GitTarget. No program of Holdfast runs: bench writes the status of long use, with 20 operations, 50
// edits and 100 files. kubectl has its cache of discovery from the first round.
//
// # Commands
//
// The part commands times `holdfast` from the start of the process to its end, with 5 and with -held apps, each size in a world of its
// own. A relay on the loopback interface counts the requests to the API server, and delays each by 30 ms. CPU time is that of the
// command and its child processes. No round warms up. The chart is installed, but none of its pods runs.
//
// Each app has a namespace with its Kustomization, and each second one has a HelmRelease. All share one repository. No Flux runs:
// bench writes the inventories, and only ConfigMaps and HelmReleases are live. check, adopt --dry-run and doctor run before any hold.
// Each app then gets a trigger, a GitTarget and a WatchRule as in the part status, for doctor, why and the page. An editor of all apps may
// get these by name, and may list none. The page comes from a holder that does not lead; its row has that holder's CPU time and no delay.
//
// undo takes back a real edit of a further app. gitmirror sees only that app, so the row leaves out what the others cost gitmirror.
//
// # Targets
//
// gitmirror with its default flags and 10 or 100 GitTargets, in a world of its own without audit. They share one GitProvider and have no
// trigger. Each has a folder and a namespace with the same 100 ConfigMaps. The start runs from that of the process, through the first fetch,
// until all objects are compared with Git and each GitTarget is Ready and lists its files. Memory is the most that was resident meanwhile,
// read ten times a second. Each number is from one start.
//
// # Other clusters
//
// gitmirror with 2 and with 20 KubeProviders, each with a GitTarget, a repository and a namespace of its own. All lead to one other API
// server, so they share one source of authors, which is empty while a cluster is idle. Memory and processor time are read over 20 s in
// which nothing is edited. What one cluster costs is the difference of the two starts by the difference in number.
//
// The part connected has a HoldPolicy that lists as many KubeProviders, each with one Kustomization, in one repository. It reads the
// processor time of gitmirror while the policy begins to hold, during five passes, and at rest.
package main
