import { isEqual } from "#core/equal/mod.ts";
import { formatAddress, type IpAddress } from "#core/net/mod.ts";
import { reason, reasonText } from "#core/reason/mod.ts";
import type { SteadyMs } from "#core/time/mod.ts";
import type { Draft } from "./draft.ts";

/*
 * One apply changes the Services that share an address one after the other, so in between their keys, ports, policies
 * or selectors conflict. For a grace period the changed Service keeps the address under its former sharing. As soon as
 * the new settings of all holders fit, they take effect together.
 */

/** Sets the sharing under which the Service keeps the addresses that it had. */
export function chooseSharing(draft: Draft, had: readonly IpAddress[]): void {
  const { allocator, claimant, context, key } = draft;
  const { wantedSharing } = context;
  const conflict = wantedSharing && allocator.sharingConflict(claimant, had);
  if (!conflict) return;
  const openings = allocator.reshareTogether(key, wantedSharing);
  if (openings) {
    draft.openings.push(...openings);
    return;
  }
  // After a start the former sharing is not known. That of the other holder stands in for it.
  const wasShared = !context.previous && claimant.sharing.key !== "" && conflict.sharing.key !== "";
  const sharing = allocator.sharingOf(key) ?? (wasShared ? { ...conflict.sharing, ports: [] } : undefined);
  if (sharing) draft.holder = { ...claimant, sharing };
}

/** Whether the decided Service holds its addresses under its former sharing. Notes why. */
export function noteFormerSharing(draft: Draft): boolean {
  const { allocator, claimant, holder, key } = draft;
  if (holder === claimant || isEqual(allocator.sharingOf(key) ?? claimant.sharing, claimant.sharing))
    return false;
  const conflict = allocator.sharingConflict(claimant, allocator.addressesOf(key));
  if (!conflict) return true;
  const address = formatAddress(conflict.address);
  const why = reason("address.kept-sharing", { address, details: reasonText(conflict.why) });
  draft.note("noted", why, "address", address);
  return true;
}

/** The Services that are in the grace period. */
export class SharingGrace {
  readonly #graceMs: number;
  /** The nearest end comes first. */
  readonly #endsAt = new Map<string, SteadyMs>();

  constructor(graceMs: number) {
    this.#graceMs = graceMs;
  }

  get isEmpty(): boolean {
    return this.#endsAt.size === 0;
  }

  has(service: string): boolean {
    return this.#endsAt.has(service);
  }

  allows(service: string, now: SteadyMs): boolean {
    return (this.#endsAt.get(service) ?? now + this.#graceMs) > now;
  }

  /** A period that has begun is not extended. */
  begin(service: string, now: SteadyMs): void {
    if (!this.has(service)) this.#endsAt.set(service, now + this.#graceMs);
  }

  end(service: string): void {
    this.#endsAt.delete(service);
  }

  /** The Services whose period is over; deciding them ends it. */
  dueAt(now: SteadyMs): string[] {
    const services: string[] = [];
    for (const [service, endsAt] of this.#endsAt) {
      if (endsAt > now) break;
      services.push(service);
    }
    return services;
  }

  nextDeadline(): SteadyMs {
    return this.#endsAt.values().next().value ?? Infinity;
  }
}
