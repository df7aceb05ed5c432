/** One example of each of our tables. */
import { noRouting } from "#core/kernel/mod.ts";
import { formatAddress, parseAddress, parsePrefix, prefixToRange } from "#core/net/mod.ts";
import { bucketTable, bucketTables } from "#core/traffic/bucket_rules.ts";
import { DeadPodTables } from "#core/traffic/dead_pod_tables.ts";
import { egressTables } from "#core/traffic/egress_rules.ts";
import { pathProbeTables } from "#core/traffic/path_probe.ts";
import { resetTables } from "#core/traffic/reset_rules.ts";
import { returnRules } from "#core/traffic/return_rules.ts";
import { trafficTables } from "#core/traffic/traffic_rules.ts";

export const numbers = { table: 10_900, priority: 30_900, markMask: 0x3f };

/** For IPv6, this embeds an IPv4 address or prefix in 2001:db8::/96. */
function inFamily(family: string, text: string): string {
  if (family === "ipv4") return text;
  const [address, length] = text.split("/");
  const embedded = formatAddress(parseAddress(`2001:db8::${address}`));
  return length ? `${embedded}/${96 + Number(length)}` : embedded;
}

function pathOf(family: string) {
  const [first, last] = ["192.0.2.1", "192.0.2.9"].map((text) => parseAddress(inFamily(family, text)));
  return {
    family,
    ranges: [{ first, last }],
    nextHops: [{ address: inFamily(family, "192.0.2.254"), interface: "eth1" }],
  };
}

/** The tables for some addresses, with a Service for each group of ports. */
export function deadPodTablesOf(
  byAddress: Record<string, object[]>,
  { mayReset = true, ingresses = [] } = {},
) {
  const serviceOf = ({ sources, inside, hasAffinity, ...group }) => {
    const ports = group.ports.map((port) => ({ protocol: group.protocol, port }));
    return { ports, sources, inside, hasAffinity, groups: [group] };
  };
  const tables = new DeadPodTables();
  tables.update(
    new Map(Object.entries(byAddress).map(([address, groups]) => [address, groups.map(serviceOf)])),
  );
  tables.setIngresses(ingresses);
  return tables.state(mayReset);
}

export function deadPodTables(address: string, groups: object[], mayReset = true) {
  return deadPodTablesOf({ [address]: groups }, { mayReset });
}

export function rulesetsOf(family: string) {
  const ip = (text: string) => inFamily(family, text);
  const address = ip("192.0.2.1");
  const moved = {
    address,
    receivesUntilMs: 60_000,
    announcer: ip("10.0.0.2"),
    forwardTo: { gateway: ip("10.0.0.3"), untilMs: 30_000 },
  };
  const bucketNodes = [1, 2, 3].map((at) => ({
    node: `node${at}`,
    weight: at - 1,
    gateway: at > 1 ? ip(`10.0.0.${at}`) : undefined,
  }));
  const port = {
    address,
    ports: ["tcp . 80", "udp . 53"],
    table: bucketTable(bucketNodes, false),
    learnsUdpUntilMs: 10_000,
  };
  const path = pathOf(family);
  const pods = [1, 2, 3].map((at) => ({ address: ip(`10.244.${at}.5`), node: `node${at}` }));
  const web = { protocol: "tcp", ports: [80, 443], targetPorts: [8080, 8443], pods, dead: [pods[2].address] };
  const dns = {
    protocol: "udp",
    ports: [53],
    targetPorts: [53],
    pods: [pods[0], { ...pods[1], targetPorts: [5353] }],
    dead: [],
    sources: [prefixToRange(parsePrefix(ip("198.51.100.0/24")))],
  };

  return {
    counters: trafficTables({ counted: [address], open: [`${address} . tcp . 80`], moved: [moved] }, true),
    buckets: bucketTables({ node: "node1", ports: [port] }),
    dead_pods: deadPodTablesOf(
      {
        [address]: [web, dns],
        [ip("10.96.0.80")]: [{ ...web, inside: "cluster-ip", hasAffinity: true }],
        [pods[2].address]: [{ ...web, inside: "backend", ports: web.targetPorts, pods: pods.toReversed() }],
      },
      { ingresses: [ip("10.244.1.9")] },
    ),
    egress: egressTables({
      sources: [
        {
          address,
          pods: [ip("10.244.1.5")],
          ports: { first: 1_024, last: 17_151 },
          destinations: [prefixToRange(parsePrefix(ip("198.51.100.0/24")))],
          setMark: returnRules([path], [], noRouting, numbers).marks[0].setMark,
        },
      ],
      replies: [
        {
          address,
          servicePorts: [25],
          slices: [
            { first: 17_152, last: 33_279, gateway: ip("10.0.0.2") },
            { first: 33_280, last: 49_407, gateway: ip("10.0.0.3") },
          ],
          next: ip("10.0.0.2"),
        },
      ],
      inside: [prefixToRange(parsePrefix(ip("10.244.0.0/16")))],
    }),
    probes: pathProbeTables([family]),
    resets: resetTables({
      ranges: path.ranges,
      holdDownUntilMs: 5_000,
      searches: [{ subnet: parsePrefix(ip("192.0.2.0/24")), gateway: ip("10.0.0.2"), nodes: 3 }],
    }),
    return_paths: returnRules([path], [], noRouting, numbers),
  };
}

export const path = pathOf("ipv4");
export const rulesets = rulesetsOf("ipv4");
