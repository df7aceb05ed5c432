import type { ProblemRow } from "../row.ts";
import { reportedFault } from "./common.ts";

/** The fault itself has another problem, which lists the Services that suffer. */
const limit = { ...reportedFault, kind: "addresses-stay", severity: "warning", effect: "none" } as const;

export const remedyLimitRows = {
  "election.fault-followed": {
    ...limit,
    text: {
      en: "addresses left {from} because of a fault, and the same fault then appeared on {node}. They stay there while it lasts, because another move would probably not help either",
      ko: "장애 때문에 주소가 {from} 노드를 떠난 뒤 같은 장애가 {node} 노드에 나타났습니다. 다시 옮겨도 도움이 되지 않을 가능성이 높으므로 장애가 계속되는 동안 주소는 이 노드에 남습니다",
    },
    remedy: {
      en: "Look at what the traffic of these addresses does to a node, such as filling its link or its conntrack table. To move the addresses anyway, annotate {node} with metallb.io/drain=true",
      ko: "이 주소의 트래픽이 링크나 conntrack 테이블을 가득 채우는 등 노드에 어떤 영향을 주는지 확인하세요. 그래도 주소를 옮기려면 {node} 노드에 metallb.io/drain=true 애너테이션을 설정하세요",
    },
  },
  "election.beyond-half": {
    ...limit,
    text: {
      en: "the addresses of {subnet} stay on {nodes}, because more than half of its nodes have a fault. Packet loss, a full link or a silent gateway excludes at most half of the nodes, because the others could not carry all traffic",
      ko: "{subnet} 서브넷의 노드 중 절반 넘게 장애가 있어 주소가 {nodes} 노드에 남습니다. 남은 노드가 모든 트래픽을 감당할 수 없으므로 패킷 손실, 링크 포화, 게이트웨이 무응답으로는 노드를 절반까지만 제외합니다",
    },
    remedy: {
      en: "Look for a cause that the nodes share, such as a switch, its uplink or heavy traffic. To move a node's addresses anyway, annotate it with metallb.io/drain=true",
      ko: "스위치, 업링크, 많은 트래픽처럼 노드에 공통된 원인을 찾으세요. 그래도 노드의 주소를 옮기려면 그 노드에 metallb.io/drain=true 애너테이션을 설정하세요",
    },
  },
} as const satisfies Record<string, ProblemRow>;
