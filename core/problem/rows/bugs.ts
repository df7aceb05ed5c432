/** Exceptions that a process has contained instead of ending, and features that are too slow. */
import type { ProblemRow } from "../row.ts";
import { fault } from "./common.ts";
import { nodeRows } from "./nodes.ts";

const stopped = { ...fault, kind: "feature-stopped", severity: "warning", effect: "none" } as const;
const skipped = { ...fault, kind: "service-skipped", severity: "warning", effect: "none" } as const;

const logs = {
  controller: { en: "the controller's log", ko: "컨트롤러 로그" },
  speaker: { en: "the speaker's log", ko: "스피커 로그" },
};

function reportStop(part: keyof typeof logs): ProblemRow["remedy"] {
  return {
    en: `Report the bug with the stack trace from ${logs[part].en}. The feature starts again by itself after a pause of at most 5 minutes`,
    ko: `${logs[part].ko}에 있는 스택 트레이스와 함께 버그를 제보하세요. 기능은 최대 5분 뒤에 자동으로 다시 시작됩니다`,
  };
}

function reportSkip(part: keyof typeof logs): ProblemRow["remedy"] {
  return {
    en: `Report the bug with the Service's manifest and the stack trace from ${logs[part].en}. Try undoing the last change to the Service, because every change causes a new attempt`,
    ko: `${logs[part].ko}에 있는 스택 트레이스, 서비스 매니페스트와 함께 버그를 제보하세요. 서비스가 바뀔 때마다 다시 시도하므로 서비스의 마지막 변경을 되돌려 보세요`,
  };
}

export const bugRows = {
  "feature.stopped-in-speaker": {
    ...stopped,
    needsSpeakers: true,
    text: {
      en: "a bug has stopped the optional feature {feature} in the speaker on {nodes}. ARP, NDP, BGP and failover still work",
      ko: "{nodes} 노드의 스피커에서 {feature} 부가 기능이 버그로 중지되었습니다. ARP, NDP, BGP, 장애 조치는 계속 동작합니다",
    },
    remedy: reportStop("speaker"),
  },
  "feature.stopped-in-controller": {
    ...stopped,
    text: {
      en: "a bug has stopped the optional feature {feature} in the controller Pod {pod}. Services keep their addresses, and the controller still allocates new ones",
      ko: "{pod} 컨트롤러 파드에서 {feature} 부가 기능이 버그로 중지되었습니다. 서비스의 주소는 유지되고 새 주소도 계속 할당됩니다",
    },
    remedy: reportStop("controller"),
  },
  "feature.polls-stopped": {
    ...stopped,
    explains: ["speaker.silent", ...nodeRows["speaker.silent"].explains],
    text: {
      en: "a bug has stopped the optional feature {feature} in the controller Pod {pod}. The controller therefore cannot tell which Services are announced. Allocation and the speakers still work, and Services that are shown as down may be reachable",
      ko: "{pod} 컨트롤러 파드에서 {feature} 부가 기능이 버그로 중지되어 어떤 서비스가 광고되는지 컨트롤러가 알 수 없습니다. 주소 할당과 스피커는 계속 동작하므로 중단으로 표시된 서비스도 실제로는 접속될 수 있습니다",
    },
    remedy: reportStop("controller"),
  },
  "feature.slow-in-speaker": {
    ...fault,
    kind: "feature-slow",
    severity: "warning",
    effect: "none",
    needsSpeakers: true,
    isPast: true,
    text: {
      en: "the feature {feature} has held the speaker on {nodes} for up to {seconds} s. ARP, NDP, BFD and the BGP sessions kept working, but changes of addresses, routes and nftables rules had to wait",
      ko: "{nodes} 노드의 스피커를 {feature} 기능이 최대 {seconds}초 동안 점유했습니다. ARP, NDP, BFD, BGP 세션은 계속 동작했지만 주소, 경로, nftables 규칙의 변경은 지연되었습니다",
    },
    remedy: {
      en: "Look for a Service with unusually many ports, endpoints or source ranges, and report the problem with a support bundle. The warning ends 10 minutes after the last delay",
      ko: "포트, 엔드포인트, 소스 범위가 유난히 많은 서비스가 있는지 확인하고 지원 번들과 함께 문제를 제보하세요. 이 경고는 마지막 지연 후 10분이 지나면 사라집니다",
    },
  },
  "service.skipped-by-controller": {
    ...skipped,
    severity: "critical",
    text: {
      en: "the controller skips Service {service} because of a bug. The Service keeps the address that it has, but gets no new one. Other Services are not affected",
      ko: "버그 때문에 컨트롤러가 {service} 서비스를 건너뜁니다. 이 서비스는 기존 주소를 유지하지만 새 주소는 받지 못합니다. 다른 서비스에는 영향이 없습니다",
    },
    remedy: reportSkip("controller"),
  },
  "service.skipped-by-speaker": {
    ...skipped,
    severity: "critical",
    needsSpeakers: true,
    text: {
      en: "the speaker on {nodes} skips Service {service} because of a bug, and does not announce it. Services with other addresses are not affected",
      ko: "버그 때문에 {nodes} 노드의 스피커가 {service} 서비스를 건너뛰고 광고하지 않습니다. 다른 주소를 쓰는 서비스에는 영향이 없습니다",
    },
    remedy: reportSkip("speaker"),
  },
  "service.skipped-by-feature": {
    ...skipped,
    needsSpeakers: true,
    text: {
      en: "the optional feature {feature} of the speaker on {nodes} skips Service {service} because of a bug. The Service is still announced",
      ko: "버그 때문에 {nodes} 노드의 스피커에서 {feature} 부가 기능이 {service} 서비스를 건너뜁니다. 서비스는 계속 광고됩니다",
    },
    remedy: reportSkip("speaker"),
  },
  "service.skipped-in-report": {
    ...skipped,
    text: {
      en: "the controller cannot work out the state of Service {service} because of a bug. The Service may be missing from lists and metrics. Its address and its announcement are not affected",
      ko: "버그 때문에 컨트롤러가 {service} 서비스의 상태를 계산하지 못해 목록과 메트릭에서 빠질 수 있습니다. 주소와 광고에는 영향이 없습니다",
    },
    remedy: reportSkip("controller"),
  },
} as const satisfies Record<string, ProblemRow>;
