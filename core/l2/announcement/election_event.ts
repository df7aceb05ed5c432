import type { AddressArrival } from "#core/cluster/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { type Moment, momentAt, type WallMs } from "#core/time/mod.ts";
import type { Layer2Change, Layer2Entry } from "../election/types.ts";
import type { Layer2Address, Layer2Event } from "./address_state.ts";

/** Facts of this node besides the election. */
export interface ElectionContext {
  readonly node: string;
  readonly now: Moment;
  /** These are the first decisions of this speaker, about addresses that were most likely announced before. */
  readonly isStarting: boolean;
  /** The address's current record on this node. */
  readonly record: Layer2Address | undefined;
  /** Since when the address has no announcer, and the last one. */
  readonly lost: { readonly from?: string; readonly at: Moment } | undefined;
  /** The last announcer of a Service, from its ServiceL2Status. */
  incumbentOf(service: string): string | undefined;
  /** The state of the node's speaker, and its last heartbeat. */
  member(
    node: string,
  ): { readonly state: "alive" | "dead" | "left"; readonly lastHeardAt?: WallMs } | undefined;
  /** The node is alive and takes part in handovers. */
  canTake(node: string): boolean;
}

/**
 * Converts a decision of the election to an event for the address's record; undefined if this node did not have the
 * address.
 */
export function electionEvent(change: Layer2Change, context: ElectionContext): Layer2Event | undefined {
  const { after } = change;
  const { node, record, canTake } = context;
  if (after && (after.winner === node || after.standIn)) {
    const { services, interfaces: allowed, needsProbe = false, standIn } = after;
    const arrival = standIn ? undefined : arrivalOf(change, context);
    return { type: "elected", services, allowed, needsProbe, arrival, standIn };
  }
  if (!record) return undefined;
  // The election names the next announcer only for a while after this node gave the address up.
  const to = after?.blocked ? undefined : (after?.winner ?? (after && record.to));
  return {
    type: "lost-election",
    why: change.whyLastResort ?? whyLeaving(after, to),
    canTake: to !== undefined && canTake(to),
    isUnwanted: !after || after.blocked?.code === "announce.no-advertisement",
    to,
  };
}

/** Undefined if the last announcer is alive and reports the move itself, or was this node. */
function arrivalOf(
  { before, after }: Layer2Change,
  { node, now, isStarting, lost, incumbentOf, member }: ElectionContext,
): AddressArrival | undefined {
  const from = before?.winner;
  const back = { kind: "returned", why: reason("move.back", { to: node }) } as const;
  if (isStarting) {
    const incumbents = after?.services.flatMap((service) => incumbentOf(service) ?? []) ?? [];
    if (incumbents.includes(node)) return back;
    if (incumbents.some((each) => member(each)?.state === "alive")) return undefined;
    return { kind: "started", why: reason("move.speaker-started", { to: node }), startedAt: now };
  }
  const first = { kind: "started", why: reason("move.first"), startedAt: now } as const;
  if (from === undefined) return lost ? { ...back, startedAt: lost.at, from: lost.from } : first;
  const { state, lastHeardAt = now.wallMs } = member(from) ?? {};
  const startedAt = before?.standIn ? now : momentAt(lastHeardAt, now);
  if (from === node) return undefined;
  // The last winner has nothing to report if it had not begun to announce.
  if (state === "alive") return after?.needsProbe ? first : undefined;
  const why = reason(state === "left" ? "move.left" : "move.node-lost", { from });
  return { kind: "moved", from, why, startedAt };
}

function whyLeaving(after: Layer2Entry | undefined, to: string | undefined): Reason {
  if (to === undefined) return after?.blocked ?? after?.whyIneligible ?? reason("move.withdrawn");
  return after?.whyIneligible ?? reason("move.preferred", { to });
}
