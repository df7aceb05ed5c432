import {
  type CheckRequest,
  type ClientWatches,
  type DeliveryMessage,
  deliveryTopic,
  encodeDelivery,
  neighbourPort,
  replyWithinMs,
  Sender,
  withoutMisaddressed,
} from "#core/delivery/mod.ts";
import type { ArpBudgets, Link, Messenger } from "#core/l2/mod.ts";
import type { Mac } from "#core/net/mod.ts";
import type { DataPlaneEvent } from "#core/speaker/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { WorkerFeature } from "../features.ts";
import type { Source } from "../loop.ts";
import type { UsableLink } from "../port_protocol.ts";
import type { Problems } from "../problems.ts";
import { ClientWatcher } from "./client_watcher.ts";
import { NeighbourRequests, type TellOtherHosts } from "./neighbour_requests.ts";
import { DeliverySockets } from "./sockets.ts";

/** What the driver needs from the worker thread. */
export interface DeliveryDependencies {
  readonly messenger: Messenger;
  readonly problems: Problems;
  readonly budgets: ArpBudgets;
  report(event: DataPlaneEvent): void;
  socketsChanged(): void;
  now(): SteadyMs;
  /** The MAC that this node's ARP table has for another speaker's node, on the link of this address. */
  macOf(node: string, address: string): Mac | undefined;
}

/** A request that has waited this long is dropped, because its result would come too late. */
const waitMaxMs = 2 * replyWithinMs;

/**
 * Sends the packets of the delivery check (core/delivery/check_table.ts), which tests whether a node delivers a Service's
 * traffic. It runs on the worker thread, and serves the requests of both this speaker's main thread and other speakers.
 */
export class DeliveryDriver implements WorkerFeature {
  private readonly sockets: DeliverySockets;
  readonly sender: Sender;
  private readonly neighbourRequests: NeighbourRequests;
  private readonly clientWatcher: ClientWatcher;
  /**
   * The queued requests. One begins in each turn of the loop, because all at once would delay heartbeats, BFD and ARP on a
   * busy node.
   */
  #waiting: Parameters<Sender["run"]>[] = [];

  constructor(private readonly dependencies: DeliveryDependencies) {
    const { problems, budgets, socketsChanged: changed, now } = dependencies;
    this.sockets = new DeliverySockets(
      { receive: (segment, at) => this.sender.receive(segment, at), changed },
      problems,
      now,
    );
    this.neighbourRequests = new NeighbourRequests(problems, budgets, changed);
    this.clientWatcher = new ClientWatcher(dependencies);
    this.sender = new Sender(this.sockets, Math.random);
  }

  sources(): Source[] {
    return [...this.sockets.sources(), ...this.neighbourRequests.listeners, ...this.clientWatcher.sources()];
  }

  setLinks(usable: readonly UsableLink[], all: readonly Link[]): void {
    this.sockets.setLinks(usable, all);
    this.neighbourRequests.setLinks(usable);
    this.clientWatcher.setLinks(usable);
  }

  close(): void {
    this.sockets.close();
    this.neighbourRequests.setLinks([]);
    this.clientWatcher.setLinks([]);
  }

  watchClients(watches: ClientWatches): void {
    this.clientWatcher.watch(watches);
  }

  /** Handles another speaker's request for packets, or its result for one of ours. */
  receive(node: string, message: DeliveryMessage, now: SteadyMs): void {
    const { number } = message;
    if (message.kind === "result")
      this.dependencies.report({ type: "check-results", id: number, replies: message.replies });
    else if (message.kind === "other-hosts")
      this.dependencies.report({
        type: "other-hosts",
        by: node,
        address: message.address,
        macs: message.macs,
      });
    else if (message.kind === "check")
      this.#run(
        message.packets,
        now,
        (counts, at) => {
          const replies = withoutMisaddressed(message.packets, counts, (address) =>
            this.dependencies.macOf(node, address),
          );
          this.#send(node, { kind: "result", number, replies }, at);
        },
        (hosts, at) => this.#send(node, { kind: "other-hosts", number: 0, ...hosts }, at),
      );
  }

  nextDeadline(): SteadyMs {
    const at = this.sender.nextDeadline();
    if (this.#waiting.length > 0 || (at === Infinity && !this.sockets.isResting)) return 0;
    return Math.min(at, this.neighbourRequests.nextDeadline());
  }

  tick(now: SteadyMs): void {
    this.neighbourRequests.tick(now);
    // Waiting replies are read first, or a delay of this thread would count against the node that it checks.
    if (this.sender.nextDeadline() <= now) this.sockets.readBacklog(now);
    this.sender.tick(now);
    this.#waiting = this.#waiting.filter(([, askedAt]) => now - askedAt < waitMaxMs);
    if (this.sender.isSending) return;
    for (const [packets, , done] of this.#waiting.splice(0, 1)) this.sender.run(packets, now, done);
    if (this.sender.nextDeadline() === Infinity) this.sockets.rest();
  }

  /** Carries out the main thread's requests, either here or by passing them to the node that should send the packets. */
  send(requests: readonly CheckRequest[], now: SteadyMs): void {
    for (const { id, by, packets } of requests) {
      if (by !== undefined) this.#send(by, { kind: "check", number: id, packets }, now);
      else
        this.#run(packets, now, (replies) =>
          this.dependencies.report({ type: "check-results", id, replies }),
        );
    }
  }

  #run(...[packets, now, done, tell]: [...Parameters<Sender["run"]>, tell?: TellOtherHosts]): void {
    const destinations = packets.map(({ destination }) => destination);
    if (destinations[0]?.port === neighbourPort) this.neighbourRequests.ask(destinations, now, done, tell);
    else this.#waiting.push([packets, now, done]);
  }

  #send(node: string, message: DeliveryMessage, now: SteadyMs): void {
    this.dependencies.messenger.send(node, deliveryTopic, encodeDelivery(message), now);
  }
}
