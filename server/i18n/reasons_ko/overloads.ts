export const overloadsKo = {
  "loss.on-busy-card": "NIC의 전송률은 수신 {received}, 송신 {sent}입니다. {details}",
  "loss.on-quiet-card": "NIC에 트래픽이 거의 없습니다. {details}",
  "loss.card-errors": "NIC의 오류 카운터가 늘고 있으므로 케이블이나 스위치 포트가 불량입니다. {details}",
  "overload.by-address":
    "트래픽이 가장 많은 주소는 {busiestAddress}({service} 서비스)이며 전송률은 {rate}입니다. 트래픽이 많은 주소는 손실까지 함께 옮겨 갈 수 있으므로 자동으로 이동하지 않습니다. {details}",
  "overload.by-other-traffic":
    "서비스 주소의 트래픽이 아니며, 파드나 스토리지 또는 백업의 트래픽일 수 있습니다. {details}",
  "overload.by-unknown":
    "NET_ADMIN이 없거나 eBPF 프록시를 쓰는 노드는 트래픽을 집계하지 못하므로 어느 주소의 트래픽인지 알 수 없습니다. {details}",
  "overload.quiet-left": "트래픽이 적은 L2 주소는 이 노드를 피합니다",
  "overload.quiet-remain": "트래픽이 적은 L2 주소 중 일부는 넘겨받은 노드가 없어 아직 이 노드에 있습니다",
  "overload.quiet-stay":
    "L2 주소는 이 노드에 남습니다. 트래픽이 적은 주소는 스피커가 트래픽을 집계하고 연결을 유지하며, 패킷을 잃지 않는 다른 노드가 있을 때만 이동합니다",
  "overload.speaker-silent":
    "다른 스피커들이 이 노드가 패킷을 많이 잃는다고 보고합니다. 케이블과 이 노드로 오가는 트래픽을 확인하세요",
  "overload.nothing-moves": "이 손실 때문에 주소가 이동하거나 BGP 경로가 철회되지는 않습니다",
} as const;
