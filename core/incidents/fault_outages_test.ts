import { expect, test } from "bun:test";
import { TestCluster } from "#core/cluster/testing/mod.ts";
import { failoverOutages } from "./fault_outages.ts";

const announcement = (address: string, service: string, since: number) => ({
  address,
  services: [service],
  protocol: "layer2",
  interfaces: [],
  since,
});

test.each([
  ["within the failover delay has had an outage of the Services that it kept", 102_000, ["default/old"]],
  ["after the failover delay has kept none", 110_000, []],
])("a node that returns %s", (_, endedAt, services) => {
  const { state } = new TestCluster().configure().speaker("a", {
    takeover: { delayMs: 5_000, why: { code: "takeover.off", params: {} } },
    announcements: [
      announcement("192.0.2.1", "default/old", 50_000),
      announcement("192.0.2.2", "default/new", 111_000),
    ],
  });
  const fault = { kind: "cut-off", nodes: ["a"], startedAt: 100_000, endedAt, moved: 0 };
  expect(failoverOutages(state, fault, 115_000)).toMatchObject(
    services.map((service) => ({ service, code: "failover.waited", startedAt: 100_000, endedAt })),
  );
});
