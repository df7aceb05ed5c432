import type { ProblemRow } from "../row.ts";
import { anotherAddress, freeAddress, reportedFault, reportedFinding } from "./common.ts";

const conflict = { ...reportedFault, kind: "address-conflict", severity: "critical" } as const;

export const addressRows = {
  "conflict.two-nodes": {
    ...conflict,
    effect: "none",
    text: {
      en: "several nodes report that they announce the address: {nodes}",
      ko: "여러 노드가 이 주소를 광고한다고 보고합니다: {nodes}",
    },
    remedy: {
      en: "Check that the speakers on these nodes can reach each other and the API server",
      ko: "이 노드들의 스피커가 서로, 그리고 API 서버와 통신하는지 확인하세요",
    },
  },
  "conflict.owned": {
    ...conflict,
    effect: "unreachable",
    explains: ["conflict.owned"],
    text: {
      en: "another host, MAC {mac}, also uses {address}. Clients that learn this MAC send their requests there. {node} announces the address on {interface} with MAC {ownMac}",
      ko: "다른 호스트(MAC {mac})도 {address} 주소를 사용합니다. 이 MAC을 학습한 클라이언트는 요청을 그 호스트로 보냅니다. {node} 노드는 {interface} 인터페이스(MAC {ownMac})에서 이 주소를 광고합니다",
    },
    remedy: freeAddress,
  },
  "conflict.probe": {
    ...conflict,
    effect: "unannounced",
    explains: ["conflict.probe"],
    text: {
      en: "another host, MAC {mac}, already uses {address}. It was found on interface {interface} of node {node} (MAC {ownMac}). The address is announced once that host stops using it",
      ko: "다른 호스트(MAC {mac})가 이미 {address} 주소를 사용 중입니다. {node} 노드의 {interface} 인터페이스(MAC {ownMac})에서 발견했습니다. 그 호스트가 사용을 중지하면 광고합니다",
    },
    remedy: freeAddress,
  },
  "conflict.gateway": {
    ...conflict,
    effect: "unannounced",
    explains: ["conflict.gateway"],
    text: {
      en: "{address} is the gateway of node {node}. A node never announces its gateway's address",
      ko: "{address} 주소는 {node} 노드의 게이트웨이입니다. 노드는 자기 게이트웨이의 주소를 광고하지 않습니다",
    },
    remedy: anotherAddress,
  },
  "conflict.proxy-arp": {
    ...reportedFinding,
    kind: "address-conflict",
    effect: "none",
    text: {
      en: "a router with proxy ARP, MAC {mac}, also answers for the pool's addresses. That is usually the gateway ({gateway}). Clients that learn this MAC send their requests through the router",
      ko: "프록시 ARP를 쓰는 라우터(MAC {mac})도 풀의 주소에 응답합니다. 보통 게이트웨이({gateway})입니다. 이 MAC을 학습한 클라이언트는 라우터를 거쳐 요청을 보냅니다",
    },
    remedy: {
      en: "Turn off local proxy ARP or the NDP proxy on that router. If the network needs it, and the router forwards within the subnet, add conflict.proxy-arp to the pool's annotation metallb.io/ignore-findings",
      ko: "그 라우터에서 로컬 프록시 ARP나 NDP 프록시를 끄세요. 네트워크에 필요하고 라우터가 서브넷 안에서 패킷을 전달한다면 풀의 metallb.io/ignore-findings 어노테이션에 conflict.proxy-arp를 추가하세요",
    },
  },
  "conflict.on-node": {
    ...reportedFinding,
    kind: "address-conflict",
    effect: "some-clients",
    explains: ["conflict.on-node"],
    text: {
      en: "node {node} has {address} on its interface {interface}. Its kernel therefore answers for the address, and other nodes do not announce it",
      ko: "{node} 노드의 {interface} 인터페이스에 {address} 주소가 있어 커널이 응답하고, 다른 노드는 광고하지 않습니다",
    },
    remedy: {
      en: `${anotherAddress.en}. The node may need this one, for example as the address of the API server. Remove it from the interface only if an earlier load balancer has added it for this Service`,
      ko: `${anotherAddress.ko}. 이 주소는 API 서버의 주소처럼 노드에 필요한 것일 수 있습니다. 이전 로드 밸런서가 이 서비스용으로 추가한 주소일 때만 인터페이스에서 제거하세요`,
    },
  },
  "conflict.strict-arp": {
    ...conflict,
    effect: "some-clients",
    explains: ["conflict.strict-arp"],
    text: {
      en: "kube-proxy runs in IPVS mode without strictARP. These nodes therefore answer ARP for every address on {interface}: {nodes}",
      ko: "kube-proxy가 strictARP 없이 IPVS 모드로 실행됩니다. 그래서 다음 노드가 {interface}의 모든 주소에 대한 ARP에 응답합니다: {nodes}",
    },
    remedy: {
      en: "Run metallb strictarp enable --restart. On k0s and Talos 1.14, that command names the setting to change instead. If kube-proxy has no ConfigMap, start it with --ipvs-strict-arp. On K3s, use --kube-proxy-arg=ipvs-strict-arp=true",
      ko: "metallb strictarp enable --restart 명령을 실행하세요. k0s와 Talos 1.14에서는 이 명령이 바꿔야 할 설정을 알려 줍니다. kube-proxy에 컨피그맵이 없으면 --ipvs-strict-arp 플래그를 지정하세요. K3s에서는 --kube-proxy-arg=ipvs-strict-arp=true입니다",
    },
  },
  "conflict.arp-ignore": {
    ...conflict,
    effect: "some-clients",
    explains: ["conflict.arp-ignore"],
    text: {
      en: "addresses of Services, such as {address}, are on the nodes' interface {interface}. The kernels of these nodes therefore answer ARP for them: {nodes}",
      ko: "{address} 등 서비스의 주소가 다음 노드의 {interface} 인터페이스에 있어 커널이 ARP에 응답합니다: {nodes}",
    },
    remedy: {
      en: "If the addresses are there for these Services, set the sysctls net.ipv4.conf.all.arp_ignore=1 and net.ipv4.conf.all.arp_announce=2. If one has another purpose, such as the address of the API server, give its Service another address with metallb.io/loadBalancerIPs",
      ko: "이 서비스들을 위해 둔 주소라면 sysctl net.ipv4.conf.all.arp_ignore=1과 net.ipv4.conf.all.arp_announce=2를 설정하세요. API 서버의 주소처럼 다른 용도의 주소라면 metallb.io/loadBalancerIPs로 그 서비스에 다른 주소를 지정하세요",
    },
  },
} as const satisfies Record<string, ProblemRow>;
