/**
 * Every annotation of this product, by the kind of object. A row gives the parser, the spelling help, the field of the
 * console's form, and its line in docs/annotations.md.
 *
 * ```ts
 * serviceAnnotations.addressPool.read(service); // "first-pool" in either spelling, or undefined
 * poolAnnotations.reuseAfter.check(metadata, "pool", report); // milliseconds; a wrong value is reported, and reads as 0
 * ```
 */

import { limits } from "../limits.ts";
import { type Annotation, annotation, type Translated } from "./annotation.ts";
import * as lists from "./lists.ts";
import { returnVia } from "./return_via.ts";
import { routeFilters } from "./route_filters.ts";
import {
  addressCountUpTo,
  anyText,
  duration,
  flag,
  hostName,
  inAnyCase,
  interfaceName,
  nodeName,
  oneOf,
  poolName,
  wholeNumber,
} from "./values.ts";

/** An annotation that the product writes. Whoever stores something there also parses it. */
function state(
  word: string,
  help: Translated,
  more: { hasFormerName?: true } = {},
): Annotation<string | undefined> {
  return annotation(word, { value: anyText({ en: "", ko: "" }), isState: true, help, ...more });
}

/** The controller's own list rejects nothing: it drops what is malformed, and writes the annotation again. */
const recordedAddresses = lists.reservations({ perFamilyMax: Number.POSITIVE_INFINITY });

const serveFrom = annotation("serve-from", {
  value: oneOf(["announcer", "all-nodes"], "annotation.serve-from"),
  example: "all-nodes",
  label: { en: "Serve from", ko: "처리 노드" },
  help: {
    en: "With `all-nodes`, [every node handles](services.md#serve-an-address-from-all-nodes) a share of the connections. A value on the Service overrides the value on its advertisements. Requires NET_ADMIN",
    ko: "`all-nodes`이면 [모든 노드가 연결을 나누어 처리](services.md#모든-노드에서-트래픽-처리하기)합니다. 서비스의 값이 광고 설정의 값보다 우선합니다. NET_ADMIN이 필요합니다",
  },
});

