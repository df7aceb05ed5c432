# The guest's half of the lab: a switch with VLANs, and three nodes that are network namespaces. Each has one Pod.
# lab.ts sets WORK, PROGRAM, BUN, POD and PROXY. VLAN 1 is 192.168.1.0/24, and VLAN 2 is 192.168.2.0/24.
numbers=(1 2 3)

on() { nsenter "--net=/run/netns/$1" "${@:2}"; }

# start NAME NAMESPACE COMMAND…: if it ends without stop, Cluster.checkDaemons finds its exit code.
start() {
  (
    set +e
    nsenter "--net=/run/netns/$2" setsid env --default-signal "${@:3}" &
    echo $! >"/run/$1.pid"
    wait $!
    code=$?
    ! grep -qsx $! "/run/$1.pid" || echo $code >"$WORK/$1.exit"
  ) </dev/null >>"$WORK/logs/$1.log" 2>&1 &
}

# stop SIGNAL NAME…
stop() {
  local name pid pids=()
  for name in "${@:2}"; do
    [ -e "/run/$name.pid" ] || continue
    pids+=("$(<"/run/$name.pid")")
    rm "/run/$name.pid"
  done
  for pid in "${pids[@]}"; do kill "-$1" "$pid" || true; done
  for pid in "${pids[@]}"; do while grep -qs '^State:.[^Z]' "/proc/$pid/status"; do sleep 0.2; done; done
}

build_site() {
  local at
  modprobe bonding max_bonds=0
  modprobe dummy numdummies=0
  # The modules that were built later do not name the ones that they need.
  modprobe -a nfnetlink x_tables ip_vs ip_vs_rr 8021q nf_nat nft_reject nf_{dup,reject}_ipv{4,6}
  modprobe nft_fib || true
  sysctl -qw net.ipv6.conf.{all,default}.disable_ipv6=1
  ip link add switch up type bridge vlan_filtering 1 vlan_default_pvid 0 mcast_snooping 0
  for at in 0 1; do
    ip link set eth$at master switch up
    bridge vlan add dev eth$at vid $((at + 1)) pvid untagged
  done
  bridge vlan add dev switch vid 1 pvid untagged self
  ip address add 192.168.1.2/24 dev switch
  for at in "${numbers[@]}"; do add_node "$at"; done
}

add_node() {
  ip netns add "node$1"
  ip netns add "pod$1"
  on "node$1" sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1 \
    net.ipv6.conf.{all,default}.accept_dad=0 net.ipv4.conf.{all,default}.send_redirects=0
  on "node$1" ip -batch - <<END
link set lo up
link add veth0 up type veth peer name eth0 netns pod$1
address add 10.244.1$1.1/24 dev veth0
address add fd00:10:244:1$1::1/64 dev veth0
END
  on "pod$1" ip -batch - <<END
link set lo up
link set eth0 up
address add 10.244.1$1.2/24 dev eth0
address add fd00:10:244:1$1::2/64 dev eth0 nodad
route add default via 10.244.1$1.1
route add default via fd00:10:244:1$1::1
END
  start "pod$1" "pod$1" bash -c "exec $BUN $POD < <(echo '{\"do\":\"serve\",\"name\":\"node$1\"}'; sleep infinity)"
}

# wire plain | wireguard | vrf | bond MODE: connects the nodes anew, while their programs run.
wire() {
  local at other
  for at in "${numbers[@]}"; do
    printf 'link delete %s\n' bond0 red wg0 eth0 eth1 | on "node$at" ip -force -batch - 2>/dev/null || true
    for other in 0 1; do
      ip link add "port$at$other" master switch up type veth peer name "eth$other" \
        address "02:00:00:0$other:01:0$(printf %x $((10 + at)))" netns "node$at"
    done
    "wire_$1" "$at" "${2:-}" | on "node$at" ip -batch -
  done
  [ "$1" != wireguard ] || start_wireguard
}

wire_plain() {
  bridge vlan add dev "port${1}0" vid 1 pvid untagged
  addresses "$1" 1 eth0
  routes "$1"
}

