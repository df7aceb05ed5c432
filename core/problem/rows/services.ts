import type { ProblemRow } from "../row.ts";
import {
  correctTargetPort,
  editable,
  fault,
  finding,
  objectFinding,
  reportedFault,
  reportedFinding,
  seeExplain,
  separateWriters,
} from "./common.ts";

const letRequestsPass = {
  en: "On Wi-Fi, turn on promiscuous mode: ip link set wlan0 promisc on. Otherwise check ARP inspection, MLD snooping and port security on the switch",
  ko: "Wi-Fi에서는 ip link set wlan0 promisc on으로 무차별 모드를 켜세요. 그 밖에는 스위치의 ARP 검사, MLD 스누핑, 포트 보안을 확인하세요",
};

const repairRefusingPods = {
  en: "On that node, look for a ready Pod that matches the Service's selector, but does not listen on the port. Delete it or correct its labels, and give the Pods a readiness probe",
  ko: "그 노드에서 서비스의 셀렉터와 일치하고 Ready 상태이지만 해당 포트에서 수신 대기하지 않는 파드를 찾으세요. 그 파드를 삭제하거나 레이블을 고치고, 파드에 readiness 프로브를 추가하세요",
};

const unlistedPort = {
  ...finding,
  kind: "port-unserved",
  text: {
    en: 'port {port} has no endpoints: no EndpointSlice has a {protocol} port named "{wanted}"',
    ko: '{port} 포트에 엔드포인트가 없습니다. 이름이 "{wanted}"인 {protocol} 포트를 가진 EndpointSlice가 없습니다',
  },
  remedy: {
    en: "Give the EndpointSlice's port the name and protocol of the Service's port",
    ko: "EndpointSlice의 포트에 서비스 포트와 같은 이름과 프로토콜을 지정하세요",
  },
} as const;

const unanswered = {
  ...reportedFault,
  kind: "service-unanswered",
  severity: "warning",
  effect: "unreachable",
} as const;

