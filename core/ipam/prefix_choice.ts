import { type PrefixState, prefixOf } from "#core/config/mod.ts";
import { parseAddresses } from "#core/net/mod.ts";
import type { WallMs } from "#core/time/mod.ts";

const seenMax = 16;
const formerMax = 4;

/**
 * The prefix of a pool with `metallb.io/prefix-from`. `reports` has the /64s of each node that are in use, the newest first.
 *
 * Only prefixes count that most nodes have. The current one stays until it is no longer among them, or until one
 * appears that was never seen: many routers do not deprecate the old prefix (RFC 8978). A unique local prefix never
 * replaces a global one, so nothing moves while the provider is away.
 */
export function choosePrefix(
  state: PrefixState | undefined,
  reports: readonly (readonly string[])[],
  graceMs: number,
  nowMs: WallMs,
): PrefixState | undefined {
  const common = commonPrefixes(reports);
  const isGlobalKnown = [...common, ...(state ? [state.current] : [])].some(isGlobal);
  const candidates = isGlobalKnown ? common.filter(isGlobal) : common;
  const fresh = candidates.filter((prefix) => prefix !== state?.current && !state?.seen.includes(prefix));
  const seen = [...fresh, ...(state?.seen ?? [])];
  const current =
    [...fresh, state?.current, ...seen].find(
      (prefix) => prefix !== undefined && candidates.includes(prefix),
    ) ?? state?.current;
  if (current === undefined) return undefined;
  const former = Object.entries({ ...state?.former, ...(state && { [state.current]: nowMs + graceMs }) })
    .map(([prefix, endsAt]) => [prefix, Math.min(endsAt, Math.floor(nowMs + graceMs))] as const)
    .filter(([prefix, endsAt]) => prefix !== current && endsAt > nowMs);
  return {
    current,
    former: Object.fromEntries(former.slice(-formerMax)),
    // A prefix that the nodes still have must not become new again.
    seen: seen.filter((prefix, index) => index < seenMax || candidates.includes(prefix)),
  };
}

/**
 * The state of a pool that has lost its annotation, from the addresses of its Services: the current prefix comes first
 * in a status. Undefined without such addresses, and until there are reports: what the nodes have now is not new.
 */
export function restorePrefix(
  statuses: readonly (readonly string[])[],
  reports: readonly (readonly string[])[],
  graceMs: number,
  nowMs: WallMs,
): PrefixState | undefined {
  const common = commonPrefixes(reports);
  const lists = statuses.map((texts) => {
    const addresses = parseAddresses(texts);
    return [...new Set(addresses.filter(({ family }) => family === "ipv6").map(prefixOf))];
  });
  // A Service with a former prefix has been renumbered already.
  const [current, ...former] = new Set(lists.sort((a, b) => b.length - a.length).flat());
  if (current === undefined || common.length === 0) return undefined;
  return {
    current,
    former: Object.fromEntries(former.map((prefix) => [prefix, nowMs + graceMs])),
    seen: [...new Set([current, ...common])],
  };
}

/** The prefixes of more than half of the nodes that have any, the newest first. */
function commonPrefixes(reports: readonly (readonly string[])[]): string[] {
  const nodes = reports.filter((prefixes) => prefixes.length > 0);
  const isCommon = (prefix: string) =>
    nodes.filter((prefixes) => prefixes.includes(prefix)).length * 2 > nodes.length;
  const rank = (prefix: string) =>
    nodes.reduce(
      (sum, prefixes) => sum + (prefixes.includes(prefix) ? prefixes.indexOf(prefix) : prefixes.length),
      0,
    );
  return [...new Set(nodes.flat())]
    .filter(isCommon)
    .sort()
    .sort((a, b) => rank(a) - rank(b));
}

/** Whether the prefix is outside the unique local addresses, fc00::/7 (RFC 4193). */
function isGlobal(prefix: string): boolean {
  return !/^f[cd][0-9a-f]{2}:/.test(prefix);
}
