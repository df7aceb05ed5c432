/** Functions of a state, as derived tables. Each state has its own, from their first use. */
import { ComputedTable, DerivedTable, type Rows } from "#core/table/mod.ts";
import { sharedErrors } from "./skipped_services.ts";
import type { ClusterState, ServiceRecord } from "./state.ts";

/** Of the results of {@link computedFor}. Requests choose the arguments. */
const argumentsMax = 256;

export type OfState<Value> = (state: ClusterState) => Value;

let tableCount = 0;

/**
 * A row for each of our Services. Of the state's indexes it may read what concerns the Service, or one that shares its address.
 * If `rowOf` throws, that Service has no row and is reported as skipped.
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

/** One value. While it stays equal, it stays the same object. */
export function computed<Value>(compute: OfState<Value>): OfState<Value> {
  const table = computedTable((state) => new Map([["", compute(state)]]));
  return (state) => table(state).get("") as Value;
}

/** One value for each key. `compute` must give the same for all arguments with that key. */
export function computedFor<Argument, Value>(
  keyOf: (state: ClusterState, argument: Argument) => string,
  compute: (state: ClusterState, argument: Argument) => Value,
): (state: ClusterState, argument: Argument) => Value {
  const valuesOf = once(() => new Map<string, OfState<Value>>());
  return (state, argument) => {
    const values = valuesOf(state);
    if (values.size > argumentsMax) values.clear();
    return values.getOrInsertComputed(keyOf(state, argument), () => computed(() => compute(state, argument)))(
      state,
    );
  };
}

function once<Value>(make: OfState<Value>): OfState<Value> {
  const made = new WeakMap<ClusterState, Value>();
  return (state) => made.getOrInsertComputed(state, make);
}
