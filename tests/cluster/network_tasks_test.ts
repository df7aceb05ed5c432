// @lane cluster
/** The manual's commands for two routers, a VLAN without node addresses and a replaced node, judged by what a client gets. */
import { expect, test } from "bun:test";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { during, neighbourFor, until, untilAnswered, untilSaid } from "./harness/client.ts";
import { documented, shellBlocks } from "./harness/docs.ts";
import { onLan } from "./harness/every_feature.ts";
import { apply, drainable, metallb } from "./harness/objects.ts";
import { addressesOf, type NodeName, nodes } from "./harness/plan.ts";
import {
  addSecondNetwork,
  edge,
  removeSecondNetwork,
  setFirewall,
  shellOn,
} from "./harness/second_network.ts";
import { onCluster } from "./harness/setup.ts";
import { afterTest, cluster, runDuringTest, terminal } from "./harness/shared.ts";

const transit = { edge: "172.31.0.1", router: "172.31.0.2" };

function service(annotations: object): object {
  const spec = { type: "LoadBalancer", selector: { app: "web" }, ports: [{ port: 80 }] };
  return { apiVersion: "v1", kind: "Service", metadata: { name: "web", annotations }, spec };
}

/** Twenty connections in a row, so that they use every Pod and every path. */
function untilAnsweredIn(namespace: string, address: string): Promise<string> {
  const curl = `curl -sSf --fail-early -m 2 --noproxy '*' -H 'Connection: close' 'http://${address}/?[1-20]'`;
  return until(`${address} answers in ${namespace}`, () => shellOn(namespace, curl));
}

async function withSecondNetwork(): Promise<void> {
  afterTest(removeSecondNetwork);
  await addSecondNetwork();
}

/** Starts BIRD as one of two routers of an AS, which exchange their routes. */
async function startRouter(name: "edge" | "router", other: "edge" | "router"): Promise<void> {
  const file = join(cluster.state, `pair-${name}.conf`);
  writeFileSync(
    file,
    `router id ${transit[name]}; log stderr all; protocol device {}
    protocol kernel { merge paths; ipv4 { export where source = RTS_BGP; }; }
    protocol bgp { local as 64501; neighbor range 0.0.0.0/0 as 64500; dynamic name "node"; ipv4 { import all; export none; }; }
    protocol bgp { local as 64501; neighbor ${transit[other]} as 64501; direct; ipv4 { import all; export all; next hop self; }; }`,
  );
  afterTest(() => shellOn(name, "ip route flush proto bird"));
  const bird = ["bird", "-f", "-c", file, "-s", `/run/pair-${name}.ctl`];
  await runDuringTest(`pair-${name}`, "router", ["ip", "netns", "exec", name, ...bird]);
}

