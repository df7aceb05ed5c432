/** What each node's death would cost (docs/forecast.md). It is no problem, because one Pod is often intended. */

import { byService, type ClusterState, computed, dnsServices, isSafeMode } from "#core/cluster/mod.ts";
import { serviceAnnotations } from "#core/config/mod.ts";
import { namespaceOf } from "#core/delivery/mod.ts";
import { isIngressService } from "../ingress_backends.ts";
import { offNodes } from "../off_nodes.ts";
import { grouped } from "../problems/detected.ts";
import { isReachable } from "../problems/reach.ts";
import {
  type FailureCost,
  type Forecast,
  type ForecastCause,
  type ForecastLength,
  forecastLengths,
  type NodeForecast,
} from "../shapes/forecast.ts";
import { refusingSpeakers } from "../unread_speakers.ts";
import { backendRisks } from "./ingress_risks.ts";
import { isRemedyInUse } from "./remedies_in_use.ts";
import { clusterRisks, hostsOf, podRisks, type Risk, serviceRisks } from "./risks.ts";
import { secondPodCommand } from "./second_pod.ts";

const namedMax = 3;
const sharedMax = 4_096;
/** The longest time of each length, in seconds. */
const lengthLimits = [0, 1, 30, 120, Number.MAX_VALUE, Infinity];

interface Exposure {
  /** The longest first. */
  readonly risks: readonly Risk[];
  readonly isAccepted?: true;
  readonly isDns?: true;
}

/** Services with the same risks mostly share an object, so they are counted together. */
const shared = new Map<string, Exposure>();

function exposureOf(state: ClusterState, service: string, risks: Risk[], isDns?: true): Exposure {
  const isAccepted = serviceAnnotations.acceptOutage.read(state.allocations.view(service) ?? {}) || undefined;
  const exposure = { risks: withRemedies(state, risks, service).sort(longestFirst), isAccepted, isDns };
  if (shared.size >= sharedMax) shared.clear();
  return shared.getOrInsert(JSON.stringify(exposure), exposure);
}

function withRemedies(state: ClusterState, risks: readonly Risk[], service?: string): Risk[] {
  return risks.map((risk) =>
    isRemedyInUse(state, risk.cause, service) ? { ...risk, isRemedyInUse: true } : risk,
  );
}

function longestFirst(a: Risk | FailureCost, b: Risk | FailureCost): number {
  return (b.seconds ?? Infinity) - (a.seconds ?? Infinity) || Number(!b.isPartial) - Number(!a.isPartial);
}

/** A Service that is down has nothing to lose. */
const exposures = byService((state, record) => {
  const { key } = record;
  if (!isReachable(state, key)) return undefined;
  const ofBackends = isIngressService(state, key) ? backendRisks(state) : [];
  return exposureOf(state, key, [...serviceRisks(state, record), ...ofBackends]);
});

const dnsExposures = computed((state) =>
  dnsServices.flatMap((service) => {
    const record = state.services.get(service);
    return record ? [[service, exposureOf(state, service, podRisks(state, record), true)] as const] : [];
  }),
);

const clusterRows = computed((state) =>
  rowsOf(state, [...exposures(state), ...dnsExposures(state)], withRemedies(state, clusterRisks(state))),
);

/** The failure forecast. With `namespaces`, it has only their Services, and nothing about the cluster's own components. */
export function forecastOf(state: ClusterState, namespaces?: readonly string[]): Forecast {
  if (!namespaces) return withCommands(state, clusterRows(state));
  return ofSome(
    state,
    [...exposures(state)].filter(([service]) => namespaces.includes(namespaceOf(service))),
  );
}

/** The nodes whose death it would notice. Undefined while it is not reachable. */
export function serviceForecast(state: ClusterState, service: string): Forecast | undefined {
  const exposure = state.basis ? undefined : exposures(state).get(service);
  return exposure && ofSome(state, [[service, exposure]]);
}

