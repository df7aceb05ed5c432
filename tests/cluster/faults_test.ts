// @lane cluster
/** With the profile, each fault meets the clients of docs/connections.md, all_nodes.md, dead_nodes.md and egress.md at once. */
import { beforeEach, expect, test } from "bun:test";
import { holdConnections } from "../e2e/support/held_connections.ts";
import { inTurn, isAll } from "../run_all/runs.ts";
import {
  expectCallsSurvive,
  expectSources,
  masquerade,
  type Pod,
  podWith,
  startServer,
  untilSources,
} from "./harness/calls.ts";
import {
  ask,
  expectFlowsKept,
  expectNoCut,
  forgetConnections,
  holding,
  neighbourFor,
  nextHopsFor,
  until,
  untilRoutedTo,
  untilSaid,
} from "./harness/client.ts";
import { modesOfRun } from "./harness/configuration.ts";
import { type Fault, faults, healSwitch, stallLimitMs } from "./harness/drill.ts";
import {
  addressesIn,
  doPodsAnswer,
  everyFeature,
  routed,
  services,
  sharedLocal,
  untilAnnouncedBy,
  untilHealthy,
  untilPodsAnswer,
  untilServedBy,
  withAnyPod,
} from "./harness/every_feature.ts";
import { flowObjects, flowPort, flowServices, holdFlows } from "./harness/flows.ts";
import { delayNft, removeDup } from "./harness/kernel.ts";
import { allBut, apply, drain, endDrain, metallb } from "./harness/objects.ts";
import { type Machine, type NodeName, nodes } from "./harness/plan.ts";
import { replaceSpeakers, uninstall } from "./harness/product.ts";
import { onCluster } from "./harness/setup.ts";
import { afterTest, audit, cluster, system, terminal } from "./harness/shared.ts";

/** To each address; a Service has two. The three Pods together open as many to the server outside. */
const connections = isAll ? 500 : 60;
const calls = Math.ceil(connections / 3);
const kept = addressesIn(["single", "shared", "shared-bgp"], "local", "far");
const [ipv4, ipv6] = services["single-any"].addresses;
const egressSource = () => ({ ipv4, ipv6 });
const atLayer2 = addressesIn(["single", "shared"]);
const everyAddress = [...atLayer2, ...routed];
const drilledConnections = 20;
/** The clients retransmit after about 27 s, and then not for as long again. */
const lateRules: Fault = {
  name: "the rules come 10 s late after a silent switch",
  isHarmless: true,
  run: (on) => Promise.all([faults["switch-20"].run(on), Bun.sleep(19_000).then(() => delayNft(on, 11))]),
};
/** These faults end every BGP session. The router has no route until about a second after the switch works again. */
const silentSwitches: Fault[] = [faults["switch-5"], faults["switch-20"], lateRules];
/** Four seconds are long enough for the router's BFD. reboots_test.ts has the planned reboot. */
const drilled = [...Object.values<Fault>(faults), lateRules].filter((fault) =>
  isAll ? fault.isHarmless && fault !== faults["drain-reboot"] : fault === faults["silent-4"],
);
/**
 * docs/internals/how_connections.md: over BGP, a connection that has stalled beyond the reset delay loses one more retransmission for
 * each node that the router chooses. After a fault that repeats, its next attempts come after about 27, 54 and 108 s.
 */
const repeatedStallLimitMs = 125_000;
/** docs/overload.md: a card that has carried the clients' traffic through its packet loss gets its addresses back a minute later than an idle one. */
const returnAfterLossLimitMs = 150_000;
const setup = { ...everyFeature, objects: [...everyFeature.objects, ...flowObjects] };
let pods: Pod[];

/** A drained node would count them. */
const deleteConntrackEntries = () =>
  Promise.all(["tcp", "udp"].map((each) => forgetConnections(`--dport ${flowPort}`, each)));
const untilAnyRoute = () =>
  until("the router has a route for each address", async () =>
    (await Promise.all(routed.map(nextHopsFor))).every(({ length }) => length > 0),
  );
const tablesOf = (node: NodeName) => cluster.exec(node, "nft", "list", "tables");
const listsDeadPods = async (node: NodeName) =>
  (await cluster.exec(node, "nft", "list set ip metallb_dead_pods dead_pods")).includes("elements");
const untilNoTable = (name: string) =>
  until(
    `no node has a table ${name}`,
    async () => !`${await Promise.all(nodes.map(tablesOf))}`.includes(name),
  );

/** The client and the Pods keep busy connections during the work. */
function expectAllSurvive(what: string, callers: Pod[], work: () => Promise<unknown>): Promise<void> {
  return expectCallsSurvive(callers, calls, async () =>
    expectNoCut(what, await holding(kept, connections, work)),
  );
}

