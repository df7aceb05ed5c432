/** Sends bare ACKs of made-up connections to port 7 by eth0. Arguments: their number, both MACs, both addresses. */
import { encodeSegment, tcpFlag } from "#core/delivery/mod.ts";
import { etherTypeArp } from "#core/l2/mod.ts";
import { addressToBytes, parseAddress } from "#core/net/mod.ts";
import { arpFilter, interfaceIndex, PacketSocket, sendFrame } from "#io/mod.ts";

const [count, sourceMac, destinationMac, ...addresses] = Bun.argv.slice(2);
const [source, destination] = addresses.map((text) => addressToBytes(parseAddress(text)));
const index = interfaceIndex("eth0");
const socket = new PacketSocket("eth0", index, etherTypeArp, arpFilter(index, []));
const ends = { sourceMac, destinationMac, source, destination, destinationPort: 7, hops: 64 };
for (let sent = 1; sent <= Number(count); sent++) {
  // Below the ports that the kernel chooses.
  const sourcePort = 1_024 + (sent % 30_000);
  sendFrame(
    socket,
    encodeSegment({ ...ends, sourcePort, sequence: 1, acknowledgment: sent, flags: tcpFlag.ack }),
  );
}