export const serviceRows = {
  "service.pending": {
    ...fault,
    kind: "service-pending",
    severity: "warning",
    effect: "waiting",
    action: "remedy.any-address",
    text: { en: "the Service has no address", ko: "서비스에 주소가 없습니다" },
    remedy: {
      en: "Correct what the Service asks for, or give it a pool with free addresses. metallb explain shows why each pool cannot provide an address",
      ko: "서비스의 요청을 고치거나 빈 주소가 있는 풀을 마련하세요. 각 풀의 결과는 metallb explain에 나옵니다",
    },
  },
  "service.address-lost": {
    ...fault,
    kind: "address-lost",
    severity: "critical",
    effect: "unreachable",
    text: { en: "the Service has lost its address", ko: "서비스가 주소를 잃었습니다" },
    remedy: {
      en: "Undo the change that took the address, for example by creating the pool again. The Service then gets its address back",
      ko: "풀을 다시 만드는 등, 주소를 잃게 한 변경을 되돌리세요. 그러면 서비스가 주소를 돌려받습니다",
    },
  },
  "service.request-unmet": {
    ...objectFinding,
    text: {
      en: "{setting} asks for {wanted}, but the Service has {held}. The reason is that {details}",
      ko: "{setting} 설정의 요청은 {wanted}인데 서비스의 주소는 {held}입니다. 원인: {details}",
    },
    remedy: {
      en: "Correct the request, or make what it asks for available. Until then, the Service keeps its address",
      ko: "요청을 고치거나 요청한 대상을 쓸 수 있게 하세요. 그때까지 서비스는 현재 주소를 유지합니다",
    },
  },
  "announce.preferred-unmet": {
    ...objectFinding,
    text: {
      en: "the preferred node {node} does not get the address: {details}",
      ko: "선호 노드({node})가 주소를 맡지 않습니다: {details}",
    },
    remedy: {
      en: "Correct or remove the Service's annotation metallb.io/preferred-node, or let that node announce the address",
      ko: "서비스의 metallb.io/preferred-node 어노테이션을 고치거나 제거하세요. 또는 그 노드가 주소를 광고할 수 있게 하세요",
    },
  },
  "service.address-kept": {
    ...objectFinding,
    text: {
      en: "the Service still has {address}, which its pool would no longer give it. The reason is that {details}",
      ko: "풀이 더는 이 서비스에 할당하지 않을 {address} 주소를 서비스가 계속 쓰고 있습니다. 원인: {details}",
    },
    remedy: {
      en: "Move the Service to another address with metallb.io/loadBalancerIPs, or correct the pool's annotation",
      ko: "metallb.io/loadBalancerIPs로 서비스를 다른 주소로 옮기거나 풀의 어노테이션을 고치세요",
    },
  },
  "service.external-ip-of-other": {
    ...editable,
    text: {
      en: "{setting} lists {address}, which belongs to Service {holder}. The service proxy may give this Service that traffic, although {details}",
      ko: "{setting}에 {holder} 서비스의 주소({address})가 있습니다. 서비스 프록시가 그 트래픽을 이 서비스로 보낼 수 있습니다. 이 서비스가 그 주소를 쓸 수 없는 이유: {details}",
    },
    remedy: {
      en: "Remove the address from spec.externalIPs. To forbid that field, enable the API server's admission plugin DenyServiceExternalIPs",
      ko: "spec.externalIPs에서 그 주소를 지우세요. 이 필드를 금지하려면 API 서버의 어드미션 플러그인 DenyServiceExternalIPs를 켜세요",
    },
  },
  "service.unannounced": {
    ...reportedFault,
    explains: ["egress.unannounced"],
    kind: "no-announcer",
    severity: "critical",
    effect: "unannounced",
    text: {
      en: "the Service has an address that no node announces",
      ko: "서비스의 주소를 광고하는 노드가 없습니다",
    },
    remedy: seeExplain,
  },
  "service.status-unreadable": {
    ...fault,
    kind: "no-announcer",
    severity: "critical",
    effect: "unannounced",
    isRepeated: true,
    text: {
      en: 'the Service\'s status has "{text}", which is not a valid address. The speakers skip that entry',
      ko: '서비스의 status에 있는 "{text}" 값은 올바른 주소가 아닙니다. 스피커는 이 항목을 건너뜁니다',
    },
    remedy: {
      en: "Make sure that the controller is running, because it corrects the status. If the value returns, stop the other program that writes status.loadBalancer",
      ko: "컨트롤러가 status를 바로잡으므로 컨트롤러가 실행 중인지 확인하세요. 값이 다시 나타나면 status.loadBalancer를 쓰는 다른 프로그램을 중지하세요",
    },
  },
  "service.partial": {
    ...reportedFault,
    kind: "service-partial",
    severity: "warning",
    effect: "partial",
    text: {
      en: "the Service is announced, but not from every expected node or to every BGP peer",
      ko: "서비스가 광고되지만 일부 노드나 BGP 피어가 빠져 있습니다",
    },
    remedy: seeExplain,
  },
  "delivery.unanswered": {
    ...unanswered,
    text: {
      en: "{address}, port {port}, does not accept connections through {nodes}. The nodes are not the cause, so the address does not move",
      ko: "{nodes} 노드를 거쳐 {address}의 {port} 포트에 연결할 수 없습니다. 노드 문제가 아니므로 주소를 옮기지 않습니다",
    },
    remedy: {
      en: 'Check the application and its network policies. With externalTrafficPolicy: Cluster, a policy must also admit the nodes\' own and tunnel addresses. If clients are served and only the check is blocked, annotate the Service with metallb.io/delivery-check: "false"',
      ko: '애플리케이션과 네트워크 정책을 확인하세요. externalTrafficPolicy: Cluster에서는 정책이 노드 주소와 노드의 터널 주소도 허용해야 합니다. 클라이언트는 정상이고 점검만 막힌다면 metallb.io/delivery-check: "false" 어노테이션을 붙이세요',
    },
  },
  "delivery.address-blocked": {
    ...unanswered,
    text: {
      en: "{address}, port {port}, does not answer through {nodes}, but its node port {nodePort} does. Either the network drops this address, or kube-proxy has no rule for it",
      ko: "{nodes} 노드를 거쳐 {address}의 {port} 포트는 응답하지 않지만 노드 포트 {nodePort}번은 응답합니다. 네트워크가 이 주소를 막거나 kube-proxy에 이 주소의 규칙이 없습니다",
    },
    remedy: {
      en: "Check kube-proxy's log, and port security and spoofing protection on the switch",
      ko: "kube-proxy의 로그와 스위치의 포트 보안, 스푸핑 방지 설정을 확인하세요",
    },
  },
  "delivery.refused": {
    ...unanswered,
    text: {
      en: "{address}, port {port}, refuses connections: its Pods answer with a reset",
      ko: "{address}의 {port} 포트가 연결을 거부합니다. 파드가 리셋으로 응답합니다",
    },
    remedy: {
      en: "Compare the Service's targetPort with the port on which the application listens. Its listening address must be 0.0.0.0 or ::, not 127.0.0.1. For a UDP server, set protocol: UDP on the Service's port, because the default is TCP",
      ko: "서비스의 targetPort가 애플리케이션이 수신 대기하는 포트와 같은지 확인하세요. 수신 주소는 127.0.0.1이 아니라 0.0.0.0 또는 ::여야 합니다. 프로토콜의 기본값은 TCP이므로, UDP 서버라면 서비스의 포트에 protocol: UDP를 지정하세요",
    },
  },
  "delivery.refused-on-node": {
    ...unanswered,
    text: {
      en: "the Pods on {nodes} refuse connections to {address}, port {port}. Those on {reference} accept them, but the address has not moved",
      ko: "{nodes} 노드의 파드가 {address}의 {port} 포트로 가는 연결을 거부합니다. {reference} 노드의 파드는 연결을 받지만 주소가 이동하지 않았습니다",
    },
    remedy: repairRefusingPods,
  },
  "delivery.cannot-move": {
    ...unanswered,
    text: {
      en: "{address}, port {port}, gets no answer through {nodes}, and cannot move to a node that works",
      ko: "{nodes} 노드를 거치면 {address}의 {port} 포트가 응답하지 않지만, 정상인 노드로 옮길 수 없습니다",
    },
    remedy: {
      en: "Repair the node, or let another node announce the address. metallb explain says why no other node does",
      ko: "노드를 고치거나 다른 노드가 주소를 광고할 수 있게 하세요. 광고하지 못하는 이유는 metallb explain에 나옵니다",
    },
  },
  "delivery.partly": {
    ...reportedFinding,
    kind: "service-not-delivered",
    effect: "some-requests",
    text: {
      en: "about {percent}% of new connections to {address}, port {port}, fail through {nodes}",
      ko: "{nodes} 노드를 거쳐 {address}의 {port} 포트로 가는 새 연결의 약 {percent}%가 실패합니다",
    },
    remedy: {
      en: "Look for a ready Pod that does not answer, and for packet loss between the nodes. With externalTrafficPolicy: Cluster, a network policy must also admit the nodes' own and tunnel addresses, which replace the client's. If only the nodes' SYNs fail, add delivery.partly to the Service's annotation metallb.io/ignore-findings",
      ko: "Ready 상태인데 응답하지 않는 파드와 노드 사이의 패킷 손실을 확인하세요. externalTrafficPolicy: Cluster에서는 출발지가 노드 주소나 노드의 터널 주소로 바뀌므로 네트워크 정책이 이 주소도 허용해야 합니다. 노드가 보낸 SYN만 실패한다면 서비스의 metallb.io/ignore-findings 어노테이션에 delivery.partly를 추가하세요",
    },
  },
  "delivery.nodes-apart": {
    ...reportedFault,
    kind: "node-not-delivering",
    severity: "warning",
    effect: "some-requests",
    text: {
      en: "{node} and {other} cannot reach each other, so about {percent}% of new connections fail",
      ko: "{node} 노드와 {other} 노드가 서로 통신하지 못해 새 연결의 약 {percent}%가 실패합니다",
    },
    remedy: {
      en: "Check the switch and the firewalls between the two nodes. Until the fault is fixed, drain one of them with kubectl drain and metallb.io/drain. Pods with a local volume stay down while their node is drained",
      ko: "두 노드 사이의 스위치와 방화벽을 확인하세요. 그때까지는 kubectl drain과 metallb.io/drain으로 한 노드를 비우세요. 로컬 볼륨을 쓰는 파드는 노드를 비운 동안 중단됩니다",
    },
  },
  "delivery.no-arp": {
    ...unanswered,
    text: {
      en: "ARP or NDP requests for {address} get no answer from {nodes}, so new clients do not find it",
      ko: "{address} 주소의 ARP 또는 NDP 요청에 {nodes} 노드가 응답하지 않아 새 클라이언트가 주소를 찾지 못합니다",
    },
    remedy: letRequestsPass,
  },
  "delivery.deaf": {
    ...reportedFault,
    explains: ["delivery.no-arp"],
    kind: "node-not-delivering",
    severity: "warning",
    effect: "none",
    text: {
      en: "ARP or NDP requests for {address} do not reach {nodes}, but do reach {reference}. Other nodes are preferred for this address, unless the fault has followed it from one of them",
      ko: "{address} 주소의 ARP 또는 NDP 요청이 {reference} 노드에는 도착하지만 {nodes} 노드에는 도착하지 않습니다. 장애가 다른 노드에서 주소를 따라온 경우가 아니면 다른 노드가 먼저 주소를 맡습니다",
    },
    remedy: letRequestsPass,
  },
  "service.outside-subnet": {
    ...reportedFinding,
    kind: "service-unanswered",
    effect: "unreachable",
    text: {
      en: "{node} announces {address}, but is not in its subnet, and no node in that subnet can announce it",
      ko: "{node} 노드가 {address} 주소를 광고하지만 그 서브넷에 속하지 않고, 서브넷 안에는 주소를 맡을 수 있는 노드가 없습니다",
    },
    remedy: {
      en: "Run a Pod on a node in that subnet, or use externalTrafficPolicy: Cluster",
      ko: "그 서브넷의 노드에서 파드를 실행하거나 externalTrafficPolicy: Cluster를 쓰세요",
    },
  },
  "delivery.service-failed": {
    ...reportedFault,
    kind: "service-not-delivered",
    severity: "warning",
    effect: "none",
    text: {
      en: "SYNs to {address}, port {port}, get no answer through {nodes}, but do through node {reference}. Only this Service's address moves to another node. It stays if a working Service in another namespace shares it, or if the fault has followed it from another node",
      ko: "{address}의 {port} 포트로 보낸 SYN에 {nodes} 노드를 거치면 응답이 없고, {reference} 노드를 거치면 응답이 옵니다. 이 서비스의 주소만 옮기며, 주소를 공유하는 다른 네임스페이스가 정상이거나 장애가 다른 노드에서 주소를 따라왔으면 옮기지 않습니다",
    },
    remedy: {
      en: 'Check the Service\'s network policies and the firewall of its endpoints. If they allow clients but block the nodes, annotate the Service with metallb.io/delivery-check: "false"',
      ko: '네트워크 정책과 엔드포인트의 방화벽을 확인하세요. 클라이언트만 허용하고 노드는 막는 설정이라면 metallb.io/delivery-check: "false" 어노테이션을 붙이세요',
    },
  },
  "delivery.pod-refuses": {
    ...reportedFault,
    kind: "service-not-delivered",
    severity: "warning",
    effect: "none",
    text: {
      en: "the Pods on {nodes} refuse connections to {address}, port {port}. Those on {reference} accept them, so other nodes are preferred for this address",
      ko: "{nodes} 노드의 파드가 {address}의 {port} 포트로 가는 연결을 거부합니다. {reference} 노드의 파드는 연결을 받으므로 다른 노드가 먼저 이 주소를 맡습니다",
    },
    remedy: repairRefusingPods,
  },
  "service.no-port-served": {
    ...finding,
    kind: "port-unserved",
    effect: "unreachable",
    text: {
      en: 'no port of the Service has endpoints. Port {port} has targetPort "{wanted}", and no ready Pod has a port of that name',
      ko: '서비스의 어느 포트에도 엔드포인트가 없습니다. 포트 {port}의 targetPort는 "{wanted}"인데, 준비된 파드에 그 이름의 포트가 없습니다',
    },
    remedy: correctTargetPort,
  },
  "service.port-unserved": {
    ...objectFinding,
    kind: "port-unserved",
    text: {
      en: 'port {port} refuses connections: it has targetPort "{wanted}", and no ready Pod has a port of that name',
      ko: '{port} 포트가 연결을 거부합니다. targetPort는 "{wanted}"인데, 준비된 파드에 그 이름의 포트가 없습니다',
    },
    remedy: correctTargetPort,
  },
  "service.no-port-listed": { ...unlistedPort, effect: "unreachable" },
  "service.port-unlisted": { ...unlistedPort, effect: "none" },
  "service.stuck-in-deletion": {
    ...objectFinding,
    kind: "stuck-in-deletion",
    explains: [
      "address.taken",
      "address.sharing-key",
      "address.sharing-policy",
      "address.egress",
      "address.port-taken",
    ],
    text: {
      en: "Service {service} is being deleted, but keeps its address while it has the finalizer {finalizer}",
      ko: "{service} 서비스는 삭제 중이지만 {finalizer} 파이널라이저가 있는 동안 주소를 계속 차지합니다",
    },
    remedy: {
      en: "If the program that set the finalizer is gone, such as a former load balancer, run: {command}",
      ko: "이전 로드 밸런서처럼 이를 설정한 프로그램이 이제 없다면 다음을 실행하세요: {command}",
    },
  },
  "service.other-writer": {
    ...objectFinding,
    text: {
      en: 'another program (field manager "{manager}") keeps overwriting status.loadBalancer',
      ko: '다른 프로그램(필드 매니저 "{manager}")이 status.loadBalancer를 계속 덮어씁니다',
    },
    remedy: separateWriters,
  },
  "service.unknown-writer": {
    ...objectFinding,
    text: {
      en: "another program keeps overwriting status.loadBalancer; the audit log of the API server names it",
      ko: "다른 프로그램이 status.loadBalancer를 계속 덮어씁니다. 어떤 프로그램인지는 API 서버의 감사 로그에 나옵니다",
    },
    remedy: separateWriters,
  },
  "service.annotation-removed": {
    ...objectFinding,
    text: {
      en: "another program keeps removing the annotation metallb.io/ip-allocated-from-pool. The controller therefore writes it less and less often. The Service keeps its address",
      ko: "다른 프로그램이 metallb.io/ip-allocated-from-pool 어노테이션을 계속 지워, 컨트롤러가 다시 기록하는 간격을 늘립니다. 주소는 유지됩니다",
    },
    remedy: {
      en: "Configure that program to ignore the annotation. The Service's field managers are: {manager}",
      ko: "그 프로그램이 이 어노테이션을 무시하도록 설정하세요. 서비스의 필드 매니저: {manager}",
    },
  },
  "lint.other-class": {
    ...objectFinding,
    text: {
      en: 'another load balancer serves the Service, but its address {address} belongs to pool "{pool}". The Service has the loadBalancerClass {class}. The address is neither announced nor allocated to another Service',
      ko: "이 서비스는 loadBalancerClass 값이 {class}이므로 다른 로드 밸런서가 처리하지만, {address} 주소는 “{pool}” 풀에 속합니다. 이 주소는 광고하지도, 다른 서비스에 할당하지도 않습니다",
    },
    remedy: {
      en: "Recreate the Service with the class that metallb-ts handles, or remove the address from the pool",
      ko: "서비스를 metallb-ts가 처리하는 클래스로 다시 만들거나 풀에서 주소를 빼세요",
    },
  },
  "lint.unserved-class": {
    ...objectFinding,
    kind: "service-pending",
    text: {
      en: "the Service has no address, and metallb-ts ignores it, because its loadBalancerClass is {class}. No other load balancer has given it an address",
      ko: "서비스에 주소가 없고, loadBalancerClass 값이 {class}이므로 metallb-ts는 이 서비스를 무시합니다. 다른 로드 밸런서도 주소를 할당하지 않았습니다",
    },
    remedy: {
      en: "The class cannot be changed, so delete the Service and create it again without spec.loadBalancerClass. If metallb-ts runs with --lb-class, set that class instead",
      ko: "클래스는 바꿀 수 없으므로 서비스를 삭제한 뒤 spec.loadBalancerClass 없이 다시 만드세요. metallb-ts를 --lb-class로 실행한다면 그 클래스를 지정하세요",
    },
  },
  "lint.local-without-selector": {
    ...objectFinding,
    text: {
      en: "the Service has the policy Local, but shares {address} with Service {other}, whose policy is Cluster. MetalLB allows that because spec.selector is empty. A node without a local endpoint may attract and drop its traffic",
      ko: "externalTrafficPolicy가 Local이고 spec.selector가 비어 있어, 정책이 Cluster인 {other} 서비스와 {address} 주소를 공유합니다. 로컬 엔드포인트가 없는 노드가 트래픽을 받아 버릴 수 있습니다",
    },
    remedy: {
      en: "Set externalTrafficPolicy: Cluster on both Services, or give them separate addresses",
      ko: "두 서비스의 정책을 Cluster로 맞추거나 주소를 따로 쓰세요",
    },
  },
} as const satisfies Record<string, ProblemRow>;
