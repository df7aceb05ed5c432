/** The short forms that move a Service, pin its address, or reserve one. */
import * as v from "valibot";
import { formatReservations, poolAnnotations, serviceAnnotations } from "#core/config/mod.ts";
import { parseAddress } from "#core/net/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { isDnsLabel } from "#core/schema/mod.ts";
import {
  annotate,
  type Change,
  type FieldNote,
  type ObjectName,
  type Outcome,
  type StoredObject,
} from "../ports.ts";

const name = v.pipe(v.string(), v.minLength(1), v.maxLength(253));
const typed = v.pipe(v.string(), v.trim(), v.maxLength(253));
const ofService = v.object({
  action: v.picklist(["move", "pin"]),
  namespace: name,
  service: name,
  value: typed,
});
const ofPool = v.object({ pool: name, address: typed, service: typed });

export type ServiceRequest = v.InferOutput<typeof ofService>;
export type ReservationRequest = v.InferOutput<typeof ofPool>;
export type AddressRequest = ServiceRequest | ReservationRequest;

export function parseAddressRequest(form: Record<string, unknown>): AddressRequest | undefined {
  const read = v.safeParse(v.union([ofService, ofPool]), form);
  return read.success ? read.output : undefined;
}

export function targetOfRequest(request: AddressRequest): ObjectName {
  return "pool" in request
    ? { kind: "IPAddressPool", name: request.pool }
    : { kind: "Service", namespace: request.namespace, name: request.service };
}

/** Also removes the older spellings of the annotations. */
export function serviceChange(request: ServiceRequest): Change {
  const { addressPool, loadBalancerIps } = serviceAnnotations;
  const value = request.value || null;
  const annotations =
    request.action === "pin"
      ? loadBalancerIps.patch(value)
      : // A requested address belongs to the old pool.
        { ...addressPool.patch(value), ...loadBalancerIps.patch(null) };
  return annotate(targetOfRequest(request), annotations);
}

/** Adds a reservation to those in the stored pool. Faults have the names of the form's fields as their paths. */
export function reserveChange(request: ReservationRequest, pool: StoredObject): Outcome<Change> {
  const { service } = request;
  const address = parseAddress(request.address);
  const parts = service.split("/");
  const faults: FieldNote[] = [];
  if (!address) faults.push({ path: "address", why: reason("text.address", { text: request.address }) });
  if (parts.length !== 2 || !parts.every(isDnsLabel)) {
    faults.push({ path: "service", why: reason("text.service", { text: service }) });
  }
  if (!address || faults.length > 0) return { ok: false, refusal: { code: "invalid", message: "", faults } };
  const { reservations } = poolAnnotations;
  // The new text would lose an entry that cannot be read.
  const unread = reservations.faults(pool).map((why) => ({ path: reservations.path, why }));
  if (unread.length > 0) return { ok: false, refusal: { code: "invalid", message: "", faults: unread } };
  const stored = reservations.read(pool) ?? [];
  const own = stored.find((one) => one.service === service)?.addresses ?? [];
  const text = formatReservations([
    ...stored.filter((one) => one.service !== service),
    { service, addresses: [...own.filter(({ family }) => family !== address.family), address] },
  ]);
  const patch = { metadata: { annotations: reservations.patch(text) } };
  return { ok: true, value: { what: "patch", target: pool.target, patch, opened: pool.opened } };
}
