// @lane cluster
/**
 * What the fields of a Service promise its clients. Kubernetes tests the same behaviours of cloud load balancers in
 * test/e2e/network/loadbalancer.go, and docs/comparison.md lists those that metallb-ts lacks.
 */
import { expect, test } from "bun:test";
import { join } from "node:path";
import { LineProcess } from "../support/line_process.ts";
import { run } from "../support/run.ts";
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
import { allNodes, onLan, untilPodsAnswer } from "./harness/every_feature.ts";
import { flowObjects, flowPort } from "./harness/flows.ts";
import { apply, drainable, dualStackService, metallb, routerPeers, web } from "./harness/objects.ts";
import { addressesOf, type Machine, type NodeName, nodes } from "./harness/plan.ts";
import { onCluster } from "./harness/setup.ts";
import { afterTest, cluster, terminal } from "./harness/shared.ts";
import { hashFields } from "./harness/wiring.ts";

/** node1 wins the election for each of these, unless it lacks an endpoint. One stays free, because a full pool is a problem. */
const lanAddresses = Array.from({ length: 5 }, () => onLan()).flat();
const objects = [
  metallb("IPAddressPool", "lan", { addresses: lanAddresses.map((address) => `${address}-${address}`) }),
  metallb("IPAddressPool", "bgp", { addresses: ["203.0.113.8/29", "2001:db8::8/125"] }),
  metallb("L2Advertisement", "lan", { ipAddressPools: ["lan"] }),
  metallb("BGPAdvertisement", "bgp", { ipAddressPools: ["bgp"] }),
  // Slow enough for a router that shares its CPU with other tests.
  metallb("BFDProfile", "router", { receiveInterval: 1000, transmitInterval: 1000, detectMultiplier: 5 }),
  ...routerPeers({ bfdProfile: "router" }),
  web("node1"),
  web("node2", { far: "true" }),
  web("node3", { far: "true" }),
];
const udpServer = flowObjects.find(({ metadata }) => metadata.name === "node1-flows");

/** Each test has a Service for each way to attract traffic. */
const ways = {
  layer2: { "metallb.io/address-pool": "lan" },
  bgp: { "metallb.io/address-pool": "bgp" },
  "all-nodes": { "metallb.io/address-pool": "lan", ...allNodes },
};
const policies = ["Cluster", "Local"];
const kubectl = (...args: string[]) => cluster.kubectl(...args);
const familyOf = (address: string) => (address.includes(":") ? "ipv6" : "ipv4");
const urlOf = (address: string, port: number) =>
  `http://${familyOf(address) === "ipv6" ? `[${address}]` : address}:${port}/`;

/** Creates the Services `STEM-WAY` for this test, and returns their names. */
async function createServices(stem: string, policy: string | undefined, selector: object, spec = {}) {
  const services = Object.entries(ways).map(([way, annotations]) =>
    dualStackService(`${stem.toLowerCase()}-${way}`, annotations, policy, selector, spec),
  );
  const names: string[] = services.map(({ metadata }) => metadata.name);
  afterTest(() => kubectl("delete", "service", ...names));
  await apply(...services);
  return names;
}

const addressesOfAll = async (names: string[]) => (await Promise.all(names.map(addressesOfService))).flat();
const read = async (names: string[]) =>
  JSON.parse(await kubectl("get", "service", ...names, "-o=json")).items;
const patch = (kind: string, names: string[], spec: object) =>
  kubectl("patch", kind, ...names, "--type=merge", "-p", JSON.stringify({ spec }));
const nodePortsOf = async (names: string[]) => (await read(names)).map(({ spec }) => spec.ports[0].nodePort);

const routerSysctl = (name: string, value: number) =>
  cluster.exec("router", "sysctl", `net.ipv4.${name}=${value}`, `net.ipv6.${name}=${value}`);

/** The HTTP status of one request, or "refused" or "silent". */
async function request(address: string, port = 80, from: Machine = "client"): Promise<string> {
  const flags = ["--silent", "--max-time", "2", "--noproxy", "*", "-o", "/dev/null", "-w", "%{http_code}"];
  const { code, stdout } = await run(cluster.command(from, "curl", ...flags, urlOf(address, port)));
  return { 0: stdout, 7: "refused", 28: "silent" }[code] ?? `exit code ${code}`;
}

