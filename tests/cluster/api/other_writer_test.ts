/** A second load balancer writes the status of a Service. The API server's `managedFields` tell which one. */

import { expect, test } from "bun:test";
import { metallbCommand } from "../../program.ts";
import { eventually } from "../../support/eventually.ts";
import { run } from "../../support/run.ts";
import { ControlPlane } from "../harness/control_plane.ts";
import { addressOf, createService, installDefinitions, pool, startController } from "./support.ts";

const lacking = ControlPlane.missing();
const words = /field manager "k3s".*--disable=servicelb/;

test.skipIf(lacking !== undefined)(
  `an event and status name the other writer${lacking ? ` (needs ${lacking})` : ""}`,
  async () => {
    await using plane = await ControlPlane.start();
    await installDefinitions(plane);
    await plane.tryKubectl(["apply", "-f", "-"], pool("lan", "192.0.2.1/32"));
    // `status` believes the reports of the controller that holds the Lease.
    await using _controller = await startController(plane, { leaderElection: { leaseMs: 30_000 } });
    await createService(plane, "web");
    const patch = JSON.stringify({ status: { loadBalancer: { ingress: [{ ip: "198.51.100.1" }] } } });
    const flags = ["--subresource=status", "--type=merge", "--field-manager=k3s"];
    for (let round = 0; round < 3; round++) {
      await eventually(
        "it has our address",
        async () => (await addressOf(plane, "web")) === "192.0.2.1",
        30_000,
      );
      await plane.kubectl("patch", "service", "web", ...flags, "-p", patch);
    }
    const messages = () => plane.kubectl("get", "events", "-o=jsonpath={.items[*].message}");
    await eventually("an event names it", async () => words.test(await messages()), 30_000);
    const status = [...metallbCommand, "status", "--kubeconfig", plane.kubeconfig];
    const printed = async () => (await run(status, { env: { LANG: "C" } })).stdout.replace(/\s+/g, " ");
    // The leader publishes what it knows a moment after the event.
    await eventually("status names it", async () => (await printed()).includes('"k3s"'), 30_000);
    expect(await printed()).toMatch(words);
  },
  180_000,
);
