// @lane cluster
/** docs/egress.md: a server outside the cluster sees the Service's address as the source of its Pods. See also faults_test.ts. */
import { beforeEach, expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ByFamily } from "../network/shapes.ts";
import { isAll } from "../run_all/runs.ts";
import { must } from "../support/run.ts";
import {
  call,
  expectCallsSurvive,
  expectSources,
  from,
  masquerade,
  outside,
  type Pod,
  podWith,
  requestsWith,
  sourcesOf,
  startServer,
  untilSources,
} from "./harness/calls.ts";
import { ask, neighbourFor, until, untilAnswered, untilRoutedTo } from "./harness/client.ts";
import { projectRoot } from "./harness/cluster.ts";
import { modesOfRun } from "./harness/configuration.ts";
import { documented } from "./harness/docs.ts";
import { shellImage } from "./harness/images.ts";
import { allBut, apply, dualStackService, metallb, routerPeers, web } from "./harness/objects.ts";
import { addressesOf, type NodeName, nodes } from "./harness/plan.ts";
import { onCluster } from "./harness/setup.ts";
import { afterTest, cluster, system, terminal } from "./harness/shared.ts";

/** Each has a pool of its own. */
const services = {
  smtp: { pool: "mail", ipv4: "192.168.1.225", ipv6: "fd00:1::225" },
  routed: { pool: "routed", ipv4: "203.0.113.25", ipv6: "fd00:113::25" },
  single: { pool: "single", ipv4: "192.168.1.226", ipv6: "fd00:1::226" },
};
const { smtp, routed, single } = services;
const both = ({ ipv4, ipv6 }: ByFamily): string[] => [ipv4, ipv6];
let pods: Pod[] = [];

const setEgress = (service: string, isOn: boolean): Promise<string> =>
  cluster.kubectl("annotate", "service", service, `metallb.io/egress${isOn ? "=true" : "-"}`);
const allow = (pool: string): Promise<string> =>
  system("annotate", "ipaddresspool", pool, "metallb.io/allow-egress=true");
const serviceOf = (name: keyof typeof services, selector: object): object =>
  dualStackService(name, { "metallb.io/address-pool": services[name].pool }, "Cluster", selector);
const routedBy = (nodeSelectors: object[]): object =>
  metallb("BGPAdvertisement", "routed", { ipAddressPools: [routed.pool], nodeSelectors });
const ordinary = ({ node }: Pod): ByFamily => addressesOf(node);

async function turnOn(name: "smtp" | "routed"): Promise<void> {
  await allow(services[name].pool);
  await setEgress(name, true);
  await untilSources(pods, () => services[name]);
}

function announcerOf(service: ByFamily): Promise<NodeName> {
  return until("one node announces both addresses", async () => {
    for (const address of both(service)) await ask(address);
    const [node, other] = await Promise.all(both(service).map(neighbourFor));
    return node === other && node;
  });
}

/** Calls from its start on, and is ready once the server has seen the address. Returns those calls. */
async function callsOfNewPod(name: string, node: NodeName, labels: object, { ipv4 }: ByFamily, spec = {}) {
  const query = crypto.randomUUID();
  const calling = `until wget -qO- 'http://${outside.ipv4}/?${query}' | grep '^${ipv4} '; do usleep 20000; done`;
  const container = {
    name: "caller",
    image: shellImage,
    command: ["sh", "-c", `${calling}; touch /called; sleep 1000`],
    readinessProbe: { exec: { command: ["sh", "-c", "test -e /called"] }, periodSeconds: 1 },
  };
  const createdAtMs = Date.now();
  await apply({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, labels: { name, ...labels } },
    spec: { nodeName: node, terminationGracePeriodSeconds: 0, containers: [container], ...spec },
  });
  await cluster.kubectl("wait", "--for=condition=Ready", "--timeout=90s", `pod/${name}`);
  const requests = await requestsWith("client", query);
  const [firstMs = 0, lastMs = 0] = [requests[0]?.atMs, requests.at(-1)?.atMs];
  console.log(
    `${name}: has the address ${lastMs - firstMs} ms after its first call, ${lastMs - createdAtMs} ms after kubectl apply`,
  );
  return requests.map(({ source }) => source);
}

/** As a switch with IP source guard does. Pods may still reach each other. */
function guardSources(announcer?: NodeName): Promise<string> {
  const rules = nodes.flatMap((node) => {
    const allowed = [addressesOf(node), { ipv4: "10.244.0.0/16", ipv6: "fd00:10:244::/48, fe80::/10" }];
    if (node === announcer) allowed.push(smtp);
    return [
      `iifname ${node} ip saddr != { ${allowed.map(({ ipv4 }) => ipv4)} } drop`,
      `iifname ${node} ip6 saddr != { ${allowed.map(({ ipv6 }) => ipv6)} } drop`,
    ];
  });
  const table = "table bridge guard";
  const guard = `; ${table} { chain ports { type filter hook prerouting priority 0; ${rules.join("; ")}; }; }`;
  return cluster.onSwitch(`nft 'add ${table}; delete ${table}${announcer ? guard : ""}'`);
}

