// @lane cluster
/** docs/bgp.md: a rolling update of the speakers stops at the first node that loses a BGP session by it. */
import { expect, test } from "bun:test";
import { isAll } from "../run_all/runs.ts";
import { during, until, untilAnswered, untilRoutedTo, untilSaid } from "./harness/client.ts";
import { documented } from "./harness/docs.ts";
import { apply, dualStackService, metallb, routerPeers, web } from "./harness/objects.ts";
import { addressesOf, nodes } from "./harness/plan.ts";
import { untilRolledOut } from "./harness/product.ts";
import { onCluster } from "./harness/setup.ts";
import { afterTest, cluster, system, terminal } from "./harness/shared.ts";

const address = "203.0.113.10";
const [peer] = routerPeers();
const objects = [
  metallb("IPAddressPool", "routed", { addresses: [`${address}/32`] }),
  metallb("BGPAdvertisement", "all", {}),
  peer,
  web("node1"),
  dualStackService("web", {}, "Cluster", { app: "web" }, { ipFamilyPolicy: "SingleStack" }),
];

const acceptSessions = () => cluster.exec("router", "nft", "add table inet refuse; delete table inet refuse");

async function refuseNewSessions(match = ""): Promise<void> {
  afterTest(acceptSessions);
  const rule = `${match} tcp dport 179 tcp flags == syn reject with tcp reset`;
  await cluster.exec(
    "router",
    "nft",
    `table inet refuse { chain in { type filter hook input priority 0; ${rule}; }; }`,
  );
}

function untilEstablishedOn(...wanted: string[]) {
  return until(
    `the peers list ${wanted}`,
    async () =>
      (await system("get", "bgppeers", "-o=jsonpath={.items[*].status.establishedOn[*]}")) ===
      wanted.join(" "),
    1_000,
  );
}

/** The peer's status also lists nodes whose session is down at the moment, so the router is asked too. */
async function untilAllSessionsAreUp(): Promise<void> {
  await untilRoutedTo(3, [address]);
  await untilEstablishedOn(...nodes);
}

const replaceSpeakerOfNode3 = () =>
  system("delete", "pods", "-l", "component=speaker", "--field-selector=spec.nodeName=node3");

/** Returns the Pod in the command that `status` prints. */
async function untilWaiting(): Promise<string> {
  return /annotate --overwrite pod (\S+)/.exec(await untilSaid("status", "rollout.awaits-session"))[1];
}

async function expectUpdateToPause(): Promise<void> {
  await untilAllSessionsAreUp();
  await untilAnswered(address);
  await refuseNewSessions();
  await system("rollout", "restart", "daemonset/speaker");
  await untilRoutedTo(2, [address]);
  await untilWaiting();
  // The kubelet asks for the speaker's readiness twice in this time.
  const results = await during([address], () => Bun.sleep(11_000));
  expect(results[address].failed).toBe(0);
  const { status } = JSON.parse(await system("get", "daemonset/speaker", "-o=json"));
  expect(status).toMatchObject({ updatedNumberScheduled: 1, numberReady: 2 });
  await acceptSessions();
  await untilRolledOut();
  await untilRoutedTo(3, [address]);
}

async function giveEachNodeItsOwnRouterAddress(): Promise<void> {
  await system("delete", "bgppeer", "ipv4");
  for (const [index, node] of nodes.entries()) {
    const peerAddress = `192.168.1.${5 + index}`;
    const change = (verb: string) =>
      cluster.exec("router", "ip", "address", verb, `${peerAddress}/32`, "dev", "eth0");
    await change("add");
    afterTest(() => change("delete"));
    const nodeSelectors = [{ matchLabels: { "kubernetes.io/hostname": node } }];
    await apply(metallb("BGPPeer", node, { ...peer.spec, peerAddress, nodeSelectors, holdTime: "9s" }));
  }
}

onCluster(
  "a router that accepts no new session",
  { rights: "profile", objects, proxyMode: "iptables" },
  () => {
    test("stops a rolling update at the first node, until it accepts them again", expectUpdateToPause);

    if (isAll)
      test("also stops it if each node has its own router address, unless that router had failed before", async () => {
        await giveEachNodeItsOwnRouterAddress();
        await expectUpdateToPause();

        await refuseNewSessions(`ip saddr ${addressesOf("node3").ipv4}`);
        await cluster.exec(
          "router",
          "nft",
          `add rule inet refuse in ip saddr ${addressesOf("node3").ipv4} drop`,
        );
        await untilEstablishedOn("node1", "node2");
        await replaceSpeakerOfNode3();
        await untilRolledOut();
      });

    if (isAll)
      test("holds no speaker back after the override, on a node that lacked the session, or after the peer's deletion", async () => {
        await untilAllSessionsAreUp();
        await refuseNewSessions(`ip saddr ${addressesOf("node3").ipv4}`);
        await replaceSpeakerOfNode3();
        await terminal({ variables: { POD: await untilWaiting() } }).run(
          documented("docs/bgp.md", "Rolling updates"),
        );
        await untilRolledOut();
        await untilEstablishedOn("node1", "node2");
        await replaceSpeakerOfNode3();
        await untilRolledOut();
        await acceptSessions();
        await untilAllSessionsAreUp();

        // Running speakers keep the previous version of a peer whose Secret is missing, but a new speaker has none.
        await apply({ ...peer, spec: { ...peer.spec, passwordSecret: { name: "missing" } } });
        await replaceSpeakerOfNode3();
        await untilWaiting();
        await untilAnswered(address);
        await system("delete", "bgppeer", "ipv4");
        await untilRolledOut();
      });

    if (isAll)
      test("holds no speaker back once no node has the session, and ready speakers stay ready", async () => {
        await untilAllSessionsAreUp();
        await refuseNewSessions();
        await replaceSpeakerOfNode3();
        await untilWaiting();
        await cluster.stop("router");
        await untilRolledOut();
        // Three failed probes would make a Pod unready.
        await Bun.sleep(16_000);
        expect(await system("get", "daemonset/speaker", "-o=jsonpath={.status.numberReady}")).toBe("3");
      });
  },
);
