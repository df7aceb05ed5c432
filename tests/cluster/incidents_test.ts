// @lane cluster
/** docs/incidents.md: what `metallb incidents` says of the drill's faults, beside the client's own record. */
import { expect, test } from "bun:test";
import { chains, spanOf } from "#core/incidents/spans.ts";
import { callersOf, requests } from "../bench/kubernetes/callers.ts";
import { isAll } from "../run_all/runs.ts";
import { until, untilSaid } from "./harness/client.ts";
import { faults, healSwitch, victim } from "./harness/drill.ts";
import { metallb, web } from "./harness/objects.ts";
import { nodes } from "./harness/plan.ts";
import { untilRolledOut } from "./harness/product.ts";
import { onCluster } from "./harness/setup.ts";
import { afterTest, cluster, system } from "./harness/shared.ts";

const services = [
  { name: "db", address: "192.168.1.240", policy: "Cluster", node: victim },
  { name: "game", address: "192.168.1.241", policy: "Local", node: victim },
  { name: "shop", address: "192.168.1.242", policy: "Cluster", node: "node2" },
];
const objects = [
  metallb("IPAddressPool", "lan", { addresses: ["192.168.1.240/30"] }),
  metallb("L2Advertisement", "all", {}),
  ...nodes.map((node) => web(node)),
  ...services.map(({ name, address, policy, node }) => ({
    apiVersion: "v1",
    kind: "Service",
    metadata: { name, annotations: { "metallb.io/loadBalancerIPs": address } },
    spec: { type: "LoadBalancer", externalTrafficPolicy: policy, selector: { node }, ports: [{ port: 80 }] },
  })),
];

const stored = async () => JSON.parse(await untilSaid("incidents --json", "availability"));

/** Nothing lasts, and a controller observes. */
function untilCalm(isComplete = (_incidents) => true) {
  return until(
    "all incidents are over",
    async () => {
      const { incidents, availability } = await stored();
      const isOver = incidents.every(({ endedAt }) => endedAt) && availability.periods.at(-1).state === "up";
      if (isOver && isComplete(incidents)) return incidents;
      throw new Error(
        JSON.stringify({ incidents: incidents.slice(0, 3), last: availability.periods.at(-1) }),
      );
    },
    2_000,
  );
}

/** The leader runs on that node, and a standby elsewhere. */
async function placeControllers(node: string, replicas = 1): Promise<void> {
  const others = nodes.filter((each) => each !== node);
  afterTest(() => cluster.kubectl("uncordon", ...nodes));
  await cluster.kubectl("cordon", ...others);
  await system("delete", "pods", "-l", "component=controller");
  await untilRolledOut();
  await cluster.kubectl("uncordon", ...others);
  if (replicas === 1) return;
  await cluster.kubectl("cordon", node);
  afterTest(() => system("scale", "deployment/controller", "--replicas=1").then(untilRolledOut));
  await system("scale", "deployment/controller", `--replicas=${replicas}`);
  await untilRolledOut();
  // A controller observes from its fifth second.
  await Bun.sleep(8_000);
}

async function keepLostSyns(seconds: number): Promise<void> {
  for (const node of nodes.filter((each) => each !== victim))
    await cluster.exec(node, "sysctl", `net.netfilter.nf_conntrack_tcp_timeout_syn_sent=${seconds}`);
}

async function play(name: string, kind: string) {
  cluster.setNote("fault", name);
  afterTest(() => healSwitch(cluster));
  // Conntrack keeps a lost SYN's Pod for two minutes. The client would lose each later request that has the same source port.
  afterTest(() => keepLostSyns(120));
  await keepLostSyns(2);
  await untilSaid("status", "Nothing needs attention");
  await untilCalm();
  const callers = await callersOf(cluster, [{ addresses: services.map(({ address }) => address) }]);
  await callers.begin();
  await Bun.sleep(2_000);
  const since = Date.now() - 1_000;
  const newOf = (all) => all.filter(({ startedAt }) => startedAt >= since);
  let lost: number[][];
  let incidents: object[];
  try {
    await faults[name].run(cluster);
    incidents = newOf(await untilCalm((all) => newOf(all).some(({ fault }) => fault?.kind === kind)));
  } finally {
    lost = await callers.end();
  }
  const relative = (_: string, value) => (value > since && typeof value === "number" ? value - since : value);
  const spansOf = (times: number[]) =>
    chains(
      times.map((at) => ({ startedAt: at, endedAt: at })),
      () => 200,
    ).map((chain) => spanOf(chain));
  const told = JSON.stringify({ name, incidents, lost: lost.map(spansOf) }, relative);
  expect(
    incidents.map(({ fault }) => fault?.nodes),
    told,
  ).toEqual([kind === "split" ? [...nodes] : [victim]]);
  const [incident] = incidents;
  const outages = incident.outages.toSorted((a, b) => a.service.localeCompare(b.service));
  expect(
    outages.map(({ service }) => service),
    told,
  ).toEqual(kind === "split" ? [] : ["default/db", "default/game", "default/shop"]);
  for (const [at, { startedAt, startWithinMs, endedAt, endWithinMs }] of outages.entries()) {
    // The client knows only when a lost request began. The return of shop's address breaks the requests that are under way.
    const last = at === 2 ? spansOf(lost[at])[0].endedAt : Math.max(...lost[at]);
    expect(Math.abs(startedAt - Math.min(...lost[at])), told).toBeLessThan(
      startWithinMs + requests.patienceMs,
    );
    expect(Math.abs(endedAt - last), told).toBeLessThan(endWithinMs + requests.patienceMs);
  }
  return incident;
}

onCluster("incidents", { rights: "default", objects }, () => {
  test("a node that is cut off with the only controller is one incident, which the next controller has too", async () => {
    await placeControllers(victim);
    const incident = await play("silent-10", "cut-off");
    expect(incident.isUnobserved).toBe(true);
    await placeControllers("node3");
    const again = (await untilCalm()).find(({ id }) => id === incident.id);
    // The speakers see the node return a few milliseconds apart, and the record takes the latest report that has arrived.
    expect(again.endedAt - incident.endedAt).toBeWithin(0, 1_000);
    const withFirstEnd = JSON.stringify(again).replaceAll(`${again.endedAt}`, `${incident.endedAt}`);
    expect(JSON.parse(withFirstEnd)).toEqual(incident);
    await untilSaid("incidents db", "every ready Pod was on an unreachable node");
  });

  if (!isAll) return;
  test.each([
    ["silent-2", "cut-off", "node3", 1],
    ["paused", "cut-off", "node3", 1],
    ["switch-20", "split", "node3", 1],
    ["reboot", "restarted", victim, 1],
    ["power-cut", "restarted", victim, 2],
  ])(
    "%s is one incident of the kind %s, with the leader on %s and %d replicas",
    async (name, kind, node, replicas) => {
      await placeControllers(node, replicas);
      const { isUnobserved = false } = await play(name, kind);
      expect(isUnobserved).toBe(kind === "split" || name === "reboot");
    },
    360_000,
  );

  test("a drain and an update are no incidents", async () => {
    await untilSaid("status", "Nothing needs attention");
    const before = await untilCalm();
    await cluster.kubectl("annotate", "node", "node3", "metallb.io/drain=true");
    await Bun.sleep(5_000);
    await cluster.kubectl("annotate", "node", "node3", "metallb.io/drain-");
    await faults.update.run(cluster);
    await Bun.sleep(15_000);
    expect(await untilCalm()).toEqual(before);
  });
});
