import { translator } from "../translate.ts";

const english = {
  absent:
    "There is no ConfigMap kube-proxy in kube-system: kube-proxy is replaced (Cilium, Calico eBPF) or configured by flags (k3s: --kube-proxy-arg ipvs-strict-arp=true). Where it runs in IPVS mode, strict ARP must be on.",
  fine: "kube-proxy runs in IPVS mode with strictARP: true. Nothing to do.",
  notNeeded: "kube-proxy runs in {mode} mode, where strictARP does not matter. Nothing to do.",
  mustAct:
    "kube-proxy runs in IPVS mode with strictARP: false: every node answers ARP for every address, not only the announcing node.",
  runEnable: "Fix it by: {command} strictarp enable",
  k0s: "k0s overwrites changes to kube-proxy's ConfigMap. Set spec.network.kubeProxy.ipvs.strictARP: true in the k0s configuration.",
  talos:
    "Talos overwrites changes to kube-proxy's ConfigMap. Set config.ipvs.strictARP: true in the KubeProxyConfig document of the machine configuration.",
  managed:
    "{by} ({name}) manages the ConfigMap and will undo this change. Set ipvs.strictARP: true in its source too.",
  enabled:
    "strictARP is now true in the ConfigMap kube-proxy. It takes effect after a restart of kube-proxy:",
  restarted: "kube-proxy restarts node by node.",
} as const;

const korean: Readonly<Record<keyof typeof english, string>> = {
  absent:
    "kube-system 네임스페이스에 컨피그맵 kube-proxy가 없습니다. 다른 프로그램이 kube-proxy를 대신하거나(Cilium, Calico eBPF) 플래그로 설정되어 있습니다(k3s: --kube-proxy-arg ipvs-strict-arp=true). IPVS 모드라면 strict ARP가 켜져 있어야 합니다.",
  fine: "kube-proxy가 IPVS 모드이고 strictARP: true입니다. 할 일이 없습니다.",
  notNeeded: "kube-proxy가 {mode} 모드여서 strictARP는 상관없습니다. 할 일이 없습니다.",
  mustAct:
    "kube-proxy가 IPVS 모드인데 strictARP: false입니다. 광고 노드뿐 아니라 모든 노드가 모든 주소의 ARP에 응답합니다.",
  runEnable: "해결: {command} strictarp enable",
  k0s: "k0s는 kube-proxy의 컨피그맵을 덮어씁니다. k0s 설정에 spec.network.kubeProxy.ipvs.strictARP: true를 지정하세요.",
  talos:
    "Talos는 kube-proxy의 컨피그맵을 덮어씁니다. 머신 설정의 KubeProxyConfig 문서에 config.ipvs.strictARP: true를 지정하세요.",
  managed:
    "이 컨피그맵은 {by}({name})에서 관리하므로 변경이 되돌려집니다. 원본에도 ipvs.strictARP: true를 지정하세요.",
  enabled: "컨피그맵 kube-proxy의 strictARP를 true로 바꿨습니다. kube-proxy를 재시작해야 적용됩니다:",
  restarted: "kube-proxy를 노드마다 차례로 재시작합니다.",
};

export const translate = translator({ en: english, ko: korean }, process.env);
