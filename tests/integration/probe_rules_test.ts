/** The probe of a path, with the speaker's own rules and socket in the kernel. A sends, and B returns. */
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from "bun:test";
import { noRouting, parseTable } from "#core/kernel/mod.ts";
import { parseAddress } from "#core/net/mod.ts";
import { pathProbeTables, returnRules, trafficIn, trafficTables } from "#core/traffic/mod.ts";
import { eventually } from "../support/eventually.ts";
import { must } from "../support/run.ts";
import { KernelDriver } from "./harness/kernel_driver.ts";
import { L2Lan } from "./harness/l2_lan.ts";
import { cannotRun } from "./harness/netns_pair.ts";

const lacking = cannotRun("nft", "conntrack");
const addresses = { ip: "10.77.0.200", ip6: "fd77::200" };

describe.skipIf(lacking !== undefined)(`the probe of a path${lacking ? ` (${lacking})` : ""}`, () => {
  let lan: L2Lan;
  const drivers: Record<string, KernelDriver> = {};
  const on = (node: string, ...argv: string[]) => must(lan.command(node, ...argv));
  const fault = (node: string, hook: string, rule: string) =>
    on(node, "nft", `table inet fault { chain packets { type filter hook ${hook}; ${rule}; }; }`);

  beforeAll(async () => {
    lan = new L2Lan(["A", "B", "C"]);
    for (const node of ["A", "B"]) {
      await on(node, "ip", "link", "set", "lo", "up");
      drivers[node] = await new KernelDriver(lan.namespace(node)).start();
      const counters = trafficTables({ counted: Object.values(addresses), open: [], moved: [] }, true);
      const { parts } = await drivers[node].want({ probes: pathProbeTables(["ipv4", "ipv6"]), counters });
      expect(parts).toEqual({ probes: "done", counters: "done" });
    }
  }, 60_000);
  afterEach(async () => {
    for (const node of ["A", "B"]) await on(node, "nft", "add table inet fault; delete table inet fault");
  });
  afterAll(async () => {
    for (const driver of Object.values(drivers)) await driver.end();
    lan?.remove();
  });

  describe.each(["ip", "ip6"])("%s", (ip) => {
    const address = addresses[ip];
    const of = (node: string) => (ip === "ip" ? lan.address(node) : lan.address6(node));
    /** The nodes that return it. A probe may be lost while a neighbour is resolved. */
    async function returning(...nodes: string[]): Promise<string[]> {
      const probes = nodes.map((node) => ({ gateway: of(node), sender: of("A"), address, port: 80 }));
      const returned = [];
      for (let left = 3; left > 0; left--) returned.push(...(await drivers.A.state({ probes })).returned);
      return nodes.filter((node) => returned.includes(of(node)));
    }

    test("returns from a node with the rules, and is neither counted nor tracked", async () => {
      const counted = () =>
        Promise.all(
          ["A", "B"].map(async (node) =>
            trafficIn(parseTable(await on(node, "nft", "--json", "list", "table", ip, "metallb"), 0)),
          ),
        );
      // A probe that a fault has changed is an ordinary packet.
      const before = await counted();
      for (const node of ["A", "B"]) await on(node, "conntrack", "--flush");
      expect(await returning("B", "C")).toEqual(["B"]);
      expect(await counted()).toEqual(before);
      for (const node of ["A", "B"]) expect(await on(node, "conntrack", "--dump", "--proto", "tcp")).toBe("");
    });

    test("returns past a proxy, and past a firewall that admits nothing to the node itself", async () => {
      const proxy = `type nat hook prerouting priority dstnat; tcp dport 80 dnat ${ip} to ${of("C")}`;
      await on("B", "nft", `table inet fault { chain proxy { ${proxy}; }; }`);
      for (const node of ["A", "B"]) await fault(node, "input priority 0", "meta l4proto tcp drop");
      expect(await returning("B")).toEqual(["B"]);
    });

    test("returns past firewalld's reverse path filter on a node without a default route", async () => {
      await fault("B", "prerouting priority 10", "meta l4proto tcp fib saddr . mark . iif oif missing drop");
      expect(await returning("B")).toEqual(["B"]);
    });

    test("returns after a proxy has taken one while the table was missing", async () => {
      const proxy = `type nat hook prerouting priority dstnat; tcp dport 80 dnat ${ip} to ${of("C")}`;
      await on("B", "nft", `table inet fault { chain proxy { ${proxy}; }; }`);
      for (const setting of ["ipv4.ip_forward", "ipv6.conf.all.forwarding"])
        lan.sysctl("B", `net.${setting}=1`);
      await drivers.B.want({ probes: pathProbeTables([]) });
      const without = await returning("B");
      await drivers.B.want({ probes: pathProbeTables(["ipv4", "ipv6"]) });
      expect(await on("B", "conntrack", "--dump", "--orig-dst", address)).toContain(`src=${of("C")}`);
      expect([without, await returning("B")]).toEqual([[], ["B"]]);
    });

    test.each([
      [
        "a source guard",
        "B",
        "prerouting priority -300",
        () => `${ip} saddr != ${of("A")} tcp dport 80 drop`,
      ],
      [
        "a firewall against untracked packets",
        "A",
        "output priority 0",
        () => "tcp dport 80 ct state untracked drop",
      ],
      ["a changed destination", "A", "output priority 0", () => `tcp dport 80 ${ip} daddr set ${of("C")}`],
      ["a changed source", "A", "output priority 0", () => `tcp dport 80 ${ip} saddr set ${of("A")}`],
    ])("does not return through %s", async (_, node, hook, rule) => {
      await fault(node, hook, rule());
      expect(await returning("B")).toEqual([]);
    });
  });

  test("meets the receiver's rp_filter", async () => {
    const probes = [{ gateway: lan.address("B"), sender: lan.address("A"), address: addresses.ip, port: 80 }];
    const returns = async () => (await drivers.A.state({ probes })).returned.includes(lan.address("B"));
    await eventually("it returns without the filter", returns);
    onTestFinished(() => {
      lan.sysctl("B", "net.ipv4.conf.all.rp_filter=0");
      lan.ip("B", "route", "flush", "exact", "0.0.0.0/0");
      lan.ip("B", "link", "del", "uplink");
    });
    lan.ip("B", "link", "add", "uplink", "up", "type", "veth", "peer", "uplink-port");
    lan.ip("B", "link", "set", "uplink-port", "up");
    lan.ip("B", "route", "add", "default", "dev", "uplink");
    lan.sysctl("B", "net.ipv4.conf.all.rp_filter=1");
    expect((await drivers.A.state({ probes })).returned).toEqual([]);

    const pool = parseAddress(addresses.ip);
    const nextHops = [{ address: lan.address("C"), interface: "eth0" }];
    const returnVia = (...paths) =>
      drivers.B.want({
        paths: returnRules(paths, ["eth0"], noRouting, { table: 500, priority: 70, markMask: 0x3f }),
      });
    onTestFinished(() => returnVia());
    await returnVia({ family: "ipv4", ranges: [{ first: pool, last: pool }], nextHops });
    await eventually("it returns with return-via", returns);
    await returnVia();
    await eventually("it is dropped again", async () => !(await returns()));

    await on("B", "ip", "route", "replace", "default", "via", lan.address("C"));
    await eventually("it returns with a route", returns);
  });
});
