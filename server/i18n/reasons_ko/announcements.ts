import type { ReasonCode } from "#core/reason/mod.ts";

export const announcementsKo = {
  "announce.no-advertisement": '"{pool}" 풀을 선택한 {protocol} 광고 설정이 없습니다',
  "announce.selected": '이 {protocol} 광고 설정이 "{pool}" 풀과 이 서비스를 선택합니다',
  "announce.other-pool": '이 {protocol} 광고 설정은 "{pool}" 풀을 선택하지 않습니다',
  "announce.service-not-selected":
    "이 {protocol} 광고 설정은 레이블로 서비스를 선택하는데, 이 서비스에는 그 레이블이 없습니다",
  "announce.no-local-endpoints":
    "externalTrafficPolicy가 Local인데 {node} 노드에 준비된 엔드포인트가 없습니다",
  "announce.node-not-selected": "{node} 노드를 선택하는 광고 설정이 없습니다(nodeSelectors)",
  "announce.address-of-node": "{address} 주소는 {owner} 노드 자신의 주소이므로 다른 노드는 광고하지 않습니다",
  "announce.node-excluded":
    "{node} 노드에 node.kubernetes.io/exclude-from-external-load-balancers 레이블이 있습니다",
  "announce.node-network-unavailable": "{node} 노드가 NetworkUnavailable 상태입니다",
  "announce.speaker-absent": "{node} 노드에 정상인 스피커가 없습니다",
  "announce.won":
    "주소마다 노드의 순서가 정해져 있고, 이 주소를 광고할 수 있는 노드 {count}개 중 {node} 노드가 첫 번째입니다",
  "announce.lost": "이 주소에 정해진 노드 순서에서 {winner} 노드가 {node} 노드보다 앞섭니다",
  "announce.won-preference":
    "{node} 노드의 가중치가 후보 {count}개 중 가장 높습니다({weight}, preferredNodeSelectors)",
  "announce.won-incumbent":
    "이미 이 주소를 광고하던 {node} 노드가 후보 {count}개 중 우선합니다(metallb.io/failback)",
  "announce.won-older-endpoint":
    "{node} 노드가 후보 {count}개 중 첫 번째입니다. 다른 노드의 엔드포인트는 생긴 지 metallb.io/endpoint-delay만큼 지나지 않았습니다",
  "announce.won-spread":
    "노드 {count}개에 주소를 분산하며, 이 주소는 {node} 노드가 맡습니다(metallb.io/spread: bounded)",
  "announce.last-resort":
    "후보 {count}개에 모두 문제가 있습니다. 주소가 끊기지 않도록 그중 첫 번째인 {node} 노드가 광고합니다",
  "announce.lost-preference":
    "가중치가 {node} 노드는 {ours}, {winner} 노드는 {theirs}입니다(preferredNodeSelectors)",
  "announce.not-answering": "{node} 노드의 스피커가 자체 점검에 실패했습니다. 다른 노드가 우선합니다",
  "announce.no-usable-interface":
    "{node} 노드에 링크가 연결되어 동작 중인 인터페이스가 없습니다. 다른 노드가 우선합니다",
  "announce.no-link-local":
    "{node} 노드에 IPv6 링크 로컬 주소가 없어 NDP에 응답할 수 없습니다. 다른 노드가 우선합니다",
  "announce.no-matching-interface":
    "{node} 노드에서 광고 설정이 지정한 인터페이스({interfaces}) 중 동작 중인 것이 없습니다. 다른 노드가 우선합니다",
  "announce.no-connected-route":
    "{node} 노드의 광고 인터페이스에 {address} 주소로 직접 연결된 경로가 없습니다. 다른 노드가 우선합니다(metallb.io/require-connected-route)",
  "announce.endpoint-terminating":
    "{node} 노드에 있는 이 서비스의 파드는 종료 중입니다. 준비된 파드가 있는 노드가 우선합니다",
  "announce.serving-unproven":
    "{node} 노드의 kube-proxy가 새 엔드포인트로 트래픽을 보내기 시작하면 이 노드가 이어받습니다",
  "announce.not-delivering": "{node} 노드가 전달 점검에 실패했습니다. 점검을 통과한 노드가 우선합니다",
  "announce.service-not-delivered":
    "{node} 노드를 거치면 이 서비스가 전달 점검에 응답하지 않습니다. 다른 노드가 우선합니다",
  "pods.avoided":
    "{nodes} 노드가 전혀 응답하지 않는데 그 파드는 아직 Ready 상태로 남아 있습니다. 새 연결은 이 파드를 피해 다른 파드로 갑니다",
  "ingress.unknown-backends":
    "{nodes} 노드가 전혀 응답하지 않으며, 그곳에 있는 인그레스 뒤의 파드가 아직 Ready 상태일 수 있습니다. 서비스가 이렇게 많은 클러스터에서는 그 엔드포인트를 감시하지 않습니다",
  "delivery.unchecked":
    '노드에서 {address}의 {port} 포트로 보낸 SYN이 {nodes} 노드를 거쳐 응답을 받지 못합니다. 정책이 클라이언트만 허용하는 것일 수 있습니다. metallb.io/delivery-check: "false" 어노테이션을 붙이면 시도를 멈춥니다',
  "proof.dead-pods":
    "{nodes} 노드를 거쳐 {address}의 {port} 포트로 보낸 SYN이 연결되지 않는 노드의 파드로 가므로 응답이 없습니다",
  "proof.answers":
    "{by} 노드가 {node} 노드를 거쳐 {address}의 {port} 포트로 SYN을 보냈고 SYN-ACK을 받았습니다",
  "proof.router-forwards":
    "{node} 노드가 {address} 주소로 가는 SYN을 {peer} 피어의 라우터에 보냈고 라우터가 전달했습니다",
  "proof.router-drops":
    "{node} 노드가 {address} 주소로 가는 SYN을 {peer} 피어의 라우터에 보냈지만 라우터가 전달하지 않았습니다",
  "proof.router-unknown":
    "{node} 노드가 {peer} 피어의 라우터를 거쳐 보낸 SYN으로는 알 수 없습니다. 방화벽이 노드는 막고 클라이언트는 허용할 수 있습니다",
  "proof.no-router":
    "{node} 노드는 라우터를 점검할 수 없습니다. IPv4 세션이어야 하고 라우터의 링크에 다른 노드가 있어야 합니다",
  "proof.off-link":
    "{address} 주소는 노드의 서브넷 밖에 있어 클라이언트의 경로를 노드에서 점검할 수 없습니다",
  "proof.node-port":
    "{node} 노드의 노드 포트는 응답합니다. 다른 노드가 다른 서브넷에 있거나 응답이 다른 길로 와서 주소는 점검할 수 없습니다",
  "proof.no-sender": "{node} 노드로 SYN을 보낼 수 있는 다른 스피커가 없습니다",
  "proof.own":
    "{node} 노드가 유일한 노드입니다. 직접 보낸 SYN에 응답이 있으므로 프록시와 파드는 동작합니다. 클라이언트가 노드에 도달하는지는 알 수 없습니다",
  "proof.no-tcp": "서비스에 TCP 포트가 없습니다",
  "proof.no-endpoint": "{node} 노드에 SYN을 받을 준비된 엔드포인트가 없습니다",
  "proof.source-ranges": "loadBalancerSourceRanges가 노드를 막을 수 있습니다",
  "proof.affinity": "sessionAffinity 때문에 한 노드의 SYN이 모두 파드 하나로 갑니다",
  "proof.off": '서비스에 metallb.io/delivery-check: "false" 어노테이션이 있습니다',
  "proof.not-pods":
    '파드가 아닌 엔드포인트는 새 연결을 제한할 수 있습니다. metallb.io/delivery-check: "true" 어노테이션을 붙이면 점검합니다',
  "proof.rejected":
    "{nodes} 노드를 거쳐 {address}의 {port} 포트로 보낸 SYN이 리셋으로 거부됩니다. 정책이 노드만 거부하거나 클라이언트가 다른 포트를 쓸 수 있습니다. 그렇지 않다면 targetPort와 protocol(기본값 TCP)을 확인하세요",
  "proof.partly": "{nodes} 노드를 거쳐 {address}의 {port} 포트로 보낸 SYN 중 일부에만 응답이 옵니다",
  "proof.losing": "마지막 SYN에는 응답이 왔지만 다른 요청은 실패할 수 있습니다",
  "proof.resolved": "다른 노드가 ARP 또는 NDP로 {address} 주소를 질의했고 {node} 노드가 응답했습니다",
  "pods.marked":
    "{node} 노드가 다른 노드에 응답하지 않아 {controller} 컨트롤러가 이 파드를 NotReady로 설정했습니다. 노드가 돌아오면 준비 상태가 복원됩니다",
  "proof.waiting": "첫 점검의 결과가 아직 없습니다",
  "proof.safe-mode": "안전 모드이므로 {node} 노드의 전달 점검이 꺼져 있습니다",
  "proof.unreported": "{node} 노드의 결과가 없습니다. 스피커의 전달 점검이 꺼져 있을 수 있습니다",
  "proof.unpublished": "{node} 노드의 결과를 게시한 컨트롤러가 실행 중이지 않습니다",
  "proof.elsewhere": "이 주소를 광고하는 스피커가 없습니다",
  "delivery.failed-by-others":
    "다른 스피커의 보고에 따르면 {node} 노드가 트래픽을 전달하지 못합니다. 시도한 내용은 nodeNotDelivering 이벤트에 있습니다",
  "announce.not-connected":
    "{node} 노드에는 {subnet} 서브넷에 연결된 NIC가 없습니다. 그 서브넷에서 동작하는 노드가 우선합니다",
  "announce.overloaded":
    "{node} 노드가 {subnet} 서브넷에서 패킷을 잃고 있고 이 주소의 트래픽은 적습니다. 다른 노드가 우선합니다",
  "announce.no-further-address":
    "{node} 노드는 {subnet} 서브넷 링크가 포화 상태이므로 다른 노드의 주소를 넘겨받지 않습니다",
  "announce.fault-followed":
    "장애 때문에 주소가 {node} 노드를 떠났지만 같은 장애가 {other} 노드에 나타났습니다. 장애가 계속되는 동안 주소는 다시 이동하지 않습니다",
  "announce.draining": "{node} 노드는 드레인 중입니다. 다른 노드가 우선합니다(metallb.io/drain 또는 cordon)",
  "announce.damped":
    "{node} 노드에 짧은 시간 동안 장애가 {flaps}번 났습니다. {until}까지 다른 노드가 우선합니다",
  "announce.held-back":
    "{node} 노드가 충분히 안정될 때까지({until}) {winner} 노드가 우선합니다(metallb.io/failback)",
  "announce.endpoint-young":
    "{node} 노드의 엔드포인트는 방금 생겼습니다. {until}까지 {winner} 노드가 우선합니다(metallb.io/endpoint-delay)",
  "announce.incumbent-stays":
    "{winner} 노드가 가능한 한 주소를 계속 광고합니다. {node} 노드로 되돌리지 않습니다(metallb.io/failback: never)",
  "announce.spread-elsewhere":
    "노드에 주소를 분산하며, 이 주소는 {node} 노드가 아니라 {winner} 노드가 맡습니다(metallb.io/spread: bounded)",
  "announce.extras-off":
    "MetalLB의 기준만 적용됩니다. 상태를 알리지 않는 스피커가 {count}개 있어(예: {node} 노드) 드레인, 플랩 감쇠, 페일백, 분산, 인터페이스는 적용되지 않습니다",
  "announce.shared-with-service-selectors":
    "서비스에 allow-shared-ip 어노테이션이 있고 {advertisement} L2Advertisement에 serviceSelectors가 있습니다. MetalLB와 마찬가지로 이 둘은 함께 쓸 수 없습니다",
  "announce.local-pref-conflict":
    "BGPAdvertisement {first}, {second}의 localPref({ours}, {theirs})가 서로 다른데 같은 피어에 이 서비스를 광고합니다. 같은 값으로 맞추세요",
  "announce.no-candidate": "이 주소를 광고할 수 있는 노드가 없습니다",
  "announce.speaker-other-class":
    "{node} 노드의 스피커는 {class} 클래스를, 컨트롤러는 {served} 클래스를 처리합니다. 양쪽의 --lb-class를 같게 하세요",
  "announce.speaker-unread":
    "{node} 노드가 광고하고 있을 수 있지만 컨트롤러가 그 스피커의 상태를 읽지 못합니다",
  "announce.not-yet": "{node} 노드가 광고해야 하지만, 스피커가 아직 광고한다고 보고하지 않았습니다",
  "announce.speaker-behind":
    "{node} 노드가 광고해야 하지만, 스피커가 API 서버에 연결하지 못해 이 주소를 모를 수 있습니다",
  "announce.about-to": "{node} 노드가 곧 이 주소를 광고합니다",
  "announce.over-layer2": "{node} 노드가 이 주소에 응답합니다",
  "announce.other-node": "지금은 {node} 노드가 먼저지만 아직 {announcer} 노드가 응답합니다",
  "announce.over-bgp": "{node} 노드가 이 주소를 BGP로 광고합니다",
  "node.down":
    "다른 스피커도 {node} 노드와 통신하지 못합니다. 노드가 꺼졌거나, 네트워크가 끊겼거나, 아직 부팅 중입니다",
  "bgp.restart-interrupts":
    "BGPPeer {peer}에 그레이스풀 리스타트가 없어, 스피커를 업데이트할 때마다 {service} 서비스가 잠시 중단됩니다. 이 서비스의 경로는 한 노드에만 있습니다. 경로가 여러 개인 서비스의 연결은 다른 노드가 전달합니다",
  "speaker.ready-but-silent": "파드는 Ready이므로 노드의 방화벽이나 잘못된 MTU가 원인일 수 있습니다",
  "move.first": "처음으로 광고했습니다",
  "move.speaker-started": "{to} 노드의 스피커가 시작되었습니다",
  "move.node-lost": "{from} 노드에 장애가 났습니다",
  "move.left": "{from} 노드의 스피커가 중지되었습니다",
  "move.preferred": "이제 {to} 노드가 우선합니다",
  "move.route-withdrawn": "{from} 노드가 경로를 철회했으며, 다른 노드는 주소를 계속 광고합니다",
  "move.route-sent": "라우터에 경로를 보냈습니다",
  "move.withdrawn": "더 이상 이 주소를 광고하지 않습니다",
  "move.unreported": "이유를 보고한 스피커가 없습니다",
  "move.speaker-lost": "{from} 노드의 스피커가 응답하지 않습니다",
  "history.unobserved": "클러스터 전체를 관찰한 컨트롤러가 없어서 항목이 빠졌을 수 있습니다",
  "release.deleted": "서비스가 삭제되었습니다",
  "release.not-served": "서비스가 더 이상 이 로드 밸런서에 주소를 요청하지 않습니다",
  "release.replaced": "서비스가 다른 주소를 받았습니다",
  "announce.won-own-address":
    "{node} 노드가 {address} 주소를 광고합니다. 이 서비스의 주소는 가능한 한 서로 다른 노드에 배치됩니다(metallb.io/addresses)",
  "announce.address-elsewhere":
    "{node} 노드도 {address} 주소를 광고할 수 있지만 {winner} 노드에 배치되었습니다(metallb.io/addresses)",
  "announce.selected-interfaces":
    '이 L2 광고 설정은 "{pool}" 풀과 이 서비스를 선택하며 {interfaces} 인터페이스를 사용합니다',
  "announce.egress-elsewhere":
    "이 주소를 출발지로 쓰는 파드가 모두 {winner} 노드에 있어 그 노드가 {node} 노드보다 우선합니다",
  "announce.won-preferred": "서비스가 metallb.io/preferred-node에서 {node} 노드를 선호합니다",
  "announce.preferred-elsewhere": "서비스가 {node} 노드보다 {winner} 노드를 선호합니다",
  "announce.preferred-unknown": "클러스터에 {node} 노드가 없습니다",
  "announce.preferred-several": "metallb.io/addresses가 있는 서비스의 주소는 여러 노드에 나뉩니다",
  "announce.preferred-shared":
    "주소를 공유하는 서비스가 서로 다른 노드를 지정하면 안 되고, 각 네임스페이스가 이 노드를 지정해야 합니다",
  "announce.preferred-older": "이 어노테이션을 모르는 MetalLB 스피커가 함께 실행 중입니다",
  "announce.won-egress": "이 주소를 출발지로 쓰는 파드가 모두 {node} 노드에 있습니다",
} satisfies Partial<Record<ReasonCode, string>>;