test.each(["topologies", "maintenance"])("%s has the same commands in Korean", (page) => {
  const commandsOf = (file: string): string[] =>
    shellBlocks(file).map(({ script }) => script.replace(/ +#.*/g, ""));
  expect(commandsOf(`docs/ko/${page}.md`)).toEqual(commandsOf(`docs/${page}.md`));
});

onCluster(
  "the manual's network tasks",
  { rights: "profile", objects: nodes.map((node) => drainable(node)) },
  () => {
    test("traffic enters through the preferred router, and through the backup while that one is down", async () => {
      const address = "10.45.0.10";
      const untilEdgeUses = (what: string, ...hops: string[]) =>
        until(`the second router sends the traffic to ${what}`, async () => {
          const route = await shellOn("edge", `ip route show ${address}`);
          expect(Array.from(route.matchAll(/via (\S+)/g), ([, hop]) => hop).sort()).toEqual(hops);
          return true;
        });
      using admin = terminal();
      await withSecondNetwork();
      await cluster.stop("router");
      afterTest(() => cluster.start("router"));
      await startRouter("router", "edge");
      await startRouter("edge", "router");
      await admin.run(documented("docs/bgp.md", "Without Helm"));
      await admin.run(documented("docs/bgp.md", "Prefer one of two routers"));
      await apply(service({ "metallb.io/address-pool": "routed" }));
      await until("the second router has the nodes' routes", async () => {
        const routes = await shellOn("edge", "birdc -s /run/pair-edge.ctl show route all");
        return routes.match(/as_path: 64500 64500 64500 64500\n/g)?.length === nodes.length;
      });
      await untilEdgeUses("the first router", transit.router);
      await untilAnsweredIn("remote", address);

      await cluster.stop("pair-router");
      await untilEdgeUses("the nodes", "10.20.0.11", "10.20.0.12", "10.20.0.13");
      await untilAnsweredIn("remote", address);
      await startRouter("router", "edge");
      await untilEdgeUses("the first router", transit.router);
      await untilAnsweredIn("remote", address);
    });

    test("a Service in a VLAN without node addresses answers through a stateful firewall, also after a failover", async () => {
      const heading = "A VLAN without node addresses";
      const address = "10.20.0.240";
      const announcer = async (): Promise<NodeName | undefined> => {
        const [, mac] = /lladdr (\S+)/.exec(await shellOn("edge", `ip neighbour show ${address}`));
        const cards = await Promise.all(nodes.map((node) => shellOn(node, "ip link show eth1")));
        return nodes[cards.findIndex((card) => card.includes(mac))];
      };
      using admin = terminal();
      await withSecondNetwork();
      for (const name of ["router", "edge"] as const) await setFirewall(name, true);
      for (const node of nodes) {
        await shellOn(node, "ip address flush dev eth1 scope global");
        await shellOn(node, documented("docs/topologies.md", heading, "ip route"));
      }
      await admin.run(documented("docs/topologies.md", heading, "kubectl"));
      await apply(service({ "metallb.io/address-pool": "dmz" }));
      for (const client of ["remote", "edge"]) await untilAnsweredIn(client, address);
      await until("status finds no problem", () => admin.run("metallb status"), 1_000);
      expect(await shellOn("edge", "ip neighbour show")).toContain(addressesOf(await announcer()).ipv4);

      const first = await announcer();
      await shellOn("edge", `ip link set ${first} down`);
      await until("another node announces the address", async () => (await announcer()) !== first);
      await untilAnsweredIn("remote", address);
      expect(await shellOn(await announcer(), "ip route show table all")).toContain(
        `via ${edge.ipv4} dev eth1`,
      );
    });

    test("a new machine with the old name and another MAC address gets the address back, and no request fails", async () => {
      const heading = "Replace a node under the same name";
      const [address] = onLan(["node2", "node1", "node3"]);
      const newMac = "02:00:00:00:01:99";
      using admin = terminal();
      await apply(
        metallb("IPAddressPool", "lan", { addresses: [`${address}/32`] }),
        metallb("L2Advertisement", "lan", {}),
        service({}),
      );
      await untilAnswered(address);
      await until("node2 announces the address", async () => (await neighbourFor(address)) === "node2");
      await untilSaid("status", "Failover without a delay");
      // The next boot has the usual MAC address.
      afterTest(() => cluster.stop("node2").then(() => cluster.start("node2")));
      const requests = await during([address], async () => {
        await admin.run(documented("docs/maintenance.md", heading, "drain"));
        await cluster.stop("node2");
        await admin.run(documented("docs/maintenance.md", heading, "delete"));
        // The container runtime keeps its images, which the admin would import again.
        rmSync(join(cluster.state, "node2", "lib", "kubelet"), { recursive: true });
        await cluster.start("node2");
        await shellOn("node2", `ip link set eth0 address ${newMac}`);
        await until("the client uses the new machine", async () =>
          (await cluster.exec("client", "ip", "neighbour", "show", address)).includes(newMac),
        );
        await admin.run(documented("docs/maintenance.md", "Add a node"));
        await untilAnswered(address);
      });
      expect(requests[address]).toMatchObject({ failed: 0, cut: 0 });
      expect(requests[address].answered).toBeGreaterThan(0);
    });
  },
);
