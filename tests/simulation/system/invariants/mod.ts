import type { SpeakerState } from "#core/cluster/mod.ts";
import { dampedFromFlaps } from "#core/time/mod.ts";
import type { Fail } from "../os/scheduler.ts";
import type { World } from "../world/world.ts";
import { Addresses } from "./addresses.ts";
import { Announcers } from "./announcers.ts";
import { watchClaims } from "./claims.ts";
import { difference } from "./difference.ts";
import { checkGrowth } from "./growth.ts";
import type { TrueHistory } from "./history.ts";
import { watchLeader } from "./leader.ts";
import { Previews } from "./previews.ts";
import { checkProofs } from "./proofs.ts";
import { Metrics, Reports } from "./reports.ts";
import { checkRoutes, watchSessions } from "./routes.ts";
import { RecordedStarts } from "./starts.ts";
import { checkVerdict } from "./verdict.ts";

/** Status objects follow the network by this time. */
const settleMs = 7_000;
/** A moved address's first answer by ARP is no news, so it waits for the end of a poll. Two polls take 20 s. */
const proofsMs = 23_000;
/** Speakers that replaced each other's status objects during a partition pause for up to a minute. */
const contestedMs = 60_000;
/** The data plane passes its counters on twice a second. */
const countersMs = 600;

/** All invariants. Those that must always hold watch the world from the start; {@link rest} checks the others. */
export class Invariants {
  readonly addresses: Addresses;
  readonly announcers: Announcers;
  readonly previews: Previews;
  history: TrueHistory | undefined;
  readonly #reports: Reports;
  #isAtRest = false;
  #speakerWroteAtMs = 0;
  /** When damping ends, addresses move without an action. */
  isDamping = false;

  constructor(private readonly world: World) {
    this.addresses = new Addresses(world);
    this.announcers = new Announcers(world, this.addresses);
    this.#reports = new Reports(world, this.addresses, this.announcers.client);
    this.previews = new Previews(world, this.addresses, this.announcers.client);
    watchClaims(world, this.addresses);
    watchLeader(world);
    watchSessions(world);
    const starts = new RecordedStarts();
    world.api.writeListeners.push((write) => {
      const { pod, method, path } = write;
      if (starts.endsOne(write)) return;
      if (pod.startsWith("speaker")) this.#speakerWroteAtMs = world.scheduler.nowMs;
      const isMove =
        this.isDamping &&
        (pod.startsWith("speaker")
          ? /\/(servicel2statuses|events)/
          : /\/configurationstates\/controller$/
        ).test(path);
      const mayBeProof =
        path.endsWith("/configurationstates/controller") &&
        world.scheduler.nowMs < this.#speakerWroteAtMs + proofsMs;
      if (!isMove && !mayBeProof && !path.includes("/leases/"))
        this.#stirred(`${pod} sent ${method} ${path}`);
    });
    for (const router of world.routers)
      router.onUpdate = ({ name }) => this.#stirred(`${name} sent an UPDATE`);
  }

  /** Waits until the cluster is correct, and fails if that takes longer than the actions so far allow. */
  async recover(): Promise<void> {
    const { scheduler, disturbances } = this.world;
    let hasGrace = this.addresses.allowSharingGrace();
    await Bun.sleep(disturbances.calmAtMs(["objects", "members"]) - scheduler.nowMs);
    for (let isWrong = true; isWrong; ) {
      await Bun.sleep(1_000);
      isWrong = false;
      if (!hasGrace) hasGrace = this.addresses.allowSharingGrace();
      const failAfter =
        (graceMs: number): Fail =>
        (invariant, message) => {
          isWrong = true;
          if (scheduler.nowMs > disturbances.calmAtMs() + graceMs) scheduler.fail(invariant, message);
        };
      this.#checkNetwork(failAfter(0));
      if (!isWrong) await checkVerdict(this.world, failAfter(contestedMs));
      if (!isWrong) await this.#reports.checkStatuses(failAfter(contestedMs));
    }
    await this.#checkFlaps();
  }

  /** Waits out the time that recovery may take, and then expects a correct cluster in which nothing happens. */
  async rest(durationMs: number): Promise<void> {
    const { world, announcers } = this;
    const { scheduler, disturbances } = world;
    await Bun.sleep(disturbances.calmAtMs() - scheduler.nowMs);
    const isDamping = await this.#isAnyNodeDamped();
    await Bun.sleep(settleMs);
    await this.#checkFlaps();
    this.isDamping = isDamping;
    this.forgetPast();
    this.#checkNetwork(scheduler.fail);
    if (!isDamping) await checkProofs(world, announcers.client);
    scheduler.trace("operator", "rests");
    this.#isAtRest = true;
    const offsets = await this.#checkReports();
    await Bun.sleep(durationMs);
    const wrong = difference(await this.#checkReports(), offsets);
    if (wrong) scheduler.fail("true-reports", `the distance of counters from the client's count ${wrong}`);
    if (!isDamping) announcers.checkMoves(() => 0);
    this.forgetPast();
    this.#isAtRest = false;
  }

  /** Earlier actions excuse nothing from now on. */
  forgetPast(): void {
    this.addresses.forgetPast();
    this.announcers.forgetPast();
  }

  #checkNetwork(fail: Fail): void {
    this.addresses.checkRecovered(fail);
    this.announcers.checkRecovered(fail);
    checkRoutes(this.world, this.addresses, fail);
  }

  /** An address moves away from the node that failed, and back. Bounded spread may move it on from the backup. A speaker's update or crash moves nothing, unless it is damped for that crash. */
  async #checkFlaps(): Promise<void> {
    const isSpread = this.world.operator.wanted.l2.values().some((each) => each.isSpread);
    const { failingNode, onlyFault } = this.announcers;
    if (!failingNode || this.isDamping) return;
    const isKept =
      onlyFault?.fault === "replace" || (onlyFault?.fault === "crash" && !(await this.#isAnyNodeDamped()));
    const { l2, service } = this.world.operator.wanted;
    // docs/layer2.md: the failback delay of a Service with several addresses also begins when a speaker restarts.
    const isHeldBack = (address: string): boolean =>
      l2.values().some(({ failback }) => failback) &&
      this.addresses.holdersOf(address).some((name) => service.get(name)?.count > 1);
    const hasStandIn = isKept && !onlyFault.isInspected;
    this.announcers.checkMoves((address) => (hasStandIn && !isHeldBack(address) ? 0 : isSpread ? 3 : 2));
  }

  #stirred(what: string): void {
    if (this.#isAtRest) this.world.scheduler.fail("quiet", `${what} at rest`);
  }

  /** Returns the counters' offsets. */
  async #checkReports(): Promise<string[]> {
    this.announcers.isPaused = true;
    await Bun.sleep(countersMs);
    const scraped = await Promise.all(this.world.pods.map(Metrics.scrape));
    this.announcers.isPaused = false;
    for (const metrics of scraped) checkGrowth(this.world, this.addresses, metrics);
    if (this.isDamping) return [];
    this.#reports.checkGauges(scraped);
    await this.#reports.checkStatuses(this.world.scheduler.fail);
    return this.#reports.counterOffsets(scraped);
  }

  async #isAnyNodeDamped(): Promise<boolean> {
    const headers = this.world.api.headersFor("speaker");
    for (const { component, url } of this.world.pods) {
      if (component !== "speaker") continue;
      const { facts } = (await (await fetch(`${url}/api/v1/state`, { headers })).json()) as SpeakerState;
      if ((facts?.flaps ?? 0) >= dampedFromFlaps) return true;
    }
    return false;
  }
}