export const serviceAnnotations = {
  addressPool: annotation("address-pool", {
    value: poolName,
    hasFormerName: true,
    label: { en: "Pool", ko: "풀" },
    help: {
      en: "The Service gets an address from this pool. An address from another pool is replaced",
      ko: "이 풀의 주소를 받습니다. 이미 다른 풀의 주소가 있으면 이 풀의 주소로 바꿉니다",
    },
  }),
  loadBalancerIps: annotation("loadBalancerIPs", {
    value: lists.requestedAddresses,
    example: "192.168.1.241",
    hasFormerName: true,
    foreignNames: {
      "kube-vip.io/loadbalancerIPs": "kube-vip",
      "lbipam.cilium.io/ips": "Cilium LB-IPAM",
      "io.cilium/lb-ipam-ips": "Cilium LB-IPAM",
      "projectcalico.org/loadBalancerIPs": "Calico",
      "purelb.io/addresses": "PureLB",
    },
    label: { en: "Address", ko: "주소" },
    help: {
      en: "The Service gets exactly these addresses. You cannot combine this annotation with `spec.loadBalancerIP`, which requests a single address",
      ko: "서비스가 여기에 지정한 주소를 받습니다. 주소가 하나이면 `spec.loadBalancerIP`로도 지정할 수 있지만, 둘을 함께 쓸 수는 없습니다",
    },
  }),
  sharingKey: annotation("allow-shared-ip", {
    value: anyText({ en: "any text, the sharing key", ko: "공유 키로 쓸 임의의 문자열" }),
    hasFormerName: true,
    foreignNames: {
      "lbipam.cilium.io/sharing-key": "Cilium LB-IPAM",
      "io.cilium/lb-ipam-sharing-key": "Cilium LB-IPAM",
      "purelb.io/allow-shared-ip": "PureLB",
    },
    label: { en: "Sharing key", ko: "공유 키" },
    help: {
      en: "Services with the same key can [share an address](addresses.md#request-another-address)",
      ko: "키가 같은 서비스끼리 [주소를 함께 쓸 수 있습니다](addresses.md#다른-ip-요청하기)",
    },
  }),
  addresses: annotation("addresses", {
    value: addressCountUpTo(limits.addressesPerFamilyMax),
    default: "1",
    label: { en: "Number of addresses", ko: "주소 개수" },
    help: {
      en: "The Service gets [this many addresses](layer2.md#several-addresses-for-one-service) of each IP family. You cannot combine this annotation with a sharing key",
      ko: "IP 패밀리마다 [여러 주소](layer2.md#서비스-하나에-여러-ip-할당하기)를 할당합니다. 공유 키와 함께 쓸 수 없습니다",
    },
  }),
  reserve: annotation("reserve", {
    value: flag("annotation.flag"),
    default: "false",
    help: {
      en: "After the Service is deleted, its address stays reserved for a Service with the same namespace and name",
      ko: "서비스를 삭제해도 네임스페이스와 이름이 같은 서비스를 위해 주소를 예약합니다",
    },
  }),
  acceptOutage: annotation("accept-outage", {
    value: flag("annotation.flag"),
    default: "false",
    help: {
      en: "Declares that the Service may be down during a node failure. The failure forecast then suggests no remedy for it",
      ko: "노드 장애 동안 서비스가 중단되어도 된다고 선언합니다. 장애 예측이 이 서비스에는 조치를 제안하지 않습니다",
    },
  }),
  ingress: annotation("ingress", {
    value: flag("annotation.flag"),
    help: {
      en: "Says whether the Pods of this LoadBalancer Service are [an ingress](dead_nodes.md#ingresses), whose connections may be redirected from a dead Pod to another one. If this annotation is not set, the Service's labels decide",
      ko: "이 LoadBalancer 서비스의 파드가 [인그레스](dead_nodes.md#인그레스)인지 지정합니다. 인그레스가 다운된 파드에 맺는 연결은 다른 파드로 보낼 수 있습니다. 이 어노테이션이 없으면 서비스의 레이블로 판단합니다",
    },
  }),
  ignoreLoadBalancerIp: annotation("ignore-load-balancer-ip", {
    value: flag("annotation.flag"),
    help: {
      en: "The controller ignores the Service's `spec.loadBalancerIP`. If this annotation is not set, the pool's annotation of the same name applies",
      ko: "`spec.loadBalancerIP`를 무시합니다. 이 어노테이션이 없으면 풀의 어노테이션을 따릅니다",
    },
  }),
  dhcpHostName: annotation("dhcp-host-name", {
    value: hostName,
    example: "printer",
    help: {
      en: "Sets the host name that the Service's [DHCP client](addresses.md#addresses-by-dhcp) sends",
      ko: "[DHCP 클라이언트](addresses.md#dhcp로-ip-받기)가 보내는 호스트 이름을 지정합니다",
    },
  }),
  announcedAgain: annotation("announced-again", {
    value: anyText({ en: "any text, such as the time", ko: "시각 등 임의의 문자열" }),
    help: {
      en: "Whenever the value changes, the announcing node sends gratuitous ARP or NDP messages again",
      ko: "값이 바뀔 때마다 광고 노드가 Gratuitous ARP 또는 NDP 메시지를 다시 보냅니다",
    },
  }),
  probe: annotation("probe", {
    value: anyText({ en: "any text, such as the time", ko: "시각 등 임의의 문자열" }),
    help: {
      en: "Whenever the value changes, the speakers [check the Service](troubleshooting.md#find-where-a-service-is-and-why-it-moved) immediately",
      ko: "값이 바뀔 때마다 스피커가 곧바로 [서비스를 점검](troubleshooting.md#서비스가-어느-노드에-있고-왜-이동했는지-확인하기)합니다",
    },
  }),
  deliveryCheck: annotation("delivery-check", {
    value: flag("annotation.flag"),
    default: "true",
    help: {
      en: "Allows speakers to send TCP SYNs to the Service for the [delivery check](promises.md#what-metallb-ts-does-by-itself). Endpoints that are not Pods are checked only if you set `true` explicitly",
      ko: "[노드가 트래픽을 전달하는지 점검](promises.md#metallb-ts가-자동으로-하는-일)하려고 스피커가 이 서비스에 SYN을 보낼 수 있습니다. 파드가 아닌 엔드포인트에는 직접 설정한 경우에만 보냅니다",
    },
  }),
  serveFrom,
  preferredNode: annotation("preferred-node", {
    value: nodeName,
    example: "node2",
    label: { en: "Preferred node", ko: "선호 노드" },
    help: {
      en: "At layer 2, [this node announces the address](layer2.md#move-an-address-to-a-node) whenever it can",
      ko: "L2에서 가능하면 [이 노드가 주소를 광고](layer2.md#ip를-특정-노드로-옮기기)합니다",
    },
  }),
  egress: annotation("egress", {
    value: flag("annotation.flag"),
    default: "false",
    foreignNames: { "kube-vip.io/egress": "kube-vip" },
    label: { en: "Use this address for egress", ko: "이 주소를 이그레스에 사용" },
    help: {
      en: "The Service's Pods use its address as the [source of outgoing connections](egress.md). Requires NET_ADMIN, and `metallb.io/allow-egress` on the pool",
      ko: "파드가 [서비스 주소를 출발지로 사용](egress.md)합니다. 풀의 `metallb.io/allow-egress`와 NET_ADMIN이 필요합니다",
    },
  }),
  egressTo: annotation("egress-to", {
    value: lists.destinations,
    example: "192.0.2.0/24",
    foreignNames: { "kube-vip.io/egress-allowed-networks": "kube-vip" },
    help: {
      en: "Limits `metallb.io/egress` to these destinations",
      ko: "`metallb.io/egress`를 이 목적지에만 적용합니다",
    },
  }),
  endpointsFrom: annotation("endpoints-from", {
    value: oneOf(["default/kubernetes"], "annotation.endpoints-from"),
    help: {
      en: "The Service gets [the API servers](services.md#give-the-api-servers-one-address) as endpoints. The Service must be in MetalLB's namespace and have no selector",
      ko: "[API 서버](services.md#api-서버에-ip-하나-지정하기)를 서비스의 엔드포인트로 사용합니다. MetalLB의 네임스페이스에 있고 셀렉터가 없는 서비스만 가능합니다",
    },
  }),
  allocatedFromPool: state(
    "ip-allocated-from-pool",
    { en: "The pool from which the Service's addresses were allocated", ko: "서비스의 주소가 속한 풀입니다" },
    { hasFormerName: true },
  ),
  onRemoval: state("on-removal", {
    en: "A copy of the pool's `keep` setting, which is needed after the pool has been deleted",
    ko: "풀의 `keep` 설정을 복사한 값입니다. 풀이 삭제된 뒤에 필요합니다",
  }),
  takenOverAt: state("taken-over-at", {
    en: "The time at which a controller took over from a failed leader. It is written on Services that are waiting for an address",
    ko: "대기 중인 서비스에 기록합니다. 컨트롤러가 장애가 난 컨트롤러의 역할을 넘겨받은 시각입니다",
  }),
  dhcpClient: state("dhcp-client", {
    en: "The identity of the Service's DHCP client. The annotation is never removed",
    ko: "DHCP 클라이언트의 식별 정보입니다. 삭제하지 않습니다",
  }),
};

