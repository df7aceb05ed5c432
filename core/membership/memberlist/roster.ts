import { assert } from "#core/bytes/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { MemberlistAction, MemberlistOptions, MemberView } from "./actions.ts";
import { confirmationsWanted, suspicionTimeoutMs } from "./formulas.ts";
import type { Alive, Dead, PushNodeState, Suspect } from "./messages.ts";
import { endpointOf, isGone, type Node, type NodeTable } from "./node_table.ts";
import type { MemberlistOutbox } from "./outbox.ts";
import { Suspicion } from "./suspicion.ts";

/** Limits the memory that a stranger on an unprotected network can use. */
export const membersMax = 4096;

/**
 * The members and their states, as memberlist's `aliveNode`, `suspectNode`, `deadNode` and `mergeState` decide them. A
 * message counts by its incarnation, which only its subject may raise: newer alive beats suspect and dead; within one
 * incarnation dead beats suspect, and suspect beats alive (SWIM, section 4.2).
 */
export class MemberlistRoster {
  readonly #suspicions = new Map<string, Suspicion>();
  #incarnation = 0;
  #hasLeft = false;

  constructor(
    private readonly options: MemberlistOptions,
    readonly nodes: NodeTable,
    private readonly outbox: MemberlistOutbox,
    private readonly emit: (action: MemberlistAction) => void,
  ) {}

