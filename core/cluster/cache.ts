import type { ClusterState, ServiceRecord } from "./state.ts";

/** Caches a function of the state until one of the named revisions changes; by default until the next event. */
export function cachedByRevision<Value>(
  derive: (state: ClusterState) => Value,
  dependsOn: readonly (keyof ClusterState["revisions"])[] = ["any"],
): (state: ClusterState) => Value {
  const cache = new WeakMap<ClusterState, Cached<Value>>();
  return (state) => {
    const revision = Math.max(...dependsOn.map((name) => state.revisions[name]));
    return cached(cache, state, revision, () => derive(state));
  };
}

/** Caches a function of one Service until the facts or its address group change. */
export function cachedByService<Value>(
  derive: (state: ClusterState, service: string) => Value,
): (state: ClusterState, service: string) => Value {
  const cache = new WeakMap<object, Cached<Value>>();
  return (state, service) => {
    const record = state.services.get(service);
    if (!record) return derive(state, service);
    // With bounded spread every Service has a say in the elections of the others.
    const isSpread = state.config.l2Advertisements.some(({ policy }) => policy?.isSpread);
    const revision = isSpread ? state.revisions.any : Math.max(state.revisions.facts, record.revision);
    return cached(cache, record, revision, () => derive(state, service));
  };
}

/** Caches a function of one Service's own record, decision and announcers, until one of these changes. */
export function cachedByRecord<Value>(
  derive: (state: ClusterState, record: ServiceRecord) => Value,
): (state: ClusterState, record: ServiceRecord) => Value {
  const cache = new WeakMap<ServiceRecord, Cached<Value>>();
  return (state, record) => {
    const known = cache.get(record);
    return known?.revision === record.revision
      ? known.value
      : cached(cache, record, record.revision, () => derive(state, record));
  };
}

interface Cached<Value> {
  readonly revision: number;
  readonly value: Value;
}

function cached<Value>(
  cache: WeakMap<object, Cached<Value>>,
  key: object,
  revision: number,
  derive: () => Value,
): Value {
  const known = cache.get(key);
  if (known?.revision === revision) return known.value;
  const value = derive();
  cache.set(key, { revision, value });
  return value;
}
