import type { ProblemRow } from "./row.ts";
import { addressRows } from "./rows/addresses.ts";
import { bgpRows } from "./rows/bgp.ts";
import { bugRows } from "./rows/bugs.ts";
import { clusterRows } from "./rows/cluster.ts";
import { configurationRows } from "./rows/configuration.ts";
import { egressRows } from "./rows/egress.ts";
import { endpointRows } from "./rows/endpoints.ts";
import { networkRows } from "./rows/networks.ts";
import { nodeRows } from "./rows/nodes.ts";
import { ownPodRows } from "./rows/own_pods.ts";
import { poolRows } from "./rows/pools.ts";
import { returnPathRows } from "./rows/return_paths.ts";
import { rolloutRows } from "./rows/rollout.ts";
import { safeModeRows } from "./rows/safe_mode.ts";
import { safetyLimitRows } from "./rows/safety_limit.ts";
import { serviceRows } from "./rows/services.ts";

/** A new problem is a row in one of these, and a detector in `core/report/problems` or `core/config/lint`. */
const rows = {
  ...clusterRows,
  ...safeModeRows,
  ...ownPodRows,
  ...bugRows,
  ...nodeRows,
  ...networkRows,
  ...safetyLimitRows,
  ...serviceRows,
  ...endpointRows,
  ...addressRows,
  ...bgpRows,
  ...rolloutRows,
  ...poolRows,
  ...returnPathRows,
  ...egressRows,
  ...configurationRows,
};

export type ProblemCode = keyof typeof rows;
type RemedyCode = Extract<(typeof rows)[ProblemCode], { action: string }>["action"];

export const problemTable: Readonly<Record<ProblemCode, ProblemRow & { readonly action?: RemedyCode }>> =
  rows;
export const problemCodes = Object.keys(rows) as readonly ProblemCode[];

export function isProblemCode(code: string): code is ProblemCode {
  return Object.hasOwn(rows, code);
}

/** Undefined for a reason that is no problem by itself. */
export function rowOf({ code }: { readonly code: string }): ProblemRow | undefined {
  return isProblemCode(code) ? problemTable[code] : undefined;
}

/** The problem's entry in the manual. */
export function problemLink(code: string, language: "en" | "ko" = "en"): string {
  return `docs/${language === "ko" ? "ko/" : ""}problems.md#${code}`;
}

/** A problem's message ends with its remedy, because an event or a warning of kubectl has no other place for it. */
export function problemMessages(language: "en" | "ko"): Record<ProblemCode, string> {
  const messages = Object.entries(problemTable).map(([code, { text, remedy, isRepeated }]) => [
    code,
    isRepeated ? text[language] : `${text[language]}. ${remedy[language]}`,
  ]);
  return Object.fromEntries(messages);
}
