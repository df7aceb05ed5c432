import type { Host } from "../os/lan.ts";
import type { Fail } from "../os/scheduler.ts";
import { Client } from "../world/client.ts";
import type { Fault } from "../world/faults.ts";
import type { World } from "../world/world.ts";
import type { Addresses } from "./addresses.ts";

/** Two nodes may answer for this long: during a handover, and after a partition (docs/layer2.md). */
const overlapMaxMs = 2_000;
/** The longest silence of an address after the failure of one node. */
const takeoverMaxMs = 2_000;

/** From a fault of a node's forwarding to its last answer. */
const undeliveredMaxMs = 3_000;

interface History {
  /** The nodes that were the only one to answer, in order, since the last rest. */
  announcers: Host[];
  /** The last time at which it was answered, or no running node was allowed to. */
  servedAtMs: number;
  /** The last time at which no two connected nodes answered. */
  aloneAtMs: number;
  /** The last time at which its announcer delivered, or no other node could take it. */
  deliveredAtMs: number;
  /** The nodes that answer, as the trace last named them. */
  traced?: string;
}

/** Asks for every address after each step that changes what a speaker answers, and at intervals; judges who answers. */
export class Announcers {
  readonly client: Client;
  /** Set while the failure of this node is all that happens. */
  failingNode: string | undefined;
  onlyFault: Fault | undefined;
  /** Other tenants' Services fail meanwhile, which must not keep these on a node that does not deliver. */
  protectedAddresses: ReadonlySet<string> = new Set();
  /** An object changed since the last rest, so a speaker with stale copies cannot know the announcer. */
  areObjectsChanged = true;
  /** Nodes whose speaker started since the last rest. It announces nothing before the API server has answered. */
  readonly restarted = new Set<string>();
  isPaused = false;
  /** No address may move, lack an answer or get two, even for a moment. */
  isSteady = false;
  readonly #histories = new Map<string, History>();

  constructor(
    private readonly world: World,
    private readonly addresses: Addresses,
  ) {
    this.client = new Client(world.lan, world.nodes);
    void this.#run();
  }

