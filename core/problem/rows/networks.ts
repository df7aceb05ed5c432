import type { ProblemRow } from "../row.ts";
import { reportedFault, reportedFinding } from "./common.ts";

const networkFault = {
  ...reportedFault,
  kind: "network-fault",
  severity: "critical",
  isRepeated: true,
} as const;
const moves = {
  en: "The subnet's layer 2 addresses stay on the node only if no other node can take them",
  ko: "이 서브넷의 L2 주소는 넘겨받을 다른 노드가 없을 때만 이 노드에 남습니다",
};
const lossExplains = [
  "delivery.partly",
  "delivery.nodes-apart",
  "delivery.unanswered",
  "delivery.no-arp",
  "delivery.deaf",
  "delivery.cannot-move",
  "delivery.service-failed",
  "delivery.failed",
  "delivery.failed-by-others",
  "connections.path-blocked",
];

export const networkRows = {
  "network.no-carrier": {
    ...networkFault,
    effect: "unreachable",
    text: {
      en: `interface {interface} of {node} in {subnet} has no carrier. ${moves.en}`,
      ko: `{subnet} 서브넷에 있는 {node} 노드의 {interface} 인터페이스에 캐리어가 없습니다. ${moves.ko}`,
    },
    remedy: {
      en: "Check the cable, the network card and the switch port",
      ko: "케이블, NIC, 스위치 포트를 확인하세요",
    },
  },
  "network.no-link-local": {
    ...reportedFinding,
    kind: "network-fault",
    effect: "none",
    text: {
      en: "node {node} has no working IPv6 link-local address, so it cannot answer NDP for pool {pool}. Other nodes announce the IPv6 addresses if they can",
      ko: "{node} 노드에 동작하는 IPv6 링크 로컬 주소가 없어 {pool} 풀의 NDP에 응답할 수 없습니다. 가능하면 다른 노드가 IPv6 주소를 광고합니다",
    },
    remedy: {
      en: "Run ip -6 address on the node. If it shows dadfailed, another host has the same link-local address, as a cloned machine does. If it shows no address, check the sysctls disable_ipv6 and addr_gen_mode",
      ko: "노드에서 ip -6 address를 실행하세요. dadfailed가 보이면 복제한 머신처럼 다른 호스트에 같은 링크 로컬 주소가 있습니다. 주소가 없으면 sysctl disable_ipv6와 addr_gen_mode를 확인하세요",
    },
  },
  "network.filtering-bridge": {
    ...reportedFinding,
    kind: "network-fault",
    effect: "some-requests",
    text: {
      en: "the Linux bridge {interface} of node {node} probably drops the requests for Pods on other nodes. br_netfilter is on, and the routes to those Pods use the same bridge",
      ko: "{node} 노드의 리눅스 브리지({interface})가 다른 노드의 파드로 가는 요청을 버리는 것으로 보입니다. br_netfilter가 켜져 있고, 그 파드로 가는 경로가 같은 브리지를 사용합니다",
    },
    remedy: {
      en: "Set externalTrafficPolicy: Local on the Services, or turn br_netfilter off for this bridge (docs/troubleshooting.md#a-node-has-its-address-on-a-linux-bridge)",
      ko: "서비스에 externalTrafficPolicy: Local을 지정하거나 이 브리지에서 br_netfilter를 끄세요(docs/ko/troubleshooting.md#노드의-주소가-리눅스-브리지에-있는-경우)",
    },
  },
  "network.unreachable": {
    ...networkFault,
    effect: "unreachable",
    text: {
      en: `interface {interface} of {node} reaches no neighbour in {subnet}. ${moves.en}`,
      ko: `{node} 노드의 {interface} 인터페이스가 {subnet} 서브넷의 어떤 이웃에도 도달하지 못합니다. ${moves.ko}`,
    },
    remedy: {
      en: "Check that the switch port carries the subnet's VLAN, and that the link works in both directions",
      ko: "스위치 포트가 이 서브넷의 VLAN을 전달하는지, 링크가 양방향으로 동작하는지 확인하세요",
    },
  },
  "network.packet-loss": {
    ...networkFault,
    explains: lossExplains,
    effect: "some-requests",
    text: {
      en: "interface {interface} of {node} loses many packets in {subnet}. {details}",
      ko: "{node} 노드의 {interface} 인터페이스가 {subnet} 서브넷에서 패킷을 많이 잃습니다. {details}",
    },
    remedy: {
      en: "The cause is a faulty cable or a full link. On the node, `ip -s link show {interface}` shows the errors of a cable, and `tc -s qdisc show dev {interface}` shows the drops of a full queue. Check the same counters on the switch port. If the cable is faulty, drain the node, or move a Service's address with the annotation metallb.io/preferred-node. If the link is full, limit or spread the traffic (docs/overload.md#remedies)",
      ko: "원인은 케이블 불량이나 링크 포화입니다. 노드에서 `ip -s link show {interface}` 명령으로 케이블의 오류를, `tc -s qdisc show dev {interface}` 명령으로 가득 찬 큐의 폐기 수를 볼 수 있습니다. 스위치 포트에서도 같은 카운터를 확인하세요. 케이블이 불량이면 노드를 드레인하거나 metallb.io/preferred-node 어노테이션으로 서비스의 주소를 옮기세요. 링크가 포화되었다면 트래픽을 제한하거나 분산하세요(docs/ko/overload.md#해결-방법)",
    },
  },
  "network.overloaded": {
    ...networkFault,
    kind: "link-full",
    effect: "some-requests",
    explains: lossExplains,
    text: {
      en: "the link of {node} is full: {interface} loses packets while it receives {received} and sends {sent}. {details}",
      ko: "{node} 노드의 링크가 포화되어 {interface} 인터페이스가 패킷을 잃습니다(수신 {received}, 송신 {sent}). {details}",
    },
    remedy: {
      en: "Limit the traffic, or use a faster link. To spread a Service's traffic over several nodes, use BGP with ECMP or several addresses (metallb.io/addresses). To keep it away from other Services, give it its own pool and L2Advertisement. metallb.io/serve-from: all-nodes spreads only the replies, because requests still enter through one node",
      ko: "트래픽을 제한하거나 더 빠른 링크를 사용하세요. 서비스의 트래픽을 여러 노드로 분산하려면 BGP ECMP나 여러 주소(metallb.io/addresses)를 사용하세요. 다른 서비스와 분리하려면 전용 풀과 L2Advertisement를 주세요. metallb.io/serve-from: all-nodes 설정은 요청이 여전히 한 노드로 들어오므로 응답만 분산합니다",
    },
  },
  "network.no-gateway": {
    ...networkFault,
    effect: "some-clients",
    text: {
      en: `interface {interface} of {node} does not reach the gateway of {subnet}. Any layer 2 addresses of that subnet move to other nodes, unless that would break connections that work`,
      ko: `{node} 노드의 {interface} 인터페이스가 {subnet} 서브넷의 게이트웨이에 도달하지 못합니다. 동작 중인 연결이 끊기는 경우가 아니면 이 서브넷에 L2 주소가 있을 때 다른 노드로 이동합니다`,
    },
    remedy: {
      en: "Check the switches between the node and the gateway, their port isolation, and the node's default route",
      ko: "노드와 게이트웨이 사이의 스위치와 포트 격리 설정, 노드의 기본 경로를 확인하세요",
    },
  },
  "network.shared-fault": {
    ...networkFault,
    severity: "warning",
    effect: "some-clients",
    text: {
      en: "ARP or NDP requests of {nodes} in {subnet} go unanswered. No node is known to do better, so no address moves",
      ko: "{subnet} 서브넷에서 {nodes} 노드의 ARP 또는 NDP 요청이 응답을 받지 못합니다. 더 잘 동작한다고 알려진 노드가 없어 주소는 이동하지 않습니다",
    },
    remedy: {
      en: "Check the subnet's gateway and switch, and then the nodes' ports. If only one node is faulty, annotate it with metallb.io/drain=true",
      ko: "서브넷의 게이트웨이와 스위치를 확인한 뒤 노드의 포트를 확인하세요. 한 노드만 문제라면 그 노드에 metallb.io/drain=true 어노테이션을 설정하세요",
    },
  },
} as const satisfies Record<string, ProblemRow>;
