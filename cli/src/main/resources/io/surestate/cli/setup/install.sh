#!/bin/sh
# Installs this directory's files with the owners and modes that the systemd units need. Run as root.
set -eu

case ${1:-} in
  all) configs="surestated.yaml surestate-agent.yaml" ;;
  server) configs=surestated.yaml ;;
  agent) configs=surestate-agent.yaml ;;
  certificates) configs= ;;
  *)
    echo "usage: sh install.sh all|server|agent|certificates [DIRECTORY [GROUP]]
Installs the certificates, and the configuration of both programs, one or none; the previous one stays as a backup.
DIRECTORY defaults to /etc/surestate, and the server's GROUP to surestate." >&2
    exit 2
    ;;
esac
from=$(dirname "$0")
to=${2:-/etc/surestate}
group=${3:-surestate}

if [ -f "$from/tls/server.key" ] && ! getent group "$group" >/dev/null; then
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

install -d -m 755 "$to/tls"
put tls/ca.pem -m 644
put tls/server.key -m 640 -g "$group"
put tls/server.pem -m 644
put tls/agent.key -m 600
put tls/agent.pem -m 644
# Never replaced: an installed file may hold keys that this one lacks.
case $configs in
  surestated.yaml*) [ -e "$to/secrets.key" ] || put secrets.key -m 640 -g "$group" ;;
esac
for config in $configs; do
  put "$config" -m 644
done
