/*
 * A stand-in is a speaker that answers ARP and NDP on behalf of another node while that node's speaker restarts.
 * core/delivery/stand_in.ts explains the protocol, and this file runs it on the worker thread.
 */
import { decodeSpeakerFacts } from "#core/cluster/mod.ts";
import {
  AdvanceRequests,
  advanceRepeatMs,
  type DeliveryMessage,
  deliveryTopic,
  encodeDelivery,
  type Sender,
  StandIn,
  type StandInRequest,
  StandInSearch,
  testAnswersMax,
} from "#core/delivery/mod.ts";
import type { Messenger } from "#core/l2/mod.ts";
import type { DataPlaneEvent } from "#core/speaker/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { WorkerFeature } from "../features.ts";
import type { Problems } from "../problems.ts";
import type { WorkerOptions } from "../protocol.ts";
import type { TestAnswers } from "./test_answers.ts";

/** What the driver needs from the worker thread. */
export interface StandInDependencies {
  readonly messenger: Messenger;
  readonly answers: TestAnswers;
  readonly problems: Problems;
  readonly sendPackets: Sender["run"];
  /** Tells all speakers which node this one answers for. */
  setStandsInFor(node: string | undefined, now: SteadyMs): void;
  /** Continues the shutdown when the search for this speaker's own stand-in is over. */
  goOnLeaving(now: SteadyMs): void;
  /** Returns the last sign of life of a speaker, or Infinity if this node does not monitor it. */
  heardAt(node: string): SteadyMs;
  takeoverDelayMs(): number;
}

/** Exchanges the messages for both roles: this speaker as another node's stand-in, and its search for a stand-in of its own. */
export class StandInDriver implements WorkerFeature {
  readonly #answers: TestAnswers;
  readonly #requests: AdvanceRequests;
  /** What this speaker has asked for in advance. */
  #own: { request: StandInRequest; repeatAt: SteadyMs } | undefined;
  #standIn: StandIn | undefined;
  #search: StandInSearch | undefined;
  #isLeaving = false;

  constructor(
    private readonly options: Pick<WorkerOptions, "node" | "heartbeatIntervalMs">,
    private readonly dependencies: StandInDependencies,
  ) {
    this.#answers = dependencies.answers;
    this.#requests = new AdvanceRequests(options.heartbeatIntervalMs, dependencies.heardAt);
  }

  /** How late the next deadline may be served. The repetition of a request can wait for the next heartbeat. */
  get slackMs(): number {
    return this.#own?.repeatAt === this.nextDeadline() ? this.options.heartbeatIntervalMs : 0;
  }

  /** Stops standing in for the other node. */
  end(now: SteadyMs): void {
    const standIn = this.#standIn;
    if (standIn?.isUnconfirmed) {
      const why = standIn.isDropped
        ? "answers with its MAC do not arrive. Does the switch inspect ARP or NDP?"
        : `${standIn.request.test?.observer} has not confirmed the test answers in time`;
      this.dependencies.problems.report(`Cannot stand in for ${standIn.request.node}: ${why}`, now);
    }
    this.#standIn = undefined;
    this.dependencies.setStandsInFor(undefined, now);
  }

  /** Asks another speaker to stand in if this one's heartbeats stop. The request replaces the earlier one. */
  askInAdvance(request: StandInRequest | undefined, now: SteadyMs): void {
    const earlier = this.#own?.request.node;
    if (earlier !== undefined && earlier !== request?.node)
      this.#ask("in-advance", { node: earlier, destinations: [], limitMs: 0 }, now);
    this.#own = request && { request, repeatAt: now + advanceRepeatMs };
    if (request) this.#ask("in-advance", request, now);
  }

  /** Starts the shutdown. Returns true if the speaker searches for a stand-in, so that its goodbye has to wait. */
  leave(request: StandInRequest | undefined, now: SteadyMs): boolean {
    this.#isLeaving = true;
    this.#search = request && new StandInSearch(request, now);
    return this.#search !== undefined;
  }

