/** The warnings that the admission webhook returns with an accepted write, and that kubectl prints. */
import { poolAnnotations, type Resource } from "#core/config/mod.ts";
import { formatAddress } from "#core/net/mod.ts";
import { type Reason, reasonText } from "#core/reason/mod.ts";
import type { Effects, Prediction } from "#core/report/mod.ts";

/** How many names one warning lists; the others are counted. */
const namesMax = 5;

/** Warns of fields that have no effect, or a different one than expected. */
export function fieldWarnings({ kind, spec }: Resource, namespace: string): string[] {
  if (kind !== "BGPPeer" || typeof spec !== "object" || spec === null) return [];
  const { disableMP, passwordSecret } = spec as { disableMP?: unknown; passwordSecret?: unknown };
  const warnings: string[] = [];
  if (disableMP === true) {
    warnings.push(
      "spec.disableMP: it is deprecated and has no effect; IPv4 and IPv6 routes are sent as the session's families allow",
    );
  }
  const elsewhere = (passwordSecret as { namespace?: unknown } | null | undefined)?.namespace;
  if (typeof elsewhere === "string" && elsewhere !== "" && elsewhere !== namespace) {
    warnings.push(
      `spec.passwordSecret.namespace: it has no effect; the Secret is looked up in namespace "${namespace}"`,
    );
  }
  return warnings;
}

/** Warns of what the write takes away: addresses of that pool, announcements and BGP sessions. */
export function effectWarnings(prediction: Prediction, pool: string | undefined): string[] {
  const { addresses, announcers, unreachable, sessions, isPartial } = prediction.effects(
    Number.POSITIVE_INFINITY,
  );
  const lost = announcers.filter(({ after }) => after.length === 0);
  const named = new Set(
    [...lost, ...addresses.filter(({ after }) => after.length === 0)].map(({ service }) => service),
  );
  const warning = (fate: string, all: readonly { service: string; why?: Reason }[]): string[] => {
    const why = all[0]?.why;
    const count = `${isPartial ? "at least " : ""}${all.length}`;
    return why
      ? [`Services that ${fate} (${count}): ${listed(all.map(({ service }) => service))}; ${reasonText(why)}`]
      : [];
  };
  return [
    ...(pool === undefined ? [] : leavingPool(prediction, pool, addresses)),
    ...warning("no node will announce", lost),
    ...warning(
      "clients will not reach",
      unreachable.filter(({ service }) => !named.has(service)),
    ),
    ...sessions.flatMap(({ peer, nodes, before, after, why: cause }) =>
      before === "up" && cause
        ? `BGP sessions with ${peer} that ${after === "down" ? "end" : "may end"} (${nodes.length}): ${listed(nodes)}; ${reasonText(cause)}`
        : [],
    ),
  ];
}

function leavingPool({ before, after }: Prediction, pool: string, moved: Effects["addresses"]): string[] {
  const losing = moved.flatMap(({ service, before: had, after: has }) => {
    const leaving = had.filter((address) => !has.includes(address));
    return before.allocations.decision(service)?.pool === pool && leaving.length > 0
      ? `${service} (${leaving.join(", ")})`
      : [];
  });
  const wasKept = new Set(
    before.allocations.allocator
      .heldIn(pool)
      .flatMap(({ address, kept }) => (kept ? formatAddress(address) : [])),
  );
  const keeping = after.allocations.allocator.heldIn(pool).flatMap(({ address, services, kept }) => {
    const text = formatAddress(address);
    return kept === "outside" && !wasKept.has(text) ? services.map((service) => `${service} (${text})`) : [];
  });
  const onRemoval = poolAnnotations.onRemoval.name;
  const fates = [
    [losing, `they lose it and get another where a pool has one; with ${onRemoval}: keep they would keep it`],
    [keeping, `they keep it, by ${onRemoval}: keep`],
  ] as const;
  return fates.flatMap(([services, fate]) =>
    services.length > 0
      ? `Services whose address leaves the pool (${services.length}): ${listed(services)}; ${fate}`
      : [],
  );
}

function listed(names: readonly string[]): string {
  const more = names.length > namesMax ? ` and ${names.length - namesMax} more` : "";
  return `${names.toSorted().slice(0, namesMax).join(", ")}${more}`;
}
