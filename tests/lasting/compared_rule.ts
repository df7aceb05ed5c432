/** Rule 6: no Service fails more requests, or loses more connections, than in safe mode. tools/promises.ts has its only exceptions. */
import { promisedMoveSeconds, safeModeTolerance, secondFaultSeconds, type trades } from "#tools/promises.ts";
import type { Shape } from "../network/shapes.ts";
import { type ComparedRound, hasRandomLoss } from "./compared_draw.ts";
import type { Harm, ServiceHarm } from "./compared_round.ts";
import { requestEveryMs, type Settings } from "./site.ts";
import { entriesFor, innerServicesOf, servicesOf, type WatchedService } from "./workload.ts";

type Counts = Readonly<Record<"requests" | "connections", number>>;

/** A trade that concerns one Service. `visited` are the nodes that have had its address outside safe mode. */
interface ServiceTrade {
  readonly allows: Counts;
  applies(shape: Shape, round: ComparedRound, service: WatchedService, visited: readonly string[]): boolean;
}

const requestsIn = (seconds: number): number => (seconds * 1_000) / requestEveryMs;

const tolerated: Counts = {
  requests: requestsIn(safeModeTolerance.outageSeconds),
  connections: safeModeTolerance.connections,
};

const serviceTrades: Partial<Record<keyof typeof trades, ServiceTrade>> = {
  "second-fault": {
    allows: { requests: requestsIn(secondFaultSeconds), connections: Infinity },
    applies(_, { faults }, __, visited) {
      const hitting = faults.filter(({ nodes }) => nodes.some((node) => visited.includes(node)));
      const returns = hitting.some(
        ({ flapping, nodes }) =>
          flapping && (flapping.brokenMs > secondFaultSeconds * 1_000 || nodes.length > 1),
      );
      return visited.length > 1 && (hitting.length > 1 || returns);
    },
  },
  "only-a-full-link": {
    allows: { requests: Infinity, connections: Infinity },
    applies(shape, round, { isServedFromAll }, visited) {
      const isAffected = hasLeftFaultyNode(round, visited) || (isServedFromAll && round.faults.length > 0);
      return isAffected && round.load !== undefined && entriesFor(shape, "layer2").length === 2;
    },
  },
  "dead-on-first-card": {
    allows: { requests: 0, connections: Infinity },
    applies: ({ poolSubnet }, { faults }, { isServedFromAll }, [first]) =>
      faults.some(
        ({ card }) => card && card.subnet !== poolSubnet && (isServedFromAll || card.machine === first),
      ),
  },
};

/** Returns the violations. */
export function isNoWorse(
  shape: Shape,
  round: ComparedRound,
  settings: Settings,
  usual: Harm,
  safe: Harm,
): string[] {
  const compare = (who: string, what: keyof Counts, names: readonly string[], traded = 0): string[] => {
    const [count, safeCount] = [usual, safe].map((harm) =>
      names.reduce((sum, name) => sum + harm[name][what].length, 0),
    );
    // The variance of a count of independent losses is at most that count, and the variances of the two halves add up.
    const byChance = hasRandomLoss(round) ? safeModeTolerance.deviations * Math.sqrt(count + safeCount) : 0;
    if (count <= safeCount + tolerated[what] + traded + byChance) return [];
    return [`rule 6: ${who} lost ${count} ${what}, and ${safeCount} in safe mode`];
  };

  const compareServices = (what: keyof Counts): string[] => {
    // With the default settings, no trade excuses a broken connection, and only the promised move does.
    if (settings === "default" && what === "connections")
      return Object.keys(safe).flatMap((name) =>
        compare(name, what, [name], brokenByPromisedMove(usual[name], safe[name])),
      );

    // The trade "load-follows-failover" concerns all Services.
    const movesLoad = (harm: Harm): boolean =>
      hasLeftFaultyNode(round, harm[round.load?.service?.name]?.nodes ?? []);
    if (movesLoad(usual)) {
      const isComparable = movesLoad(safe) && !round.faults.some(({ flapping }) => flapping);
      return isComparable && what === "requests" ? compare("all Services", what, Object.keys(safe)) : [];
    }

    const ofClusterIps = innerServicesOf(shape).flatMap(({ name }) => compare(name, what, [name]));
    const ofAddresses = servicesOf(shape).flatMap((service) => {
      const { name } = service;
      const allowances = Object.values(serviceTrades)
        .filter(({ applies }) => applies(shape, round, service, usual[name].nodes))
        .map(({ allows }) => allows[what]);
      return compare(name, what, [name], Math.max(0, ...allowances));
    });
    return [...ofAddresses, ...ofClusterIps];
  };
  return [...compareServices("requests"), ...compareServices("connections")];
}

/** A connection learns of a move with its next segment, which a lossy link can delay. */
const noticedWithinMs = 1_000;

/**
 * Counts the connections that broke after all requests had failed for the whole failover delay, in an outage that lasted longer in
 * safe mode. The manual promises that move.
 */
function brokenByPromisedMove(usual: ServiceHarm, safe: ServiceHarm): number {
  const safeOutages = outagesIn(safe.requests);
  const shortened = outagesIn(usual.requests).filter(
    ({ from, to }) =>
      to - from >= promisedMoveSeconds * 1_000 &&
      safeOutages.some((each) => each.from < to && each.to > to + requestEveryMs),
  );
  return usual.connections.filter((at) =>
    shortened.some(({ from, to }) => at >= from + promisedMoveSeconds * 1_000 && at <= to + noticedWithinMs),
  ).length;
}

/** The spans in which every request has failed. */
function outagesIn(failed: readonly number[]): { from: number; to: number }[] {
  const outages = [];
  for (const at of failed) {
    const last = outages.at(-1);
    if (last && at < last.to + requestEveryMs / 2) last.to = at + requestEveryMs;
    else outages.push({ from: at, to: at + requestEveryMs });
  }
  return outages;
}

function hasLeftFaultyNode({ faults }: ComparedRound, [first, second]: readonly string[]): boolean {
  return second !== undefined && faults.some(({ nodes }) => nodes.includes(first));
}
