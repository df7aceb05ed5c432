/** docs/sandbox.md: two annotations give the Pods their Service's address. */
import { expect, test } from "bun:test";
import { eventually } from "../support/eventually.ts";
import { must } from "../support/run.ts";
import { FailoverEnvironment, lacking } from "./failover/environment.ts";

test.skipIf(lacking !== undefined)(
  `a station sees the nodes' addresses, and with both annotations the Service's${lacking ? ` (needs ${lacking})` : ""}`,
  async () => {
    const env = await FailoverEnvironment.start();
    try {
      const kubectl = (...args: string[]) =>
        must(["kubectl", "--kubeconfig", env.cluster.kubeconfig, ...args]);
      await kubectl("apply", "-f", `${import.meta.dir}/../../docs/examples/layer2.yaml`);
      await kubectl("scale", "deployment", "metallb-demo", "--replicas=3");
      const untilSeen = (expected: string[]) =>
        eventually(
          `30 calls from three nodes have the sources ${expected}`,
          async () => {
            const address = await kubectl("get", "service", "metallb-demo", "-o=jsonpath={..ingress[0].ip}");
            const urls = Array(30).fill(`http://${address || "192.168.1.240"}/call/192.168.1.5`);
            const flags = ["--max-time", "2", "--fail-early", "--header", "Connection: close"];
            const { stdout } = await env.lan.run("client", "curl", ...flags, ...urls);
            const calls = [...stdout.matchAll(/on (node\d) called \S+ which saw (\S+)/g)];
            const [nodes, sources] = [1, 2].map((at) => [...new Set(calls.map((call) => call[at]))].sort());
            return calls.length === 30 && nodes.length === 3 && `${sources}` === `${expected}` && address;
          },
          40_000,
          300,
        );
      const ofNodes = ["192.168.1.11", "192.168.1.12", "192.168.1.13"];
      const address = await untilSeen(ofNodes);
      await kubectl(
        "-n",
        "metallb-system",
        "annotate",
        "ipaddresspool",
        "--all",
        "metallb.io/allow-egress=true",
      );
      await kubectl("annotate", "service", "metallb-demo", "metallb.io/egress=true");
      expect(await untilSeen([address])).toBe(address);
      await kubectl("annotate", "service", "metallb-demo", "metallb.io/egress-");
      await untilSeen(ofNodes);
    } finally {
      await env.stop();
    }
  },
  180_000,
);