/** The address of each of the client's open connections in the node's conntrack. */
async function servedOn(node: NodeName): Promise<string[]> {
  const script = "for family in ipv4 ipv6; do conntrack -L -f $family -p tcp --state ESTABLISHED; done";
  const targets =
    (await cluster.exec(node, "sh", "-c", script)).match(/(?<=ESTABLISHED src=\S+ dst=)\S+/g) ?? [];
  return targets.filter((address) => kept.includes(address));
}

function isAdmitted(from: Machine): Promise<boolean> {
  const url = `http://${services.guarded.addresses[0]}/?[1-10]`;
  return cluster.exec(from, "curl", "-sfm2", "--noproxy", "*", "--fail-early", url).then(
    () => true,
    () => false,
  );
}

for (const proxyMode of modesOfRun.toReversed())
  onCluster("faults with the profile", { ...setup, proxyMode }, () => {
    beforeEach(async () => {
      await masquerade();
      await startServer("client");
      await untilHealthy();
      pods = await Promise.all(nodes.map((node) => podWith(`node=${node}`)));
      await untilSources(pods, egressSource);
      await forgetConnections("--dport 80");
    });

    test("a cordon, a drain, a changed advertisement and their ends cut nothing", () =>
      expectAllSurvive("drain", pods, async () => {
        const advertise = (nodeSelectors: object[]) =>
          apply(metallb("L2Advertisement", "single", { ipAddressPools: ["single"], nodeSelectors }));
        const { length: own } = await servedOn("node1");
        afterTest(() => cluster.kubectl("uncordon", "node1"));
        await cluster.kubectl("cordon", "node1");
        await untilServedBy("node2", "node3");
        await expectSources(pods, egressSource);
        await using later = await holdConnections(cluster, kept, 10);
        await advertise(allBut("node2"));
        await untilAnnouncedBy("node3");
        await untilSaid("status", `drained, connections: ${own} `);
        await drain("node2");
        await untilServedBy("node3");
        await advertise([]);
        await endDrain("node2");
        await untilServedBy("node2", "node3");
        await cluster.kubectl("uncordon", "node1");
        await untilServedBy(...nodes);
        expectNoCut("opened during the drain", await later.end());
      }));

    test("a restart of all speakers cuts nothing, and no call has another source", () =>
      expectAllSurvive("restart", pods, async () => {
        let isOver = false;
        const restarting = faults.update.run(cluster).finally(() => (isOver = true));
        afterTest(() => restarting);
        for (; !isOver; await Bun.sleep(300)) await expectSources(pods, egressSource);
        await untilRoutedTo(3, routed);
        await untilServedBy(...nodes);
      }));

    test.each(drilled)("the drill cuts nothing: $name", async (fault) => {
      cluster.setNote("fault", fault.name);
      afterTest(() => healSwitch(cluster));
      afterTest(deleteConntrackEntries);
      await untilSaid("status", "Failover without a delay");
      await fault.prepare?.(cluster);
      const work = async () => {
        const patienceMs = fault === faults.repeated ? repeatedStallLimitMs : stallLimitMs;
        await using held = await holdConnections(cluster, everyAddress, drilledConnections, patienceMs);
        await using flows = await holdFlows(cluster, 3);
        const running = fault.run(cluster);
        afterTest(() => running);
        // By now other nodes have taken over from a silent one.
        await Bun.sleep(1_200);
        await using later = await holdConnections(cluster, atLayer2, 10, stallLimitMs);
        if (silentSwitches.includes(fault)) await untilAnyRoute();
        await using laterRouted = await holdConnections(cluster, routed, 10, stallLimitMs);
        await running;
        await untilRoutedTo(3, routed);
        if (fault === faults.loss)
          await until("node1 serves", () => doPodsAnswer(sharedLocal[0], nodes), 250, returnAfterLossLimitMs);
        await untilPodsAnswer([...sharedLocal, ...withAnyPod], ...nodes);
        await untilSources(pods, egressSource);
        const [before, during, duringRouted, flowed] = await Promise.all([
          held.end(),
          later.end(),
          laterRouted.end(),
          flows.end(),
        ]);
        expectNoCut("opened before", before);
        for (const address of addressesIn(["single", "shared", "shared-bgp"]))
          expect(before[address].longestStallMs, address).toBeLessThan(stallLimitMs);
        expectNoCut("opened meanwhile", { ...during, ...duringRouted });
        expectFlowsKept(flowed);
      };
      await expectCallsSurvive(fault.prepare ? pods.slice(1) : pods, 10, work, stallLimitMs);
    });

    test.each(
      inTurn(
        [
          { api: "with", back: "its return" },
          { api: "without", back: "a new node" },
        ],
        0,
      ),
    )(
      "$api the API server, a power cut costs only that node's connections, and $back cuts none",
      async ({ api, back }) => {
        const survivors = pods.slice(1);
        // So Kubernetes never gives the node's Pod up, and only the speakers can keep requests from it.
        await cluster.stop("kube-controller-manager");
        if (api === "without") await cluster.stop("kube-apiserver");
        await expectCallsSurvive(survivors, calls, async () => {
          await using held = await holdConnections(
            cluster,
            addressesIn(["shared", "shared-bgp"], "local", "far"),
            connections,
          );
          const own = await servedOn("node1");
          await cluster.stop("node1");
          await untilRoutedTo(2, routed);
          await untilServedBy("node2", "node3");
          await untilPodsAnswer(withAnyPod, "node2", "node3");
          await untilSources(survivors, egressSource);
          for (const [address, { cut }] of Object.entries(await held.end())) {
            console.log(`power cut, ${address}: ${cut} cut`);
            expect(cut, address).toBe(own.filter((each) => each === address).length);
            expect(cut, address).toBeLessThan(connections * 0.65);
          }
        });
        expect([await isAdmitted("router"), await isAdmitted("client")]).toEqual([true, false]);
        for (const address of withAnyPod) await ask(address, 40);

        // An API server that starts refuses requests until it has read the roles.
        if (api === "without") await audit.intend(/: 403 /);
        await cluster.start("kube-apiserver");
        // kube-proxy would wait for up to two minutes before it watches again.
        if (api === "without") await cluster.restartProxies();
        if (back === "a new node") await cluster.kubectl("delete", "node", "node1");
        expectNoCut(back, await holding(kept, connections, () => cluster.startAll().then(untilHealthy)));
        await until(
          "no node lists a dead Pod",
          async () => !(await Promise.all(nodes.map(listsDeadPods))).includes(true),
        );
      },
    );
  });

