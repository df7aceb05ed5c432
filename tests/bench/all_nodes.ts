/** `metallb.io/serve-from: all-nodes`: what three nodes send beside one, what passing a packet costs, and loading the tables. */

import { difference, nftScript, noTable, withLease } from "#core/kernel/mod.ts";
import { formatAddress } from "#core/net/mod.ts";
import { bucketTable, bucketTables } from "#core/traffic/mod.ts";
import { L2Lan } from "../integration/harness/l2_lan.ts";
import { LineProcess } from "../support/line_process.ts";
import { must } from "../support/run.ts";
import { cleanUpOnSignal } from "./ending.ts";
import { cost, median, table } from "./measure.ts";

const rounds = 5;
const nodes = ["A", "B", "C"];
const addressAt = (at: number) => formatAddress({ family: "ipv4", value: 0x0a58_0000n + BigInt(at) });
const address = addressAt(0);
const lan = new L2Lan([...nodes, "client"]);
const [client, ...servers] = ["client", ...nodes].map(
  (name) => new LineProcess(lan.namespace(name), `${import.meta.dir}/all_nodes_child.ts`),
);
const nft = (node: string, input: string) => must(lan.command(node, "nft", "-f", "-"), { input });
cleanUpOnSignal(cleanUp);
try {
  await measure();
} finally {
  await cleanUp();
}

/** From the tables to the kernel, for node A. */
function install(tables: ReturnType<typeof bucketTable>[]): Promise<string> {
  const ports = tables.map((each, at) => ({
    address: addressAt(at),
    ports: ["tcp . 7", "udp . 7"],
    table: each,
    learnsUdpUntilMs: 0,
  }));
  const wanted = withLease(bucketTables({ node: "A", ports }), 600_000);
  const found = { tables: new Map([["ip metallb_buckets", { ...noTable, isUnusable: true }]]) };
  const [{ table: name, changes }] = difference(found, wanted);
  return nft("A", nftScript(name, changes, 0));
}

function share(weights: readonly number[], addresses = 1): Promise<string> {
  const members = nodes.map((node, at) => ({
    node,
    weight: weights[at],
    gateway: at > 0 ? lan.address(node) : undefined,
  }));
  return install(Array(addresses).fill(bucketTable(members, false)));
}

/** The variants take turns. */
async function compare(
  title: string,
  unit: string,
  variants: Record<string, () => Promise<unknown>>,
  what: string,
) {
  const results = Object.keys(variants).map(() => [] as number[]);
  for (let round = 0; round < rounds; round++)
    for (const [at, prepare] of Object.values(variants).entries()) {
      await prepare();
      results[at].push(await client.ask({ do: what, address }));
    }
  table(
    title,
    ["", unit],
    Object.keys(variants).map((name, at) => [name, median(results[at])]),
  );
}

async function measure(): Promise<void> {
  lan.ip("client", "route", "add", address, "via", lan.address("A"));
  for (const [at, node] of nodes.entries()) {
    for (const setting of ["ip_forward=1", "conf.all.send_redirects=0", "conf.eth0.send_redirects=0"])
      lan.sysctl(node, `net.ipv4.${setting}`);
    await nft(
      node,
      `table ip proxy { chain c { type nat hook prerouting priority dstnat; ip daddr ${address} tcp dport 7 dnat to ${lan.address(node)}; }; }`,
    );
    await servers[at].ask({ do: "serve" });
  }
  await nft(
    "B",
    "table ip sink { chain c { type filter hook prerouting priority raw; udp dport 7 drop; }; }",
  );
  lan.ip("A", "route", "add", address, "via", lan.address("B"));
  const passing = {
    "passed, 1 address": () => share([0, 1, 0]),
    "passed, 10,000 addresses": () => share([0, 1, 0], 10_000),
  };
  await compare(
    "A datagram from node to node",
    "µs of CPU",
    { forwarded: () => install([]), ...passing },
    "flood",
  );
  await compare(
    "A round trip",
    "µs",
    { "served by the announcer": () => install([]), ...passing },
    "roundTrip",
  );

  const many = Array.from({ length: 50 }, (_, at) => ({
    node: at > 0 ? `node${at}` : "A",
    weight: 1,
    gateway: at > 0 ? `10.77.0.${100 + at}` : undefined,
  }));
  const everywhere = bucketTable(many, false);
  const local = Array.from({ length: 1_000 }, (_, at) => {
    const hosts = many.filter((_, index) =>
      [at % 50, (at * 7 + (at >> 5)) % 50, (at * 13 + (at >> 3)) % 50].includes(index),
    );
    return hosts[0].node === "A" ? bucketTable(hosts, false) : everywhere;
  });
  const loads = { Cluster: Array(1_000).fill(everywhere), "Local, three Pods each": local };
  const rows = [];
  for (const [name, tables] of Object.entries(loads)) {
    const times: number[] = [];
    while (times.length < rounds) times.push((await cost(() => install(tables))).wallMs);
    rows.push([name, new Set(tables.map((each) => each.name)).size, median(times)]);
  }
  table("New tables for 50 nodes and 1,000 Services", ["", "tables", "ms"], rows);

  for (const node of nodes)
    await must(
      lan.command(node, ..."tc qdisc add dev eth0 root tbf rate 100mbit burst 128kb latency 50ms".split(" ")),
    );
  await compare(
    "Downloads; each node sends 100 Mbit/s at most",
    "Mbit/s",
    { "one node": () => install([]), "three nodes": () => share([1, 1, 1]) },
    "download",
  );
}

async function cleanUp(): Promise<void> {
  for (const child of [client, ...servers]) await child.end();
  lan.remove();
}
