export const en = {
  skip: "Skip to content",

  logout: "Log out",

  "nav.label": "Sections",
  "nav.overview": "Overview",
  "nav.pools": "Pools",
  "nav.services": "Services",
  "nav.network": "Network",
  "nav.past": "History",
  "nav.config": "Config",
  "nav.layer2": "Layer 2",
  "nav.bgp": "BGP",
  "nav.speakers": "Nodes",
  "nav.configuration": "Objects",
  "nav.setup": "Set up",
  "nav.shadow": "Shadow",
  "nav.history": "All entries",
  "nav.diagnostics": "Diagnostics",

  "language.label": "Language",

  "theme.label": "Theme",
  "theme.system": "System",
  "theme.light": "Light",
  "theme.dark": "Dark",

  "footer.json": "This page as JSON: {path}",
  "footer.api": "OpenAPI document",
  "footer.download": "Download the whole list:",

  "crumbs.label": "Path",

  "pager.label": "Pages",
  "pager.range": "{first}–{last} of {total}",
  "pager.page": "{page} / {pages}",
  "pager.previous": "Previous",
  "pager.next": "Next",

  "strip.calm": "No problems",
  "strip.attention": "{count} needs attention|{count} need attention",
  "strip.services": "{down} of {total} down",

  "cached.since": "API server away since {since}",
  "cached.meaning":
    "The API server does not answer. Announced addresses stay announced. Changes take effect once it is back.",

  "leadership.refused": "Standby; cannot use the Lease",
  "leadership.nobody": "Standby; no leader now",
  "leadership.taking": "Becoming the leader",
  "leadership.unknown": "Leader not known yet",
  "leadership.alone": "Leader without a Lease",
  "leadership.shadow": "Shadow mode",
  "leadership.isShadow":
    "{self} (this controller) runs in shadow mode: it writes nothing. The page Shadow shows what it would do differently.",
  "leadership.isRefused":
    "{self} (this controller) cannot take over from the leader, because the API server has refused its request for the Lease.",
  "leadership.isWithoutLeader":
    "No leader now. This controller, {self}, is on standby. Services keep their addresses; new ones get theirs from the next leader.",
  "leadership.isTaking":
    "{self} (this controller) becomes the leader when the Lease of its previous run expires. Services keep their addresses until then; new ones wait.",
  "leadership.isAlone":
    "Leader: {self} (this controller), without a Lease, because its account may not use Leases. Apply the roles of this release before you add a replica.",
  "leadership.isWaiting":
    "{self} (this controller) does not know yet whether it is the leader. Services keep their addresses; new ones wait.",

  "stream.live": "Live",
  "stream.waiting": "Reconnecting",
  "stream.static": "Static",

  "notice.away": "The controller does not answer. This page stays as it is; try again in a moment.",
  "notice.slow": "Still waiting for the controller…",

  "column.state": "State",
  "column.service": "Service",
  "column.address": "Address",
  "column.pool": "Pool",
  "column.announcer": "Announced by",
  "column.owner": "Managed by",
  "column.shares": "Served by",
  "shares.none": "The announcing nodes",
  "shares.many": "{count} nodes, {least} to {most}% each",
  "column.ports": "Ports",
  "column.endpoints": "Ready Pods",
  "column.policy": "Traffic policy",
  "column.age": "Age",
  "column.node": "Node",
  "column.why": "Reason",

  "announcer.nobody": "nobody",
  "announcer.unknown": "unknown",

  "nodes.count": "{count} node|{count} nodes",
  "nodes.more": "{count} more",

  "menu.label": "Account, manual, language and theme",
  "menu.manual": "Manual",

  "message.home": "To the overview",
  "message.notFoundTitle": "Not found",
  "message.notFound": "There is no page {path}.",
  "message.noPool": "There is no pool “{name}”, or its configuration was rejected.",
  "message.noSpeaker": "There is no speaker on node {name}.",
  "message.noService": "There is no Service {name} of type LoadBalancer.",
  "message.invalidTitle": "Invalid page address",
  "message.invalid": "“{name}” is “{value}”. Allowed: {allowed}.",
  "message.failedTitle": "The page could not be shown",
  "message.failed": "This is a bug. The controller has logged it. Announced addresses are not affected.",
  "message.forbiddenTitle": "Refused",
  "message.forbidden": "The request came from another site.",

  "search.submit": "Search",
  "search.nothing": "No results for “{search}”",

  "find.label": "Search (Ctrl K)",
  "find.title": "Search: {text}",
  "find.address": "Address",
  "find.free": "Free",
  "find.heldBack": "Held back",
  "find.host": "Other host",
  "find.service": "Service",
  "find.pool": "Pool",
  "find.node": "Node",
  "find.peer": "Peer",
  "find.history": "In the history",
  "stale.since": "No contact with the controller since {time}",
  "stale.meaning": "This page shows the state of that time. It updates when the controller answers again.",
  "notice.unanswered":
    "No answer came, so the request may or may not have been carried out. Send it again to find out. Nothing is done twice.",
  "find.more": "More results",
  "find.none": "No Service, pool, node or peer matches.",
} as const;