export const poolAnnotations = {
  exclude: annotation("exclude-addresses", {
    value: lists.ranges,
    example: "192.168.1.245, 192.168.1.248/30",
    label: { en: "Never allocate", ko: "할당 제외 주소" },
    help: {
      en: "These addresses are not allocated and do not count as free",
      ko: "이 주소는 할당하지 않고, 남은 주소로도 세지 않습니다",
    },
  }),
  reservations: annotation("reservations", {
    value: lists.reservations({ perFamilyMax: 1 }),
    example: "shop/web=192.168.1.241",
    label: { en: "Reservations", ko: "예약" },
    help: {
      en: "Reserves each address for the named Service, even while that Service does not exist. To share an address, reserve it for several Services",
      ko: "이 이름의 서비스만 주소를 받습니다. 서비스를 삭제해도 예약은 유지됩니다. 한 주소를 여러 서비스에 예약해 함께 쓰게 할 수 있습니다",
    },
  }),
  reuseAfter: annotation("reuse-after", {
    value: duration("168h", "rule.reuse-after-malformed"),
    default: "0s",
    example: "10m",
    label: { en: "Cool-down before reuse", ko: "재사용 대기 시간" },
    help: {
      en: "A released address is not given to another Service for this time. A Service with the same namespace and name gets it back immediately",
      ko: "반납된 주소를 이 시간 동안 다른 서비스에 할당하지 않습니다. 네임스페이스와 이름이 같은 서비스는 바로 돌려받습니다",
    },
  }),
  quota: annotation("quota-per-namespace", {
    value: lists.quota,
    example: "team-a=10,*=5",
    label: { en: "Quota per namespace", ko: "네임스페이스별 쿼터" },
    help: {
      en: "Limits how many of the pool's addresses a namespace can use. A shared address counts once",
      ko: "한 네임스페이스가 가질 수 있는 주소 수입니다. 함께 쓰는 주소는 하나로 셉니다",
    },
  }),
  onRemoval: annotation("on-removal", {
    value: oneOf(["release", "keep"], "rule.on-removal-unknown"),
    default: "release",
    label: { en: "When an address leaves the pool", ko: "주소가 풀에서 빠질 때" },
    help: {
      en: "With `keep`, a Service keeps its address when the pool shrinks or is deleted",
      ko: "`keep`으로 설정하면 풀이 줄거나 삭제되어도 서비스가 주소를 유지합니다",
    },
  }),
  prefixFrom: annotation("prefix-from", {
    value: interfaceName,
    example: "eth0",
    label: { en: "IPv6 prefix from interface", ko: "IPv6 프리픽스를 가져올 인터페이스" },
    help: {
      en: "The pool's IPv6 ranges give only the host bits, and are combined with the [changing prefix](addresses.md#a-changing-ipv6-prefix) of this interface",
      ko: "풀의 IPv6 범위를 이 인터페이스의 [바뀌는 프리픽스](addresses.md#유동-ipv6-프리픽스)에 붙일 호스트 부분으로 사용합니다",
    },
  }),
  prefixGrace: annotation("prefix-grace-period", {
    value: duration("24h", "rule.prefix-grace-malformed"),
    default: "10m",
    help: {
      en: "Sets how long addresses in a previous prefix are still announced. Requires `metallb.io/prefix-from`",
      ko: "`metallb.io/prefix-from`과 함께 사용합니다. 이전 프리픽스의 주소를 계속 광고하는 시간입니다",
    },
  }),
  dhcp: annotation("dhcp", {
    value: interfaceName,
    example: "eth0",
    label: { en: "DHCP on interface (without addresses)", ko: "DHCP 인터페이스(주소는 비워 둠)" },
    help: {
      en: "The pool gets its addresses as [DHCP leases](addresses.md#addresses-by-dhcp) on this interface. Set `spec.addresses` to `[]`",
      ko: "이 인터페이스에서 [DHCP로 주소를 임대](addresses.md#dhcp로-ip-받기)합니다. `spec.addresses`는 `[]`로 설정하세요",
    },
  }),
  externalIps: annotation("external-ips", {
    value: oneOf(["ignore", "announce"], "rule.external-ips-unknown"),
    default: "ignore",
    label: { en: "External IPs of Services", ko: "서비스의 외부 IP" },
    help: {
      en: "With `announce`, speakers also announce addresses of this pool that a Service lists in [`spec.externalIPs`](services.md#announce-external-ips), if the Service may use the pool",
      ko: "`announce`로 설정하면 이 풀을 쓸 수 있는 서비스의 [`spec.externalIPs`](services.md#외부-ip-광고하기)에 있는 풀의 주소를 광고합니다",
    },
  }),
  ignoreLoadBalancerIp: annotation("ignore-load-balancer-ip", {
    value: flag("rule.flag-malformed"),
    default: "false",
    label: { en: "Ignore spec.loadBalancerIP", ko: "spec.loadBalancerIP 무시" },
    help: {
      en: "The controller ignores [`spec.loadBalancerIP`](addresses.md#other-programs-that-write-to-a-service) on the pool's Services",
      ko: "이 풀을 쓰는 서비스의 [`spec.loadBalancerIP`](addresses.md#다른-프로그램이-서비스를-수정할-때)를 무시합니다",
    },
  }),
  returnVia: annotation("return-via", {
    value: returnVia,
    example: "10.20.0.1",
    label: { en: "Gateway for replies", ko: "응답 게이트웨이" },
    help: {
      en: "[Replies from the pool's addresses](topologies.md#a-second-card) leave through this gateway, or through the BGP peers, instead of the default route. Requires NET_ADMIN",
      ko: "[풀의 주소에서 나가는 응답](topologies.md#두-번째-nic)을 기본 경로 대신 이 게이트웨이나 BGP 피어로 보냅니다. NET_ADMIN이 필요합니다",
    },
  }),
  allowEgress: annotation("allow-egress", {
    value: flag("rule.flag-malformed"),
    default: "false",
    label: { en: "Allow egress", ko: "이그레스 허용" },
    help: {
      en: "Allows Pods to use the pool's addresses as the [source of outgoing connections](egress.md)",
      ko: "파드가 [풀의 주소를 출발지로 사용](egress.md)할 수 있습니다",
    },
  }),
  egressSlices: state("egress-slices", {
    en: "The source port range that each node uses for egress",
    ko: "각 노드가 이그레스에 쓰는 출발지 포트 범위입니다",
  }),
  recorded: annotation("reserved-by-services", {
    value: recordedAddresses,
    isState: true,
    help: {
      en: "The current or last addresses of Services with `metallb.io/reserve`. Delete an entry to end its reservation",
      ko: "`metallb.io/reserve`를 쓴 서비스의 현재 또는 마지막 주소입니다. 항목을 지우면 예약이 끝납니다",
    },
  }),
  announcedExternal: annotation("announced-external-ips", {
    value: recordedAddresses,
    isState: true,
    help: {
      en: "The external IPs that speakers announce. The list is stored on the pool so that the owner of a Service cannot change it",
      ko: "스피커가 광고하는 외부 IP입니다. 서비스 소유자가 고칠 수 없도록 풀에 기록합니다",
    },
  }),
  // The controller stores what speakers learn from the network, so every process reads the same ranges from the object.
  currentPrefix: state("current-prefix", {
    en: "The current IPv6 prefix, and former ones that are still announced",
    ko: "현재 IPv6 프리픽스와 아직 광고 중인 이전 프리픽스입니다",
  }),
  leases: state("dhcp-leases", {
    en: "The DHCP client and lease of each Service",
    ko: "서비스별 DHCP 클라이언트와 임대 정보입니다",
  }),
  dhcpSeed: state("dhcp-seed", {
    en: "The value from which the MACs of new DHCP clients are derived",
    ko: "새 DHCP 클라이언트의 MAC을 만들 때 쓰는 값입니다",
  }),
};

