/** What entering or leaving safe mode would do now, as the console's preview shows it. */
import { type ClusterState, isSafeMode } from "#core/cluster/mod.ts";
import { Prediction, type SafeModeOutcome, safeModeOutcome } from "#core/report/mod.ts";
import { printable, table } from "../layout.ts";
import type { Wording } from "./texts.ts";

export type SafeModePreview = SafeModeOutcome & { readonly isOn: boolean };

export function previewSafeMode(state: ClusterState): SafeModePreview {
  const isOn = !isSafeMode(state);
  const prediction = new Prediction(state, state.after({ type: "safeMode", isOn }));
  while (prediction.step());
  return { ...safeModeOutcome(prediction), isOn };
}

export function safeModePreviewText({ isOn, moves, effects }: SafeModePreview, words: Wording): string {
  const { t, translate } = words;
  const { unreachable, announcers, connections = [], unknown, more } = effects;
  const nodesOf = (all: readonly { node: string }[]): string => all.map(({ node }) => node).join(",") || "-";
  const changes = [
    ...moves.map(({ service, address, from, to, whyAvoided }) => [
      ...[service, address, `${from} → ${to}`],
      whyAvoided ? `! ${words.headline(whyAvoided)}` : "",
    ]),
    ...announcers.map(({ service, before, after }) => [
      service,
      "",
      `${nodesOf(before)} → ${nodesOf(after)}`,
    ]),
  ];
  const notes = [
    ...unreachable.map(({ service, why }) => `✗ ${service}: ${words.reason(why)}`),
    ...connections.map(({ areKept, why }) => `${areKept ? "✓" : "!"} ${words.reason(why)}`),
    ...unknown.map((why) => `? ${words.reason(why)}`),
  ];
  return [
    translate(isOn ? "ifEntered" : "ifLeft"),
    changes.length > 0 ? table(changes.map((row) => ["", ...row])) : `  ${t("effects.none")}`,
    ...(more > 0 ? [`  ${translate("more", { count: more })}`] : []),
    ...notes.map((note) => printable(`  ${note}`)),
  ].join("\n");
}
