/** Every remedy with a button that changes something, pasted as `status` prints it: afterwards a client is answered, or a problem stays. */
import { afterAll, afterEach, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { problemTable } from "#core/problem/mod.ts";
import { reasonText } from "#core/reason/mod.ts";
import { metallb } from "../cluster/harness/objects.ts";
import { metallbCommand } from "../program.ts";
import { eventually } from "../support/eventually.ts";
import { must, run } from "../support/run.ts";
import { FailoverEnvironment, lacking } from "./failover/environment.ts";
import { externalIp } from "./support/observe.ts";

setDefaultTimeout(150_000);

const pool = (range: string) => metallb("IPAddressPool", "own", { addresses: [range] });
const lan = pool("192.168.1.200-192.168.1.209");
const routed = pool("203.0.113.1-203.0.113.9");
const l2 = (more = {}) => metallb("L2Advertisement", "own", { ipAddressPools: ["own"], ...more });
const bgp = metallb("BGPAdvertisement", "own", { ipAddressPools: ["own"] });
const peer = (more = {}) => ({
  ...metallb("BGPPeer", "own", { myASN: 64500, peerASN: 64501, peerAddress: "192.168.1.1", ...more }),
  apiVersion: "metallb.io/v1beta2",
});
/** The network check keeps an address off a node that lacks its subnet, unless that node announces on more than four interfaces. */
const manyCards = "for n in 1 2; do ip link add card$n up type veth peer port$n; ip link set port$n up; done";
const secondSubnet = {
  client: "ip address add 10.20.0.1/24 dev eth0",
  node2: "ip address add 10.20.0.2/24 dev eth0",
  node1: manyCards,
  node3: manyCards,
};
const strict =
  "ip link add other up type veth peer other2; ip link set other2 up; ip route replace default dev other; sysctl -w net.ipv4.conf.eth0.rp_filter=1";
const undo =
  "ip address flush dev eth0 to 10.20.0.0/24; sysctl -w net.ipv4.conf.eth0.rp_filter=0; ip link delete card1; ip link delete card2; ip link delete other && ip route add default via 192.168.1.1; true";

/** `stays`: the problem that the button cannot end. */
const cases = [
  { remedy: "announce-layer2", objects: [lan] },
  { remedy: "announce-layer2", objects: [lan, bgp, peer()] },
  { remedy: "announce-bgp", objects: [routed, peer()] },
  { remedy: "use-as", objects: [routed, bgp, peer({ peerASN: 64999 })] },
  { remedy: "swap-as", objects: [routed, bgp, peer({ myASN: 64501, peerASN: 64500 })] },
  // The nodes forward each other's connections, so a restart harms only a Service with a single route.
  { remedy: "graceful-restart", objects: [routed, bgp, peer()], policy: "Local" },
  // The range begins with node3's address.
  { remedy: "exclude", objects: [pool("192.168.1.13-192.168.1.14"), l2()] },
  { remedy: "exclude", objects: [pool("192.168.1.1-192.168.1.5"), l2()] },
  // The Service has asked for the router's address, and keeps it.
  {
    remedy: "exclude",
    objects: [pool("192.168.1.1-192.168.1.5"), l2()],
    annotations: { "metallb.io/loadBalancerIPs": "192.168.1.1" },
    stays: "conflict.gateway",
  },
  { remedy: "every-interface", objects: [lan, l2({ interfaces: ["ens192"] })] },
  { remedy: "rename", objects: [lan, l2()], annotations: { "metallb.io/adress-pool": "own" } },
  { remedy: "any-pool", objects: [] },
  { remedy: "any-address", objects: [], annotations: { "metallb.io/loadBalancerIPs": "10.9.9.9" } },
  { remedy: "require-route", objects: [pool("10.20.0.240/30"), l2()], network: secondSubnet },
  {
    remedy: "require-route",
    objects: [pool("10.20.0.240/30"), l2()],
    network: secondSubnet,
    policy: "Local",
    stays: "service.outside-subnet",
  },
  {
    remedy: "return-via-peer",
    objects: [routed, bgp, peer()],
    network: { node1: strict, node2: strict, node3: strict },
  },
];

test("each button has a case, unless it opens a form or chooses between two others", () => {
  const buttons = new Set(
    Object.values(problemTable).flatMap(({ action }) => action?.replace("remedy.", "") ?? []),
  );
  expect(buttons.difference(new Set(cases.map(({ remedy }) => remedy)))).toEqual(
    new Set(["edit", "add-addresses", "announce"]),
  );
});

describe.skipIf(lacking !== undefined)(`the remedy${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let env: FailoverEnvironment;
  const on = (station: string, script: string) => must(env.lan.command(station, "sh", "-c", script));
  const until = (what: string, probe: () => Promise<unknown>) => eventually(what, probe, 45_000, 1_000);
  const printed = async (...args: string[]) =>
    (await run([...metallbCommand, ...args, `--kubeconfig=${env.cluster.kubeconfig}`])).stdout;
  const status = async () => JSON.parse(await printed("status", "--json"));
  /** Waits until `status` prints the pattern, and runs its group in a shell. */
  async function paste(pattern: RegExp): Promise<void> {
    const command = await until(
      `status prints ${pattern}`,
      async () => pattern.exec(await printed("status"))?.[1],
    );
    await must(["sh", "-c", command], { env: { ...process.env, KUBECONFIG: env.cluster.kubeconfig } });
  }
  const untilAnswered = () =>
    until("the client is answered", async () =>
      on("client", `ip neighbour flush all; curl -sf -m1 ${await externalIp(env.cluster, "web")}`),
    );
  const untilGone = (code: string) =>
    until(`${code} is gone`, async () => !(await printed("status")).includes(`#${code}`));

  beforeAll(async () => {
    env = await FailoverEnvironment.start();
    await env.deploy("node3", { "kubernetes.io/hostname": "node3" });
  });
  afterEach(async () => {
    await env.cleanUp();
    const kinds = "l2advertisements,bgpadvertisements,bgppeers,ipaddresspools";
    await env.cluster.kubectl("-n", "metallb-system", "delete", "--ignore-not-found", kinds, "own");
    for (const station of ["client", "node1", "node2", "node3"]) await on(station, undo);
    // These objects outlast their routes by five seconds, and would count for the next case's Service, which has the same name.
    await until(
      "no ServiceBGPStatus is left",
      async () => (await env.cluster.kubectl("get", "servicebgpstatuses", "-A", "-o=name")) === "",
    );
  });
  afterAll(() => env?.stop());

  test.each(cases)(
    "$remedy, case %#",
    async ({
      remedy,
      objects,
      network = {},
      annotations = { "metallb.io/address-pool": "own" },
      policy,
      stays,
    }) => {
      for (const [station, script] of Object.entries(network)) await on(station, script);
      for (const object of objects) await env.applyObject(object);
      await env.apply("web", { app: "node3", annotations, policy });
      const offered = async () =>
        (await status()).problems.find((each) => each.remedy?.label.code === `remedy.${remedy}`)?.remedy;
      const { label } = await until("the button is offered", offered);
      await paste(new RegExp(`^ +${RegExp.escape(reasonText(label))}: (.*)`, "m"));

      if (stays) {
        await until(`${stays} stays`, async () => {
          expect((await status()).problems.map(({ code }) => code)).toContain(stays);
          return true;
        });
        expect((await status()).services.reachable).toBe(0);
        return;
      }
      await untilAnswered();
      await until("status agrees", async () => (await status()).services.reachable === 1);
      expect(await offered()).toBeUndefined();
    },
  );

  test("for a workload that is scaled to zero", async () => {
    await env.deploy("scaled", {});
    await env.serve("web", { app: "scaled" });
    await env.cluster.kubectl("scale", "deployment/scaled", "--replicas=0");
    await paste(/`?(kubectl [^`\n]*--replicas=1)/);
    await untilAnswered();
  });

  test("for a Service that a former load balancer's finalizer holds", async () => {
    await env.serve("web");
    const finalizers = ["service.kubernetes.io/load-balancer-cleanup"];
    await env.cluster.kubectl(
      "patch",
      "service",
      "web",
      "--type=merge",
      "-p",
      JSON.stringify({ metadata: { finalizers } }),
    );
    await env.cluster.kubectl("delete", "service", "web", "--wait=false");
    await paste(/run: `?(kubectl [^`\n]*finalizers[^`\n]*)/);
    expect(await env.cluster.kubectl("get", "service", "web", "--ignore-not-found")).toBe("");
  });

  test("for safe mode", async () => {
    await env.cluster.kubectl("-n", "metallb-system", "create", "configmap", "metallb-safe-mode");
    await paste(/`?(kubectl delete configmap[^`\n]*)/);
    await untilGone("safe-mode.on");
  });
});
