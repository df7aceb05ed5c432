import { formatGateway, type LabelSelector, type Pool, type PoolPolicy } from "#core/config/mod.ts";
import { splitServiceKey } from "#core/ipam/mod.ts";
import { formatAddress, formatRange } from "#core/net/mod.ts";
import type { Reason } from "#core/reason/mod.ts";
import type { PoolAllocation, PoolPolicies } from "./shapes/pools.ts";

/** The policies that the pool's annotations set, for the console. */
export function poolPolicies({ policy, prefix, dhcp }: Pool, inUse: Reason[] = []): PoolPolicies | undefined {
  if (!policy && !prefix && !dhcp) return undefined;
  const via = policy?.returnVia;
  return {
    ...(policy && allocationPolicies(policy)),
    ...(via && { returnVia: { gateways: via === "peer" ? [via] : via.map(formatGateway), inUse } }),
    prefix: prefix && {
      interface: prefix.interface,
      current: prefix.state?.current,
      former: Object.entries(prefix.state?.former ?? {}).map(([prefix, until]) => ({ prefix, until })),
    },
    dhcp: dhcp && {
      interface: dhcp.interface,
      clients: Object.entries(dhcp.clients ?? {}).map(([service, { mac, lease }]) => ({
        ...splitServiceKey(service),
        mac,
        lease,
      })),
    },
  };
}

function allocationPolicies(policy: PoolPolicy): PoolPolicies {
  const { excluded, reservations, recorded, reuseAfterMs, quota, onRemoval } = policy;
  const holding = ({ service, addresses }: PoolPolicy["recorded"][number]) => ({
    ...splitServiceKey(service),
    addresses: addresses.map(formatAddress),
  });
  const reserved = [
    ...reservations.map((one) => ({ ...holding(one), by: "pool" as const })),
    ...recorded.map((one) => ({ ...holding(one), by: "service" as const })),
  ];
  return {
    ...(excluded.length > 0 && {
      excluded: excluded.map((range) =>
        range.first.value === range.last.value ? formatAddress(range.first) : formatRange(range),
      ),
    }),
    ...(reserved.length > 0 && { reservations: reserved }),
    ...(reuseAfterMs > 0 && { reuseAfterMs }),
    quota: quota && {
      namespaces: Object.entries(quota.byNamespace).map(([namespace, limit]) => ({ namespace, limit })),
      others: quota.others,
    },
    onRemoval,
    ...(policy.ignoresLoadBalancerIp && { ignoresLoadBalancerIp: true }),
    ...(policy.egressSlices && { allowsEgress: true }),
    externalIps: policy.announcedExternal?.map(holding),
  };
}

/** Undefined: the pool serves every Service. */
export function poolAllocation({ serviceAllocation }: Pool): PoolAllocation | undefined {
  if (!serviceAllocation) return undefined;
  const { priority, namespaces, namespaceSelectors, serviceSelectors } = serviceAllocation;
  return {
    priority,
    namespaces: [...namespaces],
    namespaceSelectors: namespaceSelectors.map(selectorText),
    serviceSelectors: serviceSelectors.map(selectorText),
  };
}

/** Formats a selector in the syntax of `kubectl get -l`. An empty selector selects everything. */
function selectorText({ matchLabels, matchExpressions }: LabelSelector): string {
  const terms = [
    ...Object.entries(matchLabels).map(([key, value]) => `${key}=${value}`),
    ...matchExpressions.map(({ key, operator, values }) => {
      if (operator === "Exists") return key;
      if (operator === "DoesNotExist") return `!${key}`;
      return `${key} ${operator === "In" ? "in" : "notin"} (${values.join(",")})`;
    }),
  ];
  return terms.length === 0 ? "*" : terms.join(",");
}
