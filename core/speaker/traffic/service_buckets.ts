/* The rules of each Service for the part "serve-from": which nodes share the buckets of its addresses, and by what weights. */
import { assert } from "#core/bytes/mod.ts";
import { type AnnouncedService, isServedFromAll } from "#core/cluster/mod.ts";
import { isEqual } from "#core/equal/mod.ts";
import { type Moment, proxyDelayMs, type SteadyMs, udpLearningMs } from "#core/time/mod.ts";
import {
  type BucketTable,
  bucketNodesOf,
  nodesWithConnections,
  type PortRule,
  portKey,
} from "#core/traffic/mod.ts";
import { changedOrLimitedServices, type View } from "../part.ts";

import { beyondBucketLimit } from "./bucket_limit.ts";
import { type LinkGroup, type LinkGroups, linkGroups, type NodesView, tableOf } from "./link_groups.ts";

type BucketsView = NodesView & View<"announcements" | "beyondPortLimit", "decision" | "config">;

/** The rules of all Services together. A change replaces the whole plan. */
interface BucketPlan {
  readonly ports: readonly PortRule[];
  readonly addresses: ReadonlySet<string>;
  readonly beyondLimit: ReadonlySet<string>;
}

/** When a Service's rules change although no object does. Infinity means never. */
interface RuleTimers {
  /** The Service has lost the annotation, and its connections are searched for until then. */
  readonly endsAtMs: SteadyMs;
  /** That time, or the earlier one at which some node's first Pod is old enough to get connections. */
  readonly dueAtMs: SteadyMs;
}

/** Keeps the rules of all Services. A changed Service recomputes those of its addresses, and a changed node recomputes all. */
export class ServiceBuckets {
  readonly rules = new Map<string, readonly PortRule[]>();
  plan: BucketPlan = { ports: [], addresses: new Set(), beyondLimit: new Set() };
  readonly #timers = new Map<string, RuleTimers>();
  #groups: LinkGroups | undefined;
  #beyondPortLimit: ReadonlySet<string> = new Set();

  nextDeadline(): SteadyMs {
    return Math.min(...this.#timers.values().map(({ dueAtMs }) => dueAtMs));
  }

  /** Returns true if it has replaced the plan. */
  update(view: BucketsView, areNodesNew: boolean): boolean {
    if (areNodesNew || !this.#groups) this.#groups = linkGroups(view);
    const groups = this.#groups;
    const changed = changedOrLimitedServices(view, this.rules.keys(), this.#beyondPortLimit);
    this.#beyondPortLimit = view.beyondPortLimit;
    const open = new Set([...changed, ...(areNodesNew ? this.rules.keys() : [])]);
    for (const [key, { dueAtMs }] of this.#timers) if (dueAtMs <= view.now.steadyMs) open.add(key);
    // The table that the Services beyond the limit share lists all nodes.
    let isChanged = areNodesNew && this.plan.beyondLimit.size > 0;
    // The loop also visits the Services that are added to the set meanwhile.
    for (const key of open) {
      const before = this.rules.get(key) ?? [];
      const { rules = [], timers } =
        view.skipped.attempt([key], () => this.#rulesOf(key, groups, view)) ?? {};
      if (timers && timers.dueAtMs < Infinity) this.#timers.set(key, timers);
      else this.#timers.delete(key);
      for (const { address } of [...before, ...rules])
        for (const holder of view.announcements.holdersOf(address)) open.add(holder);
      if (isEqual(before, rules)) continue;
      isChanged = true;
      if (rules.length > 0) this.rules.set(key, rules);
      else this.rules.delete(key);
    }
    if (isChanged) this.plan = planOf(this.rules, groups);
    return isChanged;
  }

  /** A Service has rules while it, or one that shares its address, has the annotation, and for a while after that. */
  #rulesOf(key: string, groups: LinkGroups, view: BucketsView): { rules?: PortRule[]; timers?: RuleTimers } {
    const { announcements, settings, now } = view;
    const service = view.beyondPortLimit.has(key) ? undefined : announcements.announced(key);
    if (!service) return {};
    const holders = service.view.ingress.map((address) =>
      [...announcements.holdersOf(address)].flatMap((holder) =>
        holder === key ? service : (announcements.announced(holder) ?? []),
      ),
    );
    const before = this.rules.get(key);
    const isWanted = holders.flat().some((holder) => isOn(holder, view));
    const keptUntilMs = now.steadyMs + (settings.netAdmin?.keepConnectionsMs ?? 0);
    const endsAtMs = isWanted ? Infinity : Math.min(this.#timers.get(key)?.endsAtMs ?? Infinity, keptUntilMs);
    if (!isWanted && (!before || endsAtMs <= now.steadyMs)) return {};
    const rules = service.view.ingress.map((address, at): PortRule => {
      const table = serviceTable(service, holders[at] ?? [], groups(address), view);
      const same = before?.find((rule) => rule.address === address && rule.table.name === table.name);
      const learnsUdpUntilMs = same?.learnsUdpUntilMs ?? now.steadyMs + udpLearningMs;
      return { address, ports: service.view.ports.map(portKey), table, learnsUdpUntilMs };
    });
    return { rules, timers: { endsAtMs, dueAtMs: Math.min(endsAtMs, proxyReadyAt(service, now)) } };
  }
}

/** The Services beyond the limit share a table without weights. It keeps new connections here, and finds the existing ones. */
function planOf(services: ReadonlyMap<string, readonly PortRule[]>, groups: LinkGroups): BucketPlan {
  const beyondLimit = new Set(beyondBucketLimit(services));
  const tables = new Map<LinkGroup, BucketTable>();
  const unweighted = (rule: PortRule): PortRule => ({
    ...rule,
    table: tables.getOrInsertComputed(groups(rule.address), (group) => tableOf(group, false)),
  });
  const ports = [...services].flatMap(([key, rules]) =>
    beyondLimit.has(key) ? rules.map(unweighted) : rules,
  );
  return { ports, addresses: new Set(ports.map(({ address }) => address)), beyondLimit };
}

function isOn(service: AnnouncedService, { config }: BucketsView): boolean {
  return isServedFromAll(service, config.l2Advertisements, config.bgpAdvertisements);
}

function proxyReadyAt({ endpointsSince }: AnnouncedService, now: Moment): SteadyMs {
  const leftMs = Array.from(endpointsSince?.values() ?? [], (since) => since + proxyDelayMs - now.wallMs);
  return now.steadyMs + Math.min(...leftMs.filter((ms) => ms > 0)) + 1;
}

/** Returns the table for one address of a Service. `sharing` are all Services that have this address. */
function serviceTable(
  service: AnnouncedService,
  sharing: readonly AnnouncedService[],
  group: LinkGroup,
  view: BucketsView,
): BucketTable {
  const { settings, config, now } = view;
  const found = isOn(service, view)
    ? bucketNodesOf(service, sharing, { ...settings, nodes: group.nodes }, config, now.wallMs)
    : nodesWithConnections(sharing, group.nodes);
  // Other nodes may see this node's first Pod sooner, and send packets here. A table of all nodes forwards those.
  const isListed = found.some(({ node }) => node === settings.nodeName);
  const table = tableOf(group, service.view.hasSessionAffinity === true, isListed ? found : undefined);
  assert(
    table.bucketNodes.every(({ node, gateway }) => node === settings.nodeName || gateway),
    "every other node has a gateway",
  );
  return table;
}
