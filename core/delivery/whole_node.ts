import { assert } from "#core/bytes/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import { type CheckRow, isFailing, isIpv6, isPassing } from "./row.ts";

/*
 * A node that fails as a whole loses the addresses of all namespaces, so no tenant may be able to cause that, or to
 * prevent it. The evidence is the cluster IPs of the API server and of our webhook.
 *
 * One of them is not enough: a network policy or a firewall may admit it only through the node that has its Pod. And it
 * may never have answered through a healthy node, so it counts only if it stopped, or if nothing answers at all.
 */

export const apiService = "default/kubernetes";

/**
 * The Services whose cluster IPs show whether a node works: our webhook's and the API server's. The first reaches a
 * Pod, so it shows more.
 */
export function clusterIpServices(ownNamespace: string): string[] {
  return [`${ownNamespace}/metallb-webhook-service`, apiService];
}

/** Failures that are further apart have different causes, and do not add up to a fault of the node. */
const sameCauseMs = 10_000;

/** The failures that show a fault of the whole node at that time, in one family or both; empty if there is none. */
export function wholeNodeFailures(all: readonly CheckRow[], at: SteadyMs): CheckRow[] {
  const isAnyPassing = all.some(isPassing);
  const families = [...Map.groupBy(all, isIpv6).values()];
  const failures = families.flatMap((family) => failuresOfFamily(family, isAnyPassing, at));
  assert(tenantsOf(failures).size !== 1, "one tenant alone cannot make a node fail");
  return failures;
}

function failuresOfFamily(all: readonly CheckRow[], isAnyPassing: boolean, at: SteadyMs): CheckRow[] {
  const passing = all.filter(isPassing);
  const isFresh = ({ hasStopped, since }: CheckRow): boolean => hasStopped && at - since <= sameCauseMs;
  const failing = all
    .filter((row) => isFailing(row) && (isFresh(row) || !isAnyPassing))
    // One policy for the whole cluster would make them all fail.
    .filter((row) => isClusterIp(row) || row.pods !== "all-here");
  // No reference reaches a Pod on a broken node. So the webhook's silence counts beside a failure of the other cluster IP.
  const isOwnSilent = (row: CheckRow): boolean =>
    row.pods === "all-here" && row.last?.result === "silent" && isFresh(row);
  if (failing.some(isClusterIp)) failing.push(...all.filter(isClusterIp).filter(isOwnSilent));
  const tenants = tenantsOf(failing);
  if (tenants.size < 2) return [];
  const clusterIps = failing.filter(isClusterIp).length;
  if (clusterIps >= 2) return failing;
  // The other one may not need what broke: the API server needs no route to a Pod.
  if (clusterIps === 1) return tenants.size > tenantsOf(passing).difference(tenants).size ? failing : [];
  // Some Pod networks do not serve cluster IPs to the LAN. Then all namespaces must agree.
  const areClusterIpsServed = all.some((row) => isClusterIp(row) && row.passedAt > -Infinity);
  return areClusterIpsServed || isAnyPassing ? [] : failing;
}

function isClusterIp({ role }: CheckRow): boolean {
  return role === "cluster-ip";
}

function tenantsOf(all: readonly CheckRow[]): Set<string | undefined> {
  return new Set(all.map(({ tenant }) => tenant));
}
