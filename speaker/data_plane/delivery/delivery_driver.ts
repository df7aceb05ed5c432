import { decodeSpeakerFacts } from "#core/cluster/mod.ts";
import {
  DeliveryCheck,
  type DeliveryMessage,
  type DeliveryState,
  decodeDelivery,
  deliveryTopic,
  encodeDelivery,
  Sender,
  type ServiceCheck,
  StandIn,
  type StandInRequest,
  StandInSearch,
} from "#core/delivery/mod.ts";
import type { Messenger } from "#core/l2/mod.ts";
import type { DataPlaneEvent } from "#core/speaker/mod.ts";
import type { Facts } from "../facts.ts";
import type { Timed } from "../loop.ts";
import type { Problems } from "../problems.ts";
import type { WorkerOptions } from "../protocol.ts";
import { DeliverySockets } from "./sockets.ts";

export interface DeliveryDependencies {
  readonly messenger: Messenger;
  readonly facts: Facts;
  readonly problems: Problems;
  report(event: DataPlaneEvent): void;
  socketsChanged(): void;
  now(): number;
}

/** Connects `core/delivery` to the worker's loop: checks of this node, checks for other nodes, and standing in. */
export class DeliveryDriver implements Timed {
  readonly sockets: DeliverySockets;
  readonly #sender: Sender;
  readonly #check = new DeliveryCheck();
  #reported: DeliveryState | undefined;
  #standIn: StandIn | undefined;
  #search: { search: StandInSearch; done: (now: number) => void } | undefined;
  #isLeaving = false;
  /** By live speaker: the node that it stands in for. */
  readonly #standIns = new Map<string, string | undefined>();

  constructor(
    private readonly options: Pick<WorkerOptions, "node" | "heartbeatIntervalMs">,
    private readonly dependencies: DeliveryDependencies,
  ) {
    const { problems, socketsChanged: changed, now } = dependencies;
    this.sockets = new DeliverySockets(
      { receive: (segment, at) => this.#sender.receive(segment, at), changed },
      problems,
      now,
    );
    this.#sender = new Sender(this.sockets, Math.random);
  }

  /** The routine check waits for the next heartbeat. */
  get slackMs(): number {
    const isIdle = this.#check.isIdle && this.#sender.nextDeadline() === Infinity;
    return isIdle && !this.#standIn && !this.#search ? this.options.heartbeatIntervalMs : 0;
  }

  setSample(checks: readonly ServiceCheck[], now: number): void {
    this.#check.set(checks, now);
  }

  /** Whether the node's addresses stay there although its speaker is gone. */
  hasStandIn(node: string): boolean {
    return this.#standIns.values().some((absent) => absent === node);
  }

  endStandIn(now: number): void {
    this.#standIn = undefined;
    this.dependencies.facts.set({ standsInFor: undefined }, now);
  }

  /** Looks for a stand-in, and calls back when it is time for the goodbye. */
  leave(request: StandInRequest | undefined, now: number, done: (now: number) => void): void {
    this.#isLeaving = true;
    if (request) this.#search = { search: new StandInSearch(request, now), done };
    else done(now);
  }

  /** Follows what the ring reports about the other speakers. */
  observe(event: DataPlaneEvent, now: number): void {
    if (event.type === "facts") {
      const facts = decodeSpeakerFacts(event.facts);
      const absent = typeof facts === "string" ? undefined : facts.standsInFor;
      this.#standIns.set(event.node, absent);
      if (absent === this.options.node) this.#search?.search.accepted(now);
    } else if (event.type === "member") {
      if (event.state !== "alive") this.#standIns.delete(event.node);
      else if (event.node === this.#standIn?.request.node) this.#standIn.speakerBack(now);
    }
  }

  receive(node: string, _topic: number, payload: Uint8Array, now: number): void {
    const message = decodeDelivery(payload);
    if (!message) return;
    const { number } = message;
    if (message.kind === "result") this.#check.result(number, message.tallies, now);
    else if (message.kind === "check")
      this.#sender.run(message.tries, now, (tallies, at) =>
        this.#send(node, { kind: "result", number, tallies }, at),
      );
    else if (!this.#isLeaving) {
      const request = { node, targets: message.tries.map(({ target }) => target), limitMs: number };
      // A speaker that has just returned may stop again.
      if (!this.#standIn || this.#standIn.request.node === node)
        this.#standIn = new StandIn(request, this.options.heartbeatIntervalMs, now);
    }
  }

  nextDeadline(): number {
    return Math.min(
      this.#sender.nextDeadline(),
      this.#check.nextDeadline(),
      this.#standIn?.nextDeadline() ?? Infinity,
      this.#search?.search.nextDeadline() ?? Infinity,
    );
  }

  tick(now: number): void {
    this.#sender.tick(now);
    if (this.#check.nextDeadline() <= now) this.#checkOwn(now);
    if (this.#standIn && this.#standIn.nextDeadline() <= now) this.#checkAbsent(this.#standIn, now);
    if (!this.#search || this.#search.search.nextDeadline() > now) return;
    const { search, done } = this.#search;
    const { node, targets, limitMs } = search.request;
    if (search.tick(now) === "ask") {
      const tries = targets.map((target) => ({ target, syns: 1, acks: 0 }));
      this.#send(node, { kind: "stand-in", number: limitMs, tries }, now);
    } else {
      this.#search = undefined;
      done(now);
    }
  }

  #checkOwn(now: number): void {
    for (const { id, by, tries } of this.#check.tick(now)) {
      if (by !== undefined) this.#send(by, { kind: "check", number: id, tries }, now);
      else this.#sender.run(tries, now, (tallies, at) => this.#check.result(id, tallies, at));
    }
    const { state } = this.#check;
    const before = this.#reported;
    this.#reported = state;
    if (!state || Bun.deepEquals(state, before)) return;
    // The facts first: the main thread decides when it has the state.
    const failingAddresses = [...new Set(state.failedServices.map(({ serviceAddress }) => serviceAddress))];
    this.dependencies.facts.set({ failsCheck: state.failure ? true : undefined, failingAddresses }, now);
    this.dependencies.report({ type: "delivery", state });
  }

  #checkAbsent(standIn: StandIn, now: number): void {
    if (standIn.tick(now) === "over") {
      this.endStandIn(now);
      return;
    }
    for (const target of standIn.request.targets)
      this.#sender.run([{ target, syns: 1, acks: 0 }], now, ([tally], at) => {
        if (!tally || this.#standIn !== standIn) return;
        const wasAccepted = standIn.isAccepted;
        standIn.result(tally, at);
        if (standIn.isAccepted !== wasAccepted)
          this.dependencies.facts.set({ standsInFor: standIn.request.node }, at);
      });
  }

  #send(node: string, message: DeliveryMessage, now: number): void {
    this.dependencies.messenger.send(node, deliveryTopic, encodeDelivery(message), now);
  }
}
