import {
  type AddressArrival,
  type AddressChange,
  type AddressState,
  type Conflict,
  withdrawnMs,
} from "#core/cluster/mod.ts";
import type { Family } from "#core/net/mod.ts";
import { matchesInterface } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { addConflict, conflictsOverAt, openConflicts } from "./conflicts.ts";

/** If a node cannot announce and no other replaces it within this time, the address counts as lost. */
export const replacedWithinMs = 2_000;

/** One address at layer 2 on this node. All records have all fields, so that the runtime copies them quickly. */
export interface Layer2Address {
  readonly address: string;
  readonly family: Family;
  readonly services: readonly string[];
  readonly state: AddressState;
  readonly why: Reason;
  /** Start of this state, epoch ms. */
  readonly since: number;
  /** Names that the advertisements allow; empty means every interface. */
  readonly allowed: readonly string[];
  /** The address had no announcer before, so the data plane probes for it first. */
  readonly isProbed: boolean;
  /** Interfaces on which gratuitous frames were sent. */
  readonly sentOn: readonly SentOn[];
  /** Time of the last `sent`, epoch ms; undefined if this node never announced it. */
  readonly sentAt: number | undefined;
  readonly conflicts: readonly Conflict[];
  /** The next announcer. */
  readonly to: string | undefined;
  /** Why it is handed over. */
  readonly leaving: Reason | undefined;
  /** Added to the history with the next gratuitous frame. */
  readonly arrival: AddressArrival | undefined;
  /** Number of the loss for which the data plane took the address over, until the election has decided on it. */
  readonly takenFor: number | undefined;
}

export interface SentOn {
  readonly name: string;
  readonly mac: string;
}

export type Layer2Event =
  /** This node should announce the address. No `arrival`: the previous node is alive and reports the move. */
  | {
      readonly type: "elected";
      readonly services: readonly string[];
      readonly allowed: readonly string[];
      readonly isProbed: boolean;
      readonly arrival?: AddressArrival;
    }
  /** This node should stop announcing it. */
  | {
      readonly type: "deposed";
      readonly why: Reason;
      /** The next announcer; undefined if no node may announce it. */
      readonly to?: string;
      /** The next announcer takes part in handovers. */
      readonly canTake: boolean;
      /** No Service uses it, or no advertisement selects it. */
      readonly isUnwanted: boolean;
    }
  /** The data plane took it over from a node that failed, before the election decided so. */
  | {
      readonly type: "taken";
      readonly services: readonly string[];
      readonly allowed: readonly string[];
      readonly isProbed: boolean;
      readonly loss: number;
    }
  /** The election has taken losses up to this one into account. */
  | { readonly type: "decided"; readonly loss: number }
  /** Gratuitous frames were sent on these interfaces; an empty list means that the address is probed for again. */
  | { readonly type: "sent"; readonly on: readonly SentOn[]; readonly at: number }
  /** The next announcer answers, or failed to in time, or cannot. */
  | { readonly type: "released"; readonly to: string }
  /** A host that is no speaker sent a frame with the address. */
  | {
      readonly type: "conflict";
      readonly conflict: Omit<Conflict, "since" | "lastAt" | "address">;
      readonly at: number;
    }
  /** Interfaces or their self-check changed, or a deadline passed. */
  | { readonly type: "look" };

/** Orders for the data plane (answer, answer until `to` does, or stop), and entries for the history. */
export type Layer2Action =
  | { readonly do: "answer" }
  | { readonly do: "hand-over"; readonly to: string }
  | { readonly do: "stop" }
  | { readonly do: "record"; readonly change: AddressChange };

export interface NodeInterface {
  readonly name: string;
  readonly mac: string;
  /** Families that it can be used for: IPv6 needs a link-local address. */
  readonly families: readonly Family[];
  /** Persistent faults from the self-check, by family. */
  readonly faults: Readonly<Partial<Record<Family, string>>>;
}

/** The state of the whole node. */
export interface NodeSituation {
  readonly node: string;
  readonly now: number;
  /** Undefined until the data plane has listed them. */
  readonly interfaces: readonly NodeInterface[] | undefined;
  /** MACs of all speakers: two may answer for a moment while an address moves, which is no conflict. */
  readonly speakerMacs: ReadonlySet<string>;
  /** Nothing is sent, so a decision counts as an announcement. */
  readonly isRecordOnly: boolean;
}

