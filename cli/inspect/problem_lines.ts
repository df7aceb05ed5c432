/** The problems and warnings that `status` prints, each with its remedy and its command. */
import type { ClusterState } from "#core/cluster/mod.ts";
import type { ConfigFinding } from "#core/config/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { isProblemCode, problemLink, rowOf, type Subject } from "#core/problem/mod.ts";
import { helmValuesFor, needsAttention, type Problem, type Remedy } from "#core/report/mod.ts";
import { shell } from "#core/shell/mod.ts";
import { effectTexts, problemDetails, problemTitle } from "#server/mod.ts";
import { printable } from "../layout.ts";
import { type AnnounceFailures, lastFailureOf } from "./announce_failures.ts";
import { helmChange } from "./helm_change.ts";
import { more, shownMax } from "./shown_max.ts";
import type { TextKey, Translate, Wording } from "./texts.ts";

/** These have a section of their own, and are listed as problems only if Services suffer. */
const inOtherSections: ReadonlySet<Problem["kind"]> = new Set(["config-rejected", "config-lint"] as const);

/** The console's cards: a headline, and below it the effect, the cause and the remedy. */
export function problemLines(
  heading: TextKey,
  problems: readonly Problem[],
  { failures, namespace }: { failures: AnnounceFailures; namespace: string },
  words: Wording,
): string[] {
  const { translate } = words;
  const all = problems.filter(({ kind, effect }) => effect || !inOtherSections.has(kind));
  const lines = all.slice(0, shownMax).flatMap((problem) => {
    const { code, why, effect, remedy } = problem;
    const { title, subject } = problemTitle(problem, words);
    const message = lastFailureOf(failures.get(problem.subject) ?? [], why);
    const { ours, quoted } = problemDetails(problem, words);
    const cause =
      message === undefined
        ? [why && words.headline(why), ...ours, quoted].flatMap((line) => line || [])
        : [translate("lastEvent", { message })];
    const { down = 0, waiting = 0, partial = 0, losing = 0, services = [] } = effect ?? {};
    const examples = [
      ...services,
      ...(down + waiting + partial + losing > services.length ? ["…"] : []),
    ].join(", ");
    return [
      `  ${needsAttention(problem) ? "✗" : "!"} ${title}: ${subject}`,
      ...(effect && examples !== problem.subject
        ? [`      ${[effectTexts(problem, words).join(", "), examples].filter(Boolean).join(": ")}`]
        : []),
      ...cause.map((line) => `      ${line}`),
      `      ${words.t("problems.remedy")}: ${words.remedy(problem)}`,
      ...commandLines(remedy, namespace, words),
      `      ${problemLink(code, words.language)}`,
    ].map(printable);
  });
  return all.length === 0 ? [] : [translate(heading), ...lines, ...more(all.length - shownMax, translate)];
}

/** The warnings about the configuration, each with its command unless a problem above has it. */
export function findingLines(
  findings: readonly ConfigFinding[],
  { state, problems, namespace }: { state: ClusterState; problems: readonly Problem[]; namespace: string },
  words: Wording,
): string[] {
  const all = findings.filter(({ why }) => rowOf(why)?.kind === "config-lint");
  if (all.length === 0) return [];
  const lines = all.slice(0, shownMax).flatMap(({ kind, name, why }) => {
    const problem = problems.find(
      (each) => !each.effect && isEqual(each.about, { kind, name }) && isEqual(each.why, why),
    );
    return [
      `  ! ${findingLine(state, { kind, name, why }, words)}`,
      ...commandLines(problem?.remedy, namespace, words),
    ].map(printable);
  });
  const { translate } = words;
  return [
    translate("findings"),
    ...lines,
    ...more(all.length - shownMax, translate),
    `  ${translate("silence")}`,
  ];
}

/** A warning about the configuration, with its remedy. */
function findingLine(
  state: ClusterState,
  { kind, name, why }: Pick<ConfigFinding, "kind" | "name" | "why">,
  words: Wording,
): string {
  const { code } = why;
  const values =
    isProblemCode(code) &&
    helmValuesFor(state, { code, subject: { kind: kind as Subject["kind"], name }, why });
  const place = values ? `. ${words.t("problems.inHelmValue", { value: words.either(values) })}` : "";
  return `${kind} ${name}: ${words.reason(why)}${place} (${problemLink(code, words.language)})`;
}

function commandLines(remedy: Remedy | undefined, namespace: string, words: Wording): string[] {
  const command = remedy && commandOf(remedy, namespace, words.translate);
  return command ? [`      ${words.reason(remedy.label)}: ${command}`] : [];
}

function commandOf(
  { target, patch, object, owner }: Remedy,
  ownNamespace: string,
  translate: Translate,
): string | undefined {
  const { kind, name, namespace = ownNamespace } = target;
  if (owner && patch) {
    const value = owner.helmValues?.at(-1);
    if (value) return helmChange(value, patch, translate);
    const source = { by: owner.by, name: owner.name };
    return translate("changeAtSource", {
      ...source,
      target: `${kind} ${name}`,
      patch: JSON.stringify(patch),
    });
  }
  const kubectl = kind === "Node" ? "kubectl" : shell`kubectl -n ${namespace}`;
  // Other products have a kind BGPPeer too.
  const resource = kind.toLowerCase() + (kind === "Service" || kind === "Node" ? "" : ".metallb.io");
  if (patch) return kubectl + shell` patch ${resource} ${name} --type merge -p ${JSON.stringify(patch)}`;
  return object && [shell`printf %s ${JSON.stringify(object)} |`, kubectl, "create -f -"].join(" ");
}
