# Needs Go, git and make; nothing else. `make` prints what there is.

SHELL := /bin/sh
.DEFAULT_GOAL := help
.DELETE_ON_ERROR:

# Settings given on make's command line reach every command's environment, as ONCE, APPLIER, KEEP, LABEL and HOLDFAST_CACHE must.
# No C compiler is needed anywhere. RACE=1 turns the race detector on, which does need one.
export CGO_ENABLED := $(if $(RACE),1,0)
# Debian has sshd and iptables there.
export PATH := $(PATH):/usr/local/sbin:/usr/sbin:/sbin

GO       ?= go
FUZZTIME ?= 20s
LABEL    ?=
VERSION  ?= $(shell git describe --tags --always --dirty 2>/dev/null)
ARCH     ?=
DIST     ?= dist
REGISTRY ?=
SIGN     ?=
SBOM     ?=
DOWNLOADS ?=
PLATFORMS ?= linux/amd64 linux/arm64 darwin/amd64 darwin/arm64
MUTATE   ?= sidecar/flux sidecar/hold internal/binding internal/gate

# The demo, the tests and the checks share one set of flags, so that each package is compiled once. They leave out debug
# information, and inlining outside the standard library. verify-source runs go vet. The bench, the image and the programs
# for users get none of this.
cheap-flags   := -trimpath -vet=off '-gcflags=all=-l -dwarf=false' -gcflags=std=-dwarf=false
users-flags   := $(shell $(GO) env GOFLAGS)
cheap-targets := demo cluster lint vulncheck generate chart verify verify-source soak soak-cores soak-world soak-histories soak-image soak-github \
  test test-all test-rest test-unit test-support test-race test-image test-page test-world test-first test-others test-e2e test-node \
  test-versions test-oldest test-newest test-github test-histories histories
$(cheap-targets): export GOFLAGS := $(strip $(subst $(cheap-flags),,$(users-flags)) $(cheap-flags))
$(cheap-targets): export GOGC ?= 400

race      := $(if $(RACE),-race)
crds      := charts/holdfast/files/crds
rbac      := charts/holdfast/files/rbac
deepcopy  := api/v1alpha1/zz_generated.deepcopy.go
controller-gen := $(GO) tool -modfile=hack/tools/go.mod controller-gen
helm-docs      := $(GO) tool -modfile=$(CURDIR)/hack/chart/go.mod helm-docs --chart-search-root=charts --sort-values-order=file --log-level=warning
golangci-lint  := $(GO) tool -modfile=$(CURDIR)/hack/lint/go.mod golangci-lint
govulncheck    := $(GO) tool -modfile=$(CURDIR)/hack/vuln/go.mod govulncheck

# Modules whose go.mod and go.sum must say exactly what their packages import. Those of test/cluster/kube and
# test/cluster/flux and fluxcli are not among them: they pin upstream mains, whose tests nobody here needs.
tidy-modules := . test test/chart test/page hack/tools hack/lint hack/mutate hack/chart hack/image hack/vuln
all-modules  := $(tidy-modules) test/cluster/kube test/cluster/flux test/cluster/flux/notification test/cluster/fluxcli \
  test/cluster/argocd test/cluster/argocdserver \
  test/cluster/oldest/flux test/cluster/oldest/source test/cluster/oldest/argocd test/cluster/newest/flux

# The test module's packages that need no running world. They look at the whole checkout, and the go command remembers a
# result only by what is in their own module; so nothing is remembered.
test-module-units = $$($(GO) -C test list ./... | grep -v -e '/test/cluster$$' -e '/test/api$$' -e '/test/e2e$$' -e '/test/node' -e '/test/sim$$')

