#!/bin/bash
# boot.sh ROOT WORK SCRIPT [TAP…]
#
# Boots the kernel in ROOT, runs SCRIPT in it as root, and ends with its status. The guest sees this machine's files
# under an overlay in its memory, and may write only to WORK. Its only network is the tap devices, as eth0, eth1 ….
set -euo pipefail
root=$1 work=$2 script=$3
shift 3

cat >"$work/init" <<END
#!$(command -v busybox) sh
$(command -v busybox) mount -t proc proc /proc
insmod $root/lib/modules/*/kernel/fs/overlayfs/overlay.ko
mount -t tmpfs memory /run
mkdir /run/upper /run/work /run/new
mount -t overlay -o lowerdir=/,upperdir=/run/upper,workdir=/run/work root /run/new
cd /run/new
for mount in "proc proc" "sysfs sys" "cgroup2 sys/fs/cgroup" "devtmpfs dev" "tmpfs run"; do
  mount -t \${mount% *} none \${mount#* }
done
mkdir -p dev/shm run/old usr/lib/modules
ln -s /proc/self/fd dev/fd
ln -s fd/0 dev/stdin
mount --bind $root/lib/modules usr/lib/modules
ln -sf $(command -v busybox) usr/sbin/modprobe
mount -t hostfs -o $work work .$work
pivot_root . run/old
# This kernel may lack nftables, whichever iptables the machine prefers.
mkdir /legacy
for name in $(echo ip{,6}tables{,-save,-restore}); do ln -s $(command -v xtables-legacy-multi) /legacy/\$name; done
export PATH="/legacy:$PATH" HOME=/root
modprobe ipv6
ip link set lo up
# WireGuard works in kernel threads. Beside busy programs of their own priority, its packets wait for many seconds.
$(command -v nice) -n 19 /usr/bin/env --default-signal bash $script </dev/null >/dev/tty1 2>&1
echo \$? >$work/status
poweroff -f
END
chmod +x "$work/init"
rm -f "$work/status"

devices=()
for tap; do devices+=("eth${#devices[@]}=tuntap,$tap"); done
# Each system call is a switch between two processes, which is fastest on one processor. With less than most of it, the
# speakers miss their heartbeats.
read -ra own </proc/self/stat
core=${own[38]}
# The kernel starts a session of its own, and Linux may share the processor by session.
(sleep 2 && echo -10 >"/proc/$(cat "$work/guest/pid")/autogroup") 2>/dev/null &
TMPDIR=/dev/shm taskset -c "$core" nice -n -10 timeout 3600 "$root/usr/bin/linux.uml" mem=3G uml_dir="$work" umid=guest quiet \
  root=/dev/root rootfstype=hostfs ro init="$work/init" con=null con1=null,fd:3 "${devices[@]}" \
  </dev/null 3> >(tr -d '\r') >"$work/kernel.log" 2>&1 || true
[ -e "$work/status" ] || tail "$work/kernel.log" >&2
exit "$(cat "$work/status" 2>/dev/null || echo 125)"
