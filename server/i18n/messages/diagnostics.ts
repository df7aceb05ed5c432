export const en = {
  "configuration.heading": "Configuration",
  "configuration.title": "Rejected configuration",
  "configuration.rejected": "Rejected",
  "configuration.hint":
    "These objects are not in effect. Where an earlier version was accepted, that version still is. All other objects are in effect.",
  "configuration.none": "All objects are in effect",
  "configuration.object": "Object",
  "configuration.message": "Problem",
  "configuration.findings": "In effect, with warnings",
  "configuration.findingsHint":
    "These objects are in effect, but may not do what you want. If a warning is intended, put its code into the object's annotation metallb.io/ignore-findings.",
  "configuration.finding": "Warning",

  "shadow.hint":
    "This controller writes nothing. The page shows what it would do differently if it took over now. Differences of a few seconds are left out.",
  "shadow.waiting": "No comparison yet: the cluster's objects are still being read",
  "shadow.none": "This controller is active. Only one with --shadow has this page.",
  "shadow.changes": "Services that it would change",
  "shadow.same":
    "It would decide the same for {count} Service|It would decide the same for all {count} Services",
  "shadow.kind": "Change",
  "shadow.moves": "Other address",
  "shadow.loses": "No address",
  "shadow.gains": "First address",
  "shadow.records": "Pool recorded",
  "shadow.choices": "Addresses that it would have chosen differently",
  "shadow.choicesHint": "They were allocated in the meantime, and the Services keep them.",
  "shadow.wants": "Afterwards",
  "shadow.elections": "Layer 2 announcing nodes that it would elect differently",
  "shadow.sameElections":
    "It would elect the same announcing node for {count} Service|It would elect the same announcing nodes for all {count} Services",
  "shadow.notCompared": "Announcing nodes were not compared: {why}",

  "probe.title": "Ask the network",
  "probe.hint":
    "From a node: who has an address (by ARP or NDP), or whether a TCP port of it opens. Only addresses of pools and Services are allowed.",
  "probe.port": "TCP port (empty: ARP or NDP)",
  "probe.ask": "Ask",
  "probe.announcer": "{mac} answers, which is the announcer, {node} (on {interface}, {ms} ms)",
  "probe.otherNode":
    "{mac} answers, which is {node} (on {interface}, {ms} ms). That node does not announce the address",
  "probe.stranger": "{mac} answers, which is not a node of this cluster (on {interface}, {ms} ms)",
  "probe.several": "Several hosts answer for {address}",
  "probe.itself": "{node} announces {address} itself, and its own answer does not count. Choose another node",
  "probe.nobody": "No host answers for {address}, and no node announces it on layer 2",
  "probe.mute": "No host answers for {address}, although this node announces it: {announcers}",
  "probe.open": "{address} port {port} accepts a connection from {node} ({ms} ms)",
  "probe.closed": "No connection from {node} to {address} port {port}:",
  "probe.problem": "An interface could not be used:",
  "probe.forbidden":
    "Your account may not do this. It needs permission to create pods/proxy or ipaddresspools in the namespace of MetalLB",
  "probe.malformed": "“{address}” is not an IP address",
  "probe.foreign": "{address} is in no pool, and no Service has it",
  "probe.silent": "The speaker on {node} does not answer",
  "probe.busy": "The speaker on {node} is asking something else. Try again in a moment",
  "probe.refused": "The speaker on {node} refuses:",
  "probe.limited": "Too many requests. The next one is possible in {seconds} s.",

  "check.components": "Other components",
  "check.at": "Checked at",
  "check.again": "Check again",
  "check.what": "Check",
  "check.proxy.fine": "Only announcing nodes answer ARP",
  "check.proxy.everywhere":
    "It runs in IPVS mode without strictARP, so every node answers ARP for every address. To fix it: metallb strictarp enable",
  "check.proxy.absent":
    "It has no ConfigMap in kube-system. If it runs in IPVS mode, strictARP has to be on.",
  "check.proxy.unread": "Your account may not read its configuration",
  "check.oldConfig":
    "MetalLB has been configured by custom resources since 0.13, and no longer reads this ConfigMap. To convert it: metallb convert",

  "notification.started": "metallb-ts: an incident has begun.",
  "notification.ended": "metallb-ts: the incident has ended.",
  "notification.test": "metallb-ts: this is a test message. You will be told of incidents here.",
  "notification.title": "Notifications",
  "notification.hint":
    "The controller can post a message to a webhook when an incident begins and when it ends.",
  "notification.send": "Send a test message",
  "notification.setUp": "Set up notifications",
  "notification.accepted": "The webhook has accepted the message.",
  "notification.failed": "The message was not delivered.",
  "notification.forbidden": "To send a test message, your account needs permission to create pools.",
  "bundle.title": "Support bundle",
  "bundle.hint":
    "Configuration, Services, events, history and logs in one archive, as far as your account may read them. Secrets are left out and passwords hidden. Look through it before you send it.",
  "bundle.download": "Download",
} as const;

