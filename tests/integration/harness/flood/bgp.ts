/** A configured BGP peer that misbehaves. */
import type { Socket } from "node:net";
import { type BgpMessage, encodeMessage, ipv4Unicast } from "#core/bgp/mod.ts";
import { maskAddress } from "#core/net/mod.ts";
import { dial, type Flood, type Run, strangerAS, write } from "./flood.ts";

const lengthAt = 16;
const typeAt = 18;
/** As in the tables of the Internet, where few prefixes share their attributes. */
const routesPerUpdate = 5;

const encode = (message: BgpMessage): Buffer =>
  Buffer.from(encodeMessage(message, { fourOctetAs: true, isExternal: true }));

const greeting = Buffer.concat([
  encode({
    type: "OPEN",
    myAS: strangerAS,
    holdTimeSeconds: 90,
    bgpIdentifier: 1,
    capabilities: [
      { name: "Multiprotocol", value: ipv4Unicast },
      { name: "FourOctetAs", value: strangerAS },
    ],
  }),
  encode({ type: "KEEPALIVE" }),
]);
const update = encode({
  type: "UPDATE",
  withdrawn: [],
  problems: [],
  attributes: {
    ORIGIN: "IGP",
    AS_PATH: [{ type: "AS_SEQUENCE", asns: [strangerAS, 64_000, 63_000] }],
    NEXT_HOP: { family: "ipv4", value: 0x0a4d0042n },
    COMMUNITIES: [1, 2],
  },
  nlri: Array(routesPerUpdate).fill(maskAddress({ family: "ipv4", value: 0n }, 24)),
});
const refresh = encode({ type: "ROUTE-REFRESH", ...ipv4Unicast, subtype: 0 });

/** UPDATEs for consecutive /24s. */
function routes(first: number, count: number): Buffer {
  const bytes = Buffer.alloc((count / routesPerUpdate) * update.length, update);
  for (let index = 0; index < count; index++) {
    const end = (Math.floor(index / routesPerUpdate) + 1) * update.length;
    bytes.writeUIntBE(0x0b0000 + ((first + index) % 1_000_000), end - 4 * (index % routesPerUpdate) - 3, 3);
  }
  return bytes;
}

/** An UPDATE with a wrong length: of the message, of its withdrawn routes, or of its attributes. */
function lie(count: number): Buffer {
  const bytes = Buffer.from(update);
  bytes.writeUInt16BE(0xffff, [lengthAt, typeAt + 1, typeAt + 3][count % 3]);
  return bytes;
}

/** False if the speaker refuses, as it does while it still has the last connection. */
function isAccepted(socket: Socket): Promise<boolean> {
  return new Promise((resolve) => {
    socket.once("data", (bytes: Buffer) => resolve(bytes[typeAt] === greeting[typeAt]));
    socket.once("close", () => resolve(false));
  });
}

/** Writes `next()`, which counts as `step`, again and again; connects again when the speaker ends the session. */
async function talk(run: Run, step: number, next: (sent: number) => Uint8Array): Promise<void> {
  while (!run.signal.aborted) {
    const socket = dial(run, 179);
    if ((await isAccepted(socket)) && (await write(socket, greeting)))
      while (await write(socket, next(run.sent))) run.sent += step;
    socket.destroy();
  }
}

async function lieInEachSession(run: Run): Promise<void> {
  for (; !run.signal.aborted; run.sent++) {
    const socket = dial(run, 179).resume();
    socket.write(Buffer.concat([greeting, lie(run.sent)]));
    await new Promise((resolve) => socket.once("close", resolve));
  }
}

export const bgpFloods = {
  "a BGP peer that sends byte by byte": {
    unit: "bytes",
    least: 2_000,
    send: (run) => talk(run, 1, (sent) => Uint8Array.of(update.readUInt8(sent % update.length))),
  },
  "a BGP peer that lies about lengths": { unit: "sessions", least: 100, send: lieInEachSession },
  "a BGP peer that repeats ROUTE-REFRESH": {
    unit: "messages",
    least: 100_000,
    send: (run) => talk(run, 2_000, () => Buffer.alloc(2_000 * refresh.length, refresh)),
  },
  "a BGP peer with a million routes": {
    unit: "routes",
    least: 1_000_000,
    send: (run) => talk(run, 5_000, (sent) => routes(sent, 5_000)),
  },
} satisfies Record<string, Flood>;
