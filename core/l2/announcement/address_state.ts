import { assert } from "#core/bytes/mod.ts";
import {
  type AddressArrival,
  type AddressChange,
  type AddressState,
  type Conflict,
  withdrawnMs,
} from "#core/cluster/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import type { Family } from "#core/net/mod.ts";
import { matchesInterface } from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { type Moment, momentAt, replacedWithinMs, type SteadyMs, type WallMs } from "#core/time/mod.ts";
import type { StandingIn } from "../election/types.ts";
import { addConflict, afterRequest, conflictsOverAt, type OpenConflict, openConflicts } from "./conflicts.ts";

/*
 * What one node does for one address. An address is in one of four phases:
 *
 *     nothing ── elected, taken ──► elected ── lost-election ──► handing-over ── released ──► withdrawn ── 15 s ──► nothing
 *
 * - `elected`: the data plane is told to answer. Whether it does is derived from the interfaces, the frames that were
 *   sent and the conflicts, and shown as the state pending, probing, blocked or announced. Only a frame on the wire
 *   makes an address announced.
 * - `handing-over`: another node won. This one answers until that one does, so that no request is lost. If there is no
 *   such node, or nothing was answered yet, the phase is skipped.
 * - `withdrawn`: nothing is answered. The record stays for a while, so that readers see where the address went.
 *
 * The data plane takes addresses over from a failed node before the election knows of the failure (`taken`). The
 * election then confirms that (`elected`), names another node (`lost-election`), or passes the address over (`decided`).
 *
 * A stand-in goes through the same phases for the addresses of the absent node. That is no move, so it records none.
 *
 * Reports of the data plane can be late, so every event can arrive in every phase. One without a row changes nothing.
 */

/** Longer than speakers need to agree on an announcer after a cold start. */
const nodeAnswersMs = 5_000;

/** One address at layer 2 on this node. All records have all fields, so that the runtime copies them quickly. */
export interface Layer2Address {
  readonly address: string;
  readonly family: Family;
  readonly services: readonly string[];
  readonly state: AddressState;
  readonly why: Reason;
  /** Start of this state. */
  readonly since: Moment;
  /** Names that the advertisements allow; empty means every interface. */
  readonly allowed: readonly string[];
  /** The address had no announcer before, so the data plane probes for it first. */
  readonly needsProbe: boolean;
  /** Interfaces on which gratuitous frames were sent. */
  readonly sentOn: readonly SentOn[];
  /** Time of the last `sent`; undefined if this node never announced it. */
  readonly sentAt: Moment | undefined;
  readonly conflicts: readonly OpenConflict[];
  /** The next announcer. */
  readonly to: string | undefined;
  /** Why it is handed over. */
  readonly leaving: Reason | undefined;
  /** Added to the history with the next gratuitous frame. */
  readonly arrival: AddressArrival | undefined;
  /** Number of the loss for which the data plane took the address over, until the election has decided on it. */
  readonly takenFor: number | undefined;
  /** Set if it is answered with another node's MACs. */
  readonly standIn: StandingIn | undefined;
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
      readonly needsProbe: boolean;
      readonly arrival?: AddressArrival;
      readonly standIn?: StandingIn;
    }
  /** This node should stop announcing it. */
  | {
      readonly type: "lost-election";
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
      readonly needsProbe: boolean;
      readonly loss: number;
    }
  /** The election has taken losses up to this one into account. */
  | { readonly type: "decided"; readonly loss: number }
  /** Gratuitous frames were sent on these interfaces; an empty list means that the address is probed for again. */
  | { readonly type: "sent"; readonly on: readonly SentOn[]; readonly at: WallMs }
  /** The next announcer answers, or else it `hasFailed` to do so in time, or cannot. */
  | { readonly type: "released"; readonly to: string; readonly hasFailed?: boolean }
  /** A host that is no speaker sent a frame with the address. */
  | {
      readonly type: "conflict";
      readonly conflict: Omit<Conflict, "since" | "lastAt" | "address">;
      readonly at: WallMs;
    }
  /** Another node has asked for the address on this interface. A `conflict` follows for each other host that has answered. */
  | { readonly type: "asked"; readonly interface: string }
  /** Interfaces or their self-check changed, or a deadline passed. */
  | { readonly type: "recheck" };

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
  readonly now: Moment;
  /** Undefined until the data plane has listed them. */
  readonly interfaces: readonly NodeInterface[] | undefined;
  /** MACs of all speakers: two may answer for a moment while an address moves, which is no conflict. */
  readonly speakerMacs: ReadonlySet<string>;
  /** The node never answers for these addresses. A probe cannot protect them, because a router that restarts is silent. */
  readonly gateways: readonly string[];
  /** Nothing is sent, so a decision counts as an announcement. */
  readonly isRecordOnly: boolean;
}