.PHONY: help
help: ## Print this help
	@echo 'Holdfast: edits made in a cluster reach Git under their author, and Flux or Argo CD applies one known commit at a time.'
	@echo
	@sed -n 's/^\([a-z][a-z0-9-]*\):.*## \(.*\)$$/\1\t\2/p' $(firstword $(MAKEFILE_LIST)) | \
	  while IFS="$$(printf '\t')" read -r name text; do printf '  make %-14s %s\n' "$$name" "$$text"; done
	@echo
	@echo 'Settings, given as make NAME=value or in the environment:'
	@echo '  ONCE=1             demo: end after the story, with exit 0 only if every step held'
	@echo '  APPLIER=argocd     demo: with Argo CD in the place of Flux; needs redis-server'
	@echo '  APPLIER=helm       demo: edits of a Helm release, with the helm-controller of Flux'
	@echo '  APPLIER=none       demo: holdfast gitops in an empty cluster, without Flux or Argo CD'
	@echo '  AUTHORS=audit      demo: learn the authors from audit events, as the chart does by default, and not from admission'
	@echo '  PINNED=1           compile the pinned etcd and Kubernetes, although micromamba could fetch them; the part world of soak always does'
	@echo '  VERSIONS=oldest    demo, test-e2e: with the oldest Kubernetes, Flux and Argo CD of test-versions; or newest'
	@echo '  INSTALL=1          test, test-all, soak: install missing Debian packages first, and fail if a test is skipped; needs root'
	@echo '  LABEL=expression   test-e2e, test-node: only the stories whose labels fit, such as LABEL=flux (default: "!soak")'
	@echo '  STORY=text         test-e2e, test-node: of those, only the stories whose names match this regular expression'
	@echo '  PART=name          soak: only this part; make soak-parts lists them'
	@echo '  DEMO=1             test-e2e: on the programs of the demo, as in make test'
	@echo '  VERBOSE=1          test-e2e, test-node: print the name and the time of each story, as soak does'
	@echo '  OWN_WORLDS=2       test-all, test-e2e, soak: how many stories that need a world to themselves run at a time (default: 1)'
	@echo '  KEEP=1             leave the folder of a stopped world, with logs and repositories, and print where it is'
	@echo '  HOLDFAST_CACHE=dir where the real Kubernetes and Flux are built and kept (default: holdfast in your cache folder)'
	@echo '  KUBEBUILDER_ASSETS=dir take etcd and Kubernetes from there, if it has all that is needed: for demo and test etcd,'
	@echo '                     kube-apiserver and kubectl, for the other stories kube-controller-manager too'
	@echo '  GATE_COMMITS=60    test-e2e LABEL=property: how many random commits the gate gets; GATE_SEED=1 chooses them'
	@echo '  FUZZTIME=20s       fuzz: how long for each target'
	@echo '  MUTATE=packages    mutate: these instead of the usual four, such as MUTATE=internal/binding'
	@echo '  REQUIRE_NODE=1     test-node: where no node can be started, fail instead of skipping'
	@echo '  RACE=1             test-unit, test-support, test-e2e, test-node: with the race detector; in test-e2e also gitmirror and the holder; needs a C compiler'

.PHONY: demo
demo: ## Watch an edit go all the way round in a real cluster; then it is yours (ONCE=1 ends it)
	@echo '== the demo, against a real kube-apiserver and the real Flux or Argo CD (the first run builds them)'
	@$(GO) -C test build -o ../bin/demo ./demo
	@exec bin/demo

.PHONY: cluster
cluster: ## Start the real control plane and Flux alone, print KUBECONFIG and the log folder, run until interrupted
	@echo '== a real control plane with Flux, on loopback'
	@$(GO) -C test run ./cluster/cmd/cluster

first-tier  := test-unit test-first
second-tier := test-support test-workflows test-page test-world test-others test-histories

.PHONY: test
test: ## The unit tests of the product, and a story for each main capability, on the programs of the demo
	@hack/test.sh $(first-tier)

.PHONY: test-all
test-all: ## Also the chart, the simulator, the other stories, Argo CD, a real node, a browser and the race detector; it names what this machine cannot run
	@hack/test.sh $(first-tier) $(second-tier) test-race

