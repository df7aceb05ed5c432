import type { ProblemRow } from "../row.ts";
import {
  checkNftables,
  nodeDown,
  objectFinding,
  openPorts,
  outOfService,
  replacePods,
  reportedFault,
  reportedFinding,
} from "./common.ts";

const ringFault = { ...reportedFault, kind: "ring-blocked", effect: "none" } as const;
const rulesFault = { ...reportedFault, kind: "nftables", effect: "none" } as const;
const rulesFinding = { ...reportedFinding, kind: "nftables", effect: "none" } as const;
const sizeFinding = { ...reportedFinding, kind: "size-limit", effect: "none" } as const;
const deadPods = { ...reportedFault, kind: "dead-pods", severity: "critical" } as const;

const endDeadPods = {
  en: `${outOfService.en}. The manual says which settings and Services avoid such Pods (docs/dead_nodes.md)`,
  ko: `${outOfService.ko}. 어떤 설정과 서비스가 이런 파드를 피하는지는 매뉴얼에 있습니다(docs/ko/dead_nodes.md)`,
};

const secretFault = {
  ...reportedFault,
  kind: "memberlist-secret",
  severity: "warning",
  effect: "none",
} as const;

const unread = { ...reportedFault, kind: "speaker-unread", effect: "none" } as const;

