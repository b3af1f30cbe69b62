#!/bin/sh
# Runs all tests that this machine can run, and names the others. With INSTALL=1, a skipped test is a failure.
set -eu

[ "${INSTALL:-}" != 1 ] || hack/packages.sh
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
export HOLDFAST_SKIPPED="$scratch/skipped"
touch "$HOLDFAST_SKIPPED" "$scratch/page"

# The tests of the page mostly wait for the browser, so they run beside the others.
if command -v "${HOLDFAST_CHROMIUM:-chromium}" >/dev/null; then
  make --no-print-directory test-page >"$scratch/page" 2>&1
else
  echo 'the status page in a browser: chromium is not on PATH' >>"$HOLDFAST_SKIPPED"
fi &
browser=$!

race=test-race
if ! echo '#include <stdlib.h>' | gcc -E - >/dev/null 2>&1; then
  race=
  echo 'the race detector: there is no gcc with a C library' >>"$HOLDFAST_SKIPPED"
fi

code=0
make --no-print-directory test-unit $race test-e2e test-node || code=$?
wait "$browser" || code=$?
cat "$scratch/page"
[ "$code" = 0 ] || exit "$code"

if [ ! -s "$HOLDFAST_SKIPPED" ]; then
  echo '== passed, and nothing was skipped'
  exit 0
fi
echo '== skipped (as root, make test INSTALL=1 installs the packages):'
sort -u "$HOLDFAST_SKIPPED" | sed 's/^/   /'
# No package of Debian gives a checkout its history, or has Gitea. With micromamba, hack/gitea.sh installs it or fails.
if [ "${INSTALL:-}" = 1 ] && grep -qv -e 'this checkout lacks the commit' -e 'gitea is not on PATH' "$HOLDFAST_SKIPPED"; then
  echo 'with INSTALL=1, nothing may be skipped' >&2
  exit 1
fi
