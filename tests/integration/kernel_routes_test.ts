/** The commands for accepted routes in a real kernel: what they install is read back the same, so nothing is repeated. */
import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { parseKernelRoutes, routeCommands } from "#core/bgp/accepted/mod.ts";
import { cannotRun, NetnsPair, run } from "./harness/netns_pair.ts";

const lacking = cannotRun();

describe.skipIf(lacking !== undefined)(
  `accepted routes in the kernel${lacking ? ` (${lacking})` : ""}`,
  () => {
    let pair: NetnsPair;
    beforeAll(() => {
      pair = new NetnsPair("routes", ["10.99.0.8/24", "fd00:99::8/64"], []);
    });
    afterAll(() => pair?.remove());

    const ip = (...args) => run("ip", "-n", pair.speaker, ...args);
    const read = () =>
      parseKernelRoutes(
        { ipv4: ip("-json", "-N", "-4", "route"), ipv6: ip("-json", "-N", "-6", "route") },
        109,
      );
    function install(routes) {
      const hops = (gateways) =>
        gateways.map((one) => `via ${one.includes(":") ? "inet6" : "inet"} ${one} dev eth0`);
      const wanted = new Map(Object.entries(routes).map(([prefix, gateways]) => [prefix, hops(gateways)]));
      const stdin = Buffer.from(routeCommands(read().own, wanted, 109));
      expect(Bun.spawnSync(["ip", "-n", pair.speaker, "-batch", "-"], { stdin }).stderr.toString()).toBe("");
      expect(read().own).toEqual(wanted);
    }

    test("both families, several next hops, and IPv4 by an IPv6 next hop are added, changed and removed", () => {
      ip("route", "add", "172.16.0.0/12", "via", "10.99.0.9", "proto", "109");
      const { foreign } = read();
      install({
        ...{
          "0.0.0.0/0": ["10.99.0.1"],
          "192.0.2.1/32": ["fe80::1"],
          "198.51.100.0/24": ["10.99.0.1", "10.99.0.2"],
        },
        ...{ "::/0": ["fe80::1"], "2001:db8::1/128": ["fd00:99::1", "fd00:99::2"] },
      });
      install({
        ...{ "0.0.0.0/0": ["fe80::1", "fe80::2"], "198.51.100.0/24": ["10.99.0.2"] },
        ...{ "::/0": ["fe80::1", "fe80::2"], "2001:db8::1/128": ["fd00:99::2"] },
      });
      install({});
      expect(read().foreign).toEqual(foreign);
    });
  },
);
