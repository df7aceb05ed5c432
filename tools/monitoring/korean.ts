/** Texts put no particle after a value: which one is right depends on the value's last sound. */
const where = "{{ $labels.instance }}";
const peer = `${where} ↔ {{ $labels.peer }}:`;
const usage = (percent: number) => ({
  summary: `풀 {{ $labels.pool }}: 주소의 ${percent}% 넘게 사용 중입니다`,
  description: '주소의 {{ printf "%.0f" $value }} %를 사용 중입니다. 범위를 추가하거나 풀을 새로 만드세요.',
});

/** The alerts' annotations in Korean, by name. */
export const koreanAlerts: Readonly<Record<string, { summary: string; description: string }>> = {
  MetalLBStaleConfig: {
    summary: `${where}: 설정 오브젝트가 거부되었습니다`,
    description: "나머지 오브젝트는 적용되어 있습니다. 명령이 거부된 오브젝트와 이유를 보여 줍니다.",
  },
  MetalLBConfigNotLoaded: {
    summary: `${where}: 설정을 읽지 못했습니다`,
    description: "API 서버가 응답하지 않거나 접근을 거부합니다. 오류는 파드 로그에 있습니다.",
  },
  MetalLBAddressPoolExhausted: {
    summary: "풀 {{ $labels.pool }}: 남은 주소가 없습니다",
    description: "이 풀을 요청하는 다음 서비스는 주소를 받지 못합니다. 범위를 추가하거나 풀을 새로 만드세요.",
  },
  MetalLBAddressPoolUsage75Percent: usage(75),
  MetalLBAddressPoolUsage85Percent: usage(85),
  MetalLBAddressPoolUsage95Percent: usage(95),
  MetalLBBGPSessionDown: {
    summary: `${peer} BGP 세션이 끊겼습니다`,
    description: "명령이 세션의 마지막 오류를 보여 줍니다.",
  },
  MetalLBValuesNotApplied: {
    summary: "풀, 광고 설정 또는 피어가 Helm 값과 다릅니다({{ $labels.reason }})",
    description: "이전 오브젝트가 그대로 적용됩니다. 명령이 해당 오브젝트와 이유를 보여 줍니다.",
  },
  MetalLBServicePending: {
    summary: "5분 넘게 주소를 기다리는 서비스가 있습니다",
    description: "명령이 해당 서비스와 이유를 보여 줍니다.",
  },
  MetalLBIPAllocationFailure: {
    summary: "주소를 할당하지 못했습니다: {{ $labels.reason }}",
    description: "풀: {{ $labels.pool }}(여러 풀이면 비어 있음). 해당 서비스는 이벤트에 나옵니다.",
  },
  MetalLBPoolsVanished: {
    summary: "주소 풀이 모두 없어졌습니다. 서비스의 주소는 유지됩니다",
    description:
      "새 주소는 할당되지 않습니다. IPAddressPool을 다시 적용하세요. 기존 서비스에는 영향이 없습니다.",
  },
  MetalLBServiceNotAnnounced: {
    summary: "{{ $labels.service }}: 주소를 광고하는 노드가 없습니다",
    description:
      "준비된 엔드포인트, 광고 설정, 광고할 수 있는 노드 중 하나가 없습니다. 명령이 어느 것인지 보여 줍니다.",
  },
  MetalLBServiceDown: {
    summary: "{{ $labels.service }}: 광고 중이지만 클라이언트가 접근할 수 없습니다",
    description: "명령이 서비스를 단계별로 점검하고 원인을 알려 줍니다.",
  },
  MetalLBLinkFull: {
    summary:
      "{{ $labels.node }} 노드의 {{ $labels.interface }} 인터페이스가 패킷을 잃습니다. {{ if $labels.ip }}{{ $labels.ip }}({{ $labels.service }}) 주소{{ else }}NIC{{ end }}의 전송률은 {{ humanize $value }}bit/s입니다",
    description:
      "이 링크를 쓰는 서비스의 요청 일부가 실패합니다. 링크가 포화되었거나 케이블이 불량입니다. 명령이 측정한 값과 확인할 곳을 알려 줍니다.",
  },
  MetalLBTwoAnnouncers: {
    summary: "{{ $labels.ip }}: 노드 {{ $value }}개가 L2로 광고합니다",
    description: "스피커가 서로를 보지 못하고 있습니다. 두 노드 사이의 네트워크를 확인하세요.",
  },
  MetalLBAddressConflict: {
    summary: "{{ $labels.ip }}: 다른 호스트가 이 주소를 쓰고 있습니다",
    description: "감지한 노드: {{ $labels.node }}. 명령이 상대의 MAC 주소를 보여 줍니다.",
  },
  MetalLBNodeNotDelivering: {
    summary: "노드 {{ $labels.node }}: 트래픽을 전달하지 못합니다",
    description:
      "{{ $labels.ip }}의 {{ $labels.port }} 포트(서비스 {{ $labels.service }})로 보낸 SYN에 이 노드를 거칠 때만 응답이 없습니다. 포워딩, 방화벽, 파드로 가는 경로, kube-proxy를 확인하세요.",
  },
  MetalLBAnnouncersUnsteady: {
    summary: "30분 동안 주소가 세 번 넘게 노드를 옮겼습니다",
    description:
      "노드 장애가 반복되거나 스피커 사이의 패킷이 유실되고 있습니다. 어느 주소가 어느 노드로 이동했는지는 이벤트에 나옵니다.",
  },
  MetalLBHighARPTraffic: {
    summary: "노드 {{ $labels.node }}: {{ $labels.ip }}에 대한 ARP 요청이 초당 100건을 넘습니다",
    description:
      "스캔, 네트워크 루프, 응답을 받지 못하는 호스트 등이 원인일 수 있습니다. 그 노드에서 명령을 실행하면 송신자가 보입니다.",
  },
  MetalLBARPResponseFailure: {
    summary: "노드 {{ $labels.node }}: {{ $labels.ip }}에 대한 ARP 요청의 절반도 응답하지 못합니다",
    description:
      "인터페이스가 내려갔거나 전송이 실패하고 있을 수 있습니다. 그 노드에서 명령을 실행하면 요청과 응답이 보입니다.",
  },
  MetalLBBGPFlapping: {
    summary: `${peer} BGP 세션이 끊겼다 연결되기를 반복합니다`,
    description: "15분 동안 {{ $value }}번 바뀌었습니다. 세션이 끊긴 이유는 스피커 로그에 매번 기록됩니다.",
  },
  MetalLBBGPNothingAnnounced: {
    summary: `${where} → {{ $labels.peer }}: 광고하는 프리픽스가 없습니다`,
    description:
      "명령에 나오듯이 다른 피어에는 광고하고 있습니다. 광고 설정에 피어가 지정되어 있거나 엔드포인트가 다른 노드에만 있다면 정상입니다.",
  },
  MetalLBBFDSessionDown: {
    summary: `${peer} BFD 세션이 끊겼습니다`,
    description:
      "BFD 없이도 BGP 세션은 연결될 수 있지만, 그러면 라우터는 홀드 타임이 지나야 이 노드의 장애를 알아차립니다. 명령이 두 세션의 상태를 보여 줍니다.",
  },
  MetalLBBFDFlapping: {
    summary: `${peer} BFD 세션이 끊겼다 연결되기를 반복합니다`,
    description:
      "네트워크나 라우터 CPU에 비해 간격이 너무 짧을 수 있습니다. 상태 변화는 스피커 로그에 매번 기록됩니다.",
  },
  MetalLBControllerAbsent: {
    summary: "Prometheus가 컨트롤러를 찾지 못합니다",
    description:
      "컨트롤러가 실행 중이 아니면 새 서비스가 주소를 받지 못합니다. 실행 중이라면 Prometheus의 대상 설정을 확인하세요. 풀에 관한 알림도 울리지 않습니다.",
  },
  MetalLBSpeakerMissing: {
    summary: "스피커 {{ $value }}개가 컨트롤러에 응답하지 않습니다",
    description: "명령이 해당 노드를 보여 줍니다.",
  },
  MetalLBMembersDisagree: {
    summary: "스피커마다 정상이라고 보는 멤버가 다릅니다",
    description: "일부 노드 사이에 7946 포트(TCP, UDP)나 7947 포트(UDP)가 막혀 있을 수 있습니다.",
  },
  MetalLBCachedState: {
    summary: `${where}: 5분 동안 API 서버에 연결하지 못했습니다`,
    description:
      "광고는 계속되지만 서비스와 엔드포인트의 변경이 반영되지 않습니다. 오류는 파드 로그에 있습니다.",
  },
  MetalLBForbidden: {
    summary: `${where}: {{ $labels.verb }} {{ $labels.resource }} 권한이 없습니다`,
    description:
      "이 버전의 ClusterRole과 Role을 적용하세요. 어떤 기능이 동작하지 않는지는 파드 로그에 있습니다.",
  },
  MetalLBCertificateEnds: {
    summary: `${where}: {{ $labels.use }} 인증서가 {{ $value | humanizeDuration }} 뒤에 만료됩니다`,
    description:
      "--*-cert-dir 폴더의 인증서를 갱신하세요. MetalLB가 만든 인증서는 자동으로 갱신됩니다. 명령이 이 주소를 쓰는 파드를 보여 줍니다.",
  },
  MetalLBSafeMode: {
    summary: "안전 모드가 켜져 있습니다",
    description:
      "점검과 자동 조치가 꺼져 있으며 장애 조치에 약 5초가 걸립니다. 안전 모드를 끝내려면 metallb-safe-mode 컨피그맵을 삭제하세요.",
  },
  MetalLBFeatureStopped: {
    summary: "{{ or $labels.pod $labels.instance }}: {{ $labels.feature }} 부가 기능이 버그로 중지되었습니다",
    description:
      "주소 할당과 광고는 계속되며 기능은 잠시 뒤 다시 시작됩니다. 파드 로그의 스택 트레이스와 함께 버그를 제보해 주세요. 명령이 해당 노드를 보여 줍니다.",
  },
  MetalLBVersionSkew: {
    summary: "버전 {{ $value }}개가 실행 중입니다",
    description: "업그레이드 중에는 정상입니다. 명령이 아직 이전 이미지로 실행 중인 파드를 보여 줍니다.",
  },
  MetalLBEventLoopLag: {
    summary: `${where}: 메인 스레드가 지연되고 있습니다`,
    description:
      "지연 시간: {{ $value | humanizeDuration }}. 노드의 CPU가 부족할 수 있습니다. 그렇지 않다면 버그로 신고해 주세요. 명령이 이 주소를 쓰는 파드의 노드를 보여 줍니다.",
  },
};