# What .ci/run runs after test: the checks of the source, and what test-all adds. The race detector compiles each library
# once more, so it is a job of its own in the workflow.
.PHONY: test-rest
test-rest:
	@hack/test.sh verify-source lint $(second-tier)

.PHONY: test-first
test-first:
	@DEMO=1 hack/stories.sh first

.PHONY: test-others
test-others:
	@hack/stories.sh '!first && !soak' test-node

# These histories are calm and stop no program, so no race decides them, and they run side by side. The seed has the stored hold.
# The lines have the local hold: a rollback, a pause during a review, refused edits that outlast a release, typed secrets, and
# a refused edit of inline values. The last two are for the words: an edit that is refused instead of reviewed, and a temporary edit.
.PHONY: test-histories
test-histories:
	@echo '== fixed histories'
	@$(GO) -C test build -o ../bin/histories ./histories
	@exec bin/histories -shrink=false 2 \
	  'argocd-local plain direct calm: push-note, scale alice kubectl, rollback, push-image, enable' \
	  'flux-local overlay review calm: set-image bob put, flux-suspend, push-note, merge, resume' \
	  'flux-local helm direct calm: fix-probe alice kubectl, fix-ready bob put, push-image, push-probe' \
	  'argocd-local overlay direct calm: fix-probe carol ssa, push-image, fix-ready alice kubectl, undo alice' \
	  'flux-local helm direct calm: type-env alice kubectl, add-env bob put, type-line carol ssa, push-image' \
	  'argocd-local inline direct calm: set-refused bob ssa, scale alice kubectl' \
	  'flux-local helm review calm: fix-probe alice kubectl, set-image bob put, merge' \
	  'flux-local plain direct calm: scale-to-zero alice kubectl, set-refused bob ssa, push-note'

.PHONY: test-versions
test-versions: ## The stories of make test, of Helm, of the habits and of Argo CD on the oldest versions, and all but Argo CD's on the newest; needs micromamba
	@hack/test.sh test-oldest test-newest

# The stories of CI and their variants. Flux's table of habits runs in one of its three worlds.
everyday-and-variants := (!soak || (variant && !othergates))

# Flux 2.7 treats spared objects differently, so the story of trouble with Git runs too.
.PHONY: test-oldest
test-oldest:
	@VERSIONS=oldest hack/stories.sh 'first || helm || ((argocd || gittrouble || habits) && $(everyday-and-variants))'

# The newest Argo CD is the usual one.
.PHONY: test-newest
test-newest:
	@VERSIONS=newest hack/stories.sh 'first || (helm && !argocd) || (habits && flux && $(everyday-and-variants))'

# The packages of gitmirror and the holder that start goroutines.
concurrent-packages = $$(grep -rlE --include='*.go' '^[[:space:]]+go [a-z]|\.Go\(|AfterFunc\(' ./gitmirror ./sidecar ./internal/program/child | xargs dirname | sort -u)

# The commit of the newest release, from which the stories on a node upgrade.
previous-release = $(shell sed -n 's/^const previousRelease = "\(.*\)"/\1/p' test/node/stories/previous_test.go)

# The tests of gitmirror/mirror mostly wait for its timers, so more of them run at once than there are cores.
waiting-together := -parallel 8

# In a checkout that lacks the commit of the release, git fails, and each package counts as changed.
.PHONY: test-race
test-race: ## The race detector on the packages that start goroutines and have changed since the last release; needs a C compiler
	@echo '== gitmirror and the holder, with the race detector: what has changed since $(previous-release)'
	@for package in $(concurrent-packages); do \
	  git diff --quiet '$(previous-release)' -- go.mod "$$package" 2>/dev/null || echo "$$package"; \
	done | CGO_ENABLED=1 xargs -r $(GO) test -race

.PHONY: test-unit
test-unit: ## The unit tests of the product, and the layer rule
	@echo '== unit tests of the product'
	@$(GO) test $(race) -short $(waiting-together) ./...

