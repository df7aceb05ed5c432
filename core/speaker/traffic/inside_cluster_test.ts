/** docs/dead_nodes.md: what the speaker wants in the kernel for cluster IPs and for an ingress. */
import { describe, expect, test } from "bun:test";
import { view } from "#core/ipam/testing/mod.ts";
import { ipOf, member, Node1, names, web } from "#tests/dead_pod_speaker.ts";
import { netAdmin } from "../testing/mod.ts";

const allServices = { type: "service-scope", hasAllServices: true };
const podOf = (node, host = 7) => `10.244.${node.at(-1)}.${host}`;
const onEachNode = (host = 7) => names.map((node) => `${podOf(node, host)} ${node}`);

/** Returns the events of a Service with a cluster IP, and with these Pods as `address node`. */
function clusterService(name, pods = onEachNode(), more = {}, local = []) {
  const service = `default/${name}`;
  const clusterIPs = [name === "app" ? "10.96.0.80" : `10.96.1.${name.length}`];
  const { ports = [web] } = more;
  return [
    {
      type: "service",
      service,
      view: view(name, { type: "ClusterIP", ingress: [], clusterIPs, ports, ...more }),
    },
    {
      type: "endpoints",
      service,
      endpoints: [],
      pods:
        pods.length > 0 ? [{ ports: ports.map((each) => ({ ...each, port: 8080 })), pods: pods.join() }] : [],
      local: local.map((address) => ({ address, isTerminating: false })),
    },
  ];
}

const traefik = { type: "LoadBalancer", labels: { "app.kubernetes.io/name": "traefik" } };
const ingress = (more = {}, address = podOf("node1", 9)) =>
  clusterService("ingress", [`${address} node1`], { ...traefik, ...more }, [address]);
const withApp = (...events) => new Node1([allServices, ...clusterService("app"), ...ingress(), ...events]);

const others = ["10.244.1.7 . 8080", "10.244.2.7 . 8080"];
const deadPod = podOf("node3");
const substitutes = (node, pod = deadPod) => node.livingAt(pod, 8080);

describe("a cluster IP", () => {
  test("leads to the other Pods as soon as the node is dead, without a run of nft", () => {
    const node = withApp().wait(500);
    node.transactions = [];
    expect(node.livingAt("10.96.0.80")).toEqual([]);
    expect(node.play(member("node3", "dead")).livingAt("10.96.0.80")).toEqual(others);
    expect(node.wait(1_000).dead).toContain(`10.96.0.80 . ${deadPod}`);
    expect(node.takeElementCount()).toBeGreaterThan(0);
    expect(node.speaker.state().netAdmin.avoidsInsideCluster).toBe(true);
  });

  test("follows a Service that is created and deleted later", () => {
    const node = new Node1([allServices]).wait(500);
    expect(
      node
        .play(...clusterService("app"))
        .lose()
        .livingAt("10.96.0.80"),
    ).toEqual(others);
    node.play({ type: "service", service: "default/app" }).wait(1_000);
    expect([...node.elements("cluster_ips").keys()]).not.toContain("10.96.0.80");
  });

  test("has rules whatever the external traffic policy and the source ranges say", () => {
    const more = { type: "LoadBalancer", externalTrafficPolicy: "Local", sourceRanges: ["192.0.2.0/24"] };
    const node = withApp(...clusterService("app", onEachNode(), more)).lose();
    expect([node.livingAt("10.96.0.80"), node.elements("choices").size]).toEqual([others, 0]);
  });

  test("of the API servers avoids the one on the dead node", () => {
    const servers = names.map((node) => `${ipOf(node)} `);
    const node = withApp(...clusterService("kubernetes", servers, { clusterIPs: ["10.96.0.1"] })).lose();
    expect(node.livingAt("10.96.0.1")).toEqual(["192.168.1.11 . 8080", "192.168.1.12 . 8080"]);
  });

  test("gives its UDP flows another Pod after the reset delay", () => {
    const ports = [{ name: "dns", protocol: "UDP", port: 53 }];
    const node = new Node1([allServices, ...clusterService("app", onEachNode(), { ports })]).lose();
    expect(node.wait(4_900).forgotten).toEqual([]);
    expect(node.wait(200).forgotten).toEqual([
      { protocol: "udp", destination: "10.96.0.80", replySource: deadPod },
    ]);
  });

  test("avoids a node that has only such Pods for as long as it is dead", () => {
    const node = withApp({ type: "service", service: "default/web" }).lose();
    expect(node.wait(600_000).livingAt("10.96.0.80")).toEqual(others);
  });

  test.each([
    ["under the internal policy Local", clusterService("app", onEachNode(), { isInternalLocal: true }), {}],
    ["where the speaker does not watch all Services", [{ ...allServices, hasAllServices: false }], {}],
    ["with --avoid-dead-nodes=false", [], { netAdmin: { ...netAdmin, avoidsDeadNodes: false } }],
    ["in safe mode", [{ type: "safe-mode", isOn: true }], {}],
  ])("and its Pods are left alone %s", (_, events, settings) => {
    const node = new Node1([allServices, ...clusterService("app"), ...ingress()], settings).wait(500);
    node
      .play(...events)
      .wait(2_000)
      .lose();
    expect([node.livingAt("10.96.0.80"), substitutes(node)]).toEqual([[], []]);
  });
});