type Phase = "nothing" | "elected" | "handing-over" | "withdrawn";
type Step = readonly [Layer2Address | undefined, readonly Layer2Action[]];
type EventOf<Type extends Layer2Event["type"]> = Extract<Layer2Event, { type: Type }>;

/** For each event: what handles it, and the other phases that it can lead to. */
type Row = {
  readonly [Type in Layer2Event["type"]]?: readonly [
    handle: (record: Layer2Address, event: EventOf<Type>, situation: NodeSituation) => Step,
    ...to: Phase[],
  ];
};

const transitions: Readonly<Record<Phase, Row>> = {
  nothing: {
    elected: [begin, "elected"],
    taken: [takeOver, "elected"],
  },
  elected: {
    elected: [keep],
    sent: [confirm],
    conflict: [noteConflict],
    asked: [noteRequest],
    recheck: [recheck],
    decided: [dropUnconfirmed, "nothing"],
    "lost-election": [handOver, "handing-over", "withdrawn"],
  },
  "handing-over": {
    elected: [keep, "elected"],
    taken: [takeOver, "elected"],
    sent: [noteFrames],
    recheck: [expireConflicts],
    "lost-election": [handOver, "withdrawn"],
    released: [release, "withdrawn"],
  },
  withdrawn: {
    elected: [begin, "elected"],
    taken: [takeOver, "elected"],
    recheck: [expire, "nothing"],
  },
};

/**
 * Applies an event to an address on this node, and returns the new record and the actions. Undefined: the address does
 * not concern this node.
 */
export function transition(
  {
    address,
    family,
    record,
  }: { readonly address: string; readonly family: Family; readonly record: Layer2Address | undefined },
  event: Layer2Event,
  situation: NodeSituation,
): Step {
  const from = phaseOf(record);
  const row = transitions[from][event.type];
  if (!row) return [record, []];
  const step = row[0](record ?? fresh(address, family, situation), event as never, situation);
  const [next] = step;
  const to = phaseOf(next);
  assert(to === from || row.includes(to), "an event leads only to the phases of its row");
  assert(to !== "handing-over" || next?.to !== undefined, "a handover has a next announcer");
  assert(to === "elected" || next?.takenFor === undefined, "only an elected address awaits the election");
  assert(
    next?.state !== "announced" || next.sentOn.length > 0 || situation.isRecordOnly,
    "an announced address was sent on an interface",
  );
  return step;
}

function phaseOf(record: Layer2Address | undefined): Phase {
  if (!record) return "nothing";
  return record.state === "handing-over" || record.state === "withdrawn" ? record.state : "elected";
}

/** When {@link transition} needs a "recheck" without another event. */
export function nextDeadline(record: Layer2Address): SteadyMs {
  if (record.state === "withdrawn") return record.since.steadyMs + withdrawnMs;
  const lostAt = isUnreplaced(record) ? record.since.steadyMs + replacedWithinMs : Infinity;
  return Math.min(lostAt, conflictsOverAt(record.conflicts));
}

/** Whether the address is answered, as far as the network has confirmed it. */
export function isAnswered({ state }: Pick<Layer2Address, "state">): boolean {
  return state === "announced" || state === "handing-over";
}

function begin(
  { address, family }: Layer2Address,
  { services, allowed, needsProbe, arrival, standIn }: EventOf<"elected">,
  situation: NodeSituation,
): Step {
  const next = { ...fresh(address, family, situation), services, allowed, needsProbe, arrival, standIn };
  return withDerivedState(next, situation, [{ do: "answer" }]);
}

