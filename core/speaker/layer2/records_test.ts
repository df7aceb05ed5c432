import { describe, expect, test } from "bun:test";
import type { Layer2Event, NodeInterface } from "#core/l2/announcement/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { momentOf } from "#core/time/testing/mod.ts";
import { Layer2Records } from "./records.ts";

const at = (index: number) => `192.0.2.${index}`;
const eth = (index: number, more: Partial<NodeInterface> = {}): NodeInterface => ({
  ...{ name: `eth${index}`, mac: `02:00:00:00:00:0${index}`, families: ["ipv4"], faults: {} },
  ...more,
});
const elected = (services: string[], allowed: string[] = []): Layer2Event => ({
  ...{ type: "elected", services, allowed, needsProbe: false },
});
const sent = (...on: NodeInterface[]): Layer2Event => ({ type: "sent", on, at: 1 });

function announcing() {
  const records = new Layer2Records("node1");
  records.setInterfaces([eth(0), eth(1)], momentOf(0));
  records.apply(
    [
      [at(1), elected(["shop/web"])],
      [at(1), sent(eth(0), eth(1))],
      [at(2), elected(["shop/web", "shop/dns"], ["eth1"])],
      [at(2), sent(eth(1))],
      [at(3), elected(["shop/db"], ["eth2"])],
    ],
    momentOf(1),
  );
  return records;
}
const states = (records: Layer2Records) => records.list().map(({ state }) => state);

describe("Layer2Records", () => {
  test("a new interface leaves announced addresses as they are, and their rows", () => {
    const records = announcing();
    const [row] = records.list();
    records.setInterfaces([eth(0), eth(1), eth(7)], momentOf(2));
    records.setSpeakerMacs(new Set(["02:00:00:00:00:99"]), momentOf(2));
    expect(records.list()[0]).toBe(row);
  });

  test("follow interfaces: only addresses that it concerns are looked at", () => {
    const records = announcing();
    expect(states(records)).toEqual(["announced", "announced", "blocked"]);
    expect(records.setInterfaces([eth(0), eth(1)], momentOf(2)).updates).toEqual([]);
    const gone = records.setInterfaces([eth(0)], momentOf(3));
    expect(gone.updates.map(({ address }) => address)).toEqual([at(1), at(2), at(3)]);
    expect(states(records)).toEqual(["announced", "blocked", "blocked"]);
    expect(records.get(at(1))?.sentOn.map(({ name }) => name)).toEqual(["eth0"]);
    // A new interface helps addresses that wait for one.
    const come = records.setInterfaces([eth(0), eth(2)], momentOf(4));
    expect(come.updates.map(({ address }) => address)).toEqual([at(2), at(3)]);
    expect(states(records)).toEqual(["announced", "blocked", "pending"]);
    records.setInterfaces([eth(0, { faults: { ipv4: "deaf" } }), eth(2)], momentOf(5));
    expect(states(records)).toEqual(["blocked", "blocked", "pending"]);
  });

  test("a node without any interface announces nothing", () => {
    const records = new Layer2Records("node1");
    records.apply([[at(1), elected(["shop/web"])]], momentOf(1));
    expect(states(records)).toEqual(["pending"]);
    records.setInterfaces([], momentOf(2));
    expect(states(records)).toEqual(["blocked"]);
  });

  test("know the addresses of each Service, also when these change hands", () => {
    const records = announcing();
    const of = (service: string) => records.ofService(service).map(({ address }) => address);
    expect([of("shop/web"), of("shop/dns")]).toEqual([[at(1), at(2)], [at(2)]]);
    records.apply([[at(2), elected(["shop/dns"])]], momentOf(2));
    expect([of("shop/web"), of("shop/dns"), of("shop/none")]).toEqual([[at(1)], [at(2)], []]);
  });

  test("return all orders, and report when they change", () => {
    const records = announcing();
    expect(records.orders()).toEqual([
      { address: at(1), interfaces: [] },
      { address: at(2), interfaces: ["eth1"] },
      { address: at(3), interfaces: ["eth2"] },
    ]);
    expect(records.apply([[at(1), elected(["shop/web"])]], momentOf(2)).areOrdersChanged).toBe(false);
    const why = { code: "move.withdrawn", params: {} } as const;
    const lostElection: Layer2Event = {
      type: "lost-election",
      why,
      to: "node2",
      canTake: true,
      isUnwanted: false,
    };
    expect(records.apply([[at(1), lostElection]], momentOf(3)).areOrdersChanged).toBe(true);
    expect(records.orders()[0]).toEqual({ address: at(1), interfaces: [], yieldingTo: "node2" });
    records.apply([[at(1), { type: "released", to: "node2" }]], momentOf(4));
    expect(records.orders().length).toBe(2);
  });

  test("drop withdrawn addresses after their time", () => {
    const records = announcing();
    const why = { code: "move.withdrawn", params: {} } as const;
    records.apply(
      [[at(1), { type: "lost-election", why, canTake: false, isUnwanted: true }]],
      momentOf(1_000),
    );
    expect(records.nextDeadline()).toBe(16_000);
    records.tick(momentOf(15_999));
    expect(records.get(at(1))?.state).toBe("withdrawn");
    expect(records.tick(momentOf(16_000)).updates).toMatchObject([{ address: at(1) }]);
    expect([records.get(at(1)), records.nextDeadline()]).toEqual([undefined, Infinity]);
  });
});

