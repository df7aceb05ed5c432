// @lane cluster
/** docs/command_line.md: one command says where a Service is, and one says why it has moved. */
import { expect, test } from "bun:test";
import { electionOrder } from "../e2e/support/election_order.ts";
import { isAll } from "../run_all/runs.ts";
import { ask, until, untilAnswered, untilSaid } from "./harness/client.ts";
import { dropFrames, healSwitch } from "./harness/injections.ts";
import { drain, endDrain, metallb, routerPeers, web } from "./harness/objects.ts";
import { nodes } from "./harness/plan.ts";
import { untilRolledOut } from "./harness/product.ts";
import { onCluster } from "./harness/setup.ts";
import { afterTest, cluster, system } from "./harness/shared.ts";

const [address, routed] = ["192.168.1.240", "203.0.113.10"];
const [home, backup] = electionOrder(address, nodes);
const serviceOf = (name: string, own: string) => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name, annotations: { "metallb.io/loadBalancerIPs": own } },
  spec: { type: "LoadBalancer", selector: { app: "web" }, ports: [{ port: 80 }] },
});
const objects = [
  metallb("IPAddressPool", "lan", { addresses: [`${address}/32`] }),
  metallb("IPAddressPool", "routed", { addresses: [`${routed}/32`] }),
  metallb("L2Advertisement", "lan", { ipAddressPools: ["lan"] }),
  metallb("BGPAdvertisement", "routed", { ipAddressPools: ["routed"] }),
  ...routerPeers(),
  ...nodes.map((node) => web(node)),
  serviceOf("counter", address),
  serviceOf("gate", routed),
];

const untilOn = (node: string) =>
  untilSaid(
    "get services counter",
    new RegExp(`default +counter +${address} +lan +layer2 +${node} +Answering +\\d`),
  );
const moves = async (service: string): Promise<string[]> => {
  const { items } = JSON.parse(await untilSaid(`history default/${service} -o json`, "items"));
  return items.flatMap(({ kind, protocol, from, to, why }) =>
    protocol ? `${kind} ${from} ${to} ${why.code}` : [],
  );
};

onCluster("the terminal", { rights: "profile", objects }, () => {
  test("says where a Service is and why it has moved, after a drain, a failover and the loss of the controllers", async () => {
    await untilAnswered(address);
    await untilOn(home);
    await untilSaid("get services gate", new RegExp(`${routed} +routed +bgp +${nodes.join()}`));
    // The wide list is evaluated by the command itself, and the usual one by the leader.
    const cellsOf = async (flags: string) =>
      (await untilSaid(`get services gate --no-headers ${flags}`, "Answering")).split(/\s+/).slice(0, 7);
    expect(await cellsOf("-o wide")).toEqual(await cellsOf(""));
    expect(await system("get", "metallb")).toMatch(/ASSIGNED IPV4.*ipaddresspool.metallb.io\/lan/s);

    afterTest(() => endDrain(home));
    await drain(home);
    await untilOn(backup);
    await untilSaid("history default/gate", `${home} is drained`);
    await endDrain(home);
    await untilOn(home);
    await untilSaid(`history ${routed}`, `${home} announces it again`);

    cluster.setNote("fault", "a node was cut off");
    afterTest(() => healSwitch(cluster));
    await dropFrames(cluster, home, 8);
    await untilSaid("history default/counter", /stopped answering.*comes first now/s);
    await untilOn(home);

    const sessionsUp = async () => (await untilSaid("history", "Session up")).match(/Session up/g).length;
    const sessionsUpBefore = await sessionsUp();
    await system("delete", "pods", "-l", "component=controller");
    await untilRolledOut();
    await untilOn(home);
    expect((await moves("counter")).slice(-4)).toEqual([
      `moved ${home} ${backup} announce.draining`,
      `moved ${backup} ${home} move.preferred`,
      `moved ${home} ${backup} move.node-lost`,
      `moved ${backup} ${home} move.preferred`,
    ]);
    expect((await moves("gate")).filter((text) => text.includes("move.withdrawn"))).toEqual([]);
    await untilSaid("explain default/counter", /Last moves:.*stopped answering/s);
    await untilSaid(`get peers ${home}`, /ipv4 .* Established +<none> +1\n/);
    // The new controllers have found the sessions up, which is no event.
    expect(await sessionsUp()).toBe(sessionsUpBefore);
  });

  if (isAll)
    test("shows a Service's traffic", async () => {
      await untilOn(home);
      await until("the requests are counted", async () => {
        await ask(address, 200);
        return /[kM]bit\/s/.test(await untilSaid("get services counter", address));
      });
    });
});