export const nodeRows = {
  "speaker.silent": {
    ...reportedFault,
    kind: "speaker-silent",
    severity: "critical",
    effect: "unannounced",
    explains: [
      "announce.speaker-absent",
      "announce.not-yet",
      "announce.speaker-unread",
      "bgp.session-down",
      "bgp.session-failing",
      "bgp.not-forwarded",
      "delivery.failed",
      "delivery.failed-by-others",
      "egress.no-path",
    ],
    text: { en: "the controller gets no answer from a speaker", ko: "스피커가 컨트롤러에 응답하지 않습니다" },
    remedy: {
      en: "Check the speaker's Pod and its node. By default speakers need TCP 7472, TCP and UDP 7946, and UDP 7947. If the node is off on purpose, annotate it with metallb.io/ignore-findings=speaker.silent",
      ko: "노드와 파드를 확인하세요. 기본 설정에서 스피커는 TCP 7472, TCP와 UDP 7946, UDP 7947 포트가 필요합니다. 일부러 끈 노드라면 노드에 metallb.io/ignore-findings=speaker.silent 어노테이션을 붙이세요",
    },
  },
  // This is a reason of "speaker.silent", with a remedy of its own.
  "node.down-drained": {
    ...reportedFault,
    kind: "speaker-silent",
    severity: "critical",
    effect: "none",
    isRepeated: true,
    text: {
      en: "node {node} is cordoned or drained, and the other speakers have lost it too. That is expected while it reboots or is switched off",
      ko: "{node} 노드는 cordon 또는 드레인된 상태이며, 다른 스피커도 이 노드와 통신하지 못합니다. 재부팅 중이거나 꺼져 있다면 예상된 상태입니다",
    },
    remedy: {
      en: "Start the node when its maintenance is over, and then end the drain. If it stays off, annotate it with metallb.io/ignore-findings=speaker.silent",
      ko: "유지 보수가 끝나면 노드를 켠 뒤 드레인을 해제하세요. 계속 꺼 둘 노드라면 metallb.io/ignore-findings=speaker.silent 어노테이션을 붙이세요",
    },
  },
  "speaker.all-silent": {
    ...unread,
    severity: "critical",
    explains: ["speaker.silent", "speaker.ready-but-silent"],
    text: {
      en: "the controller reaches no speaker, so the state of the nodes and Services is unknown. The speakers' Pods are ready, and they announce and fail over without the controller",
      ko: "컨트롤러가 어떤 스피커에도 도달하지 못해 노드와 서비스의 상태를 알 수 없습니다. 스피커 파드는 준비 상태이며, 컨트롤러 없이도 광고와 장애 조치를 계속합니다",
    },
    remedy: {
      en: "Check the network of the controller's Pod and its node, and the network policies and firewalls for TCP port 7472 of the nodes",
      ko: "컨트롤러 파드와 그 노드의 네트워크, 그리고 노드의 TCP 7472 포트에 대한 네트워크 정책과 방화벽을 확인하세요",
    },
  },
  "speaker.token-missing": {
    ...unread,
    severity: "warning",
    text: {
      en: "the controller has no token for the speakers, so it cannot read the speaker on {nodes}. Announcements and failover still work. The controller sets no Pod NotReady, and stores no new DHCP lease or IPv6 prefix",
      ko: "컨트롤러에 스피커용 토큰이 없어 {nodes} 노드의 스피커 상태를 읽지 못합니다. 광고와 장애 조치는 계속 동작합니다. 컨트롤러는 파드를 NotReady로 설정하지 않고, 새 DHCP 임대나 IPv6 프리픽스도 저장하지 않습니다",
    },
    remedy: {
      en: "Apply the manifests or the chart of this release, which mount a token with the audience metallb-speakers in the controller's Pod",
      ko: "이 릴리스의 매니페스트나 차트를 적용하세요. 대상(audience)이 metallb-speakers인 토큰이 컨트롤러 파드에 마운트됩니다",
    },
  },
  "speaker.token-refused": {
    ...unread,
    severity: "info",
    isNotice: true,
    text: {
      en: "the speaker on {nodes} runs, but does not accept the controller's token. The controller therefore cannot read its report",
      ko: "{nodes} 노드의 스피커는 실행 중이지만 컨트롤러의 토큰을 받아들이지 않아 컨트롤러가 그 상태를 읽지 못합니다",
    },
    remedy: {
      en: "Check that the controller may list Services in all namespaces",
      ko: "컨트롤러에 모든 네임스페이스의 서비스를 list할 권한이 있는지 확인하세요",
    },
  },
  "node.not-off": {
    ...reportedFinding,
    kind: "node-not-off",
    effect: "none",
    text: {
      en: "{node} is running, but its annotation still allows it to be off. If it fails, no problem and no alert will name it",
      ko: "{node} 노드가 실행 중인데 어노테이션은 여전히 꺼져 있는 것을 허용합니다. 이 노드에 장애가 나도 문제나 알림에 나오지 않습니다",
    },
    remedy: {
      en: "Remove speaker.silent from the Node's annotation metallb.io/ignore-findings. If the node is often switched off, add node.not-off to the annotation instead",
      ko: "노드의 metallb.io/ignore-findings 어노테이션에서 speaker.silent를 제거하세요. 자주 끄는 노드라면 대신 어노테이션에 node.not-off를 추가하세요",
    },
  },
  "node.drain-unmet": {
    ...objectFinding,
    text: {
      en: "the drain of {node} is not complete: {details}",
      ko: "{node} 노드의 드레인이 끝나지 않았습니다: {details}",
    },
    remedy: {
      en: "End the drain of another node, or give the Service a Pod on a node that is not drained. A reboot of {node} now causes an outage",
      ko: "다른 노드의 드레인을 끝내거나, 드레인되지 않은 노드에 서비스의 파드를 두세요. 지금 {node} 노드를 재부팅하면 장애가 발생합니다",
    },
  },
  "node.isolated": {
    ...reportedFault,
    kind: "speaker-silent",
    severity: "critical",
    effect: "none",
    explains: nodeDown,
    text: {
      en: "the other nodes cannot reach {node}, but its kubelet reaches the API server. Its Pods therefore stay ready, and the controller has stopped setting them NotReady",
      ko: "다른 노드는 {node} 노드와 통신하지 못하지만 그 kubelet은 API 서버와 통신합니다. 그래서 파드가 Ready로 남고, 컨트롤러는 더 이상 파드를 NotReady로 설정하지 않습니다",
    },
    remedy: {
      en: "Check the switch and the firewalls between the nodes, or evict the node's Pods with kubectl drain. Pods with a local volume stay down while their node is drained",
      ko: "노드 사이의 스위치와 방화벽을 확인하거나 kubectl drain으로 노드를 비우세요. 로컬 볼륨을 쓰는 파드는 노드를 비운 동안 중단됩니다",
    },
  },
  "ring.blocked": {
    ...ringFault,
    severity: "warning",
    text: {
      en: "node {node} receives heartbeats from few or no other speakers on UDP port {port}. Only memberlist detects failed nodes, so a failover takes 6 to 14 s instead of 0.6 s",
      ko: "{node} 노드가 UDP {port} 포트로 다른 스피커 대부분과 통신하지 못합니다. memberlist로만 장애를 감지하므로 장애 조치에 0.6초가 아니라 6~14초가 걸립니다",
    },
    remedy: openPorts,
  },
  "ring.cut-off": {
    ...ringFault,
    severity: "critical",
    text: {
      en: "the speaker on {node} runs, but it and most other speakers consider each other failed. Two nodes may answer for one address",
      ko: "{node} 노드의 스피커는 실행 중이지만 다른 스피커 대부분과 서로를 장애로 판단합니다. 두 노드가 한 주소에 응답할 수 있습니다",
    },
    remedy: openPorts,
  },
  "ring.other-key": {
    ...ringFault,
    severity: "critical",
    explains: [
      "ring.blocked",
      "ring.cut-off",
      ...nodeDown,
      "speaker.silent",
      "speaker.ready-but-silent",
      "conflict.two-nodes",
      "ring.secret-changed",
    ],
    text: {
      en: "the memberlist key on {nodes} does not match the key on {node}. These speakers cannot communicate, so two nodes may answer for one address",
      ko: "{nodes} 노드의 memberlist 키가 {node} 노드의 키와 맞지 않습니다. 스피커끼리 통신하지 못하므로 두 노드가 한 주소에 응답할 수 있습니다",
    },
    remedy: {
      en: "Give all speakers the same memberlist Secret, and restart them all at once (docs/membership.md#change-the-key). During a migration, roll back, and run metallb check upgrade",
      ko: "모든 스피커에 같은 memberlist 시크릿을 주고, 모든 스피커를 한꺼번에 재시작하세요(docs/ko/membership.md#키-변경). 마이그레이션 중이라면 되돌린 뒤 metallb check upgrade를 실행하세요",
    },
  },
  "ring.secret-changed": {
    ...secretFault,
    text: {
      en: "the Secret {secret} has a different key than the running speakers. The next speaker that restarts will not hear those on {nodes}, so two nodes may then answer for one address",
      ko: "{secret} 시크릿의 키가 실행 중인 스피커의 키와 다릅니다. 다음에 재시작하는 스피커는 {nodes} 노드의 스피커와 통신하지 못하므로 두 노드가 한 주소에 응답할 수 있습니다",
    },
    remedy: {
      en: "Restore the previous Secret, or restart all speakers at once (docs/membership.md#change-the-key). Do not restart them one by one",
      ko: "이전 시크릿을 복원하거나 모든 스피커를 한꺼번에 재시작하세요(docs/ko/membership.md#키-변경). 하나씩 재시작하면 안 됩니다",
    },
  },
  "ring.secret-missing": {
    ...secretFault,
    text: {
      en: "the Secret {secret} with the speakers' key is gone. A speaker that restarts will wait for it. A controller that restarts will create it with a new key, which the speakers on {nodes} do not have",
      ko: "스피커의 키가 담긴 {secret} 시크릿이 없어졌습니다. 재시작하는 스피커는 시크릿이 생길 때까지 기다립니다. 컨트롤러가 재시작하면 새 키로 시크릿을 만드는데, {nodes} 노드의 스피커에는 그 키가 없습니다",
    },
    remedy: {
      en: "Restore the Secret from a backup, or create a new key and restart all speakers at once (docs/membership.md#change-the-key)",
      ko: "백업에서 시크릿을 복원하거나, 새 키를 만들고 모든 스피커를 한꺼번에 재시작하세요(docs/ko/membership.md#키-변경)",
    },
  },
  "speaker.file-changed": {
    ...reportedFault,
    kind: "restart-needed",
    severity: "warning",
    effect: "none",
    text: {
      en: "the change of {file} is not in effect. The speakers on {nodes} read that file only when they start",
      ko: "{file} 파일의 변경이 적용되지 않았습니다. {nodes} 노드의 스피커는 시작할 때만 이 파일을 읽습니다",
    },
    remedy: {
      en: "Restart the speakers with kubectl rollout restart, or undo the change of the file's ConfigMap",
      ko: "kubectl rollout restart로 스피커를 재시작하거나, 이 파일의 컨피그맵 변경을 되돌리세요",
    },
  },
  "node.shared-mac": {
    ...reportedFinding,
    kind: "shared-mac",
    effect: "some-requests",
    text: {
      en: "{nodes} have the MAC {mac} on one link. The switch therefore sends their frames to the wrong node part of the time",
      ko: "같은 링크에서 {nodes}의 MAC이 모두 {mac}입니다. 스위치가 프레임을 이 노드들에 번갈아 보냅니다",
    },
    remedy: {
      en: "Give each node its own MAC address. Clones of a virtual machine also need their own /etc/machine-id",
      ko: "노드마다 다른 MAC을 지정하세요. 복제한 가상 머신은 /etc/machine-id도 달라야 합니다",
    },
  },
  "delivery.failed": {
    ...reportedFault,
    explains: ["delivery.no-arp", "delivery.cannot-move", "delivery.partly"],
    kind: "node-not-delivering",
    severity: "critical",
    effect: "none",
    text: {
      en: "node {node} does not deliver traffic. SYNs from node {by} to {address}, port {port} (Service {service}), get no answer through it, but do through node {reference}",
      ko: "{node} 노드가 트래픽을 전달하지 못합니다. {by} 노드가 {address}의 {port} 포트(서비스 {service})로 보낸 SYN에 이 노드를 거치면 응답이 없고, {reference} 노드를 거치면 응답이 옵니다",
    },
    remedy: {
      en: "Check the node's IP forwarding, firewall, routes to Pods and kube-proxy",
      ko: "포워딩, 방화벽, 파드로 가는 경로, kube-proxy를 확인하세요",
    },
  },
  "delivery.pod-network": {
    ...reportedFault,
    kind: "service-not-delivered",
    severity: "critical",
    effect: "none",
    text: {
      en: "{count} Services answer only through the nodes that have their Pods, so their addresses move to those nodes",
      ko: "서비스 {count}개가 자기 파드가 있는 노드를 거칠 때만 응답하므로 주소를 그 노드로 옮깁니다",
    },
    remedy: {
      en: "Check the Pod network between {nodes}: its agent, its routes or tunnel, and firewalls",
      ko: "{nodes} 노드 사이의 파드 네트워크(에이전트, 경로나 터널, 방화벽)를 확인하세요",
    },
  },
  "pods.on-dead-node": {
    ...deadPods,
    effect: "some-requests",
    text: {
      en: "up to {percent}% of new connections fail because {nodes} is unreachable. Its Pods are still listed as ready, and get requests through {by}",
      ko: "새 연결의 최대 {percent}%가 실패합니다. {nodes} 노드가 전혀 응답하지 않는데 그 파드는 아직 Ready 상태로 남아 있고, {by} 노드가 그 파드로 요청을 보냅니다",
    },
    remedy: endDeadPods,
  },
  "pods.all-on-dead-node": {
    ...deadPods,
    effect: "unreachable",
    text: {
      en: "all ready Pods are on {nodes}, which is unreachable",
      ko: "준비된 파드가 모두 전혀 응답하지 않는 {nodes} 노드에 있습니다",
    },
    remedy: replacePods,
  },
  "ingress.dead-backends": {
    ...reportedFault,
    kind: "dead-backends",
    severity: "warning",
    effect: "some-clients",
    text: {
      en: "{nodes} is unreachable, but its Pods of {service} are still listed as ready. If they are behind the ingress, it sends requests to them",
      ko: "{nodes} 노드가 전혀 응답하지 않는데 그곳에 있는 {service} 서비스의 파드는 아직 Ready 상태입니다. 이 파드가 인그레스 뒤에 있다면 인그레스가 그 파드로 요청을 보냅니다",
    },
    remedy: endDeadPods,
  },
  "service.port-limit": {
    ...sizeFinding,
    text: {
      en: "Service {service} exceeds the port limit of the optional features. Its ports and egress destinations count as {size}, and the limit is {serviceMax} for one Service and {totalMax} for all large Services together. It is still announced and fails over. The speakers ignore its serve-from and egress annotations, do not reject its closed ports, and do not avoid its Pods on a dead node",
      ko: "{service} 서비스가 부가 기능의 포트 한도를 넘습니다. 포트와 이그레스 목적지가 {size}개로 계산되며, 한도는 서비스 하나에 {serviceMax}개, 큰 서비스 전체에 {totalMax}개입니다. 광고와 장애 조치는 계속됩니다. 스피커는 이 서비스의 serve-from과 egress 어노테이션을 무시하고, 닫힌 포트를 거부하지 않으며, 다운된 노드의 파드를 피하지 않습니다",
    },
    remedy: {
      en: "If the Service needs these features, reduce its ports, or those of other large Services",
      ko: "이 기능이 필요하면 이 서비스나 다른 큰 서비스의 포트를 줄이세요",
    },
  },
  "service.endpoint-limit": {
    ...sizeFinding,
    text: {
      en: "Service {service} exceeds the size limit for avoiding a dead node's Pods. Its endpoints, ports and source ranges count as {size}, and the limit is {serviceMax} for one Service and {totalMax} for all large Services together. It is still announced and fails over, but requests can go to a dead node's Pods until they are NotReady",
      ko: "{service} 서비스가 다운된 노드의 파드를 피하는 기능의 크기 한도를 넘습니다. 엔드포인트, 포트, 출발지 범위가 {size}개로 계산되며, 한도는 서비스 하나에 {serviceMax}개, 큰 서비스 전체에 {totalMax}개입니다. 광고와 장애 조치는 계속되지만, 다운된 노드의 파드가 NotReady가 될 때까지 요청이 그 파드로 갈 수 있습니다",
    },
    remedy: {
      en: "Make this or other large Services smaller, or use externalTrafficPolicy: Local",
      ko: "이 서비스나 다른 큰 서비스의 크기를 줄이거나 externalTrafficPolicy: Local을 사용하세요",
    },
  },
  "service.serve-from-limit": {
    ...sizeFinding,
    text: {
      en: "Service {service} exceeds the limit of metallb.io/serve-from on {nodes}. A node spreads traffic for at most {limit} different placements of Pods. New connections to this Service stay on the node that receives them",
      ko: "{service} 서비스가 {nodes} 노드에서 metallb.io/serve-from의 한도를 넘습니다. 노드 하나는 서로 다른 파드 배치 {limit}가지까지만 트래픽을 분산합니다. 이 서비스의 새 연결은 연결을 받은 노드가 처리합니다",
    },
    remedy: {
      en: "Use the annotation for fewer Services with externalTrafficPolicy: Local. Services with the policy Cluster usually share one placement",
      ko: "externalTrafficPolicy: Local인 서비스 가운데 이 어노테이션을 쓰는 서비스를 줄이세요. 정책이 Cluster인 서비스는 보통 배치 하나를 공유합니다",
    },
  },
  "pods.cannot-avoid": {
    ...rulesFinding,
    text: {
      en: "if a node dies, {nodes} will keep sending requests to its Pods. The kernel rejects the speaker's nftables rules: {problem}",
      ko: "커널이 규칙을 거부하므로, 노드가 다운되어도 {nodes} 노드는 그 파드로 요청을 계속 보냅니다. 오류: {problem}",
    },
    remedy: {
      en: "Load the modules nft_nat, nft_chain_nat, nft_masq, nft_numgen and nft_hash on the node. With SELinux a container cannot do that",
      ko: "노드에서 nft_nat, nft_chain_nat, nft_masq, nft_numgen, nft_hash 모듈을 로드하세요. SELinux에서는 컨테이너가 모듈을 로드하지 못합니다",
    },
  },
  "connections.rules-fail": {
    ...rulesFault,
    explains: ["egress.rules-fail", "egress.no-path"],
    severity: "warning",
    text: {
      en: "node {node} can neither forward connections nor count traffic. Error: {problem}",
      ko: "{node} 노드는 연결을 포워딩하지 못하고 트래픽도 세지 못합니다. 오류: {problem}",
    },
    remedy: checkNftables,
  },
  "connections.ebpf": {
    ...rulesFault,
    severity: "warning",
    text: {
      en: "on node {node}, Services answer packets that nftables never sees. A proxy, such as one based on eBPF or Open vSwitch, handles the packets first, so --net-admin neither keeps connections nor counts traffic",
      ko: "{node} 노드에서는 nftables가 보지 못한 패킷에 서비스가 응답합니다. eBPF나 Open vSwitch 같은 프록시가 패킷을 먼저 가져가므로, --net-admin을 써도 연결을 유지하거나 트래픽을 셀 수 없습니다",
    },
    remedy: {
      en: "Run the speakers with --takeover-delay=auto, so that a short fault does not break connections",
      ko: "짧은 장애에 연결이 끊기지 않도록 스피커를 --takeover-delay=auto로 실행하세요",
    },
  },
  "connections.no-passing": {
    ...rulesFinding,
    text: {
      en: "{service} has metallb.io/serve-from: all-nodes, but {nodes} cannot forward packets. These nodes handle only the traffic that they receive directly",
      ko: "{service}에 metallb.io/serve-from: all-nodes가 있지만 {nodes} 노드는 패킷을 포워딩할 수 없습니다. 이 노드는 직접 받은 트래픽만 처리합니다",
    },
    remedy: {
      en: "Run this release with --net-admin on these nodes. Each node also needs an address of the Service's IP family in a subnet that it shares with another node",
      ko: "스피커에 이 릴리스와 --net-admin이 필요하고, 다른 노드의 서브넷에 같은 IP 패밀리의 주소가 있어야 합니다",
    },
  },
  "connections.path-blocked": {
    ...reportedFinding,
    kind: "path-blocked",
    effect: "none",
    text: {
      en: "{from} and {to} forward no packets to each other (affected pairs: {count}). A path probe from {from} to {gateway} does not return. Between them, serve-from has no effect and connections break when an address moves",
      ko: "{from} 노드와 {to} 노드가 서로 패킷을 포워딩하지 않습니다(이런 노드 쌍: {count}개). {from} 노드가 {gateway} 주소로 보낸 경로 프로브가 돌아오지 않습니다. 두 노드 사이에서는 serve-from이 적용되지 않고, 주소가 이동하면 연결이 끊깁니다",
    },
    remedy: {
      en: "A forwarded packet keeps the client's source address. Check port security and source guard on the switch, the reverse path filter on {to} (the sysctl rp_filter for IPv4, and firewalld's IPv6_rpfilter for IPv6), and the firewall's output rules on {from}",
      ko: "포워딩하는 패킷의 출발지는 클라이언트 주소입니다. 스위치의 포트 보안이나 소스 가드, {to} 노드의 역경로 필터(IPv4는 sysctl rp_filter, IPv6는 firewalld의 IPv6_rpfilter), {from} 노드 방화벽의 output 규칙을 확인하세요",
    },
  },
  "connections.no-dup": {
    ...rulesFault,
    severity: "info",
    text: {
      en: "node {node} counts traffic, but cannot forward packets: its kernel lacks NFT_DUP_IPV4",
      ko: "{node} 노드는 트래픽은 세지만 패킷을 포워딩하지는 않습니다. 커널에 NFT_DUP_IPV4가 없습니다",
    },
    remedy: {
      en: "Install the module nft_dup_ipv4, and restart the speaker",
      ko: "nft_dup_ipv4 모듈을 설치하고 스피커를 재시작하세요",
    },
  },
} as const satisfies Record<string, ProblemRow>;