.PHONY: test-support
test-support: ## The other tests that need no running world: the chart, the simulator, the links in the docs, and the tools of the tests
	@echo '== unit tests of the test module'
	@$(GO) -C test test $(race) -count=1 $(test-module-units)
	@echo '== unit tests of hack/mutate'
	@$(GO) -C hack/mutate test $(race) ./...
	@echo '== each linked library has a licence'
	@$(GO) -C hack/image test $(race) -count=1 -run Notices ./product
	@echo '== the chart, with helm'"'"'s own library'
	@$(GO) -C test/chart test -count=1 ./...
	@echo '== the simulator: a sample of crash points, and seeded runs'
	@$(GO) -C test test $(race) -count=1 -timeout 15m ./sim

.PHONY: test-image
test-image: ## The image: its files, and that its programs run
	@echo '== tests of hack/image'
	@$(GO) -C hack/image test $(race) -short -count=1 ./...

.PHONY: test-workflows
test-workflows: ## The workflows for GitHub; needs actionlint, or micromamba to fetch it
	@echo '== each action is pinned by its commit'
	@! grep -nE '^[ -]*uses:' .github/workflows/*.yaml | grep -vE 'uses: (\./|[^ ]+@[0-9a-f]{40} # v)' || \
	  { echo 'name these actions as OWNER/NAME@COMMIT # vVERSION, because a tag can be moved' >&2; exit 1; }
	@echo '== actionlint: .github/workflows'
	@actionlint=$$(hack/actionlint.sh) && test -n "$$actionlint" || { echo 'actionlint is not on PATH, and micromamba cannot fetch it' >&2; exit 1; }; \
	  "$$actionlint" .github/workflows/*.yaml

.PHONY: test-github
test-github: ## The mocks of GitHub's API against GitHub's OpenAPI description; needs npm, which downloads 30 MB
	@hack/github.sh

.PHONY: test-page
test-page: ## The status page in a real browser; needs Debian's chromium, or another named by HOLDFAST_CHROMIUM
	@echo '== the status page, in a browser without a window'
	@$(GO) -C test/page test $(race) -count=1 ./...

.PHONY: test-world
test-world: ## The parts of the test world, and the kinds and samples against the real kube-apiserver
	@echo '== real Kubernetes and Flux, unless they are cached'
	@$(GO) -C test run ./cluster/cmd/cluster -build
	@echo '== the parts of the world; the kinds, the samples and kubectl'
	@$(GO) -C test test $(race) -short -count=1 -timeout 15m ./cluster ./api

.PHONY: test-e2e
test-e2e: $(if $(LABEL)$(STORY),,test-world) ## The stories and the facts against the real kube-apiserver, Flux and Argo CD (LABEL=… picks some, KEEP=1 leaves their folder)
	@hack/stories.sh "$${LABEL:-!soak}"

.PHONY: test-node
test-node: ## Stories with real pods on a real node; without root and containerd they are skipped, and say what is missing
	@echo '== real Kubernetes and Flux, unless they are cached'
	@$(GO) -C test run ./cluster/cmd/cluster -build
	@echo '== a node with containerd and kubelet, images made from the checkout, and the chart'
	@$(GO) -C test test $(race) -count=1 ./node
	@gitea=$$(hack/gitea.sh) && PATH="$$PATH$${gitea:+:$$gitea}" && \
	  $(GO) -C test test $(race) -short -count=1 -timeout 3h -v ./node/stories -ginkgo.timeout=170m -ginkgo.no-color \
	    -ginkgo.label-filter="$${LABEL:-!soak}" $${STORY:+-ginkgo.focus="$$STORY"} $(if $(VERBOSE),-ginkgo.v -ginkgo.silence-skips)

.PHONY: soak
soak: ## What takes long and guards rare cases, for a night or before a release: all parts, or PART=name
	@failed=; for part in $(or $(PART),$$(hack/soak.sh)); do hack/test.sh "soak-part-$$part" || failed="$$failed $$part"; done; \
	  test -z "$$failed" || { echo "== these parts of the soak FAILED:$$failed" >&2; exit 1; }

.PHONY: soak-parts
soak-parts: ## Print the names of the parts of soak
	@hack/soak.sh

soak-part-%:
	@hack/soak.sh $*

.PHONY: soak-cores
soak-cores:
	@echo '== the simulator, with all crash points and more seeds'
	@$(GO) -C test test $(race) -count=1 -timeout 60m ./sim -sim.budget=10m
	@echo '== all packages that start goroutines, with the race detector'
	@CGO_ENABLED=1 $(GO) test -race -timeout 30m $(concurrent-packages)
	@echo '== a restart in each state of an edit, with more seeds'
	@$(GO) test $(race) -count=1 ./gitmirror/mirror -run ARestartLoses -restart-seeds 8

.PHONY: soak-world
soak-world: export PINNED := 1
soak-world:
	@echo '== real Kubernetes and Flux, unless they are cached'
	@$(GO) -C test run ./cluster/cmd/cluster -build
	@echo '== the world itself, and a node whose test is killed'
	@$(GO) -C test test $(race) -count=1 -timeout 30m -v ./cluster
	@$(GO) -C test test $(race) -count=1 -timeout 30m -v -run '^TestANode' ./node/stories
	@echo '== histories with inline values and with remote bases'
	@$(MAKE) --no-print-directory histories HISTORY=inline-4
	@$(MAKE) --no-print-directory histories HISTORY=remote-4

# With the seed of test-histories, these seeds have each applier with each layout, and with each route, under the stored hold.
# The two histories with an outage have an expired token under Flux, and a lost gitmirror under Argo CD.
# The lines have the local hold, with pauses, flux reconcile, and a killed injector and proxy.
.PHONY: soak-histories
soak-histories:
	@echo '== further fixed histories'
	@$(GO) -C test build -o ../bin/histories ./histories
	@exec bin/histories -shrink=false 7 8 9 12 17 52 61 outage-2 \
	  'argocd-local overlay review calm: set-image bob put, set-manual, push-note, merge, enable' \
	  'argocd-local plain direct calm: kill-injector, scale carol kubectl, recover' \
	  'flux-local plain direct quick: scale alice kubectl, push-note, reconcile, holdfast-suspend, push-note, resume' \
	  'flux-local plain direct calm: kill-proxy, scale carol kubectl, push-note, reconcile, recover'

.PHONY: soak-image
soak-image:
	@echo '== the image, built in two places'
	@$(GO) -C hack/image test $(race) -count=1 -timeout 30m ./...

.PHONY: soak-github
soak-github: test-github

.PHONY: histories
histories: ## Play random histories of edits, pushes and faults, and check the promises from outside (HISTORY=, AUTHORS=, COMEBACK=); needs redis-server
	@$(GO) -C test build -o ../bin/histories ./histories
	@if [ -n "$$HISTORY" ]; then exec bin/histories "$$HISTORY"; else exec bin/histories 1-100 outage-100 local-100 flux-local-100 stay-100 typed-100 yield-100; fi

.PHONY: bench
bench: ## Measure edits, pushes and a fleet of 500 beside git, Flux and Argo CD alone; three hours on two idle cores
	@echo '== benchmarks against a real control plane and real Flux'
	@$(GO) -C test run ./bench
	@echo '== 1,000 edits and 5,000 new objects, beside the git command'
	@$(GO) test -run '^$$' -bench ManyEdits -benchtime 1x -timeout 20m ./gitmirror/branch

.PHONY: fuzz
fuzz: ## Run each fuzz target for FUZZTIME
	@echo '== every fuzz target, $(FUZZTIME) each'
	@grep -rlE --include='*_test.go' '^func Fuzz' api cli gitmirror injector internal sidecar hack | sort | while read -r file; do \
	  for target in $$(sed -n 's/^func \(Fuzz[A-Za-z0-9_]*\)(.*/\1/p' "$$file"); do \
	    echo "== $$target in ./$$(dirname "$$file")"; \
	    $(GO) test -run '^$$' -fuzz "^$$target\$$" -fuzztime $(FUZZTIME) "./$$(dirname "$$file")" || exit 1; \
	  done; \
	done

