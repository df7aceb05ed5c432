import { AddressGroups, type AnnouncedService, type NodeFacts } from "#core/cluster/mod.ts";
import type { Config } from "#core/config/mod.ts";
import type { EndpointView, NodeView, ServiceBook, ServiceView, TraceStep } from "#core/ipam/mod.ts";
import { serviceKey } from "#core/ipam/mod.ts";
import { ElectionGroup, Electorate, elect, type Layer2Election } from "#core/l2/election/mod.ts";
import type { ShadowElection } from "#core/report/mod.ts";
import type { ServiceL2StatusView } from "#k8s/mod.ts";
import { mainReason } from "./main_reason.ts";

export interface ElectionFacts {
  readonly services: Iterable<ServiceView>;
  readonly book: Pick<ServiceBook, "decision">;
  endpointsOf(service: string): readonly EndpointView[];
  readonly config: Config;
  readonly nodes: Iterable<NodeView>;
  /** Nodes with a ready speaker Pod, which are also the members of MetalLB's memberlist. */
  readonly speakerNodes: ReadonlySet<string>;
  readonly statuses: Iterable<ServiceL2StatusView>;
}

/**
 * Compares the announcers in the ServiceL2Status objects with the result of the same election here. MetalLB's speakers
 * know only each other's names, so candidates, order and hash are exactly MetalLB's.
 */
export function compareElections(facts: ElectionFacts): {
  compared: number;
  others: Omit<ShadowElection, "since">[];
} {
  const { config, book } = facts;
  const announced = new Map<string, AnnouncedService>();
  const groups = new AddressGroups();
  for (const view of facts.services) {
    const service = serviceKey(view);
    const { addresses = [], pool } = book.decision(service) ?? {};
    // Only Services that keep their addresses can be compared.
    if (pool === undefined || addresses.length === 0 || !sameTexts(addresses, view.ingress)) continue;
    announced.set(service, { view, pool, endpoints: facts.endpointsOf(service) });
    groups.set(service, view.ingress);
  }
  const nodes = [...facts.nodes].map(
    ({ name, labels, networkUnavailable }): NodeFacts => ({
      name,
      labels,
      networkUnavailable,
      hasSpeaker: facts.speakerNodes.has(name),
    }),
  );
  const electorate = new Electorate({ nodes, ignoreExcludeLabel: false });
  const named = Map.groupBy(
    [...facts.statuses].filter(({ isStuck }) => !isStuck),
    ({ service }) => service,
  );
  const elections = new Map<string, Layer2Election>();
  const others: Omit<ShadowElection, "since">[] = [];
  let compared = 0;
  for (const [service, { pool }] of announced) {
    const group = groups.groupOf(service);
    if (!group || !config.l2Advertisements.some(({ pools }) => pools.has(pool))) continue;
    compared++;
    let election = elections.get(group.firstAddress);
    if (!election) {
      const services = group.services.flatMap((key) => announced.get(key) ?? []);
      const electionGroup = new ElectionGroup({ ...group, services }, config.l2Advertisements);
      [election] = elect(electionGroup, electorate, Number.POSITIVE_INFINITY);
      elections.set(group.firstAddress, election);
    }
    const has = [...new Set((named.get(service) ?? []).map(({ node }) => node))].sort();
    const { winner } = election;
    if (winner === undefined ? has.length === 0 : has.length === 1 && has[0] === winner) continue;
    const trace = traceOf(election);
    others.push({
      service,
      has,
      ...(winner !== undefined && { wants: winner }),
      ...mainReason(trace),
      trace,
    });
  }
  return { compared, others };
}

function traceOf({ ranking, blocked, winner }: Layer2Election): TraceStep[] {
  const steps = ranking.map(
    ({ node, rank, why }): TraceStep =>
      rank === 1
        ? { stage: "announcer", subject: node, verdict: "chosen", why }
        : { stage: "node", subject: node, verdict: rank === 0 ? "blocked" : "skipped", why },
  );
  if (winner !== undefined || !blocked) return steps;
  return [...steps, { stage: "announcer", subject: "", verdict: "blocked", why: blocked }];
}

function sameTexts(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((text, index) => text === b[index]);
}