export const ko: Record<keyof typeof en, string> = {
  skip: "본문으로 건너뛰기",

  logout: "로그아웃",

  "nav.label": "메뉴",
  "nav.overview": "개요",
  "nav.pools": "주소 풀",
  "nav.services": "서비스",
  "nav.network": "네트워크",
  "nav.past": "이력",
  "nav.config": "설정",
  "nav.layer2": "L2",
  "nav.bgp": "BGP",
  "nav.speakers": "노드",
  "nav.configuration": "오브젝트",
  "nav.setup": "설정 시작",
  "nav.shadow": "섀도 모드",
  "nav.history": "전체 이력",
  "nav.diagnostics": "진단",

  "language.label": "언어",

  "theme.label": "테마",
  "theme.system": "시스템 설정",
  "theme.light": "라이트",
  "theme.dark": "다크",

  "footer.json": "이 페이지의 JSON: {path}",
  "footer.api": "OpenAPI 문서",
  "footer.download": "목록 전체 내려받기:",

  "crumbs.label": "경로",

  "pager.label": "페이지",
  "pager.range": "{total}개 중 {first}–{last}",
  "pager.page": "{page} / {pages}",
  "pager.previous": "이전",
  "pager.next": "다음",

  "strip.calm": "이상 없음",
  "strip.attention": "확인 필요 {count}건",
  "strip.services": "{total}개 중 {down}개 중단",

  "cached.since": "API 서버 연결 끊김: {since}부터",
  "cached.meaning":
    "API 서버가 응답하지 않습니다. 주소 광고는 계속되며, 변경 사항은 API 서버가 복구되면 적용됩니다.",

  "leadership.refused": "스탠바이, Lease 사용 불가",
  "leadership.nobody": "스탠바이, 현재 리더 없음",
  "leadership.taking": "리더로 전환 중",
  "leadership.unknown": "리더 확인 중",
  "leadership.alone": "Lease 없이 리더로 동작 중",
  "leadership.shadow": "섀도 모드",
  "leadership.isShadow":
    "현재 접속한 컨트롤러({self})는 섀도 모드로 동작하며 아무것도 쓰지 않습니다. 무엇이 달라지는지는 섀도 모드 페이지에서 볼 수 있습니다.",
  "leadership.isRefused":
    "API 서버가 Lease 요청을 거부했기 때문에 현재 접속한 컨트롤러({self})는 리더 역할을 넘겨받을 수 없습니다.",
  "leadership.isWithoutLeader":
    "현재 리더가 없습니다. 현재 접속한 컨트롤러({self})는 스탠바이입니다. 할당된 주소는 유지되고, 새 주소는 다음 리더가 할당합니다.",
  "leadership.isTaking":
    "현재 접속한 컨트롤러({self})는 이전 Lease가 만료되면 리더가 됩니다. 그동안 할당된 주소는 유지되고 새 할당은 대기합니다.",
  "leadership.isAlone":
    "현재 접속한 컨트롤러({self})가 Lease 없이 리더로 동작합니다. 이 계정에 Lease 권한이 없습니다. 복제본을 늘리기 전에 이 릴리스의 Role을 적용하세요.",
  "leadership.isWaiting":
    "현재 접속한 컨트롤러({self})가 리더인지 아직 확인되지 않았습니다. 할당된 주소는 유지되고 새 할당은 대기합니다.",

  "stream.live": "실시간",
  "stream.waiting": "다시 연결 중",
  "stream.static": "정지 화면",

  "notice.away": "컨트롤러가 응답하지 않습니다. 화면은 그대로 두었으니 잠시 뒤 다시 시도하세요.",
  "notice.slow": "컨트롤러의 응답을 기다리는 중…",

  "column.state": "상태",
  "column.service": "서비스",
  "column.address": "주소",
  "column.pool": "풀",
  "column.announcer": "광고 노드",
  "column.owner": "관리 주체",
  "column.shares": "처리 노드",
  "shares.none": "광고 노드",
  "shares.many": "노드 {count}개, 각 {least}~{most}%",
  "column.ports": "포트",
  "column.endpoints": "준비된 파드",
  "column.policy": "트래픽 정책",
  "column.age": "경과",
  "column.node": "노드",
  "column.why": "이유",

  "announcer.nobody": "없음",
  "announcer.unknown": "알 수 없음",

  "nodes.count": "노드 {count}개",
  "nodes.more": "외 {count}개",

  "menu.label": "계정, 매뉴얼, 언어, 테마",
  "menu.manual": "매뉴얼",

  "message.home": "개요로 가기",
  "message.notFoundTitle": "찾을 수 없음",
  "message.notFound": "{path} 페이지가 없습니다.",
  "message.noPool": "“{name}” 풀이 없거나 설정이 거부되었습니다.",
  "message.noSpeaker": "{name} 노드에 스피커가 없습니다.",
  "message.noService": "LoadBalancer 타입의 {name} 서비스가 없습니다.",
  "message.invalidTitle": "페이지 주소가 올바르지 않습니다",
  "message.invalid": "“{name}” 값이 “{value}”입니다. 허용되는 값: {allowed}",
  "message.failedTitle": "페이지를 표시하지 못했습니다",
  "message.failed": "프로그램 오류이며 컨트롤러 로그에 기록했습니다. 주소 광고에는 영향이 없습니다.",
  "message.forbiddenTitle": "거부됨",
  "message.forbidden": "다른 사이트에서 온 요청입니다.",

  "search.submit": "검색",
  "search.nothing": "“{search}” 검색 결과가 없습니다",

  "find.label": "검색 (Ctrl K)",
  "find.title": "검색: {text}",
  "find.address": "주소",
  "find.free": "남은 주소",
  "find.heldBack": "할당 보류",
  "find.host": "다른 호스트",
  "find.service": "서비스",
  "find.pool": "풀",
  "find.node": "노드",
  "find.peer": "피어",
  "find.history": "이력에서 찾기",
  "stale.since": "{time} 이후 컨트롤러와 연결이 끊겼습니다",
  "stale.meaning": "이 페이지는 그때의 상태를 보여 줍니다. 컨트롤러가 다시 응답하면 갱신됩니다.",
  "notice.unanswered":
    "응답이 없어 요청이 처리되었는지 알 수 없습니다. 다시 보내 확인하세요. 같은 작업이 두 번 실행되지는 않습니다.",
  "find.more": "결과 더 보기",
  "find.none": "일치하는 서비스, 풀, 노드, 피어가 없습니다.",
};
