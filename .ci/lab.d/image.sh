# shellcheck shell=bash disable=SC2154
# A small image for tasks, made of the host's BusyBox and RDMA programs.

image=$shared/image:rdma

make_image() {
  [[ ! -e $shared/image ]] || return 0
  local root=$state/image-root applet programs
  programs=(/usr/bin/ibv_rc_pingpong /usr/lib/x86_64-linux-gnu/libibverbs/librxe-*.so)
  mkdir -p "$root"/{bin,tmp,www}
  cp /bin/busybox "$parts/jobs/pingpong.sh" "$root/bin/"
  for applet in $(busybox --list | grep -vx busybox); do ln -s busybox "$root/bin/$applet"; done
  { ldd "${programs[@]}" | grep -o '/[^ :]*' && echo /etc/libibverbs.d/rxe.driver; } | sort -u | xargs cp --dereference --parents -t "$root"
  echo "served by the container" >"$root/www/index.html"
  tar -C "$root" --mode=a+rX -cf "$root.tar" .
  umoci init --layout "$shared/image"
  umoci new --image "$image"
  umoci raw add-layer --image "$image" "$root.tar"
  umoci config --image "$image" --config.env PATH=/usr/bin:/bin
  chmod -R a+rX "$shared/image"
}
