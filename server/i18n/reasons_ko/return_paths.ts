export const returnPathsKo = {
  "rule.return-via-malformed":
    '{text} 값은 쓸 수 없습니다. "peer"를 쓰거나 "10.20.0.1, 2001:db8::1"처럼 IP 패밀리마다 게이트웨이를 하나씩 적으세요. 링크 로컬 주소에는 "fe80::1%eth1"처럼 인터페이스가 필요합니다',
  "rule.return-via-family": "{gateway} 게이트웨이는 {family} 주소인데 풀에 {family} 주소가 없습니다",
  "rule.return-via-inside":
    "{gateway} 게이트웨이가 풀의 주소입니다. 범위에서 빼거나 metallb.io/exclude-addresses에 적으세요",
  "return.via-gateway":
    '"{pool}" 풀의 응답은 해당 서브넷이 있는 모든 노드에서 {gateway} 게이트웨이로 나갑니다',
  "return.via-peers": '"{pool}" 풀의 응답은 다음 BGPPeer 중 세션이 수립된 피어로 나갑니다: {peers}',
  "return.by-routes": '"{pool}" 풀의 응답은 노드의 기존 경로를 따릅니다',
  "return.in-use": "{nodes} 노드의 응답은 {gateway} 게이트웨이로 나갑니다",
  "return.direct":
    "노드가 {subnet} 서브넷의 클라이언트에 직접 응답하므로 라우터는 연결의 한 방향만 봅니다. 라우터에 상태 기반 방화벽이 있으면 연결이 멈추며, 전달 점검으로는 이를 알 수 없습니다(docs/ko/bgp.md#노드의-서브넷에-있는-클라이언트)",
  "remedy.return-via-peer": "피어를 통해 응답",
} as const;
