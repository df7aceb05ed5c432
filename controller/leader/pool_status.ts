/** The status of IPAddressPools: the counts of addresses, conditions, and configuration warnings, which the API calls findings. */
import { Deadline } from "#clock/mod.ts";
import { type ConfigFinding, isFinding, poolAnnotations } from "#core/config/mod.ts";
import type { PoolUse } from "#core/ipam/mod.ts";
import type { Family } from "#core/net/mod.ts";
import { familyNames } from "#core/net/mod.ts";
import { type Reason, reasonText } from "#core/reason/mod.ts";
import { networkFindings } from "#core/report/mod.ts";
import type { EventRecorder } from "#k8s/mod.ts";
import { type ConfigObject, ObjectReconciler, resources } from "#k8s/mod.ts";
import type { Context } from "../context.ts";
import { type Condition, readyStatusOf } from "./configuration_status.ts";
import { PoolAnnotations } from "./pool_annotations.ts";

/** Changes within this time become one write for each pool. */
const coalesceMs = 500;
/** Users end a reservation by editing this annotation. The others belong to the controller alone, which restores them at once. */
const { recorded } = poolAnnotations;

/** Writes counters, conditions and findings to the status of each IPAddressPool, and the annotations that store its state. */
export function writePoolStatus(context: Context, recorder: Pick<EventRecorder, "record">): void {
  const { caches, loop, clock, signal } = context;
  const { state } = loop;
  const objects = new ObjectReconciler({
    ...context,
    resource: resources.ipAddressPools,
    stored: caches.pools,
    fieldManager: "metallb-controller",
    coalesceMs: 0,
  });
  const annotations = new PoolAnnotations(context, recorder);
  const writing = new Deadline(clock, signal, () => {
    const readyOf = readyStatusOf(state);
    const findingsOf = Map.groupBy(networkFindings(state), ({ name }) => name);
    const read = new Map(
      state.configuration?.resources.pools.map(({ metadata }) => [metadata.name, metadata]),
    );
    objects.setAll(
      [...caches.pools.values()].flatMap((object) => {
        const { name } = object.metadata;
        const [use, ready] = [state.allocations.allocator.poolUse(name), readyOf(object)];
        if (!use && !ready) return [];
        const counted = use ? poolStatus(use) : rejectedStatus(object);
        const conditions = [...counted.conditions, ...(ready?.conditions ?? [])];
        const stored = findingsOf.get(name)?.slice(0, storedMax).map(toStored);
        const status = { ...counted, ...ready, conditions, ...(stored && { findings: stored }) };
        const basedOn = { [recorded.name]: read.get(name)?.annotations?.[recorded.name] };
        return [[name, { status, annotations: use && annotations.of(object, use.pool), basedOn }] as const];
      }),
    );
  });
  loop.subscribe(({ event, areFactsChanged, decisions }) => {
    if (state.allocations.phase !== "allocating") return;
    // A speaker may have reported another prefix or lease.
    const isIdleReport = "pod" in event && !areFactsChanged && decisions.length === 0;
    if (!isIdleReport || state.config.pools.some(({ prefix, dhcp }) => prefix || dhcp))
      writing.within(coalesceMs);
  }, signal);
}

/** A finding in the status of a pool. */
interface StoredFinding {
  readonly code: string;
  readonly path: string;
  readonly message: string;
  readonly params: Readonly<Record<string, string>>;
}

/** The CRD allows this many findings. */
const storedMax = 16;

function toStored({ path, why }: ConfigFinding): StoredFinding {
  const params = Object.entries(why.params).map(([name, value]) => [name, String(value)]);
  return { code: why.code, path, message: reasonText(why), params: Object.fromEntries(params) };
}

/** Reads the findings from a pool's status, without those about an earlier spec and those that only a newer release knows. */
export function storedFindings({
  kind,
  metadata: { name, generation },
  status,
}: ConfigObject): ConfigFinding[] {
  const stored = (status ?? {}) as { observedGeneration?: number; findings?: readonly StoredFinding[] };
  if (stored.observedGeneration !== generation) return [];
  return (stored.findings ?? []).filter(isFinding).map(({ code, path, params }) => {
    return { severity: "warning", kind, name, path, why: { code, params } as Reason };
  });
}

/** The status of an IPAddressPool: MetalLB's four counters and our own. */
export interface PoolStatus {
  assignedIPv4: number;
  assignedIPv6: number;
  /** Addresses that the next Service can get. */
  availableIPv4: number;
  availableIPv6: number;
  conditions: Condition[];
  /** Counts of addresses that are not free for others, such as `reservedIPv4`; zeros are left out. */
  withheld?: Record<string, number>;
  /** Namespaces that hold addresses under a quota; at most {@link quotasMax}. */
  quotas?: { namespace: string; assigned: number; limit?: number }[];
}

const quotasMax = 100;
const families = Object.entries(familyNames) as [Family, string][];

/** Converts the allocator's counts for a pool to its status. */
export function poolStatus(use: PoolUse): PoolStatus {
  const { used, total, reserved, cooling, excluded, kept } = use;
  const available = (family: Family) =>
    count(total[family] - BigInt(used[family] + reserved[family] + cooling[family]));
  const withheld: Record<string, number> = {};
  for (const [what, counts] of Object.entries({ reserved, cooling, excluded, kept })) {
    for (const [family, name] of families)
      if (counts[family] > 0) withheld[`${what}${name}`] = count(counts[family]);
  }
  const exhausted = families
    .filter(([family]) => total[family] > 0n && available(family) === 0)
    .map(([, name]) => name);
  return {
    assignedIPv4: used.ipv4,
    assignedIPv6: used.ipv6,
    availableIPv4: available("ipv4"),
    availableIPv6: available("ipv6"),
    conditions: [exhaustedCondition(exhausted)],
    ...(Object.keys(withheld).length > 0 && { withheld }),
    ...(use.quotas.length > 0 && {
      quotas: use.quotas.slice(0, quotasMax).map(({ namespace, held, limit }) => ({
        namespace,
        assigned: held,
        ...(Number.isFinite(limit) && { limit }),
      })),
    }),
  };
}

/** The schema requires the counters. A rejected pool gives no address, and its Services keep theirs. */
function rejectedStatus({ status }: ConfigObject): PoolStatus {
  const { assignedIPv4 = 0, assignedIPv6 = 0 } = (status ?? {}) as Partial<PoolStatus>;
  return { assignedIPv4, assignedIPv6, availableIPv4: 0, availableIPv6: 0, conditions: [] };
}

function exhaustedCondition(families: string[]): Condition {
  const isExhausted = families.length > 0;
  return {
    type: "Exhausted",
    status: isExhausted ? "True" : "False",
    reason: isExhausted ? "NoFreeAddress" : "AddressesFree",
    message: isExhausted ? `no ${families.join(" and no ")} address is free` : "addresses are free",
  };
}

/** The fields are int64; beyond 2^53 - 1 a JSON number loses its last digits in most readers, so we stop there. */
function count(value: bigint | number): number {
  return Math.min(Number(value), Number.MAX_SAFE_INTEGER);
}