wire_wireguard() {
  bridge vlan add dev "port${1}0" vid 1 pvid untagged
  addresses "$1" 1 eth0
  printf 'route add default via %s\n' 192.168.1.1 fd00:1::1
}

wire_vrf() {
  wire_plain "$1"
  bridge vlan add dev "port${1}1" vid 2 pvid untagged
  printf '%s\n' "link add red up type vrf table 100" "link set eth1 master red"
  addresses "$1" 2 eth1
}

# Both VLANs are tagged, on a bond whose mode needs nothing of the switch.
wire_bond() {
  local vlan
  printf '%s\n' "link add bond0 type bond mode $2 miimon 100" "link set eth"{0,1}" master bond0" "link set bond0 up"
  for vlan in 1 2; do
    printf "vlan add dev %s vid $vlan\n" "port$1"{0,1} | bridge -batch -
    echo "link add link bond0 name bond0.$vlan type vlan id $vlan"
    addresses "$1" $vlan "bond0.$vlan"
  done
  routes "$1"
}

# addresses NUMBER VLAN INTERFACE
addresses() {
  printf '%s\n' "link set $3 up" "address add 192.168.$2.1$1/24 dev $3" "address add fd00:$2::1$1/64 dev $3"
}

routes() {
  local other
  printf 'route add default via %s\n' 192.168.1.1 fd00:1::1
  for other in "${numbers[@]}"; do
    [ "$other" = "$1" ] || printf 'route add %s\n' "10.244.1$other.0/24 via 192.168.1.1$other" \
      "fd00:10:244:1$other::/64 via fd00:1::1$other"
  done
}

# The InternalIPs 100.64.0.1N and the Pods' traffic are on wg0.
start_wireguard() {
  local at other
  modprobe -a udp_tunnel ip6_udp_tunnel lib{chacha,poly1305,chacha20poly1305,curve25519-generic,curve25519} wireguard
  for at in "${numbers[@]}"; do (umask 077 && wg genkey >"/run/wireguard$at"); done
  for at in "${numbers[@]}"; do
    on "node$at" ip -batch - <<END
link add wg0 up type wireguard
address add 100.64.0.1$at/24 dev wg0
address add fd00:64::1$at/64 dev wg0
route add 10.244.0.0/16 dev wg0
route add fd00:10:244::/48 dev wg0
END
    on "node$at" wg set wg0 listen-port 51820 private-key "/run/wireguard$at"
    for other in "${numbers[@]}"; do
      [ "$other" = "$at" ] || on "node$at" wg set wg0 peer "$(wg pubkey <"/run/wireguard$other")" \
        endpoint "192.168.1.1$other:51820" \
        allowed-ips "100.64.0.1$other/32,fd00:64::1$other/128,10.244.1$other.0/24,fd00:10:244:1$other::/64"
    done
  done
}

# proxies CONFIGURATION_FILE
proxies() {
  local at
  stop KILL proxy{1,2,3}
  for at in "${numbers[@]}"; do
    # A lock for each node. A sync fails if it waits too long for it, and the next one is an hour later.
    start "proxy$at" "node$at" env "XTABLES_LOCKFILE=/run/xtables$at.lock" "$PROXY" --config "$1" --hostname-override "node$at"
  done
}

# speakers ADDRESS_WITHOUT_LAST_DIGIT FLAG…: with the capabilities of the manifests.
speakers() {
  local at rights=+net_raw,+net_bind_service
  [[ " $* " != *" --net-admin "* ]] || rights+=,+net_admin
  stop TERM speaker{1,2,3}
  for at in "${numbers[@]}"; do
    start "speaker$at" "node$at" setpriv "--bounding-set=-all,$rights" "$PROGRAM" speaker \
      --kubeconfig "$WORK/speaker.kubeconfig" --namespace metallb-system --node-name "node$at" --pod-name "speaker-node$at" \
      --ml-bindaddr "$1$at" --ml-labels app=metallb,component=speaker --ml-secret-name memberlist \
      --ml-secret-key-path /run/none --excludel2-file "$WORK/excludel2.yaml" --ring-interval 300ms "${@:2}"
  done
}
