/** `bun run rendered` writes the pages about annotations from their table; a test fails when they are stale. */
import { join } from "node:path";
import {
  type Annotation,
  bgpAnnotations,
  commonAnnotations,
  configurationStateAnnotations,
  l2Annotations,
  nodeAnnotations,
  peerAnnotations,
  poolAnnotations,
  serviceAnnotations,
  type Translated,
} from "#core/config/mod.ts";

type Language = keyof Translated;

interface Section {
  readonly title: Translated;
  readonly annotations: readonly Annotation[];
  readonly note?: Translated;
}

const origin =
  '<!-- Generated from core/config/annotations/table.ts by tools/annotations.ts: change those and run "bun run rendered". -->';

const texts = {
  intro: {
    en: `# Annotations

[한국어](annotations.ko.md) · fields: [configuration.md](configuration.md)

All annotations are optional. MetalLB has the first three of a Service, and ignores the others, so the same objects still work there.
Durations are written as in Go: \`500ms\`, \`1h30m\`. For \`true\` and \`false\` you can also write \`yes\`, \`no\`, \`on\`, \`off\`, \`1\` and \`0\`.

A misspelt name gets the event \`UnknownAnnotation\` with the right one. A wrong value on a pool, an advertisement or a peer rejects the
object like a wrong field, and its last accepted version stays in force. \`metallb check\` finds both in a manifest.`,
    ko: `# 애너테이션

[English](annotations.md) · 필드: [configuration.ko.md](configuration.ko.md)

애너테이션은 모두 선택 사항입니다. MetalLB는 서비스의 처음 세 개만 읽고 나머지는 무시하므로, 같은 오브젝트를 MetalLB에서도 쓸 수 있습니다.
기간은 Go 형식(\`500ms\`, \`1h30m\`)으로 씁니다. \`true\`와 \`false\` 대신 \`yes\`, \`no\`, \`on\`, \`off\`, \`1\`, \`0\`을 써도 됩니다.

이름이 틀리면 \`UnknownAnnotation\` 이벤트가 올바른 이름을 알려 줍니다. 풀, 광고 설정, 피어에 잘못된 값을 쓰면 필드가 잘못됐을 때처럼 오브젝트가
거부되고, 마지막으로 승인된 버전이 계속 적용됩니다. 매니페스트에서는 \`metallb check\`로 둘 다 찾을 수 있습니다.`,
  },
  columns: { en: "| annotation | values | default | effect |", ko: "| 애너테이션 | 값 | 기본값 | 동작 |" },
  example: { en: "Example", ko: "예" },
  formerName: { en: "Also read as", ko: "옛 이름" },
  foreignNames: {
    en: "Of [other load balancers](migration.md#from-other-load-balancers)",
    ko: "[다른 로드 밸런서](migration.ko.md#다른-로드-밸런서에서)의 이름",
  },
  stateTitle: { en: "Written by the product", ko: "제품이 기록하는 애너테이션" },
  stateColumns: { en: "| on | annotation | holds |", ko: "| 대상 | 애너테이션 | 내용 |" },
} satisfies Record<string, Translated>;

const kind = (name: string): Translated => ({ en: name, ko: name });

const sections: readonly Section[] = [
  {
    title: kind("Service"),
    annotations: Object.values(serviceAnnotations),
    note: {
      en: "A wrong value has no effect, and gets the event `UnknownAnnotation`. With a wrong address or pool the Service keeps the address that it\nhas, or waits: see [addresses](addresses.md#annotations-of-a-service).",
      ko: "잘못된 값은 적용되지 않고 `UnknownAnnotation` 이벤트가 기록됩니다. 주소나 풀이 잘못되면 서비스는 지금 주소를 유지하거나 대기합니다.\n[주소](addresses.ko.md#서비스의-애너테이션)를 참고하세요.",
    },
  },
  { title: kind("IPAddressPool"), annotations: Object.values(poolAnnotations) },
  {
    title: kind("L2Advertisement"),
    annotations: Object.values(l2Annotations),
    note: {
      en: "All but `metallb.io/interfaces` are [extras](layer2.md#annotations) of the election: they apply only while every live speaker is one of this product.",
      ko: "`metallb.io/interfaces` 외에는 선출의 [추가 기준](layer2.ko.md#애너테이션)이며, 살아 있는 스피커가 모두 이 제품의 스피커일 때만 적용됩니다.",
    },
  },
  {
    title: kind("BGPAdvertisement"),
    annotations: Object.values(bgpAnnotations),
    note: { en: "See [steering](bgp.md#steering).", ko: "[트래픽 유도](bgp.ko.md#트래픽-유도)를 보세요." },
  },
  { title: kind("BGPPeer"), annotations: Object.values(peerAnnotations) },
  {
    title: kind("Node"),
    annotations: Object.values(nodeAnnotations),
    note: {
      en: "A value for BGP applies to every BGPPeer of the node, or as `name=value` to that BGPPeer only; separate several by commas. A wrong value is\nreported in the node's ConfigurationState and ignored.",
      ko: "BGP 값은 노드의 모든 BGPPeer에 적용되고, `이름=값`으로 쓰면 해당 BGPPeer에만 적용됩니다. 여러 항목은 쉼표로 구분합니다. 잘못된 값은 노드의\nConfigurationState에 보고하고 무시합니다.",
    },
  },
  { title: kind("ConfigurationState"), annotations: Object.values(configurationStateAnnotations) },
  { title: { en: "Any kind", ko: "모든 종류" }, annotations: Object.values(commonAnnotations) },
];

/** The text of each page, by its path in the repository. */
export function annotationPages(): Map<string, string> {
  return new Map([
    ["docs/annotations.md", page("en")],
    ["docs/annotations.ko.md", page("ko")],
  ]);
}

function page(language: Language): string {
  const forUsers = sections.flatMap(({ title, annotations, note }) => {
    const rows = annotations.filter(({ isState }) => !isState).map((each) => cellsOf(each, language));
    if (rows.length === 0) return [];
    return [`## ${title[language]}`, table(texts.columns[language], rows), ...(note ? [note[language]] : [])];
  });
  const state = sections.flatMap(({ title, annotations }) =>
    annotations
      .filter(({ isState }) => isState)
      .map(({ name, help }) => [title[language], code(name), help[language]]),
  );
  const ofProduct = [`## ${texts.stateTitle[language]}`, table(texts.stateColumns[language], state)];
  return `${[origin, texts.intro[language], ...forUsers, ...ofProduct].join("\n\n")}\n`;
}

function cellsOf(annotation: Annotation, language: Language): string[] {
  const { name, formerName, foreignNames, value, example, help } = annotation;
  const withNote = (text: string, title: Translated, note: string | undefined) =>
    note === undefined ? text : `${text}. ${title[language]}: ${code(note)}`;
  return [
    code(name),
    withNote(value.allowed[language], texts.example, example),
    annotation.default === undefined ? "" : code(annotation.default),
    withNote(
      withNote(help[language], texts.formerName, formerName),
      texts.foreignNames,
      foreignNames && Object.keys(foreignNames).join("`, `"),
    ),
  ];
}

function table(head: string, rows: readonly string[][]): string {
  return [head, head.replace(/[^|]+/g, "---"), ...rows.map((cells) => `| ${cells.join(" | ")} |`)].join("\n");
}

function code(text: string): string {
  return `\`${text}\``;
}

if (import.meta.main) {
  for (const [path, text] of annotationPages()) await Bun.write(join(import.meta.dir, "..", path), text);
}
