/** Fills links of the real cluster. The programs and the queues are in the cluster's namespaces, so they also end with it. */
import { join } from "node:path";
import { type Load, linkBitsPerSecond, type Stream } from "../../lasting/site.ts";
import type { Cluster } from "../harness/cluster.ts";
import { webCommand } from "../harness/images.ts";
import { narrowLinks, readQueues, widenLinks } from "./links.ts";
import type { Plan } from "./traffic/client.ts";
import { loadPort } from "./traffic/sending.ts";

const programs = join(import.meta.dir, "traffic");
const flowsPerLink = 128;
/** Two cores can send about this much beside a cluster. A load that would need more gets narrower links. */
const offeredBitsPerSecondMax = 200_000_000;
/** A full link must stay well above the ordinary traffic. */
const linkBitsPerSecondMin = 20_000_000;

const mounts = [
  { name: "bun", mountPath: "/bun", path: process.execPath },
  { name: "traffic", mountPath: "/traffic", path: programs },
];
/** With these fields, a web server's container also runs traffic/server.ts. Its Pod needs `loadVolumes`. */
export const loadContainer = {
  command: ["/bin/sh", "-c", `/bun /traffic/server.ts & exec ${webCommand.join(" ")}`],
  volumeMounts: mounts.map(({ name, mountPath }) => ({ name, mountPath, readOnly: true })),
  startupProbe: { tcpSocket: { port: loadPort }, periodSeconds: 1, failureThreshold: 100 },
};
export const loadVolumes = mounts.map(({ name, path }) => ({ name, hostPath: { path } }));
export const loadPorts = ["TCP", "UDP"].map((protocol) => ({
  name: `load-${protocol.toLowerCase()}`,
  protocol,
  port: loadPort,
}));

/** When the load ends, `report` gets a line for each queue that has dropped packets. */
export async function startLoad(
  cluster: Cluster,
  { service, card, protocol, direction, links, timesLinkRate = 1, linkBitsPerSecond: slowRate }: Load,
  report: (line: string) => void,
): Promise<AsyncDisposable> {
  const affordable = Math.round(offeredBitsPerSecondMax / (timesLinkRate * links));
  const linkRate = slowRate ?? Math.max(linkBitsPerSecondMin, Math.min(linkBitsPerSecond, affordable));
  const plan: Plan = {
    address: service?.address ?? card.ipv4,
    protocol,
    direction,
    flows: flowsPerLink * links,
    bitsPerSecond: timesLinkRate * links * linkRate,
  };

  await using undo = new AsyncDisposableStack();
  undo.defer(() => widenLinks(cluster));
  await narrowLinks(cluster, linkRate);
  if (card) {
    undo.defer(() => cluster.stop("load-server"));
    await cluster.startDaemon("load-server", card.machine, bun("server.ts"));
  }
  undo.defer(() => cluster.stop("load-client"));
  await cluster.startDaemon("load-client", "client", bun("client.ts", JSON.stringify(plan)));
  const startedAt = Date.now();
  undo.defer(async () => {
    // A round whose load has ended early must not pass.
    cluster.checkDaemons();
    for (const line of await describeFullQueues(cluster, linkRate, startedAt)) report(line);
  });
  return undo.move();
}

export async function startStreams(cluster: Cluster, streams: readonly Stream[]): Promise<AsyncDisposable> {
  await using undo = new AsyncDisposableStack();
  for (const [index, { service, from, card, bitsPerSecond }] of streams.entries()) {
    const name = `stream-${index}`;
    undo.defer(() => cluster.stop(name));
    const program = bun("stream.ts", service?.address ?? card.ipv4, `${bitsPerSecond}`);
    await cluster.startDaemon(name, from?.machine ?? "client", program);
  }
  undo.defer(() => cluster.checkDaemons());
  return undo.move();
}

function bun(program: string, ...args: string[]): string[] {
  return [process.execPath, join(programs, program), ...args];
}

async function describeFullQueues(cluster: Cluster, linkRate: number, since: number): Promise<string[]> {
  const queues = await readQueues(cluster);
  const seconds = (Date.now() - since) / 1_000;
  return queues
    .filter(({ droppedPackets }) => droppedPackets > 0)
    .map(({ name, sentBytes, sentPackets, droppedPackets }) => {
      const [carried, most] = [(8 * sentBytes) / seconds, linkRate].map((rate) => Math.round(rate / 1e6));
      const percent = ((100 * droppedPackets) / (sentPackets + droppedPackets)).toFixed(1);
      return `the link ${name} carried ${carried} of ${most} Mbit/s on average, and dropped ${percent}% of the packets`;
    });
}
