#!/bin/sh
# Installs the Debian packages that the tests can use, if they are missing. `make test INSTALL=1` runs it.
set -eu

missing=
need() { command -v "$1" >/dev/null || { shift; missing="$missing $*"; }; }
need git git
need make make
need gcc gcc
need openssl openssl
need chromium chromium fonts-dejavu-core
need containerd containerd
need runc runc
need iptables iptables
need ip iproute2
need nsenter util-linux
need curl curl
need redis-server redis-server
need prometheus prometheus
need promtool prometheus
need systemd-analyze systemd
need sshd openssh-server
need ssh-keygen openssh-client
[ -f /usr/include/stdlib.h ] || missing="$missing libc6-dev"
[ -x /usr/lib/cni/ptp ] || [ -x /opt/cni/bin/ptp ] || [ -x /usr/libexec/cni/ptp ] || missing="$missing containernetworking-plugins"
[ -s /etc/ssl/certs/ca-certificates.crt ] || missing="$missing ca-certificates"
[ -n "$missing" ] || exit 0

if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then
  echo "INSTALL=1 needs root and apt-get. Install these packages yourself, or leave it out:$missing" >&2
  exit 1
fi
echo "== apt-get install$missing"
export DEBIAN_FRONTEND=noninteractive
apt-get update -q >/dev/null
# shellcheck disable=SC2086 # one word for each package
apt-get install -qy --no-install-recommends $missing >/dev/null