.PHONY: mutate
mutate: ## Change the operators of the holder's cores and the gate one at a time; what no test notices must be argued in hack/mutate/SURVIVORS.md
	@echo '== gremlins: each mutant must be noticed by a test, or be listed'
	@$(GO) -C hack/mutate run . $(MUTATE)

.PHONY: lint
lint: ## golangci-lint on the Go files that were added since 753dd30 (its first run compiles it, which takes minutes)
	@git cat-file -e 753dd30 2>/dev/null || { echo 'lint is skipped: this checkout lacks the commit 753dd30; run git fetch --unshallow'; exit 0; }; \
	added=$$(mktemp) && trap 'rm -f "$$added"' EXIT && \
	for module in . test test/chart test/page hack/image hack/mutate; do \
	  (cd $$module && '$(CURDIR)/hack/lint/added.sh' 753dd30) >"$$added" || exit 1; \
	  test -s "$$added" || continue; \
	  echo "== golangci-lint in $$module"; \
	  (cd $$module && $(golangci-lint) run --config '$(CURDIR)/.golangci.yml' --new-from-patch "$$added") || exit 1; \
	done

.PHONY: vulncheck
vulncheck: ## Fail if the product calls code with a known vulnerability; needs vuln.go.dev, or a copy of it (VULNDB=file:///…)
	@echo '== govulncheck'
	@$(govulncheck) $(if $(VULNDB),-db '$(VULNDB)') ./...

