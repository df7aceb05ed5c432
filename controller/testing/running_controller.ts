import { spyOn } from "bun:test";
import { configOf } from "#core/cluster/testing/mod.ts";
import { type Connection, resources } from "#k8s/mod.ts";
import { ManualClock, MemoryApi } from "#k8s/testing/mod.ts";
import { runController } from "../controller.ts";
import { EventLoop } from "../event_loop.ts";
import { olderFormat, recentFormat } from "../history/mod.ts";
import { incidentsFormat } from "../incidents/mod.ts";
import type { ControllerOptions } from "../options.ts";
import { parsePublishedReports, reportsAnnotation } from "../reading/published_reports.ts";

const namespace = "metallb-system";

/** A whole controller that leads, on a manual clock and with an API server in memory. Its pool begins at 192.0.2.1. */
export async function runningController(options: Partial<ControllerOptions> = {}) {
  const [client, clock] = [new MemoryApi(), new ManualClock()];
  const pool = configOf("IPAddressPool", "lan", { addresses: ["192.0.2.1-192.0.2.9"] });
  client.put(resources.ipAddressPools, { ...pool });
  client.put(resources.l2Advertisements, { ...configOf("L2Advertisement", "lan", {}) });
  for (const { configMap: name } of [incidentsFormat, recentFormat, olderFormat])
    client.put(resources.configMaps, { metadata: { name, namespace } });
  const connection: Partial<Connection> = { client, namespace, ask: async () => {} };
  const sending = spyOn(EventLoop.prototype, "send");
  const controller = await runController(
    {
      ...{ hostname: "127.0.0.1", port: 0, podName: "controller-0" },
      ...{ loadBalancerClass: "", logLevel: "none", version: "test", ...options },
    },
    { clock, connect: async () => connection as Connection },
  );
  const loop = sending.mock.contexts[0] as EventLoop;
  sending.mockRestore();
  await clock.advance(10_000);
  return {
    ...{ client, clock, loop, stop: controller.stop },
    /** Returns the address that the new Service gets. */
    async addService(name: string): Promise<string | undefined> {
      const spec = { type: "LoadBalancer", clusterIPs: ["10.96.0.9"], ports: [{ port: 80 }] };
      client.put(resources.services, { metadata: { name, namespace: "default" }, spec });
      await clock.advance(0);
      const { status } = await client.get(resources.services, name, "default");
      return Object(status).loadBalancer?.ingress?.[0]?.ip;
    },
    metrics: async () => await (await fetch(`http://127.0.0.1:${controller.port}/metrics`)).text(),
    async published() {
      const { metadata } = await client.get(resources.configurationStates, "controller", namespace);
      return parsePublishedReports(metadata.annotations?.[reportsAnnotation]);
    },
  };
}
