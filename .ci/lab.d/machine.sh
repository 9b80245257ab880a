# shellcheck shell=bash disable=SC2154
# The emulated machine. It sees the host's files as they were when it first read them, and keeps what it writes to itself.

virtiofsd=/usr/lib/qemu/virtiofsd
# The address of the host in the lab's network namespace.
host_address=192.0.2.1
command_port=7399
kernel=$cache/$(basename "${SURESTATE_LAB_KERNEL:-kernel}" .deb)

require_packages() {
  local package missing=()
  for package in qemu-system-x86 busybox-static cpio e2fsprogs kmod iproute2 systemd ibverbs-providers ibverbs-utils runc skopeo catatonit umoci curl \
    nvme-cli xfsprogs nftables openssh-client jq python3; do
    [[ $(dpkg-query -W -f '${db:Status-Status}' $package 2>/dev/null) == installed ]] || missing+=("$package")
  done
  ((${#missing[@]} == 0)) || die "missing (Debian 12): apt-get install --no-install-recommends ${missing[*]}"
}

# Unpacks Debian's kernel without installing it. The kernel for clouds has no Soft-RoCE.
fetch_kernel() {
  [[ ! -d $kernel ]] || return 0
  local package partial
  partial=$(mktemp -d "$cache/partial.XXXXXX")
  if [[ -n ${SURESTATE_LAB_KERNEL:-} ]]; then
    cp "$SURESTATE_LAB_KERNEL" "$partial/kernel.deb"
  else
    package=$(apt-cache depends linux-image-amd64 | awk '$1 == "Depends:" {print $2; exit}')
    [[ -n $package ]] || die "apt knows no linux-image-amd64 (run apt-get update)"
    say "downloading $package"
    (cd "$partial" && apt-get -qq -o APT::Sandbox::User=root download "$package")
  fi
  (cd "$partial" && dpkg-deb --extract ./*.deb . && rm ./*.deb)
  depmod --basedir "$partial" "$(ls "$partial/lib/modules")"
  chmod 755 "$partial"
  mv -T "$partial" "$kernel"
}

make_initramfs() {
  local release=$1 root=$state/initramfs
  mkdir -p "$root/bin" "$root/modules"
  cp /bin/busybox "$root/bin/"
  cp "$parts/guest/init" "$root/"
  cp -r "$parts/guest" "$root/"
  # The numbers keep the order of the modules' dependencies.
  modprobe --dirname "$kernel" --set-version "$release" --show-depends --all virtio_pci virtiofs overlay virtio_blk crc32c_generic ext4 |
    awk '$1 == "insmod" && !seen[$2]++ {print 100 + NR, $2}' |
    while read -r number module; do cp "$module" "$root/modules/$number.ko"; done
  printf '%s=%q\n' modules "$kernel/lib/modules/$release" shared "$shared" >"$root/settings"
  (cd "$root" && find . | cpio --create --format=newc --quiet) >"$state/initramfs.cpio"
}

# export_directory TAG DIRECTORY CACHE_MODE
export_directory() {
  start_process "$1" $virtiofsd --socket-path="$state/$1.socket" -o source="$2" -o cache="$3" -o sandbox=chroot --rlimit-nofile=0
  await 30 test -S "$state/$1.socket" || die "virtiofsd did not start: $(cat "$state/$1.log")"
}

boot_machine() {
  has_ended qemu || die "the lab is already up (.ci/lab down stops it)"
  require_packages
  stop_lab
  mkdir -p "$shared/status"
  chmod 1777 "$shared"
  fetch_kernel
  local release
  release=$(ls "$kernel/lib/modules")
  make_initramfs "$release"
  truncate --size 4G "$state/disk" "$state/layer"
  mkfs.ext4 -q "$state/disk"
  mkfs.ext4 -q "$state/layer"
  touch "$state/network"
  unshare --net="$state/network" sh -c "ip link set lo up && ip address add $host_address/32 dev lo"
  export_directory host / always
  export_directory shared "$shared" auto
  # One thread emulates both processors: Java changes its own code while it runs, which parallel ones do not see in time.
  start_process qemu qemu-system-x86_64 -nodefaults -display none -serial stdio -accel tcg,thread=single -cpu max -smp 2 -m 5g \
    -object memory-backend-memfd,id=cpu-memory,size=4g,share=on -numa node,memdev=cpu-memory,cpus=0-1 \
    -object memory-backend-memfd,id=gpu-memory,size=1g,share=on -numa node,memdev=gpu-memory \
    -chardev socket,id=host,path="$state/host.socket" -device vhost-user-fs-pci,chardev=host,tag=host \
    -chardev socket,id=shared,path="$state/shared.socket" -device vhost-user-fs-pci,chardev=shared,tag=shared \
    -drive file="$state/disk",format=raw,if=virtio,cache=unsafe -drive file="$state/layer",format=raw,if=virtio,cache=unsafe \
    -netdev user,id=management,hostfwd=tcp:127.0.0.1:$command_port-:$command_port -device virtio-net-pci,netdev=management,romfile= \
    -kernel "$kernel/boot/vmlinuz-$release" -initrd "$state/initramfs.cpio" \
    -append "console=ttyS0 quiet mitigations=off systemd.unit=lab.target systemd.default_timeout_start_sec=600"
  await 600 has_booted || die "the node did not boot: $(tail -n 20 "$state/qemu.log")"
  say "the node runs Linux $release; shared directory: $shared"
}

has_booted() {
  is_running qemu || die "QEMU ended: $(tail -n 20 "$state/qemu.log")"
  [[ -e $shared/status/booted ]]
}

require_machine() { is_running qemu || die "the lab is not up (.ci/lab up starts it)"; }

# Runs a command on the node, in the caller's directory, and returns its exit code. Both of its outputs arrive on standard output.
on_node() {
  local status code
  status=$(mktemp "$shared/status/exit.XXXXXX")
  # shellcheck disable=SC2016
  nsenter --net="$state/network" bash -c 'exec 3<>"/dev/tcp/127.0.0.1/$1" && printf "%s\n" "$2" "$3" >&3 && cat <&3' - \
    $command_port "$status" "cd ${PWD@Q} 2>/dev/null; ${*@Q}"
  code=$(<"$status")
  rm "$status"
  return "${code:-255}"
}

stop_lab() {
  local name
  for name in qemu second-node nfs server host shared; do stop_process $name; done
  ! mountpoint -q "$state/network" || umount "$state/network"
  rm -rf "$state"
}
