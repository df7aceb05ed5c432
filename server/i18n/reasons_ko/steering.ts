import type { ReasonCode } from "#core/reason/mod.ts";

export const steeringKo = {
  "rule.advertisement-steering-conflict":
    'BGPAdvertisement "{first}" 설정과 "{second}" 설정이 IPAddressPool "{pool}"의 같은 프리픽스를 같은 노드에서 같은 피어로 광고하는데 {setting} 값이 다릅니다({ours}, {theirs}). 같은 값을 쓰거나 피어나 노드를 나누세요',
  "announce.steering-conflict":
    "BGPAdvertisement {first}, {second}의 {setting} 값({ours}, {theirs})이 서로 다른데 같은 피어에 이 서비스를 광고합니다. 같은 값을 쓰세요",
  "steer.prepend":
    "외부 피어에 보내는 AS 경로에 노드의 AS를 {count}번 더 넣으므로 피어는 다른 경로를 우선합니다(asPathPrepend 또는 metallb.io/as-path-prepend)",
  "steer.med": "경로의 MED는 {value}입니다. 라우터는 값이 가장 작은 경로를 고릅니다(metallb.io/med)",
  "steer.weights":
    "준비된 파드 수를 경로의 링크 대역폭으로 보냅니다: {nodes} (metallb.io/weight-by-endpoints)",
  "steer.weights-unused":
    "externalTrafficPolicy가 Cluster이면 모든 노드가 모든 파드에 전달하므로 metallb.io/weight-by-endpoints는 효과가 없습니다",
} satisfies Partial<Record<ReasonCode, string>>;
