package layers

// Rules say what the source tree may not do. The zero Rules allow everything.
type Rules struct {
	// Module is the path of the module that is checked.
	Module string

	// Cores are the pure packages, as folders from the module's root ("sidecar/hold"), and pure files of packages that
	// hold a shell beside their core ("gitmirror/branch/step.go").
	Cores []string

	// CoreMayNotImport are import paths a core may not name; each also covers everything below it.
	CoreMayNotImport []string

	// CoreMayNotCall are functions, types and variables a core may not name, as "path.Name".
	CoreMayNotCall []string

	// Owners map an import path, with everything below it, to the one folder whose packages may import it.
	Owners map[string]string

	// Shared are the packages that serve every kind of applier.
	Shared []string

	// SharedMayNotImport are import paths of the kinds of applier; each also covers everything below it.
	SharedMayNotImport []string

	// Parts map a folder to the folders of this module its packages may import besides itself. A folder that is not
	// named may import any. The longest name that fits counts.
	Parts map[string][]string

	// Order maps a part to all its folders. The packages in and below a folder may not import a later folder.
	// A folder below another one, such as git/repourl, may have a place of its own.
	Order map[string][]string

	// MayNotLink map a program's folder to an import path that it may not reach, not even through other packages of this module.
	MayNotLink map[string]string

	// MaxFiles is how many files a package may have, not counting tests. Zero means any number.
	MaxFiles int

	// MayBeLarger are the packages that MaxFiles does not bind.
	MayBeLarger []string

	// BadNames are folder names that say nothing about what is inside.
	BadNames []string
}

