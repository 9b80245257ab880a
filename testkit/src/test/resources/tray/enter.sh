#!/bin/sh
# Runs a command among the files that TrayFiles has written. It needs root, and mount and PID namespaces of its own.
#   enter.sh DIRECTORY IMEX COMMAND...     IMEX is "yes" if the tray runs the IMEX daemon
set -eu
[ $$ = 1 ] || exit 2
tray=$1
imex=$2
shift 2

mkdir "$tray/new-dev"
mount -t tmpfs -o mode=755 dev "$tray/new-dev"
cd "$tray/new-dev"
cp -a /dev/null /dev/zero /dev/random /dev/urandom /dev/fd /dev/stdin /dev/stdout /dev/stderr "$tray"/dev/* .
mkdir shm stand-ins
mount --bind /dev/shm shm
cd /
mount --rbind "$tray/new-dev" /dev
mount --bind "$tray/sys" /sys
for file in driver devices meminfo; do
  mount --bind "$tray/proc/$file" "/proc/$file"
done

# Every account can read this directory.
own=/dev/stand-ins
{ grep -v _allowed_list: /proc/self/status && cat "$tray/status"; } >$own/status

# Any library can stand in for the driver's, since the probe only loads it.
cp "$(grep -o -m1 '/.*/libc\.so\.6$' /proc/self/maps | sed s/libc.so.6/libm.so.6/)" $own/libcuda.so.1
cp $own/libcuda.so.1 $own/libibverbs.so.1

# No driver answers on these devices, so a plain file replaces each new one, and ibv_devinfo has nothing to ask.
printf '#!/bin/sh\n: >"$3" && chmod "$2" "$3"\n' >$own/mknod
chmod 755 $own/mknod
mount --bind $own/mknod "$(command -v mknod)"
if program=$(command -v ibv_devinfo); then
  mount --bind /bin/true "$program"
fi

# This kernel cannot give a task the tray's NUMA nodes, and may refuse unlimited locked memory. The probe's shell reports both.
cp /bin/sh $own/sh
cat >$own/probe-sh <<END
#!$own/sh
[ "\${3-}" = probe ] || exec $own/sh "\$@"
script=\$(printf %s "\$2" | sed s,/proc/self/status,$own/status,)
shift 2
LD_LIBRARY_PATH=$own exec $own/sh -c "ulimit() { echo unlimited; }; \$script" "\$@"
END
chmod 755 $own/probe-sh
mount --bind $own/probe-sh /bin/sh

if [ "$imex" = yes ]; then
  cp /bin/sleep $own/nvidia-imex
  $own/nvidia-imex infinity &
fi

# This shell stays, because the first process of a namespace must collect the orphans.
$own/sh -ec 'mount --bind "$0" /proc/$$/status; exec "$@"' $own/status "$@"
exit
