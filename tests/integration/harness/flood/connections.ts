/** Floods of TCP connections that begin a message and never end it. */
import { dial, type Flood, write } from "./flood.ts";

function unfinished(port: number, count: number, start: Uint8Array | string): Flood {
  return {
    unit: "connections",
    least: count,
    async send(run) {
      for (; run.sent < count && !run.signal.aborted; run.sent++) await write(dial(run, port, 1), start);
    },
  };
}

/** Type "encrypted", and a length just above what follows. */
function longGossipStream(): Uint8Array {
  const bytes = Buffer.alloc(4_000_000, 10);
  bytes.writeUInt32BE(bytes.length, 1);
  return bytes;
}

export const connectionFloods = {
  "half-open HTTP connections": unfinished(
    7472,
    900,
    `GET /metrics HTTP/1.1\r\nCookie: ${"x".repeat(8_000)}`,
  ),
  "gossip streams of 4 MB": unfinished(7946, 64, longGossipStream()),
  "BGP connections from no peer": unfinished(179, 900, Uint8Array.of(0xff)),
};
