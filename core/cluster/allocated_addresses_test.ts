import { describe, expect, test } from "bun:test";
import type { Pool } from "#core/config/mod.ts";
import { onRemovalAnnotation, poolAnnotation, type ServiceView } from "#core/ipam/mod.ts";
import { type IpAddress, parseAddress } from "#core/net/mod.ts";
import { AllocatedAddresses } from "./allocated_addresses.ts";

const [own, second, foreign] = ["192.168.1.240", "192.168.1.241", "192.168.1.11"];
const fromLan = { [poolAnnotation]: "lan" };
const kept = { ...fromLan, [onRemovalAnnotation]: "keep" };

function pool(addresses: readonly string[], more: Partial<Pool> = {}): Pool {
  const ranges = addresses
    .map((text) => parseAddress(text) as IpAddress)
    .map((first) => ({ first, last: first }));
  return { name: "lan", labels: {}, ranges, autoAssign: true, avoidBuggyIPs: false, ...more };
}

/** A speaker with one Service. `sees` returns the addresses that it announces. */
function speaker(...pools: Pool[]) {
  const allocated = new AllocatedAddresses();
  allocated.setPools(pools);
  let last: ServiceView | undefined;
  const sees = (ingress: string[], annotations: object = fromLan, more: Partial<ServiceView> = {}) => {
    const view = { uid: "1", type: "LoadBalancer", ingress, annotations, ...more } as ServiceView;
    last = allocated.filter("default/web", view, last);
    return last?.ingress;
  };
  return { sees, setPools: (...next: Pool[]) => allocated.setPools(next) };
}

const outside: [string, Pool[], object][] = [
  ["the pool shrank and keeps", [pool([second])], kept],
  ["the pool is deleted and keeps", [], kept],
  ["the pool is lost or rejected", [], fromLan],
  ["the pool lacks its leases", [pool([], { dhcp: { interface: "eth0" } })], fromLan],
  ["the pool lacks its prefix", [pool([], { prefix: { interface: "eth0", graceMs: 0 } })], fromLan],
];

describe.each(outside)("%s", (_, pools, annotations) => {
  test("a running speaker announces the Service's own address, whatever another program writes", () => {
    const { sees, setPools } = speaker(pool([own, second]));
    sees([own], annotations);
    setPools(...pools);
    for (const written of [[own, foreign], [foreign], [], [own]])
      expect(sees(written, annotations)).toEqual(written.filter((address) => address === own));
  });

  test.each(["controller", undefined] as const)(
    "a speaker that starts trusts a status by %p",
    (statusWriter) => {
      const { sees } = speaker(...pools);
      expect(sees([own], annotations, statusWriter && { statusWriter })).toEqual([own]);
      expect(sees([foreign], annotations)).toEqual([]);
    },
  );

  test("a speaker that starts with another program's status waits for the controller's", () => {
    const { sees } = speaker(...pools);
    expect(sees([foreign], annotations, { statusWriter: "other" })).toEqual([]);
    expect(sees([foreign], annotations)).toEqual([]);
    expect(sees([own], annotations)).toEqual([own]);
    expect(sees([foreign], annotations)).toEqual([]);
  });

  test("a new Service with copied annotations gets no address from another program", () => {
    const { sees } = speaker(...pools);
    sees([own], annotations);
    sees([], annotations, { uid: "2" });
    expect(sees([own, foreign], annotations, { uid: "2" })).toEqual([]);
  });
});

test("an address of a pool counts whoever wrote it, because the controller adopts it", () => {
  expect(speaker(pool([own])).sees([foreign, own], {}, { statusWriter: "other" })).toEqual([own]);
});

test("a pool that keeps nothing has no address outside it", () => {
  const { sees } = speaker(pool([own]));
  sees([foreign], fromLan, { statusWriter: "other" });
  expect(sees(["192.168.1.12"])).toEqual([]);
});

test("an address that the controller released is not its own any more", () => {
  const { sees, setPools } = speaker(pool([own]));
  sees([own]);
  setPools(pool([second]));
  sees([], {});
  sees([second]);
  expect(sees([own])).toEqual([]);
});

test("an address in a former prefix counts during the grace period", () => {
  const state = { current: "2001:db8:b::/64", former: { "2001:db8:a::/64": 1 }, seen: [] };
  const { sees } = speaker(pool(["2001:db8:b::1"], { prefix: { interface: "eth0", graceMs: 1, state } }));
  const written = ["2001:db8:b::1", "2001:db8:a::1", "2001:db8:c::1"];
  expect(sees(written, fromLan, { statusWriter: "other" })).toEqual(written.slice(0, 2));
});
