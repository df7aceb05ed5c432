import type { ProblemRow } from "../row.ts";
import { applyRoles, fault, nodeDown } from "./common.ts";
import { nodeRows } from "./nodes.ts";

const notRunning = {
  ...fault,
  kind: "own-pod",
  severity: "critical",
  effect: "none",
  explains: ["speaker.silent", ...nodeDown, ...nodeRows["speaker.silent"].explains],
} as const;
const refused = {
  ...notRunning,
  explains: ["speaker.silent", "announce.no-candidate", "announce.speaker-absent"],
} as const;
const withoutController = {
  en: "Without a controller, no Service gets an address, and in a new installation the speakers wait for the Secret that it creates",
  ko: "컨트롤러가 없으면 서비스가 주소를 받지 못하고, 새로 설치한 경우에는 스피커가 컨트롤러가 만드는 시크릿을 기다립니다",
};
const shortOfMemory = {
  ...fault,
  kind: "own-memory",
  severity: "warning",
  effect: "none",
} as const;
const raiseLimit = {
  en: "Set a memory limit of {wanted} or more (Helm: {part}.resources.limits.memory), and make sure that the node has that much free memory",
  ko: "메모리 제한을 {wanted} 이상으로 지정하고(Helm: {part}.resources.limits.memory) 노드에 그만큼 여유가 있는지 확인하세요",
};

