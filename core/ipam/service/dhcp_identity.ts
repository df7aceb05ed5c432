import { sha256 } from "#core/bytes/mod.ts";
import { type DhcpRecord, type Pool, readStored, serviceAnnotations, textsOf } from "#core/config/mod.ts";
import { type Mac, macFromBytes } from "#core/net/mod.ts";
import { dhcpClientAnnotation, splitServiceKey } from "./service_key.ts";
import type { ServiceView } from "./types.ts";

/*
 * How a DHCP server recognises the client of a Service. The MAC is a hash of a seed and the Service's name. The Service
 * gets a copy of its identity, which outlasts the pool. Its owner can edit that copy, but cannot choose a MAC with it.
 */
export type DhcpIdentity = Pick<DhcpRecord, "mac" | "seed" | "clientId">;

const hostNameLengthMax = 63;

/** Unicast and locally administered. */
export function macOf(seed: string, service: string): Mac {
  return macFromBytes(Uint8Array.of(0x02, ...hashOf(seed, service).subarray(0, 5)));
}

/** A seed that is the same whenever the pool is created in this cluster, and differs in another cluster on the same network. */
export function seedOf(clusterUid: string, pool: string): string {
  return hashOf(clusterUid, pool).subarray(0, 8).toHex();
}

function hashOf(first: string, second: string): Uint8Array {
  return sha256(new TextEncoder().encode(`${first}#${second}`));
}

/** The value for the Service's annotation; undefined if it has no client of its own in the pool. */
export function formatIdentity(service: string, pool: Pool | undefined): string | undefined {
  const record = pool?.dhcp?.clients?.[service];
  if (!record) return undefined;
  const { mac, clientId, seed = pool.dhcp?.seed } = record;
  return seed === undefined ? undefined : JSON.stringify({ pool: pool.name, mac, seed, clientId });
}

/** Undefined if the annotation is missing, is of another pool, or was copied from another Service. */
export function readIdentity(
  service: string,
  view: ServiceView | undefined,
  pool: string,
): DhcpIdentity | undefined {
  const stored = textsOf(readStored(view?.annotations[dhcpClientAnnotation]));
  const { mac, seed = "", clientId } = stored;
  if (stored.pool !== pool || !/^[\w-]{1,40}$/.test(seed) || mac !== macOf(seed, service)) return undefined;
  return { mac, seed, ...(clientId === "mac" && { clientId }) };
}

/** Gives each record a host name that no other has. A name in use stays with its Service. */
export function nameClients(
  records: Map<string, DhcpRecord>,
  viewOf: (service: string) => ServiceView | undefined,
): void {
  const owners = new Map<string, string>();
  for (const [service, { hostName, clientId }] of records) {
    if (hostName !== undefined || !clientId) owners.set(hostName ?? splitServiceKey(service).name, service);
  }
  for (const [service, { hostName: current, ...record }] of records) {
    const view = viewOf(service);
    const chosen = view ? serviceAnnotations.dhcpHostName.read(view) : current;
    const defaults = record.clientId ? defaultHostNames(service, record.mac) : [];
    const hostName = [chosen, defaults.find((name) => name === current), ...defaults].find(
      (name): name is string => name !== undefined && (owners.get(name) ?? service) === service,
    );
    if (hostName !== undefined) owners.set(hostName, service);
    records.set(service, { ...record, hostName });
  }
}

function defaultHostNames(service: string, mac: Mac): string[] {
  const { namespace, name } = splitServiceKey(service);
  const full = `${name}-${namespace}`;
  const tail = `-${mac.replaceAll(":", "").slice(-6)}`;
  return [
    ...(namespace === "default" ? [name] : []),
    ...(full.length <= hostNameLengthMax ? [full] : []),
    full.slice(0, hostNameLengthMax - tail.length) + tail,
  ];
}

export function hostNameOf(service: string, { hostName }: DhcpRecord): string {
  return hostName ?? splitServiceKey(service).name;
}
