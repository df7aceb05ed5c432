import { layer2Page, networkMap, overview } from "#core/report/mod.ts";
import { collectDerivedTables, wrongRow } from "#core/table/testing/mod.ts";
import { runningControllers } from "../os/loader.ts";
import type { Fail } from "../os/scheduler.ts";

const used = collectDerivedTables();

/** Each derived table that was read since the last call equals a full recomputation. It also reads what an open console would. */
export function checkTables(fail: Fail): void {
  for (const { loop } of runningControllers.values()) {
    overview(loop.state);
    networkMap(loop.state);
    layer2Page(loop.state, { search: "", page: 1, pageSize: 1 });
  }
  for (const table of used) {
    const wrong = wrongRow(table);
    if (wrong) fail("true-tables", Bun.inspect(wrong, { depth: 8, compact: true }));
  }
  used.clear();
}
