#!/bin/bash
# node.sh STATE NAME KUBELET KUBE-PROXY
#
# A node from its boot on: containerd, kubelet and kube-proxy, and on a server the control plane, configured by the files in
# STATE/NAME. Start it in the node's network namespace. Only STATE/NAME/lib and the logs survive a power cut.
set -euo pipefail
state=$1 name=$2 kubelet=$3 proxy=$4
own=$state/$name logs=$state/logs/$name
is_cgroup2() { [ "$(stat -fc %T /sys/fs/cgroup)" = cgroup2fs ]; }
delegate() { sed 's/[^ ]\+/+&/g' "$1/cgroup.controllers" >"$1/cgroup.subtree_control"; }
# No cgroup survives a real power cut. The kubelet waits for the container of each one that it finds.
clear_cgroup() { find "$1" -mindepth 1 -depth -type d -delete || true; }

# Every kubelet wants /kubepods, so each gets a cgroup as the root of its cgroup namespace.
join_cgroups() {
  local cluster hierarchy controllers path cgroup
  cluster=$(basename "$state")
  if is_cgroup2; then
    # A cgroup with processes cannot delegate controllers, so this one is beside ours.
    cgroup=/sys/fs/cgroup/$cluster/$name
    mkdir -p "$cgroup"
    clear_cgroup "$cgroup"
    # Nor can one that has delegated them in an earlier boot take a process.
    sed 's/[^ ]\+/-&/g' "$cgroup/cgroup.subtree_control" >"$cgroup/cgroup.subtree_control"
    delegate /sys/fs/cgroup
    delegate "/sys/fs/cgroup/$cluster"
    echo $$ >"$cgroup/cgroup.procs"
    return
  fi
  while IFS=: read -r _ controllers path; do
    hierarchy=${controllers#name=}
    cgroup=/sys/fs/cgroup/${hierarchy:-unified}${path%/}
    [ -d "$cgroup" ] || continue
    for cgroup in "$cgroup/$cluster" "$cgroup/$cluster/$name"; do
      mkdir -p "$cgroup"
      [ "$hierarchy" != cpuset ] || cp "$cgroup"/../cpuset.{cpus,mems} "$cgroup"
      # By default all nodes together would get the CPU time of one busy process.
      [[ ,$hierarchy, != *,cpu,* ]] || echo 8192 >"$cgroup/cpu.shares"
    done
    clear_cgroup "$cgroup"
    echo $$ >"$cgroup/cgroup.procs"
  done <<<"$(cat /proc/self/cgroup)"
}

mount_sys() {
  local mounts type options target
  mounts=$(findmnt --raw --noheadings --submounts --output FSTYPE,FS-OPTIONS,TARGET /sys/fs/cgroup)
  umount --recursive --lazy /sys
  mount -t sysfs sysfs /sys
  while read -r type options target; do
    [ "$type" != tmpfs ] || options=mode=755
    mount --mkdir -t "$type" -o "$options" cgroup "$target"
  done <<<"$mounts"
  if is_cgroup2; then
    mkdir /sys/fs/cgroup/init
    echo $$ >/sys/fs/cgroup/init/cgroup.procs
    delegate /sys/fs/cgroup
  fi
}

# The kubelet sets these for the whole machine, unless it reads the values that it wants. Each boot has its own ID.
hide_sysctls() {
  local setting
  for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000 \
    "kernel/random/boot_id=$(cat /proc/sys/kernel/random/uuid)"; do
    echo "${setting#*=}" >"/run/${setting//\//.}"
    mount --bind "/run/${setting//\//.}" "/proc/sys/${setting%=*}"
  done
}

# Starts a program again whenever it ends, as systemd would.
service() {
  local log=$logs/$1.log pid_file=/run/$1.pid
  shift
  while true; do
    "$@" >>"$log" 2>&1 &
    echo $! >"$pid_file"
    wait $! || sleep 0.5
  done &
}

[ $$ = 1 ] || exec unshare --pid --mount --uts --ipc --fork --kill-child bash "$0" "$@"
# Only after the fork: the parent would stay in the node's cgroup, and keep it from delegating.
if [ "${5:-}" != joined ]; then
  join_cgroups
  exec unshare --cgroup bash "$0" "$@" joined
fi

read -r pid _ </proc/self/stat # the id outside of this node
hostname "$name"
mount -t proc proc /proc
mount -t tmpfs -o mode=755 run /run
mount_sys
hide_sysctls
mkdir -p "$own/lib" "$own/etc" "$own/etc.work" "$logs"
mount --bind "$own/lib" /var/lib
mount --bind "$logs" /var/log
mount -t overlay -o "lowerdir=/etc,upperdir=$own/etc,workdir=$own/etc.work" etc /etc
[ ! -e "$own/kubeconfig" ] || mount --bind "$own/kubeconfig" "$state/kubeconfig"
mount --make-rshared /
echo "$pid" >"$state/$name.pid"

bash -e "$own/boot.sh"
for script in "$own"/control_plane/*; do
  [ ! -e "$script" ] || service "$(basename "$script")" bash "$script"
done
service containerd containerd --config "$own/containerd.toml"
until [ -S /run/containerd/containerd.sock ]; do sleep 0.1; done
for image in "$state"/images/*.tar; do ctr -n k8s.io images import "$image"; done
service kubelet "$kubelet" --config "$own/kubelet.json" --kubeconfig "$state/kubeconfig" \
  --node-ip "$(cat "$own/addresses")" --node-labels "$(cat "$own/labels")" --v 2
while [ -e "$own/proxy-waits" ]; do sleep 0.1; done
service kube-proxy "$proxy" --config "$state/kube-proxy.json"
wait
