// @lane cluster
/** docs/bgp.md: with graceful restart, the router keeps a node's routes only while its speaker is being replaced. */
import { expect, test } from "bun:test";
import {
  expectNoCut,
  holding,
  nextHopsFor,
  untilAnswered,
  untilRoutedTo,
  untilSaid,
} from "./harness/client.ts";
import { dropMatching, healSwitch, kill, restartSpeakers } from "./harness/injections.ts";
import { dualStackService, metallb, routerPeers, web } from "./harness/objects.ts";
import { untilRolledOut } from "./harness/product.ts";
import { onCluster } from "./harness/setup.ts";
import { afterTest, cluster, system } from "./harness/shared.ts";

const address = "203.0.113.10";
const objects = [
  metallb("IPAddressPool", "routed", { addresses: [`${address}/32`] }),
  metallb("BGPAdvertisement", "all", {}),
  // The router's timers are longer than the tests' patience, so only a withdrawal removes a route in time.
  {
    ...routerPeers({ enableGracefulRestart: true, holdTime: "180s" })[0],
    metadata: { name: "graceful", namespace: "metallb-system" },
  },
  web("node1"),
  dualStackService("web", {}, "Cluster", { app: "web" }, { ipFamilyPolicy: "SingleStack" }),
];

const signalKubelet = (signal: string) => cluster.exec("node3", "pkill", `-${signal}`, "-x", "kubelet");
const deleteSpeaker = () =>
  system("delete", "pods", "-l", "component=speaker", "--field-selector=spec.nodeName=node3");
const selectEdge = (edge: string | null) =>
  system(
    "patch",
    "daemonset/speaker",
    "-p",
    JSON.stringify({ spec: { template: { spec: { nodeSelector: { edge } } } } }),
  );

const waysToLeave = {
  async "a reboot that only sends SIGTERM"() {
    afterTest(() => signalKubelet("CONT"));
    await signalKubelet("STOP");
    await kill(cluster, "node3", "speaker", "TERM");
  },
  async "an autoscaler's taint"() {
    afterTest(() => cluster.kubectl("taint", "node", "node3", "ToBeDeletedByClusterAutoscaler-"));
    await cluster.kubectl("taint", "node", "node3", "ToBeDeletedByClusterAutoscaler=1:NoSchedule");
    await deleteSpeaker();
  },
  async "a change of the speakers' nodeSelector"() {
    afterTest(() => selectEdge(null).then(() => cluster.kubectl("label", "nodes", "--all", "edge-")));
    await cluster.kubectl("label", "nodes", "node1", "node2", "edge=true");
    await selectEdge("true");
  },
  async "the deletion of its Node"() {
    // A kubelet registers its Node when it starts.
    afterTest(() => signalKubelet("TERM"));
    await cluster.kubectl("delete", "node", "node3");
  },
};

async function untilAllRoute(): Promise<void> {
  await untilRoutedTo(3, [address]);
  await untilRolledOut();
  await untilAnswered(address);
}

// Without NET_ADMIN, no node forwards a connection that the router has moved.
onCluster("a node that leaves", { rights: "default", objects }, () => {
  test.each(Object.keys(waysToLeave))("takes its routes with it after %s", async (way) => {
    await untilAllRoute();
    afterTest(untilAllRoute);
    await waysToLeave[way]();
    await untilRoutedTo(2, [address]);
    expect(await nextHopsFor(address)).toEqual(["node1", "node2"]);
  });

  test("is reported with its stale routes if it loses power while its speaker restarts", async () => {
    await untilAllRoute();
    // The next speaker must not get a session before the power cut.
    await dropMatching(cluster, ["iifname node3 tcp dport 179 tcp flags == syn"]);
    afterTest(() => healSwitch(cluster));
    await deleteSpeaker();
    await cluster.stop("node3");
    console.log(await untilSaid("status", "bgp.stale-routes"));
    expect(await nextHopsFor(address)).toContain("node3");
  });

  test("is not confused with an update, which keeps routes and connections", async () => {
    await untilAllRoute();
    expectNoCut("update", await holding([address], 30, () => restartSpeakers(cluster)));
  });
});