type Step = readonly [Layer2Address | undefined, readonly Layer2Action[]];
type EventOf<Type extends Layer2Event["type"]> = Extract<Layer2Event, { type: Type }>;

/**
 * Applies an event to an address on this node, and returns the new record and the actions. Undefined: the address does
 * not concern this node.
 *
 *     (nothing) ── elected, taken ──► pending, probing or blocked ── sent ──► announced
 *     pending, probing or announced ── deposed ──► handing-over ── released ──► withdrawn ── 15 s ──► (nothing)
 *
 * While this node is elected, only {@link judge} decides which of the first four states applies.
 */
export function transition(
  at: { readonly address: string; readonly family: Family; readonly is: Layer2Address | undefined },
  event: Layer2Event,
  situation: NodeSituation,
): Step {
  const { is } = at;
  if (event.type === "elected") return elected(at, event, situation);
  if (event.type === "taken") return is && isElected(is) ? [is, []] : taken(at, event, situation);
  if (!is) return [undefined, []];
  switch (event.type) {
    case "deposed":
      return deposed(is, event, situation);
    case "decided":
      // The data plane also drops it with the next orders.
      return is.takenFor !== undefined && is.takenFor <= event.loss ? [undefined, []] : [is, []];
    case "sent":
      return sent(is, event, situation);
    case "released":
      return is.state === "handing-over" && is.to === event.to
        ? withdraw(is, { why: is.leaving ?? is.why, to: event.to }, situation)
        : [is, []];
    case "conflict":
      return isElected(is) && !situation.speakerMacs.has(event.conflict.mac)
        ? conflict(is, event, situation)
        : [is, []];
    case "look":
      return look(is, situation);
  }
}

/** When {@link transition} needs a "look" without another event, epoch ms. */
export function nextDeadline(is: Layer2Address): number {
  if (is.state === "withdrawn") return is.since + withdrawnMs;
  const lostAt = isUnreplaced(is) ? is.since + replacedWithinMs : Infinity;
  return Math.min(lostAt, conflictsOverAt(is.conflicts));
}

/** Whether the address is answered, as far as the network has confirmed it. */
export function isAnswered({ state }: Pick<Layer2Address, "state">): boolean {
  return state === "announced" || state === "handing-over";
}

/** Whether this node should announce it. */
export function isElected({ state }: Pick<Layer2Address, "state">): boolean {
  return state !== "handing-over" && state !== "withdrawn";
}

function elected(
  { address, family, is }: Parameters<typeof transition>[0],
  { services, allowed, isProbed, arrival }: EventOf<"elected">,
  situation: NodeSituation,
): Step {
  const isNew = !is || is.state === "withdrawn";
  const held = isNew ? fresh(address, family, situation) : is;
  const isTaken = held.takenFor !== undefined;
  const next: Layer2Address = {
    ...held,
    services,
    allowed,
    isProbed: isNew ? isProbed : held.isProbed,
    to: undefined,
    leaving: undefined,
    // A node that keeps its address neither takes it over nor reports a move.
    arrival: arrival && (isNew || isTaken) ? arrival : held.arrival,
    takenFor: undefined,
  };
  const isOther = isNew || isTaken || is.state === "handing-over" || !sameNames(is.allowed, allowed);
  return judged(next, situation, isOther ? [{ do: "answer" }] : []);
}

function taken(
  { address, family }: Parameters<typeof transition>[0],
  { services, allowed, isProbed, loss }: EventOf<"taken">,
  situation: NodeSituation,
): Step {
  return judged(
    { ...fresh(address, family, situation), services, allowed, isProbed, takenFor: loss },
    situation,
  );
}

