import type { IncidentRecord } from "#core/incidents/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { type Connection, hasLeader, readLease, resources } from "#k8s/mod.ts";
import { leaseName } from "../leader/leadership.ts";
import { decode, incidentsFormat } from "./stored.ts";

/**
 * Reads the stored record of incidents for a command, which reaches only the API server. An outage that was ongoing at the last
 * write still counts as ongoing while the controller that wrote it holds the leader Lease.
 */
export async function readIncidents({
  client,
  namespace,
  serverClock,
}: Connection): Promise<{ record: IncidentRecord; now: WallMs }> {
  const { text } = await incidentsFormat.read(client, namespace);
  const lease = await client.get(resources.leases, leaseName, namespace).catch(() => undefined);
  const now = Math.round((await serverClock()).now());
  const leader = lease && {
    holder: readLease(lease).holder,
    until: hasLeader(lease, now) ? Infinity : Math.min(now, Date.parse(readLease(lease).renewTime) || 0),
  };
  return { record: decode(text, leader), now };
}