const failbackWords = new Map([
  ["immediate", 0],
  ["never", Number.POSITIVE_INFINITY],
]);

export const l2Annotations = {
  failback: annotation("failback", {
    value: inAnyCase(duration("168h", "rule.failback-malformed", failbackWords)),
    default: "immediate",
    example: "10m",
    help: {
      en: "Sets when a recovered node gets its addresses back. With `immediate`, they return at once, as in MetalLB. With `never`, they stay for as long as the current node can announce them. With a duration, they return after the node has been stable for that long",
      ko: "복구된 노드가 주소를 되찾는 시점을 정합니다. `immediate`이면 MetalLB처럼 즉시 되찾습니다. `never`이면 현재 노드가 광고할 수 있는 한 주소를 옮기지 않습니다. 기간을 지정하면 노드가 그 시간 동안 안정적으로 동작한 뒤에 되찾습니다",
    },
  }),
  spread: annotation("spread", {
    value: oneOf(["bounded"], "rule.spread-unknown"),
    help: {
      en: "No node announces more than 1.25 times the average number of addresses. Without this annotation, a hash alone distributes them",
      ko: "어떤 노드도 평균의 1.25배보다 많은 주소를 광고하지 않습니다. 이 어노테이션이 없으면 해시만으로 주소를 분배합니다",
    },
  }),
  requireConnectedRoute: annotation("require-connected-route", {
    value: flag("rule.connected-route-malformed"),
    default: "false",
    help: {
      en: "The election prefers nodes that have a connected route to the address on an advertised interface",
      ko: "광고 인터페이스에 주소로 직접 연결된 경로가 있는 노드가 우선합니다",
    },
  }),
  endpointDelay: annotation("endpoint-delay", {
    value: inAnyCase(duration("1m", "rule.endpoint-delay-malformed")),
    default: "0s",
    example: "2s",
    help: {
      en: "With `externalTrafficPolicy: Local`, the election ranks a node lower for this long after it gets its first endpoint, because its kube-proxy may not know the endpoint yet",
      ko: "`externalTrafficPolicy: Local`에서 노드에 첫 엔드포인트가 생긴 뒤 이 시간 동안 그 노드의 선출 순위를 낮춥니다. kube-proxy가 엔드포인트를 아직 모를 수 있기 때문입니다",
    },
  }),
  interfaces: annotation("interfaces", {
    value: lists.interfacePatterns,
    example: "eth*,eno1",
    label: { en: "Interfaces by pattern", ko: "인터페이스 패턴" },
    help: {
      en: "Selects [interfaces by pattern](layer2.md#choose-the-interfaces)",
      ko: "[패턴으로 인터페이스](layer2.md#인터페이스-고르기)를 선택합니다",
    },
  }),
  serveFrom,
};

