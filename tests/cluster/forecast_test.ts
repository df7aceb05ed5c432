// @lane cluster
/** docs/forecast.md: what `status` and `explain` said before a power cut, beside what clients lost. Each test has a cluster of its own. */
import { describe, expect, onTestFinished, setDefaultTimeout, test } from "bun:test";
import { callersOf } from "../bench/kubernetes/callers.ts";
import { Installed, type InstallOptions } from "../bench/kubernetes/installed.ts";
import { ownPrograms } from "../bench/kubernetes/programs.ts";
import { electionOrder } from "../e2e/support/election_order.ts";
import { shapes } from "../network/shapes.ts";
import { eventually } from "../support/eventually.ts";
import { Cluster, patienceMs } from "./harness/cluster.ts";
import { missingPrograms } from "./harness/control_plane.ts";
import { dnsAddress, installDns } from "./harness/dns.ts";
import { webImage } from "./harness/images.ts";
import { listOf, metallb, routerPeers, web } from "./harness/objects.ts";
import { type NodeName, nodes } from "./harness/plan.ts";
import { leadingServer } from "./harness/servers.ts";
import { Terminal } from "./harness/terminal.ts";

setDefaultTimeout(8 * patienceMs);
const lacking = Cluster.missing() ?? missingPrograms("coredns");
/** An outage has ended after so long without a loss. Later ones reuse the source port of a lost request. */
const calmMs = 10_000;

const lan = Array.from({ length: 40 }, (_, at) => `192.168.1.${200 + at}`);
const announcedBy = (node: NodeName) => lan.filter((each) => electionOrder(each, nodes)[0] === node);
const addresses = {
  spread: announcedBy("node1")[0],
  local: announcedBy("node1")[1],
  front: announcedBy("node1")[2],
  elsewhere: announcedBy("node3")[0],
  pinned: "192.168.1.250",
  "with-bfd": "fd00:9::1",
  "without-bfd": "10.9.0.1",
};
const clusterIp = "10.96.0.80";
const service = (name: string, spec: object = {}) => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name, annotations: { "metallb.io/loadBalancerIPs": addresses[name] } },
  spec: { type: "LoadBalancer", selector: { app: "web" }, ports: [{ port: 80 }], ...spec },
});
const advertised = (
  kind: string,
  name: string,
  spec: object,
  range = `${addresses[name]}-${addresses[name]}`,
) => [
  metallb("IPAddressPool", name, { addresses: [range] }),
  metallb(kind, name, { ipAddressPools: [name], ...spec }),
];
const objects = [
  ...advertised("L2Advertisement", "lan", {}, `${lan[0]}-${lan.at(-1)}`),
  ...nodes.map((node) => web(node)),
  service("spread", { clusterIP: clusterIp }),
  service("local", { externalTrafficPolicy: "Local" }),
  service("elsewhere", { externalTrafficPolicy: "Local" }),
];

/** By default, the controllers run on node3. */
async function install(name: string, options: InstallOptions = {}): Promise<Installed> {
  const installed = await Installed.start((await ownPrograms())[name], objects, [addresses.spread], options);
  onTestFinished(() => installed.cluster.remove());
  return installed;
}

async function said(cluster: Cluster, command: string) {
  using terminal = new Terminal(cluster);
  return JSON.parse((await terminal.tryRun(`metallb ${command} --json`)).stdout);
}

