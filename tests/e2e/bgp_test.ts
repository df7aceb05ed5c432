// @lane quiet
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "bun:test";
import { eventually } from "../support/eventually.ts";
import { startEnded } from "./failover/environment.ts";
import { missing, TestCluster } from "./support/cluster.ts";
import { holdConnections } from "./support/held_connections.ts";
import { ClusterLan } from "./support/lan.ts";
import { bgp, bgpService, demo } from "./support/manifests.ts";
import { externalIp } from "./support/observe.ts";

const lacking = missing("bird", "curl");
const nodes = ["192.168.1.11", "192.168.1.12", "192.168.1.13"];

describe.skipIf(lacking !== undefined)(`BGP to a real router${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let cluster: TestCluster;
  let lan: ClusterLan;
  let address: string;
  beforeAll(async () => {
    cluster = await TestCluster.start();
    lan = new ClusterLan(cluster);
  }, 90_000);
  beforeEach(async () => {
    await cluster.apply([demo, bgp, bgpService].join("---"));
    const given = async () => (await externalIp(cluster, "bgp-demo")) || undefined;
    address = await eventually("the Service has an address of the pool", given);
    await eventually("three next hops, none of them drained", async () => {
      const shown = await routes(address);
      return nextHops(shown).length === 3 && !shown.includes("(65535,");
    });
  }, 90_000);
  afterEach(async () => {
    await cluster.kubectl("annotate", "nodes", "--all", "metallb.io/bgp-my-asn-", "metallb.io/drain-");
    await lan.run("client", "ip", "route", "delete", address);
    await startEnded(cluster);
  });
  afterAll(() => cluster?.stop());

  test("the router learns the address from every node, with that node as next hop", async () => {
    expect(address).toMatch(/^198\.51\.100\./);
    const shown = await routes(address);
    expect(nextHops(shown)).toEqual(nodes);
    expect(shown).toContain("(64500,100)");
    expect(shown).toMatch(/BGP\.as_path: 64500\b/);
  }, 60_000);

  test("every node reports what it announces to each peer, and the state of its sessions", async () => {
    const shown = async (kind: string) => {
      const { items } = (await cluster.json("get", kind, "-n", "metallb-system")) as {
        items: { status?: object }[];
      };
      return items.map(({ status }) => JSON.stringify(status)).sort();
    };
    const service = { peers: ["router"], serviceName: "bgp-demo", serviceNamespace: "default" };
    const session = { peer: "192.168.1.1", bgpPeer: "router", bgpStatus: "Established", bfdStatus: "N/A" };
    for (const [kind, status] of [
      ["servicebgpstatuses", service],
      ["bgpsessionstates", session],
    ] as const) {
      await eventually(
        `${kind} of three nodes`,
        async () => {
          const found = (await shown(kind)).map((text) => JSON.parse(text) as Record<string, unknown>);
          const wanted = ["node1", "node2", "node3"].map((node) => ({ node, ...status }));
          return Bun.deepEquals(
            found.sort((a, b) => (String(a.node) < String(b.node) ? -1 : 1)),
            wanted,
          );
        },
        60_000,
      );
    }
  }, 60_000);

  test("a drained node keeps its routes and marks them as least preferred (RFC 8326)", async () => {
    const going = async () => ((await routes(address)).match(/\(65535,\s?0\)/g) ?? []).length;
    await cluster.kubectl("annotate", "node", "node1", "metallb.io/drain=true");
    await eventually("the community on one of three paths", async () => (await going()) === 1);
    expect(nextHops(await routes(address))).toEqual(nodes);
    await cluster.kubectl("annotate", "node", "node1", "metallb.io/drain-");
    await eventually("no such community", async () => (await going()) === 0);
  }, 60_000);

  test("a drained node counts the connections that the router still sends to it", async () => {
    const counted = async () => {
      const text = await (await cluster.get("speaker-node1", "/metrics")).text();
      return Number(/^metallb_traffic_drained_connections{.*} (\d+)$/m.exec(text)?.[1]);
    };
    const route = (verb: string) => lan.run("client", "ip", "route", verb, address, "via", nodes[0]);
    await route("add");
    await using held = await holdConnections(lan, [address], 20);
    await cluster.kubectl("annotate", "node", "node1", "metallb.io/drain=true");
    await eventually("they are counted", async () => (await counted()) === 20, 30_000);
    await held.end();
    await route("delete");
    await eventually("none is left", async () => (await counted()) === 0, 40_000);
  }, 90_000);

  test("an invalid annotation on a Node is reported and has no effect", async () => {
    await cluster.kubectl(
      "annotate",
      "node",
      "node3",
      "metallb.io/bgp-my-asn=router=many",
      "metallb.io/drain=maybe",
    );
    await eventually("the report", async () => {
      const state = await cluster.json("get", "configurationstates", "-n", "metallb-system", "speaker-node3");
      const stateText = JSON.stringify(state);
      return (
        stateText.includes("is not an AS number; allowed are 1 to 4294967295") &&
        stateText.includes("metallb.io/drain is")
      );
    });
    expect(nextHops(await routes(address))).toEqual(nodes);
  }, 60_000);

  test("the client's traffic reaches the pod through the router and the nodes", async () => {
    const page = await eventually("the pod answers", async () => {
      const { code, stdout } = await lan.run(
        "client",
        "curl",
        "-sS",
        "--max-time",
        "2",
        `http://${address}/`,
      );
      return code === 0 && stdout;
    });
    expect(page).toMatch(/^pod metallb-demo-\S+ on node\d, received by node\d/);
  }, 60_000);

  test("killing a speaker removes only its own path", async () => {
    await cluster.sandbox("kill", "speaker", "node2");
    await eventually("two next hops", async () => nextHops(await routes(address)).length === 2);
    expect(nextHops(await routes(address))).toEqual(["192.168.1.11", "192.168.1.13"]);
    await cluster.sandbox("start", "speaker", "node2");
    await eventually("three again", async () => nextHops(await routes(address)).length === 3, 30_000);
  }, 60_000);

  test("while no session is established, no node reports the Service as announced", async () => {
    const announced = async () => {
      const { items } = (await cluster.json("get", "servicebgpstatuses", "-n", "metallb-system")) as {
        items: unknown[];
      };
      return items.length;
    };
    const expectAs = (peerASN: number) =>
      cluster.kubectl(
        ...["patch", "bgppeer", "router", "-n", "metallb-system", "--type=merge"],
        ...["-p", JSON.stringify({ spec: { peerASN } })],
      );
    await expectAs(64_999);
    await eventually("no status", async () => (await announced()) === 0, 20_000);
    expect(nextHops(await routes(address))).toEqual([]);
    await expectAs(64_501);
    await eventually("three again", async () => (await announced()) === 3, 30_000);
    expect(nextHops(await routes(address)).length).toBe(3);
  }, 60_000);

  test("a Service without ready endpoints is not announced until it has some again", async () => {
    await cluster.kubectl("scale", "deployment", "metallb-demo", "--replicas=0");
    await eventually("no route", async () => nextHops(await routes(address)).length === 0);
    await cluster.kubectl("scale", "deployment", "metallb-demo", "--replicas=1");
    await eventually("routes again", async () => nextHops(await routes(address)).length === 3);
  }, 60_000);

  test("the route disappears when the Service is deleted, and BIRD logs no error", async () => {
    await cluster.kubectl("delete", "service", "bgp-demo", "--wait=false");
    await eventually("no route", async () => nextHops(await routes(address)).length === 0);
    const log = await Bun.file(`${cluster.stateDirectory}/logs/bird.log`).text();
    // Caused by other tests: a killed speaker, and another AS number.
    const provoked = /node2|192\.168\.1\.12|Bad peer AS|Other configuration change/;
    expect(
      log.split("\n").filter((line) => /<(ERR|RMT|AUTH|BUG|FATAL)>/.test(line) && !provoked.test(line)),
    ).toEqual([]);
  }, 60_000);

  /** BIRD's output on the routes to the address. */
  async function routes(address: string): Promise<string> {
    const socket = `${cluster.stateDirectory}/sockets/bird.sock`;
    const { stdout } = await lan.run(
      "router",
      "birdc",
      "-s",
      socket,
      "show",
      "route",
      "for",
      `${address}/32`,
      "all",
    );
    return stdout;
  }
});

function nextHops(shown: string): string[] {
  return [...shown.matchAll(/BGP\.next_hop: (\S+)/g)].map((match) => match[1] as string).sort();
}