/** One request from the Pod on node1. Returns the source address that the server saw, or "silent". */
async function requestFromPod(address: string): Promise<string> {
  const wget = `busybox timeout 2 wget -qO- ${urlOf(address, 80)} || echo none silent`;
  return (await kubectl("exec", "deployment/node1", "--", "sh", "-c", wget)).trim().split(" ")[1];
}

async function addressesOfPod() {
  const text = await kubectl("get", "pods", "-l=node=node1", "-o=jsonpath={.items[0].status.podIPs[*].ip}");
  return Object.fromEntries(text.split(" ").map((address) => [familyOf(address), address]));
}

/** Starts a UDP client for this test. The function returns what the flows of that name receive next. */
function udpClient() {
  const child = new LineProcess(
    cluster.command("client"),
    join(import.meta.dir, "harness/datagrams_child.ts"),
  );
  // A signal would end only nsenter.
  afterTest(() => child.ask("exit").catch(() => {}));
  return (name: string, targets: [address: string, port: number][]) =>
    child.ask(targets.map(([address, port]) => ({ name, address, port }))) as Promise<string[]>;
}

function untilAll(what: string, wanted: RegExp, outcomes: () => Promise<string[]>) {
  return until(what, async () => {
    const seen = await outcomes();
    if (seen.length > 0 && seen.every((outcome) => wanted.test(outcome))) return true;
    throw new Error(`the outcomes are ${seen.join(", ")}`);
  });
}

/** Runs `metallb status` every few seconds during the work, and once after it. No run may ask for attention. */
async function withoutAlarm(work: () => Promise<unknown>): Promise<void> {
  await untilSaid("status", "Nothing needs attention");
  using admin = terminal();
  const alarms = new Set<string>();
  const look = async () => {
    const { code, stdout, stderr } = await admin.tryRun("metallb status");
    if (code !== 0 || !stdout.includes("Nothing needs attention"))
      alarms.add(stdout.split("\nPools")[0] + stderr);
  };
  const working = work();
  const ended = Promise.allSettled([working]);
  while (!(await Promise.race([ended, Bun.sleep(4_000)]))) await look();
  await working;
  await look();
  expect([...alarms]).toEqual([]);
}

async function withoutLoss(addresses: string[], work: () => Promise<unknown>): Promise<void> {
  for (const address of addresses) await untilAnswered(address);
  const results = await during(addresses, work);
  const losses = Object.entries(results).filter(
    ([, { answered, failed, cut }]) => !answered || failed || cut,
  );
  expect(Object.fromEntries(losses)).toEqual({});
}

async function untilSourceIs(wanted: "kept" | "replaced", addresses: string[]): Promise<void> {
  for (const address of addresses)
    await until(`the client's address is ${wanted} at ${address}`, async () => {
      const own = addressesOf("client")[familyOf(address)];
      return (await ask(address, 20)).every(({ source }) => (source === own) === (wanted === "kept"));
    });
}

async function untilAttractedBy(node: NodeName, layer2: string, bgp: string): Promise<void> {
  for (const address of await addressesOfService(layer2))
    await until(`${node} announces ${address}`, async () => (await neighbourFor(address)) === node);
  for (const address of await addressesOfService(bgp))
    await until(
      `only ${node} has a route to ${address}`,
      async () => `${await nextHopsFor(address)}` === node,
    );
}

/** Replaces the Deployment's Pod by one on that node, and waits until the old Pod is gone. */
async function replacePod(deployment: string, node: NodeName): Promise<void> {
  const on = deployment.split("-")[0];
  const old = (await kubectl("get", "pods", `-l=on=${on}`, "-o=name")).trim();
  await patch("deployment", [deployment], {
    template: {
      metadata: { annotations: { replaces: old } },
      spec: { nodeSelector: { "kubernetes.io/hostname": node } },
    },
  });
  await kubectl("rollout", "status", `deployment/${deployment}`);
  await kubectl("wait", "--for=delete", "--timeout=90s", old);
}

