#!/bin/sh
# Runs a pod's command in a mount namespace of its own, on an overlay of this machine's files.
#   run-pod.sh SCRATCH USER:GROUP ro|rw [SOURCE TARGET ro|rw]... -- COMMAND...
set -e
scratch=$1 user=$2 mode=$3
shift 3
mount -t tmpfs -o mode=755 tmpfs "$scratch"
root=$scratch/root
mkdir "$scratch/upper" "$scratch/work" "$root"
mount -t overlay -o "lowerdir=/,upperdir=$scratch/upper,workdir=$scratch/work" overlay "$root"
for shared in /proc /sys /dev; do mount --rbind $shared "$root$shared"; done
while [ "$1" != -- ]; do
  if [ -d "$1" ]; then mkdir -p "$root$2"; fi
  mount -o "bind,$3" "$1" "$root$2"
  shift 3
done
shift
mount -o "remount,bind,$mode" "$root"
exec chroot --userspec="$user" --groups="${user#*:}" "$root" "$@"
