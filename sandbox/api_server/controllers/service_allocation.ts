import { holdingsOf, type ServiceAllocator } from "../kinds/mod.ts";
import type { ApiContext } from "../operations/mod.ts";

/** Keeps the allocated clusterIPs and node ports in step with the stored Services. */
export function runServiceAllocation({ store }: ApiContext, allocator: ServiceAllocator): void {
  const services = store.collection("services");
  for (const { object } of services.list()) allocator.take(holdingsOf(object));
  services.subscribe({}, ({ type, before, after }) => {
    if (before !== undefined) allocator.release(holdingsOf(before.object));
    if (type !== "DELETED") allocator.take(holdingsOf(after.object));
  });
}
