/** The driver of `speaker/kernel` with the product's own tables and routes, in a real kernel. */
import { afterEach, beforeEach, describe, expect, test } from "bun:test";
import { serialize } from "node:v8";
import { emptied, nftSet, nftTable, noRouting, parseTable } from "#core/kernel/mod.ts";
import { parsePrefix, prefixToRange } from "#core/net/mod.ts";
import { bucketTable, bucketTables, returnRules, strayReplies, trafficTables } from "#core/traffic/mod.ts";
import { eventually } from "../support/eventually.ts";
import { must } from "../support/run.ts";
import { KernelDriver } from "./harness/kernel_driver.ts";
import { L2Lan } from "./harness/l2_lan.ts";
import { cannotRun } from "./harness/netns_pair.ts";

const lacking = cannotRun("nft");
const via = (...addresses: string[]) => addresses.map((address) => ({ address, interface: "eth0" }));
const gateways = { "192.0.2.1": "10.77.0.2", "2001:db8::1": "fd77::2" };
const addresses = Object.keys(gateways);

function productState(now: number) {
  const untilMs = now + 3_600_000;
  const entries = Object.entries(gateways);
  const moved = entries.map(([address, gateway]) => ({
    address,
    receivesUntilMs: untilMs,
    announcer: gateway,
    forwardTo: { gateway, untilMs },
  }));
  const open = addresses.flatMap((each) =>
    ["tcp . 80", "udp . 53", "sctp . 9"].map((port) => `${each} . ${port}`),
  );
  const ports = entries.map(([address, gateway]) => ({
    address,
    ports: ["tcp . 80"],
    table: bucketTable(
      [
        { node: "a", weight: 1 },
        { node: "b", weight: 1, gateway },
      ],
      false,
    ),
    learnsUdpUntilMs: now,
  }));
  const paths = [
    {
      family: "ipv4",
      ranges: ["192.0.2.0/25", "192.0.2.64/26", "192.0.2.128/27", "192.0.2.200/32", "198.51.100.0/24"],
      nextHops: via("10.77.0.1"),
    },
    { family: "ipv6", ranges: ["2001:db8::/64"], nextHops: via("fd77::1", "fe80::1") },
  ].map((path) => ({ ...path, ranges: path.ranges.map((text) => prefixToRange(parsePrefix(text))) }));
  const route = { family: "ipv4", prefix: "203.0.113.0/24", table: 254, nextHops: via("10.77.0.1") };
  return {
    buckets: bucketTables({ node: "a", ports }),
    counters: trafficTables({ counted: addresses, open, moved }, true),
    paths: returnRules(paths, ["eth0"], noRouting, { table: 500, priority: 70, markMask: 0x3f }),
    routes: { main: { routes: [route], rules: [] } },
  };
}

