/** Rule 6: no Service fails more requests, or loses more connections, than in safe mode. Its only exceptions are the trades of tools/promises.ts. */
import { safeModeTolerance, secondFaultSeconds, type trades } from "#tools/promises.ts";
import type { Shape } from "../network/shapes.ts";
import { type ComparedRound, hasRandomLoss } from "./compared_draw.ts";
import type { Harm } from "./compared_round.ts";
import { requestEveryMs, type Settings } from "./site.ts";
import { entriesFor, servicesOf, type WatchedService } from "./workload.ts";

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
      names.reduce((sum, name) => sum + harm[name][what], 0),
    );
    // The variance of a count of independent losses is at most that count, and the variances of the two halves add up.
    const byChance = hasRandomLoss(round) ? safeModeTolerance.deviations * Math.sqrt(count + safeCount) : 0;
    if (count <= safeCount + tolerated[what] + traded + byChance) return [];
    return [`rule 6: ${who} lost ${count} ${what}, and ${safeCount} in safe mode`];
  };

  const compareServices = (what: keyof Counts): string[] => {
    // With the default settings, no trade excuses a broken connection.
    if (settings === "default" && what === "connections")
      return servicesOf(shape).flatMap(({ name }) => compare(name, what, [name]));

    // The trade "load-follows-failover" concerns all Services.
    const movesLoad = (harm: Harm): boolean =>
      hasLeftFaultyNode(round, harm[round.load?.service?.name]?.nodes ?? []);
    if (movesLoad(usual)) {
      const isComparable = movesLoad(safe) && !round.faults.some(({ flapping }) => flapping);
      return isComparable && what === "requests" ? compare("all Services", what, Object.keys(safe)) : [];
    }

    return servicesOf(shape).flatMap((service) => {
      const { name } = service;
      const allowances = Object.values(serviceTrades)
        .filter(({ applies }) => applies(shape, round, service, usual[name].nodes))
        .map(({ allows }) => allows[what]);
      return compare(name, what, [name], Math.max(0, ...allowances));
    });
  };
  return [...compareServices("requests"), ...compareServices("connections")];
}

function hasLeftFaultyNode({ faults }: ComparedRound, [first, second]: readonly string[]): boolean {
  return second !== undefined && faults.some(({ nodes }) => nodes.includes(first));
}
