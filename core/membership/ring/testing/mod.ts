/** Helpers for the tests of the heartbeat ring: one member on virtual time, and builders for the messages that it receives. */
import type { SteadyMs } from "#core/time/mod.ts";
import {
  type GatewayAnswer,
  nodeId,
  Ring,
  type RingAction,
  type RingMemberState,
  type RingPeer,
} from "../mod.ts";
import type { Datagram, MessageKind, MessageOf, RingMessage, StatusReport } from "../wire.ts";

export const intervalMs = 100;
export const wholeRing = { from: 0, to: 2 ** 48 - 1 };

/** Returns the boot number that a node has in tests, such as 7 for node7. */
export const bootOf = (node: string): number => Number(node.slice(4));

export function reportOf(node: string, change: Partial<StatusReport> = {}): StatusReport {
  return {
    id: nodeId(node),
    boot: bootOf(node),
    incarnation: 10,
    state: "alive",
    factsVersion: 0,
    silentMs: 0,
    ...change,
  };
}

export function verdictOf(...statuses: StatusReport[]): MessageOf<"verdict"> {
  return { kind: "verdict", arc: undefined, statuses };
}

/** node1 on virtual time. The other members send only what the test makes them send. */
export class TestRing {
  readonly ring = new Ring({ node: "node1", boot: 1, intervalMs, startedAt: 10, random: () => 0.5 });
  /** The other nodes in ring order, starting after node1. */
  readonly others: string[];
  actions: (RingAction & { readonly at: SteadyMs })[] = [];
  now = 1_000;
  gateway: GatewayAnswer = "confirms";
  /** The digest of node1's last heartbeat. The others repeat it, and so agree with node1. */
  digest = 0;
  readonly #sequences = new Map<string, number>();
  readonly #beats = new Map<string, number>();

  /** Creates a node that has just started, and has heard from nobody. */
  constructor(size: number) {
    const distance = (node: string): number => (nodeId(node) - nodeId("node1") + 2 ** 48) % 2 ** 48;
    this.others = Array.from({ length: size - 1 }, (_, index) => `node${index + 2}`)
      .map((node) => ({ node, distance: distance(node) }))
      .sort((a, b) => a.distance - b.distance)
      .map(({ node }) => node);
    this.list(this.others);
  }

  /** Creates a node whose startup is over. All other members are alive, and have sent their last heartbeat now, at 1,000 ms. */
  static among(size: number): TestRing {
    const own = new TestRing(size);
    for (const node of own.others) own.prove(node);
    own.receive("node2", verdictOf(...["node1", ...own.others].map((node) => reportOf(node))));
    own.run(0, own.others);
    for (const node of own.others) own.beat(node);
    own.forget();
    return own;
  }

  do(actions: readonly RingAction[]): void {
    for (const action of actions) {
      this.actions.push({ ...action, at: this.now });
      if (action.type === "ask-gateway") this.do(this.ring.gatewayAnswered(this.gateway, this.now));
      if (action.type === "send" && action.datagram.message.kind === "beat")
        this.digest = action.datagram.message.digest;
    }
  }

  list(peers: readonly (string | RingPeer)[]): void {
    this.do(
      this.ring.setPeers(
        peers.map((peer) => (typeof peer === "string" ? { node: peer } : peer)),
        this.now,
      ),
    );
  }

  receive(node: string, message: RingMessage, header: Partial<Datagram> = {}): void {
    const sequence = (this.#sequences.get(node) ?? 0) + 1;
    this.#sequences.set(node, sequence);
    const datagram = { node, boot: bootOf(node), receiverBoot: 1, sequence, message };
    this.do(this.ring.receive({ ...datagram, ...header }, this.now));
  }

  beat(node: string, change: Partial<MessageOf<"beat">> = {}, header: Partial<Datagram> = {}): void {
    const number = (this.#beats.get(node) ?? 0) + 1;
    this.#beats.set(node, number);
    const fields = { number, incarnation: 10, lateMs: 0, awareness: 0, digest: this.digest };
    this.receive(node, { kind: "beat", ...fields, ...change }, header);
  }

  /** Sends the five heartbeats after which a run is trusted. */
  prove(node: string, boot = bootOf(node), incarnation = 10): void {
    for (let count = 0; count < 5; count++) this.beat(node, { incarnation }, { boot });
  }

  /** Runs each deadline on time. The members in `beating` send a heartbeat at each multiple of the interval. */
  run(forMs: number, beating: readonly string[] = this.others): void {
    const until = this.now + forMs;
    for (;;) {
      for (let turns = 0; this.ring.nextDeadline() <= this.now; turns++) {
        if (turns === 10) throw new Error("A deadline stays due: the worker would be in a busy loop");
        this.do(this.ring.tick(this.now));
      }
      if (this.now === until) return;
      const beatAt = (Math.floor(this.now / intervalMs) + 1) * intervalMs;
      this.now = Math.min(until, beatAt, this.ring.nextDeadline());
      if (this.now === beatAt) for (const node of beating) this.beat(node);
    }
  }

  without(...silent: string[]): string[] {
    return this.others.filter((node) => !silent.includes(node));
  }

  sent<Kind extends MessageKind>(
    kind: Kind,
    to?: string,
  ): (MessageOf<Kind> & { to: string; at: SteadyMs })[] {
    return this.actionsOf("send")
      .filter((action) => action.datagram.message.kind === kind && action.to === (to ?? action.to))
      .map((action) => ({
        ...(action.datagram.message as object as MessageOf<Kind>),
        to: action.to,
        at: action.at,
      }));
  }

  /** Returns the sorted names of the nodes that were sent this kind of message. */
  receivers(kind: MessageKind): string[] {
    return this.sent(kind)
      .map(({ to }) => to)
      .sort();
  }

  times(kind: MessageKind, to?: string): number[] {
    return this.sent(kind, to).map(({ at }) => at);
  }

  actionsOf<Type extends RingAction["type"]>(
    type: Type,
  ): (Extract<RingAction, { type: Type }> & { at: SteadyMs })[] {
    return this.actions.filter(
      (action): action is Extract<RingAction, { type: Type }> & { at: SteadyMs } => action.type === type,
    );
  }

  /** Returns the changes of members as texts, such as "node2 dead at 1450". */
  changes(): string[] {
    return this.actionsOf("member").map(({ node, state, at }) => `${node} ${state} at ${at}`);
  }

  member(node: string): RingMemberState | undefined {
    return this.ring.state(this.now).members.find((each) => each.node === node);
  }

  forget(): void {
    this.actions = [];
  }
}
