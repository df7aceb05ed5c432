import type { Endpoint } from "#core/membership/memberlist/mod.ts";
import { RateLimit } from "#core/rate/mod.ts";
import { muteSocket, SystemError } from "#io/mod.ts";

/** How often a send is repeated at most while it fails with an earlier datagram's error. */
const repeatsMax = 8;
/** A member receives some tens of datagrams a second, in a cluster of any size. */
const windowDatagramsMax = 500;
const windowMs = 1_000;

/**
 * The UDP socket of memberlist, the gossip protocol among the speakers.
 *
 * On Bun, an ICMP "port unreachable" caused by one peer is reported by the next send as ECONNREFUSED, whichever peer that is
 * for, and that datagram is lost. Each error is reported once, so the send is repeated, up to {@link repeatsMax} times.
 */
export class Datagrams {
  readonly #limit = new RateLimit({ capacity: windowDatagramsMax, refillMs: windowMs / windowDatagramsMax });
  #unmute: Timer | undefined;
  #isClosed = false;

  private constructor(private readonly socket: Bun.udp.Socket<"uint8array">) {}

  static async open(
    local: Endpoint,
    receive: (bytes: Uint8Array, from: Endpoint) => void,
  ): Promise<Datagrams> {
    let opened: Datagrams | undefined;
    const socket = await Bun.udpSocket({
      hostname: local.address,
      port: local.port,
      binaryType: "uint8array",
      socket: {
        data(_, bytes, port, address) {
          if (!opened || opened.#admit()) receive(bytes, { address: unmapped(address), port });
        },
        // Without a handler the same ICMP error would be an uncaught exception.
        error() {},
      },
    });
    opened = new Datagrams(socket);
    return opened;
  }

  get fd(): number {
    // Bun's types do not declare the descriptor.
    return (this.socket as unknown as { fd: number }).fd;
  }

  get port(): number {
    return this.socket.port;
  }

  /**
   * Returns undefined if the datagram was sent, else the reason. A full buffer counts as sent: UDP may lose any
   * datagram.
   */
  send(bytes: Uint8Array, to: Endpoint): string | undefined {
    if (this.#isClosed) return "closed";
    for (let repeats = 0; ; repeats++) {
      try {
        this.socket.send(bytes, to.port, to.address);
        return undefined;
      } catch (error) {
        const { code, message } = error as { code?: string; message: string };
        if (code !== "ECONNREFUSED" || repeats >= repeatsMax) return code ?? message;
      }
    }
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    clearTimeout(this.#unmute);
    this.socket.close();
  }

  /**
   * Returns whether a received datagram is within the rate limit. Bun reads until the socket is empty, so under a flood
   * no timer of this thread would run. Above the limit, the socket is therefore muted for a second: a socket filter
   * makes the kernel drop all that arrives. Members whose pings are lost repeat them over TCP.
   */
  #admit(): boolean {
    if (this.#isClosed || this.#unmute) return false;
    if (this.#limit.admit(performance.now())) return true;
    this.#setMuted(true);
    this.#unmuteLater();
    return false;
  }

  #unmuteLater(): void {
    this.#unmute = setTimeout(() => {
      this.#unmute = undefined;
      if (!this.#setMuted(false)) this.#unmuteLater();
    }, windowMs);
  }

  /**
   * Sets the socket filter to drop or to accept everything. Returns false if the kernel refuses the filter, which
   * happens when a flood has left it short of memory.
   */
  #setMuted(isMuted: boolean): boolean {
    try {
      muteSocket(this.fd, isMuted);
      return true;
    } catch (error) {
      if (error instanceof SystemError) return false;
      throw error;
    }
  }
}

/** A dual-stack socket reports an IPv4 peer in its IPv6-mapped form. */
function unmapped(address: string): string {
  return address.startsWith("::ffff:") && address.includes(".") ? address.slice(7) : address;
}
