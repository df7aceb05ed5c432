import type { ReasonCode } from "#core/reason/mod.ts";

export const predictionsKo = {
  "predict.new-session": "{peer} 세션은 새로 만들어지며, 라우터에 설정되어 있어야 연결됩니다",
  "predict.changed-password":
    "{peer} 피어의 세션은 홀드 타임 안에 라우터에도 같은 비밀번호를 설정해야 유지됩니다",
  "predict.changed-session": "{peer} 세션의 설정이 바뀌며, 라우터가 받아들여야 연결이 유지됩니다",
  "predict.unreported-session": "스피커가 {peer} 세션의 상태를 보고하지 않습니다",
  "predict.other-as":
    "{peer} 피어의 라우터 AS는 {actual}번입니다. {asked}번으로는 세션이 다시 연결되지 않습니다",
  "predict.unreported-interfaces": "{node} 노드의 스피커가 인터페이스 목록을 보고하지 않습니다",
  "predict.fewer-interfaces":
    "{node} 노드가 {interfaces} 인터페이스에서 더 이상 응답하지 않습니다. 그 네트워크의 클라이언트는 주소에 접근할 수 없게 됩니다",
  "predict.pinned": "서비스가 {setting} 설정으로 {wanted}만 요청하므로 다른 주소를 받지 않습니다. {details}",
  "predict.from-network": "“{pool}” 풀은 네트워크에서 주소를 받습니다",
  "predict.service-field":
    "{field} 필드는 어떤 요청이 어느 파드에 도달하는지를 바꿉니다. 서비스가 응답하지 않게 될 수 있습니다",
  "connections.kept":
    "{to} 노드가 열려 있는 연결을 {from} 노드로 포워딩하고, 그 노드가 최대 {duration} 동안 계속 처리합니다",
  "connections.share": "{node} 노드가 새 연결의 {percent}%를 처리합니다(metallb.io/serve-from: all-nodes)",
  "connections.all-nodes":
    "metallb.io/serve-from: all-nodes가 있으므로 각 연결은 처리하던 노드에 그대로 남습니다",
  "connections.no-right":
    "{to} 노드의 스피커가 --net-admin 없이 실행 중이므로, 이 노드로 옮겨 가는 주소의 열려 있는 연결은 끊어집니다",
  "connections.off":
    "{to} 노드의 스피커가 --keep-connections=0으로 실행 중이므로, 이 노드로 옮겨 가는 주소의 열려 있는 연결은 끊어집니다",
  "connections.safe-mode":
    "안전 모드에서는 어느 노드도 연결을 포워딩하지 않으므로, 이동하는 주소의 열려 있는 연결은 끊어집니다",
  "connections.drained-node":
    "드레인된 {node} 노드가 아직 연결 {count}개를 처리하고 있습니다. 그중 다른 노드를 거쳐 오는 연결은 끊어집니다",
  "connections.earlier-node":
    "최근에 {nodes} 노드에서 주소가 이동했습니다. 아직 그 노드로 포워딩되는 연결이 있다면 끊어집니다",
  "connections.no-path":
    "{to} 노드는 {from} 노드로 연결을 포워딩할 수 없습니다. 받는 노드에 metallb-ts 스피커와, 같은 서브넷에 있는 같은 IP 패밀리의 주소가 필요합니다",
  "cordon.keeps-routes":
    "다른 서브넷의 {other} 노드로 이동하는 연결은 끊기므로, cordon만으로는 {node} 노드의 BGP 경로가 철회되지 않습니다. 그래도 옮기려면 metallb.io/drain=true 어노테이션을 설정하세요",
  "cordon.too-many-nodes":
    "스피커가 {limit}개를 넘는 서브넷에서는 연결이 끊기므로, cordon만으로는 {node} 노드의 BGP 경로가 철회되지 않습니다. 그래도 옮기려면 metallb.io/drain=true 어노테이션을 설정하세요",
  "cordon.keeps-addresses":
    "{node}, {other} 노드가 서로 다른 서브넷에서 같은 L2 풀을 광고할 수 있습니다. 두 노드 사이에서는 연결이 끊기므로 cordon만으로는 트래픽이 이동하지 않습니다. 그래도 옮기려면 metallb.io/drain=true 어노테이션을 설정하세요",
  "drain.moving": "주소와 경로가 이동할 때까지 몇 초 동안 {node} 노드가 새 연결을 계속 받습니다",
  "drain.last-announcer": "{address} 주소를 넘겨받을 다른 노드가 없어 {node} 노드가 새 연결을 계속 받습니다",
  "drain.last-route":
    "같은 라우터에 {service} 서비스를 광고하는 다른 노드가 없어 {node} 노드가 새 연결을 계속 받습니다. 이 경로에는 GRACEFUL_SHUTDOWN이 붙으며, 스피커가 종료할 때까지 유지됩니다",
  "drain.unknown-nodes":
    "하트비트를 주고받지 않는 스피커가 있어 {node} 노드가 새 연결을 계속 받습니다. 노드 사이에 UDP 7947을 열고, MetalLB에서 마이그레이션 중이라면 완료하세요",
  "takeover.kept": "노드끼리 패킷을 포워딩하므로 짧은 장애에도 연결이 유지됩니다",
  "takeover.kept-in-subnet":
    "노드는 같은 서브넷 안에서만 패킷을 포워딩하므로, {node} 노드에서 {other} 노드로 갈 때처럼 서브넷을 넘어 이동하는 연결은 끊깁니다",
  "takeover.default": "모든 스피커를 업그레이드할 때까지는 짧은 장애에도 연결이 끊깁니다",
  "takeover.no-net-admin":
    "이 지연은 짧은 장애에서 연결을 지켜 줍니다. 권장 설정을 쓰면 연결을 유지하면서 1초 안에 장애 조치합니다",
  "takeover.set": "--takeover-delay가 지정되어 있습니다",
  "takeover.untried":
    "더 빨라도 연결이 유지되는지 아직 확인하지 못했습니다. 확인하려면 서비스 하나와 같은 서브넷의 노드 두 개가 필요합니다",
  "takeover.off": "--keep-connections 또는 --reset-delay가 꺼져 있어 더 빠르면 연결이 끊깁니다",
  "takeover.no-module":
    "{node} 노드의 커널에 NFT_DUP_IPV4 등 패킷을 포워딩하는 모듈이 없어 더 빠르면 연결이 끊깁니다",
  "takeover.bypassed": "{node} 노드의 프록시가 Cilium처럼 nftables를 우회하므로 더 빠르면 연결이 끊깁니다",
  "takeover.rules-fail": "{node} 노드에서 nft가 실패하므로 더 빠르면 연결이 끊깁니다",
  "takeover.feature-stopped": "{node} 노드에서 {feature} 기능이 멈춰 있으므로 더 빠르면 연결이 끊깁니다",
  "takeover.safe-mode": "안전 모드가 켜져 있어 장애 조치에 MetalLB와 같은 시간이 걸립니다",
  "takeover.blocked":
    "{node} 노드가 포워딩하는 패킷을 스위치, 방화벽 또는 eBPF 프록시가 버리므로 더 빠르면 연결이 끊깁니다",
  "takeover.other-speaker":
    "{node} 노드의 스피커가 MetalLB의 것이거나 NET_ADMIN이 없거나 링에서 응답하지 않아 더 빠르면 연결이 끊깁니다",
  "takeover.other-node": "{node} 노드가 패킷을 포워딩하지 못하므로 더 빠르면 연결이 끊깁니다",
  "connections.unproved":
    "열린 연결이 끊길 수 있습니다. {to} 노드가 {from} 노드로 가는 경로를 시험하지 못합니다. 두 스피커 모두 이 릴리스여야 하고 --net-admin의 규칙이 동작해야 합니다",
  "connections.bgp":
    "BGP 트래픽을 받는 노드가 바뀝니다. 라우터가 다른 노드로 보내는 연결은 끊어질 수 있습니다",
  "predict.no-node": '"{node}" 노드가 없습니다',
  "predict.stays": "다른 노드가 광고할 수 없어 {node} 노드에 남습니다",
  "predict.not-former":
    "{service} 서비스는 이전 주소({address})를 돌려받지 못합니다. 그 주소가 비어 있다면 적용한 뒤 서비스에 고정하세요",
  "predict.stays-unpinned":
    "고정을 해제해도 서비스는 {address} 주소를 유지합니다. 다른 주소를 주려면 그 주소로 고정하세요",
  "predict.stays-local":
    "externalTrafficPolicy가 Local이고, 광고할 수 있는 다른 노드에 준비된 파드가 없습니다. 파드가 옮겨 갈 때까지 {node} 노드에 남습니다",
  "predict.older-speakers":
    "스피커의 릴리스가 서로 다릅니다. 안전 모드가 없는 릴리스는 점검을 계속하므로 다른 주소가 이동할 수 있습니다",
  "predict.checks-restart":
    "점검이 이전 결과 없이 다시 시작됩니다. 점검에서 장애가 발견된 노드의 주소는 다른 노드로 이동합니다",
  "predict.cordons-count":
    "스피커가 --drain-on-cordon으로 실행 중이고 연결을 유지할 수 있다면, cordon된 노드({nodes})는 주소를 인계합니다",
  "predict.not-shown": "결과의 일부는 예측할 수 없습니다",
} as const satisfies Partial<Record<ReasonCode, string>>;
