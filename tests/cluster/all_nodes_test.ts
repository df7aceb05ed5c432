// @lane cluster
/** docs/all_nodes.md: every node serves, and a connection lasts as long as its node. */
import { describe, expect, test } from "bun:test";
import { holdConnections } from "../e2e/support/held_connections.ts";
import { inTurn } from "../run_all/runs.ts";
import {
  type Answer,
  addressesOfService,
  ask,
  during,
  forgetConnections,
  holding,
  neighbourFor,
  nextHopsFor,
  until,
  untilAnswered,
} from "./harness/client.ts";
import { proxyModes } from "./harness/configuration.ts";
import { apply, dualStackService, metallb, web } from "./harness/objects.ts";
import { addressesOf, type NodeName, nodes } from "./harness/plan.ts";
import { cluster, onCluster, provideImage, terminal, uninstall, untilRolledOut } from "./harness/shared.ts";

/** To each address; a Service has two. */
const connections = 500;
const allNodes = { "metallb.io/serve-from": "all-nodes" };
const services = {
  "lan-local": ["192.168.1.200", "fd00:1::200"],
  "lan-cluster": ["192.168.1.201", "fd00:1::201"],
  "bgp-local": ["203.0.113.1", "2001:db8::1"],
  "bgp-cluster": ["203.0.113.2", "2001:db8::2"],
};
const all = Object.values(services).flat();
const routed = [...services["bgp-local"], ...services["bgp-cluster"]];
const local = [...services["lan-local"], ...services["bgp-local"]];

const drain = (node: NodeName, isDrained: boolean) =>
  cluster.kubectl("annotate", "node", node, isDrained ? "metallb.io/drain=true" : "metallb.io/drain-");
const nodeOf = (pod: string) => pod.slice(0, "nodeN".length);

async function untilServedBy(...serving: NodeName[]): Promise<void> {
  for (const address of local)
    await until(`${serving} serve ${address}`, async () => {
      const seen = new Set((await ask(address, 40)).map(({ pod }) => nodeOf(pod)));
      return seen.symmetricDifference(new Set(serving)).size === 0;
    });
}

/** The shares at rest. Just after a proxy has changed its mode, a node may still be left out. */
function untilSharedEvenly(address: string): Promise<Answer[]> {
  return until(`four Pods each answer a quarter of the requests to ${address}`, async () => {
    const answers = await ask(address, 2_000);
    const byPod = [...Map.groupBy(answers, ({ pod }) => pod).values()].map(({ length }) => length / 20);
    console.log(`${address}: shares of ${byPod.join(", ")} %`);
    if (byPod.length === 4 && byPod.every((percent) => Math.abs(percent - 25) < 5)) return answers;
    console.log((await terminal().tryRun("metallb status; kubectl get events")).stdout);
    return undefined;
  });
}

const untilRoutedTo = (count: number, addresses = routed) =>
  until(`the router has ${count} next hops`, async () =>
    (await Promise.all(addresses.map(nextHopsFor))).every(({ length }) => length === count),
  );

function expectNoCut(results: Awaited<ReturnType<typeof holding>>): void {
  const cuts = Object.entries(results).flatMap(([address, { cut }]) =>
    cut > 0 ? `${address}: ${cut} cut` : [],
  );
  expect(cuts).toEqual([]);
}

/** The open connections to each address that the node's conntrack has. */
async function servedOn(node: NodeName): Promise<Record<string, number>> {
  const script = "for family in ipv4 ipv6; do conntrack -L -f $family -p tcp --state ESTABLISHED; done";
  const targets = [
    ...(await cluster.exec(node, "sh", "-c", script)).matchAll(/ESTABLISHED src=\S+ dst=(\S+)/g),
  ];
  return Object.fromEntries(
    all.map((address) => [address, targets.filter(([, to]) => to === address).length]),
  );
}