/** `causes`: by Service, or for `dns`, or for calls to the `cluster` IP. */
async function powerCut(
  { cluster }: Installed,
  node: NodeName,
  causes: Record<string, string | undefined>,
  seconds: number,
) {
  const costOf = async (name: string) => {
    const { forecast } = await said(cluster, name in addresses ? `explain default/${name}` : "status");
    const { costs = [] } = forecast.nodes.find((row) => row.node === node) ?? {};
    const cost = costs.find(
      ({ isDns, count }) => name in addresses || (name === "dns" ? isDns : count === 0),
    );
    expect(cost?.cause, name).toBe(causes[name]);
    // Without an API server nothing can be changed, but calls go on if the speakers avoid the dead Pods.
    return { name, seconds: cost && !cost.avoidsDeadPods ? (cost.seconds ?? Infinity) : 0 };
  };
  const rows = [];
  for (const name of Object.keys(causes))
    rows.push(await eventually(`the forecast of ${name}`, () => costOf(name), patienceMs, 2_000));
  const inside = { dns: { addresses: [dnsAddress], isDns: true }, cluster: { addresses: [clusterIp] } };
  const survivor = nodes.findLast((each) => each !== node);
  const calls = rows.map(({ name }) =>
    name in addresses ? { addresses: [addresses[name]] } : { ...inside[name], on: survivor },
  );
  await cluster.exec("client", "ip", "neighbour", "flush", "all");
  const callers = await callersOf(
    cluster,
    calls.map((each) => ({ ...each, everyMs: 200 })),
  );
  await callers.begin();
  await Bun.sleep(3_000);
  const cutAt = Date.now();
  await Promise.all([cluster.stop(node), Bun.sleep(seconds * 1_000)]);
  for (const [at, lost] of (await callers.end()).entries()) {
    const lastMs = lost.reduce(
      (last, each) => (each - cutAt - last < calmMs ? Math.max(last, each - cutAt) : last),
      0,
    );
    rows[at].measured = lastMs > seconds * 1_000 - calmMs ? Infinity : lastMs / 1_000;
    console.log(
      `${rows[at].name}: ${causes[rows[at].name]}, forecast ${rows[at].seconds} s, measured ${rows[at].measured} s`,
    );
  }
  // The machine may be busy, so these bounds only tell the lengths apart.
  for (const { name, seconds: forecast, measured } of rows) {
    expect(measured, name).toBeLessThanOrEqual(1.2 * forecast + 4);
    expect(measured, name).toBeGreaterThanOrEqual(forecast / 2 - 2);
  }
}

describe.skipIf(lacking !== undefined)(
  `the forecast and a power cut${lacking ? ` (needs ${lacking})` : ""}`,
  () => {
    test("with one Pod each for the ingress and the DNS, as in K3s, and after the remedies", async () => {
      const installed = await install("recommended");
      const { cluster } = installed;
      await cluster.kubectl("cordon", "node2", "node3");
      await cluster.kubectl("create", "deployment", "front", `--image=${webImage}`);
      await installDns(cluster);
      await cluster.kubectl("uncordon", ...nodes);
      await cluster.apply(
        listOf([
          metallb("BFDProfile", "usual", {}),
          routerPeers()[0],
          routerPeers({ bfdProfile: "usual" })[1],
          ...advertised("BGPAdvertisement", "without-bfd", { peers: ["ipv4"] }),
          ...advertised("BGPAdvertisement", "with-bfd", { peers: ["ipv6"] }),
          ...advertised("L2Advertisement", "pinned", {
            nodeSelectors: [{ matchLabels: { "kubernetes.io/hostname": "node1" } }],
          }),
          service("front", { selector: { app: "front" } }),
          service("pinned"),
          service("without-bfd"),
          service("with-bfd", { ipFamilies: ["IPv6"] }),
        ]),
      );
      const ofBgp = { "with-bfd": "failover", "without-bfd": "no-bfd" };
      const ofLayer2 = { spread: "failover", elsewhere: undefined, pinned: "only-announcer" };
      await powerCut(
        installed,
        "node1",
        { ...ofBgp, ...ofLayer2, front: "only-pods", dns: "only-pods" },
        385,
      );

      const costs = (await said(cluster, "status")).forecast.nodes.flatMap((row) => row.costs);
      using terminal = new Terminal(cluster);
      await cluster.start("node1");
      await installed.recover();
      // So node1 gets one of the two Pods.
      await cluster.kubectl("cordon", "node2");
      for (const command of costs.flatMap(({ commands = [] }) => commands)) await terminal.run(command);
      await cluster.kubectl("rollout", "status", "deployment/front");
      await cluster.kubectl("-n=kube-system", "rollout", "status", "deployment/coredns");
      await cluster.kubectl("uncordon", "node2");
      await installed.recover();
      await powerCut(installed, "node1", { front: "failover", dns: "failover" }, 20);
    });

    test("with the default settings", async () => {
      await powerCut(await install("default"), "node1", { spread: "dead-pods", local: "takeover-waits" }, 75);
    });

    test.each([
      ["one-server", "only-api-server", 90],
      ["three-servers", undefined, 50],
    ])("with Pods on the control plane nodes of the shape %s", async (shape, cause, seconds) => {
      const installed = await install("recommended", { shape: shapes[shape], spreadsControllers: true });
      await powerCut(
        installed,
        await leadingServer(installed.cluster),
        { spread: "failover", cluster: cause },
        seconds,
      );
    });
  },
);
