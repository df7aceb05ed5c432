/** The former load balancer has left its finalizer on a Service. The command that we print ends the deletion. */

import { expect, test } from "bun:test";
import { metallbCommand } from "../../program.ts";
import { eventually } from "../../support/eventually.ts";
import { must, run } from "../../support/run.ts";
import { ControlPlane } from "../harness/control_plane.ts";
import { addressOf, installDefinitions, pool, startController } from "./support.ts";

const cleanup = "service.kubernetes.io/load-balancer-cleanup";
const service = (name: string, finalizers: string[] = []): string =>
  JSON.stringify({
    apiVersion: "v1",
    kind: "Service",
    metadata: { name, finalizers },
    spec: { type: "LoadBalancer", loadBalancerIP: "192.0.2.1", ports: [{ port: 80 }] },
  });
const lacking = ControlPlane.missing();

test.skipIf(lacking !== undefined)(
  `status names each finalizer with a command that removes only that one${lacking ? ` (needs ${lacking})` : ""}`,
  async () => {
    await using plane = await ControlPlane.start();
    await installDefinitions(plane);
    const metallb = async (...command: string[]) =>
      (await run([...metallbCommand, ...command], { env: { ...plane.env, LANG: "C" } })).stdout;
    const commandFor = (finalizer: string, text: string) =>
      text.match(/kubectl -n default patch service old -p '.*?'/g)?.find((each) => each.includes(finalizer));
    await plane.apply(`${pool("lan", "192.0.2.1/32")}\n${service("old", ["example.com/dns", cleanup])}`);
    expect(commandFor(cleanup, await metallb("check", "upgrade"))).toBeDefined();

    await using _controller = await startController(plane);
    await eventually("it has the address", () => addressOf(plane, "old"), 30_000);
    await plane.kubectl("delete", "service", "old", "--wait=false");
    await plane.apply(service("new"));
    for (const finalizer of [cleanup, "example.com/dns"]) {
      const printed = async () => commandFor(finalizer, await metallb("status"));
      const command = await eventually(`status names ${finalizer}`, printed, 60_000, 2_000);
      expect(commandFor(finalizer, await metallb("explain", "new"))).toBe(command);
      expect(await addressOf(plane, "new")).toBe("");
      await must(["sh", "-c", command], { env: plane.env });
    }
    expect(await eventually("the new Service is served", () => addressOf(plane, "new"), 30_000)).toBe(
      "192.0.2.1",
    );
  },
  300_000,
);
