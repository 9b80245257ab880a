#!/bin/sh
# Installs this directory's files with the owners and modes that the systemd units need. Run as root.
# shellcheck disable=SC2030,SC2031 # install_login changes $to for itself only.
set -eu

case ${1:-} in
  all) configs="surestated.yaml surestate-agent.yaml" ;;
  server) configs=surestated.yaml ;;
  agent) configs=surestate-agent.yaml ;;
  login | certificates) configs= ;;
  *)
    echo "usage: sh install.sh all|server|agent|login|certificates [DIRECTORY [GROUP]]
Installs the certificates, and the configuration of server and agent, of one program or of none; the previous one stays as a backup.
DIRECTORY defaults to /etc/surestate, and the server's GROUP to surestate. The login service's files go to DIRECTORY-login." >&2
    exit 2
    ;;
esac
from=$(dirname "$0")
to=${2:-/etc/surestate}
group=${3:-surestate}

if [ "$1" = login ] && [ ! -f "$from/tls/login.key" ]; then
  echo "install.sh: $from/tls/login.key: not found (expected: a directory from ssctl cluster enrol HOST --role login)" >&2
  exit 1
fi
if [ "$1" != login ] && [ -f "$from/tls/server.key" ] && ! getent group "$group" >/dev/null; then
  echo "install.sh: group $group: not found (expected: the server package installed first)" >&2
  exit 1
fi

# Renames into place, so that a running program never reads half a file.
put() {
  file=$1
  shift
  [ -f "$from/$file" ] || return 0
  install "$@" "$from/$file" "$to/$file.new"
  case $file in
    *.yaml) mv -f --backup=numbered "$to/$file.new" "$to/$file" ;;
    *) mv -f "$to/$file.new" "$to/$file" ;;
  esac
  echo "installed $to/$file"
}

# A subshell, since it changes $to.
install_login() (
  to=$to-login
  if ! getent group "$group-login" >/dev/null; then
    echo "install.sh: group $group-login: not found (expected: the package surestate-cli installed first)" >&2
    exit 1
  fi
  install -d -m 755 "$to/tls"
  put tls/ca.pem -m 644
  put tls/login.key -m 640 -g "$group-login"
  put tls/login.pem -m 644
  [ "$1" != login ] || put surestate-login.yaml -m 644
)

if [ "$1" = login ] || { [ "$1" = certificates ] && [ -f "$from/tls/login.key" ]; }; then
  install_login "$1"
fi
[ "$1" != login ] || exit 0

install -d -m 755 "$to/tls"
put tls/ca.pem -m 644
put tls/server.key -m 640 -g "$group"
put tls/server.pem -m 644
put tls/agent.key -m 600
put tls/agent.pem -m 644
# Never replaced: an installed file may hold keys that this one lacks.
[ "$1" = agent ] || [ -e "$to/secrets.key" ] || put secrets.key -m 640 -g "$group"
for config in $configs; do
  put "$config" -m 644
done