  nextDeadline(): SteadyMs {
    let deadline = Infinity;
    for (const suspicion of this.#suspicions.values()) deadline = Math.min(deadline, suspicion.deadline);
    return deadline;
  }

  /** Declares suspects dead whose time is over. */
  tick(now: SteadyMs): void {
    for (const [name, suspicion] of this.#suspicions) {
      if (suspicion.deadline > now) continue;
      const node = this.nodes.get(name);
      assert(node, "a suspect is a member");
      this.dead({ type: "dead", incarnation: node.incarnation, node: name, from: this.options.name }, now);
    }
  }

  suspicionOf(name: string): Suspicion | undefined {
    return this.#suspicions.get(name);
  }

  postpone(lateMs: number): void {
    for (const suspicion of this.#suspicions.values()) suspicion.putOff(suspicion.deadline + lateMs);
  }

  /** Announces this node at the start. */
  announceSelf(node: Omit<Alive, "type" | "incarnation">, now: SteadyMs): void {
    this.#incarnation = (this.#incarnation + 1) >>> 0;
    const message: Alive = { type: "alive", ...node, incarnation: this.#incarnation };
    this.nodes.add({ ...fieldsOf(message), name: node.node, state: "alive", since: now });
    this.outbox.broadcast(message);
  }

  /** Announces that this node leaves. After that it refutes nothing. Undefined if it left already. */
  leave(now: SteadyMs, finished: () => void): Dead | undefined {
    this.#hasLeft = true;
    const { name } = this.options;
    const node = this.nodes.get(name);
    if (!node || isGone(node)) return undefined;
    Object.assign(node, { state: "left", since: now });
    const goodbye: Dead = { type: "dead", incarnation: node.incarnation, node: name, from: name };
    this.outbox.broadcast(goodbye, finished);
    return goodbye;
  }

  alive(received: Alive, now: SteadyMs): void {
    const { name } = this.options;
    // Members whose protocol is too old send no port.
    const message = received.port === 0 ? { ...received, port: this.options.port } : received;
    const isSelf = message.node === name;
    const [least = 1, most = 1] = message.vsn;
    const isNonsense = message.node === "" || message.addr === "";
    const isVersionWrong = message.vsn.length > 0 && (least === 0 || most === 0 || least > most);
    if ((isSelf && this.#hasLeft) || isNonsense || isVersionWrong) return;
    const known = this.nodes.get(message.node);
    if (!known) {
      if (isSelf || this.nodes.size >= membersMax) return;
      const node: Node = { ...fieldsOf(message), name: message.node, state: "alive", since: now };
      this.nodes.add(node);
      this.outbox.broadcast(message);
      this.emit({ type: "member", member: this.view(node) });
      return;
    }
    const hasMoved = known.addr !== message.addr || known.port !== message.port;
    // A member that left may return at another address; any other keeps its address until it is forgotten.
    if (hasMoved && known.state !== "left") {
      const claimed = { address: message.addr, port: message.port };
      this.emit({ type: "conflict", node: known.name, held: endpointOf(known), claimed });
      return;
    }
    if (isSelf) this.#handleOwnAlive(known, message);
    else if (message.incarnation > known.incarnation || hasMoved) this.#revive(known, message, now);
  }

  suspect(message: Suspect, now: SteadyMs): void {
    const node = this.nodes.get(message.node);
    if (!node || this.#isOutdated(node, message)) return;
    const suspicion = this.#suspicions.get(node.name);
    if (suspicion) {
      // A new accuser is passed on, so that all members count the independent ones.
      if (suspicion.confirm(message.from)) this.outbox.broadcast(message);
      return;
    }
    if (node.state !== "alive") return;
    if (node.name === this.options.name) {
      this.#refute(node, message.incarnation, message.from);
      return;
    }
    this.outbox.broadcast(message);
    node.incarnation = message.incarnation;
    this.#suspicions.set(node.name, new Suspicion(message.from, this.#limits(), now));
    this.#turn(node, "suspect", now);
  }

  dead(message: Dead, now: SteadyMs): void {
    const node = this.nodes.get(message.node);
    if (!node || this.#isOutdated(node, message)) return;
    const isSelf = node.name === this.options.name;
    if (!isSelf) this.#suspicions.delete(node.name);
    if (isGone(node)) return;
    if (isSelf) {
      this.#refute(node, message.incarnation, message.from);
      return;
    }
    this.outbox.broadcast(message);
    node.incarnation = message.incarnation;
    this.#turn(node, message.from === message.node ? "left" : "dead", now);
  }

  /** Merges another member's list. Members that are dead there are only suspected here, so that they can refute it. */
  merge(states: readonly PushNodeState[], now: SteadyMs): void {
    for (const { name: node, addr, port, meta, incarnation, state, vsn } of states) {
      if (state === "alive") this.alive({ type: "alive", incarnation, node, addr, port, meta, vsn }, now);
      else if (state === "left") this.dead({ type: "dead", incarnation, node, from: node }, now);
      else this.suspect({ type: "suspect", incarnation, node, from: this.options.name }, now);
    }
  }

  restore(states: readonly PushNodeState[], now: SteadyMs): void {
    for (const { name, ...known } of states)
      if (name !== this.options.name && !this.nodes.get(name)) this.nodes.add({ name, ...known, since: now });
  }

  accusation({ name, incarnation }: Node): Suspect {
    return { type: "suspect", incarnation, node: name, from: this.options.name };
  }

  view(node: Node): MemberView {
    const suspicion = this.#suspicions.get(node.name);
    return { ...node, ...(suspicion ? { accusers: suspicion.accusers } : {}) };
  }

  /**
   * An alive message about this node from an earlier run, or from another host with this name: a newer one replaces it.
   */
  #handleOwnAlive(node: Node, message: Alive): void {
    if (message.incarnation < node.incarnation) return;
    const isTheSame =
      message.incarnation === node.incarnation &&
      sameBytes(message.meta, node.meta) &&
      sameBytes(message.vsn, node.vsn);
    if (!isTheSame) this.#refute(node, message.incarnation, message.node);
  }

  #revive(node: Node, message: Alive, now: SteadyMs): void {
    this.#suspicions.delete(node.name);
    this.outbox.broadcast(message);
    const { state: previous } = node;
    const isNews =
      previous !== "alive" ||
      !sameBytes(node.meta, message.meta) ||
      node.addr !== message.addr ||
      node.port !== message.port;
    const vsn = message.vsn.length > 0 ? message.vsn : node.vsn;
    Object.assign(node, fieldsOf(message), { vsn });
    if (previous !== "alive") Object.assign(node, { state: "alive", since: now });
    if (isNews) this.emit({ type: "member", member: this.view(node), previous });
  }

  /**
   * True if the report is about an old incarnation. If it is about this node, the sender missed the refutation, and in
   * memberlist would miss it until the next full exchange: it is sent again.
   */
  #isOutdated(node: Node, { incarnation, from }: Suspect | Dead): boolean {
    if (incarnation >= node.incarnation) return false;
    const accuser = this.nodes.get(from);
    if (node.name === this.options.name && accuser && accuser !== node && !this.#hasLeft)
      this.outbox.sendDirectly(accuser, [aliveOf(node)]);
    return true;
  }

  #refute(node: Node, accusedOf: number, accuser: string): void {
    this.#incarnation = (Math.max(this.#incarnation, accusedOf) + 1) >>> 0;
    node.incarnation = this.#incarnation;
    this.outbox.broadcast(aliveOf(node));
    this.emit({ type: "refuted", accuser });
  }

  #turn(node: Node, state: Node["state"], now: SteadyMs): void {
    const { state: previous } = node;
    Object.assign(node, { state, since: now });
    this.emit({ type: "member", member: this.view(node), previous });
  }

  #limits() {
    const { suspicionMult, suspicionMaxTimeoutMult, probeIntervalMs } = this.options.settings;
    const minMs = suspicionTimeoutMs(suspicionMult, this.nodes.size, probeIntervalMs);
    const wanted = confirmationsWanted(suspicionMult, this.nodes.size);
    return { wanted, minMs, maxMs: suspicionMaxTimeoutMult * minMs };
  }
}

function aliveOf({ name, incarnation, addr, port, meta, vsn }: Node): Alive {
  return { type: "alive", incarnation, node: name, addr, port, meta, vsn };
}

function fieldsOf({ addr, port, meta, vsn, incarnation }: Omit<Alive, "type">) {
  return { addr, port, meta, vsn, incarnation };
}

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

function sameBytes(a: ArrayLike<number>, b: ArrayLike<number>): boolean {
  return a.length === b.length && Array.prototype.every.call(a, (byte, at) => byte === b[at]);
}