# generated writes CRDs, deep copies and roles; $(1), $(2) and $(3) are the folders for each, and $(4) that for the deep copies of an
# Application.
generated = $(controller-gen) crd object paths=./api/... output:crd:dir=$(1) output:object:dir=$(2) && \
  $(controller-gen) object paths=./internal/argocd output:object:dir=$(4) && \
  $(controller-gen) rbac:roleName=holdfast-holder,fileName=holder.yaml paths=./sidecar/... output:rbac:dir=$(3) && \
  $(controller-gen) rbac:roleName=holdfast-gitmirror,fileName=gitmirror.yaml paths=./gitmirror/... output:rbac:dir=$(3) && \
  $(controller-gen) rbac:roleName=holdfast-injector,fileName=injector.yaml paths=./injector/... output:rbac:dir=$(3)

# reference writes the generated pages of docs/reference into the folder $(1). Programs that have not changed are not linked again.
reference = $(GO) build -buildvcs=false -o bin/reference/ ./cli/holdfast ./gitmirror ./injector ./proxy ./sidecar && \
  $(GO) run ./hack/reference -crds $(crds) -programs bin/reference -out $(1)

.PHONY: generate
generate: ## Write the CRDs, deep copies, roles and docs/reference again from the Go source
	@echo '== controller-gen: $(crds), $(deepcopy), $(rbac)'
	@$(call generated,$(crds),$(dir $(deepcopy)),$(rbac),internal/argocd)
	@echo '== docs/reference'
	@$(call reference,docs/reference)

.PHONY: chart
chart: ## Write the chart's README and the goldens of its renders again from its values and templates
	@echo '== helm-docs: charts/holdfast/README.md'
	@$(helm-docs)
	@echo '== test/chart/testdata'
	@$(GO) -C test/chart test . -update

.PHONY: verify
verify: verify-source ## Check generated files, formatting, vet, and every go.mod and go.sum; changes nothing
	@for module in $(tidy-modules); do echo "== go mod tidy -diff in $$module"; $(GO) -C $$module mod tidy -diff || exit 1; done
	@for module in $(all-modules); do echo "== go mod verify in $$module"; $(GO) -C $$module mod verify || exit 1; done