function takeOver(
  { address, family }: Layer2Address,
  { services, allowed, needsProbe, loss }: EventOf<"taken">,
  situation: NodeSituation,
): Step {
  const next = { ...fresh(address, family, situation), services, allowed, needsProbe, takenFor: loss };
  return withDerivedState(next, situation);
}

function keep(
  record: Layer2Address,
  { services, allowed, arrival, standIn }: EventOf<"elected">,
  situation: NodeSituation,
): Step {
  const isTaken = record.takenFor !== undefined || !isEqual(record.standIn, standIn);
  const next: Layer2Address = {
    ...record,
    services,
    allowed,
    to: undefined,
    leaving: undefined,
    // A node that keeps its address neither takes it over nor reports a move.
    arrival: (isTaken ? arrival : undefined) ?? record.arrival,
    takenFor: undefined,
    standIn,
  };
  const isOtherOrder = isTaken || record.state === "handing-over" || !isEqual(record.allowed, allowed);
  return withDerivedState(next, situation, isOtherOrder ? [{ do: "answer" }] : []);
}

/** The data plane also drops it with the next orders. */
function dropUnconfirmed(record: Layer2Address, { loss }: EventOf<"decided">): Step {
  return [record.takenFor !== undefined && record.takenFor <= loss ? undefined : record, []];
}

function handOver(record: Layer2Address, event: EventOf<"lost-election">, situation: NodeSituation): Step {
  const { why, to, canTake, isUnwanted } = event;
  // The data plane may answer already while its report is under way, so only it knows whether there is something to hand over.
  const mayAnswer = record.sentOn.length > 0 || (record.state !== "blocked" && !situation.isRecordOnly);
  if (to === undefined || !canTake || !mayAnswer)
    return withdraw(record, { why, isUnwanted, to, isTaken: canTake }, situation);
  if (record.to === to) return [record, []];
  const { node, now } = situation;
  return [
    {
      ...record,
      state: "handing-over",
      why: reason("state.handing-over", { node, to }),
      since: now,
      to,
      leaving: record.leaving ?? why,
      // Under bounded spread the election may choose another node than the backup, which then hands over like any announcer.
      takenFor: undefined,
      // That node reports the failover, so the backup's part in it is no change of its own.
      sentAt: record.takenFor === undefined ? record.sentAt : undefined,
    },
    [{ do: "hand-over", to }],
  ];
}

function release(
  record: Layer2Address,
  { to, hasFailed }: EventOf<"released">,
  situation: NodeSituation,
): Step {
  return record.to === to
    ? withdraw(record, { why: record.leaving ?? record.why, to, isTaken: !hasFailed }, situation)
    : [record, []];
}

/** The change is a move only if the address `isTaken` by the next node. Otherwise this node knows only that it has stopped. */
function withdraw(
  record: Layer2Address,
  {
    why,
    to,
    isTaken,
    isUnwanted = false,
  }: { why: Reason; to?: string; isTaken: boolean; isUnwanted?: boolean },
  situation: NodeSituation,
): Step {
  const { node, now } = situation;
  const { address, family, services, allowed, sentAt } = record;
  const next: Layer2Address = {
    ...fresh(address, family, situation),
    services,
    allowed,
    why,
    to,
    state: "withdrawn",
  };
  const kind = isTaken ? "moved" : isUnwanted || to !== undefined ? "withdrawn" : "lost";
  // An address that this node never announced cannot leave it, and one that is lost already is not lost again.
  const isNews = sentAt !== undefined && !(kind === "lost" && record.arrival);
  const from = record.standIn?.node ?? node;
  const isReported = isNews && to !== from;
  const change: AddressChange = {
    kind,
    protocol: "layer2",
    at: now.wallMs,
    address,
    services,
    from,
    to: isTaken ? to : undefined,
    why,
  };
  return [next, [{ do: "stop" }, ...(isReported ? [{ do: "record", change } as const] : [])]];
}

function noteFrames(
  record: Layer2Address,
  { on, at }: EventOf<"sent">,
  { now }: NodeSituation,
): readonly [Layer2Address, []] {
  return [{ ...record, sentOn: on, sentAt: momentAt(at, now), needsProbe: on.length === 0 }, []];
}

