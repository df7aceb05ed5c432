import type { ProblemRow } from "../row.ts";
import { applyRoles, fault, reportedFault } from "./common.ts";

const incomplete = {
  ...reportedFault,
  kind: "safe-mode-incomplete",
  severity: "warning",
  effect: "none",
} as const;
const restoreContact = {
  en: "Check the network between these nodes and the API server",
  ko: "이 노드들과 API 서버 사이의 네트워크를 확인하세요",
};

export const safeModeRows = {
  "safe-mode.on": {
    ...fault,
    kind: "safe-mode",
    severity: "warning",
    effect: "none",
    isNotice: true,
    text: {
      en: "the checks and automatic actions that MetalLB does not have are turned off. A failover takes about 5 seconds, and may break connections",
      ko: "MetalLB에 없는 점검과 자동 조치가 꺼져 있습니다. 장애 조치에 약 5초가 걸리며 연결이 끊길 수 있습니다",
    },
    remedy: {
      en: "To leave safe mode, run: `kubectl delete configmap metallb-safe-mode -n {namespace}`",
      ko: "안전 모드를 끝내려면 다음을 실행하세요: `kubectl delete configmap metallb-safe-mode -n {namespace}`",
    },
  },
  "safe-mode.no-right": {
    ...incomplete,
    text: {
      en: "the speakers on {nodes} have not entered safe mode, because they may not watch its ConfigMap",
      ko: "{nodes} 노드의 스피커는 컨피그맵을 감시할 권한이 없어 안전 모드로 전환하지 않았습니다",
    },
    remedy: applyRoles,
  },
  "safe-mode.no-contact": {
    ...incomplete,
    text: {
      en: "the speakers on {nodes} have not entered safe mode, because they do not reach the API server",
      ko: "{nodes} 노드의 스피커는 API 서버에 연결하지 못해 안전 모드로 전환하지 않았습니다",
    },
    remedy: restoreContact,
  },
  "safe-mode.not-entered": {
    ...incomplete,
    text: {
      en: "the speakers on {nodes} do not report that they are in safe mode. They may run a release that has no safe mode",
      ko: "{nodes} 노드의 스피커가 안전 모드라고 보고하지 않습니다. 안전 모드가 없는 릴리스일 수 있습니다",
    },
    remedy: {
      en: "Upgrade these speakers. If they run this release, look in their logs for errors of the API server",
      ko: "이 스피커들을 업그레이드하세요. 이미 이 릴리스라면 로그에서 API 서버 오류를 찾아보세요",
    },
  },
  "safe-mode.not-removed": {
    ...incomplete,
    text: {
      en: "the speakers on {nodes} have not removed the rules and routes of {features} from the kernel",
      ko: "{nodes} 노드의 스피커가 {features} 기능의 규칙과 경로를 커널에서 제거하지 못했습니다",
    },
    remedy: {
      en: 'Look for "cannot change the kernel" in the logs of these speakers. They keep trying to remove the rules',
      ko: '이 스피커들의 로그에서 "cannot change the kernel"을 찾아보세요. 스피커는 규칙 제거를 계속 시도합니다',
    },
  },
  "safe-mode.not-left": {
    ...incomplete,
    text: {
      en: "the speakers on {nodes} are still in safe mode, because they do not reach the API server",
      ko: "{nodes} 노드의 스피커는 API 서버에 연결하지 못해 아직 안전 모드입니다",
    },
    remedy: restoreContact,
  },
  // An upgrade that changes only the image leaves the old roles in place, and must not make scripts fail.
  "safe-mode.unavailable": {
    ...fault,
    kind: "safe-mode-unavailable",
    severity: "info",
    effect: "none",
    isNotice: true,
    text: {
      en: "{components} may not watch the ConfigMap metallb-safe-mode, and would not notice safe mode. Everything else works",
      ko: "{components}에 metallb-safe-mode 컨피그맵을 감시할 권한이 없어 안전 모드가 켜져도 알지 못합니다. 다른 기능은 모두 동작합니다",
    },
    remedy: applyRoles,
  },
} as const satisfies Record<string, ProblemRow>;
