// @lane background
/** What `metallb status` says in safe mode. The simulator also checks that the API and the console name the same problems. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { limitMs } from "./sim_command.ts";
import { startTracer } from "./tracer.ts";

setDefaultTimeout(limitMs);
const trace = startTracer();
const setup = [
  { set: "pool", name: "lan", to: { first: 1, last: 1 } },
  { set: "l2", name: "l2", to: { pools: ["lan"] } },
  { set: "endpoints", name: "web", to: { nodes: ["node1", "node2"] } },
  { set: "service", name: "web", to: { families: ["IPv4"], port: 80 } },
];

test("status shows that all speakers are in safe mode, and no other problem", async () => {
  const actions = [
    { atMs: 0, fault: "safe-mode", forMs: 40_000 },
    { atMs: 30_000, fault: "status", forMs: 0 },
  ];
  const output = await trace({ seed: 1, nodes: 3, controllers: 1, restMs: 0, setup, episodes: [actions] });
  expect(output).toContain("Safe mode: entered by 3 of 3 speakers");
  expect(output).toContain("The speakers have no nftables tables, routes or routing rules in the kernel.");
  expect(output.match(/(?<=problems\.md#)[\w.-]+/g)).toEqual(["safe-mode.on"]);
});
