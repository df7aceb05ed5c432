import { expect } from "bun:test";
import type { ServiceView } from "#core/ipam/mod.ts";
import { parseAddresses } from "#core/net/mod.ts";
import type { World } from "./world.ts";

/** What happens between the deletion of the Services and their return. */
export const pauses = [
  "nothing",
  "a restart",
  "deleted while no controller runs",
  "pools deleted too",
] as const;

/** Deletes all Services of a settled world and creates them again in another order. Each must get the addresses that it had. */
export function reinstall(world: World, pause: (typeof pauses)[number], order: number): void {
  world.writeRecorded();
  const views = [...world.api]
    .filter(([key]) => isOwed(world, key))
    .map(([key, { view }]) => ({ key, view }));
  const { objects } = world;
  world.writeAddressRecord();
  // A waiting Service would rightly take an address that another one releases.
  const owed = views.map(({ key }) => key);
  for (const key of [...world.api.keys().filter((each) => !owed.includes(each)), ...owed]) world.remove(key);
  if (pause !== "deleted while no controller runs") {
    world.deliverAll();
    if (pause === "pools deleted too") world.setPools([]);
    world.writeAddressRecord();
  }
  if (pause !== "nothing") world.restart(order);
  world.setPools(objects);
  const at = order % Math.max(1, views.length);
  for (const { key, view } of [...views.slice(at), ...views.slice(0, at)].toReversed()) {
    world.create(key, { ...view, uid: `${view.uid}+`, ingress: [], annotations: ownAnnotations(view) });
    world.deliverAll();
  }
  const has = (key: string) => world.allocations.decision(key)?.addresses.toSorted();
  expect(views.map(({ key }) => [key, has(key)])).toEqual(
    views.map(({ key, view }) => [key, view.ingress.toSorted()]),
  );
}

/** Whether the Service has what it requests, and its pool would give these addresses to a new Service too. */
function isOwed({ allocations, config, hasIssues }: World, key: string): boolean {
  const { allocator } = allocations;
  const { addresses = [], pool: name } = allocations.decision(key) ?? {};
  const view = allocations.view(key);
  const pool = config.pools.find((each) => each.name === name);
  if (!view || !pool || hasIssues || addresses.length !== view.clusterIPs.length) return false;
  const isOpen = pool.autoAssign || view.annotations["metallb.io/address-pool"] === name;
  const isUncontested = parseAddresses(addresses).every(
    (address) => allocator.poolOf(address) && allocator.reservedFor(address).every((each) => each === key),
  );
  const isElsewhereReserved = allocator.reservations
    .of(key)
    .some((address) => !allocator.holdersOf(address)?.services.includes(key));
  const isMet = allocations.unmetSettings(key).length === 0;
  return isOpen && isUncontested && !isElsewhereReserved && isMet && !pool.policy?.quota;
}

function ownAnnotations({ annotations }: ServiceView): ServiceView["annotations"] {
  return Object.fromEntries(
    Object.entries(annotations).filter(([name]) => !/from-pool$|on-removal$/.test(name)),
  );
}
