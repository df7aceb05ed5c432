/* The Services that do not work, in groups with one cause. Ten thousand may have the same, so each is looked at once. */
import {
  type ClusterState,
  cachedByRecord,
  cachedByRevision,
  graceMs,
  type ServiceRecord,
} from "#core/cluster/mod.ts";
import { concernsService } from "#core/config/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import { missingOf, whyUnannounced } from "./announcements.ts";
import { unansweredServices } from "./delivery.ts";
import { lintFindings } from "./findings.ts";
import { fullPools } from "./pool_refusals.ts";

export interface Trouble {
  /** "unreachable": announced, and yet clients do not get through. */
  readonly state: "unannounced" | "unreachable" | "partial" | "pending";
  /** That of the first Service. */
  readonly why: Reason | undefined;
  /** The pool of their addresses, or a full one for which they wait. */
  readonly pool: string | undefined;
  /** The peer, address or node that the reason blames. */
  readonly culprit: string | undefined;
  readonly services: ServiceRecord[];
}

/** The parameter that names what is at fault. */
const culprits: Partial<Record<Reason["code"], string>> = {
  "bgp.session-down": "peer",
  "bgp.session-failing": "peer",
  "conflict.probe": "address",
  "conflict.owned": "address",
  "announce.speaker-absent": "node",
  "pool.unknown": "pool",
  "pool.held": "pool",
  "delivery.unanswered": "address",
  "delivery.address-blocked": "address",
};

/** With these findings no host asks a node for the address. */
const unasked: ReadonlySet<string> = new Set(["lint.outside-subnets", "lint.subnet-on-other-interface"]);

/** Announced Services that clients do not reach, as far as we know, and why. */
export const unreachableServices: (state: ClusterState) => ReadonlyMap<string, Reason> = cachedByRevision(
  (state) => {
    const all = [
      ...outsideTheNetwork(state),
      ...unansweredServices(state).map(({ service, why }) => [service, why] as const),
    ];
    const isAnnounced = (status: ServiceRecord["status"]): boolean =>
      status === "announced" || status === "partial";
    return new Map(all.filter(([service]) => isAnnounced(state.services.get(service)?.status)));
  },
);

const outsideTheNetwork = cachedByRevision(
  (state): (readonly [string, Reason])[] =>
    lintFindings(state)
      .filter(({ why }) => unasked.has(why.code))
      .flatMap((finding) =>
        [...state.groups.services()]
          .filter((service) => state.book.announced(service)?.pool === finding.name)
          .filter((service) => {
            const subject = { service, pools: [finding.name], addresses: state.groups.addressesOf(service) };
            return concernsService(finding, subject, state.config);
          })
          .map((service) => [service, finding.why] as const),
      ),
  ["facts", "settled", "addresses"],
);

const whyPartial = cachedByRecord((state, { key }) => missingOf(state, key)[0]?.why);
const poolOf = cachedByRecord(({ book }, { key }) => book.announced(key)?.pool);

/** In the order in which the Services got their status. */
export const troubles: (state: ClusterState) => readonly Trouble[] = cachedByRevision((state) => {
  const { byStatus, book, services } = state;
  const groups = new Map<string, Trouble>();
  let last: Trouble | undefined;
  const add = (kind: Trouble["state"], record: ServiceRecord, why?: Reason, pool?: string): void => {
    const parameter = why && culprits[why.code];
    const culprit = parameter && String(why.params[parameter]);
    const isAsLast =
      last?.state === kind && last.why?.code === why?.code && last.pool === pool && last.culprit === culprit;
    if (!isAsLast) {
      const key = `${kind} ${why?.code} ${pool} ${culprit}`;
      last = groups.get(key) ?? { state: kind, why, pool, culprit, services: [] };
      groups.set(key, last);
    }
    last?.services.push(record);
  };
  const hasLasted = ({ since }: ServiceRecord): boolean => state.hasLasted(since, graceMs.unannounced);
  const unreachable = unreachableServices(state);
  for (const record of byStatus.unannounced)
    if (hasLasted(record))
      add("unannounced", record, whyUnannounced(state, record.key), poolOf(state, record));
  for (const [key, why] of unreachable)
    add("unreachable", services.get(key) as ServiceRecord, why, book.announced(key)?.pool);
  for (const record of byStatus.partial)
    if (hasLasted(record) && !unreachable.has(record.key))
      add("partial", record, whyPartial(state, record), poolOf(state, record));
  for (const record of byStatus.pending) {
    const { pending, trace = [] } = book.decision(record.key) ?? {};
    add("pending", record, pending, fullPools(trace)[0]);
  }
  return [...groups.values()];
});