function confirm(record: Layer2Address, event: EventOf<"sent">, situation: NodeSituation): Step {
  const [next] = noteFrames(record, event, situation);
  if (record.conflicts.length === 0) return withDerivedState(next, situation);
  // The host that answered the probes has given the address up.
  return withDerivedState(
    { ...next, conflicts: record.conflicts.filter(({ phase }) => phase === "owned") },
    situation,
  );
}

function noteConflict(
  record: Layer2Address,
  { conflict: reported, at }: EventOf<"conflict">,
  situation: NodeSituation,
): Step {
  if (situation.speakerMacs.has(reported.mac))
    return [withAnsweringNode(record, reported.mac, situation), []];
  const { address } = record;
  const { conflicts, isNews } = addConflict(
    record.conflicts,
    { ...reported, address, since: at, lastAt: at },
    situation.now.steadyMs,
  );
  const next = { ...record, conflicts };
  if (!isNews || reported.isProxy) return withDerivedState(next, situation);
  const { node } = situation;
  const { mac, ownMac, interface: on, phase } = reported;
  const why = reason(`conflict.${phase}`, { address, mac, ownMac, interface: on, node });
  const change: AddressChange = {
    kind: "conflict",
    protocol: "layer2",
    at,
    address,
    services: record.services,
    from: mac,
    to: node,
    why,
  };
  return withDerivedState(next, situation, [{ do: "record", change }]);
}

function noteRequest(record: Layer2Address, event: EventOf<"asked">, { now }: NodeSituation): Step {
  const conflicts = afterRequest(record.conflicts, event.interface, now.steadyMs);
  return [conflicts === record.conflicts ? record : { ...record, conflicts }, []];
}

/** A speaker answers another's probes only for a moment. If a node goes on answering, its kernel has the address. */
function withAnsweringNode(record: Layer2Address, mac: string, { node, now }: NodeSituation): Layer2Address {
  const { address, state, why, since } = record;
  const isNews =
    state === "probing" && why.code === "state.probing" && now.steadyMs - since.steadyMs >= nodeAnswersMs;
  return isNews ? { ...record, why: reason("state.node-answers", { node, address, mac }) } : record;
}

function expire(record: Layer2Address, _: EventOf<"recheck">, { now }: NodeSituation): Step {
  return [now.steadyMs >= record.since.steadyMs + withdrawnMs ? undefined : record, []];
}

function expireConflicts(
  record: Layer2Address,
  _: EventOf<"recheck">,
  { speakerMacs, now }: NodeSituation,
): readonly [Layer2Address, []] {
  return [{ ...record, conflicts: openConflicts(record.conflicts, speakerMacs, now.steadyMs) }, []];
}

function recheck(record: Layer2Address, event: EventOf<"recheck">, situation: NodeSituation): Step {
  const { now, node } = situation;
  const next = withDerivedState(expireConflicts(record, event, situation)[0], situation);
  const [after] = next;
  if (!after || !isUnreplaced(after) || now.steadyMs < after.since.steadyMs + replacedWithinMs) return next;
  const { address, services, since: startedAt, why } = after;
  const change: AddressChange = {
    kind: "lost",
    protocol: "layer2",
    at: startedAt.wallMs,
    address,
    services,
    from: node,
    why,
  };
  const arrival: AddressArrival = { kind: "returned", why: reason("move.back", { to: node }), startedAt };
  return [{ ...after, arrival }, [{ do: "record", change }]];
}

/** Whether this node announced it before, is still elected, and cannot announce it now. */
function isUnreplaced({ state, sentAt, arrival }: Layer2Address): boolean {
  return state === "blocked" && sentAt !== undefined && arrival === undefined;
}

