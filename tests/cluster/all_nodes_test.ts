// @lane cluster
/** docs/services.md: every node serves. faults_test.ts has drains, restarts and power cuts. */
import { beforeEach, expect, test } from "bun:test";
import { isAll } from "../run_all/runs.ts";
import {
  type Answer,
  ask,
  during,
  expectNoCut,
  holding,
  neighbourFor,
  until,
  untilAnswered,
  untilRoutedTo,
  untilSaid,
} from "./harness/client.ts";
import { modesOfRun } from "./harness/configuration.ts";
import {
  allNodes,
  everyFeature,
  services,
  sharedLocal,
  untilHealthy,
  untilServedBy,
} from "./harness/every_feature.ts";
import { apply, dualStackService, metallb } from "./harness/objects.ts";
import { addressesOf, nodes } from "./harness/plan.ts";
import { forgetInstallation, untilRolledOut } from "./harness/product.ts";
import { onCluster } from "./harness/setup.ts";
import { cluster, system, terminal } from "./harness/shared.ts";

/** The shares at rest. */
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

for (const proxyMode of modesOfRun.toReversed())
  onCluster("the nodes' shares", { ...everyFeature, proxyMode }, () => {
    test("under Local each Pod gets its share, with the client's address", async () => {
      await cluster.kubectl("scale", "deployment/node2", "--replicas=2");
      await untilHealthy();
      await untilSaid("explain default/shared-local", /node2 serves (4[6-9]|5[0-4]) %/);
      await until("the proxy of node2 has both Pods", async () =>
        (await Promise.all(sharedLocal.map((address) => ask(address, 60)))).every(
          (each) => new Set(each.map(({ pod }) => pod)).size === 4,
        ),
      );
      for (const address of sharedLocal) {
        const answers = await untilSharedEvenly(address);
        expect(new Set(answers.map(({ source }) => source)).size).toBe(1);
        expect(answers[0].source).toContain(addressesOf("client")[address.includes(":") ? "ipv6" : "ipv4"]);
      }
    });
  });

onCluster("every node serves", { ...everyFeature, proxyMode: "iptables" }, () => {
  beforeEach(untilHealthy);

  if (isAll)
    test("tables that another program removes come back, and every node serves again", async () => {
      cluster.setNote("fault", "tables were removed");
      for (const node of nodes)
        await cluster.exec(node, "nft", "delete table ip metallb_buckets; flush table ip6 metallb_buckets");
      await untilServedBy(...nodes);
      for (const node of nodes)
        expect(await cluster.exec(node, "curl", "-sf", "http://127.0.0.1:7472/metrics")).toContain(
          'metallb_speaker_kernel_repairs_total{area="ip6 metallb_buckets"} 1',
        );
    });

  if (isAll)
    test("in a rolling update under Local, a Pod that terminates keeps its connections", async () => {
      const lifecycle = { preStop: { sleep: { seconds: 25 } } };
      const change = (spec: object) =>
        cluster.kubectl("patch", "deployment/node2", "-p", JSON.stringify({ spec: { template: { spec } } }));
      await change({ containers: [{ name: "web", lifecycle }] });
      await cluster.kubectl("rollout", "status", "deployment/node2");
      await until(
        "the first Pod is gone",
        async () =>
          (await cluster.kubectl("get", "pods", "-l", "node=node2", "-o=name")).trim().split("\n").length ===
          1,
      );
      await untilServedBy(...nodes);
      const results = await holding(sharedLocal, 100, async () => {
        await change({ nodeName: "node3" });
        await cluster.kubectl("rollout", "status", "deployment/node2");
        await untilRoutedTo(2, services["bgp-local"].addresses);
        for (const address of sharedLocal) await untilAnswered(address);
      });
      expectNoCut("rolling update", results);
    });

  if (isAll)
    test("Local Services with different Pods share an address", async () => {
      const annotations = {
        ...allNodes,
        "metallb.io/allow-shared-ip": "one",
        "metallb.io/loadBalancerIPs": "192.168.1.202,fd00:1::202",
      };
      await apply(
        metallb("IPAddressPool", "one", { addresses: ["192.168.1.202/32", "fd00:1::202/128"] }),
        metallb("L2Advertisement", "one", { ipAddressPools: ["one"] }),
        ...["node1", "node3"].map((node, at) =>
          dualStackService(
            node,
            annotations,
            "Local",
            { node },
            { ports: [{ targetPort: 80, port: 81 + at }] },
          ),
        ),
      );
      for (const host of ["192.168.1.202", "[fd00:1::202]"])
        for (const [at, node] of ["node1", "node3"].entries())
          await until(`${node} answers on its port`, async () =>
            (
              await cluster.exec("client", "curl", "-sfm2", "--noproxy", "*", `http://${host}:${81 + at}/`)
            ).startsWith(node),
          );
    });

  test("an address answers ping, and refuses other ports", async () => {
    for (const address of [...services["shared-local"].addresses, ...services["bgp-far"].addresses]) {
      await cluster.exec("client", "ping", "-c1", "-W3", address);
      const url = `http://${address.includes(":") ? `[${address}]` : address}:81/`;
      expect(await cluster.exec("client", "sh", "-c", `curl -sm3 --noproxy '*' '${url}'; echo $?`)).toBe(
        "7\n",
      );
    }
  });

  if (isAll)
    test("after NET_ADMIN is turned off, no request is lost, although the other nodes lose their Pods", async () => {
      const lan = services["shared-local"].addresses;
      forgetInstallation();
      const announcer = await neighbourFor(lan[0]);
      const others = nodes.filter((node) => node !== announcer);
      const results = await during(lan, async () => {
        // The announcer's speaker goes first, and so leaves tables in which every node has its share.
        await system(
          "patch",
          "daemonset/speaker",
          "-p",
          '{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}',
        );
        await system("set", "env", "daemonset/speaker", "METALLB_NET_ADMIN=false");
        await system(
          "delete",
          "pods",
          "-l",
          "component=speaker",
          `--field-selector=spec.nodeName=${announcer}`,
        );
        for (const node of others) await cluster.kubectl("scale", `deployment/${node}`, "--replicas=0");
        await until(
          "their Pods are gone",
          async () => (await cluster.kubectl("get", "pods", "-l", `node in (${others})`, "-o=name")) === "",
        );
        expect(
          await cluster.exec(announcer, "nft", "list", "set", "ip", "metallb_buckets", "lease"),
        ).toContain("expires");
        for (const address of lan) await ask(address, 60);
      });
      expect(lan.map((address) => results[address].failed)).toEqual([0, 0]);
      await terminal().run("kubectl apply -k k8s/manifests/recommended");
      await untilRolledOut();
      for (const node of others) await cluster.kubectl("scale", `deployment/${node}`, "--replicas=1");
      await untilServedBy(...nodes);
    });
});
