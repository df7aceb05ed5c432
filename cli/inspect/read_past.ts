/** Reads what `metallb incidents` shows: the incidents and the availability of one Service, or of all. */
import {
  connectToInstallation,
  type InstallationOptions,
  readCluster,
  readIncidents,
} from "#controller/mod.ts";
import { availabilityOf, incidentsOf, withPreventable } from "#core/incidents/mod.ts";
import type { Availability, Incident } from "#core/report/mod.ts";
import type { WallMs } from "#core/time/mod.ts";
import { resources } from "#k8s/mod.ts";

interface PastOptions extends InstallationOptions {
  readonly sinceMs: number;
}

export interface Past {
  readonly incidents: readonly Incident[];
  readonly availability: Availability;
}

/** `name` is `namespace/name`, or a name in the namespace `default`. */
export async function readPast(
  { sinceMs, ...installation }: PastOptions,
  name: string | undefined,
): Promise<{ past: Past; now: WallMs }> {
  const connection = await connectToInstallation(installation);
  const { record, now } = await readIncidents(connection);
  const service = !name || name.includes("/") ? name : `default/${name}`;
  const [inside = "", own = ""] = service?.split("/") ?? [];
  // A misspelt name must not read as a Service without outages. A deleted one may still have some.
  const object =
    service &&
    (await connection.client.get(resources.services, own, inside).catch((error: unknown) => {
      if (!record.outages.some((outage) => outage.service === service)) throw error;
    }));
  const createdAt = object
    ? Date.parse(object.metadata.creationTimestamp ?? "")
    : service
      ? Infinity
      : undefined;
  // A wrong clock may have put the creation into the future.
  const query = {
    service,
    since: now - sinceMs,
    createdAt: object && Number(createdAt) > now ? 0 : createdAt,
  };
  const found = incidentsOf(record, query);
  // Only the advice needs the present, so the right to read the record is enough.
  const options = { ...installation, namespace: connection.namespace, loadBalancerClass: "", limitMs: 5_000 };
  const reading = found.length > 0 ? await readCluster(options).catch(() => undefined) : undefined;
  const incidents = found.map((incident) => withPreventable(incident, reading?.state));
  reading?.close();
  return { past: { incidents, availability: availabilityOf(record, query, now) }, now };
}