/** The dashboard's texts in Korean, by the English ones. */
export const koreanDashboard: Readonly<Record<string, string>> = {
  "At a glance": "한눈에",
  "Health of each Service": "서비스별 상태",
  "A gap is a time without a scrape.": "빈 구간은 메트릭을 수집하지 못한 시간입니다.",
  down: "중단",
  "not checked": "점검 안 됨",
  answers: "응답",
  "Services that answer": "응답하는 서비스",
  "Services announced, not checked": "광고 중, 점검 안 된 서비스",
  "Services down": "중단된 서비스",
  "Pending Services": "주소를 기다리는 서비스",
  "Addresses in conflict": "충돌 중인 주소",
  "BGP sessions up": "연결된 BGP 세션",
  "BGP sessions down": "끊긴 BGP 세션",
  "Speakers online": "연결된 스피커",
  "Rejected configuration": "거부된 설정",
  Addresses: "주소",
  "Pool usage": "풀별 사용률",
  "LoadBalancer usage": "LoadBalancer 사용량",
  "in use": "사용 중",
  free: "남음",
  "Addresses in use, by pool": "풀별 사용 중인 주소",
  "Addresses by namespace": "네임스페이스별 주소",
  "Addresses in use over time": "사용 중인 주소 추이",
  "Failed allocations": "할당 실패",
  "LoadBalancer list": "LoadBalancer 목록",
  "Announced addresses and their nodes.": "광고 중인 주소와 광고 노드.",
  Service: "서비스",
  LoadBalancer: "LoadBalancer",
  Protocol: "프로토콜",
  Node: "노드",
  "Allocated, not announced": "할당되었지만 광고되지 않음",
  "Services without a ready endpoint, an advertisement or an eligible node.":
    "준비된 엔드포인트, 광고 설정, 광고할 수 있는 노드 중 하나가 없는 서비스.",
  "Layer 2": "L2",
  "ARP and NDP requests": "ARP·NDP 요청",
  "ARP and NDP answers": "ARP·NDP 응답",
  "Gratuitous ARP and unsolicited NDP": "Gratuitous ARP와 비요청 NDP",
  "Announced addresses, by node": "노드별 광고 중인 주소",
  "Announcing node changes, by cause": "원인별 광고 노드 변경",
  "Failover time, 95th percentile": "장애 조치 시간, 95백분위",
  "BGP and BFD": "BGP와 BFD",
  "BGP sessions": "BGP 세션",
  Speaker: "스피커",
  Peer: "피어",
  VRF: "VRF",
  Up: "연결",
  "Announced prefixes": "광고한 프리픽스",
  "UPDATE messages sent": "보낸 UPDATE 메시지",
  "BFD sessions up": "연결된 BFD 세션",
  "BFD session failures": "BFD 세션 끊김",
  "Traffic (with --net-admin)": "트래픽(--net-admin 필요)",
  "Received, by address": "주소별 수신량",
  "Sent, by address": "주소별 송신량",
  "New connections, by address": "주소별 새 연결",
  "Packets received, by node": "노드별 수신 패킷",
  "Packets forwarded, by node": "노드별 포워딩한 패킷",
  "Connections on drained nodes": "드레인된 노드의 연결",
  "At 0, rebooting the node breaks no layer 2 connection.":
    "0이면 노드를 재부팅해도 L2 연결이 끊어지지 않습니다.",
  Health: "상태",
  "Alive members, as each speaker sees them": "스피커별 정상 멤버 수",
  "API calls, 95th percentile": "API 호출, 95백분위",
  "Reconcile time, 95th percentile": "처리 시간, 95백분위",
  "No connection to the API server": "API 서버 연결 끊김",
  "Main thread delay": "메인 스레드 지연",
  Memory: "메모리",
};
