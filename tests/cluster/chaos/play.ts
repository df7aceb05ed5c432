/** Plays one round of the chaos test on a cluster that has the workload, and judges it. */
import type { HistoryRow } from "#core/report/mod.ts";
import { callersOf } from "../../bench/kubernetes/callers.ts";
import { requestEveryMs } from "../../lasting/site.ts";
import type { WatchedService } from "../../lasting/workload.ts";
import type { Cluster } from "../harness/cluster.ts";
import { holdFlows } from "../harness/flows.ts";
import type { Flows } from "../harness/flows_child.ts";
import { faultKinds, type Target } from "./faults.ts";
import {
  answeringMacs,
  assignedAddresses,
  incidentsOf,
  movesOf,
  nodesNotReadySince,
  podsOf,
  statusOf,
} from "./observe.ts";
import { type Observer, type Recovery, reportsMs, untilRecovered } from "./recovery.ts";
import type { DrawnFault } from "./rounds.ts";
import * as rules from "./rules.ts";

export interface Subject extends Pick<Target, "cluster" | "releases"> {
  readonly services: readonly WatchedService[];
  /** The rules are those of metallb-ts. For another program, only the client's losses are counted. */
  readonly isOurs: boolean;
}

export interface RoundResult {
  readonly startedAt: number;
  readonly faultsEndedAt: number;
  /** When each failed request began, by the name of the Service. */
  readonly lost: Readonly<Record<string, readonly number[]>>;
  /** What happened to the open connections and UDP flows, by the name of the Service. */
  readonly flows: Readonly<Record<string, Flows>>;
  /** The moves of layer 2 addresses. Each controller lists its own copy. */
  readonly moves: readonly Pick<HistoryRow, "at" | "from" | "to" | "why">[];
  readonly failedStatuses: Recovery["failedStatuses"];
  readonly violations: readonly string[];
}

const flowsOfKind = 3;

export async function playRound(subject: Subject, faults: readonly DrawnFault[]): Promise<RoundResult> {
  const { cluster, services, releases } = subject;
  const addresses = services.map(({ address }) => address);
  const byName = <Value>(values: readonly Value[]): Record<string, Value> =>
    Object.fromEntries(services.map(({ name }, at) => [name, values[at]]));
  const before = await podsOf(cluster);
  await using flowing = await holdFlows(cluster, flowsOfKind, addresses);
  const callers = await callersOf(cluster, [{ addresses, everyMs: requestEveryMs }]);
  await callers.begin();
  const startedAt = Date.now();
  await Promise.all(
    faults.map(async ({ name, node, seconds, afterSeconds }) => {
      await Bun.sleep(afterSeconds * 1_000);
      await faultKinds[name].run({ cluster, node, seconds, releases });
    }),
  );
  const faultsEndedAt = Date.now();
  const observer: Observer = {
    now: Date.now,
    sleep: Bun.sleep,
    pods: () => podsOf(cluster),
    lastLostAt: callers.lastLostAt,
    judgeStatus: async () => (subject.isOurs ? rules.statusAgrees(subject, await statusOf(cluster)) : []),
  };
  const recovery = await untilRecovered(observer, before, faultsEndedAt);
  const after = recovery.pods;
  const client = { faults, services, startedAt, faultsEndedAt, lost: byName(await callers.end()) };
  const moves = subject.isOurs ? await movesOf(cluster, after, startedAt) : [];
  const judge = async (): Promise<string[][]> =>
    Promise.all([
      rules.addressesLeaveOnlyBrokenNodes(client, moves, await nodesNotReadySince(cluster, startedAt)),
      judgeCluster(subject, client, { before, after }),
      judgeIncidents(cluster, client),
    ]);
  const [flows, violations] = await Promise.all([flowing.end(), subject.isOurs ? judge() : []]);
  return {
    startedAt,
    faultsEndedAt,
    lost: client.lost,
    flows: byName(Object.values(flows)),
    moves: moves.map(({ at, from, to, why }) => ({ at, from, to, why })),
    failedStatuses: recovery.failedStatuses,
    violations: [...violations.flat(), ...recovery.violations],
  };
}

async function judgeCluster(
  { cluster, services }: Subject,
  client: rules.ClientEvidence,
  pods: rules.ClusterEvidence["pods"],
): Promise<string[]> {
  let macs = await answeringMacs(cluster, services);
  // Two nodes answer for a moment while an address moves, as when flap damping ends.
  if (rules.oneMacAnswers({ macs }).length > 0) macs = await answeringMacs(cluster, services);
  const evidence = { pods, macs, addresses: await assignedAddresses(cluster) };
  return [
    ...rules.servicesRecover(client),
    ...rules.oneMacAnswers(evidence),
    ...rules.addressesStay(client, evidence),
    ...rules.nothingCrashes(client, evidence),
    ...rules.podsAreReady(evidence),
  ];
}

/** Judges again until there is no violation, or the time is up. */
async function judgeIncidents(cluster: Cluster, client: rules.ClientEvidence): Promise<string[]> {
  const deadline = Date.now() + reportsMs;
  for (;;) {
    const stored = await incidentsOf(cluster);
    const violations = [
      ...rules.outagesAreRecorded(client, stored),
      ...rules.recordedOutagesAreReal(client, stored),
    ];
    if (violations.length === 0 || Date.now() > deadline) return violations;
    await Bun.sleep(4_000);
  }
}

/** The totals of a round. A TCP connection that hangs counts as broken. */
export function lossesOf({ lost, flows }: Pick<RoundResult, "lost" | "flows">): {
  requests: number;
  connections: number;
  udpFlows: number;
} {
  const harmed = (outcomes: readonly string[]): number => outcomes.filter((each) => each !== "kept").length;
  const all = Object.values(flows);
  return {
    requests: Object.values(lost).flat().length,
    connections: harmed(all.flatMap(({ udp: _, ...tcp }) => Object.values(tcp).flat())),
    udpFlows: harmed(all.flatMap(({ udp }) => udp)),
  };
}