/** Whether a remedy against that cause is still of use. For a Service that is down or gone, that is not known. */
export function isStillExposed(state: ClusterState, cause: ForecastCause, service?: string): boolean {
  if (isRemedyInUse(state, cause, service)) return false;
  const risks = service === undefined ? clusterRisks(state) : exposures(state).get(service)?.risks;
  return risks?.some((risk) => risk.cause === cause) ?? true;
}

/** The Services whose Pods all run on one node: the cluster's DNS first, and then the others by name. */
export function servicesOnOneNode(state: ClusterState): string[] {
  const namesOf = (all: Exposures): string[] =>
    all
      .filter(([, { risks }]) => risks.some(({ cause }) => cause === "only-pods"))
      .map(([service]) => service);
  return [...namesOf(dnsExposures(state)), ...namesOf([...exposures(state)]).sort()];
}

type Exposures = readonly (readonly [service: string, Exposure])[];

function ofSome(state: ClusterState, all: Exposures): Forecast {
  return withCommands(
    state,
    rowsOf(state, all, []).filter(({ costs }) => costs.length > 0),
  );
}

function rowsOf(state: ClusterState, all: Exposures, ofCluster: readonly Risk[]): NodeForecast[] {
  // A node whose speaker cannot be read would seem unable to take over.
  if (refusingSpeakers(state).length > 0) return [];
  const byNode = new Map(hostsOf(state).nodes.map((node) => [node, new Map<string, FailureCost>()]));
  const add = ({ risks, ...marks }: Exposure, names: string[]): void => {
    const first = names.sort().slice(0, namedMax);
    const counted = new Set<string>();
    for (const { nodes, seconds, ...risk } of risks) {
      const length = forecastLengths[lengthLimits.findIndex((limit) => seconds <= limit)] as ForecastLength;
      // So short a time needs no two lines.
      const isPartial = length === "second" ? undefined : risk.isPartial;
      const kind: Omit<FailureCost, "count" | "services"> = {
        ...risk,
        ...marks,
        isPartial,
        length,
        seconds: seconds < Infinity ? seconds : undefined,
      };
      const key = JSON.stringify([
        risk.cause,
        risk.storage,
        risk.excluded,
        risk.isRemedyInUse,
        seconds,
        isPartial,
        marks,
      ]);
      for (const node of nodes.filter((each) => !counted.has(each))) {
        counted.add(node);
        const { count = 0, services = [] } = byNode.get(node)?.get(key) ?? {};
        byNode.get(node)?.set(key, {
          ...kind,
          count: count + names.length,
          services: [...services, ...first].sort().slice(0, namedMax),
        });
      }
    }
  };
  for (const same of grouped(all, ([, exposure]) => exposure))
    add(
      same[0][1],
      same.map(([service]) => service),
    );
  for (const risk of ofCluster) add({ risks: [risk] }, []);
  return Array.from(byNode, ([node, found]) => {
    const costs = [...found.values()].sort(
      (a, b) => Number(!b.isAccepted) - Number(!a.isAccepted) || longestFirst(a, b),
    );
    return { node, length: costs.find(({ isAccepted }) => !isAccepted)?.length ?? "nothing", costs };
  });
}

function withCommands(state: ClusterState, rows: readonly NodeForecast[]): Forecast {
  const complete = (cost: FailureCost): FailureCost =>
    cost.cause === "only-pods" && !cost.isAccepted && !cost.isRemedyInUse
      ? { ...cost, commands: cost.services.flatMap((service) => secondPodCommand(state, service) ?? []) }
      : cost;
  return {
    isSingleNode: state.nodes.size - offNodes(state).size === 1,
    isSafeMode: isSafeMode(state) || undefined,
    unaffectedCount: hostsOf(state).nodes.length - rows.length || undefined,
    nodes: rows.map((row) => ({ ...row, costs: row.costs.map(complete) })),
  };
}