# The part of verify that looks at the source alone and downloads little; CI runs it with the tests.
.PHONY: verify-source
verify-source:
	@echo '== generated files are up to date'
	@new=$$(mktemp -d) && trap 'rm -rf "$$new"' EXIT && \
	  $(call generated,"$$new/crds","$$new","$$new/rbac","$$new/argocd") && \
	  diff -r $(crds) "$$new/crds" && diff $(deepcopy) "$$new/$(notdir $(deepcopy))" && \
	  diff internal/argocd/$(notdir $(deepcopy)) "$$new/argocd/$(notdir $(deepcopy))" && diff -r $(rbac) "$$new/rbac" || \
	  { echo 'verify: generated files differ from the Go types and markers; run make generate' >&2; exit 1; }
	@echo '== docs/reference is up to date'
	@new=$$(mktemp -d) && trap 'rm -rf "$$new"' EXIT && $(call reference,"$$new") && \
	  grep -L '^<!-- Written by make generate' docs/reference/* | sed 's|.*/||' | diff -r -X - docs/reference "$$new" || \
	  { echo 'verify: docs/reference differs from the Go source; run make generate' >&2; exit 1; }
	@echo '== the README of the chart is up to date'
	@$(helm-docs) --dry-run | diff charts/holdfast/README.md - || \
	  { echo 'verify: charts/holdfast/README.md differs from its values and template; run make chart' >&2; exit 1; }
	@echo '== gofmt'
	@files=$$(gofmt -l .) && test -z "$$files" || { echo 'verify: not formatted; run gofmt -w on these:' "$$files" >&2; exit 1; }
	@echo '== go vet'
	@$(GO) vet ./...
	@$(GO) -C test vet ./...
	@$(GO) -C test/chart vet ./...
	@$(GO) -C test/page vet ./...
	@$(GO) -C hack/image vet ./...
	@$(GO) -C hack/mutate vet ./...

.PHONY: image
image: ## Make dist/holdfast-ARCH.tar, the image of all programs, and print its digest (VERSION=, ARCH=)
	@$(GO) -C hack/image run . -version='$(VERSION)' -arch='$(ARCH)'

.PHONY: dist
dist: ## Make the packaged chart, the image, archives of the command, a manifest for krew and checksums (DIST=, VERSION=, ARCH=, PLATFORMS=, REGISTRY=, DOWNLOADS=, SBOM=1)
	@DIST='$(DIST)' VERSION='$(VERSION)' ARCH='$(ARCH)' PLATFORMS='$(PLATFORMS)' REGISTRY='$(REGISTRY)' DOWNLOADS='$(DOWNLOADS)' SBOM='$(SBOM)' hack/dist.sh

# If SIGN names a file, its path must be absolute, because the program runs in another folder.
.PHONY: publish
publish: ## Push the image for amd64 and arm64, and the chart with that image as its default (REGISTRY=, VERSION=, SIGN=)
	@test -n '$(REGISTRY)' || { echo 'publish: name the registry, as in make publish REGISTRY=ghcr.io/example' >&2; exit 1; }
	@$(GO) -C hack/image run . -version='$(VERSION)' -publish='$(REGISTRY)' -sign='$(or $(realpath $(SIGN)),$(SIGN))'

.PHONY: build
build: ## Build bin/holder, bin/proxy, bin/injector, bin/gitmirror and bin/holdfast
	@echo '== bin/holder'
	@$(GO) build -trimpath -o bin/holder ./sidecar
	@echo '== bin/proxy'
	@$(GO) build -trimpath -o bin/proxy ./proxy
	@echo '== bin/injector'
	@$(GO) build -trimpath -o bin/injector ./injector
	@echo '== bin/gitmirror'
	@$(GO) build -trimpath -o bin/gitmirror ./gitmirror
	@echo '== bin/holdfast'
	@$(GO) build -trimpath -o bin/holdfast ./cli/holdfast
