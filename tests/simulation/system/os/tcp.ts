import type { Host } from "./lan.ts";
import type { Descriptor, Thread } from "./process.ts";
import { currentThread } from "./scheduler.ts";

const retransmitMinMs = 200;
/** Linux goes on doubling up to 120 s; that would only add waiting to each run. */
const retransmitMaxMs = 3_200;

type Segment<Data> = { readonly data: Data } | "SYN" | "SYN-ACK" | "FIN" | "RST";

export interface Listener extends Descriptor {
  readonly thread: Thread;
  accept(socket: TcpSocket<unknown>): void;
}

export function listen<Data = Uint8Array>(
  port: number,
  accept: (socket: TcpSocket<Data>) => void,
): Descriptor {
  const thread = currentThread();
  const { host, descriptors } = thread.process;
  if (host.tcpPorts.has(port)) throw socketError("EADDRINUSE");
  const listener: Listener = {
    thread,
    accept: accept as Listener["accept"],
    close() {
      if (descriptors.delete(fd)) host.tcpPorts.delete(port);
    },
  };
  const fd = thread.process.open(listener);
  host.tcpPorts.set(port, listener);
  return listener;
}

export function socketError(code: string): Error {
  return Object.assign(new Error(code), { code });
}

/** One end of a connection. Data arrives in order, and is sent again until packets pass in both directions. */
export class TcpSocket<Data = Uint8Array> implements Descriptor {
  onOpen: () => void = () => {};
  onData: (data: Data) => void = () => {};
  /** The other end closed, reset or refused the connection. */
  onEnd: (error?: Error) => void = () => {};
  readonly fd: number;
  isClosed = false;
  /** The number of segments that have arrived, and wait for the thread. */
  unread = 0;
  #peer: TcpSocket<Data> | undefined;
  readonly #unsent: Segment<Data>[] = [];

  private constructor(
    private readonly thread: Thread,
    /** Undefined: no host has the address. */
    readonly remote: Host | undefined,
    private readonly port: number,
  ) {
    this.fd = thread.process.open(this);
  }

  static connect<Data = Uint8Array>(address: string, port: number): TcpSocket<Data> {
    const thread = currentThread();
    const { host } = thread.process;
    const socket = new TcpSocket<Data>(
      thread,
      address === "127.0.0.1"
        ? host
        : (host.lan.hosts.get(address) ?? host.lan.clusterIps.get(address)?.(host)),
      port,
    );
    socket.#send("SYN");
    return socket;
  }

  get unacknowledged(): number {
    return this.#unsent.length;
  }

  write(data: Data): void {
    if (!this.isClosed) this.#send({ data });
  }

  /** Closes the sending direction; {@link onEnd} follows when the other end has closed too. */
  shutdown(): void {
    this.#send("FIN");
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    const { host, descriptors } = this.thread.process;
    descriptors.delete(this.fd);
    if (host.hasPower && this.#peer) this.#send("FIN");
    else this.#unsent.length = 0;
  }

  #send(segment: Segment<Data>): void {
    if (this.#unsent.push(segment) === 1) this.#transmit(retransmitMinMs);
  }

  #transmit(retransmitMs: number): void {
    const { remote } = this;
    const { host } = this.thread.process;
    const { lan } = host;
    if (!remote || this.#unsent.length === 0) return;
    const isRouted = host === remote || !(host.isMisrouted || remote.isMisrouted);
    const transitMs =
      isRouted && lan.reaches(remote, host) ? lan.transitMs(host, remote, `TCP ${this.port}`) : undefined;
    lan.kernel.after(transitMs ?? retransmitMs, () => {
      if (transitMs === undefined) this.#transmit(Math.min(2 * retransmitMs, retransmitMaxMs));
      else for (const segment of this.#unsent.splice(0)) this.#arrive(segment, remote);
    });
  }

  #arrive(segment: Segment<Data>, remote: Host): void {
    const listener = segment === "SYN" ? remote.tcpPorts.get(this.port) : undefined;
    if (listener) {
      const peer = new TcpSocket<Data>(listener.thread, this.thread.process.host, 0);
      [this.#peer, peer.#peer] = [peer, this];
      listener.thread.after(0, () => listener.accept(peer as TcpSocket<unknown>));
      peer.#send("SYN-ACK");
    } else if (this.#peer && !this.#peer.isClosed) this.#peer.#receive(segment);
    else if (!this.#peer || this.#peer.#unsent.length === 0) this.#receive("RST");
  }

  #receive(segment: Segment<Data>): void {
    if (this.isClosed) return;
    this.unread++;
    this.thread.after(0, () => {
      this.unread--;
      if (this.isClosed) return;
      if (typeof segment === "object") return this.onData(segment.data);
      if (segment === "SYN-ACK") return this.onOpen();
      this.close();
      this.onEnd(segment === "FIN" ? undefined : socketError(this.#peer ? "ECONNRESET" : "ECONNREFUSED"));
    });
  }
}
