/** Delayed resets in the kernel. Each node translates the address to a server of its own, as a proxy does. */
import { afterAll, beforeAll, beforeEach, describe, expect, setDefaultTimeout, test } from "bun:test";
import { checkHopLimit } from "#core/delivery/mod.ts";
import { parseAddress } from "#core/net/mod.ts";
import { resetSignals, resetTables, trafficTables } from "#core/traffic/mod.ts";
import { eventually } from "../support/eventually.ts";
import { LineProcess } from "../support/line_process.ts";
import { must } from "../support/run.ts";
import { KernelDriver } from "./harness/kernel_driver.ts";
import { L2Lan } from "./harness/l2_lan.ts";
import { cannotRun } from "./harness/netns_pair.ts";

const lacking = cannotRun("nft", "conntrack");
const nodes = ["A", "B", "C"];
/** The drivers' steady clocks are near the wall clock. */
const inAnHour = Date.now() + 3_600_000;
setDefaultTimeout(60_000);

describe.skipIf(lacking !== undefined)(`a stray segment${lacking ? ` (${lacking})` : ""}`, () => {
  let lan: L2Lan;
  const children = new Map<string, LineProcess>();
  const drivers = new Map<string, KernelDriver>();
  const on = (node: string, ...argv: string[]) => must(lan.command(node, ...argv));

  beforeAll(async () => {
    lan = new L2Lan([...nodes, "client"]);
    for (const name of [...nodes, "client"])
      children.set(name, new LineProcess(lan.namespace(name), `${import.meta.dir}/harness/traffic_child.ts`));
    for (const name of nodes) {
      drivers.set(name, await new KernelDriver(lan.namespace(name)).start());
      await children.get(name).ask({ do: "serve", name });
    }
  });
  afterAll(async () => {
    for (const child of [...children.values(), ...drivers.values()]) await child.end();
    lan?.remove();
  });

  describe.each([
    { ip: "ip", address: "10.77.0.200", nobody: "10.77.0.99" },
    { ip: "ip6", address: "fd77::200", nobody: "fd77::99" },
  ])("$ip", ({ ip, address, nobody }) => {
    let flow = 0;
    const send = () => children.get("client").ask({ do: "tcp", flow: `${ip} ${flow}`, address });
    const addressOf = (node: string) => (ip === "ip" ? lan.address(node) : lan.address6(node));
    const sendTo = (node: string) =>
      lan.ip("client", "neighbour", "replace", address, "lladdr", lan.mac(node), "dev", "eth0");
    const setProxy = (node: string, pod: string) =>
      on(
        node,
        "nft",
        `add table ${ip} proxy; delete table ${ip} proxy; table ${ip} proxy {
          chain pods { type nat hook prerouting priority dstnat; ${ip} daddr ${address} dnat to ${pod}; }
          chain resets { type filter hook output priority 0; tcp flags rst counter; }
        }`,
      );
    const resetsOf = async (node: string) =>
      Number(/packets (\d+)/.exec(await on(node, "nft", `list chain ${ip} proxy resets`))[1]);

    /** The node has no proxy, and routes the Service's packets to `next`. The quota ends a loop. */
    async function routeTo(node: string, next: string) {
      const routed = `chain routed { type filter hook forward priority 0; counter quota over 50 kbytes drop; }`;
      for (const setting of ["ipv4.ip_forward", "ipv6.conf.all.forwarding"])
        lan.sysctl(node, `net.${setting}=1`);
      lan.ip(node, "neighbour", "replace", address, "lladdr", lan.mac(next), "dev", "eth0");
      await on(node, "nft", `flush chain ${ip} proxy pods; table ${ip} proxy { ${routed}; }`);
    }
    const routedBy = async (node: string) =>
      Number(/packets (\d+)/.exec(await on(node, "nft", `list chain ${ip} proxy routed`))[1]);

    /** `round` lists the nodes of the search in order. The `booted` nodes have no rules for the search. */
    async function setRules({
      round = "",
      holdDownUntilMs = 0,
      firstDelayMs,
      sendsCopy,
      leaseEndsAt,
      moved = {},
      counted = [address],
      booted = "",
    } = {}) {
      for (const node of nodes) {
        const ranges = booted.includes(node)
          ? []
          : [{ first: parseAddress(address), last: parseAddress(address) }];
        const next = round.includes(node) && round[(round.indexOf(node) + 1) % round.length];
        const searches = next ? [{ gateway: addressOf(next), nodes: round.length }] : [];
        const resets = resetTables({ ranges, holdDownUntilMs, firstDelayMs, searches, sendsCopy });
        const counters = trafficTables(
          { counted, open: [], moved: moved[node] ?? [], delaysResets: true },
          true,
        );
        const { parts } = await drivers.get(node).want({ resets, counters }, [], leaseEndsAt);
        expect(parts).toEqual({ resets: "done", counters: "done" });
      }
    }

    /** The client has a connection on A, and sends to B from now on. */
    beforeEach(async () => {
      flow++;
      for (const node of nodes) await setProxy(node, addressOf(node));
      sendTo("A");
      expect(await send()).toBe("A");
      sendTo("B");
    });
    // A delayed ACK would be the first stray segment.
    beforeAll(() => on("client", "ip", "route", "add", address, "dev", "eth0", "quickack", "1"));

    test("gets no reset while the cluster settles, so its connection goes on when its node is back", async () => {
      await setRules({ holdDownUntilMs: inAnHour });
      const answer = send();
      await eventually("the Pod has sent a reset", async () => (await resetsOf("B")) > 0);
      await on("B", "nft", `flush set ${ip} metallb_resets recent`);
      const before = await resetsOf("B");
      await eventually("and another", async () => (await resetsOf("B")) > before);
      sendTo("A");
      expect(await answer).toBe("A");
    });

    test("gets its reset only when the worker thread has released the resets", async () => {
      await setRules();
      for (const signal of [resetSignals.hold, resetSignals.release, resetSignals.hold])
        await drivers.get("B").state({ signal });
      const answer = send();
      await eventually("the Pod has sent a reset", async () => (await resetsOf("B")) > 0);
      await on("B", "nft", `flush set ${ip} metallb_resets recent`);
      const before = await resetsOf("B");
      await eventually("and two more", async () => (await resetsOf("B")) > before + 1);
      await drivers.get("B").state({ signal: resetSignals.release });
      expect(await answer).toBe("cut");
    });

    test("gets no reset after the first second either, if its speaker is throttled", async () => {
      await setRules({ firstDelayMs: 10_000 });
      const answer = send();
      // TCP doubles its wait, so the fifth segment comes over a second after the first.
      await eventually("the Pod has sent five resets", async () => (await resetsOf("B")) >= 5);
      sendTo("A");
      expect(await answer).toBe("A");
    });

    test("finds its connection by a round through the nodes, whichever gets it", async () => {
      await setRules({ round: "ABC" });
      expect([await send(), await send(), await resetsOf("C")]).toEqual(["A", "A", 0]);
      sendTo("C");
      expect(await send()).toBe("A");
    });

    test("makes that round without a retransmission while the cluster settles", async () => {
      await setRules({ round: "ABC", holdDownUntilMs: inAnHour });
      expect([await send(), await resetsOf("B")]).toEqual(["A", 0]);
    });

    test("finds its connection without a retransmission, by rules from when the nodes were cut off", async () => {
      await setRules({ round: "ABC", sendsCopy: true });
      // So no reset can begin the round.
      await on("B", "nft", `add rule ${ip} proxy resets tcp flags rst drop`);
      expect([await send(), await send()]).toEqual(["A", "A"]);
    });

    test("is reset by those rules if the next node stays silent", async () => {
      await setRules({ round: "ABC", sendsCopy: true });
      const silence = "chain silence { type filter hook prerouting priority -300; tcp dport 7 drop; }";
      await on("C", "nft", `table ${ip} proxy { ${silence}; }`);
      expect(await send()).toBe("cut");
    });

    test("that no node knows is reset where it arrived, also beside the rules of a move", async () => {
      const moved = {
        B: [{ address, forwardTo: { gateway: addressOf("C"), untilMs: inAnHour } }],
        C: [{ address, receivesUntilMs: inAnHour, announcer: addressOf("B") }],
      };
      await setRules({ round: "BC", moved });
      expect([await send(), await resetsOf("C")]).toEqual(["cut", 0]);
      expect(await resetsOf("B")).toBeWithin(2, 10);
    });

    test("finds its connection although two other nodes pass it to each other", async () => {
      const to = (node: string) => [{ address, forwardTo: { gateway: addressOf(node), untilMs: inAnHour } }];
      await setRules({ round: "ABC", moved: { B: to("C"), C: to("B") } });
      expect([await send(), await send()]).toEqual(["A", "A"]);
    });

    test("is passed on although an earlier one has gone to a Pod that does not answer", async () => {
      await setRules();
      for (const setting of ["ipv4.ip_forward", "ipv6.conf.all.forwarding"])
        lan.sysctl("B", `net.${setting}=1`);
      lan.ip("B", "neighbour", "replace", nobody, "lladdr", "02:00:00:00:00:99", "dev", "eth0");
      await setProxy("B", nobody);
      const answer = send();
      await eventually("B has an entry", async () => (await on("B", "conntrack", "-L", "-r", nobody)) !== "");
      await setRules({
        moved: { B: [{ address, forwardTo: { gateway: addressOf("A"), untilMs: inAnHour } }] },
      });
      expect(await answer).toBe("A");
    });

    test("finds its connection although this node has answered the same SYN", async () => {
      const moved = { B: [{ address, forwardTo: { gateway: addressOf("A"), untilMs: inAnHour } }] };
      await setRules({ round: "ABC", moved });
      const loss = "chain loss { type filter hook postrouting priority 200; tcp flags & syn != 0 drop; }";
      await on("B", "nft", `table ${ip} proxy { ${loss}; }`);
      // The initial sequence numbers decide whether B's conntrack takes a segment for its own. It does so for half of the connections.
      const program = `${import.meta.dir}/harness/traffic_child.ts`;
      const clients = Array.from({ length: 8 }, () => new LineProcess(lan.namespace("client"), program));
      const sendAll = () =>
        Promise.all(
          clients.map((each, at) => each.ask({ do: "tcp", flow: "", address, localPort: 62_000 + at })),
        );
      try {
        await Promise.all(clients.map((each) => each.ask({ do: "close", flow: "" })));
        const first = sendAll();
        await eventually("B has answered each SYN", async () => {
          const entries = await on("B", "conntrack", "-L", "-d", address, "-p", "tcp", "--state", "SYN_RECV");
          return entries.match(/sport=6200\d/g)?.length === clients.length;
        });
        sendTo("A");
        expect(await first).toEqual(clients.map(() => "A"));
        sendTo("B");
        for (const _ of [1, 2]) expect(await sendAll()).toEqual(clients.map(() => "A"));
      } finally {
        await Promise.all(clients.map((each) => each.end()));
      }
    });

    test("that no proxy translates makes one round, although the nodes route it to each other", async () => {
      // The rules of a counted address refuse this segment, but not a FIN.
      await setRules({ round: "BC", holdDownUntilMs: inAnHour, counted: [] });
      await routeTo("B", "C");
      await routeTo("C", "B");
      const answer = send();
      await eventually("B has routed it", async () => (await routedBy("B")) > 0);
      sendTo("A");
      expect([await answer, await routedBy("C")]).toEqual(["A", 0]);
    });

    test.each(["without", "with"])(
      "does not circle if a booted node hands it to the router during its search, %s the rules of a move",
      async (move) => {
        const toC = [{ address, forwardTo: { gateway: addressOf("C"), untilMs: inAnHour } }];
        await setRules({ round: "BC", booted: "AC", counted: [], moved: move === "with" ? { B: toC } : {} });
        // A plays the router.
        await routeTo("C", "A");
        await routeTo("A", "B");
        await on("A", "conntrack", "--flush");
        const answer = await send();
        expect(await routedBy("C")).toBeWithin(1, 100);
        expect(answer).toBe("cut");
      },
    );

    test("is picked up after a flush of conntrack, also while the cluster settles", async () => {
      await setRules({ round: "ABC", holdDownUntilMs: inAnHour });
      sendTo("A");
      await on("A", "conntrack", "--flush");
      expect(await send()).toBe("A");
    });

    test("of the delivery check is reset at once", async () => {
      await setRules({ round: "ABC", holdDownUntilMs: inAnHour });
      const rule = `meta l4proto tcp ${ip === "ip" ? "ip ttl" : "ip6 hoplimit"} set ${checkHopLimit}`;
      await on(
        "client",
        "nft",
        `table ${ip} check { chain out { type filter hook output priority 0; ${rule}; }; }`,
      );
      const answer = await send().finally(() => on("client", "nft", `delete table ${ip} check`));
      expect([answer, await resetsOf("B")]).toEqual(["cut", 1]);
    });

    test("finds its connection or gets its reset after 70,000 others, whose rounds are limited", async () => {
      await setRules({ round: "ABC", holdDownUntilMs: inAnHour });
      const visits = `chain visits { type filter hook prerouting priority -300; tcp dport 7 counter; }`;
      await on("C", "nft", `table ${ip} proxy { ${visits}; }`);
      const ends = [lan.mac("client"), lan.mac("B"), addressOf("client"), address];
      const beganAt = performance.now();
      await on("client", "bun", `${import.meta.dir}/harness/strays_child.ts`, "70000", ...ends);
      const seconds = (performance.now() - beganAt) / 1_000;
      const rounds = Number(/packets (\d+)/.exec(await on("C", "nft", `list chain ${ip} proxy visits`))[1]);
      expect(await resetsOf("B")).toBeGreaterThan(65_535);
      expect(rounds).toBeWithin(5_000, 30_000 + 2_200 * seconds);
      await setRules({ round: "ABC" });
      expect([await send(), await send()]).toEqual(["A", "A"]);
      await setRules({ round: "BC" });
      expect(await send()).toBe("cut");
    });

    test("is reset at once after the lease", async () => {
      await setRules({ round: "ABC", holdDownUntilMs: inAnHour, leaseEndsAt: Date.now() - 60_000 });
      expect([await send(), await resetsOf("B")]).toEqual(["cut", 1]);
    });
  });
});
