// @lane cluster
/** docs/dead_nodes.md: a node loses power, and Kubernetes goes on listing its Pods as ready. */
import { describe, expect, test } from "bun:test";
import { holdConnections } from "../e2e/support/held_connections.ts";
import { inTurn } from "../run_all/runs.ts";
import { ask, during, forgetUnanswered, nextHopsFor, until } from "./harness/client.ts";
import { proxyModes } from "./harness/configuration.ts";
import { apply, dualStackService, metallb, web } from "./harness/objects.ts";
import { addressesOf, type NodeName, nodes } from "./harness/plan.ts";
import { audit, cluster, onCluster, provideImage, terminal, untilRolledOut } from "./harness/shared.ts";

/** More tries than one for each case: `MLBT_TRIES=5 ./run test all cluster/dead_node`. */
const tries = Number(process.env.MLBT_TRIES ?? 1);
/** Kubernetes needs 40 s or more. On a quiet machine we need less than one; the test prints it. */
const limitMs = 4_000;
const services = {
  first: [["192.168.1.200", "fd00:1::200"], {}],
  shared: [["192.168.1.201", "fd00:1::201"], { "metallb.io/serve-from": "all-nodes" }],
  routed: [["203.0.113.1", "2001:db8::1"], {}],
};
const all = Object.values(services).flatMap(([addresses]) => addresses);
const guarded = "192.168.1.202";
const podsAt = async (address: string) => new Set((await ask(address, 30)).map(({ pod }) => pod)).size;
const hasRules = async (node: NodeName) =>
  (await cluster.exec(node, "nft", "list", "tables")).includes("dead_pods");

async function untilAllServe(): Promise<void> {
  for (const address of services.routed[0])
    await until("all routes", async () => (await nextHopsFor(address)).length === 3);
  for (const address of all)
    await until(`three Pods answer at ${address}`, async () => (await podsAt(address)) === 3);
  for (const node of nodes) await until("the rules are gone", async () => !(await hasRules(node)));
  await forgetUnanswered();
}

onCluster("a dead node's Pods", () => {
  test("the overlay installs the product", async () => {
    await provideImage();
    await terminal().run("kubectl apply -k k8s/manifests/with-net-admin");
    await untilRolledOut();
    const router = addressesOf("router");
    const service = (name, addresses, annotations, spec = {}) => {
      const object = dualStackService(
        name,
        { "metallb.io/loadBalancerIPs": addresses.join(), ...annotations },
        "Cluster",
        { app: "web" },
      );
      return { ...object, spec: { ...object.spec, ...spec } };
    };
    await apply(
      metallb("IPAddressPool", "lan", { addresses: ["192.168.1.200/29", "fd00:1::200/125"] }),
      metallb("L2Advertisement", "lan", { ipAddressPools: ["lan"] }),
      metallb("IPAddressPool", "routed", { addresses: ["203.0.113.0/29", "2001:db8::/125"] }),
      metallb("BGPAdvertisement", "routed", { ipAddressPools: ["routed"] }),
      metallb("BFDProfile", "fast", { receiveInterval: 200, transmitInterval: 200 }),
      ...[router.ipv4, router.ipv6].map((peerAddress, at) =>
        metallb("BGPPeer", `router${at}`, { myASN: 64500, peerASN: 64501, peerAddress, bfdProfile: "fast" }),
      ),
      ...nodes.map((node) => web(node)),
      ...Object.entries(services).map(([name, [addresses, annotations]]) =>
        service(name, addresses, annotations),
      ),
      service("guarded", [guarded, "fd00:1::202"], {}, { loadBalancerSourceRanges: [`${router.ipv4}/32`] }),
    );
    await untilAllServe();
  });

  test("a speaker that is killed, and one that hangs, lead to no rule and no reset", async () => {
    const pids = await Promise.all(
      nodes.slice(1).map((node) => cluster.exec(node, "pgrep", "-f", "^/usr/bin/metallb speaker")),
    );
    await using held = await holdConnections(cluster, services.shared[0], 60);
    for (const [at, signal] of ["-KILL", "-STOP"].entries()) {
      await cluster.exec(nodes[at + 1], "kill", signal, pids[at].trim());
      for (let look = 0; look < 10; look++)
        expect(await Bun.sleep(200).then(() => hasRules("node1"))).toBe(false);
      if (signal === "-STOP") await cluster.exec(nodes[at + 1], "kill", "-CONT", pids[at].trim());
      await until("the speaker is back", async () => (await terminal().tryRun("metallb status")).code === 0);
    }
    expect(Object.values(await held.end()).map(({ cut }) => cut)).toEqual([0, 0]);
  });

  let turn = 0;
  describe.each(inTurn(proxyModes, 1))("kube-proxy in %s mode", (mode) => {
    const cases = Array.from({ length: 2 * tries }, (_, at) => [
      nodes[turn++ % 3],
      at % 2 ? "without" : "with",
    ]);
    test.each(cases)(
      "soon after %s has lost power, no request is lost, %s the API server",
      async (victim, api) => {
        await cluster.setProxyMode(mode);
        await untilAllServe();
        if (api === "without") await cluster.stop("kube-apiserver");
        try {
          let diedAt = 0;
          const results = await during(
            all,
            async () => {
              await Bun.sleep(500);
              diedAt = Date.now();
              await cluster.stop(victim);
              await Bun.sleep(limitMs + 1_000);
            },
            { everyMs: 50, patienceMs: 950, isQuiet: true },
          );
          const lastLostMs = all.map((address) =>
            Math.round((results[address].lastLostAt ?? diedAt) - diedAt),
          );
          console.log(
            `${mode}, ${victim}, ${api} the API server: the last lost requests began after ${lastLostMs} ms`,
          );
          expect(lastLostMs.filter((ms) => ms > limitMs)).toEqual([]);
          const answersFrom = async (from) =>
            (await cluster.exec(
              from,
              "sh",
              "-c",
              `curl -sfm1 --noproxy '*' 'http://${guarded}/?[1-10]' --fail-early >/dev/null; echo $?`,
            )) === "0\n";
          expect([await answersFrom("router"), await answersFrom("client")]).toEqual([true, false]);
        } finally {
          // An API server that starts refuses requests until it has read the roles.
          if (api === "without") await audit.intend(/: 403 /);
          await cluster.startAll();
        }
      },
    );
  });
});
