import { linkedStatically, madeBy, type Right, version } from "./recognise.ts";

export interface Package {
  readonly name: string;
  /** A package without a program is recognised by the absolute path of one of its files. */
  readonly program: string;
  readonly use: string;
  /** For a name that several programs have. The package is unpacked if the machine has another. */
  readonly right?: Right;
  /** The release of Debian to take it from, if not this machine's. */
  readonly suite?: string;
}

export const packages: readonly Package[] = [
  {
    name: "iproute2",
    program: "ip",
    use: "network namespaces: the sandbox's LAN, integration and end-to-end tests",
    right: madeBy("iproute2", "-V"),
  },
  {
    name: "nftables",
    program: "nft",
    use: "what kube-proxy does on the sandbox's nodes, end-to-end tests",
    right: version(">=1.0.6", "--version"),
  },
  {
    name: "bird2",
    program: "bird",
    use: "the sandbox's router, BGP tests",
    right: version("2.x", "--version"),
  },
  { name: "frr", program: "vtysh", use: "BGP tests against FRR" },
  { name: "gobgpd", program: "gobgpd", use: "BGP tests against GoBGP" },
  { name: "exabgp", program: "exabgp", use: "BGP tests against ExaBGP" },
  { name: "openbgpd", program: "bgpctl", use: "BGP tests against OpenBGPD" },
  { name: "arping", program: "arping", use: "ARP tests", right: madeBy("Thomas Habets", "-V") },
  {
    name: "iputils-ping",
    program: "ping",
    use: "the test that an address answers ping",
    right: madeBy("iputils", "-V"),
  },
  { name: "arp-scan", program: "arp-scan", use: "ARP tests" },
  { name: "python3-scapy", program: "scapy3", use: "tests that send malformed frames" },
  { name: "ndisc6", program: "ndisc6", use: "NDP tests" },
  { name: "dnsmasq-base", program: "dnsmasq", use: "DHCP tests" },
  { name: "bind9-dnsutils", program: "dig", use: "the commands of docs/services.md" },
  { name: "jq", program: "jq", use: "the commands of docs/backup.md" },
  { name: "kea-dhcp4-server", program: "kea-dhcp4", use: "DHCP tests" },
  { name: "keepalived", program: "keepalived", use: "the failover benchmark, to be compared with" },
  { name: "iperf3", program: "iperf3", use: "the traffic benchmark" },
  { name: "tcpdump", program: "tcpdump", use: "tests that look at frames" },
  {
    name: "socat",
    program: "socat",
    use: "tunnels, the guest, kubectl from this machine to the real cluster",
  },
  { name: "openssl", program: "openssl", use: "tests of TLS and of certificates" },
  { name: "curl", program: "curl", use: "end-to-end tests" },
  { name: "prometheus", program: "prometheus", use: "tests of a real scrape, of alerts and of queries" },
  { name: "prometheus-alertmanager", program: "amtool", use: "the test of the alerts' routing" },
  { name: "chromium-headless-shell", program: "chromium-headless-shell", use: "the console's tests" },
  {
    name: "fonts-nanum",
    program: "/usr/share/fonts/truetype/nanum/NanumGothic.ttf",
    use: "the widths of Korean text in the console's layout test",
  },
  // Docker's containerd.io has both, and then Debian's are not installed.
  {
    name: "containerd",
    program: "containerd",
    use: "the nodes of the real cluster",
    right: version(">=1.6", "--version"),
  },
  {
    name: "runc",
    program: "runc",
    use: "the nodes of the real cluster",
    right: version(">=1.1", "--version"),
  },
  {
    name: "containernetworking-plugins",
    program: "/usr/lib/cni/bridge",
    use: "the real cluster's Pod network",
  },
  // With either backend. From 1.8 on the legacy one, which the guest needs, is a program of its own.
  { name: "iptables", program: "iptables", use: "kube-proxy", right: version(">=1.8", "--version") },
  { name: "conntrack", program: "conntrack", use: "kube-proxy, the connections of a drained node" },
  { name: "nginx", program: "nginx", use: "a proxy before the console, the real cluster's workload" },
  { name: "docker-registry", program: "docker-registry", use: "tests of a release" },
  { name: "skopeo", program: "skopeo", use: "./run release" },
  {
    name: "busybox-static",
    program: "busybox",
    use: "booting the guest kernel, a shell in a Pod",
    right: linkedStatically,
  },
  { name: "ipset", program: "ipset", use: "kube-proxy in IPVS mode" },
  { name: "ipvsadm", program: "ipvsadm", use: "tests of IPVS" },
  { name: "wireguard-tools", program: "wg", use: "the test of InternalIPs on WireGuard" },
  ...["gcc", "make", "flex", "bison", "bc"].map((name) => ({
    name,
    program: name,
    use: "the guest's modules",
  })),
  { name: "libc6-dev", program: "gencat", use: "the guest's modules" },
  { name: "xz-utils", program: "xz", use: "the guest's modules" },
  { name: "qemu-user", program: "qemu-x86_64", use: "the tests of the oldest CPUs that run the image" },
  {
    name: "kubectl",
    program: "kubectl",
    use: "end-to-end tests",
    // No kubeconfig, so that a kubectl that picks its version by the server's asks none.
    right: version(">=1.32", "version", "--client", "--kubeconfig=/nonexistent"),
    // It needs libc 2.34 only, which bookworm has.
    suite: "trixie",
  },
];