function deposed(is: Layer2Address, event: EventOf<"deposed">, situation: NodeSituation): Step {
  if (is.state === "withdrawn") return [is, []];
  const { why, to, canTake, isUnwanted } = event;
  // The data plane may answer already while its report is under way, so only it knows whether there is something to hand over.
  const mayAnswer = is.sentOn.length > 0 || (is.state !== "blocked" && !situation.isRecordOnly);
  if (to === undefined || !canTake || !mayAnswer)
    return withdraw(is, { why, isUnwanted, ...(to !== undefined && { to }) }, situation);
  if (is.to === to) return [is, []];
  const { node, now } = situation;
  return [
    {
      ...is,
      state: "handing-over",
      why: reason("state.handing-over", { node, to }),
      since: now,
      to,
      leaving: is.leaving ?? why,
      // Under bounded spread the election may choose another node than the backup, which then hands over like any announcer.
      takenFor: undefined,
    },
    [{ do: "hand-over", to }],
  ];
}

function withdraw(
  is: Layer2Address,
  { why, to, isUnwanted = false }: { why: Reason; to?: string; isUnwanted?: boolean },
  situation: NodeSituation,
): Step {
  const { node, now } = situation;
  const { address, family, services, allowed, sentAt } = is;
  const next: Layer2Address = {
    ...fresh(address, family, situation),
    ...{ services, allowed, why, to },
    state: "withdrawn",
  };
  const kind = to !== undefined ? "moved" : isUnwanted ? "withdrawn" : "lost";
  // An address that this node never announced cannot be lost, and one that is lost already is not lost again.
  const isReported = kind === "moved" || (sentAt !== undefined && !(kind === "lost" && is.arrival));
  const change: AddressChange = {
    ...{ kind, protocol: "layer2", at: now, address, from: node, why },
    ...(to !== undefined && { to }),
  };
  return [next, [{ do: "stop" }, ...(isReported ? [{ do: "record", change } as const] : [])]];
}

function sent(is: Layer2Address, { on, at }: EventOf<"sent">, situation: NodeSituation): Step {
  if (is.state === "withdrawn") return [is, []];
  const next = { ...is, sentOn: on, sentAt: at, isProbed: on.length === 0 };
  if (is.state === "handing-over") return [next, []];
  if (is.conflicts.length === 0) return judged(next, situation);
  // The host that answered the probes has given the address up.
  return judged({ ...next, conflicts: is.conflicts.filter(({ phase }) => phase === "owned") }, situation);
}

function conflict(
  is: Layer2Address,
  { conflict: reported, at }: EventOf<"conflict">,
  situation: NodeSituation,
): Step {
  const { address } = is;
  const { conflicts, isNews } = addConflict(is.conflicts, { ...reported, address, since: at, lastAt: at });
  const next = { ...is, conflicts };
  if (!isNews) return judged(next, situation);
  const { node } = situation;
  const { mac, ownMac, interface: on, phase } = reported;
  const why = reason(`conflict.${phase}`, { address, mac, ownMac, interface: on, node });
  const change: AddressChange = {
    ...{ kind: "conflict", protocol: "layer2", at, address, from: mac, to: node, why },
  };
  return judged(next, situation, [{ do: "record", change }]);
}

function look(is: Layer2Address, situation: NodeSituation): Step {
  const { now, node, speakerMacs } = situation;
  if (is.state === "withdrawn") return [now >= is.since + withdrawnMs ? undefined : is, []];
  const looked = { ...is, conflicts: openConflicts(is.conflicts, speakerMacs, now) };
  if (is.state === "handing-over") return [looked, []];
  const next = judged(looked, situation);
  const [after] = next;
  if (!after || !isUnreplaced(after) || now < after.since + replacedWithinMs) return next;
  const { address, since: startedAt, why } = after;
  const change: AddressChange = { kind: "lost", protocol: "layer2", at: startedAt, address, from: node, why };
  const arrival: AddressArrival = { kind: "returned", why: reason("move.back", { to: node }), startedAt };
  return [{ ...after, arrival }, [{ do: "record", change }]];
}

/** Whether this node announced it before, is still elected, and cannot announce it now. */
function isUnreplaced({ state, sentAt, arrival }: Layer2Address): boolean {
  return state === "blocked" && sentAt !== undefined && arrival === undefined;
}

