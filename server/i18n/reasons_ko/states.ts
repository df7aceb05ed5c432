import type { ReasonCode } from "#core/reason/mod.ts";

export const statesKo = {
  "state.starting": "{node} 노드가 광고를 맡았고, 아직 첫 gratuitous 프레임을 보내지 않았습니다",
  "state.probing": "{node} 노드가 다른 호스트가 이 주소를 쓰는지 네트워크에 확인하고 있습니다",
  "state.node-answers":
    "다른 노드(MAC {mac})가 {address}에 계속 응답하므로 노드 {node}에서 이 주소를 광고하지 않습니다. kube-proxy가 IPVS 모드이면 metallb strictarp enable --restart를 실행하세요. 아니면 그 노드의 인터페이스에 이 주소가 있는 것이므로 서비스에 다른 주소가 필요합니다",
  "state.overdue":
    "노드 {node}에서 15초 넘게 주소를 광고하려 했지만 성공하지 못했습니다. 그 스피커의 로그를 확인하세요",
  "state.announced": "{node} 노드가 {interfaces} 인터페이스에서 응답합니다",
  "state.standing-in":
    "{absent} 노드의 스피커가 재시작하는 동안 {node} 노드가 그 노드의 MAC으로 대신 응답합니다",
  "state.recorded": "{node} 노드가 광고할 주소이지만, 이 스피커는 기록만 합니다",
  "state.handing-over": "{node} 노드가 {to} 노드의 응답이 시작될 때까지 응답합니다",
  "state.no-such-interface":
    "{node} 노드에는 L2Advertisement가 지정한 인터페이스({wanted}) 가운데 쓸 수 있는 것이 없습니다. 쓸 수 있는 인터페이스: {present}",
  "state.no-interface": "{node} 노드에 쓸 수 있는 인터페이스가 없습니다",
  "state.self-check": "{node} 노드의 스피커가 자체 점검에서 응답하지 못하고 있음을 확인했습니다: {fault}",
  "state.route-sent": "{node} 노드가 경로를 보낸 피어: {peers}",
  "state.no-peer": "{node} 노드에 경로를 보낼 BGPPeer가 없습니다",
  "state.other": "스피커가 이 프로그램보다 새 버전이라, 스피커가 알려 온 이유를 알 수 없습니다",
  "move.no-successor": "{from} 노드의 응답이 끊겼고, 이 주소를 광고할 수 있는 다른 노드가 없습니다",
  "move.back": "{to} 노드가 다시 광고합니다",
} satisfies Partial<Record<ReasonCode, string>>;