// Holdfast are the rules of this module; docs/develop/architecture.md explains them to a person.
var Holdfast = Rules{
	Module: "github.com/holdfast-gitops/holdfast",
	Cores: []string{
		"cli/doctor/branches.go",
		"cli/doctor/checks.go",
		"cli/doctor/facts.go",
		"cli/doctor/helm.go",
		"cli/doctor/holders.go",
		"cli/doctor/mirror.go",
		"cli/doctor/replicas.go",
		"cli/doctor/teams.go",
		"internal/recent",
		"internal/remedy",
		"cli/gitops/due.go",
		"cli/gitops/record.go",
		"cli/gitops/self.go",
		"cli/status/overview.go",
		"cli/why/answer.go",
		"cli/why/code.go",
		"cli/why/explain.go",
		"cli/why/refused.go",
		"cli/why/helm.go",
		"cli/why/history.go",
		"cli/why/live.go",
		"cli/why/missed.go",
		"cli/why/moved.go",
		"cli/why/overrides.go",
		"cli/why/reported.go",
		"cli/why/review.go",
		"cli/why/secret.go",
		"cli/why/unheld.go",
		"cli/why/watched.go",
		"gitmirror/authors/admission/requestlog.go",
		"gitmirror/warning",
		"gitmirror/apply",
		"internal/capture/fact",
		"gitmirror/audit/waiting.go",
		"gitmirror/branch/answer.go",
		"gitmirror/branch/collect.go",
		"gitmirror/branch/event.go",
		"gitmirror/branch/message.go",
		"gitmirror/branch/pace.go",
		"gitmirror/branch/proposing.go",
		"gitmirror/branch/reasons.go",
		"gitmirror/branch/rejected.go",
		"gitmirror/branch/retry.go",
		"gitmirror/branch/save.go",
		"gitmirror/branch/snapshot.go",
		"gitmirror/branch/state.go",
		"gitmirror/branch/deletions.go",
		"gitmirror/branch/step.go",
		"gitmirror/branch/style.go",
		"gitmirror/branch/outcome.go",
		"gitmirror/branch/undo.go",
		"gitmirror/branch/values.go",
		"gitmirror/branch/weight.go",
		"gitmirror/branch/window.go",
		"internal/capture",
		"gitmirror/conditions",
		"gitmirror/authors/credit",
		"gitmirror/apply/run",
		"gitmirror/warning/editable",
		"gitmirror/ledger",
		"gitmirror/ledger/bookmark",
		"gitmirror/authors/peer/record.go",
		"gitmirror/pullrequest",
		"gitmirror/helm/helmrelease.go",
		"internal/capture/secrets",
		"gitmirror/undo",
		"gitmirror/target",
		"internal/git/trailer",
		"gitmirror/watch/backlog.go",
		"internal/inject",
		"internal/app",
		"internal/app/gitsource",
		"internal/app/leftout",
		"internal/policy",
		"internal/argocd",
		"internal/applier/artifact",
		"internal/binding",
		"internal/backoff",
		"internal/text",
		"internal/status/appstate",
		"internal/status/editstate",
		"internal/object/managed",
		"internal/object/mask",
		"internal/gate",
		"internal/helm/values/fluxtrace.go",
		"internal/helm/values/followers.go",
		"internal/helm/values/layers.go",
		"internal/helm/values/place.go",
		"internal/helm/values/sharing",
		"internal/helm/search",
		"internal/holdback",
		"internal/holdback/secretlike",
		"internal/keep",
		"internal/object/tracking",
		"internal/object/writers",
		"internal/object",
		"internal/render/postbuild",
		"internal/render/retag",
		"internal/status/presence",
		"internal/git/forge/request",
		"internal/render",
		"internal/writeback",
		"internal/yamledit",
		"internal/ownership",
		"internal/view",
		"internal/remote/address",
		"internal/git/identity",
		"internal/git/repourl",
		"internal/undo",
		"internal/status",
		"sidecar/argocd",
		"sidecar/flux",
		"sidecar/fields/handover/transfer",
		"sidecar/hold",
		"sidecar/round",
		"sidecar/leader/state.go",
		"sidecar/statuspage/build.go",
		"sidecar/statuspage/cards.go",
		"sidecar/statuspage/document.go",
		"sidecar/statuspage/filter.go",
		"sidecar/statuspage/links.go",
		"sidecar/statuspage/page.go",
		"sidecar/statuspage/stages.go",
		"sidecar/statuspage/state.go",
		"sidecar/statuspage/targets.go",
		"sidecar/statuspage/unheld.go",
		"sidecar/statuspage/watched.go",
		"sidecar/statuspage/words.go",
	},
	CoreMayNotImport: []string{
		"github.com/go-logr",
		"github.com/prometheus",
		"helm.sh",
		"k8s.io/client-go",
		"k8s.io/klog",
		"log",
		"math/rand",
		"net/http",
		"os",
		"sigs.k8s.io/controller-runtime",
	},
	CoreMayNotCall: []string{
		"crypto/rand.Int", "crypto/rand.Prime", "crypto/rand.Read", "crypto/rand.Reader", "crypto/rand.Text",
		"net.Dial", "net.DialTimeout", "net.Dialer", "net.Listen", "net.ListenPacket", "net.LookupAddr", "net.LookupCNAME",
		"net.LookupHost", "net.LookupIP", "net.LookupMX", "net.LookupNS", "net.LookupPort", "net.LookupSRV", "net.LookupTXT",
		"net.DefaultResolver", "net.Resolver",
		"time.After", "time.AfterFunc", "time.NewTicker", "time.NewTimer", "time.Now",
		"time.Since", "time.Sleep", "time.Tick", "time.Until",
	},
	Owners: map[string]string{
		"filippo.io/age":     "gitmirror/branch/sopsfile",
		"github.com/getsops": "gitmirror/branch/sopsfile",
		"github.com/go-git":  "internal/git/store",
		"helm.sh":            "internal/helm",
	},
	Shared: []string{"api", "internal/applier/applier.go", "internal/binding", "internal/report", "internal/status", "sidecar/hold"},
	SharedMayNotImport: []string{
		"github.com/argoproj",
		"github.com/fluxcd",
		"github.com/holdfast-gitops/holdfast/internal/argocd",
		"github.com/holdfast-gitops/holdfast/internal/ownership",
		"github.com/holdfast-gitops/holdfast/sidecar/argocd",
		"github.com/holdfast-gitops/holdfast/sidecar/flux",
	},
	Parts: map[string][]string{
		"api":       {},
		"cli":       {"api", "charts", "internal"},
		"injector":  {"api", "internal"},
		"proxy":     {"api", "internal"},
		"internal":  {"api"},
		"sidecar":   {"api", "internal"},
		"gitmirror": {"api", "internal"},
		"hack":      {},

		// If no holder runs, holdfast release hands an app back with the holder's own decisions and writes.
		"cli/release": {"api", "cli", "internal", "sidecar/argocd", "sidecar/fields/keep", "sidecar/flux", "sidecar/hold", "sidecar/perform"},

		"hack/falsealarms": {"internal/holdback/secretlike"},
		"hack/reference":   {"internal/status/editstate"},
	},
	Order: map[string][]string{
		"gitmirror": {
			"watch", "audit", "authors", "cluster", "pullrequest", "ledger", "target",
			"warning", "helm", "apply", "undo", "branch", "conditions", "mirror", "controller",
		},
		"internal": {
			"text", "backoff", "program", "recent", "object", "status", "holdback", "report", "chat", "git/repourl", "remote", "view", "ownership", "argocd", "applier", "binding",
			"keep", "undo", "yamledit", "kustomize", "render", "status/editstate", "writeback", "capture", "git", "inject", "helm", "gate", "remedy", "status/appstate",
			"access", "app", "policy",
		},
	},
	MayNotLink: map[string]string{
		"cli":       "github.com/getsops", // Parts keeps the holder and the injector from it
		"gitmirror": "helm.sh/helm/v4/pkg/action",
		"injector":  "helm.sh",
		"sidecar":   "helm.sh",
	},
	MaxFiles: 40,
	// A split would make the state of these public.
	MayBeLarger: []string{"api/v1alpha1", "gitmirror/branch", "gitmirror/mirror", "gitmirror/target", "internal/writeback"},
	BadNames:    []string{"common", "helpers", "misc", "shared", "util", "utils"},
}
