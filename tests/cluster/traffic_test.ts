// @lane cluster
import { beforeEach, expect, test } from "bun:test";
import { isAll } from "../run_all/runs.ts";
import {
  addressesOfService,
  ask,
  during,
  neighbourFor,
  nextHopsFor,
  until,
  untilAnswered,
  untilSaid,
} from "./harness/client.ts";
import { modesOfRun } from "./harness/configuration.ts";
import { apply, dualStackService, metallb, routerPeers, web } from "./harness/objects.ts";
import { addressesOf, type NodeName, nodes } from "./harness/plan.ts";
import { onCluster } from "./harness/setup.ts";
import { afterTest, audit, cluster, system } from "./harness/shared.ts";

const withPods: NodeName[] = ["node1", "node2"];
const families = ["ipv4", "ipv6"] as const;
const services = ["layer2", "bgp"].flatMap((protocol) =>
  ["Cluster", "Local"].map((policy) => ({ name: `${protocol}-${policy.toLowerCase()}`, protocol, policy })),
);
/** By Service: IPv4, IPv6. */
const addresses = new Map<string, string[]>();
const all = () => [...addresses.values()].flat();

const service = ({ name, protocol, policy }: (typeof services)[number]) =>
  dualStackService(name, { "metallb.io/address-pool": protocol }, policy, { app: "web" });

const objects = [
  metallb("IPAddressPool", "layer2", { addresses: ["192.168.1.240/29", "fd00:1::240/125"] }),
  metallb("IPAddressPool", "bgp", { addresses: ["203.0.113.8/29", "2001:db8::8/125"] }),
  metallb("L2Advertisement", "layer2", { ipAddressPools: ["layer2"] }),
  metallb("BGPAdvertisement", "bgp", { ipAddressPools: ["bgp"] }),
  // Slow enough for a router that shares its CPU with other tests.
  metallb("BFDProfile", "router", { receiveInterval: 1000, transmitInterval: 1000, detectMultiplier: 5 }),
  ...routerPeers({ bfdProfile: "router" }),
  ...withPods.map((node) => web(node)),
  ...services.map(service),
];

async function expectServedByPolicy(): Promise<void> {
  for (const { name } of services) addresses.set(name, await addressesOfService(name));
  expect(new Set(all()).size).toBe(8);
  for (const { name, protocol, policy } of services)
    for (const family of families) {
      const address = addresses.get(name)?.[families.indexOf(family)] ?? "";
      const candidates = policy === "Local" ? withPods : [...nodes];
      if (protocol === "bgp")
        await until("the routes are there", async () => `${await nextHopsFor(address)}` === `${candidates}`);
      await until(`${address} is served as its policy says`, async () => {
        const answers = await ask(address, 40);
        const answering = [...new Set(answers.map(({ pod }) => pod.split("-")[0]))].sort();
        const isOneNode = protocol === "layer2" && policy === "Local";
        expect(answering).toEqual(isOneNode ? [await neighbourFor(address)] : withPods);
        // Only the policy Local keeps the client's address.
        const keepsSource = answers.map(({ source }) => source === addressesOf("client")[family]);
        expect(new Set(keepsSource)).toEqual(new Set([policy === "Local"]));
        return true;
      });
    }
}

for (const proxyMode of modesOfRun)
  onCluster("traffic on real nodes", { rights: "default", objects, proxyMode }, () => {
    test("layer 2 and BGP serve both families as each traffic policy says", expectServedByPolicy);
  });

