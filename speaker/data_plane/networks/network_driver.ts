import { isEqual } from "#core/equal/mod.ts";
import type { ArpBudgets } from "#core/l2/mod.ts";
import { CardLoads } from "#core/load/mod.ts";
import { prefixOfText } from "#core/net/mod.ts";
import type { DataPlaneEvent, NetworkPlan } from "#core/speaker/mod.ts";
import { checkSlackMs, type SteadyMs } from "#core/time/mod.ts";
import { cardCounters, type DefaultRoute, defaultRoutes } from "#io/mod.ts";
import type { WorkerFeature } from "../features.ts";
import type { UsableLink } from "../port_protocol.ts";
import type { Problems } from "../problems.ts";
import { SubnetCheck } from "./subnet_check.ts";

/**
 * The time between two requests while a result is in doubt. The subnets of one IP family share this rate, because switches with ARP
 * inspection shut a port down at 15 packets a second by default.
 */
const doubtEveryMs = 250;
/**
 * The time between two requests once a card has been found to lose packets. The cause may be a device that limits the rate of ARP or
 * NDP. At the higher rate, the check would keep that limit exceeded, and the node's answers to clients would be dropped too.
 * At this rate, the check still sees a recovery within 40 s.
 */
const lossyEveryMs = 400;
/** For the same reason, a card in doubt waits this long after an answer. A longer time would find a loss of 30% too late. */
const answeredEveryMs = 300;
/** A lost SYN of the delivery check counts for this long. A lossy card needs longer to prove that it works again. */
const lostSynCountsMs = 30_000;
/** How often the default gateways are read. They are also read as soon as one falls silent, because it may have been replaced. */
const routesEveryMs = 60_000;
/** How often the cards' counters are read. That takes longer with many interfaces, and matters only after a loss. */
const loadEveryMs = { steady: 2_500, inDoubt: 500 };

/** Runs the network check in the subnets that the main thread names, and reports each change of a result. */
export class NetworkDriver implements WorkerFeature {
  #plans: readonly NetworkPlan[] = [];
  #links: readonly UsableLink[] = [];
  #checks: SubnetCheck[] = [];
  readonly #loads = new CardLoads();
  #routes: readonly DefaultRoute[] = [];
  #routesDueAt: SteadyMs = -Infinity;
  #synLostAt: SteadyMs = -Infinity;
  #isChanged = false;
  #dueAt: SteadyMs = Infinity;
  /** At rest, the check wakes nobody, and uses the turns of the heartbeats. */
  slackMs = 0;

  constructor(
    private readonly problems: Problems,
    private readonly budgets: ArpBudgets,
    private readonly report: (event: DataPlaneEvent) => void,
  ) {}

  setPlans(plans: readonly NetworkPlan[]): void {
    this.#plans = plans;
    this.#isChanged = true;
  }

  setLinks(usable: readonly UsableLink[]): void {
    if (isEqual(usable, this.#links)) return;
    this.#links = usable;
    this.#routesDueAt = -Infinity;
    this.#isChanged = true;
  }

  noteLostSyns(now: SteadyMs): void {
    this.#synLostAt = now;
  }

  nextDeadline(): SteadyMs {
    return this.#isChanged ? -Infinity : this.#dueAt;
  }

  tick(now: SteadyMs): void {
    if (now >= this.#routesDueAt) {
      this.#routes = defaultRoutes();
      this.#routesDueAt = now + routesEveryMs;
      this.#isChanged = true;
    }
    if (this.#isChanged) this.#followPlans(now);
    for (const check of this.#checks) if (check.dueAt <= now) this.#step(check, now);
    this.#dueAt = Math.min(...this.#checks.map(({ dueAt }) => dueAt));
    this.slackMs = this.#checks.every(({ isSteady }) => isSteady) ? checkSlackMs : 0;
  }

  close(): void {
    for (const check of this.#checks) check.close();
  }

  #followPlans(now: SteadyMs): void {
    this.#isChanged = false;
    const before = this.#checks;
    this.#checks = this.#plans.flatMap((plan) => {
      const links = this.#links.filter(({ name }) => plan.cards.includes(name));
      const known = before.find((each) => each.plan.subnet === plan.subnet && isEqual(each.links, links));
      const check = known ?? new SubnetCheck(plan, prefixOfText(plan.subnet), links, this.budgets);
      const prepare = (): true => {
        check.open();
        check.update(plan, this.#routes);
        return true;
      };
      if (!known) this.#reportResult(check);
      if (this.problems.attempt(now, prepare, `Cannot check the network ${plan.subnet}`)) return check;
      check.close();
      return [];
    });
    for (const check of before) if (!this.#checks.includes(check)) check.close();
  }

  #step(check: SubnetCheck, now: SteadyMs): void {
    const before = check.result;
    if (now >= this.#loads.readAt + (check.isSteady ? loadEveryMs.steady : loadEveryMs.inDoubt))
      this.#loads.update(cardCounters(), now);
    check.step(this.#loads, now < this.#synLostAt + lostSynCountsMs, now);
    const isIpv6 = ({ plan }: SubnetCheck): boolean => plan.subnet.includes(":");
    const inDoubt = this.#checks.filter((each) => !each.isSteady && isIpv6(each) === isIpv6(check));
    const leastMs = check.result.link === "lossy" ? lossyEveryMs : check.wasAnswered ? answeredEveryMs : 0;
    check.dueAt =
      now + (check.isSteady ? check.plan.everyMs : Math.max(leastMs, doubtEveryMs * inDoubt.length));
    if (check.result.gateway === "silent" && before.gateway === "answers") this.#routesDueAt = now;
    // A broken socket must not count as a broken link, so it is replaced before the verdict.
    if (check.result.link === "unreachable" && before.link !== "unreachable") {
      check.close();
      this.#isChanged = true;
    }
    if (!isEqual(before, check.result)) this.#reportResult(check);
  }

  #reportResult({ plan: { subnet }, result }: SubnetCheck): void {
    this.report({ type: "network-checked", subnet, result });
  }
}
