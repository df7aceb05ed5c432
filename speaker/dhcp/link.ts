import {
  type DhcpReply,
  type DhcpRequest,
  decodeDhcpReply,
  dhcpClientPort,
  encodeDhcpRequest,
} from "#core/dhcp/mod.ts";
import type { InterfaceState } from "#core/speaker/mod.ts";
import { PacketSocket, SystemError, sendFrame, udpPortFilter, waitingFrames } from "#io/mod.ts";

const etherTypeIpv4 = 0x0800;
/** At most this many frames are read at once, so that a flood does not block the thread. */
const framesMax = 512;

/**
 * Sends and receives DHCP messages on one interface. It uses a packet socket, because the node's own DHCP client may
 * have port 68.
 */
export class DhcpLink {
  readonly #socket: PacketSocket;

  /** Throws a SystemError, as does `send`. */
  constructor(readonly on: InterfaceState) {
    this.#socket = new PacketSocket(
      on.name,
      on.index,
      etherTypeIpv4,
      udpPortFilter(on.index, dhcpClientPort),
    );
  }

  send(request: DhcpRequest): void {
    const errno = sendFrame(this.#socket, encodeDhcpRequest(request, this.on.mac));
    if (errno !== 0) throw new SystemError(`send on ${this.on.name}`, "send", errno);
  }

  /** Yields the replies that have arrived since the last call, for any client. */
  *replies(): Generator<DhcpReply> {
    for (const frame of waitingFrames(this.#socket, framesMax)) {
      const reply = decodeDhcpReply(frame);
      if (typeof reply !== "string") yield reply;
    }
  }

  close(): void {
    this.#socket.close();
  }
}
