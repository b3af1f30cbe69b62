#!/bin/sh
# Prints the folder of a gitea from conda-forge, and installs it into the cache first. With a gitea on PATH, or without
# micromamba, it prints nothing.
set -eu

! command -v gitea >/dev/null || exit 0
dir="${HOLDFAST_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/holdfast}/gitea"
if [ ! -x "$dir/bin/gitea" ]; then
  command -v micromamba >/dev/null || exit 0
  echo '== micromamba: gitea' >&2
  rm -rf "$dir"
  micromamba create --quiet --yes --prefix "$dir" --channel conda-forge gitea >&2
fi
echo "$dir/bin"
