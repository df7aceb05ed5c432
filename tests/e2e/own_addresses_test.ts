// @lane quiet
/** A speaker takes no address that is not its own, and draws no traffic to a card that drops it. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import type { SpeakerState } from "#core/cluster/mod.ts";
import { eventually } from "../support/eventually.ts";
import { missing, TestCluster, withoutStandIns } from "./support/cluster.ts";
import { ClusterLan } from "./support/lan.ts";
import { demo, firstPool, l2Advertisement } from "./support/manifests.ts";

// A whole cluster on a busy machine.
setDefaultTimeout(120_000);

const nodes = ["node1", "node2", "node3"];
const address = "192.168.1.240";
const lacking = missing("arping", "curl");

describe.skipIf(lacking !== undefined)(`own addresses${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let cluster: TestCluster;
  let lan: ClusterLan;
  beforeAll(async () => {
    cluster = await TestCluster.start({ flags: withoutStandIns });
    lan = new ClusterLan(cluster);
    await cluster.apply([firstPool, l2Advertisement, demo].join("---"));
    await announcerOf(address);
  });
  afterAll(() => cluster?.stop());

  const stateOf = async (node: string) =>
    (await (await cluster.get(`speaker-${node}`, "/api/v1/state")).json()) as SpeakerState;
  const answerers = async (target: string) => [...new Set(await lan.answerers(target))];
  const announcerOf = (target: string) =>
    eventually(`one node answers for ${target}`, async () => {
      const [first = "", ...more] = await answerers(target);
      return more.length === 0 && nodes.includes(first) && first;
    });
  const drain = (node: string, isDrained: boolean) =>
    cluster.kubectl("annotate", "--overwrite", "node", node, `metallb.io/drain=${isDrained}`);

  /** A spare card without an address is not used. */
  async function addSpareCard(): Promise<void> {
    const node = await announcerOf(address);
    const { namespace } = lan.station(node);
    await lan.run(node, "sysctl", "-w", "net.ipv4.conf.all.rp_filter=2");
    await lan.bridge("link", "add", "spare", "type", "veth", "peer", "name", "eth1", "netns", namespace);
    await lan.bridge("link", "set", "spare", "master", "br0", "up");
    await lan.run(node, "ip", "link", "set", "eth1", "up");
    await eventually("the speaker could use the card", async () =>
      (await stateOf(node)).interfaces?.some(({ name, isUsable }) => name === "eth1" && isUsable),
    );
    expect(await answerers(address)).toEqual([node]);
    await eventually("a request gets through", async () => {
      return (await lan.run("client", "curl", "-fsm2", `http://${address}/`)).code === 0;
    });
    // With an address the kernel accepts what the card receives.
    await lan.run(node, "ip", "addr", "add", "172.31.9.2/24", "dev", "eth1");
    await eventually("both cards answer", async () => (await answerers(address)).length === 2);
    await lan.run(node, "ip", "addr", "del", "172.31.9.2/24", "dev", "eth1");
    await eventually("one card answers", async () => (await answerers(address)).join() === node);
    await lan.bridge("link", "del", "spare");
  }

  /** Each node that is elected holds back an address that another host has. */
  async function contestAddress(): Promise<void> {
    const contested = "192.168.1.245";
    await lan.run("router", "ip", "addr", "add", `${contested}/24`, "dev", "eth0");
    const metadata = { name: "contested", annotations: { "metallb.io/loadBalancerIPs": contested } };
    const spec = { type: "LoadBalancer", selector: { app: "metallb-demo" }, ports: [{ port: 80 }] };
    await cluster.apply(JSON.stringify({ apiVersion: "v1", kind: "Service", metadata, spec }));
    async function heldBackBy(...among: string[]): Promise<string> {
      const node = await eventually(`one of ${among} reports the conflict`, async () => {
        const states = await Promise.all(among.map(stateOf));
        return states.find(({ conflicts }) => conflicts?.some((each) => each.address === contested))?.node;
      });
      expect(await answerers(contested)).toEqual(["router"]);
      return node;
    }
    const first = await heldBackBy(...nodes);
    await drain(first, true);
    const second = await heldBackBy(...nodes.filter((node) => node !== first));
    await cluster.control({ verb: "kill", part: "speaker", node: second });
    const third = await heldBackBy(...nodes.filter((node) => node !== first && node !== second));
    await lan.run("router", "ip", "addr", "del", `${contested}/24`, "dev", "eth0");
    expect(await announcerOf(contested)).toBe(third);
    await cluster.control({ verb: "start", part: "speaker", node: second });
    await drain(first, false);
  }

  /** Without the controller and after a restart, a kept address is announced and no other program's. */
  async function writeForeignStatus(): Promise<void> {
    const pool = ["-n", "metallb-system", "ipaddresspool", "first-pool"];
    await cluster.kubectl("annotate", ...pool, "metallb.io/on-removal=keep");
    await eventually("the Service is marked", async () =>
      (await cluster.kubectl("get", "service", "metallb-demo", "-o", "yaml")).includes("on-removal: keep"),
    );
    await cluster.kubectl(
      "patch",
      ...pool,
      "--type=merge",
      "-p",
      '{"spec":{"addresses":["192.168.1.245/32"]}}',
    );
    await cluster.control({ verb: "kill", part: "controller" });
    const [ofNode, unused] = [lan.station("node1").address, "192.168.1.99"];
    const write = (service: string, ...addresses: string[]) =>
      cluster.kubectl(
        ...[
          "patch",
          "service",
          service,
          "--subresource=status",
          "--type=merge",
          "--field-manager=other",
          "-p",
        ],
        JSON.stringify({ status: { loadBalancer: { ingress: addresses.map((ip) => ({ ip })) } } }),
      );
    await write("contested", ofNode, unused);
    await eventually(
      "the speakers have seen it",
      async () => (await answerers("192.168.1.245")).length === 0,
    );
    for (const node of nodes) await cluster.control({ verb: "kill", part: "speaker", node });
    for (const node of nodes) await cluster.control({ verb: "start", part: "speaker", node });
    await announcerOf(address);
    await write("metallb-demo", address, ofNode, unused);
    await announcerOf(address);
    expect([await answerers(ofNode), await answerers(unused)]).toEqual([["node1"], []]);
    const states = await Promise.all(nodes.map(stateOf));
    expect(JSON.stringify(states)).not.toContain(unused);
  }

  test("the gateway's address and a node's are not allocated, and no node takes the first from a silent router", async () => {
    const [gateway, ofKubeVip, free] = ["192.168.1.1", "192.168.1.2", "192.168.1.3"];
    const create = (name: string, annotations: object) => {
      const spec = { type: "LoadBalancer", selector: { app: "metallb-demo" }, ports: [{ port: 80 }] };
      const metadata = { name, annotations: { "metallb.io/address-pool": "low", ...annotations } };
      return cluster.apply(JSON.stringify({ apiVersion: "v1", kind: "Service", metadata, spec }));
    };
    await lan.run("node2", "ip", "addr", "add", `${ofKubeVip}/32`, "dev", "eth0");
    try {
      const objects = [firstPool, l2Advertisement].join("---").replace(/first-pool|example/g, "low");
      await cluster.apply(objects.replace("192.168.1.240-192.168.1.250", `${gateway}-${free}`));
      await eventually("the controller knows both addresses", async () => {
        const { cells = [] } = await (await cluster.get("controller", "/api/v1/pools/low")).json();
        return cells.map(({ state }) => state).join() === "reserved,reserved,free";
      });
      await create("automatic", {});
      await announcerOf(free);

      await lan.run("router", "sysctl", "-w", "net.ipv4.conf.eth0.arp_ignore=8");
      await create("asking", { "metallb.io/loadBalancerIPs": gateway });
      await eventually("the elected node refuses the address", async () => {
        const records = (await Promise.all(nodes.map(stateOf))).flatMap(({ addresses = [] }) => addresses);
        return records.some(({ why }) => why.code === "conflict.gateway");
      });
      expect(await answerers(gateway)).toEqual([]);
    } finally {
      await lan.run("router", "sysctl", "-w", "net.ipv4.conf.eth0.arp_ignore=0");
      await lan.run("node2", "ip", "addr", "del", `${ofKubeVip}/32`, "dev", "eth0");
      await cluster.kubectl("delete", "--ignore-not-found", "service", "automatic", "asking");
      await cluster.kubectl(
        "delete",
        "--ignore-not-found",
        "-n",
        "metallb-system",
        "l2advertisement,ipaddresspool",
        "low",
      );
    }
  });

  test("a speaker leaves a spare card, another host's address and another program's address alone", async () => {
    await addSpareCard();
    await contestAddress();
    await writeForeignStatus();
  }, 300_000);
});