export const ownPodRows = {
  "pod.security": {
    ...refused,
    text: {
      en: "Pod Security refuses the Pods of {workload} in namespace {namespace}",
      ko: "Pod Security가 {namespace} 네임스페이스에서 {workload} 파드를 거부합니다",
    },
    // Kubernetes waits up to a quarter of an hour before it tries again.
    remedy: {
      en: "Run: `kubectl label --overwrite namespace {namespace} pod-security.kubernetes.io/enforce=privileged && kubectl -n {namespace} rollout restart {workload}`",
      ko: "다음을 실행하세요: `kubectl label --overwrite namespace {namespace} pod-security.kubernetes.io/enforce=privileged && kubectl -n {namespace} rollout restart {workload}`",
    },
  },
  "pod.refused": {
    ...refused,
    text: {
      en: "the API server refuses the Pods of {workload}",
      ko: "API 서버가 {workload} 파드를 거부합니다",
    },
    remedy: {
      en: "Correct the quota, policy or service account that the API server's error names. Then run: `kubectl -n {namespace} rollout restart {workload}`",
      ko: "메시지에 나온 쿼터, 정책, 계정을 고친 뒤 다음을 실행하세요: `kubectl -n {namespace} rollout restart {workload}`",
    },
  },
  "pod.image": {
    ...notRunning,
    text: {
      en: "node {node} cannot get the image {image} for Pod {pod}",
      ko: "{node} 노드가 {pod} 파드의 {image} 이미지를 가져오지 못합니다",
    },
    remedy: {
      en: "Load the image on every node, or correct the image's name and pull secret. metallb check cluster prints the commands",
      ko: "모든 노드에 이미지를 올리거나 이미지 이름과 imagePullSecrets를 고치세요. 명령은 metallb check cluster가 알려 줍니다",
    },
  },
  "pod.architecture": {
    ...notRunning,
    text: {
      en: "the image {image} of Pod {pod} is not built for the architecture of node {node}",
      ko: "{pod} 파드의 {image} 이미지가 {node} 노드의 아키텍처용이 아닙니다",
    },
    remedy: {
      en: "Build the image with the --platform that metallb check cluster prints",
      ko: "metallb check cluster가 알려 주는 --platform으로 이미지를 빌드하세요",
    },
  },
  "pod.cpu-type": {
    ...notRunning,
    text: {
      en: "Pod {pod} crashes with an illegal instruction: the CPU of node {node} probably lacks SSE4.2 or POPCNT",
      ko: "{pod} 파드가 잘못된 명령어로 종료됩니다. {node} 노드의 CPU에 SSE4.2나 POPCNT가 없는 것으로 보입니다",
    },
    remedy: {
      en: "Give the virtual machine the CPU type x86-64-v2-AES or host. Then shut it down and start it again",
      ko: "가상 머신의 CPU 유형을 x86-64-v2-AES나 host로 바꾼 뒤 껐다가 켜세요",
    },
  },
  "pod.failing": {
    ...notRunning,
    text: {
      en: "Pod {pod} on node {node} does not start, or keeps crashing",
      ko: "{node} 노드의 {pod} 파드가 시작되지 않거나 계속 종료됩니다",
    },
    remedy: {
      en: "Read the Pod's events with kubectl describe pod, and its log with kubectl logs --previous",
      ko: "kubectl describe pod로 이벤트를, kubectl logs --previous로 로그를 확인하세요",
    },
  },
  "pod.unschedulable": {
    ...notRunning,
    text: {
      en: `no node can run the controller's Pod {pod}. ${withoutController.en}`,
      ko: `컨트롤러 파드({pod})를 실행할 수 있는 노드가 없습니다. ${withoutController.ko}`,
    },
    remedy: {
      en: "Make room on a node, or allow the nodes with the Helm values controller.tolerations and controller.nodeSelector",
      ko: "노드에 여유 자원을 확보하거나, Helm 값 controller.tolerations와 controller.nodeSelector로 노드를 허용하세요",
    },
  },
  "pod.no-api-server": {
    ...notRunning,
    text: {
      en: `the controller's Pod {pod} on node {node} cannot reach the API server. ${withoutController.en}`,
      ko: `{node} 노드의 컨트롤러 파드({pod})가 API 서버에 연결하지 못합니다. ${withoutController.ko}`,
    },
    remedy: {
      en: "Let the node's firewall forward the Pods' traffic (docs/firewalls.md). Also check kube-proxy, the Pod network and the NetworkPolicies of the namespace",
      ko: "노드의 방화벽이 파드의 트래픽을 포워딩하게 하세요(docs/ko/firewalls.md). kube-proxy, 파드 네트워크, 네임스페이스의 NetworkPolicy도 확인하세요",
    },
  },
  "pod.forbidden": {
    ...notRunning,
    text: {
      en: `the controller's Pod {pod} does not become ready, because it lacks a permission. ${withoutController.en}`,
      ko: `권한이 없어 컨트롤러 파드({pod})가 준비 상태가 되지 않습니다. ${withoutController.ko}`,
    },
    remedy: applyRoles,
  },
  "pod.not-ready": {
    ...notRunning,
    text: {
      en: `the controller's Pod {pod} on node {node} runs, but is not ready. ${withoutController.en}`,
      ko: `{node} 노드의 컨트롤러 파드({pod})가 실행 중이지만 준비 상태가 아닙니다. ${withoutController.ko}`,
    },
    remedy: {
      en: "If this lasts for more than a minute, read the Pod's log with kubectl logs. Most often, a firewall on the node keeps Pods from the API server (docs/firewalls.md)",
      ko: "1분 넘게 계속되면 kubectl logs로 파드의 로그를 확인하세요. 대개는 노드의 방화벽이 파드의 API 서버 접근을 막고 있습니다(docs/ko/firewalls.md)",
    },
  },
  "pod.out-of-memory": {
    ...notRunning,
    text: {
      en: "Pod {pod} was killed for lack of memory (limit: {limit})",
      ko: "{pod} 파드가 메모리 부족으로 강제 종료되었습니다(제한: {limit})",
    },
    remedy: raiseLimit,
  },
  "pod.was-out-of-memory": {
    ...shortOfMemory,
    text: {
      en: "Pod {pod} runs again, but was killed for lack of memory within the last hour (limit: {limit})",
      ko: "{pod} 파드가 다시 실행 중이지만 최근 한 시간 안에 메모리 부족으로 강제 종료되었습니다(제한: {limit})",
    },
    remedy: raiseLimit,
  },
  "pod.memory-nearly-full": {
    ...shortOfMemory,
    text: {
      en: "Pod {pod} has nearly reached its memory limit of {limit}",
      ko: "{pod} 파드가 메모리 제한({limit})에 거의 도달했습니다",
    },
    remedy: raiseLimit,
  },
  "pod.memory-limit-low": {
    ...shortOfMemory,
    mayBeIntended: true,
    text: {
      en: "the {part} has a memory limit of {limit}, which may not hold both its data and its code. It can stall or be killed when a node fails",
      ko: "{part} 컨테이너의 메모리 제한({limit})이 데이터와 코드를 함께 담기에 부족해 노드 장애 때 멈추거나 강제 종료될 수 있습니다",
    },
    remedy: raiseLimit,
  },
} as const satisfies Record<string, ProblemRow>;
