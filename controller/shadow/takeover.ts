/** Predicts which Services would get other addresses if this controller took over from the active one, such as MetalLB's. */
import type { Config } from "#core/config/mod.ts";
import type { TraceStep } from "#core/ipam/mod.ts";
import {
  type Decision,
  poolAnnotation,
  ServiceAllocations,
  type ServiceView,
  serviceKey,
} from "#core/ipam/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import type { ShadowChange, ShadowChangeKind, ShadowChoice } from "#core/report/mod.ts";
import type { NamespaceView } from "#k8s/mod.ts";

/** The cluster as a controller finds it at startup. */
export interface TakeoverFacts {
  readonly services: Iterable<ServiceView>;
  readonly namespaces: Iterable<NamespaceView>;
  readonly config: Config;
  /** Pools that exist and are rejected: Services keep their addresses from them. */
  readonly heldPools?: ReadonlySet<string>;
  /** The value of `--lb-class`. An empty string selects the Services without a class. */
  readonly loadBalancerClass?: string;
}

export interface Takeover {
  /** How many Services of type LoadBalancer the new controller would serve. */
  readonly services: number;
  /** The Services whose status or annotations the new controller would change. */
  readonly changes: readonly Omit<ShadowChange, "since">[];
  readonly allocations: ServiceAllocations;
}

/**
 * The changes that a controller would make if it took over right now: it registers the addresses that every Service holds, and
 * then decides for each Service. Nothing is kept between two calls, so later decisions of the active controller are accepted.
 */
export function takeover(facts: TakeoverFacts): Takeover {
  const { loadBalancerClass = "", config, heldPools } = facts;
  const allocations = new ServiceAllocations({ ...(loadBalancerClass !== "" && { loadBalancerClass }) });
  allocations.setPools(config.pools, heldPools);
  for (const { name, labels } of facts.namespaces) allocations.setNamespace(name, labels);
  const views = [...facts.services];
  for (const view of views) allocations.upsert(view);
  const services = views.filter(
    (view) => view.type === "LoadBalancer" && !allocations.isForeign(view),
  ).length;
  allocations.startAllocating();
  const changes = views
    .flatMap((view) => {
      const decision = allocations.decision(serviceKey(view));
      if (!decision?.needsWrite) return [];
      const { service, ...sides } = comparison(view, decision);
      return { service, kind: kindOf(view.ingress, decision.addresses), ...sides };
    })
    .sort((a, b) => (a.service < b.service ? -1 : 1));
  return { services, changes, allocations };
}

/** What the Service has, and what it would get. */
export function comparison(view: ServiceView, decision: Decision): Omit<ShadowChoice, "since"> {
  const { service, addresses, pool, trace } = decision;
  const recorded = view.annotations[poolAnnotation];
  return {
    service,
    has: { addresses: view.ingress, ...(recorded !== undefined && { pool: recorded }) },
    wants: { addresses, ...(pool !== undefined && { pool }) },
    ...mainReason(trace),
    trace,
  };
}

function kindOf(has: readonly string[], wants: readonly string[]): ShadowChangeKind {
  if (has.length === wants.length && has.every((address) => wants.includes(address))) return "records";
  if (has.length === 0) return "gains";
  return wants.length === 0 ? "loses" : "moves";
}

/**
 * The step of a trace that explains the decision best: the reason against the current state, or else the reason for the
 * new choice.
 */
export function mainReason(trace: readonly TraceStep[]): { why?: Reason } {
  const step =
    trace.find(({ stage, verdict }) => stage === "address" && verdict === "blocked") ??
    trace.find(({ stage, verdict }) => stage === "announcer" && verdict === "chosen") ??
    trace.find(({ verdict }) => verdict === "blocked") ??
    trace.findLast(({ verdict }) => verdict === "chosen");
  return step ? { why: step.why } : {};
}