const objects = [
  ...Object.values(services).map((each) =>
    metallb("IPAddressPool", each.pool, { addresses: [`${each.ipv4}/32`, `${each.ipv6}/128`] }),
  ),
  metallb("L2Advertisement", "lan", { ipAddressPools: [smtp.pool, single.pool] }),
  routedBy([]),
  ...routerPeers(),
  ...nodes.map((node) => web(node)),
  serviceOf("smtp", { app: "web" }),
  serviceOf("routed", { app: "web" }),
  serviceOf("single", { app: "single" }),
];

async function untilServerSeesNodes(): Promise<void> {
  await masquerade();
  await startServer("client");
  pods = await Promise.all(nodes.map((node) => podWith(`node=${node}`)));
  for (const address of both(smtp)) await untilAnswered(address);
  await untilSources(pods, ordinary);
}

for (const proxyMode of modesOfRun)
  onCluster("egress", { rights: "profile", objects, proxyMode }, () => {
    test("Pods, Services and nodes see the same source as without it", async () => {
      await startServer("node2");
      await untilServerSeesNodes();
      const [first, , third] = pods as [Pod, Pod, Pod];
      const name = "inside";
      afterTest(() => cluster.kubectl("delete", "service", name));
      await apply(dualStackService(name, {}, undefined, { node: third.node }, { type: "ClusterIP" }));
      const clusterIps = await cluster.kubectl("get", "service", name, "-o=jsonpath={.spec.clusterIPs[*]}");
      const urls = [...both(third), ...clusterIps.split(" ")].map(
        (host) => `http://${host.includes(":") ? `[${host}]` : host}/`,
      );
      const curl = ["curl", "-sf", "--fail-early", "-m2", "--noproxy", "*", "-w", "\\n", ...urls];
      const expectAsAlways = async (): Promise<true> => {
        const sources = (await must(first.command(...curl))).match(/\S+$/gm);
        expect(sources).toEqual([...both(first), ...both(first)]);
        expect(sourcesOf(await call(first, addressesOf("node2")))).toEqual(from(ordinary(first)));
        return true;
      };
      await until("the proxy has the Service", expectAsAlways);
      await turnOn("smtp");
      await expectAsAlways();
    });
  });

onCluster("egress", { rights: "profile", objects }, () => {
  beforeEach(untilServerSeesNodes);

  if (isAll)
    test("one annotation alone changes nothing", async () => {
      await allow(routed.pool);
      await setEgress("smtp", true);
      // A speaker that has acted on a later change has seen these too.
      await allow(single.pool);
      await setEgress("single", true);
      await callsOfNewPod("witness", "node3", { app: "single" }, single);
      await expectSources(pods, ordinary);
    });

  test("the docs' commands give three nodes' Pods the address; a UDP flow gets it and loses it with the annotation", async () => {
    await untilSources(pods, ordinary, 5060);
    // The address would rest for a day after its Service is deleted.
    afterTest(() => system("annotate", "ipaddresspool", smtp.pool, "metallb.io/reuse-after-"));
    await terminal().run(documented("docs/egress.md", "Turn it on"));
    await untilSources(pods, () => smtp, 5060);
    for (const address of both(smtp)) await ask(address, 20);
    await setEgress("smtp", false);
    await untilSources(pods, ordinary, 5060);
  });

  if (isAll)
    test("a new Pod gets the address before it is ready", async () => {
      await turnOn("smtp");
      expect(await callsOfNewPod("hasty", "node2", { app: "web" }, smtp)).toContain(smtp.ipv4);
    });

  test("with the docs' init container a Service's only Pod has the address from its first call, and keeps its ports", async () => {
    await allow(single.pool);
    await setEgress("single", true);
    const [, yaml = ""] =
      /```yaml\n(.*?)```/s.exec(readFileSync(join(projectRoot, "docs/egress.md"), "utf8")) ?? [];
    const sources = await callsOfNewPod(
      "patient",
      "node3",
      { app: "single" },
      single,
      Bun.YAML.parse(yaml) as object,
    );
    expect(sources).toEqual([single.ipv4]);

    const pod = await podWith("name=patient");
    await untilSources([pod], () => single);
    const calls = await call(pod, outside, 5060);
    expect(calls.filter(({ protocol }) => protocol === "udp")).toMatchObject(
      both(single).map((source) => ({ source, port: 5060 })),
    );
    for (const address of both(single)) expect(await neighbourFor(address)).toBe(pod.node);
  });

  if (isAll)
    test("over BGP, replies find the Pod from every node, and 1,000 connections survive a change of the routes", async () => {
      await untilRoutedTo(3, both(routed));
      await turnOn("routed");
      await expectCallsSurvive(pods, 167, async () => {
        await apply(routedBy(allBut("node1")));
        await untilRoutedTo(2, both(routed));
        await expectSources(pods, () => routed);
        await apply(routedBy([]));
        await untilRoutedTo(3, both(routed));
      });
    });

  if (isAll)
    test("behind a switch that drops foreign sources, the other nodes' Pods keep their ordinary way out", async () => {
      await turnOn("smtp");
      const announcer = await announcerOf(smtp);
      afterTest(guardSources);
      await guardSources(announcer);
      await untilSources(pods, (pod) => (pod.node === announcer ? smtp : ordinary(pod)), 5060);
      await guardSources();
      await untilSources(pods, () => smtp, 5060);
    });
});
