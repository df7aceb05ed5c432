export const en = {
  "safeMode.title": "Safe mode",
  "safeMode.hint":
    "If you suspect that metallb-ts causes a problem, safe mode turns off what it does by itself and MetalLB does not. No Pod restarts.",
  "safeMode.open": "Go to the safe mode page",
  "safeMode.isOn": "Safe mode is on",
  "safeMode.isOff": "Safe mode is off",
  "safeMode.meaning": "Checks and fast failover are off, and connections break when an address moves.",
  "safeMode.enter": "Enter safe mode",
  "safeMode.leave": "Leave safe mode",
  "safeMode.leave.hint":
    "The speakers and the controller turn on again the features that your settings enable.",
  "safeMode.command": "The same change with kubectl",
  "safeMode.forbidden":
    "Your account may not do this. It needs permission to get, create, patch and delete the ConfigMap {name} in the namespace {namespace}.",
  "safeMode.owner": "{by} ({name}) would create the ConfigMap again. Remove it at its source.",

  "safeMode.off.title": "What safe mode turns off",
  "safeMode.off.checks":
    "The delivery check, the network check and flap damping stop, so an address can be on a faulty node.",
  "safeMode.off.cordons": "A cordon moves no traffic, and no node answers for a speaker that restarts.",
  "safeMode.off.failover": "Fast failover is off. A failover takes about 5 seconds, as with MetalLB.",
  "safeMode.off.forwarding": "The nodes do not forward connections after a move, and do not count traffic.",
  "safeMode.off.pods": "The Pods of a dead node are neither avoided nor set NotReady.",
  "safeMode.stays.title": "What keeps working",
  "safeMode.stays.metallb": "Address allocation, the election, ARP, NDP, BGP and BFD keep working.",
  "safeMode.stays.features":
    "Return paths, egress, accepted routes, serve-from and DHCP stay, because traffic depends on them. Path probes continue only while egress or serve-from is used.",
  "safeMode.stays.annotations": "Your annotations still count, such as those for a drain or for failback.",

  "safeMode.speakers.entered": "{count} speaker is in safe mode|All {count} speakers are in safe mode",
  "safeMode.speakers.outside":
    "{count} speaker has not confirmed safe mode|{count} speakers have not confirmed safe mode",
  "safeMode.speakers.unfinished":
    "These speakers have not entered safe mode, or have not removed all their rules yet. That takes a few seconds. If it lasts, the Overview names the cause.",
  "safeMode.speakers.unknown":
    "These speakers do not answer, so it is unknown whether they are in safe mode.",
  "safeMode.kept.title": "What stays on the nodes",
  "safeMode.kept.none": "No speaker in safe mode has nftables tables, routes or routing rules.",
  "safeMode.kept.feature": "Feature",
  "safeMode.kept.nodes": "Nodes",
  "safeMode.kept.tables": "nftables tables",
  "safeMode.kept.routes": "Total routes",
  "safeMode.kept.rules": "Total routing rules",
} as const;

export const ko: Record<keyof typeof en, string> = {
  "safeMode.title": "안전 모드",
  "safeMode.hint":
    "metallb-ts가 문제의 원인으로 의심되면, 안전 모드로 MetalLB에는 없는 자동 동작을 모두 끌 수 있습니다. 파드는 재시작되지 않습니다.",
  "safeMode.open": "안전 모드 페이지 열기",
  "safeMode.isOn": "안전 모드가 켜져 있습니다",
  "safeMode.isOff": "안전 모드가 꺼져 있습니다",
  "safeMode.meaning": "점검과 빠른 장애 조치가 꺼져 있고, 주소가 이동하면 연결이 끊깁니다.",
  "safeMode.enter": "안전 모드 켜기",
  "safeMode.leave": "안전 모드 끄기",
  "safeMode.leave.hint": "스피커와 컨트롤러가 설정에서 활성화한 기능을 다시 켭니다.",
  "safeMode.command": "같은 변경을 하는 kubectl 명령",
  "safeMode.forbidden":
    "이 계정에는 권한이 없습니다. {namespace} 네임스페이스의 {name} 컨피그맵에 대한 get, create, patch, delete 권한이 필요합니다.",
  "safeMode.owner": "여기서 삭제하면 {by}({name})에서 컨피그맵을 다시 만듭니다. 원본에서 삭제하세요.",

  "safeMode.off.title": "안전 모드에서 꺼지는 기능",
  "safeMode.off.checks":
    "전달 점검, 네트워크 점검, 플랩 감쇠가 멈추므로 주소가 장애가 있는 노드에 놓일 수 있습니다.",
  "safeMode.off.cordons":
    "cordon으로는 트래픽이 이동하지 않고, 재시작하는 스피커를 대신해 응답하는 노드도 없습니다.",
  "safeMode.off.failover": "빠른 장애 조치가 꺼집니다. 장애 조치에 MetalLB처럼 약 5초가 걸립니다.",
  "safeMode.off.forwarding": "노드는 주소가 이동한 뒤 연결을 포워딩하지 않고, 트래픽도 집계하지 않습니다.",
  "safeMode.off.pods": "다운된 노드의 파드를 피하지 않고, NotReady로 설정하지도 않습니다.",
  "safeMode.stays.title": "계속 동작하는 기능",
  "safeMode.stays.metallb": "주소 할당, 선출, ARP, NDP, BGP, BFD는 계속 동작합니다.",
  "safeMode.stays.features":
    "응답 경로, 이그레스, 라우터에서 받은 경로, serve-from, DHCP는 트래픽에 필요하므로 유지됩니다. 경로 프로브는 이그레스나 serve-from을 쓰는 동안에만 계속됩니다.",
  "safeMode.stays.annotations": "드레인이나 페일백처럼 직접 설정한 어노테이션은 계속 적용됩니다.",

  "safeMode.speakers.entered": "스피커 {count}개가 모두 안전 모드입니다",
  "safeMode.speakers.outside": "스피커 {count}개의 전환이 확인되지 않았습니다",
  "safeMode.speakers.unfinished":
    "이 스피커는 아직 안전 모드로 전환하지 않았거나 규칙을 모두 제거하지 않았습니다. 전환에는 몇 초가 걸립니다. 이 상태가 계속되면 개요 페이지에 원인이 표시됩니다.",
  "safeMode.speakers.unknown": "이 스피커는 응답하지 않아 안전 모드인지 알 수 없습니다.",
  "safeMode.kept.title": "노드에 남아 있는 항목",
  "safeMode.kept.none": "안전 모드인 스피커에는 nftables 테이블, 경로, 라우팅 규칙이 없습니다.",
  "safeMode.kept.feature": "기능",
  "safeMode.kept.nodes": "노드",
  "safeMode.kept.tables": "nftables 테이블",
  "safeMode.kept.routes": "경로 합계",
  "safeMode.kept.rules": "라우팅 규칙 합계",
};
