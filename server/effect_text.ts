/** Sentences for what a change does beyond single Services: warnings, connections, sessions and routes. */
import { type Reason, reasonTexts } from "#core/reason/mod.ts";
import type { RouteEffect, ServiceEffect, SessionEffect } from "#core/report/mod.ts";
import { foreignText } from "./i18n/foreign_text.ts";
import type { Words } from "./i18n/mod.ts";
import type { FieldNote, Preview } from "./ports.ts";

export interface NoteGroup {
  tone: "critical" | "warning" | "info" | "good";
  label: string;
  /** One sentence of each kind. */
  first: string[];
  /** The same sentences about other nodes or Services, and those that would push the table out of sight. */
  others: string[];
}

interface Note {
  kind: string;
  text: string;
}

const firstMax = 5;
const notesMax = 100;
const nodesNamedMax = 3;

/** Leaves out the reasons that the rows of `services` give already. */
export function effectNotes(
  { effects, warnings }: Pick<Preview, "effects" | "warnings">,
  services: readonly ServiceEffect[],
  words: Words,
): NoteGroup[] {
  const { t } = words;
  const { connections = [], sessions, routes, replies = [], unknown } = effects;
  const said = new Set(services.map(({ why }) => JSON.stringify(why)));
  const noted = ({ why, path }: Pick<FieldNote, "why"> & Partial<FieldNote>): Note[] => {
    // The title has the object's name.
    const place = path && path !== "metadata.name" ? ` (${foreignText(path)})` : "";
    return said.has(JSON.stringify(why)) ? [] : [{ kind: why.code, text: sentenceOf(why, words) + place }];
  };
  const ofReasons = (all: readonly Reason[]): Note[] => all.flatMap((why) => noted({ why }));
  const ofSession = (one: SessionEffect): Note => {
    // The reason for an unknown result is among those of `unknown`.
    const [cause] = ofReasons(one.why && one.after !== "unknown" ? [one.why] : []);
    return unique(sessionText(one, words) + (cause ? ` ${cause.text}` : ""));
  };
  const warned = warnings.flatMap((one) => (typeof one === "string" ? unique(foreignText(one)) : noted(one)));
  const { cut = [], kept = [] } = Object.groupBy(connections, ({ areKept }) => (areKept ? "kept" : "cut"));
  const sessionTone = sessions.some(({ after }) => after === "down") ? "critical" : "info";
  const routeTone = routes.some(({ after }) => after === 0) ? "critical" : "info";
  const routed = routes.map((one) => unique(routeText(one, words)));
  return [
    group("warning", t("preview.warnings"), warned),
    group("warning", t("effects.cut"), cut.flatMap(noted)),
    group(sessionTone, t("effects.sessions"), sessions.map(ofSession)),
    group(routeTone, t("effects.routes"), routed),
    group("warning", t("effects.unknown"), ofReasons(unknown)),
    group("info", t("effects.replies"), ofReasons(replies)),
    group("good", t("effects.kept"), kept.flatMap(noted)),
  ].filter(({ first }) => first.length > 0);
}

function unique(text: string): Note {
  return { kind: text, text };
}

function group(tone: NoteGroup["tone"], label: string, notes: readonly Note[]): NoteGroup {
  const kinds = [...Map.groupBy(notes, ({ kind }) => kind).values()];
  const first = kinds.slice(0, firstMax).flatMap(([note]) => note?.text ?? []);
  const others = new Set(notes.map(({ text }) => text)).difference(new Set(first));
  return { tone, label, first, others: [...others].slice(0, notesMax - first.length) };
}

function sessionText({ peer, nodes, after }: SessionEffect, { t }: Words): string {
  const count = nodes.length;
  const named = count > nodesNamedMax ? t("nodes.count", { count }) : nodes.join(", ");
  return t(`effects.session.${after}`, { peer, nodes: named, count });
}

function routeText(effect: RouteEffect, { t }: Words): string {
  const changes = (["added", "removed", "changed"] as const)
    .filter((what) => effect[what] > 0)
    .map((what) => t(`effects.routes.${what}`, { count: effect[what] }));
  return t("effects.routesOf", { peer: effect.peer, count: effect.after, changes: changes.join(", ") });
}

/** The reason with a capital letter and a full stop. A name at its start keeps its spelling. */
export function sentenceOf(why: Reason, words: Words): string {
  const text = words.reason(why);
  const startsWithWord = words.language === "en" && /^[a-z]+ /.test(reasonTexts[why.code]);
  return `${startsWithWord ? text.charAt(0).toUpperCase() + text.slice(1) : text}.`;
}