export const ko: Record<keyof typeof en, string> = {
  "configuration.heading": "설정",
  "configuration.title": "거부된 설정",
  "configuration.rejected": "거부됨",
  "configuration.hint":
    "아래 오브젝트는 적용되지 않았습니다. 이전에 승인된 버전이 있으면 그 버전이 계속 적용됩니다. 다른 오브젝트는 모두 적용되었습니다.",
  "configuration.none": "모든 오브젝트가 적용되었습니다",
  "configuration.object": "오브젝트",
  "configuration.message": "오류 내용",
  "configuration.findings": "적용되었지만 확인이 필요한 설정",
  "configuration.findingsHint":
    "적용은 되었지만 의도와 다르게 동작할 수 있습니다. 의도한 설정이라면 해당 오브젝트의 metallb.io/ignore-findings 어노테이션에 코드를 적으세요.",
  "configuration.finding": "진단 결과",

  "shadow.hint":
    "이 컨트롤러는 아무것도 쓰지 않습니다. 지금 이 컨트롤러로 전환하면 무엇이 달라지는지 보여 줍니다. 몇 초 안에 사라지는 차이는 표시하지 않습니다.",
  "shadow.waiting": "아직 비교하지 않았습니다. 클러스터의 오브젝트를 읽는 중입니다",
  "shadow.none": "이 컨트롤러는 활성 상태입니다. 이 페이지는 --shadow로 실행한 컨트롤러에만 있습니다.",
  "shadow.changes": "변경될 서비스",
  "shadow.same": "서비스 {count}개의 결과가 같습니다",
  "shadow.kind": "변경",
  "shadow.moves": "다른 주소",
  "shadow.loses": "주소 없음",
  "shadow.gains": "첫 주소",
  "shadow.records": "풀 이름 기록",
  "shadow.choices": "다르게 선택했을 주소",
  "shadow.choicesHint": "그동안 할당된 주소이며, 서비스가 계속 사용합니다.",
  "shadow.wants": "전환 후",
  "shadow.elections": "다르게 선출될 L2 광고 노드",
  "shadow.sameElections": "서비스 {count}개의 광고 노드가 같습니다",
  "shadow.notCompared": "광고 노드는 비교하지 못했습니다: {why}",

  "probe.title": "네트워크 확인",
  "probe.hint":
    "선택한 노드에서 주소를 누가 쓰는지(ARP 또는 NDP), 또는 TCP 포트가 열려 있는지 확인합니다. 풀과 서비스의 주소만 확인할 수 있습니다.",
  "probe.port": "TCP 포트 (비우면 ARP 또는 NDP)",
  "probe.ask": "확인",
  "probe.announcer": "{mac} 응답: 광고 노드 {node} ({interface}, {ms}ms)",
  "probe.otherNode": "{mac} 응답: {node} ({interface}, {ms}ms). 이 주소를 광고하는 노드가 아닙니다",
  "probe.stranger": "{mac} 응답: 이 클러스터의 노드가 아닙니다 ({interface}, {ms}ms)",
  "probe.several": "{address} 주소에 여러 호스트가 응답합니다",
  "probe.itself":
    "{address} 주소는 {node} 노드가 직접 광고하므로 자신의 응답은 확인할 수 없습니다. 다른 노드를 선택하세요",
  "probe.nobody": "{address} 주소에 응답하는 호스트가 없습니다. L2로 광고하는 노드도 없습니다",
  "probe.mute": "{address} 주소에 응답하는 호스트가 없습니다. 광고 중이어야 하는 노드: {announcers}",
  "probe.open": "{node} 노드에서 {address} 주소의 {port} 포트에 연결됨 ({ms}ms)",
  "probe.closed": "{node} 노드에서 {address} 주소의 {port} 포트에 연결할 수 없음:",
  "probe.problem": "사용할 수 없는 인터페이스:",
  "probe.forbidden":
    "권한이 없습니다. MetalLB 네임스페이스의 pods/proxy 또는 ipaddresspools에 대한 create 권한이 필요합니다",
  "probe.malformed": "IP 주소가 아닙니다: “{address}”",
  "probe.foreign": "{address} 주소는 풀에도 없고 사용하는 서비스도 없습니다",
  "probe.silent": "{node} 노드의 스피커가 응답하지 않습니다",
  "probe.busy": "{node} 노드의 스피커가 다른 확인을 진행 중입니다. 잠시 뒤 다시 시도하세요",
  "probe.refused": "{node} 노드의 스피커가 거부함:",
  "probe.limited": "요청이 너무 많습니다. {seconds}초 뒤에 다시 시도할 수 있습니다.",

  "check.components": "다른 구성 요소",
  "check.at": "점검 시각",
  "check.again": "다시 점검",
  "check.what": "항목",
  "check.proxy.fine": "광고 노드만 ARP에 응답합니다",
  "check.proxy.everywhere":
    "IPVS 모드인데 strictARP가 꺼져 있어 모든 노드가 모든 주소의 ARP에 응답합니다. 해결: metallb strictarp enable",
  "check.proxy.absent": "kube-system에 컨피그맵이 없습니다. IPVS 모드라면 strictARP를 켜야 합니다.",
  "check.proxy.unread": "이 계정에는 설정을 읽을 권한이 없습니다",
  "check.oldConfig":
    "MetalLB는 0.13부터 커스텀 리소스로 설정하며 이 컨피그맵은 더 이상 읽지 않습니다. 변환: metallb convert",

  "notification.started": "metallb-ts: 장애가 시작되었습니다.",
  "notification.ended": "metallb-ts: 장애가 끝났습니다.",
  "notification.test": "metallb-ts: 테스트 메시지입니다. 장애가 발생하면 이곳으로 알려 드립니다.",
  "notification.title": "알림 메시지",
  "notification.hint": "컨트롤러는 장애가 시작될 때와 끝날 때 웹훅으로 메시지를 보낼 수 있습니다.",
  "notification.send": "테스트 메시지 보내기",
  "notification.setUp": "알림 메시지 설정하기",
  "notification.accepted": "웹훅이 메시지를 받았습니다.",
  "notification.failed": "메시지가 전달되지 않았습니다.",
  "notification.forbidden": "테스트 메시지를 보내려면 계정에 풀을 만들 권한이 있어야 합니다.",
  "bundle.title": "지원 번들",
  "bundle.hint":
    "이 계정으로 읽을 수 있는 설정, 서비스, 이벤트, 이력, 로그를 파일 하나로 모읍니다. 시크릿은 제외하고 비밀번호는 가립니다. 보내기 전에 내용을 확인하세요.",
  "bundle.download": "내려받기",
};
