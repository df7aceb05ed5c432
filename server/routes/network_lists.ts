/** The lists of sessions and of nodes. The page, the JSON API and the downloads all take their rows from here. */
import type { BgpSessionRow } from "#core/cluster/mod.ts";
import type { ConsolePort } from "../ports.ts";

export function findSessions(port: ConsolePort, { search }: { search: string }): BgpSessionRow[] {
  return port
    .sessions()
    .filter(({ node, peer, address, state }) => isFound(search, [node, peer, address, state]));
}

export function findSpeakers(
  port: ConsolePort,
  { search }: { search: string },
): ReturnType<ConsolePort["speakers"]> {
  return port
    .speakers()
    .filter(({ node, pod, address, zone }) => isFound(search, [node, pod, address, zone]));
}

export function isFound(search: string, fields: readonly (string | undefined)[]): boolean {
  return fields.join(" ").toLowerCase().includes(search.toLowerCase());
}
