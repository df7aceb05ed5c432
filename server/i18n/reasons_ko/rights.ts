import type { ReasonCode } from "#core/reason/mod.ts";

export const rightsKo = {
  "right.controller-services":
    "{part}에 {verb} {resource} 권한이 없습니다. 서비스를 볼 수 없어 새 서비스에 주소를 할당하지 못합니다. 이미 할당한 주소는 유지됩니다",
  "right.service-status":
    "{part}에 {verb} {resource} 권한이 없습니다. 서비스에 주소를 기록할 수 없어 새 서비스가 계속 대기(pending) 상태입니다",
  "right.namespaces":
    "{part}에 {verb} {resource} 권한이 없습니다. 라벨로 네임스페이스를 선택하는 풀이 어떤 네임스페이스에도 적용되지 않습니다",
  "right.controller-nodes":
    "{part}에 {verb} {resource} 권한이 없습니다. 주소를 광고하는 노드와 그 이유를 콘솔에 표시할 수 없습니다",
  "right.controller-endpoints":
    "{part}에 {verb} {resource} 권한이 없습니다. 서비스의 엔드포인트 수를 콘솔에 표시할 수 없습니다",
  "right.api-endpoints":
    "{part}에 {verb} {resource} 권한이 없습니다. metallb.io/endpoints-from으로 서비스에 엔드포인트를 줄 수 없습니다",
  "right.controller-pods":
    "{part}에 {verb} {resource} 권한이 없습니다. 스피커를 찾을 수 없어 콘솔에 표시되지 않습니다",
  "right.read-events": "{part}에 {verb} {resource} 권한이 없습니다. 서비스 이벤트가 콘솔에 표시되지 않습니다",
  "right.controller-secrets":
    "{part}에 {verb} {resource} 권한이 없습니다. 웹훅 인증서와 스피커 공유 키를 만들거나 저장할 수 없습니다",
  "right.mark-pods":
    "{part}에 {resource} {verb} 권한이 없어 다운된 노드의 파드를 NotReady로 설정하지 못합니다",
  "right.safe-mode": "{part}에 {verb} {resource} 권한이 없습니다. 안전 모드가 켜져도 알지 못합니다",
  "right.address-record":
    "{part}에 metallb-addresses 컨피그맵의 {verb} 권한이 없습니다. 재시작하면 삭제된 서비스의 이전 주소를 기억하지 못합니다",
  "right.leases":
    "{part}에 {verb} {resource} 권한이 없습니다. 리더를 선출할 수 없어 컨트롤러가 하나일 때만 동작합니다",
  "right.write-events":
    "{part}에 {verb} {resource} 권한이 없습니다. 이벤트를 기록할 수 없습니다. 로그와 콘솔에서 확인하세요",
  "right.controller-token-reviews":
    "{part}에 {verb} {resource} 권한이 없습니다. 아무도 콘솔에 로그인할 수 없습니다",
  "right.speaker-token-reviews":
    "{part}에 {verb} {resource} 권한이 없습니다. 스피커가 상태 요청을 모두 거부하므로 콘솔에 이 스피커의 정보가 표시되지 않습니다",
  "right.access-reviews": "{part}에 {verb} {resource} 권한이 없습니다. HTTPS로 메트릭을 읽을 수 없습니다",
  "right.webhooks":
    "{part}에 {verb} {resource} 권한이 없습니다. API 서버에 웹훅 인증서를 등록할 수 없어 웹훅이 호출되지 않습니다",
  "right.pool-definition":
    "{part}에 {verb} {resource} 권한이 없습니다. 풀을 모두 삭제해도 서비스가 한동안 주소를 유지합니다",
  "right.pool-reservations":
    "{part}에 {verb} {resource} 권한이 없습니다. 서비스의 주소 예약이 저장되지 않아 서비스를 삭제하면 예약도 사라집니다",
  "right.rejected-changes":
    "{part}에 {verb} {resource} 권한이 없습니다. 거부된 변경이 객체에 표시되지 않습니다",
  "right.pool-status":
    "{part}에 {verb} {resource} 권한이 없습니다. 사용 중인 주소 수가 풀의 status에 표시되지 않습니다",
  "right.pools": "{part}에 {verb} {resource} 권한이 없습니다. IPAddressPool을 변경해도 적용되지 않습니다",
  "right.speaker-services":
    "{part}에 {verb} {resource} 권한이 없습니다. 서비스를 볼 수 없어 스피커가 재시작하면 아무 서비스도 광고하지 않습니다",
  "right.speaker-endpoints":
    "{part}에 {verb} {resource} 권한이 없습니다. 엔드포인트를 볼 수 없어 스피커가 재시작하면 아무 서비스도 광고하지 않습니다",
  "right.speaker-nodes":
    "{part}에 {verb} {resource} 권한이 없습니다. 노드를 볼 수 없어 스피커가 재시작하면 광고 노드를 선출하지 못합니다",
  "right.speaker-pods":
    "{part}에 {verb} {resource} 권한이 없습니다. 다른 스피커를 찾을 수 없어 두 노드가 같은 주소를 광고할 수 있습니다",
  "right.passwords":
    "{part}에 {verb} {resource} 권한이 없습니다. BGPPeer의 암호를 읽을 수 없어 세션이 연결되지 않습니다",
  "right.l2-advertisements":
    "{part}에 {verb} {resource} 권한이 없습니다. L2Advertisement를 변경해도 적용되지 않습니다",
  "right.bgp-advertisements":
    "{part}에 {verb} {resource} 권한이 없습니다. BGPAdvertisement를 변경해도 적용되지 않습니다",
  "right.peers": "{part}에 {verb} {resource} 권한이 없습니다. BGPPeer를 변경해도 적용되지 않습니다",
  "right.bfd-profiles":
    "{part}에 {verb} {resource} 권한이 없습니다. BFDProfile을 지정한 BGPPeer가 거부됩니다",
  "right.communities":
    "{part}에 {verb} {resource} 권한이 없습니다. 커뮤니티를 별칭으로 지정한 BGPAdvertisement가 거부됩니다",
  "right.configuration-states":
    "{part}에 {verb} {resource} 권한이 없습니다. ConfigurationState에 구성이 유효한지 표시되지 않습니다",
  "right.l2-statuses":
    "{part}에 {verb} {resource} 권한이 없습니다. ServiceL2Status에 광고 노드가 표시되지 않습니다. 광고는 계속됩니다",
  "right.bgp-statuses":
    "{part}에 {verb} {resource} 권한이 없습니다. ServiceBGPStatus와 BGPSessionState가 갱신되지 않습니다. 광고는 계속됩니다",
  "right.other": "{part}에 {verb} {resource} 권한이 없습니다. 이 권한이 필요한 기능이 동작하지 않습니다",
} satisfies Partial<Record<ReasonCode, string>>;
