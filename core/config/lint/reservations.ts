import { formatAddress } from "#core/net/mod.ts";
import { type Reason, reason, withCause } from "#core/reason/mod.ts";
import type { Reservation } from "../annotations/lists.ts";
import { poolAnnotations } from "../annotations/table.ts";
import { matchesAnySelector, servesNamespace } from "../selector.ts";
import type { Config, Pool } from "../types.ts";
import { type ConfigFinding, finding, type LintFacts } from "./types.ts";

/** Reservations for Services that the pool would refuse. Their addresses are of use to nobody. */
export function lintReservations({ pools }: Config, facts: LintFacts): ConfigFinding[] {
  return pools.flatMap((pool) =>
    (pool.policy?.reservations ?? []).flatMap((reservation) => {
      const cause = whyRefused(pool, reservation, facts);
      if (!cause) return [];
      const why = withCause("lint.reservation-refused", { service: reservation.service }, cause);
      return finding("IPAddressPool", pool.name, poolAnnotations.reservations.path, why);
    }),
  );
}

/** A namespace or a Service that does not exist yet may get the labels that the pool selects. */
function whyRefused(pool: Pool, { service, addresses }: Reservation, facts: LintFacts): Reason | undefined {
  const { name, policy, serviceAllocation, avoidBuggyIPs } = pool;
  const [namespace = ""] = service.split("/");
  const { namespaceSelectors = [], serviceSelectors = [] } = serviceAllocation ?? {};
  const namespaceLabels = facts.namespaces?.get(namespace);
  if (
    (namespaceLabels || namespaceSelectors.length === 0) &&
    !servesNamespace(pool, namespace, namespaceLabels)
  )
    return reason("pool.namespace-not-allowed", { pool: name, namespace });
  if ((policy?.quota?.byNamespace[namespace] ?? policy?.quota?.others) === 0)
    return reason("pool.quota", { pool: name, namespace, held: 0, limit: 0 });
  const known = serviceSelectors.length > 0 && facts.services?.find((each) => each.service === service);
  if (known && !matchesAnySelector(serviceSelectors, known.labels))
    return reason("pool.service-not-selected", { pool: name });
  const avoided = avoidBuggyIPs && addresses.map(formatAddress).find((text) => /\.(0|255)$/.test(text));
  return avoided ? reason("address.buggy", { pool: name, address: avoided }) : undefined;
}
