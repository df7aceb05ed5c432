import { describe, expect, test } from "bun:test";
import type { ServiceView } from "#core/ipam/mod.ts";
import { reason } from "#core/reason/mod.ts";
import { ManualClock } from "#k8s/testing/mod.ts";
import { ServiceEvents } from "./service_events.ts";

function open() {
  const clock = new ManualClock();
  const recorded: string[] = [];
  const events = new ServiceEvents({
    recorder: {
      record: ({ kind, namespace, name }, type, reason, message) => {
        recorded.push(`${type} ${reason} ${kind} ${namespace}/${name}: ${message}`);
      },
    },
    node: "node1",
    service: (key) =>
      key === "shop/gone" ? undefined : ({ namespace: "shop", name: key.slice(5), uid: "u" } as ServiceView),
    clock,
  });
  return { clock, recorded, events };
}

const conflict = {
  address: "192.0.2.1",
  mac: "02:00:00:00:00:99",
  ownMac: "02:00:00:00:00:01",
  interface: "eth0",
  phase: "owned",
  since: 0,
  lastAt: 0,
} as const;

describe("ServiceEvents", () => {
  test("nodeAssigned is MetalLB's, word for word", () => {
    const { recorded, events } = open();
    events.nodeAssigned("shop/web", "layer2");
    events.nodeAssigned("shop/gone", "layer2");
    expect(recorded).toEqual([
      'Normal nodeAssigned Service shop/web: announcing from node "node1" with protocol "layer2"',
    ]);
  });

  test("announceFailed has the reason", () => {
    const { recorded, events } = open();
    const why = reason("state.no-such-interface", { node: "node1", wanted: "eth7, bond0", present: "eth0" });
    events.announceFailed(["shop/web"], why);
    expect(recorded).toEqual([
      "Warning announceFailed Service shop/web: not announced: node1 has no usable interface of those that the L2Advertisements name (eth7, bond0); usable there: eth0",
    ]);
  });

  test("announcerLost names the lost node, its successor and the duration", () => {
    const { recorded, events } = open();
    events.announcerLost(["shop/web", "shop/dns"], { address: "192.0.2.1", from: "node2", tookMs: 612 });
    expect(recorded[0]).toBe(
      'Warning announcerLost Service shop/web: node "node1" no longer hears node "node2", and announces 192.0.2.1 since 0.61 s after its last sign of life',
    );
    expect(recorded.length).toBe(2);
  });

  test("a node that led thousands of Services and dies makes no storm of events", () => {
    const { recorded, events } = open();
    const services = Array.from({ length: 10_000 }, (_, index) => `shop/s${index}`);
    for (const service of services)
      events.announcerLost([service], { address: "192.0.2.1", from: "node2", tookMs: 600 });
    expect(recorded.length).toBe(100);
  });

  test("addressConflict names both MACs, once in ten minutes for each address and host", async () => {
    const { clock, recorded, events } = open();
    for (let second = 0; second < 1_260; second++) {
      events.addressConflict(["shop/web"], conflict);
      await clock.advance(1_000);
    }
    expect(recorded.length).toBe(3);
    expect(recorded[0]).toStartWith("Warning addressConflict Service shop/web: ");
    for (const word of [conflict.mac, conflict.ownMac, conflict.address, "node1", "eth0"])
      expect(recorded[0]).toContain(word);
    events.addressConflict(["shop/web"], { ...conflict, mac: "02:00:00:00:00:98" });
    expect(recorded.length).toBe(4);
  }, 60_000);

  test("a conflict found by the probe names what the address waits for", () => {
    const { recorded, events } = open();
    events.addressConflict(["shop/web"], { ...conflict, phase: "probe" });
    expect(recorded[0]).toContain("is announced once that host stops using it");
  });
});