export const bgpAnnotations = {
  asPathPrepend: annotation("as-path-prepend", {
    value: wholeNumber(0, 10),
    default: "0",
    example: "2",
    label: { en: "AS path prepends", ko: "AS 경로 프리펜드" },
    help: {
      en: "Prepends the node's AS number this many more times for eBGP peers, so that they prefer other paths",
      ko: "외부 피어에 노드의 AS를 이 횟수만큼 더 보내 다른 경로를 우선하게 합니다",
    },
  }),
  med: annotation("med", {
    value: wholeNumber(0, 0xffff_ffff),
    example: "50",
    label: { en: "MED", ko: "MED 값" },
    help: {
      en: "Sets the multi-exit discriminator (MED). Among the paths from one AS, routers prefer the path with the lowest MED",
      ko: "같은 AS에서 온 경로 중 MED가 가장 작은 것을 라우터가 우선합니다",
    },
  }),
  weightByEndpoints: annotation("weight-by-endpoints", {
    value: flag("rule.annotation-flag"),
    default: "false",
    label: { en: "Weight by Pods", ko: "파드 수로 가중치" },
    help: {
      en: "With `externalTrafficPolicy: Local`, each node sends its number of ready Pods as link bandwidth, so that routers give every Pod the same share",
      ko: "`externalTrafficPolicy: Local`에서 노드마다 준비된 파드 수를 링크 대역폭으로 보내, 라우터가 모든 파드에 트래픽을 균등하게 분배하게 합니다",
    },
  }),
  serveFrom,
};

