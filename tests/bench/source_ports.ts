/**
 * How many connections a move breaks if they reuse the source port of a connection that has closed on the new announcing node
 * (docs/internals/how_connections.md). Each case has its own address and its own returning node, and all run at the same time.
 */
import { trafficTables } from "#core/traffic/mod.ts";
import { KernelDriver } from "../integration/harness/kernel_driver.ts";
import { L2Lan } from "../integration/harness/l2_lan.ts";
import { LineProcess } from "../support/line_process.ts";
import { must } from "../support/run.ts";
import { table } from "./measure.ts";

const ports = Array.from({ length: 200 }, (_, at) => 20_000 + at);
/** A Linux client cannot reuse a port for 60 s after it has closed the connection. */
const closedForMs = 65_000;
/** `lifeMs` is how long the earlier connections stay open. */
const cases = [
  { lifeMs: 0 },
  { lifeMs: 80_000 },
  { lifeMs: 0, sysctl: "nf_conntrack_tcp_be_liberal=1" },
  { lifeMs: 80_000, sysctl: "nf_conntrack_tcp_timeout_time_wait=10" },
].map((each, at) => ({ ...each, node: `node${at}`, address: `10.77.0.${200 + at}` }));

const nodes = ["other", ...cases.map(({ node }) => node)];
const lan = new L2Lan([...nodes, "client"]);
await using ending = new AsyncDisposableStack();
ending.defer(() => lan.remove());

function childOn(station: string): LineProcess {
  const child = new LineProcess(
    lan.namespace(station),
    `${import.meta.dir}/../integration/harness/traffic_child.ts`,
  );
  return ending.adopt(child, () => child.end());
}

/** The node translates the addresses to a server of its own, as a proxy does. */
async function serveOn(node: string): Promise<void> {
  const dnat = `ip daddr 10.77.0.200/29 dnat to ${lan.address(node)}`;
  const proxy = `table ip proxy { chain prerouting { type nat hook prerouting priority dstnat; ${dnat}; }; }`;
  await must(lan.command(node, "nft", proxy));
  await childOn(node).ask({ do: "serve", name: node });
}

async function measure({
  lifeMs,
  sysctl,
  node,
  address,
}: (typeof cases)[number]): Promise<(string | number)[]> {
  const client = childOn("client");
  const announceOn = (announcer: string) =>
    lan.ip("client", "neighbour", "replace", address, "lladdr", lan.mac(announcer), "dev", "eth0");
  const answeredBy = async (server: string, stem: string): Promise<number> => {
    let count = 0;
    for (const localPort of ports)
      if ((await client.ask({ do: "tcp", flow: `${stem} ${localPort}`, address, localPort })) === server)
        count++;
    return count;
  };
  lan.sysctl(node, "net.ipv4.ip_forward=1");
  if (sysctl) lan.sysctl(node, `net.netfilter.${sysctl}`);
  announceOn(node);
  await answeredBy(node, "earlier");
  await Bun.sleep(lifeMs);
  for (const port of ports) await client.ask({ do: "close", flow: `earlier ${port}` });
  await Bun.sleep(closedForMs);

  announceOn("other");
  const opened = await answeredBy("other", "later");
  const driver = ending.adopt(await new KernelDriver(lan.namespace(node)).start(), (each) => each.end());
  const moved = [
    { address, forwardTo: { gateway: lan.address("other"), untilMs: driver.startedAt + 3_600_000 } },
  ];
  await driver.want({ counters: trafficTables({ counted: [address], open: [], moved }, false) });
  announceOn(node);
  const kept = await answeredBy("other", "later");
  return [sysctl ?? "defaults", (lifeMs + closedForMs) / 1_000, opened, opened - kept];
}

for (const node of nodes) await serveOn(node);
table(
  "Connections with a reused source port after a move",
  ["setting", "seconds between the starts", "opened", "broken"],
  await Promise.all(cases.map(measure)),
);