onCluster("the fields of a Service", { rights: "profile", objects }, () => {
  test.each(["TCP", "UDP"])(
    "a %s Service follows changes of its type, its ports and its Pods",
    async (protocol) => {
      const isTcp = protocol === "TCP";
      const selector = isTcp ? { app: "web" } : { app: "flows" };
      if (!isTcp) await apply(udpServer);
      const sendUdp = udpClient();
      const [answered, closed] = [/^200$|^node1-flows/, /^(refused|silent)$/];
      // Every attempt is a new connection or flow, because conntrack keeps an old one after its port has closed.
      const untilEach = (wanted: RegExp, targets: [string, number][]) =>
        untilAll(`${targets.join(" ")} match ${wanted}`, wanted, () =>
          isTcp
            ? Promise.all(targets.map((target) => request(...target)))
            : sendUdp(crypto.randomUUID(), targets),
        );
      const portsWith = (port: number, nodePort?: number) => ({
        ports: [{ protocol, port, nodePort, targetPort: isTcp ? 80 : flowPort }],
      });
      const onNode = (ports: number[]) => ports.map((port) => [addressesOf("node2").ipv4, port]);
      let addresses: string[];
      const atPort = (port: number) => addresses.map((address) => [address, port]);
      const names = await createServices("changing", undefined, selector, {
        type: "ClusterIP",
        ...portsWith(80),
      });
      // The API server allocates no node port below 30086 by itself while others are free.
      const chosenPorts = names.map((_, at) => 30_001 + at);

      await withoutAlarm(async () => {
        await patch("service", names, { type: "NodePort" });
        const nodePorts = await nodePortsOf(names);
        await untilEach(answered, onNode(nodePorts));

        await patch("service", names, { type: "LoadBalancer" });
        addresses = await addressesOfAll(names);
        await untilEach(answered, [...atPort(80), ...onNode(nodePorts)]);

        for (const [at, name] of names.entries())
          await patch("service", [name], portsWith(80, chosenPorts[at]));
        await untilEach(answered, [...atPort(80), ...onNode(chosenPorts)]);
        await untilEach(closed, onNode(nodePorts));

        for (const [at, name] of names.entries())
          await patch("service", [name], portsWith(81, chosenPorts[at]));
        await untilEach(answered, [...atPort(81), ...onNode(chosenPorts)]);
        await untilEach(closed, atPort(80));
      });

      await patch("service", names, { selector: { app: "none" } });
      await untilEach(closed, atPort(81));
      await untilSaid("status", "announce.no-endpoints");
      await patch("service", names, { selector });
      await untilEach(answered, atPort(81));
      expect(await addressesOfAll(names)).toEqual(addresses);

      await withoutAlarm(async () => {
        await patch("service", names, { type: "ClusterIP", ...portsWith(81) });
        await untilEach(closed, [...atPort(81), ...onNode(chosenPorts)]);
        await untilSaid("status", /bgp .* 0\/8.*\n +lan .* 0\/5/);
        expect((await read(names)).map(({ status }) => status.loadBalancer)).toEqual([{}, {}, {}]);
        await cluster.exec("client", "ip", "neighbour", "flush", "all");
        await untilEach(closed, atPort(81));
        for (const address of addresses)
          expect([await neighbourFor(address), await nextHopsFor(address)], address).toEqual([undefined, []]);
      });
    },
  );

  test("only the clients in loadBalancerSourceRanges are answered, and the ranges can change", async () => {
    const sources = {
      client: addressesOf("client"),
      router: addressesOf("router"),
      pod: await addressesOfPod(),
    };
    const rangesOf = ({ ipv4, ipv6 }) => ({ loadBalancerSourceRanges: [`${ipv4}/32`, `${ipv6}/128`] });
    const names = await createServices("guarded", "Cluster", { far: "true" }, rangesOf(sources.client));
    const addresses = await addressesOfAll(names);
    const untilFrom = (source: string, wanted: RegExp) =>
      untilAll(`requests from the ${source} match ${wanted}`, wanted, () =>
        Promise.all(
          addresses.map((address) =>
            source === "pod" ? requestFromPod(address) : request(address, 80, source),
          ),
        ),
      );
    // A Pod reports the address that the server saw, which is its node's.
    const answered = /^(200|192.168.1.11|fd00:1::11)$/;
    await withoutAlarm(async () => {
      for (const allowed of ["client", "pod"]) {
        await patch("service", names, rangesOf(sources[allowed]));
        await untilFrom(allowed, answered);
        const others = Object.keys(sources).filter((source) => source !== allowed);
        await Promise.all(others.map((source) => untilFrom(source, /^silent$/)));
      }
      await patch("service", names, { loadBalancerSourceRanges: null });
      for (const source of Object.keys(sources)) await untilFrom(source, answered);
    });
  });

  test.each(policies)("session affinity can be turned off and on, with the policy %s", async (policy) => {
    // With the policy Local, one announcing node needs two Pods to choose from.
    await apply(drainable("node1", "web", { lifecycle: {} }));
    await kubectl("rollout", "status", "deployment/node1-web");
    const names = await createServices("sticky", policy, { app: "web" }, { sessionAffinity: "ClientIP" });
    const [layer2, bgp, shared] = await Promise.all(names.map(addressesOfService));
    const podsAt = async (address: string) => new Set((await ask(address, 60)).map(({ pod }) => pod)).size;
    const untilSticky = async () => {
      for (const address of [...layer2, ...shared, ...bgp])
        await until(`one Pod answers at ${address}`, async () => (await podsAt(address)) === 1);
    };
    // Each node keeps its own affinity, so the router must choose the node without the client's port.
    const hashBy = (fields: keyof typeof hashFields) =>
      routerSysctl("fib_multipath_hash_fields", hashFields[fields]);
    afterTest(() => hashBy("fiveTuple"));
    await hashBy("addresses");
    await withoutAlarm(async () => {
      await untilSticky();
      await hashBy("fiveTuple");
      await patch("service", names, { sessionAffinity: "None" });
      for (const address of [...layer2, ...shared, ...bgp])
        await until(`several Pods answer at ${address}`, async () => (await podsAt(address)) > 1);
      await hashBy("addresses");
      await patch("service", names, { sessionAffinity: "ClientIP" });
      await untilSticky();
      // The hash buckets bring a client's connections to one node, whichever node the router chooses.
      await kubectl("annotate", "service/sticky-bgp", "metallb.io/serve-from=all-nodes");
      await hashBy("fiveTuple");
      await untilSticky();
    });
  });

  test("a Service without node ports is answered, and loses no request when it gets them", async () => {
    const spec = { allocateLoadBalancerNodePorts: false };
    const names = [
      ...(await createServices("cluster", "Cluster", { far: "true" }, spec)),
      ...(await createServices("local", "Local", { far: "true" }, spec)),
    ];
    const addresses = await addressesOfAll(names);
    expect(new Set(await nodePortsOf(names))).toEqual(new Set([undefined]));
    await withoutAlarm(() =>
      withoutLoss(addresses, async () => {
        // The delivery check passes at layer 2 without a node port. It cannot check the router for IPv6.
        await untilSaid("status", "answering: 4");
        await patch("service", names, { allocateLoadBalancerNodePorts: true });
        const ports = await nodePortsOf(names);
        await untilAll("the node ports answer", /^200$/, () =>
          Promise.all(ports.map((port) => request(addressesOf("node2").ipv4, port))),
        );
      }),
    );
    expect(await addressesOfAll(names)).toEqual(addresses);
  });

  test("a UDP flow that began before the first Pod reaches each Pod that replaces it, on any node", async () => {
    const spec = { ports: [{ protocol: "UDP", port: flowPort }] };
    const names = [];
    for (const policy of policies)
      names.push(...(await createServices(policy, policy, { app: "flows" }, spec)));
    const targets = (await addressesOfAll(names)).map((address) => [address, flowPort]);
    const sendUdp = udpClient();
    const flows = () => sendUdp("kept", targets);
    const untilNewPodAnswers = async () => {
      const pod = await kubectl("get", "pods", "-l=app=flows", "-o=jsonpath={.items[*].metadata.name}");
      await untilAll(`${pod} answers all flows`, new RegExp(`^${pod}$`), flows);
    };
    await untilAll("no flow is answered", /^(refused|silent)$/, flows);
    await withoutAlarm(async () => {
      await apply(udpServer);
      await kubectl("rollout", "status", "deployment/node1-flows");
      await untilNewPodAnswers();
      for (const node of ["node1", "node2"] as const) {
        await replacePod("node1-flows", node);
        await untilNewPodAnswers();
      }
    });
  });

  test("rolling updates lose no request with either policy, also if the only Pod changes its node", async () => {
    const lifecycle = { preStop: { sleep: { seconds: 10 } } };
    await apply(drainable("node1", "shop", { lifecycle }), drainable("node2", "shop", { lifecycle }));
    await kubectl("rollout", "status", "deployment");
    const names = [];
    for (const policy of policies) names.push(...(await createServices(policy, policy, { app: "shop" })));
    const addresses = await addressesOfAll(names);
    const surge = (maxSurge: number) =>
      patch("deployment", ["node1-shop"], {
        strategy: { rollingUpdate: { maxSurge, maxUnavailable: 1 - maxSurge } },
      });
    await withoutAlarm(() =>
      withoutLoss(addresses, async () => {
        // As in a DaemonSet, the node has only a terminating Pod for a while.
        await surge(0);
        await replacePod("node1-shop", "node1");
        await surge(1);
        await kubectl("delete", "deployment/node2-shop", "--cascade=foreground");
        await replacePod("node1-shop", "node3");
      }),
    );
  });

  test("the only Pod can move to a node whose kube-proxy is slow", async () => {
    await apply(drainable("node1", "moved", { lifecycle: { preStop: { sleep: { seconds: 15 } } } }));
    await kubectl("rollout", "status", "deployment/node1-moved");
    const addresses = await addressesOfAll(await createServices("slow", "Local", { app: "moved" }));
    const signalProxy = (signal: string) =>
      cluster.exec("node3", "sh", "-c", `kill -${signal} $(cat /run/kube-proxy.pid)`);
    afterTest(() => signalProxy("CONT"));
    await withoutLoss(addresses, async () => {
      await signalProxy("STOP");
      await patch("deployment", ["node1-moved"], {
        template: { spec: { nodeSelector: { "kubernetes.io/hostname": "node3" } } },
      });
      await kubectl("rollout", "status", "deployment/node1-moved");
      await Bun.sleep(4_000);
      await signalProxy("CONT");
      await untilAttractedBy("node3", "slow-layer2", "slow-bgp");
    });
  });

  test("with the policy Local, only the node with the endpoint gets traffic and passes the health check", async () => {
    const names = await createServices("local", "Local", { node: "node1" });
    const addresses = await addressesOfAll(names);
    const [{ spec }] = await read(names);
    await withoutAlarm(async () => {
      for (const node of nodes) {
        await patch("service", names, { selector: { node } });
        await untilPodsAnswer(addresses, node);
        await untilAttractedBy(node, "local-layer2", "local-bgp");
        await untilSourceIs("kept", addresses);
        for (const each of nodes)
          await untilAll(`${each} reports its endpoints`, each === node ? /^200$/ : /^503$/, async () => [
            await request(addressesOf(each).ipv4, spec.healthCheckNodePort),
          ]);
      }
      // The Pod's node has no endpoint.
      const own = await addressesOfPod();
      for (const address of addresses) expect(await requestFromPod(address)).toBe(own[familyOf(address)]);
    });
  });

  test("the policy can change from Local to Cluster and back", async () => {
    const names = await createServices("switched", "Local", { node: "node3" });
    const addresses = await addressesOfAll(names);
    const [{ spec }] = await read(names);
    await withoutAlarm(async () => {
      await untilSourceIs("kept", addresses);

      await patch("service", names, { externalTrafficPolicy: "Cluster" });
      await untilSourceIs("replaced", addresses);
      for (const address of await addressesOfService("switched-bgp"))
        await until("every node has a route", async () => `${await nextHopsFor(address)}` === `${nodes}`);
      await untilAll("the health check port is closed", /^refused$/, async () => [
        await request(addressesOf("node3").ipv4, spec.healthCheckNodePort),
      ]);

      await patch("service", names, { externalTrafficPolicy: "Local" });
      await untilSourceIs("kept", addresses);
      await untilAttractedBy("node3", "switched-layer2", "switched-bgp");
    });
    expect(await addressesOfAll(names)).toEqual(addresses);
  });
});