/** RFC 9494 §3.1: 24 bits of seconds. */
const staleSecondsMax = 0xff_ffff;

export const peerAnnotations = {
  connection: annotation("connection-mode", {
    value: oneOf(["active", "passive", "both"], "rule.connection-mode"),
    default: "active",
    help: {
      en: "With `active`, the speaker connects to the router. With `passive`, it listens on TCP port 179 of `sourceAddress`, or of all addresses if that field is not set. With `both`, either side may connect (RFC 4271 §6.8)",
      ko: "`active`이면 스피커가 라우터에 연결합니다. `passive`이면 `sourceAddress`(없으면 모든 주소)의 TCP 179 포트에서 연결을 기다립니다. `both`이면 어느 쪽이든 연결을 시작할 수 있습니다(RFC 4271 §6.8)",
    },
  }),
  ttlSecurity: annotation("ttl-security", {
    value: flag("rule.ttl-security"),
    default: "false",
    help: {
      en: "Drops packets with a TTL below 255 (GTSM, RFC 5082). The router must send with TTL 255: use `ttl-security hops 1` in FRR, or `ttl security on` in BIRD. You cannot combine this annotation with `ebgpMultiHop`",
      ko: "TTL이 255보다 작은 패킷을 버립니다(GTSM, RFC 5082). 라우터도 255로 보내야 합니다. FRR은 `ttl-security hops 1`, BIRD는 `ttl security on`을 설정하세요. `ebgpMultiHop`과 함께 쓸 수 없습니다",
    },
  }),
  gracefulShutdown: annotation("graceful-shutdown-time", {
    value: inAnyCase(duration("30s", "rule.annotation-duration")),
    default: "0s",
    example: "5s",
    help: {
      en: "Before a planned stop, routes carry GRACEFUL_SHUTDOWN (RFC 8326) for this time. For 5s or more, raise the Helm value `speaker.terminationGracePeriodSeconds` above it",
      ko: "계획된 종료 전에 이 시간 동안 경로에 GRACEFUL_SHUTDOWN(RFC 8326)을 붙입니다. 5s 이상이면 Helm 값 `speaker.terminationGracePeriodSeconds`를 이보다 길게 설정하세요",
    },
  }),
  longLived: annotation("long-lived-stale-time", {
    value: inAnyCase(duration(`${staleSecondsMax}s`, "rule.annotation-duration")),
    example: "1h",
    help: {
      en: "After a graceful restart has timed out, the router may keep the routes for this long as a last resort (RFC 9494). Requires `enableGracefulRestart`",
      ko: "`enableGracefulRestart`와 함께 사용합니다. 다른 경로가 없으면 라우터가 이 시간만큼 경로를 더 유지할 수 있습니다(RFC 9494)",
    },
  }),
  acceptRoutes: annotation("accept-routes", {
    value: routeFilters,
    example: "10.0.0.0/8 le 24, 0.0.0.0/0",
    label: { en: "Routes to accept", ko: "받을 경로" },
    help: {
      en: "Nodes install the [router's routes](bgp.md#routes-from-the-router) that match this filter. Requires `--net-admin`",
      ko: "조건에 맞는 [라우터의 경로](bgp.md#라우터에서-받는-경로)를 노드에 설치합니다. `--net-admin`이 필요합니다",
    },
  }),
  acceptRoutesLimit: annotation("accept-routes-limit", {
    value: wholeNumber(1, 10_000),
    default: "1000",
    help: {
      en: "A node installs at most this many matching routes from the peer",
      ko: "노드가 이 피어에서 받는, 조건에 맞는 경로의 최대 개수입니다",
    },
  }),
  v1beta1Spec: keptFields("v1beta1"),
  v1beta2Spec: keptFields("v1beta2"),
};

