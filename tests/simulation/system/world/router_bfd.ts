import { BoundUdp } from "../os/io.ts";
import type { Host, UdpPacket } from "../os/lan.ts";
import { currentThread } from "../os/scheduler.ts";

const port = 3784;
const intervalUs = 300_000;
const [adminDown, down, init, up] = [0, 1, 2, 3];
const [pollBit, finalBit] = [0x20, 0x10];

/** A router's side of single-hop BFD (RFC 5880, 5881). It needs no timer to send: it answers each packet. */
export function serveBfd(failed: (node: Host) => void): void {
  const thread = currentThread();
  const socket = new BoundUdp(port);
  const sessions = new Map<Host, { state: number; detection: Timer }>();
  const receive = ({ payload, from, sourcePort, ttl }: UdpPacket) => {
    const packet = Buffer.from(payload);
    const broken = brokenRule(packet, sourcePort, ttl);
    if (broken) return from.lan.scheduler.fail("protocol", `${from.name} broke a rule of BFD: ${broken}`);
    const before = sessions.get(from);
    const remote = packet.readUInt8(1) >> 6;
    const state = nextState(before?.state ?? down, remote);
    if (before?.state === up && remote === down) failed(from);
    const expire = () => {
      sessions.delete(from);
      if (state === up) failed(from);
    };
    clearTimeout(before?.detection);
    const detectionMs = (packet.readUInt8(2) * Math.max(intervalUs, packet.readUInt32BE(12))) / 1_000;
    sessions.set(from, { state, detection: setTimeout(expire, detectionMs) });
    const reply = { payload: answer(packet, state), from: thread.process.host, sourcePort: 49_152, ttl: 255 };
    from.lan.sendUdp(reply, from.address, port);
  };
  socket.push = (packet) => void thread.after(0, () => receive(packet));
}

function brokenRule(packet: Buffer, sourcePort: number, ttl: number): string | undefined {
  if (ttl !== 255 || sourcePort < 49_152) return "TTL 255 and a source port from 49152 (RFC 5881 §4, §5)";
  if (packet.readUInt8(0) >> 5 !== 1 || packet.readUInt8(3) !== packet.length)
    return "version and length (§4.1)";
  const flags = packet.readUInt8(1);
  if (flags & pollBit && flags & finalBit) return "never both Poll and Final (§6.5)";
  if (packet.readUInt32BE(4) === 0) return "My Discriminator is not zero (§6.8.6)";
  if (flags >> 6 >= init && packet.readUInt32BE(8) === 0) return "Init and Up name the peer (§6.8.6)";
  if (flags >> 6 !== up && packet.readUInt32BE(12) < 1_000_000) return "a second apart unless Up (§6.8.3)";
  return undefined;
}

/** RFC 5880 §6.2. */
function nextState(own: number, remote: number): number {
  if (remote === adminDown) return down;
  if (remote === down) return own === up ? down : init;
  return own === down && remote === up ? down : up;
}

function answer(received: Buffer, state: number): Buffer {
  const packet = Buffer.alloc(24);
  packet.set([1 << 5, (state << 6) | (received.readUInt8(1) & pollBit ? finalBit : 0), 3, packet.length]);
  packet.writeUInt32BE(1, 4);
  packet.writeUInt32BE(received.readUInt32BE(4), 8);
  packet.writeUInt32BE(Math.max(intervalUs, received.readUInt32BE(12)), 12);
  packet.writeUInt32BE(intervalUs, 16);
  return packet;
}
