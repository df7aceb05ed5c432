import { decodeSpeakerFacts } from "#core/cluster/mod.ts";
import {
  type DeliveryMessage,
  deliveryTopic,
  encodeDelivery,
  type Sender,
  StandIn,
  type StandInRequest,
  StandInSearch,
} from "#core/delivery/mod.ts";
import type { Messenger } from "#core/l2/mod.ts";
import type { DataPlaneEvent } from "#core/speaker/mod.ts";
import type { Facts } from "../facts.ts";
import type { Timed } from "../loop.ts";
import type { WorkerOptions } from "../protocol.ts";

export interface StandInDependencies {
  readonly messenger: Messenger;
  readonly facts: Facts;
  readonly sender: Sender;
}

/** Connects stand-ins to the worker's loop: this speaker's standing in for another, and its search for its own. */
export class StandInDriver implements Timed {
  #standIn: StandIn | undefined;
  #search: { search: StandInSearch; done: (now: number) => void } | undefined;
  #isLeaving = false;
  /** By live speaker: the node that it stands in for. */
  readonly #standIns = new Map<string, string | undefined>();

  constructor(
    private readonly options: Pick<WorkerOptions, "node" | "heartbeatIntervalMs">,
    private readonly dependencies: StandInDependencies,
  ) {}

  /** Whether the node's addresses stay there although its speaker is gone. */
  hasStandIn(node: string): boolean {
    return this.#standIns.values().some((absent) => absent === node);
  }

  end(now: number): void {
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

  receive(node: string, message: DeliveryMessage, now: number): void {
    if (message.kind !== "stand-in" || this.#isLeaving) return;
    const request = { node, targets: message.tries.map(({ target }) => target), limitMs: message.number };
    // A speaker that has just returned may stop again.
    if (!this.#standIn || this.#standIn.request.node === node)
      this.#standIn = new StandIn(request, this.options.heartbeatIntervalMs, now);
  }

  nextDeadline(): number {
    return Math.min(
      this.#standIn?.nextDeadline() ?? Infinity,
      this.#search?.search.nextDeadline() ?? Infinity,
    );
  }

  tick(now: number): void {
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

  #checkAbsent(standIn: StandIn, now: number): void {
    if (standIn.tick(now) === "over") {
      this.end(now);
      return;
    }
    for (const target of standIn.request.targets)
      this.dependencies.sender.run([{ target, syns: 1, acks: 0 }], now, ([tally], at) => {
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
