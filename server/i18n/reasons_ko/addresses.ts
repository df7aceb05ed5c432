import type { ReasonCode } from "#core/reason/mod.ts";

export const addressesKo = {
  "service.not-load-balancer": 'spec.type 값이 LoadBalancer가 아니라 "{type}"입니다',
  "service.other-class":
    'spec.loadBalancerClass 값이 "{class}"입니다. 이 컨트롤러는 "{served}" 클래스를 처리합니다',
  "service.no-cluster-ip": "서비스에 아직 clusterIP가 없습니다",
  "service.cluster-ips-malformed":
    "spec.clusterIPs 값이 {text}입니다. 주소가 하나이거나 IPv4와 IPv6가 하나씩이어야 서비스의 IP 패밀리를 알 수 있습니다",
  "service.not-enough-cluster-ips":
    "spec.ipFamilyPolicy가 RequireDualStack인데 spec.clusterIPs 값이 {text}입니다. IPv4와 IPv6가 하나씩 있어야 합니다",
  "service.status-malformed":
    "status.loadBalancer.ingress 값이 {text}입니다. 주소 하나, 또는 IPv4와 IPv6를 하나씩 쓸 수 있습니다",
  "service.adopting": "컨트롤러가 방금 시작했습니다. 사용 중인 주소를 먼저 등록한 뒤 새 주소를 할당합니다",
  "service.following": "이 컨트롤러는 스탠바이입니다. 주소는 리더가 할당합니다",
  "service.left-alone":
    "할당할 주소가 생길 때까지 다른 프로그램이 준 {address} 주소를 status에 그대로 둡니다",
  "service.other-addresses-asked": "서비스가 {wanted} 주소를 요청했지만 현재 주소는 {held}입니다",
  "service.other-pool-asked":
    '서비스가 "{wanted}" 풀을 요청했지만 현재 주소 {address}의 풀은 "{actual}"입니다',
  "service.second-address-missing":
    "ipFamilyPolicy가 PreferDualStack이지만 {address} 외에 두 번째 주소가 없습니다: {details}",
  "service.required-address-missing":
    "ipFamilyPolicy가 RequireDualStack이지만 두 IP 패밀리를 모두 줄 수 있는 풀이 없습니다. 서비스는 {address} 주소를 유지합니다: {details}",
  "service.pool-deleted": "“{pool}” 풀이 삭제되어 서비스가 {address} 주소를 잃었습니다",
  "service.range-removed": "{address} 주소가 “{pool}” 풀에서 빠져 서비스가 그 주소를 잃었습니다",
  "service.assigned": '"{pool}" 풀에서 {address} 주소를 할당했습니다',
  "service.kept": '"{pool}" 풀의 {address} 주소를 계속 사용합니다',
  "pool.none": "컨트롤러의 네임스페이스에 IPAddressPool이 하나도 없습니다",
  "pool.chosen": '"{pool}" 풀에서 이 서비스에 할당합니다',
  "pool.unknown": '"{pool}" IPAddressPool이 없습니다. 사용할 수 있는 풀: {known}',
  "pool.exhausted": '"{pool}" 풀에 남은 {family} 주소가 없습니다. {total}개 중 {used}개를 쓰고 있습니다',
  "pool.sharing-policy":
    '"{pool}" 풀에 남은 주소가 없습니다. {holder} 서비스가 같은 공유 키로 {address} 주소를 쓰지만 externalTrafficPolicy나 셀렉터가 다릅니다. 공유하려면 둘 다 Cluster로 하거나, 둘 다 Local로 하고 셀렉터를 맞추세요',
  "pool.sharing-port":
    '"{pool}" 풀에 남은 주소가 없습니다. {holder} 서비스가 같은 공유 키로 {address} 주소를 쓰지만 {port} 포트가 겹칩니다. 공유하려면 서로 다른 포트를 쓰세요',
  "pool.exhausted-kept-back":
    '"{pool}" 풀에 남은 {family} 주소가 없습니다. {total}개 중 {used}개는 사용 중, {reserved}개는 다른 서비스에 예약되었거나 노드 또는 라우터의 주소, {cooling}개는 재사용 대기 중입니다',
  "pool.quota":
    '"{namespace}" 네임스페이스가 "{pool}" 풀의 쿼터를 모두 썼습니다. 사용 중 {held}개, 쿼터 {limit}개(metallb.io/quota-per-namespace)',
  "address.excluded": '"{pool}" 풀은 {address} 주소를 제외합니다(metallb.io/exclude-addresses)',
  "address.reserved": '"{pool}" 풀의 {address} 주소는 {service} 서비스에 예약되어 있습니다',
  "address.former": "서비스가 이전에 쓰던 {address} 주소를 돌려받습니다",
  "address.reused":
    "{address} 주소는 {service} 서비스가 마지막으로 사용했으므로, 그 클라이언트가 아직 이 주소로 접속할 수 있습니다",
  "address.cooling":
    '{address} 주소가 반납된 지 {seconds}초가 지나지 않았습니다. "{pool}" 풀은 그 뒤에 다시 할당합니다(metallb.io/reuse-after)',
  "address.kept-excluded":
    '"{pool}" 풀에서 {address} 주소가 제외되었습니다. 이 서비스는 반납할 때까지 계속 사용합니다',
  "address.kept-reserved":
    '"{pool}" 풀의 {address} 주소는 {service} 서비스에 예약되어 있습니다. 먼저 사용하던 이 서비스가 반납할 때까지 계속 사용합니다',
  "address.kept-removed":
    '{address} 주소는 더 이상 "{pool}" 풀에 없습니다. metallb.io/on-removal: keep 설정에 따라 이 서비스가 계속 사용합니다',
  "address.kept-pool-held":
    '{address} 주소를 계속 사용합니다. "{pool}" 풀은 적용되지 않은 상태입니다. 거부되었거나, 방금 삭제되었거나, 다른 모든 풀과 함께 없어졌습니다',
  "pool.held":
    '"{pool}" 풀이 거부되었거나 삭제되는 중입니다. 서비스는 주소를 계속 사용하며, 새로 할당하지 않습니다',
  "pool.one-family-only":
    '"{pool}" 풀에 남은 주소는 {family}뿐입니다. PreferDualStack에서는 IPv4와 IPv6가 모두 있는 풀이 우선합니다',
  "pool.no-family": '"{pool}" 풀에는 {family} 주소가 없습니다',
  "pool.not-auto-assign": '"{pool}" 풀은 autoAssign: false이므로 이 풀을 지정한 서비스에만 할당합니다',
  "pool.namespace-not-allowed": '"{pool}" 풀은 "{namespace}" 네임스페이스에 할당하지 않습니다',
  "pool.service-not-selected":
    '"{pool}" 풀은 레이블로 서비스를 선택하는데, 이 서비스에는 그 레이블이 없습니다',
  "pool.all-failed": "이 서비스에 주소를 할당할 수 있는 풀이 없습니다: {details}",
  "address.malformed": '"{text}" 값은 IP 주소가 아닙니다',
  "address.invisible-character":
    '"{text}" 값은 IP 주소가 아닙니다. 보이지 않는 문자({point})가 섞여 있습니다',
  "address.look-alike":
    '"{text}" 값은 IP 주소가 아닙니다. "{plain}" 자리에 비슷하게 생긴 "{character}" 문자({point})가 있습니다',
  "address.outside-pools": "{address} 주소는 어느 IPAddressPool에도 없습니다. 사용할 수 있는 범위: {ranges}",
  "address.other-pool": '{address} 주소는 "{actual}" 풀에 있지만 서비스가 요청한 풀은 "{wanted}"입니다',
  "address.two-pools":
    '{first} 주소는 "{firstPool}" 풀에, {second} 주소는 "{secondPool}" 풀에 있습니다. 같은 풀의 주소여야 합니다',
  "address.taken": "{address} 주소는 {holder} 서비스가 사용 중입니다",
  "address.port-taken": "{address} 주소를 공유할 수 없습니다. {port} 포트를 {holder} 서비스가 사용 중입니다",
  "address.sharing-key":
    '{address} 주소를 사용 중인 {holder} 서비스의 공유 키는 "{theirs}"이고, 이 서비스의 공유 키는 "{ours}"입니다',
  "address.sharing-policy":
    "{address} 주소를 공유하는 {holder} 서비스와 externalTrafficPolicy 또는 셀렉터가 다릅니다",
  "address.egress":
    "{address} 주소는 {holder} 서비스의 이그레스 주소이므로 다른 네임스페이스와 공유할 수 없습니다",
  "address.buggy":
    '{address} 주소는 .0 또는 .255로 끝나므로 "{pool}" 풀에서 할당하지 않습니다(avoidBuggyIPs)',
  "address.family": "서비스에는 {wanted} 주소가 필요한데, {address} 주소는 {actual}입니다",
  "address.same-family":
    "{first} 주소와 {second} 주소가 모두 {family}입니다. 주소 하나, 또는 IPv4와 IPv6를 하나씩 쓸 수 있습니다",
  "address.too-many": "주소를 {count}개 요청했습니다. 하나, 또는 IPv4와 IPv6를 하나씩 요청할 수 있습니다",
  "address.two-requests":
    "spec.loadBalancerIP와 metallb.io/loadBalancerIPs 어노테이션이 모두 있습니다. 하나만 쓰세요",
  "service.external-address":
    'spec.externalIPs의 {address} 주소는 "{pool}" 풀에 속하지만 이 풀은 외부 IP를 광고하지 않습니다. 풀에 metallb.io/external-ips: announce를 설정하거나 metallb.io/loadBalancerIPs에 쓰세요',
  "external.announced":
    '"{pool}" 풀의 metallb.io/external-ips: announce 설정에 따라 spec.externalIPs의 {address} 주소를 광고합니다',
  "external.no-pool":
    "spec.externalIPs의 {address} 주소는 어느 풀에도 없어서 광고하지 않습니다. 노드의 주소이거나 라우터가 전달하는 주소가 아니라면 풀에 추가하고 metallb.io/loadBalancerIPs로 요청하세요",
  "external.other-pool":
    'spec.externalIPs의 {address} 주소는 "{pool}" 풀에 있지만 서비스는 "{own}" 풀의 주소를 사용합니다. 모든 주소가 한 풀에 있어야 합니다',
  "external.reserved":
    "{address} 주소는 {service} 서비스가 spec.externalIPs 또는 다른 로드 밸런서를 통해 사용 중입니다",
  "external.kept":
    "{address} 주소는 {service} 서비스도 spec.externalIPs 또는 다른 로드 밸런서를 통해 사용하지만, 먼저 할당받은 이 서비스가 계속 사용합니다",
  "service.ip-ignored":
    "서비스의 metallb.io/ignore-load-balancer-ip 설정에 따라 spec.loadBalancerIP의 {address} 값을 무시합니다",
  "service.ip-ignored-by-pool":
    '"{pool}" 풀의 metallb.io/ignore-load-balancer-ip 설정에 따라 spec.loadBalancerIP의 {address} 값을 무시합니다',
  "service.fewer-addresses":
    "서비스가 이제 IP 패밀리마다 주소를 {count}개만 요청합니다(metallb.io/addresses)",
  "service.further-missing":
    "metallb.io/addresses로 요청한 {family} 주소 {count}개 중 {has}개만 할당되었습니다",
  "service.leased": "{address} 주소는 {server} DHCP 서버에서 임대했습니다(MAC {mac})",
  "prefix.unknown":
    '"{pool}" 풀은 {interface} 인터페이스의 IPv6 프리픽스를 사용하지만, 사용할 수 있는 프리픽스를 보고한 노드가 아직 없습니다',
  "prefix.current": '"{pool}" 풀은 노드의 {interface} 인터페이스에서 가져온 {prefix} 프리픽스를 사용합니다',
  "prefix.changed":
    "{interface} 인터페이스가 이제 {prefix} 프리픽스를 사용하므로 {address} 주소가 {successor} 주소로 바뀝니다",
  "prefix.former":
    "{address} 주소는 이전 프리픽스에 속합니다. metallb.io/prefix-grace-period가 끝날 때까지 {successor} 주소와 함께 광고합니다",
  "prefix.overlap":
    '"{other}" 풀과 겹치게 되므로 {interface} 인터페이스의 {prefix} 프리픽스를 사용하지 않습니다. 둘 중 한 풀의 범위를 바꾸세요',
  "pool.dhcp-limit": '"{pool}" 풀은 서비스마다 DHCP 임대를 하나씩, 모두 합쳐 최대 {most}개까지 받습니다',
  "dhcp.waiting":
    '"{pool}" 풀은 스피커가 {interface} 인터페이스의 DHCP 서버에서 주소를 임대하기를 기다립니다',
  "dhcp.no-answer":
    "{node} 노드의 {interface} 인터페이스에서 주소를 제안하는 DHCP 서버가 없습니다. 서버가 실행 중인지, 남은 주소가 있는지, {mac} MAC 주소를 허용하는지 확인하세요",
  "dhcp.refused": "{server} DHCP 서버가 {address} 주소를 거부했습니다({message})",
  "dhcp.expired": "{server} DHCP 서버가 갱신해 주지 않아 {address} 주소의 임대가 만료되었습니다",
  "dhcp.cannot-send": "{node} 노드가 {interface} 인터페이스로 DHCP 요청을 보낼 수 없습니다: {message}",
  "dhcp.address-in-use": "DHCP 서버가 준 {address} 주소는 이미 사용 중이어서({other}) 거절합니다",
  "dhcp.address-of-pool":
    'DHCP 서버가 준 {address} 주소는 "{other}" 풀에 속하므로 거절합니다. 서버의 할당 범위에서 이 풀의 주소를 빼세요',
  "dhcp.ended": '"{pool}" 풀에 {address} 주소의 DHCP 임대가 더 이상 없습니다',
  "address.kept-sharing":
    "{address} 주소를 공유하는 다른 서비스도 변경할 수 있도록 이 주소를 잠시 유지합니다: {details}",
  "dhcp.host-name": 'DHCP 클라이언트가 보내는 호스트 이름은 "{hostName}"입니다',
  "dhcp.host-name-taken":
    'metallb.io/dhcp-host-name의 호스트 이름 "{hostName}"은(는) {holder} 서비스가 쓰고 있어 사용하지 않습니다. 다른 이름을 지정하세요',
} satisfies Partial<Record<ReasonCode, string>>;
