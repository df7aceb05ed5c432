import { expect, test } from "bun:test";
import { formatPrefix } from "#core/net/mod.ts";
import { linkRoutes } from "./link_routes.ts";

const zero = "0".repeat(32);
const ipv6 = (to: string, length: string, flags: string) =>
  `${to.padEnd(32, "0")} ${length} ${zero} 00 ${zero} 00000400 00000001 00000000 ${flags}   public\n`;
const tables = {
  "/proc/net/route": `Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT
public\t007100CB\t00000000\t0001\t0\t0\t0\tF8FFFFFF\t0\t0\t0
public\t0000FEA9\t00000000\t0001\t0\t0\t0\t0000FFFF\t0\t0\t0
public\t0100000A\t00000000\t0005\t0\t0\t0\tFFFFFFFF\t0\t0\t0
ppp0\t00000000\t00000000\t0001\t0\t0\t0\t00000000\t0\t0\t0
eth0\t0000000A\t0101A8C0\t0003\t0\t0\t0\t000000FF\t0\t0\t0
eth0\t0000000B\t00000000\t0001\t0\t0\t0\t0000`,
  "/proc/net/ipv6_route": [
    ipv6("20010db8", "40", "00000001"),
    ipv6("20010db9", "40", "00000003"),
    ipv6("fe80", "40", "00000001"),
    ipv6("ff", "08", "00000001"),
  ].join(""),
};

test("networks on a link count; default, host, link-local and gateway routes do not, nor a line that is cut off", () => {
  const found = [...linkRoutes((path) => tables[path])].map(([name, all]) => [name, all.map(formatPrefix)]);
  expect(found).toEqual([["public", ["203.0.113.0/29", "2001:db8::/64"]]]);
});
