/**
 * Defines cached functions of the cluster state, which are recomputed only when something that they have read changes. Each state
 * gets its own cache at the first call.
 */
import { ComputedTable, DerivedTable, type Rows } from "#core/table/mod.ts";
import { sharedErrors } from "./skipped_services.ts";
import type { ClusterState, ServiceRecord } from "./state.ts";

/** The most results that one {@link computedFor} caches. HTTP requests choose the arguments, so a limit is needed. */
const argumentsMax = 256;

/** A function that derives a value from the cluster state. */
export type OfState<Value> = (state: ClusterState) => Value;

let tableCount = 0;

/**
 * Defines a table with a row for each Service that this load balancer serves. From the state's indexes, `rowOf` may read only
 * what concerns its Service, or one that shares its address. If `rowOf` throws, that Service has no row and is reported as
 * skipped.
 */
export function byService<Row>(
  rowOf: (state: ClusterState, record: ServiceRecord) => Row | undefined,
  countedBy?: (row: Row) => unknown,
): OfState<DerivedTable<Row>> {
  const step = `table-${++tableCount}`;
  return once((state) => {
    const { ownServices, skipped } = state;
    return new DerivedTable(
      ownServices,
      (key) => skipped.attempt(step, key, () => rowOf(state, ownServices.get(key) as ServiceRecord)),
      countedBy,
    );
  });
}

/** Defines a table whose rows all come from one call of `rowsOf`. */
export function computedTable<Row>(rowsOf: OfState<ReadonlyMap<string, Row>>): OfState<Rows<Row>> {
  const sharedRowsOf: typeof rowsOf = (state) => {
    try {
      return rowsOf(state);
    } catch (error) {
      if (error instanceof Error) sharedErrors.add(error);
      throw error;
    }
  };
  return once((state) => new ComputedTable(() => sharedRowsOf(state)));
}

/** Defines a single cached value. It stays the same object for as long as recomputing gives an equal one. */
export function computed<Value>(compute: OfState<Value>): OfState<Value> {
  const table = computedTable((state) => new Map([["", compute(state)]]));
  return (state) => table(state).get("") as Value;
}

/** Defines a cached value for each argument. `compute` must give the same result for all arguments with the same key. */
export function computedFor<Argument, Value>(
  keyOf: (state: ClusterState, argument: Argument) => string,
  compute: (state: ClusterState, argument: Argument) => Value,
): (state: ClusterState, argument: Argument) => Value {
  const valuesOf = once(() => new Map<string, OfState<Value>>());
  return (state, argument) => {
    const values = valuesOf(state);
    if (values.size > argumentsMax) values.clear();
    const define = (): OfState<Value> => computed(() => compute(state, argument));
    const cached = values.getOrInsertComputed(keyOf(state, argument), define);
    return cached(state);
  };
}

function once<Value>(make: OfState<Value>): OfState<Value> {
  const made = new WeakMap<ClusterState, Value>();
  return (state) => made.getOrInsertComputed(state, make);
}
