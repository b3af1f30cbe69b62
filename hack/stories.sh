#!/bin/sh
# Runs the stories of test/e2e whose labels fit a filter. test/e2e/suite_test.go explains the labels.
#
#   hack/stories.sh FILTER [COMMAND...]
#
# There are three worlds at a time, because more starve each other on two cores. One is shared, and two are for the stories
# that need a world of their own. COMMAND runs when the shared world has ended, in its place. DEMO=1 takes the demo's programs.
# On a busy machine, OWN_WORLDS=1 leaves out one of the two.
set -eu

filter=$1
shift
[ $# -gt 0 ] || set -- true

echo '== real Kubernetes and Flux, unless they are cached'
go -C test run ./cluster/cmd/cluster -build ${DEMO:+-demo}
if [ -z "${DEMO:-}" ]; then
  gitea=$(hack/gitea.sh)
  PATH="$PATH${gitea:+:$gitea}"
fi
go -C test test ${RACE:+-race} -c -o e2e/e2e.test ./e2e

# run WORLD PROCESSES LABELS
run() {
  verbosity=--succinct
  [ -z "${VERBOSE:-}" ] || verbosity=-v
  go -C test tool ginkgo run --procs="$2" --label-filter="($filter) && $3" --timeout=75m --silence-skips --no-color $verbosity \
    e2e/e2e.test -- -stories.world="$1" ${DEMO:+-stories.demo}
}

echo "== stories: $filter"
alone='(alone || soak)'
(
  code=0
  run defaults 6 "!Serial && !$alone && first" || code=$?
  run shared 4 "!Serial && !$alone && !first" || code=$?
  "$@" || code=$?
  exit "$code"
) &
shared=$!
run own "${OWN_WORLDS:-2}" "!Serial && $alone" &
own=$!
# Ctrl-C reaches ginkgo, which stops its worlds. A shell in the background ignores it, and would start the next group.
trap 'kill "$shared" "$own" 2>/dev/null; exit 130' INT TERM
code=0
wait "$own" || code=$?
wait "$shared" || code=$?
run own 1 Serial || code=$?
exit "$code"
