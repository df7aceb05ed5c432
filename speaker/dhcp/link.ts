import {
  type DhcpReply,
  type DhcpRequest,
  decodeDhcpReply,
  dhcpClientPort,
  encodeDhcpRequest,
} from "#core/dhcp/mod.ts";
import type { Mac } from "#core/net/mod.ts";
import { MemoryBlock, PacketSocket, SystemError, udpPortFilter } from "#io/mod.ts";

export interface DhcpInterface {
  readonly name: string;
  readonly index: number;
  readonly mac: Mac;
  readonly isUsable: boolean;
}

const etherTypeIpv4 = 0x0800;
const frameBytesMax = 2_048;
/** In one turn, so that a flood does not block the thread. */
const framesMax = 512;

/** DHCP on one interface. It is a packet socket, because the node's own DHCP client may have port 68. */
export class DhcpLink {
  readonly on: DhcpInterface;
  readonly #socket: PacketSocket;
  readonly #block = new MemoryBlock(frameBytesMax);
  readonly #frame = this.#block.carve(frameBytesMax);

  /** Throws a SystemError, as does `send`. */
  constructor(on: DhcpInterface) {
    this.on = on;
    this.#socket = new PacketSocket(
      on.name,
      on.index,
      etherTypeIpv4,
      udpPortFilter(on.index, dhcpClientPort),
    );
  }

  send(request: DhcpRequest): void {
    const frame = encodeDhcpRequest(request, this.on.mac);
    this.#frame.bytes.set(frame);
    const errno = this.#socket.send(this.#frame, frame.length);
    if (errno !== 0) throw new SystemError(`send on ${this.on.name}`, "send", errno);
  }

  /** The replies since the last call, to any client. */
  *replies(): Generator<DhcpReply> {
    for (let count = 0; count < framesMax; count++) {
      const length = this.#socket.receive(this.#frame);
      if (length <= 0) return;
      const reply = decodeDhcpReply(this.#frame.bytes.subarray(0, length));
      if (typeof reply !== "string") yield reply;
    }
  }

  close(): void {
    this.#socket.close();
  }
}