/** Finds the state of an address that this node should announce; the first frame completes its arrival. */
function withDerivedState(
  record: Layer2Address,
  situation: NodeSituation,
  actions: readonly Layer2Action[] = [],
): Step {
  const { interfaces, now } = situation;
  const usable = interfaces?.filter(({ families }) => families.includes(record.family));
  const carrying = usable?.filter(
    ({ name }) => record.allowed.length === 0 || matchesInterface(record.allowed, name),
  );
  const isGateway = situation.gateways.includes(record.address);
  const isCarried = (on: SentOn): boolean =>
    carrying?.some(({ name, mac }) => name === on.name && mac === on.mac) ?? true;
  const sentOn = isGateway ? none : record.sentOn.filter(isCarried);
  const { state, why } = deriveState(record, { usable, carrying, sentOn }, situation);
  const isAnnounced = state === "announced";
  const arrival = isAnnounced && record.takenFor === undefined ? record.arrival : undefined;
  const next: Layer2Address = {
    ...record,
    needsProbe: record.needsProbe || isGateway,
    sentOn: sentOn.length === record.sentOn.length ? record.sentOn : sentOn,
    state,
    why: state === record.state && isEqual(record.why, why) ? record.why : why,
    since: state === record.state ? record.since : now,
    sentAt: isAnnounced ? (record.sentAt ?? now) : record.sentAt,
    arrival: arrival ? undefined : record.arrival,
  };
  if (!arrival) return [next, actions];
  return [next, [...actions, { do: "record", change: arrivalChange(record, arrival, situation) }]];
}

function arrivalChange(
  record: Layer2Address,
  { kind, from, why, startedAt }: AddressArrival,
  { node, now }: NodeSituation,
): AddressChange {
  const { address, services, sentAt = now } = record;
  // If only the self-check failed, the address is back without another frame.
  const at = startedAt === undefined || sentAt.steadyMs > startedAt.steadyMs ? sentAt : now;
  const tookMs = startedAt && Math.max(0, Math.round(at.steadyMs - startedAt.steadyMs));
  return { kind, protocol: "layer2", at: at.wallMs, address, services, from, to: node, why, tookMs };
}

/** The node's interfaces for one address. */
interface Reach {
  /** The interfaces that are usable for the address's family. */
  readonly usable: readonly NodeInterface[] | undefined;
  /** The usable interfaces that the advertisements allow. */
  readonly carrying: readonly NodeInterface[] | undefined;
  /** The allowed interfaces on which the address was announced. */
  readonly sentOn: readonly SentOn[];
}

function deriveState(
  { address, allowed, conflicts, needsProbe, family, standIn, why: last }: Layer2Address,
  { usable, carrying, sentOn }: Reach,
  { node, isRecordOnly, gateways }: NodeSituation,
): Pick<Layer2Address, "state" | "why"> {
  if (isRecordOnly) return { state: "announced", why: reason("state.recorded", { node }) };
  if (gateways.includes(address))
    return { state: "blocked", why: reason("conflict.gateway", { address, node }) };
  if (usable?.length === 0) return { state: "blocked", why: reason("state.no-interface", { node }) };
  if (usable && carrying?.length === 0) {
    const why = { node, wanted: allowed.join(", "), present: names(usable) };
    return { state: "blocked", why: reason("state.no-such-interface", why) };
  }
  if (sentOn.length === 0) {
    const other = conflicts.find(({ phase }) => phase === "probe");
    if (other) {
      const { mac, ownMac, interface: on } = other;
      const why = reason("conflict.probe", { address, mac, ownMac, interface: on, node });
      return { state: "blocked", why };
    }
    return needsProbe
      ? {
          state: "probing",
          why: last.code === "state.node-answers" ? last : reason("state.probing", { node }),
        }
      : { state: "pending", why: reason("state.starting", { node }) };
  }
  const faults = sentOn.map(({ name }) => carrying?.find((each) => each.name === name)?.faults[family]);
  const [fault] = faults;
  if (fault !== undefined && !faults.includes(undefined))
    return { state: "blocked", why: reason("state.self-check", { node, fault }) };
  if (standIn)
    return { state: "announced", why: reason("state.standing-in", { node, absent: standIn.node }) };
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
    needsProbe: false,
    sentOn: none,
    sentAt: undefined,
    conflicts: none,
    to: undefined,
    leaving: undefined,
    arrival: undefined,
    takenFor: undefined,
    standIn: undefined,
  };
}

function names(interfaces: readonly { readonly name: string }[]): string {
  return interfaces.map(({ name }) => name).join(", ");
}