  forgetPast(): void {
    this.failingNode = this.onlyFault = undefined;
    this.areObjectsChanged = false;
    this.restarted.clear();
    for (const history of this.#histories.values())
      Object.assign(history, this.#newHistory(history.announcers.slice(-1)));
  }

  /** Fails if an address has moved more often since {@link forgetPast}. */
  checkMoves(movesMaxOf: (address: string) => number): void {
    for (const [address, { announcers }] of this.#histories) {
      if (announcers.length > movesMaxOf(address) + 1)
        this.world.scheduler.fail("no-flap", `${address} was announced by ${names(announcers)} in turn`);
    }
  }

  checkRecovered(fail: Fail): void {
    for (const address of new Set([...this.#histories.keys(), ...this.addresses.all()])) {
      const answered = this.client.answered(address);
      if (answered.length > 1) fail("one-announcer", `${names(answered)} still answer for ${address}`);
      this.#checkAnswer(address, fail);
    }
  }

  #newHistory(announcers: Host[]): History {
    const { nowMs } = this.world.scheduler;
    return { announcers, servedAtMs: nowMs, aloneAtMs: nowMs, deliveredAtMs: nowMs };
  }

  async #run(): Promise<void> {
    const { disturbances, lan } = this.world;
    let due = Promise.withResolvers<void>();
    lan.answersChanged = () => void lan.kernel.after(0, due.resolve);
    for (;;) {
      lan.kernel.after(disturbances.isCalm(["members"]) ? 1_000 : 250, due.resolve);
      await due.promise;
      due = Promise.withResolvers();
      if (this.isPaused) continue;
      for (const address of this.addresses.all())
        if (!this.#histories.has(address)) this.#histories.set(address, this.#newHistory([]));
      await this.client.ask(this.#histories.keys());
      for (const [address, history] of this.#histories) this.#judge(address, history);
    }
  }

  #judge(address: string, history: History): void {
    const { scheduler, disturbances } = this.world;
    const { nowMs } = scheduler;
    const { takeoverDelayMs } = this.world.nodes[0];
    const delayMs = takeoverDelayMs === "auto" ? 0 : takeoverDelayMs;
    const answered = this.client.answered(address);
    const [first] = answered;
    if (first && answered.length === 1 && first !== history.announcers.at(-1)) history.announcers.push(first);
    const at = names(answered.toSorted((a, b) => a.name.localeCompare(b.name))) || "no node";
    if (at !== history.traced) scheduler.trace("client", `${address} is at ${at}`);
    history.traced = at;
    if (this.isSteady && (answered.length !== 1 || history.announcers.length > 1) && history.announcers[0])
      scheduler.fail("stays", `${address} was at ${history.announcers[0].name}, and is at ${at}`);
    if (!this.#isOverlap(answered)) history.aloneAtMs = nowMs;
    else if (nowMs - history.aloneAtMs > overlapMaxMs)
      scheduler.fail("one-announcer", `${names(answered)} reach each other and answer for ${address}`);
    if (first || !this.failingNode || !this.#hasCandidate(address, this.failingNode))
      history.servedAtMs = nowMs;
    else if (nowMs - history.servedAtMs > takeoverMaxMs + delayMs)
      scheduler.fail("takeover", `${address} has had no answer for ${takeoverMaxMs + delayMs} ms`);
    const isJudged = this.onlyFault || this.protectedAddresses.has(address);
    const isStuck = isJudged && first?.isDelivering === false && this.#hasCandidate(address, first.name);
    if (!isStuck) history.deliveredAtMs = nowMs;
    else if (nowMs - history.deliveredAtMs > undeliveredMaxMs)
      scheduler.fail("delivering", `${first?.name} answers for ${address}, and does not deliver`);
    if (disturbances.isCalm(["objects", "members", "clocks"]) && this.#areCopiesRight(["copies", "leader"]))
      this.#checkAnswer(address, scheduler.fail);
    if (!first && this.addresses.holdersOf(address).length === 0 && disturbances.isCalm())
      this.#histories.delete(address);
  }

  #checkAnswer(address: string, fail: Fail): void {
    const [first] = this.client.answered(address);
    if (!first && this.#hasCandidate(address)) fail("answered", `no node answers for ${address}`);
    if (first && !this.#isCandidate(first.name, address))
      fail("answered", `${first.name} answers for ${address}, and must not`);
  }

  #isOverlap(answered: readonly Host[]): boolean {
    const { lan, disturbances } = this.world;
    if (answered.length < 2 || !disturbances.isCalm(["links", "clocks"]) || !this.#areCopiesRight(["copies"]))
      return false;
    return answered.some((a) => answered.some((b) => a !== b && lan.reaches(a, b)));
  }

  #areCopiesRight(aspects: readonly ("copies" | "leader")[]): boolean {
    const { operator, disturbances } = this.world;
    // Under a failback policy the election also reads the ServiceL2Status objects, which the speakers change.
    const hasFailback = operator.wanted.l2.values().some(({ failback }) => failback);
    return !(this.areObjectsChanged || hasFailback) || disturbances.isCalm(aspects);
  }

  #hasCandidate(address: string, except?: string): boolean {
    const { nodes, disturbances, stranger } = this.world;
    if (stranger.addresses.has(address)) return false;
    const isReady = (node: string) => !this.restarted.has(node) || disturbances.isCalm(["copies"]);
    return nodes.some(({ name }) => name !== except && isReady(name) && this.#isCandidate(name, address));
  }

  #isCandidate(node: string, address: string): boolean {
    const { operator } = this.world;
    // Services that share one address of two are announced together.
    const { addresses } = this;
    const related = addresses.holdersOf(address).flatMap((service) => addresses.held.get(service) ?? []);
    return related
      .flatMap((each) => addresses.holdersOf(each))
      .some((service) =>
        operator.wanted.l2
          .values()
          .some((advertisement) => operator.allows(advertisement, node, service, address)),
      );
  }
}

function names(hosts: readonly Host[]): string {
  return hosts.map(({ name }) => name).join(", ");
}
