import type { ProblemRow } from "../row.ts";
import { reportedFault } from "./common.ts";

export const rolloutRows = {
  "rollout.awaits-session": {
    ...reportedFault,
    kind: "rollout-paused",
    severity: "warning",
    effect: "none",
    text: {
      en: "the new speaker on {node} stays unready until it has a BGP session with {peers}, as its predecessor did. A rolling update waits at this node, so that the other nodes keep their routes",
      ko: "{node} 노드의 새 스피커는 이전 스피커처럼 {peers} 피어와 BGP 세션을 맺어야 Ready 상태가 됩니다. 다른 노드의 경로를 유지하기 위해 롤링 업데이트가 이 노드에서 대기합니다",
    },
    remedy: {
      en: "Fix the session, and the update continues by itself. To continue without the session, although the next node may lose its routes too, run: `kubectl -n {namespace} annotate --overwrite pod {pod} metallb.io/wait-for-sessions=false`",
      ko: "세션을 복구하면 업데이트가 자동으로 계속됩니다. 다음 노드도 경로를 잃을 수 있음을 감수하고 세션 없이 진행하려면 다음을 실행하세요: `kubectl -n {namespace} annotate --overwrite pod {pod} metallb.io/wait-for-sessions=false`",
    },
  },
} as const satisfies Record<string, ProblemRow>;
