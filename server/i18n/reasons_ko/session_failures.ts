export const sessionFailuresKo = {
  "session.speaker-silent": "노드의 스피커가 응답하지 않습니다",
  "session.password": "라우터와 BGPPeer의 비밀번호가 서로 다른 것 같습니다",
  "session.low-ttl":
    "라우터가 255보다 작은 TTL로 응답하며, metallb.io/ttl-security 설정이 이를 허용하지 않습니다",
  "session.hold-timer": "홀드 타임 안에 라우터의 메시지가 도착하지 않았습니다",
  "session.bfd-down": "BFD가 라우터와의 연결을 잃었습니다",
  "session.closed-by-router": "라우터가 BGP 오류({notification})로 세션을 닫았습니다",
  "session.closed-by-node": "노드가 BGP 오류({notification})로 세션을 닫았습니다",
  "session.connection-lost": "라우터와의 연결이 끊겼습니다",
  "session.refused": "라우터가 연결을 거부합니다",
  "session.no-route": "노드가 라우터에 도달할 수 없습니다",
  "session.no-answer": "라우터가 응답하지 않습니다",
  "session.other": "연결에 실패했습니다",
};
