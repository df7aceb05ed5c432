# arm64_node.sh NUMBER FILES PROGRAM
#
# Runs a node of arm64.ts: a Pod that answers on TCP port 7 with the node's name, and a speaker with the recommended settings and the
# capabilities of the manifests. Both nodes run this with BusyBox, whose shell prefers its own `ip` and `setpriv` to those in PATH.
set -e
at=$1 files=$2 program=$3
ip=$(PATH=/usr/libexec:$PATH which ip)

"$ip" netns add pod
"$ip" -batch - <<END
link add veth0 up type veth peer name eth0 netns pod
address add 10.244.1$at.1/24 dev veth0
address add fd00:10:244:1$at::1/64 dev veth0 nodad
END
nsenter --net=/run/netns/pod "$ip" -batch - <<END
link set eth0 up
address add 10.244.1$at.2/24 dev eth0
address add fd00:10:244:1$at::2/64 dev eth0 nodad
route add default via 10.244.1$at.1
route add default via fd00:10:244:1$at::1
END
nsenter --net=/run/netns/pod nc -ll -p 7 -e sh -c "while read -n 1; do printf node$at; done" &

# Debian has no kube-proxy for the guest, so fixed rules lead the Services' port to the node's own Pod.
nft -f - <<END
table inet services {
  chain prerouting {
    type nat hook prerouting priority dstnat
    tcp dport 7 dnat ip to 10.244.1$at.2
    tcp dport 7 dnat ip6 to fd00:10:244:1$at::2
  }
}
END

# The last line relaxes the timers, because the emulated speaker stalls for seconds.
exec "$(which setpriv)" --bounding-set=-all,+net_raw,+net_bind_service,+net_admin "$program" speaker \
  --kubeconfig "$files/speaker.kubeconfig" --namespace metallb-system --node-name "node$at" --pod-name "speaker-node$at" \
  --ml-bindaddr "192.168.1.1$at" --ml-secret-name memberlist --ml-secret-key-path /run/none \
  --excludel2-file "$files/excludel2.yaml" --net-admin --drain-on-cordon \
  --ring-interval 300ms --takeover-delay 30s --ml-wan-config