if (isAll)
  onCluster(
    "a kernel without dup",
    { rights: "profile", objects: flowObjects, proxyMode: "iptables" },
    () => {
      test("the takeover waits, so 2 s of silence cut no connection", async () => {
        afterTest(removeDup(cluster));
        afterTest(() => cluster.setNote("fault", "the kernel lacked dup"));
        afterTest(() => healSwitch(cluster));
        afterTest(deleteConntrackEntries);
        await replaceSpeakers();
        await untilSaid("status", /answering: 3.*Failover .* lacks NFT_DUP_IPV4.*Nothing needs attention/s);
        await using flows = await holdFlows(cluster, 5);
        for (const { addresses, announcer } of flowServices)
          expect(await neighbourFor(addresses[0])).toBe(announcer);
        await faults["silent-2"].run(cluster);
        // An address that had moved would return in this time.
        await Bun.sleep(15_000);
        expectFlowsKept(await flows.end());
      });
    },
  );

onCluster("speakers with NET_ADMIN", { ...setup, proxyMode: "iptables" }, () => {
  beforeEach(untilHealthy);

  if (isAll)
    test("one that is killed, and one that hangs, lead to no rule for dead Pods and no reset", async () => {
      cluster.setNote("fault", "speakers fell silent");
      const signal = (node: NodeName, name: string) =>
        cluster.exec(node, "pkill", name, "-f", "^/usr/bin/metallb speaker");
      afterTest(() => signal("node3", "-CONT"));
      await using held = await holdConnections(cluster, services["shared-any"].addresses, 60);
      for (const [node, name] of [
        ["node2", "-KILL"],
        ["node3", "-STOP"],
      ]) {
        await signal(node, name);
        for (let look = 0; look < 10; look++)
          expect(await Bun.sleep(200).then(() => listsDeadPods("node1"))).toBe(false);
        if (name === "-STOP") await signal(node, "-CONT");
        await until(
          "the speaker is back",
          async () => (await terminal().tryRun("metallb status")).code === 0,
        );
      }
      expectNoCut("silent speakers", await held.end());
    });

  if (isAll)
    test("a speaker that stops without its rights leaves its tables, because that is no uninstall", async () => {
      await untilServedBy(...nodes);
      const { subjects } = JSON.parse(await system("get", "rolebinding", "speaker", "-o=json"));
      const bind = (wanted: object[]) =>
        system("patch", "rolebinding", "speaker", "--type=merge", "-p", JSON.stringify({ subjects: wanted }));
      await audit.intend(/^speaker .*: 403 /);
      cluster.setNote("fault", "the speakers lost their rights");
      // The taint keeps the next speaker away, which would create the tables again.
      afterTest(() => cluster.kubectl("taint", "node", "node1", "test-"));
      await cluster.kubectl("taint", "node", "node1", "test:NoSchedule");
      afterTest(() => bind(subjects));
      await bind([]);
      await system("delete", "pods", "-l", "component=speaker", "--field-selector=spec.nodeName=node1");
      expect(await tablesOf("node1")).toContain("table ip6 metallb");
    });

  test("an uninstall during a move leaves no table on any node", async () => {
    await drain("node1");
    await untilServedBy("node2", "node3");
    expect(await tablesOf("node2")).toContain("table ip6 metallb");
    await uninstall(terminal(), "kubectl delete --wait=false -k k8s/manifests/recommended");
    await untilNoTable("metallb");
  });
});
