/** The rules for a dead node's Pods in the kernel. The node's proxy always chooses the Pod that the test names. */
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "bun:test";
import { mergeRanges, parsePrefix, prefixToRange } from "#core/net/mod.ts";
import { deadPodTables } from "../rulesets.ts";
import { eventually } from "../support/eventually.ts";
import { LineProcess } from "../support/line_process.ts";
import { must } from "../support/run.ts";
import { KernelDriver } from "./harness/kernel_driver.ts";
import { L2Lan } from "./harness/l2_lan.ts";
import { cannotRun } from "./harness/netns_pair.ts";

const lacking = cannotRun("nft", "conntrack");
const pods = ["A", "B", "C"];

describe.skipIf(lacking !== undefined)(
  `rules for a dead node's Pods${lacking ? ` (${lacking})` : ""}`,
  () => {
    let lan: L2Lan;
    let driver: KernelDriver;
    const children = new Map<string, LineProcess>();

    beforeAll(async () => {
      lan = new L2Lan(["node", "client", ...pods]);
      driver = await new KernelDriver(lan.namespace("node")).start();
      for (const name of ["client", ...pods])
        children.set(
          name,
          new LineProcess(lan.namespace(name), `${import.meta.dir}/harness/traffic_child.ts`),
        );
      for (const name of pods) await children.get(name).ask({ do: "serve", name });
      for (const setting of [
        "ipv4.ip_forward=1",
        "ipv6.conf.all.forwarding=1",
        "ipv4.conf.all.send_redirects=0",
        "ipv4.conf.eth0.send_redirects=0",
      ])
        lan.sysctl("node", `net.${setting}`);
      lan.sysctl("client", "net.ipv6.conf.eth0.accept_redirects=0");
    }, 60_000);
    afterAll(async () => {
      for (const child of [driver, ...children.values()]) await child?.end();
      lan?.remove();
    });

    const families = [
      {
        ip: "ip",
        address: "10.77.0.200",
        clusterIp: "10.77.0.201",
        lanPrefix: "10.77.0.0/24",
        elsewhere: "192.0.2.0/24",
      },
      {
        ip: "ip6",
        address: "fd77::200",
        clusterIp: "fd77::201",
        lanPrefix: "fd77::/64",
        elsewhere: "2001:db8::/32",
      },
    ];
    let round = 0;

    describe.each(families)("$ip", ({ ip, address, clusterIp, lanPrefix, elsewhere }) => {
      /** The client uses port 7, and the group is named after port 5. */
      const numbers = [5, 7];
      const podsOn = (...names) => names.map((node) => ({ address: addressOf(node), node }));
      const addressOf = (name) => (ip === "ip" ? lan.address(name) : lan.address6(name));
      const send = (what, flow, to = address) =>
        children.get("client").ask({ do: what, flow: `${ip} ${round} ${flow}`, address: to });
      const servers = async (what, to = address) => {
        const found = new Set();
        for (let flow = 0; flow < 30; flow++) found.add(await send(what, `${to} ${flow}`, to));
        return [...found].sort().join("");
      };
      /** Installs rules like those of kube-proxy, which masquerade only what they have marked. With `isStrict`, other new connections are not forwarded. */
      const proxyChooses = (pod: string, isStrict = false) =>
        must(lan.command("node", "nft", "-f", "-"), {
          input: `add table ${ip} proxy; delete table ${ip} proxy; table ${ip} proxy {
          chain prerouting { type nat hook prerouting priority dstnat; ${ip} daddr { ${address}, ${clusterIp} } meta l4proto { tcp, udp } meta mark set 1 dnat to ${addressOf(pod)}; }
          chain forward { type filter hook forward priority 0; policy ${isStrict ? "drop" : "accept"}; meta mark & 1 == 1 accept; ct state established accept; }
          chain postrouting { type nat hook postrouting priority srcnat; meta mark 1 masquerade; }
        }`,
        });
      /** Each Pod is on a node of the same name. */
      async function install(more = {}, { leaseEndsAt, mayReset } = {}) {
        const group = { ports: numbers, targetPorts: numbers, pods: podsOn(...pods), dead: [], ...more };
        const groups = ["tcp", "udp"].map((protocol) => ({ ...group, protocol }));
        const { parts } = await driver.want(
          { pods: deadPodTables(address, groups, mayReset) },
          [],
          leaseEndsAt,
        );
        expect(parts).toEqual({ pods: "done" });
      }
      /** C is dead by both verdicts. It still answers, so the client sees where a packet went. */
      async function avoid(more = {}, options = {}) {
        await install({ dead: [addressOf("C")], ...more }, options);
        await driver.avoid("C");
      }
      const ranges = (...texts) => mergeRanges(texts.map((text) => prefixToRange(parsePrefix(text))));

      beforeAll(() => {
        for (const each of [address, clusterIp])
          lan.ip("client", "neighbour", "replace", each, "lladdr", lan.mac("node"), "dev", "eth0");
      });
      beforeEach(async () => {
        round++;
        await driver.want({ pods: deadPodTables(address, []) });
        await proxyChooses("C");
      });

      test("one datagram turns the rules on and off, and leaves open connections alone", async () => {
        await install();
        const { calls } = await driver.state();
        expect([await send("tcp", "open"), await servers("tcp")]).toEqual(["C", "C"]);
        for (const [node, verb, expected] of [
          ["a node without Pods", "add", "C"],
          ["C", "add", "AB"],
          ["B", "add", "A"],
          ["A", "add", "C"],
          ["B", "delete", "B"],
        ]) {
          round++;
          await driver.avoid(node, verb);
          expect(await servers("tcp"), `${verb} ${node}`).toBe(expected);
        }
        round -= 5;
        expect([await send("tcp", "open"), (await driver.state()).calls]).toEqual(["C", calls]);
        round += 5;
      }, 30_000);

      test("among many Pods, the few working ones are found, and a removed one is never chosen", async () => {
        const unreachable = Array.from({ length: 18 }, (_, at) => ({
          address: ip === "ip" ? `192.0.2.${at}` : `2001:db8::${at + 1}`,
          node: at < 16 ? "C" : "A",
          isRemoved: at >= 16,
        }));
        await avoid({ pods: [...podsOn("A"), ...unreachable, ...podsOn("B")], dead: [] });
        expect(await servers("tcp")).toBe("AB");
      }, 30_000);

      test("new connections and flows go to the other Pods, and those to another address do not", async () => {
        await avoid();
        expect([await servers("tcp"), await servers("udp"), await servers("tcp", clusterIp)]).toEqual([
          "AB",
          "AB",
          "C",
        ]);
      }, 30_000);

      test("each Pod gets its connections on its own target port", async () => {
        const [a, b, c] = podsOn(...pods);
        await avoid({ pods: [a, { ...b, targetPorts: [9, 7] }, c] });
        expect(await servers("tcp")).toBe("AB");
        round++;
        await avoid({ pods: [a, { ...b, targetPorts: [5, 9] }, c] });
        expect(await servers("tcp")).toBe("Acut");
      }, 30_000);

      test("only the connections to that Pod through our address are reset", async () => {
        await send("tcp", "dead");
        await send("tcp", "inside", clusterIp);
        await proxyChooses("A");
        await send("tcp", "living");
        await avoid({}, { mayReset: false });
        expect(await send("tcp", "dead")).toBe("C");
        await avoid();
        expect([
          await send("tcp", "dead"),
          await send("tcp", "inside", clusterIp),
          await send("tcp", "living"),
        ]).toEqual(["cut", "C", "A"]);
      }, 30_000);

      test("a UDP flow chooses again", async () => {
        expect([await send("udp", "old"), await send("udp", "inside", clusterIp)]).toEqual(["C", "C"]);
        await proxyChooses("A");
        await avoid();
        await driver.state({
          forget: ["client", "C"].map((name) => ({
            protocol: "udp",
            destination: address,
            replySource: addressOf(name),
          })),
        });
        expect([await send("udp", "old"), await send("udp", "inside", clusterIp)]).toEqual([
          expect.stringMatching(/A|B/),
          "C",
        ]);
      }, 30_000);

      test("a client outside the source ranges is left to the proxy", async () => {
        await proxyChooses("B");
        const onlyA = podsOn("A", "C");
        for (const [sources, pod] of [
          [ranges(elsewhere), "B"],
          [[], "B"],
          [ranges(elsewhere, lanPrefix, lanPrefix), "A"],
        ]) {
          await avoid({ pods: onlyA, sources });
          expect(await send("tcp", `${sources.length}`)).toBe(pod);
        }
      }, 30_000);

      test("behind a firewall that admits only the proxy's own mark, the other Pods answer", async () => {
        await proxyChooses("A", true);
        await avoid();
        expect(await send("tcp", "first")).toBe("A");
        await proxyChooses("C", true);
        expect([await servers("tcp"), await servers("udp")]).toEqual(["AB", "AB"]);
      }, 30_000);

      test("with session affinity, a client keeps the proxy's Pod, or else gets one other Pod", async () => {
        await avoid({ hasAffinity: true });
        await proxyChooses("A");
        expect(await servers("tcp")).toBe("A");
        await proxyChooses("B");
        round++;
        expect(await servers("tcp")).toBe("B");
        await proxyChooses("C");
        round++;
        const pod = await servers("tcp");
        expect(pod).toMatch(/^[AB]$/);
        // Another node has the Pods in another order, and must choose the same one.
        await driver.want({ pods: deadPodTables(address, []) });
        await avoid({ hasAffinity: true, pods: podsOn("C", "B", "A") });
        round++;
        expect(await servers("tcp")).toBe(pod);
      }, 30_000);

      test("each Pod of a large Service gets its share", async () => {
        const many = Array.from({ length: 100 }, (_, at) => ({
          address: ip === "ip" ? `10.78.0.${at + 1}` : `fd78::${at + 1}`,
          node: "A",
        }));
        const network = ip === "ip" ? "10.78.0.0/24" : "fd78::/64";
        lan.ip("A", "route", "replace", "local", network, "dev", "lo");
        lan.ip("node", "route", "replace", network, "via", addressOf("A"));
        await avoid({ pods: [...many, ...podsOn("C")] });
        for (let flow = 0; flow < 300; flow++) await send("tcp", flow);
        const family = ip === "ip" ? "ipv4" : "ipv6";
        const flows = await must(lan.command("node", "conntrack", "--dump", "--family", family));
        // 300 random draws leave out about 5 of the 100 Pods.
        expect(new Set(flows.match(/src=(10\.78\.|fd78:)\S+/g)).size).toBeGreaterThan(80);
      }, 60_000);

      test("after the lease the proxy decides alone", async () => {
        await send("tcp", "old");
        await avoid({}, { leaseEndsAt: driver.startedAt - 60_000 });
        expect([await send("tcp", "old"), await servers("tcp")]).toEqual(["C", "C"]);
      }, 30_000);

      test("a Pod that another program has changed in the maps is repaired", async () => {
        await avoid({ pods: podsOn("A", "C") });
        const { repairs } = await driver.state();
        await must(lan.command("node", "nft", `flush map ${ip} metallb_dead_pods pods`));
        await eventually(
          "it is repaired",
          async () => (await driver.state()).repairs.length > repairs.length,
        );
        await avoid({ pods: podsOn("A", "C") });
        expect(await servers("tcp")).toBe("A");
      }, 30_000);

      test("a listing of the table shows no difference", async () => {
        await avoid({ sources: ranges(lanPrefix) });
        const { calls, repairs } = await driver.state();
        await must(
          lan.command(
            "node",
            "nft",
            `add set ${ip} metallb_dead_pods passing { type mark; }; delete set ${ip} metallb_dead_pods passing`,
          ),
        );
        await eventually("it has been read", async () => (await driver.state()).calls.length > calls.length);
        await avoid({ sources: ranges(lanPrefix) });
        expect((await driver.state()).repairs).toEqual(repairs);
      }, 30_000);
    });
  },
);
