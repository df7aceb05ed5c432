import { type Environment, type Translate as TranslateOf, translator } from "../translate.ts";

/** Messages of `metallb check` itself; `core/reason` has those about objects. */
const english = {
  rejected: "✗ rejected",
  warning: "! warning ",
  unread: "✗ not read",
  summary: "{checked} checked, {rejected} rejected, {warnings warning|warnings}",
  others: "; {count object|objects} of other kinds skipped",
  clusterFolder:
    "The manifests in ./cluster were checked. To check your Kubernetes cluster, run this in another folder.",
  nothing: "nothing to check: the input has no object of metallb.io and no Service of type LoadBalancer",
  document: "document",
  notYaml: "it is not YAML: {detail}",
  invisible: "it is not YAML: there is an unusual or invisible character ({character}); write a space",
  markdown: "it is not YAML: ``` belongs to Markdown; remove the line",
  template: "it is a template, which is not checked; render it first (helm template)",
  notObject: "it is not a Kubernetes object: a mapping with apiVersion and kind is needed",
  emptyItem: "the item is empty",
  repeated: 'the key "{key}" is there twice; kubectl silently takes the last',
  octal: "a number with a leading 0 is octal: {text} is read as {value}",
  noSeparator: 'a second object begins here: write a line "---" before it; kubectl silently drops the first',
  again: "the same object is in {where}, too; the cluster keeps the one that is applied last",
  oldConfig:
    "MetalLB has not read its configuration from a ConfigMap since 0.13; {command} convert makes custom resources of it",
} as const;

export type TextKey = keyof typeof english;

const korean: Readonly<Record<TextKey, string>> = {
  rejected: "✗ 거부됨",
  warning: "! 경고  ",
  unread: "✗ 못 읽음",
  summary: "검사 {checked}개, 거부 {rejected}개, 경고 {warnings}개",
  others: ". 다른 종류의 오브젝트 {count}개는 검사하지 않음",
  clusterFolder:
    "./cluster의 매니페스트를 검사했습니다. Kubernetes 클러스터를 점검하려면 다른 폴더에서 실행하세요.",
  nothing: "검사할 것이 없습니다. 입력에 metallb.io 오브젝트도 LoadBalancer 타입 서비스도 없습니다",
  document: "문서",
  notYaml: "YAML이 아닙니다: {detail}",
  invisible: "YAML이 아닙니다. 특이하거나 보이지 않는 문자({character})가 있습니다. 공백으로 바꾸세요",
  markdown: "YAML이 아닙니다. ```는 마크다운 표시이므로 그 줄을 지우세요",
  template: "템플릿은 검사하지 않습니다. 먼저 렌더링하세요(helm template)",
  notObject: "쿠버네티스 오브젝트가 아닙니다. apiVersion과 kind가 있는 매핑이어야 합니다",
  emptyItem: "항목이 비어 있습니다",
  repeated: '"{key}" 키가 두 번 나옵니다. kubectl은 말없이 마지막 값을 씁니다',
  octal: "0으로 시작하는 수는 8진수입니다. {text} 값을 {value} 값으로 읽습니다",
  noSeparator:
    '여기서 두 번째 오브젝트가 시작됩니다. 앞에 "---" 줄을 넣으세요. 없으면 kubectl이 첫 오브젝트를 말없이 버립니다',
  again: "같은 오브젝트가 {where} 위치에도 있습니다. 클러스터에는 마지막에 적용한 것이 남습니다",
  oldConfig:
    "MetalLB 0.13부터는 컨피그맵에서 설정을 읽지 않습니다. {command} convert 명령으로 커스텀 리소스로 바꾸세요",
};

export const catalogues = { en: english, ko: korean };

export type Translate = TranslateOf<TextKey>;

export function translatorFor(environment: Environment): Translate {
  return translator(catalogues, environment);
}
