/** Floods of frames and datagrams, as fast as one thread can send them. */

import { setImmediate as nextTurn } from "node:timers/promises";
import { bfdPorts } from "#core/bfd/mod.ts";
import { arpOffsets, arpProbe, etherTypeArp } from "#core/l2/mod.ts";
import { ipv4Number } from "#core/l2/testing/mod.ts";
import { encodeDatagram } from "#core/membership/ring/mod.ts";
import { type IpAddress, parseAddress } from "#core/net/mod.ts";
import { arpFilter, DatagramSocket, interfaceIndex, MemoryBlock, PacketSocket } from "#io/mod.ts";
import { Authenticator } from "#speaker/data_plane/ring/authenticator.ts";
import { AesGcm } from "#speaker/members/key.ts";
import type { Flood, Run } from "./flood.ts";

const least = 20_000;
const wrongKey = new Uint8Array(32).fill(66);
const packet = new MemoryBlock(2_048).carve(2_048);

async function repeat(run: Run, send: () => void): Promise<void> {
  while (!run.signal.aborted) {
    for (let count = 0; count < 256; count++, run.sent++) send();
    await nextTurn();
  }
}

/** Requests for the owned address, which `vary` changes before each send. */
function arpFlood(vary: (frame: DataView, count: number) => void): Flood {
  return {
    unit: "frames",
    least,
    async send(run) {
      const index = interfaceIndex("eth0");
      const socket = new PacketSocket("eth0", index, etherTypeArp, arpFilter(index, []));
      const frame = arpProbe("02:00:00:00:00:66", ipv4Number(run.owned) ?? 0);
      packet.bytes.set(frame);
      await repeat(run, () => {
        vary(packet.view, run.sent);
        socket.send(packet, frame.length);
      });
      socket.close();
    },
  };
}

/** From all of the station's addresses in turn. */
function udpFlood(port: number, payload: Uint8Array): Flood {
  return {
    unit: "datagrams",
    least,
    async send(run) {
      const to = { address: parseAddress(run.node) as IpAddress, port };
      const sockets = run.sources.map(
        (text) =>
          new DatagramSocket({
            family: "ipv4",
            address: parseAddress(text) as IpAddress,
            port: 0,
            ttl: 255,
            isReceiver: false,
          }),
      );
      packet.bytes.set(payload);
      await repeat(run, () => sockets[run.sent % sockets.length]?.send(packet, payload.length, to));
      for (const socket of sockets) socket.close();
    },
  };
}

function heartbeat(): Uint8Array {
  const message = { kind: "leave", incarnation: 2 ** 47, arc: undefined } as const;
  const datagram = encodeDatagram({ node: "node2", boot: 1, receiverBoot: 2, sequence: 3, message });
  const sealed = new Uint8Array(256);
  return sealed.subarray(0, new Authenticator(wrongKey).seal(datagram, sealed));
}

/** RFC 5880 §4.1, §4.2: Down, with the Simple Password "wrong". */
const bfdWithPassword = Uint8Array.fromHex(
  "204403200000006600000000000f4240000f42400000000001080177726f6e67",
);
/** The first byte is the version of memberlist's encryption. */
const gossip = Uint8Array.of(1, ...new AesGcm(wrongKey).seal(new Uint8Array(100), new Uint8Array(0)));

export const packetFloods = {
  "ARP for foreign addresses": arpFlood((frame, count) =>
    frame.setUint32(arpOffsets.targetAddress, 0x0b000000 + count),
  ),
  "ARP for an owned address": arpFlood(() => {}),
  "ARP claims from ever new MACs": arpFlood((frame, count) => {
    frame.setUint32(arpOffsets.senderAddress, frame.getUint32(arpOffsets.targetAddress));
    frame.setUint32(arpOffsets.senderMac + 2, count);
  }),
  "BFD with a wrong key": udpFlood(bfdPorts.singleHop, bfdWithPassword),
  "heartbeats with a wrong key": udpFlood(7947, heartbeat()),
  "gossip with a wrong key": udpFlood(7946, gossip),
};
