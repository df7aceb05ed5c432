import type { ReasonCode } from "#core/reason/mod.ts";

export const rulesKo = {
  "rule.field-type": "{value} 값은 객체가 아닙니다",
  "rule.field-type-2": "{value} 값은 문자열이 아닙니다",
  "rule.field-type-3": "{value} 값은 true도 false도 아닙니다",
  "rule.field-type-4": "null은 객체가 아닙니다",
  "rule.field-type-5": "{value} 값은 목록이 아닙니다",
  "rule.field-range": "{value} 값은 {min}~{max} 사이의 정수가 아닙니다",
  "rule.field-missing": "값이 없습니다",
  "rule.list-duplicate": '"{text}" 값이 {path}[{first}]에 이미 있습니다. 항목마다 한 번만 쓸 수 있습니다',
  "rule.name-missing": "객체에 이름이 없습니다",
  "rule.name-duplicate": '"{name}" {kind} 객체가 하나 더 있습니다',
  "rule.object-too-many": "이 종류의 객체가 {count}개입니다. {objectsMax}개까지 지원합니다",
  "rule.selector-duplicate": "{path}[{first}]와 같은 셀렉터입니다. 한 번만 쓸 수 있습니다",
  "rule.selector-duplicate-2": "{path}[{first}]와 같은 조건입니다. 한 번만 쓸 수 있습니다",
  "rule.selector-operator": '"{operator}" 연산자는 없습니다. 허용되는 연산자: {operators}',
  "rule.selector-values": "{operator} 연산자에는 값이 필요한데 {count}개입니다",
  "rule.selector-no-values": "{operator} 연산자에는 값을 쓰지 않는데 {count}개가 있습니다",
  "rule.selector-key": "{key} 값은 레이블 키가 아닙니다. name이나 prefix.example.org/name 형식으로 쓰세요",
  "rule.selector-value":
    '{value} 값은 레이블 값이 아닙니다. 영문자, 숫자, "-", "_", "."로 63자까지 쓸 수 있고, 처음과 끝은 영문자나 숫자여야 합니다',
  "rule.range-form": "{text} 값은 CIDR도 범위도 아닙니다. 처음-끝(처음 <= 끝)이나 CIDR로 쓰세요",
  "rule.range-single": "{text} 값은 단일 주소입니다. {prefix} 형식으로 쓰세요",
  "rule.range-start":
    "{text} 값은 범위가 아닙니다. 시작 {start} 값이 IP 주소가 아닙니다. 처음-끝(처음 <= 끝)이나 CIDR로 쓰세요",
  "rule.range-end":
    "{text} 값은 범위가 아닙니다. 끝 {end} 값이 IP 주소가 아닙니다. 처음-끝(처음 <= 끝)이나 CIDR로 쓰세요",
  "rule.range-families":
    "{text} 값은 범위가 아닙니다. 한쪽은 IPv4이고 다른 쪽은 IPv6입니다. IP 패밀리마다 범위를 따로 쓰세요",
  "rule.range-reversed":
    "{text} 값은 범위가 아닙니다. 시작이 끝보다 큽니다. 처음-끝(처음 <= 끝)이나 CIDR로 쓰세요",
  "rule.range-look-alike":
    '{text} 값은 범위가 아닙니다. "{plain}" 자리에 "{character}" ({point}) 문자가 있습니다',
  "rule.range-invisible": "{text} 값은 범위가 아닙니다. {after} 뒤에 보이지 않는 문자({point})가 있습니다",
  "rule.range-invisible-first": "{text} 값은 범위가 아닙니다. 맨 앞에 보이지 않는 문자({point})가 있습니다",
  "rule.pool-empty": "주소가 없습니다. 처음-끝이나 CIDR 형식으로 범위를 하나 이상 쓰세요",
  "rule.pool-too-many-ranges":
    "항목이 {count}개입니다. {rangesMax}개까지 지원합니다. 이웃한 주소를 한 범위로 쓰거나 풀을 나누세요",
  "rule.pool-overlap":
    '{range} 범위가 IPAddressPool "{pool}"의 {otherRange} 범위와 {overlap}에서 겹칩니다. 주소는 한 풀에만 있을 수 있습니다',
  "rule.pool-overlap-itself":
    "{range} 범위가 spec.addresses[{index}]의 {otherRange} 범위와 {overlap}에서 겹칩니다. 주소는 한 범위에만 있을 수 있습니다",
  "rule.pool-aggregate-too-wide":
    '이 풀을 광고하는 BGPAdvertisement "{ad}"의 spec.{field} 값({length})이 IPAddressPool "{pool}"의 {prefix}보다 짧아 풀 밖의 주소까지 광고합니다. 범위를 빼거나 광고 설정을 먼저 바꾸세요',
  "rule.pool-local-pref-conflict":
    'BGPAdvertisement "{first}" 설정과 "{second}" 설정이 이 풀을 서로 다른 localPref로 광고합니다({firstLocalPref}, {secondLocalPref}). localPref를 같게 하거나 하나만 풀을 선택하게 하세요',
  "rule.pool-echo":
    'BGPAdvertisement "{ad}" 설정이 이 풀을 BGPPeer "{peer}"에 보내는데, BFDProfile "{profile}"의 echoMode는 IPv6와 함께 쓸 수 없습니다. 먼저 echoMode를 false로 바꾸세요',
  "rule.exclude-outside": "{text} 값에는 풀({own})의 주소가 없습니다. 풀에 있는 주소만 제외하세요",
  "rule.reservation-outside": "{service} 서비스에 예약된 {outside} 주소가 풀({own})에 없습니다",
  "rule.reservation-excluded": "{text} 예약의 주소를 {exclude} 어노테이션이 제외합니다. 한쪽에만 쓰세요",
  "rule.reservation-duplicate":
    "{service} 서비스가 두 번 나옵니다. 주소를 한 항목에 쓰세요: namespace/name=address,address",
  "rule.reservation-malformed":
    "{text} 값은 예약이 아닙니다. namespace/name=address나 namespace/name=address,address 형식으로 쓰세요",
  "rule.reservation-address": "{text} 값은 예약이 아닙니다. {part} 값이 IP 주소가 아닙니다",
  "rule.reservation-family":
    "{text} 예약에 같은 체계의 주소가 둘 있습니다. 서비스는 IPv4와 IPv6 주소를 하나씩만 가질 수 있습니다",
  "rule.reuse-after-malformed": "{text} 값은 0s~{most} 사이의 시간이 아닙니다. 30s, 10m, 1h30m처럼 쓰세요",
  "rule.quota-malformed":
    "{part} 값은 한도가 아닙니다. 모든 네임스페이스의 한도 하나(예: 10)나 team-a=10,*=5 형식으로 쓰세요",
  "rule.quota-duplicate":
    "{part} 한도는 이미 정해져 있습니다. 모든 네임스페이스의 한도 하나(예: 10)나 team-a=10,*=5 형식으로 쓰세요",
  "rule.on-removal-unknown": "{text} 값은 keep도 release도 아닙니다",
  "rule.failback-malformed":
    "{text} 값은 immediate, never, 또는 30s, 10m, 1h30m 같은 0s~{most} 사이의 시간이 아닙니다",
  "rule.spread-unknown":
    "{text} 값은 없습니다. 쓸 수 있는 값은 bounded뿐입니다. MetalLB의 순서를 쓰려면 어노테이션을 빼세요",
  "rule.connected-route-malformed": "{text} 값은 true도 false도 아닙니다",
  "rule.endpoint-delay-malformed": "{text} 값은 2s, 500ms, 1m 같은 0s~{most} 사이의 시간이 아닙니다",
  "rule.advertisement-prepend-twice":
    "{count} 값이 metallb.io/as-path-prepend 어노테이션의 값({annotated})과 다릅니다. 둘 중 하나를 지우세요",
  "rule.advertisement-selectors-with-aggregation":
    "{length} 값은 spec.serviceSelectors와 함께 쓸 수 없습니다. 집계하면 선택하지 않은 서비스까지 광고합니다. 빼거나 {full} 값으로 쓰세요",
  "rule.advertisement-community-unknown":
    '"{text}" 값은 65000:100 같은 커뮤니티도 Community 객체의 별칭도 아닙니다. 있는 별칭: {known}',
  "rule.advertisement-local-pref-conflict":
    '{localPref} 값이 BGPAdvertisement "{otherAdvertisement}"의 {otherLocalPref} 값과 다른데, 둘 다 IPAddressPool "{pool}"의 같은 프리픽스를 같은 노드에서 같은 피어로 광고합니다. localPref를 같게 하거나 집계 길이, 피어, 노드를 다르게 하세요',
  "rule.advertisement-aggregation-too-short":
    '{length} 값이 IPAddressPool "{pool}"의 {prefix}보다 짧아 풀 밖의 주소까지 광고합니다. {shortest}~{longest} 사이의 값을 쓰세요',
  "rule.advertisement-echo":
    'IPAddressPool "{pool}"에 IPv6 주소가 있는데, BGPPeer "{peer}"의 BFDProfile "{profile}"에 있는 echoMode는 IPv6와 함께 쓸 수 없습니다. echoMode를 false로 바꾸거나 다른 피어만 지정하세요',
  "rule.community-form":
    '"{text}" 값은 BGP 커뮤니티가 아닙니다. A:B(65535까지)나 large:X:Y:Z(4294967295까지) 형식으로 쓰세요',
  "rule.community-large":
    '"{text}" 값이 "{first}" 문자로 시작합니다. 네 부분이면 "large"로 시작해야 합니다. A:B(65535까지)나 large:X:Y:Z(4294967295까지) 형식으로 쓰세요',
  "rule.community-number": '"{text}" 값의 "{bad}" 부분이 0~{max} 사이의 숫자가 아닙니다',
  "rule.community-name-missing": "별칭에 이름이 없습니다",
  "rule.community-duplicate":
    '"{name}" 별칭은 Community "{other}"에 이미 있습니다. 별칭은 한 번만 정의할 수 있습니다',
  "rule.community-duplicate-2": '"{name}" 별칭은 {path}에 이미 있습니다. 별칭은 한 번만 정의할 수 있습니다',
  "rule.neither-set": "{one} 필드와 {other} 필드가 모두 없습니다. 둘 중 하나만 써야 합니다",
  "rule.both-set": "{one} 필드와 {other} 필드가 모두 있습니다. 둘 중 하나만 써야 합니다",
  "rule.peer-my-asn-missing": "값이 없습니다. 1~{asnMax} 사이의 값을 쓰세요",
  "rule.peer-router-id": '"{text}" 값은 BGP 식별자가 아닙니다. 0이 아닌 IPv4 주소로 쓰세요(RFC 6286 §2.1)',
  "rule.peer-dynamic-asn": '"{dynamicASN}" 값은 "internal"도 "external"도 아닙니다',
  "rule.peer-multihop-ibgp":
    "값이 true인데 spec.peerASN과 spec.myASN이 같습니다({myASN}). iBGP 세션에는 이 제한이 없으므로 false로 쓰세요",
  "rule.peer-no-zone":
    "{written} 값은 링크 로컬 주소라서 노드의 인터페이스도 필요합니다. {address}%eth0처럼 쓰거나, unnumbered 피어라면 spec.interface만 쓰세요",
  "rule.peer-zone": "{written} 값은 링크 로컬 주소가 아니므로 존이 없습니다. {zone} 부분을 빼세요",
  "rule.peer-source-family":
    '"{sourceAddress}" 주소의 체계가 spec.peerAddress "{peerAddress}" 주소와 다릅니다',
  "rule.peer-hold-time": "hold time {holdTime} 값은 쓸 수 없습니다. 0s, 또는 3s~65535s 사이의 값을 쓰세요",
  "rule.peer-keepalive-time": "{keepaliveTime} 값이 hold time {holdTime}보다 깁니다. 보통 3분의 1로 씁니다",
  "rule.peer-duration-malformed": '"" 값은 시간이 아닙니다. 10s처럼 쓰거나 빼세요',
  "rule.peer-duration-malformed-2": "{text} 값은 시간이 아닙니다. 90s나 1m30s처럼 쓰세요",
  "rule.peer-connect-time": '"{text}" 값은 쓸 수 없습니다. 1s~65535s 사이의 초 단위 값을 쓰세요',
  "rule.peer-same-target":
    '{target} 피어는 같은 노드에서 BGPPeer "{other}" 객체가 이미 씁니다. 다른 노드를 선택하거나 주소, 포트, VRF를 바꾸세요',
  "rule.peer-bfd-profile-unknown": '올바른 BFDProfile "{bfdProfile}" 객체가 없습니다. 있는 프로필: {known}',
  "rule.peer-echo":
    'BFDProfile "{profile}"의 echoMode는 IPv6와 함께 쓸 수 없는데, BGPAdvertisement "{ad}" 설정이 IPv6 주소가 있는 IPAddressPool "{pool}" 풀을 BGPPeer "{peer}"에 보냅니다. echoMode를 false로 바꾸거나 광고 설정에 다른 피어만 지정하세요',
  "rule.peer-two-passwords": "spec.password와 spec.passwordSecret이 모두 있습니다. 하나만 쓰세요",
  "rule.peer-secret-unreadable":
    '시크릿 "{name}" 객체를 읽을 수 없습니다({unreadable}). 스피커가 네임스페이스의 시크릿을 get, list, watch할 수 있게 하세요',
  "rule.peer-secret-unknown":
    'BGPPeer의 네임스페이스에 시크릿 "{name}" 객체가 없습니다. {secretType} 타입으로 만들고 키 "password"를 넣으세요',
  "rule.peer-secret-type": '시크릿 "{name}"의 타입이 "{type}"입니다. {secretType} 타입이어야 합니다',
  "rule.peer-secret-no-password": '시크릿 "{name}"에 키 "password"가 없습니다',
  "rule.peer-password-long":
    "비밀번호가 {bytes}바이트입니다. 리눅스의 TCP MD5(RFC 2385)는 {passwordBytesMax}바이트까지 받습니다",
  "rule.annotation-number": "{text} 값은 쓸 수 없습니다. {least}부터 {most}까지의 정수를 쓰세요",
  "rule.annotation-flag": "{text} 값은 true도 false도 아닙니다",
  "rule.annotation-duration": "{text} 값은 쓸 수 없습니다. 0s~{most} 사이의 값을 쓰세요",
  "rule.connection-mode": "{text} 값은 active, passive, both 중 하나가 아닙니다",
  "rule.ttl-security": "{text} 값은 true도 false도 아닙니다",
  "rule.ttl-security-multihop":
    "값이 true이고 spec.ebgpMultiHop도 true입니다. 라우터를 거친 패킷이 모두 버려집니다",
  "rule.long-lived-without-restart": "spec.enableGracefulRestart가 필요한데 false입니다",
  "rule.node-asn": "{entry} 값은 AS 번호가 아닙니다. 1~{asnMax} 사이의 값을 쓰세요. BGPPeer의 값을 씁니다",
  "rule.node-address": "{entry} 값은 IP 주소가 아닙니다. BGPPeer의 값을 씁니다",
  "rule.node-router-id":
    "{entry} 값은 BGP 식별자가 아닙니다. 0이 아닌 IPv4 주소로 쓰세요(RFC 6286 §2.1). BGPPeer의 값을 씁니다",
  "rule.annotation-unknown-peer": '{entry} 값은 BGPPeer "{name}"의 것인데, 이 노드에는 그 피어가 없습니다',
  "rule.flag-malformed": "{text} 값은 true도 false도 아닙니다",
  "rule.external-ips-unknown": "{text} 값은 announce도 ignore도 아닙니다",
  "rule.interface-pattern":
    "{text} 값은 인터페이스가 아닙니다. eth0처럼 15자 이하의 이름을 쓰세요. *는 임의의 문자열, ?는 한 글자를 뜻합니다",
  "rule.interface-patterns-count":
    '패턴이 {count}개입니다. "eth*,eno1"처럼 쉼표로 구분해 1~{most}개를 쓸 수 있습니다',
  "rule.prefix-host-part":
    "{range} 값은 호스트 부분의 범위가 아닙니다. metallb.io/prefix-from을 쓸 때는 ::f0-::ff처럼 ::1부터의 하위 64비트만 쓰세요",
  "rule.prefix-without-ipv6":
    "프리픽스를 붙일 IPv6 범위가 풀에 없습니다. spec.addresses에 ::f0-::ff 같은 호스트 부분을 추가하세요",
  "rule.prefix-grace-malformed": "{text} 값은 올바른 기간이 아닙니다. 10m처럼 0s~{most} 범위로 쓰세요",
  "rule.prefix-grace-alone":
    "metallb.io/prefix-from 없이는 효과가 없습니다. 해당 어노테이션을 추가하거나 이 어노테이션을 지우세요",
  "rule.dhcp-with-ranges": "metallb.io/dhcp를 쓰는 풀에는 자체 범위를 둘 수 없습니다. addresses: []로 쓰세요",
  "rule.dhcp-with-setting":
    "DHCP에서는 서버가 주소를 관리하므로 {setting} 설정을 함께 쓸 수 없습니다. 둘 중 하나를 지우세요",
} satisfies Partial<Record<ReasonCode, string>>;
