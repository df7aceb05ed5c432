/**
 * The kernel's state as data, and the transactions from one state to another.
 *
 * ```ts
 * const found = { tables: new Map([["ip metallb", parseTable(listing, now)]]) };
 * for (const each of difference(found, wanted)) if ("table" in each) nftScript(each.table, each.changes, now);
 * ```
 */
export { difference, ruleMark, type Transaction } from "./difference.ts";
export * from "./elements.ts";
export { type FlowSelection, mustRestart } from "./flows.ts";
export * from "./lease.ts";
export * from "./parse.ts";
export * from "./render.ts";
export * from "./shards.ts";
export * from "./state.ts";
