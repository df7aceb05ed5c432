/** What several rows have in common. */

export const fault = {
  mayBeIntended: false,
  needsSpeakers: false,
  awaitsObject: false,
  explains: [],
} as const;
/** The defaults for a warning: the object is valid, but is probably a mistake. */
export const finding = { ...fault, kind: "config-lint", severity: "warning", mayBeIntended: true } as const;
/** The objects alone show it, and no Service suffers. */
export const objectFinding = { ...finding, effect: "none" } as const;
export const editable = { ...objectFinding, action: "remedy.edit" } as const;
export const reportedFault = { ...fault, needsSpeakers: true } as const;
export const reportedFinding = { ...finding, needsSpeakers: true } as const;
/** The Service itself still answers. */
export const egressFault = { ...reportedFault, kind: "egress", severity: "warning", effect: "none" } as const;
export const egressFinding = { ...egressFault, mayBeIntended: true } as const;

export const nodeDown = ["node.down", "node.down-drained"] as const;
export const sessionDown = ["bgp.session-down", "bgp.session-failing"] as const;
export const noCandidate = [
  "announce.no-candidate",
  "announce.node-excluded",
  "announce.node-not-selected",
  "state.no-such-interface",
] as const;

export const applyRoles = {
  en: "Apply the RBAC roles of this release",
  ko: "이 릴리스의 RBAC 롤을 적용하세요",
};
export const openPorts = {
  en: "Open the speakers' ports between all nodes: by default TCP and UDP 7946 and UDP 7947",
  ko: "모든 노드 사이에 스피커의 포트를 여세요. 기본값은 TCP와 UDP 7946, UDP 7947입니다",
};
export const checkNftables = {
  en: "Check that the speaker has the NET_ADMIN capability, and that the node's kernel supports nftables",
  ko: "스피커에 NET_ADMIN 권한이 있는지, 커널이 nftables를 지원하는지 확인하세요",
};
/** The remedy where the reason has no better one. */
export const seeExplain = {
  en: "Run metallb explain for the Service, and correct the nodes, selectors or BGP sessions that it names",
  ko: "metallb explain으로 서비스를 확인하고, 결과에 나온 노드, 셀렉터, BGP 세션을 고치세요",
};
export const correctTargetPort = {
  en: "Correct the targetPort, or give a container port that name and protocol",
  ko: "targetPort를 고치거나 컨테이너 포트에 그 이름과 프로토콜을 지정하세요",
};
export const separateWriters = {
  en: "Turn the other load balancer off, or separate the two by spec.loadBalancerClass. On K3s, start every server with --disable=servicelb",
  ko: "다른 로드 밸런서를 끄거나 spec.loadBalancerClass로 둘을 구분하세요. K3s에서는 모든 서버를 --disable=servicelb로 시작하세요",
};
export const anotherAddress = {
  en: "Give the Service another address with metallb.io/loadBalancerIPs",
  ko: "metallb.io/loadBalancerIPs로 서비스에 다른 주소를 지정하세요",
};
export const freeAddress = {
  en: `${anotherAddress.en}. Remove the address from that host only if it is meant for this Service, and never from a router or an API server`,
  ko: `${anotherAddress.ko}. 이 서비스가 써야 할 주소일 때만 그 호스트에서 제거하고, 라우터나 API 서버에서는 제거하지 마세요`,
};
export const giveNetAdmin = {
  en: "Give the speakers NET_ADMIN and --net-admin (Helm: speaker.netAdmin=true)",
  ko: "스피커에 NET_ADMIN 권한과 --net-admin을 주세요(Helm: speaker.netAdmin=true)",
};
export const addRange = {
  en: "Add a range to the pool's spec.addresses",
  ko: "풀의 spec.addresses에 범위를 추가하세요",
};
export const exclude = {
  en: "Leave such addresses out of the pool, or list them in metallb.io/exclude-addresses",
  ko: "이런 주소는 풀에서 빼거나 metallb.io/exclude-addresses에 추가하세요",
};
export const nameRouter = {
  en: "Set metallb.io/return-via to a working router in the nodes' subnet",
  ko: "metallb.io/return-via에 노드의 서브넷에서 동작 중인 라우터를 지정하세요",
};
export const ownAddress = { en: "Give the Service an address of its own", ko: "서비스에 전용 주소를 주세요" };
export const createObject = {
  en: "Correct the name, or create the object",
  ko: "이름을 고치거나 오브젝트를 만드세요",
};
export const correctValue = { en: "Correct the value", ko: "값을 고치세요" };
/** A node that looks dead may only be unreachable, and Kubernetes detaches the volumes of a node with this taint by force. */
export const outOfService = {
  en: "Make sure that the node is powered off, and give it the taint node.kubernetes.io/out-of-service:NoExecute until it is back. On a node that still runs, the taint can corrupt volumes",
  ko: "노드의 전원이 꺼진 것을 확인한 뒤, 노드가 돌아올 때까지 node.kubernetes.io/out-of-service:NoExecute 테인트를 붙여 두세요. 아직 실행 중인 노드에 붙이면 볼륨이 손상될 수 있습니다",
};
export const replacePods = {
  en: `${outOfService.en}. Pods without a local volume can then start elsewhere`,
  ko: `${outOfService.ko}. 그러면 로컬 볼륨이 없는 파드는 다른 노드에서 시작할 수 있습니다`,
};