/** Finds the state of an address that this node should announce; the first frame completes its arrival. */
function judged(is: Layer2Address, situation: NodeSituation, actions: readonly Layer2Action[] = []): Step {
  const { interfaces, now } = situation;
  const usable = interfaces?.filter(({ families }) => families.includes(is.family));
  const carrying = usable?.filter(
    ({ name }) => is.allowed.length === 0 || matchesInterface(is.allowed, name),
  );
  const sentOn = carrying
    ? is.sentOn.filter((on) => carrying.some(({ name, mac }) => name === on.name && mac === on.mac))
    : is.sentOn;
  const { state, why } = judge(is, { usable, carrying, sentOn }, situation);
  const isAnnounced = state === "announced";
  const arrival = isAnnounced && is.takenFor === undefined ? is.arrival : undefined;
  const next: Layer2Address = {
    ...is,
    sentOn: sentOn.length === is.sentOn.length ? is.sentOn : sentOn,
    state,
    why: state === is.state && isSameReason(is.why, why) ? is.why : why,
    since: state === is.state ? is.since : now,
    sentAt: isAnnounced ? (is.sentAt ?? now) : is.sentAt,
    arrival: arrival ? undefined : is.arrival,
  };
  if (!arrival) return [next, actions];
  return [next, [...actions, { do: "record", change: arrivalChange(is, arrival, situation) }]];
}

function arrivalChange(
  is: Layer2Address,
  { kind, from, why, startedAt }: AddressArrival,
  { node, now }: NodeSituation,
): AddressChange {
  const { address, sentAt = now } = is;
  // If only the self-check failed, the address is back without another frame.
  const at = startedAt === undefined || sentAt > startedAt ? sentAt : now;
  return {
    ...{ kind, protocol: "layer2", at, address, to: node, why },
    ...(from !== undefined && { from }),
    ...(startedAt !== undefined && { tookMs: Math.max(0, Math.round(at - startedAt)) }),
  };
}

/** The node's interfaces for one address. */
interface Reach {
  /** For its family. */
  readonly usable: readonly NodeInterface[] | undefined;
  /** Those of them that the advertisements allow. */
  readonly carrying: readonly NodeInterface[] | undefined;
  /** Those of them on which it was announced. */
  readonly sentOn: readonly SentOn[];
}

function judge(
  { allowed, conflicts, isProbed, family }: Layer2Address,
  { usable, carrying, sentOn }: Reach,
  { node, isRecordOnly }: NodeSituation,
): Pick<Layer2Address, "state" | "why"> {
  if (isRecordOnly) return { state: "announced", why: reason("state.recorded", { node }) };
  if (usable?.length === 0) return { state: "blocked", why: reason("state.no-interface", { node }) };
  if (usable && carrying?.length === 0) {
    const why = { node, wanted: allowed.join(", "), present: names(usable) };
    return { state: "blocked", why: reason("state.no-such-interface", why) };
  }
  if (sentOn.length === 0) {
    const rival = conflicts.find(({ phase }) => phase === "probe");
    if (rival) {
      const { address, mac, ownMac, interface: on } = rival;
      const why = reason("conflict.probe", { address, mac, ownMac, interface: on, node });
      return { state: "blocked", why };
    }
    return isProbed
      ? { state: "probing", why: reason("state.probing", { node }) }
      : { state: "pending", why: reason("state.starting", { node }) };
  }
  const faults = sentOn.map(({ name }) => carrying?.find((each) => each.name === name)?.faults[family]);
  const [fault] = faults;
  if (fault !== undefined && !faults.includes(undefined))
    return { state: "blocked", why: reason("state.self-check", { node, fault }) };
  return { state: "announced", why: reason("state.announced", { node, interfaces: names(sentOn) }) };
}

const none: readonly never[] = [];

function fresh(address: string, family: Family, { node, now }: NodeSituation): Layer2Address {
  return {
    address,
    family,
    services: none,
    state: "pending",
    why: reason("state.starting", { node }),
    since: now,
    allowed: none,
    isProbed: false,
    sentOn: none,
    sentAt: undefined,
    conflicts: none,
    to: undefined,
    leaving: undefined,
    arrival: undefined,
    takenFor: undefined,
  };
}

function isSameReason(a: Reason, b: Reason): boolean {
  return a.code === b.code && Object.entries(b.params).every(([name, value]) => a.params[name] === value);
}

function names(interfaces: readonly { readonly name: string }[]): string {
  return interfaces.map(({ name }) => name).join(", ");
}

function sameNames(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((name, index) => name === b[index]);
}
