/**
 * The rules for a dead node's Pods on cluster IPs, and for an ingress. The node has three Pods behind a bridge. The Pod `local`
 * answers with its caller's address. The Pods `living` and `dead` are on other nodes, and answer with their names, so that a caller
 * sees where a packet went. The node's proxy always chooses `dead`.
 */
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "bun:test";
import { deadPodTablesOf } from "../rulesets.ts";
import { eventually } from "../support/eventually.ts";
import { LineProcess } from "../support/line_process.ts";
import { must } from "../support/run.ts";
import { KernelDriver } from "./harness/kernel_driver.ts";
import { L2Lan } from "./harness/l2_lan.ts";
import { cannotRun } from "./harness/netns_pair.ts";

const lacking = cannotRun("nft", "conntrack");
const ownPods = ["ingress", "prometheus", "local"];
const stations = ["node", "client", "living", "dead", ...ownPods];

describe.skipIf(lacking !== undefined)(`rules inside the cluster${lacking ? ` (${lacking})` : ""}`, () => {
  let lan: L2Lan;
  let driver: KernelDriver;
  const children = new Map<string, LineProcess>();
  const sh = (name: string, script: string) => must(lan.command(name, "sh", "-ec", script));

  beforeAll(async () => {
    lan = new L2Lan(stations);
    await sh(
      "node",
      `sysctl -qw net.bridge.bridge-nf-call-iptables=1 net.bridge.bridge-nf-call-ip6tables=1
      sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1
      sysctl -qw net.ipv4.conf.all.send_redirects=0 net.ipv4.conf.eth0.send_redirects=0
      ip link add cni0 type bridge; ip link set cni0 up promisc on
      ip address add 10.78.0.1/24 dev cni0; ip address add fd78::1/64 dev cni0 nodad
      ip route add 10.96.0.0/16 dev eth0; ip route add fd96::/64 dev eth0`,
    );
    for (const [at, name] of ownPods.entries()) {
      lan.ip("lan", "link", "set", name, "netns", lan.namespace("node"));
      await sh(
        "node",
        `ip link set ${name} master cni0 up; ip link set ${name} type bridge_slave hairpin on`,
      );
      await sh(
        name,
        `sysctl -qw net.ipv6.conf.eth0.accept_redirects=0; ip address flush eth0 scope global
        ip address add 10.78.0.${at + 2}/24 dev eth0; ip address add fd78::${at + 2}/64 dev eth0 nodad
        ip route add default via 10.78.0.1; ip route add default via fd78::1`,
      );
    }
    for (const name of ["living", "dead"])
      await sh(name, "ip route add 10.78.0.0/24 via 10.77.0.10; ip route add fd78::/64 via fd77::10");
    await sh(
      "client",
      `sysctl -qw net.ipv6.conf.eth0.accept_redirects=0
      ip route add 10.96.0.0/16 via 10.77.0.10; ip route add fd96::/64 via fd77::10`,
    );
    for (const name of stations)
      children.set(name, new LineProcess(lan.namespace(name), `${import.meta.dir}/harness/traffic_child.ts`));
    for (const name of ["living", "dead"]) await children.get(name).ask({ do: "serve", name });
    await children.get("local").ask({ do: "serve", name: "source" });
    driver = await new KernelDriver(lan.namespace("node")).start();
  }, 60_000);
  afterAll(async () => {
    for (const child of [driver, ...children.values()]) await child?.end();
    lan?.remove();
  });

  let flowCount = 0;

  describe.each([
    { ip: "ip", clusterIp: "10.96.0.80", network: "10.78.0." },
    { ip: "ip6", clusterIp: "fd96::80", network: "fd78::" },
  ])("$ip", ({ ip, clusterIp, network }) => {
    const bridge = `${network}1`;
    function addressOf(name: string): string {
      if (ownPods.includes(name)) return `${network}${ownPods.indexOf(name) + 2}`;
      return ip === "ip" ? lan.address(name) : lan.address6(name);
    }
    const send = async (from, to, what = "tcp", flow = `${flowCount++}`) =>
      (await children.get(from).ask({ do: what, flow: `${ip} ${flow}`, address: to })).split(" ")[0];
    /** Returns the different answers to ten new connections or flows. */
    async function answers(from, to, what = "tcp") {
      const found = new Set();
      for (let turn = 0; turn < 10 && !found.has("silent"); turn++) found.add(await send(from, to, what));
      return [...found].join();
    }
    /** The Service has the Pod `dead`, and one other Pod. */
    async function install(other: string, { dead = [], mayReset = true } = {}) {
      const pods = ["dead", other].map((node) => ({ address: addressOf(node), node }));
      const groups = (inside) =>
        ["tcp", "udp"].map((protocol) => ({ inside, protocol, ports: [7], targetPorts: [7], pods, dead }));
      const wanted = deadPodTablesOf(
        { [clusterIp]: groups("cluster-ip"), [addressOf("dead")]: groups("backend") },
        { mayReset, ingresses: [addressOf("ingress")] },
      );
      expect((await driver.want({ pods: wanted })).parts).toEqual({ pods: "done" });
    }
    async function avoid(other: string, options = {}) {
      await install(other, options);
      await driver.avoid("dead");
    }
    /** Installs rules like those of kube-proxy with this packet mark. `policy` is a rule like that of a network policy. */
    const installProxy = ({ mark = 0x4000, policy = "" } = {}) =>
      must(lan.command("node", "nft", "-f", "-"), {
        input: `add table ${ip} proxy; delete table ${ip} proxy; table ${ip} proxy {
          chain services { ${ip} daddr ${clusterIp} dnat to ${addressOf("dead")}; }
          chain prerouting { type nat hook prerouting priority -100; jump services; }
          chain output { type nat hook output priority -100; jump services; }
          chain forward { type filter hook forward priority 0; ${policy}
          }
          chain postrouting { type nat hook postrouting priority 100; meta mark & ${mark} != 0 masquerade; }
        }`,
      });

    beforeEach(async () => {
      await driver.want({ pods: deadPodTablesOf({}) });
      await installProxy();
    });

    test("while every node works, the proxy chooses, and the ingress reaches the Pod that it calls", async () => {
      await install("living");
      await driver.avoid("a node without Pods");
      for (const caller of ["ingress", "prometheus", "node"])
        for (const to of [clusterIp, addressOf("dead")])
          expect(await answers(caller, to), caller).toBe("dead");
    }, 30_000);

    test.each(["tcp", "udp"])(
      "a cluster IP leads to a living Pod over %s, from a Pod, from the node and from the network",
      async (what) => {
        await avoid("living");
        for (const caller of ["prometheus", "node", "client"])
          expect(await answers(caller, clusterIp, what), caller).toBe("living");
      },
      30_000,
    );

    test.each([0x4000, 0x1])(
      "a Pod keeps its source address unless it reaches itself, with the proxy's mark %d",
      async (mark) => {
        await installProxy({ mark });
        await avoid("local");
        expect({
          pod: await answers("prometheus", clusterIp),
          ingress: await answers("ingress", addressOf("dead")),
          itself: await answers("local", clusterIp),
          itselfByUdp: await answers("local", clusterIp, "udp"),
          node: await answers("node", clusterIp),
        }).toEqual({
          pod: addressOf("prometheus"),
          ingress: addressOf("ingress"),
          itself: bridge,
          itselfByUdp: bridge,
          node: bridge,
        });
      },
      30_000,
    );

    test("a network policy sees the real source and the real destination", async () => {
      const between = `${ip} saddr ${addressOf("ingress")} ${ip} daddr ${addressOf("living")}`;
      await installProxy({ policy: `${between} drop` });
      await avoid("living");
      expect([
        await send("ingress", clusterIp),
        await send("ingress", addressOf("dead")),
        await send("prometheus", clusterIp),
      ]).toEqual(["silent", "silent", "living"]);
    }, 30_000);

    test("only an ingress is redirected from a dead Pod, and only from that one", async () => {
      await avoid("living", { dead: [addressOf("dead")] });
      for (const what of ["tcp", "udp"])
        expect(await answers("ingress", addressOf("dead"), what)).toBe("living");
      for (const caller of ["prometheus", "node"])
        expect(await answers(caller, addressOf("dead")), caller).toBe("dead");
      await driver.avoid("living");
      await driver.avoid("dead", "delete");
      await install("living");
      expect(await answers("ingress", addressOf("dead"))).toBe("dead");
    }, 30_000);

    test("open connections wait for the reset delay, and then only those through the rules are reset", async () => {
      const open = [
        ["ingress", addressOf("dead")],
        ["prometheus", clusterIp],
        ["node", clusterIp],
        ["prometheus", addressOf("dead")],
        ["node", addressOf("dead")],
      ];
      const name = flowCount++;
      const sendOnAll = () => Array.fromAsync(open, ([from, to]) => send(from, to, "tcp", `${name} ${to}`));
      await sendOnAll();
      await avoid("living", { dead: [addressOf("dead")], mayReset: false });
      expect(await sendOnAll()).toEqual(open.map(() => "dead"));
      await install("living", { dead: [addressOf("dead")] });
      expect(await sendOnAll()).toEqual(["cut", "cut", "cut", "dead", "dead"]);
    }, 30_000);

    test("a listing of the table shows no difference", async () => {
      await avoid("local");
      await send("local", clusterIp);
      const { calls, repairs } = await driver.state();
      const set = `set ${ip} metallb_dead_pods passing`;
      await must(lan.command("node", "nft", `add ${set} { type mark; }; delete ${set}`));
      await eventually("it has been read", async () => (await driver.state()).calls.length > calls.length);
      await avoid("local");
      expect((await driver.state()).repairs).toEqual(repairs);
    }, 30_000);

    test("a redirected connection outlives the fault, until its conntrack entry is deleted", async () => {
      const sendAgain = send.bind(null, "ingress", addressOf("dead"), "tcp", `${flowCount++}`);
      await avoid("living");
      await sendAgain();
      await driver.avoid("dead", "delete");
      expect(await sendAgain()).toBe("living");
      await driver.state({ forget: [{ destination: addressOf("dead"), replySource: addressOf("living") }] });
      expect(await sendAgain()).toBe("cut");
    }, 30_000);
  });
});
