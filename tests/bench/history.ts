/** How many bytes one change costs in etcd once the stored history is full. A whole controller runs on virtual time. */
import { configOf } from "#core/cluster/testing/mod.ts";
import { resources } from "#k8s/mod.ts";
import { runningController } from "../../controller/testing/running_controller.ts";
import { table } from "./measure.ts";

const [services, changes, changeEveryMs] = [1_000, 200, 10_000];
const { client, clock, stop } = await runningController();
client.put(resources.ipAddressPools, configOf("IPAddressPool", "wide", { addresses: ["10.0.0.0/16"] }));

const sizes: number[] = [];
const patch = client.patch.bind(client);
client.patch = (resource, target, type, body, options) => {
  if (target.name.startsWith("metallb-history"))
    sizes.push(Buffer.from(body.binaryData["format-1.json.gz"], "base64").length);
  return patch(resource, target, type, body, options);
};

function createService(): void {
  const metadata = {
    name: `app-${crypto.randomUUID().slice(0, 8)}`,
    namespace: "default",
    uid: crypto.randomUUID(),
  };
  const spec = { type: "LoadBalancer", clusterIPs: ["10.96.0.9"], ports: [{ port: 80 }] };
  client.put(resources.services, { metadata, spec });
}

for (let count = 0; count < services; count++) {
  createService();
  await clock.advance(10);
}
await clock.advance(60_000);
sizes.length = 0;
for (let count = 0; count < changes; count++) {
  createService();
  await clock.advance(changeEveryMs);
}
const perChange = sizes.reduce((sum, size) => sum + size, 0) / changes;
table(
  `${services} Services, and then a new one every ${changeEveryMs / 1_000} s`,
  ["kB for each change", "kB of the largest write", "MB a day"],
  [[perChange / 1e3, Math.max(...sizes) / 1e3, (perChange * 86_400_000) / changeEveryMs / 1e6]],
);
await stop();
process.exit(0);
