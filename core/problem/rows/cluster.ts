import type { ProblemRow } from "../row.ts";
import { applyRoles, fault } from "./common.ts";

const forbidden = { ...fault, kind: "forbidden", effect: "none", remedy: applyRoles } as const;

export const clusterRows = {
  "api.away": {
    ...fault,
    kind: "api-away",
    severity: "critical",
    effect: "none",
    text: {
      en: "the API server does not answer, so what is shown may be out of date. Speakers keep announcing, and new Services get no address",
      ko: "API 서버가 응답하지 않아 표시된 내용이 오래되었을 수 있습니다. 스피커는 계속 광고하고, 새 서비스는 주소를 받지 못합니다",
    },
    remedy: {
      en: "Check the API server, and the network policies of the controller's Pod",
      ko: "API 서버와 컨트롤러 파드의 네트워크 정책을 확인하세요",
    },
  },
  "pool.all-vanished": {
    ...fault,
    kind: "pools-vanished",
    severity: "critical",
    effect: "waiting",
    explains: ["pool.none", "pool.all-vanished", "announce.no-advertisement"],
    isRepeated: true,
    text: {
      en: "there is no IPAddressPool any more. Services keep their addresses, and no new ones are allocated until there is a pool",
      ko: "IPAddressPool이 모두 없어졌습니다. 서비스는 주소를 계속 사용하며, 풀이 생길 때까지 새로 할당하지 않습니다",
    },
    remedy: {
      en: "Apply the IPAddressPool manifests again",
      ko: "IPAddressPool 매니페스트를 다시 적용하세요",
    },
  },
  "right.missing": {
    ...forbidden,
    severity: "critical",
    text: {
      en: "the controller or a speaker lacks a permission that it needs for its main work",
      ko: "컨트롤러나 스피커에 핵심 기능에 필요한 권한이 없습니다",
    },
  },
  "right.missing-minor": {
    ...forbidden,
    severity: "warning",
    // New speakers wait for their Secret.
    explains: ["speaker.silent"],
    text: {
      en: "the controller or a speaker lacks a permission, so one feature does not work",
      ko: "컨트롤러나 스피커에 권한이 없어 일부 기능이 동작하지 않습니다",
    },
  },
  "right.missing-optional": {
    ...forbidden,
    severity: "info",
    isNotice: true,
    text: {
      en: "the controller lacks a permission for an optional feature. Services still get addresses",
      ko: "컨트롤러에 부가 기능에 필요한 권한이 없습니다. 서비스는 계속 주소를 받습니다",
    },
  },
} as const satisfies Record<string, ProblemRow>;
