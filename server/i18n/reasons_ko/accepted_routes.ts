import type { ReasonCode } from "#core/reason/mod.ts";

export const acceptedRoutesKo = {
  "rule.route-filter":
    '{text} 값은 "ge"와 "le"를 붙일 수 있는 프리픽스가 아닙니다. "10.0.0.0/8 le 24, 0.0.0.0/0"처럼 쓰세요',
  "rule.route-filter-host-bits":
    "{text} 값은 길이 뒤의 비트가 0이 아닙니다. {prefix} 프리픽스를 쓰려고 했나요?",
  "rule.route-filter-lengths":
    "{text} 값에 맞는 경로가 없습니다. {length} <= ge <= le <= {full} 범위여야 합니다",
  "rule.route-filter-count": "항목이 {count}개입니다. {most}개까지 쓸 수 있습니다",
  "rule.accept-routes-vrf": "경로는 기본 VRF에만 설치합니다. 어노테이션이나 spec.vrf를 지우세요",
  "accept.filter":
    "노드는 BGPPeer {peer}의 경로 중 {prefix} 조건에 맞는 것을 설치하고, 클라이언트로 가는 응답은 그 경로를 따릅니다(metallb.io/accept-routes)",
  "accept.no-match": "metallb.io/accept-routes 조건에 맞지 않습니다",
  "accept.loop": "AS 경로에 노드 자신의 AS가 있습니다",
  "accept.over-limit": "경로 한도 {limit}개에 도달했습니다",
  "accept.own-route": "노드에 같은 프리픽스의 경로가 이미 있습니다",
  "accept.node-network": "노드의 {subnet} 네트워크로 가는 트래픽을 가로채게 됩니다",
  "accept.pod-network": "파드의 {subnet} 네트워크로 가는 트래픽을 가로채게 됩니다",
  "accept.service-network": "{subnet} 범위의 클러스터 IP로 가는 트래픽을 가로채게 됩니다",
  "accept.next-hop": "넥스트 홉 {address} 주소가 노드의 네트워크에 있는 다른 호스트가 아닙니다",
  "accept.better-path": "BGPPeer {peer}의 경로가 더 좋습니다",
  "predict.accepted-routes":
    "노드는 BGPPeer {peer}의 경로 중 {prefix} 조건에 맞는 것을 설치합니다. 어떤 경로인지는 라우터에 달려 있습니다",
  "predict.removed-routes":
    "노드가 BGPPeer {peer}에서 받은 경로({prefix} 등)를 지웁니다. 그 트래픽은 다른 경로가 있으면 그쪽으로 갑니다",
} satisfies Partial<Record<ReasonCode, string>>;
