import type { ProblemRow } from "../row.ts";
import { reportedFault } from "./common.ts";

const networkFault = {
  ...reportedFault,
  kind: "network-fault",
  severity: "critical",
  isRepeated: true,
} as const;
const moves = {
  en: "The subnet's layer 2 addresses stay on the node only if no other node can take them",
  ko: "이 서브넷의 레이어 2 주소는 넘겨받을 다른 노드가 없을 때만 이 노드에 남습니다",
};
/** After a partial fault, the limits in core/cluster/remedy_limits.ts may keep the addresses on the node. */
const mayMove = {
  en: "The subnet's layer 2 addresses move to other nodes only if that is likely to help",
  ko: "이 서브넷의 레이어 2 주소는 도움이 될 것으로 보일 때만 다른 노드로 이동합니다",
};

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
      ko: "케이블, 네트워크 카드, 스위치 포트를 확인하세요",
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
    explains: ["delivery.partly", "delivery.nodes-apart"],
    effect: "some-requests",
    text: {
      en: `interface {interface} of {node} loses many packets in {subnet}. ${mayMove.en}`,
      ko: `{node} 노드의 {interface} 인터페이스가 {subnet} 서브넷에서 패킷을 많이 잃습니다. ${mayMove.ko}`,
    },
    remedy: {
      en: "Check the cable, and the error counters of the card and the switch port. If the Pod network uses this card, drain the node",
      ko: "케이블을 확인하고 카드와 스위치 포트의 오류 카운터를 확인하세요. 파드 네트워크가 이 카드를 쓴다면 노드를 드레인하세요",
    },
  },
  "network.overloaded": {
    ...networkFault,
    kind: "link-full",
    effect: "some-requests",
    explains: [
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
    ],
    text: {
      en: "the link of {node} is full: {interface} loses packets while it receives {received} and sends {sent}. {details}",
      ko: "{node} 노드의 링크가 포화되어 {interface} 인터페이스가 패킷을 잃습니다(수신 {received}, 송신 {sent}). {details}",
    },
    remedy: {
      en: "Limit the traffic, or use a faster link. To spread a Service's traffic over several nodes, use BGP with ECMP or several addresses (metallb.io/addresses). To keep it away from other Services, give it its own pool and L2Advertisement. metallb.io/serve-from: all-nodes spreads only the replies, because requests still enter through one node. If the rate is far below the link's speed, check the cable, because a faulty cable on a busy card looks the same",
      ko: "트래픽을 제한하거나 더 빠른 링크를 사용하세요. 서비스의 트래픽을 여러 노드로 분산하려면 BGP ECMP나 여러 주소(metallb.io/addresses)를 사용하세요. 다른 서비스와 분리하려면 전용 풀과 L2Advertisement를 주세요. metallb.io/serve-from: all-nodes 설정은 요청이 여전히 한 노드로 들어오므로 응답만 분산합니다. 트래픽이 많은 카드에서는 케이블 불량도 똑같이 보이므로, 전송률이 링크 속도보다 훨씬 낮다면 케이블을 확인하세요",
    },
  },
  "network.no-gateway": {
    ...networkFault,
    effect: "some-clients",
    text: {
      en: `interface {interface} of {node} does not reach the gateway of {subnet}. ${mayMove.en}`,
      ko: `{node} 노드의 {interface} 인터페이스가 {subnet} 서브넷의 게이트웨이에 도달하지 못합니다. ${mayMove.ko}`,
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
      ko: "서브넷의 게이트웨이와 스위치를 확인한 뒤 노드의 포트를 확인하세요. 한 노드만 문제라면 그 노드에 metallb.io/drain=true 애너테이션을 설정하세요",
    },
  },
} as const satisfies Record<string, ProblemRow>;