function keptFields(version: string): Annotation<string | undefined> {
  return state(`${version}-spec`, {
    en: `The fields of \`${version}\` that a conversion to the other version would lose`,
    ko: `다른 버전으로 변환하면 사라질 \`${version}\`의 필드입니다`,
  });
}

export const nodeAnnotations = {
  drain: annotation("drain", {
    value: flag("annotation.flag", { whenEmpty: true }),
    default: "false",
    help: {
      en: "Moves the node's addresses to other nodes, if any can announce them. An empty value means `true`. With `false`, the node keeps its addresses even when it is cordoned",
      ko: "광고할 수 있는 다른 노드가 있으면 이 노드의 주소를 그 노드로 옮깁니다. 빈 값은 `true`를 뜻합니다. `false`이면 노드를 cordon해도 주소를 유지합니다",
    },
  }),
  myASN: annotation("bgp-my-asn", {
    value: lists.asnPerPeer,
    example: "64601",
    help: replaces("myASN", "localASN"),
  }),
  peerASN: annotation("bgp-peer-asn", {
    value: lists.asnPerPeer,
    example: "tor=64701",
    help: replaces("peerASN", "dynamicASN"),
  }),
  peerAddress: annotation("bgp-peer-address", {
    value: lists.addressPerPeer,
    example: "tor-a=10.1.0.1, tor-b=10.1.0.2",
    help: replaces("peerAddress", "interface"),
  }),
  sourceAddress: annotation("bgp-source-address", {
    value: lists.addressPerPeer,
    example: "10.1.0.11",
    help: replaces("sourceAddress"),
  }),
  routerID: annotation("bgp-router-id", {
    value: lists.routerIdPerPeer,
    example: "192.0.2.11",
    help: replaces("routerID"),
  }),
};

