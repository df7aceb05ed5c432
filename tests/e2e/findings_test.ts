// @lane quiet
/** A configuration that cannot work is named in `status`, `explain`, the console and an event; one that works is not. */

import {
  afterAll,
  afterEach,
  beforeAll,
  describe,
  expect,
  onTestFinished,
  setDefaultTimeout,
  test,
} from "bun:test";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { metallbCommand } from "../program.ts";
import { eventually } from "../support/eventually.ts";
import { must, run } from "../support/run.ts";
import { startEnded } from "./failover/environment.ts";
import { missing, TestCluster } from "./support/cluster.ts";
import { ClusterLan } from "./support/lan.ts";
import { externalIp } from "./support/observe.ts";

setDefaultTimeout(120_000);

const root = join(import.meta.dir, "..", "..");
const lacking = missing("bird", "curl");
const own = ["-n", "metallb-system"];
const label = "node.kubernetes.io/exclude-from-external-load-balancers";

describe.skipIf(lacking !== undefined)(`findings${lacking ? ` (needs ${lacking})` : ""}`, () => {
  let cluster: TestCluster;
  let lan: ClusterLan;
  let atStart: string;
  beforeAll(async () => {
    cluster = await TestCluster.start();
    lan = new ClusterLan(cluster);
    for (const name of ["layer2", "bgp"])
      await cluster.kubectl("apply", "-f", `${root}/docs/examples/${name}.yaml`);
    await eventually("a client gets through", async () =>
      isReached(await externalIp(cluster, "metallb-demo")),
    );
    await calm();
    atStart = [await api("/configuration/findings"), await warnings()].join();
  });
  afterEach(() => startEnded(cluster));
  afterAll(() => cluster?.stop());

  async function metallb(...args: string[]): Promise<string> {
    const env = { ...process.env, KUBECONFIG: cluster.kubeconfig, LANG: "C", LC_ALL: "C" };
    return (await run([...metallbCommand, ...args], { env })).stdout;
  }
  const api = async (path: string) => (await cluster.get("controller", `/api/v1${path}`)).text();
  const warnings = () =>
    cluster.kubectl(
      ...["get", "events", "-A", "--field-selector=reason=ConfigurationWarning"],
      '-o=jsonpath={range .items[*]}{.involvedObject.name} {.message}{"\\n"}{end}',
    );
  const isReached = async (address: string) =>
    (await lan.run("client", "curl", "-sf", "-m", "1", `http://${address}/`)).code === 0;
  const calm = () =>
    eventually("nothing needs attention", async () =>
      (await metallb("status")).includes("Nothing needs attention."),
    );

  /** A pool, its advertisement and a Service, all of one name. */
  async function offer(name: string, range: string, spec = {}): Promise<void> {
    const common = { apiVersion: "metallb.io/v1beta1", metadata: { name, namespace: "metallb-system" } };
    const items = [
      { ...common, kind: "IPAddressPool", spec: { addresses: [range], autoAssign: false, ...spec } },
      { ...common, kind: "L2Advertisement", spec: { ipAddressPools: [name] } },
      {
        ...{ apiVersion: "v1", kind: "Service" },
        metadata: { name, annotations: { "metallb.io/address-pool": name } },
        spec: { type: "LoadBalancer", selector: { app: "metallb-demo" }, ports: [{ port: 80 }] },
      },
    ];
    const manifest = items.map((item) => JSON.stringify(item)).join("\n");
    onTestFinished(() => cluster.tryKubectl(["delete", "-f", "-"], manifest));
    await cluster.apply(manifest);
  }

  async function expectEverywhere(service: string, eventOn: string, words: string): Promise<void> {
    await eventually(`an event on ${eventOn} says "${words}"`, async () =>
      (await warnings()).split("\n").some((line) => line.startsWith(`${eventOn} `) && line.includes(words)),
    );
    const status = await metallb("status");
    expect(status).toContain(words);
    expect(status).not.toContain("Nothing needs attention.");
    expect(await metallb("explain", service)).toContain(words);
    for (const path of ["/overview", "/configuration/findings", `/services/default/${service}`])
      expect(await api(path)).toContain(words);
  }

  test("the examples have none", () => {
    expect(atStart).not.toContain("lint.");
  });

  test("a pool outside the nodes' subnets, until a route makes it work and the annotation says so", async () => {
    await offer("routed", "192.168.7.40/31");
    await expectEverywhere(
      "routed",
      "routed",
      "is in no subnet of the nodes that may announce it (eth0 192.168.1.0/24",
    );
    expect(await isReached("192.168.7.40")).toBe(false);
    await must(lan.command("client", "ip", "route", "add", "192.168.7.40/32", "dev", "eth0"));
    await eventually("a client gets through", () => isReached("192.168.7.40"));
    await cluster.kubectl(
      "annotate",
      ...own,
      "ipaddresspool/routed",
      "metallb.io/ignore-findings=lint.outside-subnets",
    );
    await calm();
    expect(await api("/configuration/findings")).not.toContain("lint.");
  });

  test("a VLAN of one node: the finding does not change while all Pods restart, and its advice works", async () => {
    onTestFinished(async () => {
      await lan.run("node1", "ip", "link", "delete", "iot");
      await cluster.kubectl(
        "annotate",
        ...own,
        "l2advertisements",
        "--all",
        "metallb.io/require-connected-route-",
      );
    });
    const [node, client] = [lan.station("node1").namespace, lan.station("client").namespace];
    await must([
      "ip",
      "link",
      "add",
      "iot",
      "netns",
      node,
      "type",
      "veth",
      "peer",
      "name",
      "iot",
      "netns",
      client,
    ]);
    for (const [namespace, host] of [
      [node, 11],
      [client, 100],
    ])
      await must(["ip", "-n", namespace, "-batch", "-"], {
        input: `addr add 10.46.0.${host}/24 dev iot\nlink set iot up\n`,
      });
    await offer("iot", "10.46.0.200/31");
    await expectEverywhere("iot", "iot", "which some nodes have (node1) and others do not (node2, node3)");

    const versions = () =>
      cluster.kubectl(
        "get",
        ...own,
        "ipaddresspools,l2advertisements,bgppeers",
        "-o=jsonpath={.items[*].metadata.resourceVersion}",
      );
    const before = await versions();
    await cluster.kubectl("delete", "pods", ...own, "-l", "component=speaker");
    for (const verb of ["kill", "start"]) await cluster.sandbox(verb, "controller");
    await eventually("the new controller has all three reports", async () => {
      const states = await Promise.all([1, 2, 3].map((at) => api(`/speakers/node${at}`)));
      return states.every((state) => state.includes('"facts"'));
    });
    await expectEverywhere("iot", "iot", "which some nodes have (node1)");
    expect(await versions()).toBe(before);

    await cluster.kubectl(
      "annotate",
      ...own,
      "l2advertisements",
      "--all",
      "metallb.io/require-connected-route=true",
    );
    await eventually("a client gets through", () => isReached("10.46.0.200"));
    await calm();
  });

  test("the exclude label on every node, until it is removed", async () => {
    onTestFinished(() => cluster.kubectl("label", "nodes", "--all", `${label}-`));
    await cluster.kubectl("label", "nodes", "--all", `${label}=`);
    await expectEverywhere("metallb-demo", "metallb-demo", "start the speakers with --ignore-exclude-lb");
    await cluster.kubectl("label", "nodes", "--all", `${label}-`);
    await calm();
    await eventually("a client gets through", async () =>
      isReached(await externalIp(cluster, "metallb-demo")),
    );
  });

  test("a router that accepts the sessions and discards the routes, until it takes them", async () => {
    const [file, socket] = ["conf", "sock"].map((end) => `${cluster.stateDirectory}/sockets/bird.${end}`);
    const usual = readFileSync(file, "utf8");
    const load = async (text: string) => {
      writeFileSync(file, text);
      await cluster.exec("router", ["birdc", "-s", socket, "configure"]);
    };
    onTestFinished(() => load(usual));
    await load(usual.replaceAll("import all", "import none"));
    // New sessions are checked at once, and others every 30 s.
    await cluster.kubectl("delete", "pods", ...own, "-l", "component=speaker");
    await eventually(
      "status says so",
      async () => (await metallb("status")).includes("#bgp.not-forwarded"),
      60_000,
    );
    expect(await isReached("203.0.113.10")).toBe(false);
    expect(await metallb("status")).toContain("1 Service is down: default/metallb-demo-bgp");
    expect(await metallb("explain", "metallb-demo-bgp")).toContain("#bgp.not-forwarded");
    const { items } = await cluster.json("get", "servicebgpstatuses", ...own);
    expect(items.map(({ status }) => status.node).sort()).toEqual(["node1", "node2", "node3"]);
    await load(usual);
    await eventually("a client gets through", () => isReached("203.0.113.10"));
    await calm();
  });

  test("a namespace that does not exist, until it is created", async () => {
    await offer("office", "192.168.1.150/31", { serviceAllocation: { namespaces: ["shop"] } });
    await expectEverywhere("office", "office", "Correct the name, or create the namespace");
    await cluster.kubectl("create", "namespace", "shop");
    await eventually("it is gone", async () => !(await api("/configuration/findings")).includes("lint."));
  });
});
