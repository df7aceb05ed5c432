import type { ReasonCode } from "#core/reason/mod.ts";

export const predictionsKo = {
  "predict.new-session": "{peer} 세션은 새로 만들어지며, 라우터에 설정되어 있어야 연결됩니다",
  "predict.changed-session": "{peer} 세션의 설정이 바뀌며, 라우터가 받아들여야 연결이 유지됩니다",
  "predict.unreported-session": "스피커가 {peer} 세션의 상태를 보고하지 않습니다",
  "predict.other-as":
    "{peer} 피어의 라우터 AS는 {actual}번입니다. {asked}번으로는 세션이 다시 연결되지 않습니다",
  "predict.unreported-interfaces": "{node} 노드의 스피커가 인터페이스 목록을 보고하지 않습니다",
  "predict.fewer-interfaces":
    "{node} 노드가 {interfaces} 인터페이스에서 더 이상 응답하지 않습니다. 그 네트워크의 클라이언트는 주소에 접근할 수 없게 됩니다",
  "predict.from-network": "“{pool}” 풀은 네트워크에서 주소를 받습니다",
  "predict.cool-down":
    "“{pool}” 풀에 재사용 대기 중인 주소가 있어, 서비스가 표시된 것과 다른 주소를 받거나 기다릴 수 있습니다",
  "predict.not-shown": "결과의 일부는 예측할 수 없습니다",
} as const satisfies Partial<Record<ReasonCode, string>>;
