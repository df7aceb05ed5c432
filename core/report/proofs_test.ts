import { describe, expect, test } from "bun:test";
import { graceMs } from "#core/cluster/mod.ts";
import { announcement, configOf, TestCluster } from "#core/cluster/testing/mod.ts";
import { isProbed } from "./proofs.ts";

const address = "192.0.2.1";
const service = "default/web";

function clusterWithPodsOn(nodes) {
  const pool = configOf("IPAddressPool", "public", { addresses: [`${address}/32`] });
  return new TestCluster()
    .speaker("node1")
    .configure(pool, configOf("L2Advertisement", "all", {}))
    .lead()
    .service("web", {}, nodes);
}

describe("isProbed()", () => {
  const isDone = ({ state }) => isProbed(state, service, "new");
  const served = (request) => ({
    announcements: [announcement(address)],
    proofs: [{ service, address, result: "answers", since: 1, probe: { request, at: 1 } }],
  });

  test("waits for a node that is about to announce the Service, and then for its result", () => {
    const cluster = clusterWithPodsOn(["node1"]);
    expect(isDone(cluster)).toBe(false);
    expect(isDone(cluster.speaker("node1", served("old")))).toBe(false);
    expect(isDone(cluster.speaker("node1", served("new")))).toBe(true);
  });

  test("stops waiting when the announcement is overdue", () => {
    expect(isDone(clusterWithPodsOn(["node1"]).pass(graceMs.passing + 1_000))).toBe(true);
  });

  test("does not wait for a Service that no node can announce", () => {
    expect(isDone(clusterWithPodsOn([]))).toBe(true);
  });
});
