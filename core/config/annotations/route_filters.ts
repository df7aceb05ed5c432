/** The value of `metallb.io/accept-routes`: prefix lists as routers write them. */
import {
  familyBits,
  formatPrefix,
  type Prefix,
  parseAddress,
  parsePrefix,
  prefixContains,
  sameAddress,
} from "#core/net/mod.ts";
import { type Reason, reason } from "#core/reason/mod.ts";
import { quote } from "../field_reader.ts";
import type { ValueType } from "./annotation.ts";
import { rejected } from "./values.ts";

/** Matches the routes within `prefix` whose length is from `shortest` to `longest`. */
export interface RouteFilter {
  readonly prefix: Prefix;
  readonly shortest: number;
  readonly longest: number;
}

export function matchesFilter(filters: readonly RouteFilter[], { address, length }: Prefix): boolean {
  return filters.some(
    ({ prefix, shortest, longest }) =>
      length >= shortest && length <= longest && prefixContains(prefix, address),
  );
}

export function formatFilters(filters: readonly RouteFilter[]): string {
  const texts = filters.map(({ prefix, shortest, longest }) => {
    const bounds = [shortest > prefix.length && `ge ${shortest}`, longest > prefix.length && `le ${longest}`];
    return [formatPrefix(prefix), ...bounds].filter(Boolean).join(" ");
  });
  return texts.join(", ");
}

/** Every received prefix is compared with each. */
const filtersMax = 64;

export const routeFilters: ValueType<RouteFilter[]> = {
  allowed: {
    en: `up to ${filtersMax} prefixes by comma, each with an optional \`ge\` and \`le\``,
    ko: `쉼표로 구분한 프리픽스 ${filtersMax}개 이하. 각각 \`ge\`와 \`le\`를 붙일 수 있음`,
  },
  parse(listed, reject) {
    const entries = listed.split(/[,\n]/).flatMap((part) => part.trim() || []);
    if (entries.length > filtersMax)
      return rejected(reject, reason("rule.route-filter-count", { count: entries.length, most: filtersMax }));
    const filters = entries.flatMap((entry) => {
      const filter = parseFilter(entry);
      return "code" in filter ? (rejected(reject, filter) ?? []) : filter;
    });
    return filters.length > 0 ? filters : undefined;
  },
};

function parseFilter(entry: string): RouteFilter | Reason {
  const text = quote(entry);
  const [written = "", ...words] = entry.toLowerCase().split(/\s+/);
  const prefix = parsePrefix(written);
  const bounds = words.join(" ");
  if (!prefix || !/^(ge \d+( le \d+)?|le \d+( ge \d+)?)?$/.test(bounds))
    return reason("rule.route-filter", { text });
  if (!sameAddress(parseAddress(written.split("/")[0] ?? "") ?? prefix.address, prefix.address))
    return reason("rule.route-filter-host-bits", { text, prefix: formatPrefix(prefix) });
  const [ge, le] = ["ge", "le"].map((word) =>
    words.includes(word) ? Number(words[words.indexOf(word) + 1]) : undefined,
  );
  const full = familyBits(prefix.address.family);
  const [shortest, longest] = [ge ?? prefix.length, le ?? (ge === undefined ? prefix.length : full)];
  if (prefix.length <= shortest && shortest <= longest && longest <= full)
    return { prefix, shortest, longest };
  return reason("rule.route-filter-lengths", { text, length: prefix.length, full });
}
