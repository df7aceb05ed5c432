import type { Mac } from "#core/net/mod.ts";
import { everyEtherType, PacketSocket, SystemError, senderFilter, waitingFrames } from "#io/mod.ts";
import type { UsableLink } from "../port_protocol.ts";

/** The socket's buffer holds about this many frames. */
const framesPerRead = 16;
const bufferBytes = 8_192;

/**
 * Notices any frame from a gateway's MAC address. A flood behind a full uplink loses the gateway's answers, but its own frames show
 * that the gateway is there. The socket costs the kernel time for each frame, so it is open only while answers are missing.
 */
export class GatewayFrames {
  #socket: PacketSocket | undefined;

  constructor(
    private readonly link: UsableLink,
    readonly mac: Mac,
  ) {}

  /** Returns whether a frame has arrived since the last call. `isInDoubt` says whether to listen until the next one. */
  hasHeard(isInDoubt: boolean): boolean {
    if (!isInDoubt) {
      this.close();
      return false;
    }
    const { name, index } = this.link;
    try {
      this.#socket ??= new PacketSocket(name, index, everyEtherType, senderFilter(index, this.mac), {
        bufferBytes,
      });
    } catch (error) {
      // The card has gone, and its check ends in a moment.
      if (error instanceof SystemError) return false;
      throw error;
    }
    return [...waitingFrames(this.#socket, framesPerRead)].length > 0;
  }

  close(): void {
    this.#socket?.close();
    this.#socket = undefined;
  }
}
