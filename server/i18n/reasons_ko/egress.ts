export const egressKo = {
  "announce.egress-elsewhere":
    "이 주소를 출발지로 쓰는 파드가 모두 {winner} 노드에 있어 그 노드가 {node} 노드보다 우선합니다",
  "announce.won-egress": "이 주소를 출발지로 쓰는 파드가 모두 {node} 노드에 있습니다",
} as const;
