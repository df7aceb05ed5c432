import { expect, test } from "bun:test";
import { checkGracefulShutdown } from "./graceful_shutdown.ts";

const configs = {
  usual: { shutdownGracePeriod: "0s" },
  graceful: { shutdownGracePeriod: "30s" },
  byPriority: { shutdownGracePeriod: "0s", shutdownGracePeriodByPodPriority: [{ priority: 0 }] },
};
const kubeletConfig = async (node) =>
  configs[node] ? { kubeletconfig: configs[node] } : Promise.reject(new Error("forbidden"));

test("only the nodes that are known to lack a grace period are named", async () => {
  expect(await checkGracefulShutdown({ kubeletConfig }, [...Object.keys(configs), "hidden"])).toEqual([
    { code: "nodes.abrupt-shutdown", values: { nodes: "usual" } },
  ]);
  expect(await checkGracefulShutdown({ kubeletConfig }, ["graceful", "hidden"])).toEqual([]);
});