function replaces(...fields: string[]): Translated {
  const listed = fields.map((field) => `\`${field}\``).join(", ");
  return {
    en: `Overrides ${listed} of BGPPeers on this node`,
    ko: `이 노드에서 BGPPeer의 ${listed} 필드를 대체합니다`,
  };
}

export const podAnnotations = {
  markWhenDead: annotation("mark-when-dead", {
    value: flag("annotation.flag"),
    example: "false",
    help: {
      en: "Decides whether the controller [sets the Pod NotReady](dead_nodes.md#set-its-pods-notready) when its node dies, regardless of the Pod's owner and volumes. A value on the Pod overrides the value on its namespace. An invalid value counts as `false`",
      ko: "노드가 다운되었을 때 소유자와 볼륨에 관계없이 파드를 [NotReady로 설정](dead_nodes.md#파드를-notready로-설정하기)할지 정합니다. 파드의 값이 네임스페이스의 값보다 우선하며, 잘못된 값은 `false`로 간주합니다",
    },
  }),
};

export const speakerPodAnnotations = {
  waitForSessions: annotation("wait-for-sessions", {
    value: flag("annotation.flag"),
    default: "true",
    help: {
      en: "With `false`, this speaker becomes ready without [the BGP sessions that its predecessor had](bgp.md#rolling-updates)",
      ko: "`false`이면 이 스피커는 [이전 스피커가 맺었던 BGP 세션](bgp.md#롤링-업데이트)이 없어도 Ready 상태가 됩니다",
    },
  }),
};

export const commonAnnotations = {
  ignoreFindings: annotation("ignore-findings", {
    value: lists.findingCodes,
    example: "lint.outside-subnets",
    help: {
      en: "Silences these [warnings](configuration.md#warnings) about the object. `announce.no-endpoints` lets a Service [scale to zero](incidents.md#planned-downtime) without counting as an outage, and `speaker.silent` lets a Node be [switched off](maintenance.md#keep-a-node-switched-off)",
      ko: "이 오브젝트에 대한 해당 [경고](configuration.md#경고)를 끕니다. `announce.no-endpoints`는 서비스의 [일시 중지](incidents.md#계획된-다운타임)를, `speaker.silent`는 노드를 [꺼 두는 것](maintenance.md#노드를-꺼-두기)을 허용합니다",
    },
  }),
  rejectedChange: state("rejected-change", {
    en: "The version of a [rejected](internals/how_allocation.md#objects-that-conflict) configuration object that stays in effect",
    ko: "[거부된](internals/how_allocation.md#충돌하는-오브젝트) 설정 오브젝트에 기록합니다. 계속 적용되는 버전입니다",
  }),
};

export const configurationStateAnnotations = {
  speakerReports: state("speaker-reports", {
    en: "The speakers' reports, such as address conflicts, which `metallb status` reads from the object named `controller`. The format may change",
    ko: "`controller`에 기록합니다. 응답하지 않는 스피커나 주소 충돌처럼 스피커만 아는 정보이며 `metallb status`가 읽습니다. 형식은 바뀔 수 있습니다",
  }),
};

const { ignoreFindings, rejectedChange } = commonAnnotations;
const ofConfiguration = [ignoreFindings, rejectedChange];

/** All that an object of the kind can have. */
export const annotationsOfKind: ReadonlyMap<string, readonly Annotation[]> = new Map<string, Annotation[]>([
  ["Service", [...Object.values(serviceAnnotations), ignoreFindings]],
  ["Node", [...Object.values(nodeAnnotations), ignoreFindings]],
  ["IPAddressPool", [...Object.values(poolAnnotations), ...ofConfiguration]],
  ["L2Advertisement", [...Object.values(l2Annotations), ...ofConfiguration]],
  ["BGPPeer", [...Object.values(peerAnnotations), ...ofConfiguration]],
  ["BGPAdvertisement", [...Object.values(bgpAnnotations), ...ofConfiguration]],
  ["BFDProfile", ofConfiguration],
  ["Community", ofConfiguration],
]);
