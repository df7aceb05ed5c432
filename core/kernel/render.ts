/** A transaction as a script for `nft --file` or `ip -batch`. */
import type { SteadyMs } from "#core/time/mod.ts";
import { type RoutingChange, ruleMark, type TableChange, type TableTransaction } from "./difference.ts";
import { mainMetric, mainTable, type NftElement, type TableName } from "./state.ts";

export function nftScript(table: TableName, changes: readonly TableChange[], now: SteadyMs): string {
  return changes.flatMap((change) => nftLines(table, change, now).map((line) => `${line}\n`)).join("");
}

/** An empty set in each of our tables. */
export const listedSet = "listed";

/**
 * Before a change, nft 1.0.6 reads the sets of all tables. With kube-proxy's for 100 Services that takes 10 MiB and most of
 * its time, and it crashes on sets that nft 1.1 has made. If the script ends with the listing of one set, it reads only that
 * one. The script must then declare the sets that it uses, which changes nothing in the kernel.
 */
export function selfContainedScript({ table, changes, sets }: TableTransaction, now: SteadyMs): string {
  const added = new Set(changes.flatMap((change) => (change.do === "add-set" ? change.name : [])));
  const declarations = [...new Set(changes.flatMap(setsUsedBy)).difference(added)].flatMap((name) => {
    const set = sets.get(name);
    return set ? ({ do: "add-set", name, set } as const) : [];
  });
  const listing = `add set ${table} ${listedSet} { type mark; }\nlist set ${table} ${listedSet}\n`;
  return nftScript(table, [...declarations, ...changes], now) + listing;
}

function setsUsedBy(change: TableChange): string[] {
  if (change.do === "set-rules") return change.chain.rules.flatMap((rule) => rule.match(/(?<=@)\w+/g) ?? []);
  return change.do === "flush-set" || "elements" in change ? [change.name] : [];
}

/** Each command names our protocol, so it cannot hit another program's route or rule. */
export function ipScript(changes: readonly RoutingChange[], protocol: number): string {
  return changes.map((change) => `${ipLine(change, `protocol ${protocol}`)}\n`).join("");
}

function nftLines(table: TableName, change: TableChange, now: SteadyMs): string[] {
  const object = "name" in change ? `${table} ${change.name}` : table;
  switch (change.do) {
    case "add-table":
    case "delete-table":
    case "delete-chain":
      return [`${change.do.replace("-", " ")} ${object}`];
    case "add-chain": {
      const { hook } = change.chain;
      return [
        `add chain ${object}${hook ? ` { type ${hook.type} hook ${hook.name} priority ${hook.priority}; }` : ""}`,
      ];
    }
    case "set-rules":
      return [
        `flush chain ${object}`,
        ...change.chain.rules.map((rule) => `add rule ${object} ${rule} comment "${ruleMark(rule)}"`),
      ];
    case "add-set":
      return [`add ${change.set.kind} ${object} { ${change.set.declaration} }`];
    case "flush-set":
    case "delete-set":
      return [`${change.do.replace("-set", "")} ${change.set.kind} ${object}`];
    case "add-elements": {
      const texts = change.elements.flatMap(([key, element]) => elementText(key, element, now) ?? []);
      return texts.length > 0 ? [`add element ${object} { ${texts.join(", ")} }`] : [];
    }
    case "delete-elements":
      return [`delete element ${object} { ${change.elements.map(([key]) => key).join(", ")} }`];
  }
}

/** Undefined if its time is over. */
function elementText(key: string, { value, untilMs }: NftElement, now: SteadyMs): string | undefined {
  if (untilMs !== undefined && untilMs <= now) return undefined;
  const timeout = untilMs === undefined ? "" : ` timeout ${Math.ceil((untilMs - now) / 1_000)}s`;
  return `${key}${timeout}${value === undefined ? "" : ` : ${value}`}`;
}

function ipLine(change: RoutingChange, ours: string): string {
  if ("rule" in change) {
    const { priority, selector, table, skipsDefault } = change.rule;
    const suppression = skipsDefault ? " suppress_prefixlength 0" : "";
    return `rule ${change.do} priority ${priority} ${selector} table ${table}${suppression} ${ours}`;
  }
  const { prefix, table, nextHops } = change.route;
  const route = `route ${change.do} ${prefix} table ${table} ${ours}${table === mainTable ? ` metric ${mainMetric}` : ""}`;
  const hops = nextHops.map(
    ({ address, interface: name }) =>
      ` nexthop via ${address.includes(":") ? "inet6" : "inet"} ${address} dev ${name}`,
  );
  return change.do === "delete" ? route : route + hops.join("");
}
