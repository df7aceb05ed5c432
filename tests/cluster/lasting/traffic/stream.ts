/** Sends one stream of a round's ordinary traffic. Its arguments are the address and the bits per second. Nobody needs to listen. */
import { datagram, frameBits, ignore, loadPort } from "./sending.ts";

const [address, bitsPerSecond] = process.argv.slice(2);
/** The stream stops after this time, even if nobody ends it. */
const lifetimeMs = 30 * 60_000;
const pauseMs = 10;

const socket = await Bun.udpSocket({ socket: { data: ignore, error: ignore } });
let due = 0;
setTimeout(() => process.exit(1), lifetimeMs);
setInterval(() => {
  for (due += (Number(bitsPerSecond) * pauseMs) / 1_000 / frameBits; due >= 1; due--)
    try {
      socket.send(datagram, loadPort, address);
    } catch {
      // The socket reports ICMP errors, and a faulty node may have no route.
    }
}, pauseMs);