describe.skipIf(lacking !== undefined)(`the kernel's driver${lacking ? ` (${lacking})` : ""}`, () => {
  let lan: L2Lan;
  let driver: KernelDriver;
  let wanted: ReturnType<typeof productState>;
  const sh = (script: string) => must(lan.command("node", "sh", "-ec", script));
  /** Tables, sets and chains may come back in another order. */
  const listing = async () =>
    (
      await sh(
        "nft --stateless list ruleset; for ip in 'ip -4' 'ip -6'; do $ip rule; $ip route show table all protocol 109; done",
      )
    )
      .replace(/ (timeout|expires) \w+/g, "")
      .split(/[\n,{}]/)
      .map((line) => line.trim())
      .sort()
      .join("\n");

  beforeEach(async () => {
    lan = new L2Lan(["node"]);
    driver = await new KernelDriver(lan.namespace("node")).start();
    wanted = productState(driver.startedAt);
  }, 30_000);
  afterEach(async () => {
    await driver?.end();
    lan?.remove();
  });

  test("whatever another program changes of ours comes back, and counts as a repair", async () => {
    expect(Object.values((await driver.want(wanted)).parts)).toEqual(Array(4).fill("done"));
    const before = await listing();
    for (const [damage, ...areas] of [
      ["nft delete table ip metallb_buckets", "ip metallb_buckets"],
      ["nft flush table ip6 metallb", "ip6 metallb"],
      ["nft flush map ip6 metallb_buckets ports", "ip6 metallb_buckets"],
      ["nft delete element ip metallb open { 192.0.2.1 . udp . 53 }", "ip metallb"],
      ["nft delete element ip metallb gateways { 192.0.2.1 }", "ip metallb"],
      ["nft flush set ip metallb_buckets lease", "ip metallb_buckets"],
      ["nft insert rule ip metallb prerouting drop", "ip metallb"],
      ["nft add table ip metallb { flags dormant\\; }", "ip metallb"],
      ["nft flush set inet metallb_return ipv4_501", "inet metallb_return"],
      ["ip rule delete priority 70", "routes"],
      ["ip -6 route flush table 501", "routes"],
      ["ip route delete 203.0.113.0/24", "routes"],
      ["nft flush ruleset", ...Object.values(wanted).flatMap(({ tables }) => [...(tables?.keys() ?? [])])],
    ]) {
      const { length } = (await driver.state()).repairs;
      await sh(damage);
      await eventually(`"${damage}" is repaired`, async () => (await listing()) === before);
      expect((await driver.state()).repairs.slice(length).sort(), damage).toEqual(areas.sort());
    }
  }, 90_000);

  test("a change of ours, or of another program's table, leads to no reading", async () => {
    await driver.want({ counters: wanted.counters });
    await driver.start();
    await driver.want({ counters: wanted.counters });
    const { length } = (await driver.state()).calls;
    await driver.want({ counters: trafficTables({ counted: addresses, open: [], moved: [] }, true) });
    await sh("nft add table ip filter; nft add chain ip filter metallb; nft add table ip6 metallb_other");
    await sh("nft flush table ip metallb");
    await eventually("the repair", async () =>
      (await sh("nft list chain ip metallb forward")).includes("reject"),
    );
    expect((await driver.state()).calls.slice(length)).toEqual(["apply", "apply", "readTable", "apply"]);
  }, 30_000);

  test("when news is lost in another program's large transaction, a repair is not", async () => {
    await driver.want({ counters: wanted.counters });
    const { length } = (await driver.state()).calls;
    // Each element's message has the names of its table and its set.
    const big = `ip ${"t".repeat(250)}`;
    const elements = Array.from({ length: 40_000 }, (_, at) => at).join();
    const set = `${big} ${"s".repeat(250)}`;
    const input = `add table ${big}; add set ${set} { type mark; }; add element ${set} { ${elements} }; delete table ip metallb`;
    process.kill(driver.pid, "SIGSTOP");
    await must(lan.command("node", "nft", "-f", "-"), { input, timeoutMs: 60_000 });
    process.kill(driver.pid, "SIGCONT");
    await eventually("the table is back", async () => (await sh("nft list tables")).includes("ip metallb\n"));
    expect((await driver.state()).calls.slice(length)).toEqual(["readTable", "readTable", "apply"]);
    await sh("nft delete table ip6 metallb");
    await eventually("the next one too", async () => (await sh("nft list tables")).includes("ip6 metallb\n"));
  }, 90_000);

  test("the next speaker changes no chain, route or rule that is right, and removes all of them", async () => {
    const empty = await listing();
    await driver.want(wanted);
    const handles = () => sh("nft --handle --terse list ruleset");
    const before = await handles();
    await driver.start();
    await driver.want({ paths: wanted.paths, routes: wanted.routes });
    expect((await driver.state()).calls).not.toContain("apply");
    await driver.want(wanted);
    expect(await handles()).toBe(before);
    await driver.start();
    await driver.want(
      Object.fromEntries(Object.entries(wanted).map(([part, state]) => [part, emptied(state)])),
    );
    expect(await listing()).toBe(empty);
  }, 30_000);

  test("nft reads neither the sets of other programs nor those that packets have filled", async () => {
    await driver.want({ counters: wanted.counters });
    const flows = Array.from({ length: 10_000 }, (_, port) => `10.0.0.1 . ${port} . 192.0.2.1 . 53`);
    const sets = Array.from({ length: 1_000 }, (_, at) => `set s${at} { type mark; };`);
    const input = `add element ip metallb udp_flows { ${flows} }; table ip proxy { ${sets.join("\n")} }`;
    /** The page faults of the programs that a new speaker starts to read, change and delete its tables. */
    const pagesUsed = async (beforeDeletion = async () => {}): Promise<number> => {
      const sum = async () => Number((await Bun.file(`/proc/${driver.pid}/stat`).text()).split(" ")[10]);
      const before = await sum();
      await driver.start();
      // A chain goes, because elements alone would need no `nft`.
      const counters = trafficTables({ counted: addresses, open: [], moved: [] }, false);
      expect((await driver.want({ counters })).parts).toEqual({ counters: "done" });
      await beforeDeletion();
      await driver.want({ counters: emptied(counters) });
      return (await sum()) - before;
    };
    const alone = await pagesUsed();
    await driver.want({ counters: wanted.counters });
    await must(lan.command("node", "nft", "-f", "-"), { input, timeoutMs: 60_000 });
    const beside = await pagesUsed(async () => {
      expect(await sh(`nft get element ip metallb udp_flows { ${flows[7]} }`)).toContain(flows[7]);
    });
    expect(beside).toBeLessThan(1.3 * alone);
    expect(await sh("nft list tables")).toBe("table ip proxy\n");
  }, 90_000);

  test("new and deleted addresses and a renewed lease start no program, and end as nft would leave them", async () => {
    const childFaults = async () => (await Bun.file(`/proc/${driver.pid}/stat`).text()).split(" ")[10];
    const stateOf = (counted) => {
      const open = counted.flatMap((each) =>
        ["tcp . 443", "udp . 53", "sctp . 65535"].map((port) => `${each} . ${port}`),
      );
      return trafficTables({ counted, open, moved: [] }, true);
    };
    await driver.want({ counters: stateOf(["192.0.2.1", "2001:db8::1"]) });
    const before = await childFaults();
    const counters = stateOf([2, 3, 4, 5, 6].flatMap((host) => [`192.0.2.${host}`, `2001:db8::${host}`]));
    expect((await driver.want({ counters }, [], driver.startedAt + 9_000_000)).parts).toEqual({
      counters: "done",
    });
    expect(await childFaults()).toBe(before);
    expect(await sh("nft list set ip6 metallb lease")).toContain("timeout 2h");
    expect(await sh("nft list set ip metallb received")).toContain("192.0.2.2 counter packets 0");
    const changed = await listing();
    await driver.want({ counters: emptied(counters) });
    await driver.want({ counters });
    expect(await childFaults()).not.toBe(before);
    expect(changed).toBe(await listing());
  }, 30_000);

  test("the counters are those that nft lists, also of more addresses than fit in one message", async () => {
    await driver.want({ counters: wanted.counters });
    for (const [name, table] of wanted.counters.tables) {
      const elements = Array.from({ length: 1_000 }, (_, at) => {
        const address = name.startsWith("ip6") ? `fd00::1:${at}` : `10.1.${at >> 8}.${at & 255}`;
        return `${address} counter packets ${at} bytes ${at * 2 ** 33}`;
      });
      await driver.start();
      await must(lan.command("node", "nft", "-f", "-"), {
        input: `add element ${name} sent { ${elements} }`,
      });
      const { found } = await driver.state({ counters: serialize([name, table]).toString("base64") });
      const listed = parseTable(await sh(`nft --json list table ${name}`), 0);
      expect(found.sets.get("sent").elements.size).toBe(1_001);
      for (const set of ["sent", "received", "checked"])
        expect(found.sets.get(set).elements).toEqual(listed.sets.get(set).elements);
    }
  }, 30_000);

  test("an element without a counter, as on Linux 5.4, is not read as a count of zero", async () => {
    const name = "ip metallb";
    await sh(`nft 'add table ${name}; add set ${name} checked { type mark; elements = { 0 }; }'`);
    const table = nftTable({ checked: wanted.counters.tables.get(name).sets.get("checked") }, {});
    const { found } = await driver.state({ counters: serialize([name, table]).toString("base64") });
    expect([...found.sets.get("checked").elements]).toEqual([["0", { counter: undefined }]]);
  });

  test("a table of another release with other types is made anew", async () => {
    await sh(
      "nft 'add table ip metallb; add set ip metallb open { type ifname; }; add map ip metallb sent { type mark : mark; }'",
    );
    expect((await driver.want({ counters: wanted.counters })).parts).toEqual({ counters: "done" });
    expect(await sh("nft list set ip metallb open")).toContain("192.0.2.1 . tcp . 80");
  }, 30_000);

  test("a part that fails stops no other, and a table goes without the feature that the kernel refuses", async () => {
    // The kernel allows `reject` in no chain of this hook.
    const refused = { hook: { type: "filter", name: "postrouting", priority: 0 }, rules: ["reject"] };
    const state = (name, chains) => ({
      tables: new Map([[`ip ${name}`, nftTable({ kept: nftSet("type mark;", ["1"]) }, chains)]]),
    });
    const { parts, lacking } = await driver.want({
      failing: state("failing", { refused }),
      partial: state("partial", {
        refused: { ...refused, feature: "refusal" },
        fine: { feature: "fine", rules: ["counter"] },
      }),
    });
    expect([parts, lacking]).toEqual([
      { failing: { error: expect.stringContaining("not supported") }, partial: "done" },
      ["refusal"],
    ]);
    expect(await sh("nft list ruleset")).toMatch(/^table ip partial .*kept.*counter/s);
  }, 30_000);

  test("routes with several next hops, and IPv6 ones for IPv4, are added, changed and removed beside those of others", async () => {
    await sh("ip route add 172.16.0.0/12 via 10.77.0.9 protocol 109");
    const read = async () => (await (await driver.start()).want({}, ["routes"])).found.routes;
    const { foreign } = await read();
    for (const hops of [
      {
        "0.0.0.0/0": ["10.77.0.1"],
        "192.0.2.1/32": ["fe80::1"],
        "198.51.100.0/24": ["10.77.0.1", "10.77.0.2"],
        "::/0": ["fe80::1"],
        "2001:db8::1/128": ["fd77::1", "fd77::2"],
      },
      {
        "0.0.0.0/0": ["fe80::1", "fe80::2"],
        "198.51.100.0/24": ["10.77.0.2"],
        "::/0": ["fe80::1", "fe80::2"],
        "2001:db8::1/128": ["fd77::2"],
      },
      {},
    ]) {
      const routes = Object.entries(hops).map(([prefix, all]) => ({
        family: prefix.includes(":") ? "ipv6" : "ipv4",
        prefix,
        table: 254,
        nextHops: via(...all),
      }));
      expect((await driver.want({ routes: { main: { routes, rules: [] } } })).parts).toEqual({
        routes: "done",
      });
      expect(new Set((await read()).main.routes)).toEqual(new Set(routes));
    }
    expect((await read()).foreign).toEqual(foreign);
  }, 30_000);

  test("the kernel's routes and rules show where replies to other networks leave", async () => {
    await sh(`ip link add nat0 up type veth peer far; ip link set far up
      ip address add 10.0.2.15/24 dev nat0; ip address add fd02::15/64 dev nat0 nodad`);
    const links: { ifname: string; ifindex: number }[] = JSON.parse(await sh("ip -json link"));
    const interfaces = links.map(({ ifname: name, ifindex: index }) => ({
      name,
      index,
      isUsable: name === "eth0",
    }));
    const nodes = [{ internalIPs: ["10.77.0.12"], podCIDRs: ["10.244.3.0/24"] }];
    await driver.want({}, ["links"]);
    const [nowhere, byNat, pastRouter] = ["nowhere", "nat0", "nat0 past a router"];
    for (const [change, ipv4, ipv6] of [
      ["true", nowhere, nowhere],
      ["ip route add default via 10.0.2.2; ip route add default via fd02::2", byNat, byNat],
      // Routes to Pods show no router.
      [
        `ip route add 10.244.2.0/24 via 10.77.0.12; ip route add 10.244.3.0/24 via 10.77.0.13
        ip route add default via fd77::1 metric 2000`,
        byNat,
        pastRouter,
      ],
      ["ip route add 172.30.0.0/24 via 10.77.0.1", undefined, pastRouter],
      [
        `ip rule add from 10.77.0.0/24 lookup 100; ip route add default via 10.77.0.1 table 100
        ip route delete 172.30.0.0/24`,
        pastRouter,
        pastRouter,
      ],
      ["ip rule add fwmark 1 lookup 100", undefined, pastRouter],
      [
        `ip rule delete fwmark 1; ip route delete default via fd02::2
        ip route replace default nexthop via 10.0.2.2 nexthop via 10.77.0.1`,
        undefined,
        undefined,
      ],
      // A VPN takes all traffic by a rule, and leaves the main table as it is.
      ["ip route add default dev nat0 table 200; ip rule add not fwmark 2 lookup 200", pastRouter, undefined],
    ]) {
      await sh(change);
      await eventually(`the result of ${change}`, async () => {
        const found = strayReplies({ links: (await driver.state()).found.links, interfaces, nodes });
        const shown = ["ipv4", "ipv6"]
          .map((wanted) => found.find(({ family }) => family === wanted))
          .map((each) => each && `${each.leaveBy ?? nowhere}${each.hasRouter ? " past a router" : ""}`);
        expect(shown).toEqual([ipv4, ipv6]);
        return true;
      });
    }
  }, 60_000);

  test("loose rp_filter is found on an interface for as long as it has no IPv4 address", async () => {
    const isFound = async () =>
      (await driver.want({}, ["links"])).found.links.filteringWithoutAddress.includes("dmz");
    lan.ip("node", "link", "add", "dmz", "up", "type", "veth", "peer", "dmz-port");
    lan.ip("node", "link", "set", "dmz-port", "up");
    lan.sysctl("node", "net.ipv4.conf.dmz.rp_filter=2");
    await eventually("it is found", isFound);
    lan.ip("node", "address", "add", "172.20.0.2/24", "dev", "dmz");
    await eventually("it is no longer found", async () => !(await isFound()));
  }, 60_000);

  test("a change of rp_filter is news", async () => {
    lan.sysctl("node", "net.ipv4.conf.all.rp_filter=0");
    lan.sysctl("node", "net.ipv4.conf.eth0.rp_filter=0");
    expect((await driver.want({}, ["links"])).found.links.strict).not.toContain("eth0");
    lan.sysctl("node", "net.ipv4.conf.eth0.rp_filter=1");
    await eventually("it is found", async () => (await driver.state()).found.links.strict.includes("eth0"));
  }, 30_000);
});