onCluster("traffic without NET_ADMIN", { rights: "default", objects }, () => {
  beforeEach(expectServedByPolicy);

  if (isAll)
    test("among many other slices, a Service that changes its type is announced, and follows its Pods", async () => {
      const labels = { "kubernetes.io/service-name": "other" };
      const slice = {
        apiVersion: "discovery.k8s.io/v1",
        kind: "EndpointSlice",
        addressType: "IPv4",
        endpoints: [],
      };
      afterTest(() =>
        cluster.kubectl(
          "delete",
          "--raw",
          "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices?labelSelector=kubernetes.io/service-name=other",
        ),
      );
      afterTest(() => cluster.kubectl("delete", "service", "late"));
      await apply(
        {
          apiVersion: "v1",
          kind: "Service",
          metadata: { name: "late", annotations: { "metallb.io/address-pool": "layer2" } },
          spec: { selector: { node: withPods[0] }, ports: [{ port: 80 }] },
        },
        ...Array.from({ length: 160 }, (_, at) => ({ ...slice, metadata: { name: `other-${at}`, labels } })),
      );
      for (const node of withPods) {
        const spec = { type: "LoadBalancer", externalTrafficPolicy: "Local", selector: { node } };
        await cluster.kubectl("patch", "service", "late", "-p", JSON.stringify({ spec }));
        const [address] = await addressesOfService("late");
        await until(`${node} answers`, async () => (await ask(address))[0].pod.startsWith(node));
        expect(await neighbourFor(address)).toBe(node);
      }
    });

  if (isAll)
    test("accept-routes without NET_ADMIN is a finding, and the addresses stay announced", async () => {
      await system("annotate", "bgppeer", "ipv4", "metallb.io/accept-routes=172.30.0.0/16 le 24");
      await untilSaid("status", "but the speaker runs without --net-admin");
      for (const address of all()) await untilAnswered(address);
    });

  if (isAll)
    test("while the API server is away every request is answered, and afterwards a new Service is", async () => {
      const restarts = () =>
        system("get", "pods", "-o=jsonpath={.items[*].status.containerStatuses[*].restartCount}");
      const restartsBefore = await restarts();
      const watched = [...(addresses.get("layer2-local") ?? []), ...(addresses.get("bgp-cluster") ?? [])];
      const results = await during(watched, async () => {
        // With leader election the controller manager ends by itself. If it went on, it would give up all nodes.
        await cluster.stop("kube-controller-manager");
        await cluster.stop("kube-apiserver");
        // Longer than the controller's Lease.
        await Bun.sleep(35_000);
        await cluster.exec("client", "ip", "neighbour", "flush", "all");
        for (const address of all()) await ask(address);
        // An API server that starts refuses requests until it has read the roles.
        await audit.intend(/: 403 /);
        await cluster.startAll();
        await apply(service({ name: "late", protocol: "layer2", policy: "Cluster" }));
        await addressesOfService("late");
      });
      // kube-proxy would wait for up to two minutes before it watches again.
      await cluster.restartProxies();
      for (const address of await addressesOfService("late")) await untilAnswered(address);
      for (const address of watched) {
        expect(results[address]?.answered).toBeGreaterThan(0);
        expect(results[address], address).toMatchObject({ failed: 0, cut: 0 });
      }
      expect(await restarts()).toBe(restartsBefore);
    });

  test("after the announcer's power is cut the other nodes answer, and it announces again after its boot", async () => {
    const local = addresses.get("layer2-local") ?? [];
    const routed = addresses.get("bgp-local") ?? [];
    await untilAnswered(local[0] ?? "");
    const victim = (await neighbourFor(local[0] ?? "")) as NodeName;
    const [survivor] = withPods.filter((node) => node !== victim);
    await cluster.stop(victim);
    // With the policy Cluster, kube-proxy sends to the dead Pod until Kubernetes gives the node up.
    for (const address of [...local, ...routed]) await untilAnswered(address);
    for (const address of local) expect(await neighbourFor(address)).toBe(survivor);
    for (const address of routed) expect(await nextHopsFor(address)).toEqual([survivor]);

    await cluster.start(victim);
    for (const address of [...local, ...routed])
      await until(`${victim} serves ${address} again`, async () =>
        (await ask(address, 20)).some(({ pod }) => pod.startsWith(victim)),
      );
    for (const { name } of services) expect(await addressesOfService(name)).toEqual(addresses.get(name));
    for (const address of all()) await untilAnswered(address);
  });
});
