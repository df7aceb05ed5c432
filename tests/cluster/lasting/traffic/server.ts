/** The cluster's end of the load, in a Pod or on a node. It discards what it receives, and sends what client.ts asks for. */
import { createServer } from "node:net";
import {
  datagram,
  downloadRequest,
  ignore,
  keepWriting,
  loadPort,
  pace,
  resetWhenStalled,
  type StreamRequest,
} from "./sending.ts";

interface Stream extends StreamRequest {
  readonly address: string;
  readonly port: number;
  readonly requestedAt: number;
}

/** A stream ends when the client has not asked for it for this time. */
const streamTimeoutMs = 5_000;
const streams = new Map<string, Stream>();
let totalBitsPerSecond = 0;
let turns = streams.values();

createServer((socket) => {
  resetWhenStalled(socket).once("data", (first) => first.includes(downloadRequest) && keepWriting(socket));
}).listen(loadPort, "::");

const udp = await Bun.udpSocket({ hostname: "::", port: loadPort, socket: { data: receive, error: ignore } });

setInterval(() => {
  for (const [flow, { requestedAt }] of streams)
    if (Date.now() - requestedAt > streamTimeoutMs) streams.delete(flow);
  const wasIdle = totalBitsPerSecond === 0;
  totalBitsPerSecond = streams.values().reduce((sum, { bitsPerSecond }) => sum + bitsPerSecond, 0);
  if (wasIdle) void pace(() => totalBitsPerSecond, sendNext);
}, 250);

function receive(_: unknown, data: Buffer, port: number, address: string): void {
  if (data.length === datagram.length) return;
  streams.set(`${address} ${port}`, { ...JSON.parse(`${data}`), address, port, requestedAt: Date.now() });
}

function sendNext(): void {
  let stream = turns.next().value;
  if (!stream) {
    turns = streams.values();
    stream = turns.next().value;
  }
  try {
    udp.send(datagram, stream.port, stream.address);
  } catch {
    // The node has no route to the client during some faults.
  }
}