describe("the outcome of an event", () => {
  const nothing = { areOrdersChanged: false, changes: [], updates: [] };
  const why = reason("move.withdrawn");
  const lostElection = (canTake: boolean): Layer2Event => ({
    type: "lost-election",
    why,
    to: "node2",
    canTake,
    isUnwanted: false,
  });

  test("is empty if nothing changed", () => {
    const records = announcing();
    expect(records.setInterfaces([eth(0), eth(1)], momentOf(2))).toEqual(nothing);
    for (const index of [1, 3, 9])
      expect(records.apply([[at(index), { type: "recheck" }]], momentOf(2))).toEqual(nothing);
    expect(records.apply([["no address", elected(["shop/web"])]], momentOf(2))).toEqual(nothing);
  });

  test("has the record before and after", () => {
    const records = announcing();
    expect(records.apply([[at(1), elected(["shop/new"])]], momentOf(2)).updates).toMatchObject([
      { address: at(1), before: { services: ["shop/web"] }, after: { services: ["shop/new"] } },
    ]);
    expect(records.ofService("shop/none")).toEqual([]);
  });

  test.each<Partial<NodeInterface>>([
    { name: "lan0" },
    { mac: "02:00:00:00:00:77" },
    { families: ["ipv4"] },
    { faults: { ipv6: "no answer" } },
  ])("has an IPv6 address whose interface changes to %j", (change) => {
    const dual = eth(0, { families: ["ipv4", "ipv6"] });
    const records = new Layer2Records("node1");
    records.setInterfaces([dual], momentOf(0));
    for (const event of [elected(["shop/web"]), sent(dual)]) records.apply([["fd00::1", event]], momentOf(1));
    expect(records.setInterfaces([{ ...dual, ...change }], momentOf(2)).updates).toHaveLength(1);
    expect(states(records)).not.toContain("announced");
  });

  test("has a conflict, which ends when the other host turns out to be a speaker", () => {
    const records = announcing();
    const conflict = { mac: eth(9).mac, ownMac: eth(0).mac, interface: "eth0", phase: "owned" } as const;
    expect(records.apply([[at(1), { type: "conflict", conflict, at: 2 }]], momentOf(2))).toMatchObject({
      areOrdersChanged: false,
      changes: [{ kind: "conflict", to: "node1" }],
      updates: [{ address: at(1) }],
    });
    expect(records.conflicts()).toMatchObject([conflict]);
    records.setSpeakerMacs(new Set([conflict.mac]), momentOf(3));
    expect(records.conflicts()).toEqual([]);
  });

  test("shows in the list: interfaces while the address is answered, and the next announcer", () => {
    const records = announcing();
    records.apply([[at(2), lostElection(true)]], momentOf(2));
    expect(records.list().map(({ protocol, interfaces, to }) => [protocol, interfaces, to])).toEqual([
      ["layer2", ["eth0", "eth1"], undefined],
      ["layer2", ["eth1"], "node2"],
      ["layer2", undefined, undefined],
    ]);
  });

  test("shows in the orders: a new address is probed for", () => {
    const records = new Layer2Records("node1");
    records.apply([[at(1), { type: "elected", services: [], allowed: [], needsProbe: true }]], momentOf(1));
    expect(records.orders()).toStrictEqual([{ address: at(1), interfaces: [], needsProbe: true }]);
  });

  test("withdrawn addresses are forgotten one after the other", () => {
    const records = announcing();
    for (const index of [1, 2, 3]) records.apply([[at(index), lostElection(false)]], momentOf(index));
    records.tick(momentOf(15_001));
    expect([[...records.values()].length, records.nextDeadline()]).toEqual([2, 15_002]);
  });
});

test("an address that turns out to be the gateway's is given up, and is probed for once it no longer is", () => {
  const records = announcing();
  expect(records.setGateways([at(1)], momentOf(2)).areOrdersChanged).toBeTrue();
  expect(records.get(at(1))).toMatchObject({
    state: "blocked",
    why: { code: "conflict.gateway" },
    sentOn: [],
  });
  expect(records.orders().map(({ address }) => address)).toEqual([at(2), at(3)]);
  expect(records.setGateways([at(9)], momentOf(3)).areOrdersChanged).toBeTrue();
  expect(records.orders()).toContainEqual({ address: at(1), interfaces: [], needsProbe: true });
});
