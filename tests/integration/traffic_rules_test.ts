/** The speaker's nftables rules in the kernel. Each node translates the address to a server of its own, as a proxy does. */
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "bun:test";
import { parseFlow, parseTable, withoutFeatures } from "#core/kernel/mod.ts";
import {
  type AddressRule,
  bucketTable,
  bucketTables,
  movesIn,
  trafficIn,
  trafficTables,
} from "#core/traffic/mod.ts";
import { eventually } from "../support/eventually.ts";
import { LineProcess } from "../support/line_process.ts";
import { must, run } from "../support/run.ts";
import { KernelDriver } from "./harness/kernel_driver.ts";
import { L2Lan } from "./harness/l2_lan.ts";
import { L2Tcpdump } from "./harness/l2_tcpdump.ts";
import { cannotRun } from "./harness/netns_pair.ts";
import type { TrafficCommand } from "./harness/traffic_child.ts";

const lacking = cannotRun("nft", "conntrack", "tcpdump");
const nodes = ["A", "B", "C"];
const hourMs = 3_600_000;
/** The drivers' steady clocks are near the wall clock. */
const inAnHour = Date.now() + hourMs;

describe.skipIf(lacking !== undefined)(`nftables rules${lacking ? ` (${lacking})` : ""}`, () => {
  let lan: L2Lan;
  const children = new Map<string, LineProcess>();
  const on = (node: string, ...argv: string[]) => must(lan.command(node, ...argv));
  const nft = (node: string, input: string) => must(lan.command(node, "nft", "-f", "-"), { input });

  const drivers = new Map<string, KernelDriver>();
  const want = async (node: string, parts: object, leaseEndsAt?: number) =>
    expect(new Set(Object.values((await drivers.get(node).want(parts, [], leaseEndsAt)).parts))).toEqual(
      new Set(["done"]),
    );
  const setRules = (node: string, rules: object) =>
    want(node, { counters: trafficTables({ open: [], ...rules }, true) });
  /** As a speaker that starts. */
  const startWith = async (node: string, rules: object) => {
    await drivers.get(node).start();
    await setRules(node, rules);
  };

  beforeAll(async () => {
    lan = new L2Lan([...nodes, "client"]);
    for (const name of [...nodes, "client"])
      children.set(name, new LineProcess(lan.namespace(name), `${import.meta.dir}/harness/traffic_child.ts`));
    for (const name of nodes) {
      drivers.set(name, new KernelDriver(lan.namespace(name)));
      for (const setting of ["ipv4.ip_forward", "ipv6.conf.all.forwarding"])
        lan.sysctl(name, `net.${setting}=1`);
      await nft(
        name,
        `table inet proxy { chain prerouting { type nat hook prerouting priority dstnat
          ip daddr { 10.77.0.200, 10.77.0.202 } meta l4proto { tcp, udp } dnat ip to ${lan.address(name)}
          ip6 daddr { fd77::200, fd77::202 } meta l4proto { tcp, udp } dnat ip6 to ${lan.address6(name)}
        }; }`,
      );
      await children.get(name)?.ask({ do: "serve", name });
    }
  }, 60_000);
  afterAll(async () => {
    for (const child of [...children.values(), ...drivers.values()]) await child.end();
    lan?.remove();
  });

  describe.each([
    { family: "ipv4", ip: "ip", address: "10.77.0.200" },
    { family: "ipv6", ip: "ip6", address: "fd77::200" },
  ])("$family", ({ family, ip, address }) => {
    let round = 0;
    const send = (what: TrafficCommand["do"], flow: string, bytes?: number, to = address) => {
      const target = what === "close" || what === "reset" ? {} : { address: to };
      return children.get("client")?.ask({ do: what, flow: `${family} ${round} ${flow}`, ...target, bytes });
    };
    const found = async (node: string, table = "metallb") =>
      parseTable(await on(node, "nft", "--json", "--numeric-protocol", "list", "table", ip, table), 0);
    const trafficOn = async (node: string) => trafficIn(await found(node))[0];
    const gatewayOf = (node: string) => (family === "ipv4" ? lan.address(node) : lan.address6(node));
    const connectionsOn = async (node: string) =>
      (await on(node, "conntrack", "--dump", "--family", family))
        .split("\n")
        .map(parseFlow)
        .filter((flow) => flow?.isOpen && flow.original.destination === address).length;

    /** The first node announces from now on, and each passes on to the next. The counters start anew. */
    async function announcers(
      list: string[],
      forwardTo: Partial<AddressRule["forwardTo"]> = {},
    ): Promise<void> {
      for (const node of nodes) {
        const at = list.indexOf(node);
        const next = at < 0 ? undefined : list[at + 1];
        const rule: AddressRule = {
          address,
          receivesUntilMs: at > 0 ? inAnHour : undefined,
          announcer: at > 0 ? gatewayOf(list[0] ?? "") : undefined,
          forwardTo: next
            ? { gateway: gatewayOf(next), untilMs: inAnHour, learnsUdpUntilMs: 0, ...forwardTo }
            : undefined,
        };
        const rules = { counted: [address], open: [], moved: [rule] };
        await drivers.get(node).start();
        await setRules(node, rules);
      }
      const mac = lan.mac(list[0] ?? "");
      lan.ip(list[0] ?? "", "neighbour", "flush", "to", address, "nud", "all");
      for (const name of [...nodes, "client"].filter((name) => name !== list[0]))
        lan.ip(name, "neighbour", "replace", address, "lladdr", mac, "dev", "eth0");
    }

    // A delayed ACK would reach the counters of a later step or test.
    beforeAll(() => on("client", "ip", "route", "add", address, "dev", "eth0", "quickack", "1"));
    beforeEach(async () => {
      round++;
      for (const node of nodes) await on(node, "conntrack", "--flush");
      await announcers(["A"]);
    }, 30_000);

    const flows = Array.from({ length: 30 }, (_, at) => `${at}`);
    /** Connections end, and after the change those named "again" take their ports. */
    async function reusePorts(change: () => Promise<void>): Promise<void> {
      const open = async (stem: string) => {
        for (const flow of flows) {
          const localPort = 20_000 + 100 * round + Number(flow);
          await children
            .get("client")
            .ask({ do: "tcp", flow: `${family} ${round} ${stem} ${flow}`, address, localPort });
        }
      };
      await open("closed");
      for (const flow of flows) await send("reset", `closed ${flow}`);
      await Bun.sleep(1_100);
      await change();
      await open("again");
    }

    test("an announcer passes on a connection whose port it remembers from a closed one", async () => {
      await reusePorts(() => announcers(["B"]));
      await announcers(["A", "B"]);
      for (const flow of flows) expect(await send("tcp", `again ${flow}`)).toBe("B");
    }, 30_000);

    /** How many datagrams of a burst node A takes itself, while its rules change again and again. */
    async function keptDuring(change: (turn: number) => Promise<unknown>): Promise<number> {
      const chain = `type filter hook prerouting priority -110; ${ip} daddr ${address} counter drop`;
      for (const node of nodes) await nft(node, `table ${ip} taken { chain packets { ${chain}; }; }`);
      await using undo = new AsyncDisposableStack();
      undo.defer(async () => {
        for (const node of nodes) await nft(node, `delete table ${ip} taken`);
      });
      let isSending = true;
      const sent = send("udp-burst", "burst").finally(() => (isSending = false));
      for (let turn = 0; isSending; turn++) await change(turn);
      await sent;
      const taken = [];
      for (const node of nodes) {
        taken.push(Number(/packets (\d+)/.exec(await on(node, "nft", "list", "table", ip, "taken"))[1]));
      }
      expect(taken[1] + taken[2]).toBeGreaterThan(0);
      return taken[0];
    }

    test("a change of the rules lets no packet of an old flow through", async () => {
      const forwardTo = { gateway: gatewayOf("B"), untilMs: inAnHour, learnsUdpUntilMs: inAnHour };
      const rules = (turn) => ({
        counted: [address],
        moved: [{ address, forwardTo: { ...forwardTo, untilMs: inAnHour + turn } }],
      });
      // Every second time as a speaker that starts.
      const renew = (turn) => (turn % 2 ? startWith : setRules)("A", rules(turn));
      await renew(0);
      expect(await keptDuring(renew)).toBe(0);
    }, 30_000);

    describe("with buckets", () => {
      const answers = async (what: "tcp" | "udp", stem: string, bytes?: number) => {
        const found: string[] = [];
        for (const flow of flows) found.push(await send(what, `${stem} ${flow}`, bytes));
        return found;
      };
      const servers = (found: string[]) => [...new Set(found)].sort().join("");
      const enterAt = (node: string) =>
        lan.ip("client", "neighbour", "replace", address, "lladdr", lan.mac(node), "dev", "eth0");

      /** One digit for each node. Only the nodes in `where` learn of it. */
      async function weights(digits: string, { where = "ABC", isSticky = false, learnsUdpUntilMs = 0 } = {}) {
        for (const own of where) {
          const members = nodes.map((node, at) => ({
            node,
            weight: Number(digits[at]),
            gateway: node === own ? undefined : gatewayOf(node),
          }));
          // Many ports reach their table through one more chain.
          const more = Array.from({ length: own === "B" ? 20 : 0 }, (_, at) => `udp . ${100 + at}`);
          const port = {
            address,
            ports: ["tcp . 7", "udp . 7", ...more],
            table: bucketTable(members, isSticky),
            learnsUdpUntilMs,
          };
          const rules = { node: own, ports: [port] };
          await want(own, { buckets: bucketTables(rules) });
        }
      }
      afterAll(async () => {
        for (const node of nodes) await want(node, { buckets: bucketTables({ ports: [] }) });
      });

      test("connections stay on their nodes, whichever node gets them and whichever speakers know of a change", async () => {
        await weights("110");
        const opened = new Map([["first", await answers("tcp", "first")]]);
        expect(servers(opened.get("first"))).toBe("AB");
        for (const [digits, where, entry] of [
          ["011", "A", "A"],
          ["011", "C", "B"],
          ["001", "B", "C"],
          ["100", "ABC", "B"],
        ]) {
          await weights(digits, { where });
          enterAt(entry);
          for (const [stem, before] of opened) expect(await answers("tcp", stem), stem).toEqual(before);
          opened.set(digits + where, await answers("tcp", digits + where));
        }
        expect(servers(opened.get("100ABC"))).toBe("A");
      }, 30_000);

      test("a change of the tables lets no packet of another node through", async () => {
        await weights("011");
        expect(await keptDuring((turn) => weights(`01${(turn % 9) + 1}`, { where: "A" }))).toBe(0);
      }, 30_000);

      test("a speaker that starts lets no packet of another node through, and leaves no old chain", async () => {
        await weights("011");
        const chains = async () => [...(await found("A", "metallb_buckets")).chains.keys()];
        const { length } = await chains();
        const restart = async (turn) => {
          await drivers.get("A").start();
          await weights(turn % 4 < 2 ? "012" : "011", { where: "A" });
        };
        expect(await keptDuring(restart)).toBe(0);
        expect(await chains()).toHaveLength(length);
      }, 30_000);

      test("a connection that no node knows is reset, and its end reaches its node", async () => {
        await weights("010");
        for (const flow of ["lost", "close", "reset"]) await send("tcp", flow);
        await weights("001");
        await send("close", "close");
        await send("reset", "reset");
        await eventually("one is left", async () => (await connectionsOn("B")) === 1);
        await on("B", "conntrack", "--flush");
        expect(await send("tcp", "lost")).toBe("cut");
      });

      test("a node passes on a connection whose port it remembers from a closed one", async () => {
        await weights("010");
        await reusePorts(() => weights("001"));
        await weights("010");
        expect(servers(await answers("tcp", "again"))).toBe("C");
      }, 30_000);

      test("UDP flows stay with their fragments, an ICMP error finds their node, and later flows are new", async () => {
        await weights("011");
        const before = await answers("udp", "old", 4_000);
        expect(servers(before)).toBe("BC");
        const counter = family === "ipv4" ? "IcmpInDestUnreachs" : "Icmp6InDestUnreachs";
        const errors = async () => JSON.parse(await on("C", "nstat", "-asjz", counter)).kernel[counter];
        await weights("100", { learnsUdpUntilMs: inAnHour });
        expect(await answers("udp", "old", 4_000)).toEqual(before);
        await weights("100");
        expect([await answers("udp", "old"), servers(await answers("udp", "new"))]).toEqual([before, "A"]);
        const count = await errors();
        await send("udp-and-close", `old ${before.indexOf("C")}`);
        await eventually("the error has arrived", async () => (await errors()) > count);
      }, 30_000);

      test("renewals of the lease let no packet of another node through, and after its end the node serves all", async () => {
        await weights("011");
        const renew = (untilMs) => want("A", drivers.get("A").wanted, untilMs);
        expect(await keptDuring((turn) => renew(inAnHour + turn))).toBe(0);
        await renew(Date.now() + 1_000);
        let turn = 0;
        await eventually("the lease has ended", async () => (await send("tcp", `probe ${turn++}`)) === "A");
        expect(servers([...(await answers("tcp", "late")), ...(await answers("udp", "late"))])).toBe("A");
      }, 30_000);

      test("with session affinity a client has one node", async () => {
        await weights("111", { isSticky: true });
        expect(servers(await answers("tcp", "sticky"))).toHaveLength(1);
        expect(await on("A", "nft", "list", "ruleset")).toContain("jhash");
      });
    });

    test("without dup in the kernel, the counters still count", async () => {
      const { tables } = trafficTables({ counted: [address], open: [], moved: [] }, true);
      const lacking = [...tables].map(([name, table]) => [name, withoutFeatures(table, ["passing"])]);
      await want("A", { counters: { tables: new Map(lacking) } });
      expect(await on("A", "nft", "list", "table", ip, "metallb")).not.toContain("dup");
      await send("tcp", "one");
      expect((await trafficOn("A")).connections).toBe(1);
    });

    test("without passing on, a move cuts a connection", async () => {
      expect(await send("tcp", "old")).toBe("A");
      await announcers(["B"]);
      expect(await send("tcp", "old")).toBe("cut");
    });

    test("each connection stays on its node through two moves and back, and new ones go to the announcer", async () => {
      const opened = new Map<string, string>();
      for (const list of ["A", "BA", "CBA", "BCA", "ABC"]) {
        await announcers([...list]);
        opened.set(list, list[0] ?? "");
        for (const [flow, node] of opened) expect(await send("tcp", flow), `${flow} in ${list}`).toBe(node);
      }
    }, 30_000);

    test("connections survive two moves and a restart of all speakers, wherever they enter", async () => {
      const opened = new Map<string, string>();
      for (const list of ["A", "BA", "CBA"]) {
        await announcers([...list], { learnsUdpUntilMs: inAnHour });
        opened.set(list, list[0]);
        for (const [flow, node] of opened)
          expect([await send("tcp", flow), await send("udp", flow)], `${flow} in ${list}`).toEqual([
            node,
            node,
          ]);
      }
      await announcers([..."CBA"]);
      for (const entry of nodes) {
        lan.ip("client", "neighbour", "replace", address, "lladdr", lan.mac(entry), "dev", "eth0");
        for (const [flow, node] of opened) expect(await send("tcp", flow), `${flow} at ${entry}`).toBe(node);
      }
    });

    test.each(["BA", "BCA", "BAC"])(
      "in %s a client that still sends to the last node keeps its connections",
      async (list) => {
        await send("tcp", "on A");
        await announcers(["B", "A"]);
        await send("tcp", "on B");
        await announcers([...list]);
        lan.ip(
          "client",
          "neighbour",
          "replace",
          address,
          "lladdr",
          lan.mac(list.at(-1) ?? ""),
          "dev",
          "eth0",
        );
        expect([await send("tcp", "on A"), await send("tcp", "on B")]).toEqual(["A", "B"]);
      },
    );

    test("the old node sees its connections end, by FIN and by RST", async () => {
      for (const flow of ["close", "reset"]) await send("tcp", flow);
      await announcers(["B", "A"]);
      expect([await connectionsOn("A"), await connectionsOn("B")]).toEqual([2, 0]);
      await send("close", "close");
      await send("reset", "reset");
      await eventually("no connection is left", async () => (await connectionsOn("A")) === 0);
    });

    test("a packet that no node knows visits each earlier announcer once, and ends at the current one", async () => {
      for (const flow of ["data", "reset"]) await send("tcp", flow);
      await announcers(["C", "B", "A"]);
      await on("A", "conntrack", "--flush");
      await send("reset", "reset");
      await eventually("the packet has reached the last node", () => trafficOn("A"));
      await Bun.sleep(100);
      const counted = await Promise.all(nodes.map(trafficOn));
      expect(counted).toMatchObject(
        [1, 1, 2].map((packetsReceived) => ({ packetsReceived, packetsPassedOn: 1 })),
      );
    });

    test("while two nodes pass on to each other, the TTL ends the loop", async () => {
      await send("tcp", "lost");
      await announcers(["B", "C"]);
      const rule = {
        address,
        receivesUntilMs: inAnHour,
        forwardTo: { gateway: gatewayOf("B"), untilMs: inAnHour },
      };
      await startWith("C", { counted: [address], moved: [rule] });
      await send("reset", "lost");
      await eventually(
        "the packet has gone round",
        async () => (await trafficOn("C"))?.packetsReceived === 7,
      );
      await Bun.sleep(100);
      expect((await trafficOn("C"))?.packetsReceived).toBe(7);
    });

    test("a UDP flow stays on its node with fragments and ICMP errors, and a later one is new", async () => {
      expect(await send("udp", "old")).toBe("A");
      await announcers(["B", "A"], { learnsUdpUntilMs: inAnHour });
      expect([await send("udp", "old", 4_000), await send("udp", "early", 4_000)]).toEqual(["A", "B"]);
      await announcers(["B", "A"]);
      expect([await send("udp", "old"), await send("udp", "new", 4_000)]).toEqual(["A", "B"]);

      const counter = family === "ipv4" ? "IcmpInDestUnreachs" : "Icmp6InDestUnreachs";
      const errors = async () => JSON.parse(await on("A", "nstat", "-asjz", counter)).kernel[counter];
      const before = await errors();
      await send("udp-and-close", "old");
      await eventually("the old node has the ICMP error", async () => (await errors()) === before + 1);
    });

    test("UDP is not passed on to a node that cannot serve it", async () => {
      await send("udp", "old");
      await announcers(["B", "A"], { learnsUdpUntilMs: inAnHour });
      expect(await send("udp", "old")).toBe("A");
      await announcers(["B", "A"], { learnsUdpUntilMs: undefined });
      expect(await send("udp", "old")).toBe("B");
    });

    test("the next speaker finds the rules, and without one they end by themselves", async () => {
      await send("tcp", "old");
      await announcers(["B", "A"]);
      expect(movesIn(await found("A"))).toMatchObject([
        { address, receivesUntilMs: expect.closeTo(inAnHour - Date.now(), -5) },
      ]);
      expect(movesIn(await found("B"))).toMatchObject([{ address, forwardTo: { gateway: gatewayOf("A") } }]);
      await announcers(["B", "A"], { untilMs: Date.now() + 2_000 });
      await eventually("the rule has ended", async () => movesIn(await found("B")).length === 0);
      expect(await send("tcp", "old")).toBe("cut");
    });

    test("after the lease, a node passes nothing on and answers no ping, and its next speaker still finds the move", async () => {
      const pings = async () =>
        (await run(lan.command("client", "ping", "-c1", "-W1", address))).stdout.includes(" 1 received");
      await send("tcp", "old");
      await announcers(["B", "A"]);
      expect([await send("tcp", "old"), await pings()]).toEqual(["A", true]);
      await want("B", drivers.get("B").wanted, Date.now() + 1_000);
      await eventually(
        "the lease has ended",
        async () => (await found("B")).sets.get("lease").elements.size === 0,
      );
      // Otherwise the node routes the ping on.
      lan.ip("B", "route", "add", "blackhole", address);
      onTestFinished(() => void lan.ip("B", "route", "delete", "blackhole", address));
      expect([await send("tcp", "old"), await pings()]).toEqual(["cut", false]);
      expect(movesIn(await found("B"))).toHaveLength(1);
    }, 30_000);

    test("the counters agree with a capture", async () => {
      const seen = { packetsReceived: 0, bytesReceived: 0, packetsSent: 0, bytesSent: 0 };
      // Sockets of earlier tests may still send to their address, and a packet before the capture's start would never be made up for.
      const unused = address.replace("200", "202");
      await startWith("A", { counted: [unused], moved: [] });
      lan.ip("client", "route", "replace", unused, "via", gatewayOf("A"), "quickack", "1");
      const filter = ["--buffer-size=16384", "-s128", "-Q", "inout", `host ${unused} and (tcp or udp)`];
      const capture = await L2Tcpdump.start(lan, "A", filter, (line) => {
        const [, frame = "", source = ""] = /length (\d+): (\S+)\.\d+ >/.exec(line) ?? [];
        if (!frame) return;
        const direction = source === unused ? "Sent" : "Received";
        seen[`packets${direction}`]++;
        seen[`bytes${direction}`] += Number(frame) - 14;
      });
      const agree = async () => {
        expect(await trafficOn("A")).toEqual({
          address: unused,
          ...seen,
          connections: 30,
          packetsPassedOn: 0,
        });
        return true;
      };
      try {
        for (let turn = 0; turn < 60; turn++) {
          // The kernel could choose a port that the server knows from another test, and would then connect twice.
          const localPort = 10_000 + 100 * round + (turn % 20);
          const request = { do: "tcp", flow: `${family} ${localPort}`, address: unused, localPort };
          expect(await children.get("client").ask(request)).toBe("A");
          expect(await send("udp", `${turn % 10}`, 1 + turn * 17, unused)).toBe("A");
        }
        await eventually("both have seen every packet", agree);
      } finally {
        await capture.stop();
      }
      expect(seen.packetsReceived).toBeGreaterThan(120);
    }, 60_000);

    test("a change of the addresses keeps the other counters, and without addresses the table goes", async () => {
      const other = address.replace("200", "201");
      const rules = (...counted: string[]) => ({ counted, open: [], moved: [] });
      await send("udp", "one");
      await setRules("A", rules(address, other));
      await setRules("A", rules(address));
      expect(await trafficOn("A")).toMatchObject({ packetsReceived: 1 });
      await setRules("A", rules());
      expect(await on("A", "nft", "list", "tables")).toBe("table inet proxy\n");
    });
  });
});
