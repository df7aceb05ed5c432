/**
 * Pools and the holders of their addresses: selection, families, sharing, and the reasons for a refusal.
 *
 * An {@link Allocator} gives a Service its former address, or else the next one of the first pool that serves it, in O(log n) at any size
 * of pool. It never takes an address away by itself: only `release`, and `setPools` where no pool has the address.
 *
 * Pool annotations that extend MetalLB (`#core/config` PoolPolicy) are applied here: exclusions and the quota in the
 * search itself, reservations and cool-downs as addresses that only their own Service can get. Time is an argument:
 * `tick(now)`, due at `nextDeadline()`. Pools without such annotations have no extra cost.
 *
 * ```ts
 * const allocator = new Allocator();
 * allocator.setPools(config.pools);
 * allocator.adopt(claimant, addressesOfItsStatus); // after a restart, before the first allocation
 * const result = allocator.allocate(claimant, { primary: "ipv4", bothRequired: false });
 * if ("why" in result) reasonText(result.why); // else result.addresses, result.pool
 * allocator.release("shop/web"); // returns the addresses that are available now
 * ```
 */
export { addressTestName, type Remembered } from "./address_memory.ts";
export { addressRecord, formatAddressRecord, parseAddressRecord } from "./address_record.ts";
export { Allocator } from "./allocator.ts";
export { choosePrefix, restorePrefix } from "./prefix_choice.ts";
export { hostNameOf } from "./service/dhcp_identity.ts";
export { type DhcpReport, dhcpRecordsOf, dhcpSeedOf } from "./service/dhcp_records.ts";
export { cleanupFinalizer, finalizerRemoval } from "./service/finalizers.ts";
export { ServiceAllocations } from "./service/service_allocations.ts";
export {
  dhcpClientAnnotation,
  onRemovalAnnotation,
  poolAnnotation,
  serviceKey,
  splitServiceKey,
  takenOverAnnotation,
} from "./service/service_key.ts";
export type {
  Decision,
  EndpointView,
  ExternalAddresses,
  LocalPod,
  NodeView,
  ReadyPods,
  ServiceEvent,
  ServiceView,
  TraceStep,
} from "./service/types.ts";
export { notShared } from "./sharing.ts";
export type * from "./types.ts";
