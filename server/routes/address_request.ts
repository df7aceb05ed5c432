/** The short forms that move a Service to a pool or a node, pin its address, or reserve one. */
import * as v from "valibot";
import { formatReservations, poolAnnotations, serviceAnnotations } from "#core/config/mod.ts";
import { formatAddress, parseAddress, sameAddress } from "#core/net/mod.ts";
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
  action: v.picklist(["move", "pin", "prefer"]),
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

/** Replaces whatever has chosen the addresses that the Service holds, also in the older spellings of the annotations. */
export function serviceChange(request: ServiceRequest, held: readonly string[]): Change {
  const { addressPool, loadBalancerIps } = serviceAnnotations;
  const value = request.value || null;
  if (request.action === "prefer")
    return annotate(targetOfRequest(request), serviceAnnotations.preferredNode.patch(value));
  const isMoving = value?.split(",").some((address) => !held.includes(address.trim()));
  const annotations =
    request.action === "pin"
      ? // The new address may be in another pool than the one that the Service names.
        { ...loadBalancerIps.patch(value), ...(isMoving && addressPool.patch(null)) }
      : { ...addressPool.patch(value), ...loadBalancerIps.patch(null) };
  const patch = { metadata: { annotations }, spec: { loadBalancerIP: null } };
  return { what: "patch", target: targetOfRequest(request), patch };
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
  const rival = stored.find(
    (one) => one.service !== service && one.addresses.some((each) => sameAddress(each, address)),
  );
  if (rival) {
    const why = reason("text.reserved", { address: formatAddress(address), service: rival.service });
    return { ok: false, refusal: { code: "invalid", message: "", faults: [{ path: "address", why }] } };
  }
  const own = stored.find((one) => one.service === service)?.addresses ?? [];
  const text = formatReservations([
    ...stored.filter((one) => one.service !== service),
    { service, addresses: [...own.filter(({ family }) => family !== address.family), address] },
  ]);
  const patch = { metadata: { annotations: reservations.patch(text) } };
  return { ok: true, value: { what: "patch", target: pool.target, patch, opened: pool.opened } };
}

const ending = v.object({ pool: name, endReservationOf: typed });

/** Reads the button that ends a reservation in a pool. */
export function parseReservationEnd(form: Record<string, unknown>): v.InferOutput<typeof ending> | undefined {
  return v.is(ending, form) ? form : undefined;
}

/** Removes the Service's entries from both of the pool's annotations. */
export function unreserveChange(service: string, pool: StoredObject): Change {
  const patches = [poolAnnotations.reservations, poolAnnotations.recorded].map((annotation) => {
    const stored = annotation.read(pool) ?? [];
    const kept = stored.filter((one) => one.service !== service);
    return kept.length === stored.length ? {} : annotation.patch(formatReservations(kept) || null);
  });
  const patch = { metadata: { annotations: Object.assign({}, ...patches) } };
  return { what: "patch", target: pool.target, patch, opened: pool.opened };
}
