/** The second thread of a bare speaker: it sends as many ARP frames for each address as ours does, and reads none. */
import { networkInterfaces } from "node:os";
import {
  arpFrameBytes,
  arpOperation,
  defaultGratuitousTiming,
  etherTypeArp,
  writeGratuitous,
} from "#core/l2/mod.ts";
import { macToBytes } from "#core/net/mod.ts";
import { arpFilter, interfaceIndex, MemoryBlock, PacketSocket } from "#io/mod.ts";

declare const self: Worker;

/** Three probes, an announcement of two frames, and four repetitions of one. */
const firstFrames = 9;
const index = interfaceIndex("eth0") ?? 0;
const socket = new PacketSocket("eth0", index, etherTypeArp, arpFilter(index, []));
const mac = macToBytes(networkInterfaces().eth0?.[0]?.mac ?? "");
const frame = new MemoryBlock(arpFrameBytes).carve(arpFrameBytes);
const addresses: Uint8Array[] = [];

self.addEventListener("message", (event) => {
  const address = Uint8Array.from((event as MessageEvent<string>).data.split("."), Number);
  addresses.push(address);
  for (let count = 0; count < firstFrames; count++) send(address);
});
setInterval(() => addresses.forEach(send), defaultGratuitousTiming.refreshIntervalMs);

function send(address: Uint8Array): void {
  writeGratuitous(arpOperation.request, mac, address, frame.bytes);
  const errno = socket.send(frame, arpFrameBytes);
  if (errno !== 0) throw new Error(`Cannot send a frame: errno ${errno}`);
}
