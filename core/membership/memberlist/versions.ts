import type { PushNodeState } from "./messages.ts";

/**
 * memberlist's check of a list before merging it: the current version of each member must lie between the largest
 * minimum and the smallest maximum of all living members, for the protocol and for the delegate. Returns the member
 * that does not fit.
 */
export function incompatible(
  remote: readonly PushNodeState[],
  local: Iterable<PushNodeState>,
): { node: string; reason: string } | undefined {
  const all: PushNodeState[] = [...remote, ...local];
  const living = all.filter(({ state, vsn }) => state === "alive" && vsn.length > 0);
  for (const [what, from] of [
    ["protocol", 0],
    ["delegate protocol", 3],
  ] as const) {
    const least = Math.max(0, ...living.map(({ vsn }) => vsn[from] ?? 0));
    const most = Math.min(255, ...living.map(({ vsn }) => vsn[from + 1] ?? 0));
    for (const { name, vsn } of all) {
      const present = vsn[from + 2] ?? 0;
      if (present < least || present > most)
        return { node: name, reason: `${what} version ${present}, where ${least} to ${most} is understood` };
    }
  }
  return undefined;
}
