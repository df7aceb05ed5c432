#!/guest/busybox sh
# The first process of the arm64 guest, which is node1. The root directory is the image's, with the kernel's modules and /guest.
# The kernel passes on the image's environment variables from its command line.
set -e
/guest/busybox mkdir -p /proc /sys /run
/guest/busybox mount -t proc proc /proc
trap 'poweroff -f' EXIT
mount -t sysfs sys /sys
mount -t devtmpfs dev /dev
echo /guest/modprobe >/proc/sys/kernel/modprobe
modprobe -a virtio_mmio virtio_net
sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1 net.ipv6.conf.eth0.accept_dad=0 net.ipv6.conf.default.accept_dad=0
/usr/libexec/ip -batch - <<END
link set lo up
link set eth0 up
address add 192.168.1.11/24 dev eth0
address add fd00:1::11/64 dev eth0
route add default via 192.168.1.1
route add default via fd00:1::1
END
# The test's shell. Only the lab's own namespaces reach it.
nc -ll -p 2222 -e sh &
PATH=$PATH:/guest sh /guest/arm64_node.sh 1 /guest /usr/bin/metallb
