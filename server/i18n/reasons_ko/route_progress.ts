import type { ReasonCode } from "#core/reason/mod.ts";

export const routeProgressKo = {
  "bgp.session-failing": "{peer} 피어와 BGP 세션이 맺어지지 않았습니다. 마지막 오류: {error}",
  "bgp.overdue":
    "경로가 {peer}에 전송되기를 15초 넘게 기다리고 있습니다. 세션 페이지와 라우터의 부하를 확인하세요",
  "bgp.queued": "곧 {peer} 피어로 경로를 보냅니다",
  "bgp.family-not-configured":
    "{peer} 피어와의 세션은 {family} 경로를 주고받지 않습니다. 두 IP 패밀리를 모두 보내려면 BGPPeer에 dualStackAddressFamily: true를 설정하세요",
  "bgp.family-not-negotiated":
    "{peer} 피어와의 세션은 {family} 경로를 주고받지 않습니다. 라우터가 이 IP 패밀리를 제안하지 않았습니다",
  "bgp.no-next-hop":
    "{peer} 피어로 가는 인터페이스에 {family} 주소가 없어 경로의 넥스트 홉을 정할 수 없습니다",
  "bgp.too-many-communities":
    "이 경로는 커뮤니티가 너무 많아 {peer} 피어로 보내는 BGP 메시지에 프리픽스를 넣을 자리가 없습니다. 커뮤니티를 줄이세요",
} satisfies Partial<Record<ReasonCode, string>>;
