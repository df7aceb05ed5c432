import { resources } from "#k8s/mod.ts";
import { readManifest, resourceOf } from "../../objects.ts";
import type { World } from "../world/world.ts";

/** A write may be under way when the node returns. */
const lateMs = 500;

/**
 * Gives the Service `web` a Pod on each node, and the controllers the right to mark them. No Pod is marked while most other nodes
 * reach its node. No kubelet writes these Pods, so only a controller takes a mark off.
 */
export async function watchMarks(world: World): Promise<void> {
  const { scheduler, nodes, lan } = world;
  const { client } = world.api.server;
  for (const object of readManifest("manifests/marked-pods/rights.yaml"))
    await client.create(resourceOf(object), object);
  const metadata = {
    namespace: "default",
    labels: { app: "web" },
    annotations: { "metallb.io/mark-when-dead": "true" },
  };
  for (const { name } of nodes) {
    const spec = { nodeName: name, containers: [{ name: "web", image: "web" }] };
    await client.create(resources.pods, { metadata: { ...metadata, name }, spec });
    const status = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] };
    await client.patch(resources.pods, { name, namespace: "default", subresource: "status" }, "merge", {
      status,
    });
  }
  const lostAt = new Map<string, number>();
  setInterval(() => {
    for (const node of nodes)
      if (nodes.filter((other) => other !== node && lan.reaches(other, node)).length * 2 < nodes.length)
        lostAt.set(node.name, scheduler.nowMs);
  }, 100);
  void world.follow(resources.pods, ({ metadata: { name, namespace }, status }) => {
    if (namespace !== "default") return;
    const isMarked = status.conditions[0].status === "False";
    scheduler.trace("pod", `${name} is ${isMarked ? "marked" : "ready"}`);
    if (isMarked && scheduler.nowMs - (lostAt.get(name) ?? 0) > lateMs)
      scheduler.fail("marks-only-dead", `the Pod on ${name} is marked, although most nodes reach it`);
  });
}