describe("an ingress", () => {
  test("gets the Service's other Pods instead of a dead one", () => {
    const node = withApp().lose();
    expect([[...node.elements("ingresses").keys()], substitutes(node)]).toEqual([["10.244.1.9"], others]);
    expect(node.dead).toContain(`${deadPod} . ${deadPod}`);
  });

  test("still gets them while it may not know that the Pod is NotReady", () => {
    const node = withApp().lose();
    node.play(...clusterService("app", onEachNode().slice(0, 2)));
    expect([substitutes(node.wait(14_000)), substitutes(node.wait(3_000))]).toEqual([others, []]);
  });

  test("gets only Pods that the same Services list", () => {
    const [, second, third] = onEachNode();
    const foreign = clusterService("foreign", [second, third, `${podOf("node1", 66)} node1`]);
    expect(substitutes(withApp(...foreign).lose())).toEqual([others[1]]);
  });

  test("spreads the connections to a node's Pods over the other Pods", () => {
    const hosts = [1, 2, 3, 4];
    const node = withApp(...clusterService("app", hosts.flatMap(onEachNode))).lose();
    expect(new Set(hosts.flatMap((host) => substitutes(node, podOf("node3", host)))).size).toBe(8);
  });

  test.each([
    ["its Service has no such label", ingress({ labels: {} })],
    ["its annotation says no", ingress({ annotations: { "metallb.io/ingress": "false" } })],
    ["it is on the host network", ingress({}, ipOf("node1"))],
    ["a headless Service lists the Pods", clusterService("peers", onEachNode(), { clusterIPs: [] })],
    [
      "one of their Services has session affinity",
      clusterService("s", onEachNode(), { hasSessionAffinity: true }),
    ],
    [
      "the Services disagree about the Pod's node",
      clusterService("s", [`${deadPod} node2`, ...onEachNode().slice(0, 2)]),
    ],
  ])("is not redirected if %s", (_, events) => {
    expect(
      substitutes(
        withApp(...events)
          .lose()
          .wait(10_000),
      ),
    ).toEqual([]);
  });

  test("is not redirected from an endpoint on the host network", () => {
    const node = withApp(
      ...clusterService(
        "app",
        names.map((name) => `${ipOf(name)} ${name}`),
      ),
    ).lose();
    expect(substitutes(node, ipOf("node3"))).toEqual([]);
    expect(node.livingAt("10.96.0.80")).toHaveLength(2);
  });

  test("loses its redirected connections only when another Service gets the dead Pod's address", () => {
    const node = withApp().lose().wait(2_000);
    node.play(member("node3", "alive"), ...clusterService("app", onEachNode(8))).wait(60_000);
    expect(node.forgotten).toEqual([]);
    node.play(...clusterService("bank", [`${deadPod} node3`])).wait(0);
    expect(node.forgotten).toEqual(
      ["node1", "node2"].map((name) => ({ destination: deadPod, replySource: podOf(name) })),
    );
  });

  test("is at once no longer redirected from such an address, although the node still counts as dead", () => {
    const node = withApp().lose();
    node.play(
      ...clusterService("app", onEachNode().slice(0, 2)),
      ...clusterService("bank", [`${deadPod} node3`]),
    );
    expect([substitutes(node.wait(0)), node.forgotten.length]).toEqual([[], 2]);
  });
});

describe("after a node's reboot", () => {
  const booted = (bootId) => ({
    type: "node",
    name: "node3",
    view: { name: "node3", labels: {}, internalIPs: [ipOf("node3")], bootId },
    previous: { bootId: "first" },
  });
  const back = (bootId, ...events) =>
    withApp(...events)
      .lose()
      .wait(60_000)
      .play(member("node3", "alive"), booted(bootId))
      .wait(1_000);
  const renewed = [...onEachNode().slice(0, 2), `${podOf("node3", 8)} node3`];
  const all = [...others, "10.244.3.8 . 8080"];

  test("its former Pods are avoided while a proxy may not know better, and its new Pods are not", () => {
    const node = back("second");
    expect([node.livingAt("10.96.0.80"), substitutes(node)]).toEqual([others, others]);
    node.play(...clusterService("app", renewed)).wait(110_000);
    expect([node.livingAt("10.96.0.80"), substitutes(node), node.dead]).toEqual([all, all, []]);
    expect(node.avoided).not.toContain("node3");
    node.wait(20_000);
    expect([node.avoided, node.elements("backends").has(deadPod)]).toEqual([[], false]);
  });

  test("a former Pod's address is used again when Kubernetes lists it anew", () => {
    const node = back("second");
    node.play(...clusterService("app", renewed.slice(0, 2))).wait(2_000);
    node.play(...clusterService("app")).wait(2_000);
    expect([node.livingAt("10.96.0.80"), substitutes(node)]).toEqual([[], []]);
  });

  test("a Pod of another Service that has got a former Pod's address is replaced when the node dies again", () => {
    const node = back("second");
    const bank = [`${podOf("node1", 30)} node1`, `${deadPod} node3`];
    node.play(...clusterService("app", renewed), ...clusterService("bank", bank)).wait(2_000);
    expect(substitutes(node)).toEqual([]);
    expect(substitutes(node.lose())).toEqual(["10.244.1.30 . 8080"]);
  });

  test("an endpoint on the host network is used at once", () => {
    const onHosts = clusterService(
      "app",
      names.map((name) => `${ipOf(name)} ${name}`),
    );
    expect(back("second", ...onHosts).livingAt("10.96.0.80")).toEqual([]);
  });

  test("a node that was only unreachable keeps its Pods", () => {
    const node = back("first");
    expect([node.avoided, node.livingAt("10.96.0.80")]).toEqual([[], []]);
  });
});
