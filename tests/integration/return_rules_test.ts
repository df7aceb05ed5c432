/** The routes and rules of `metallb.io/return-via` in the kernel. tests/cluster sends requests through them. */
import { afterEach, beforeEach, describe, expect, test } from "bun:test";
import { parsePrefix, prefixToRange } from "#core/net/mod.ts";
import { returnRules } from "#core/traffic/mod.ts";
import { KernelDriver } from "./harness/kernel_driver.ts";
import { L2Lan } from "./harness/l2_lan.ts";
import { cannotRun } from "./harness/netns_pair.ts";

const lacking = cannotRun("nft");
const via = (...addresses: string[]) => addresses.map((address) => ({ address, interface: "eth0" }));

describe.skipIf(lacking !== undefined)(`return paths${lacking ? ` (${lacking})` : ""}`, () => {
  let lan: L2Lan;
  let driver: KernelDriver;
  beforeEach(() => {
    lan = new L2Lan(["node"]);
    driver = new KernelDriver(lan.namespace("node"), 77);
  });
  afterEach(async () => {
    await driver?.end();
    lan?.remove();
  });

  const ip = (command: string): string => lan.ip("node", ...command.split(" "));
  /** As a speaker that starts. Returns its error. */
  async function install(hops: object, strict: string[] = []): Promise<string> {
    const paths = Object.entries(hops).map(([text, nextHops]) => {
      const range = prefixToRange(parsePrefix(text));
      return { family: range.first.family, ranges: [range], nextHops };
    });
    const { policy } = (await (await driver.start()).want({}, ["routes"])).found.routes;
    const wanted = returnRules(paths, strict, policy, { table: 500, priority: 70, markMask: 0xf000_0000 });
    return (await driver.want({ wanted })).parts.wanted.error ?? "";
  }
  const listing = (): string =>
    ["-4", "-6"]
      .map((family) => ip(`${family} rule`) + ip(`${family} route show table all default`))
      .join("");

  test("several next hops, and IPv6 ones for IPv4, are recognised again by the next speaker", async () => {
    const empty = listing();
    const paths = {
      "192.0.2.0/25": via("10.77.0.2", "10.77.0.1"),
      "192.0.2.128/25": via("fe80::1"),
      "2001:db8::/64": via("fd77::1", "fe80::1"),
    };
    expect(await install(paths, ["eth0"])).toBe("");
    const first = listing();
    expect(ip("route get 198.51.100.1 mark 0x10000000")).toMatch(/via 10\.77\.0\.[12] /);
    expect(ip("route get 198.51.100.1 mark 0x20004000")).toContain("via inet6 fe80::1");
    expect(ip("route get 10.77.0.99 mark 0x10000000")).not.toContain("via");
    expect(ip("route get 2001:db8:1::1 mark 0x10000000")).toMatch(/via (fd77|fe80)::1 /);
    expect(await install(paths, ["eth0"])).toBe("");
    expect(listing()).toBe(first);
    expect(await install({})).toBe("");
    expect(listing()).toBe(empty);
  });

  test("gateways can change while every table is in use", async () => {
    const seven = (first: number): object =>
      Object.fromEntries(
        Array.from({ length: 7 }, (_, at) => [`192.0.2.${at}/32`, via(`10.77.0.${first + at}`)]),
      );
    expect((await install(seven(20))) + (await install(seven(30)))).toBe("");
    expect(listing().match(/via 10\.77\.0\.\d/g)).toEqual(Array(7).fill("via 10.77.0.3"));
  });

  test("routes and rules of others stay, and so do ours in main", async () => {
    ip("route add default via 10.77.0.7 protocol 77");
    ip("route add default via 10.77.0.8 table 501");
    ip("rule add priority 71 fwmark 0x10000000/0xf0000000 table 9");
    const before = listing();
    expect(await install({ "192.0.2.0/24": via("10.77.0.1") })).toContain("File exists");
    expect(await install({})).toBe("");
    expect(listing()).toBe(before);
  });
});
