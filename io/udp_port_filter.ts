import { assemble } from "./bpf.ts";
import { ofThisInterface, wholePacket } from "./bpf_parts.ts";

const udp = 17;
/** Offsets in an Ethernet frame with an IPv4 header without options. */
const at = { protocol: 23, destinationPort: 36 };

/** For a packet socket that is bound to IPv4: passes the UDP datagrams to a port, on exactly this interface. */
export function udpPortFilter(interfaceIndex: number, port: number): Uint8Array {
  return assemble([
    ...ofThisInterface(interfaceIndex, "drop"),
    { load: 1, at: at.protocol },
    { ifEqual: udp, otherwise: "drop" },
    { load: 2, at: at.destinationPort },
    { ifEqual: port, otherwise: "drop" },
    { keep: wholePacket },
    { label: "drop" },
    { keep: 0 },
  ]);
}
