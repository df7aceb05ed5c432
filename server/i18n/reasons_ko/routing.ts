import type { ReasonCode } from "#core/reason/mod.ts";

export const routingKo = {
  "rule.annotation-number": "{text} 값은 쓸 수 없습니다. {least}부터 {most}까지의 정수를 쓰세요",
  "rule.annotation-flag": "{text} 값은 true도 false도 아닙니다",
  "rule.advertisement-steering-conflict":
    'BGPAdvertisement "{first}" 설정과 "{second}" 설정이 IPAddressPool "{pool}"의 같은 프리픽스를 같은 노드에서 같은 피어로 광고하는데 {setting} 값이 다릅니다({ours}, {theirs}). 같은 값을 쓰거나 피어나 노드를 나누세요',
  "rule.route-filter":
    '{text} 값은 "ge"와 "le"를 붙일 수 있는 프리픽스가 아닙니다. "10.0.0.0/8 le 24, 0.0.0.0/0"처럼 쓰세요',
  "rule.route-filter-host-bits":
    "{text} 값은 길이 뒤의 비트가 0이 아닙니다. {prefix} 프리픽스를 쓰려고 했나요?",
  "rule.route-filter-lengths":
    "{text} 값에 맞는 경로가 없습니다. {length} <= ge <= le <= {full} 범위여야 합니다",
  "rule.route-filter-count": "항목이 {count}개입니다. {most}개까지 쓸 수 있습니다",
  "rule.accept-routes-vrf": "경로는 기본 VRF에만 설치합니다. 어노테이션이나 spec.vrf를 지우세요",
  "announce.steering-conflict":
    "BGPAdvertisement {first}, {second}의 {setting} 값({ours}, {theirs})이 서로 다른데 같은 피어에 이 서비스를 광고합니다. 같은 값을 쓰세요",
  "steer.prepend":
    "외부 피어에 보내는 AS 경로에 노드의 AS를 {count}번 더 넣으므로 피어는 다른 경로를 우선합니다(asPathPrepend 또는 metallb.io/as-path-prepend)",
  "steer.med": "경로의 MED는 {value}입니다. 라우터는 값이 가장 작은 경로를 고릅니다(metallb.io/med)",
  "steer.weights":
    "준비된 파드 수를 경로의 링크 대역폭으로 보냅니다: {nodes} (metallb.io/weight-by-endpoints)",
  "steer.weights-unused":
    "externalTrafficPolicy가 Cluster이면 모든 노드가 모든 파드에 전달하므로 metallb.io/weight-by-endpoints는 효과가 없습니다",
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
  "bgp.session-failing": "{peer} 피어와 BGP 세션이 맺어지지 않았습니다: {error}",
  "bgp.overdue":
    "경로가 {peer}에 전송되기를 15초 넘게 기다리고 있습니다. 세션 페이지와 라우터의 부하를 확인하세요",
  "bgp.queued": "곧 {peer} 피어로 경로를 보냅니다",
  "bgp.family-not-configured":
    "{peer} 피어와의 세션은 {family} 경로를 주고받지 않습니다. 두 주소 체계를 모두 보내려면 BGPPeer에 dualStackAddressFamily: true를 설정하세요",
  "bgp.family-not-negotiated":
    "{peer} 피어와의 세션은 {family} 경로를 주고받지 않습니다. 라우터가 이 주소 체계를 제안하지 않았습니다",
  "bgp.no-next-hop":
    "{peer} 피어로 가는 인터페이스에 {family} 주소가 없어 경로의 넥스트 홉을 정할 수 없습니다",
  "bgp.too-many-communities":
    "이 경로는 커뮤니티가 너무 많아 {peer} 피어로 보내는 BGP 메시지에 프리픽스를 넣을 자리가 없습니다. 커뮤니티를 줄이세요",
} satisfies Partial<Record<ReasonCode, string>>;
