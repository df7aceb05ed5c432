/** How both ends of the load send it. The Pods mount only this folder, so its programs import nothing else of the project. */
import type { Socket } from "node:net";

/** The load uses this port with both TCP and UDP. */
export const loadPort = 9000;
/** A TCP connection that begins with this text asks the server to send. */
export const downloadRequest = "download";

/** Once a second, each flow of a UDP download asks the server for its rate. */
export interface StreamRequest {
  readonly bitsPerSecond: number;
}

export const datagram: Buffer = Buffer.alloc(1_358);
/** The size includes the headers of UDP, IPv4 and Ethernet. */
export const frameBits: number = 8 * (datagram.length + 42);
const chunk = Buffer.alloc(64 * 1_024);
/** A connection that makes no progress for this time is reset, so that the client opens another. */
const stallMs = 10_000;
/** With the millisecond of a timer, the queue would have room between the bursts, and the product's probes would pass. */
const pauseMs = 0.2;
/** A sender that has not had the CPU for longer skips the older datagrams, instead of sending them in one burst. */
const catchUpMs = 20;

/** A full link and a fault are expected to break flows. */
export function ignore(): void {}

export function resetWhenStalled(socket: Socket): Socket {
  return socket.on("error", ignore).setTimeout(stallMs, () => socket.resetAndDestroy());
}

/** Writes as fast as TCP allows, until the connection ends. */
export function keepWriting(socket: Socket): void {
  socket.write(chunk, (error) => error || setImmediate(keepWriting, socket));
}

/** Calls `send` at even intervals, for as long as the rate is above zero. */
export async function pace(bitsPerSecond: () => number, send: () => void): Promise<void> {
  const neverNotified = new Int32Array(new SharedArrayBuffer(4));
  let due = 0;
  let last = performance.now();
  while (bitsPerSecond() > 0) {
    const now = performance.now();
    due += (Math.min(now - last, catchUpMs) * bitsPerSecond()) / 1_000 / frameBits;
    last = now;
    for (; due >= 1; due--) send();
    Atomics.wait(neverNotified, 0, 0, pauseMs);
    await new Promise(setImmediate);
  }
}
