import type { ReasonCode } from "#core/reason/mod.ts";

export const actionsKo = {
  "remedy.edit": "수정",
  "remedy.add-addresses": "주소 추가",
  "remedy.use-as": "{actual} 사용",
  "remedy.swap-as": "두 AS 번호 맞바꾸기",
  "remedy.graceful-restart": "그레이스풀 리스타트 켜기",
  "remedy.exclude": "{addresses} 제외",
  "remedy.announce": "풀 광고",
  "remedy.announce-layer2": "L2로 광고",
  "remedy.announce-bgp": "BGP로 광고",
  "remedy.require-route": "그 서브넷의 노드 우선",
  "remedy.every-interface": "모든 인터페이스 사용",
  "remedy.rename": "이름 변경: {nearest}",
  "remedy.any-pool": "아무 풀이나 사용",
  "remedy.any-address": "남은 주소 사용",
} satisfies Partial<Record<ReasonCode, string>>;