onCluster("every node serves", () => {
  test("the overlay installs the product", async () => {
    await provideImage();
    await terminal().run("kubectl apply -k k8s/manifests/with-net-admin");
    await untilRolledOut();
    const router = addressesOf("router");
    const advertised = metallb("BGPAdvertisement", "routed", { ipAddressPools: ["routed"] });
    await apply(
      metallb("IPAddressPool", "lan", { addresses: ["192.168.1.200/29", "fd00:1::200/125"] }),
      metallb("L2Advertisement", "lan", { ipAddressPools: ["lan"] }),
      metallb("IPAddressPool", "routed", { addresses: ["203.0.113.0/29", "2001:db8::/125"] }),
      { ...advertised, metadata: { ...advertised.metadata, annotations: allNodes } },
      ...[router.ipv4, router.ipv6].map((peerAddress, at) =>
        metallb("BGPPeer", `router${at}`, { myASN: 64500, peerASN: 64501, peerAddress, holdTime: "6s" }),
      ),
      ...nodes.map((node) => web(node)),
      // Under Cluster all Pods are on node3: Kubernetes would send to the Pod of a dead node for another minute.
      ...Object.entries(services).map(([name, addresses]) =>
        dualStackService(
          name,
          { "metallb.io/loadBalancerIPs": addresses.join(), ...(name.startsWith("lan") && allNodes) },
          name.endsWith("local") ? "Local" : "Cluster",
          name.endsWith("local") ? { app: "web" } : { node: "node3" },
        ),
      ),
    );
    for (const node of nodes) await cluster.kubectl("rollout", "status", `deployment/${node}`);
  });

  describe.each(inTurn(proxyModes, 1).map((mode, index) => ({ mode, victim: nodes[index] })))(
    "kube-proxy in $mode mode",
    ({ mode, victim }) => {
      const others = nodes.filter((node) => node !== victim);

      test("under Local each Pod gets its share, with the client's address", async () => {
        await cluster.setProxyMode(mode);
        // The Pods of a node that was stopped start again.
        await cluster.kubectl("wait", "--for=condition=Ready", "pods", "-l", "app=web", "--timeout=90s");
        await cluster.kubectl("scale", "deployment/node2", "--replicas=2");
        await cluster.kubectl("rollout", "status", "deployment/node2");
        await untilRoutedTo(3);
        await untilServedBy(...nodes);
        await until("all nodes have their weights", async () =>
          /node2 serves (4[6-9]|5[0-4]) %/.test(await terminal().run("metallb explain default/lan-local")),
        );
        await until("the proxy of node2 has both Pods", async () =>
          (await Promise.all(local.map((address) => ask(address, 60)))).every(
            (each) => new Set(each.map(({ pod }) => pod)).size === 4,
          ),
        );
        for (const address of all) await untilAnswered(address);
        for (const address of local) {
          const answers = await untilSharedEvenly(address);
          expect(new Set(answers.map(({ source }) => source)).size).toBe(1);
          expect(answers[0].source).toContain(addressesOf("client")[address.includes(":") ? "ipv6" : "ipv4"]);
        }
      });

      test("two drains in a row and their end cut nothing", async () => {
        const results = await holding(all, connections, async () => {
          await drain(victim, true);
          await untilServedBy(...others);
          await using later = await holdConnections(cluster, all, 30);
          await drain(others[0], true);
          await untilServedBy(others[1]);
          for (const node of [victim, others[0]]) await drain(node, false);
          await untilServedBy(...nodes);
          expectNoCut(await later.end());
        });
        expectNoCut(results);
      });

      test("a restart of all speakers cuts nothing", async () => {
        const results = await holding(all, connections, async () => {
          await cluster.kubectl("rollout", "restart", "-n", "metallb-system", "daemonset/speaker");
          await untilRolledOut();
          await untilRoutedTo(3);
          await untilServedBy(...nodes);
        });
        expectNoCut(results);
      });

      test("a node that dies takes only its own connections along, and its return cuts none", async () => {
        await forgetConnections("--dport 80");
        await using held = await holdConnections(cluster, all, connections);
        const own = await servedOn(victim);
        const announced = await Promise.all(all.map(neighbourFor));
        await cluster.stop(victim);
        await untilRoutedTo(2);
        await untilServedBy(...others);
        for (const [address, { cut }] of Object.entries(await held.end())) {
          console.log(
            `${mode}, ${address}${announced[all.indexOf(address)] === victim ? ", announcer" : ""}: ${cut} cut`,
          );
          expect([cut, cut < connections * 0.65], address).toEqual([own[address], true]);
        }
        const results = await holding(all, connections, async () => {
          await cluster.start(victim);
          await untilRoutedTo(3);
          await untilServedBy(...nodes);
        });
        expectNoCut(results);
      });
    },
  );

  test("tables that another program removes come back, and every node serves again", async () => {
    await untilServedBy(...nodes);
    for (const node of nodes)
      await cluster.exec(node, "nft", "delete table ip metallb_buckets; flush table ip6 metallb_buckets");
    await untilServedBy(...nodes);
    for (const node of nodes)
      expect(await cluster.exec(node, "curl", "-sf", "http://127.0.0.1:7472/metrics")).toContain(
        'metallb_speaker_kernel_repairs_total{area="ip6 metallb_buckets"} 1',
      );
  });

  test("after NET_ADMIN is turned off, no request is lost, although the other nodes lose their Pods", async () => {
    const lan = services["lan-local"];
    await untilAnswered(lan[0]);
    const announcer = await neighbourFor(lan[0]);
    const others = nodes.filter((node) => node !== announcer);
    const results = await during(lan, async () => {
      // The announcer's speaker goes first, and so leaves tables in which every node has its share.
      const restart = (node: NodeName) =>
        cluster.kubectl(
          "delete",
          "pods",
          "-n",
          "metallb-system",
          "-l",
          "component=speaker",
          `--field-selector=spec.nodeName=${node}`,
        );
      const change = (...args: string[]) => cluster.kubectl("-n", "metallb-system", ...args);
      await change(
        "patch",
        "daemonset/speaker",
        "-p",
        '{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}',
      );
      await change("set", "env", "daemonset/speaker", "METALLB_NET_ADMIN=false");
      await restart(announcer);
      for (const node of others) await cluster.kubectl("scale", `deployment/${node}`, "--replicas=0");
      await until(
        "their Pods are gone",
        async () => (await cluster.kubectl("get", "pods", "-l", `node in (${others})`, "-o=name")) === "",
      );
      expect(await cluster.exec(announcer, "nft", "list", "set", "ip", "metallb_buckets", "lease")).toContain(
        "expires",
      );
      for (const address of lan) await ask(address, 60);
    });
    expect(lan.map((address) => results[address].failed)).toEqual([0, 0]);
    await terminal().run("kubectl apply -k k8s/manifests/with-net-admin");
    await untilRolledOut();
    for (const node of others)
      await cluster.kubectl("scale", `deployment/${node}`, `--replicas=${node === "node2" ? 2 : 1}`);
    await untilServedBy(...nodes);
  });

  test("in a rolling update under Local, a Pod that terminates keeps its connections", async () => {
    const lifecycle = { preStop: { sleep: { seconds: 25 } } };
    const change = (spec: object) =>
      cluster.kubectl("patch", "deployment/node2", "-p", JSON.stringify({ spec: { template: { spec } } }));
    await change({ containers: [{ name: "web", lifecycle }] });
    await cluster.kubectl("rollout", "status", "deployment/node2");
    await until(
      "the first Pods are gone",
      async () =>
        (await cluster.kubectl("get", "pods", "-l", "node=node2", "-o=name")).trim().split("\n").length === 2,
    );
    await untilServedBy(...nodes);
    const results = await holding(local, 100, async () => {
      await change({ nodeName: "node3" });
      await cluster.kubectl("rollout", "status", "deployment/node2");
      await untilRoutedTo(2, services["bgp-local"]);
      for (const address of local) await untilAnswered(address);
    });
    expectNoCut(results);
  });

  test("Local Services with different Pods share an address", async () => {
    const annotations = {
      ...allNodes,
      "metallb.io/allow-shared-ip": "one",
      "metallb.io/loadBalancerIPs": "192.168.1.202,fd00:1::202",
    };
    for (const [at, node] of ["node1", "node3"].entries()) {
      const service = dualStackService(node, annotations, "Local", { node });
      await apply({
        ...service,
        spec: { ...service.spec, ports: [{ ...service.spec.ports[0], targetPort: 80, port: 81 + at }] },
      });
      await addressesOfService(node);
    }
    for (const host of ["192.168.1.202", "[fd00:1::202]"])
      for (const [at, node] of ["node1", "node3"].entries())
        await until(`${node} answers on its port`, async () =>
          (
            await cluster.exec("client", "curl", "-sfm2", "--noproxy", "*", `http://${host}:${81 + at}/`)
          ).startsWith(node),
        );
  });

  test("an address answers ping, and refuses other ports", async () => {
    for (const address of [...services["lan-local"], ...services["bgp-cluster"]]) {
      await cluster.exec("client", "ping", "-c1", "-W3", address);
      const url = `http://${address.includes(":") ? `[${address}]` : address}:81/`;
      expect(await cluster.exec("client", "sh", "-c", `curl -sm3 --noproxy '*' '${url}'; echo $?`)).toBe(
        "7\n",
      );
    }
  });

  test("an uninstall leaves no table on any node", async () => {
    await uninstall(terminal(), "kubectl delete -k k8s/manifests/with-net-admin");
    for (const node of nodes)
      await until(
        "the tables are gone",
        async () => !(await cluster.exec(node, "nft", "list", "tables")).includes("metallb"),
      );
  });
});