  /** Follows the other speakers' facts and states. */
  observe(event: DataPlaneEvent, now: SteadyMs): void {
    if (event.type === "facts") {
      const facts = decodeSpeakerFacts(event.facts);
      const absent = typeof facts === "string" ? undefined : facts.standsInFor;
      if (absent === this.options.node) this.#search?.accepted(now);
      // The main thread of a node that fails the delivery check withdraws its request too, but later.
      if (typeof facts !== "string" && facts.failsCheck) this.#requests.forget(event.node);
    } else if (event.type === "member") {
      if (event.state !== "alive") this.#requests.forget(event.node);
      if (event.node !== this.#standIn?.request.node) return;
      if (event.state === "alive") this.#standIn.speakerBack(now);
      // Either the node's speaker still runs, or it is too late, because the backup nodes have taken the addresses.
      else if (event.isAnswering || !this.#standIn.isAccepted) this.end(now);
      else if (event.state === "dead") this.#standIn.speakerFailed();
    }
  }

  receive(node: string, message: DeliveryMessage, now: SteadyMs): void {
    const { number } = message;
    const standIn = this.#standIn;
    if (message.kind === "listen") {
      const heard = (at: SteadyMs): void => this.#send(node, { kind: "heard", number }, at);
      if (this.#answers.listenFor(message.frame, now, heard))
        this.#send(node, { kind: "listening", number }, now);
    } else if (message.kind === "stand-in" || message.kind === "in-advance") {
      const destinations = message.packets.map(({ destination }) => destination);
      const request = { node, destinations, limitMs: number, test: message.test };
      if (message.kind === "in-advance") this.#requests.set(request, now);
      else if (standIn?.request.node === node) standIn.askedAgain(now);
      else this.#begin(request, "asked", now);
    } else if (standIn?.request.test?.observer === node) {
      const index = number % testAnswersMax;
      const answer = standIn.request.test.answers[index];
      if (message.kind === "listening" && answer && standIn.listening(index, number !== index))
        this.#answers.send(answer, now);
      if (message.kind !== "heard") return;
      standIn.heard(index);
      this.#publish(standIn, now);
    }
  }

  nextDeadline(): SteadyMs {
    return Math.min(
      this.#requests.nextDeadline(),
      this.#own?.repeatAt ?? Infinity,
      this.#standIn?.nextDeadline() ?? Infinity,
      this.#search?.nextDeadline() ?? Infinity,
    );
  }

  tick(now: SteadyMs): void {
    for (const request of this.#requests.takeSilent(now)) this.#begin(request, "heartbeats-stopped", now);
    if (this.#own && this.#own.repeatAt <= now) this.askInAdvance(this.#own.request, now);
    if (this.#standIn && this.#standIn.nextDeadline() <= now) this.#checkAbsent(this.#standIn, now);
    const search = this.#search;
    if (!search || search.nextDeadline() > now) return;
    if (search.tick(now) === "ask") this.#ask("stand-in", search.request, now);
    else {
      this.#search = undefined;
      this.dependencies.goOnLeaving(now);
    }
  }

  #ask(
    kind: "stand-in" | "in-advance",
    { node, destinations, limitMs, test }: StandInRequest,
    now: SteadyMs,
  ): void {
    const packets = destinations.map((destination) => ({ destination, syns: 1, acks: 0 }));
    this.#send(node, { kind, number: limitMs, packets, test }, now);
  }

  #begin(request: StandInRequest, cause: "asked" | "heartbeats-stopped", now: SteadyMs): void {
    if (!this.#isLeaving)
      this.#standIn ??= new StandIn(
        request,
        this.options.heartbeatIntervalMs,
        now,
        cause,
        this.dependencies.takeoverDelayMs(),
      );
  }

  #checkAbsent(standIn: StandIn, now: SteadyMs): void {
    if (standIn.tick(now) === "over") {
      this.end(now);
      return;
    }
    this.#askObserver(standIn, now);
    for (const destination of standIn.takeDestinations())
      this.dependencies.sendPackets([{ destination, syns: 1, acks: 0 }], now, ([counts], at) => {
        if (!counts || this.#standIn !== standIn) return;
        const { hasReplied } = standIn;
        standIn.result(counts, at, destination);
        if (standIn.hasReplied === hasReplied) return;
        this.#askObserver(standIn, at);
        this.#publish(standIn, at);
      });
  }

  #askObserver(standIn: StandIn, now: SteadyMs): void {
    const { test } = standIn.request;
    for (const index of standIn.untested) {
      // The observer repeats the number.
      const number = index + (standIn.isSpent(index) ? testAnswersMax : 0);
      const answer = test?.answers[index];
      const frame = answer && this.#answers.prepare(answer)?.frame;
      if (test && frame) this.#send(test.observer, { kind: "listen", number, frame }, now);
    }
  }

  #publish({ isAccepted, request }: StandIn, now: SteadyMs): void {
    if (isAccepted) this.dependencies.setStandsInFor(request.node, now);
  }

  #send(node: string, message: DeliveryMessage, now: SteadyMs): void {
    this.dependencies.messenger.send(node, deliveryTopic, encodeDelivery(message), now);
  }
}
