import { AF_PACKET, check, EAGAIN, EINTR, ENETDOWN, libc, SO_RCVBUF, SOCK_RAW, SOL_SOCKET } from "./libc.ts";
import { MemoryBlock, type Region } from "./memory.ts";
import { writeLinkSockaddr } from "./sockaddr.ts";
import { attachFilter, openSocket, Socket, setIntOption } from "./socket.ts";

/**
 * A node that takes over thousands of addresses is busy announcing them, and must not lose requests meanwhile. The
 * kernel may grant less.
 */
const receiveBufferBytes = 1 << 20;
/** Same number as SO_ATTACH_FILTER, but for reading. */
const SO_GET_FILTER = 26;

/**
 * ETH_P_ALL. Such a socket sees a frame before the IP stack does. One bound to IPv4 would see it afterwards, and make the
 * kernel copy every packet that it forwards.
 */
export const everyEtherType = 3;
/** In every network namespace. */
export const loopbackIndex = 1;
const SOL_PACKET = 263;
const PACKET_IGNORE_OUTGOING = 23;

const frameBytesMax = 2_048;
/** A thread makes one call at a time, so all sockets share this memory. */
const block = new MemoryBlock(2 * frameBytesMax + 64);
const sent = block.carve(frameBytesMax);
const received = block.carve(frameBytesMax);
const looked = { address: block.carve(32), length: block.carve(4) };

/** Whole Ethernet frames of one EtherType on one interface (packet(7)). Needs CAP_NET_RAW. */
export class PacketSocket extends Socket {
  /**
   * The order matters: with protocol 0 nothing is received, so the filter is set before the first frame arrives, and no
   * frame from before the bind is in the queue. With `seesSent`, a socket of every EtherType also gets the frames that this host sends.
   */
  constructor(
    interfaceName: string,
    interfaceIndex: number,
    etherType: number,
    filter: Uint8Array,
    { seesSent = false, bufferBytes = receiveBufferBytes } = {},
  ) {
    const what = `open a packet socket on ${interfaceName}`;
    const fd = openSocket(AF_PACKET, SOCK_RAW, 0, what, (fd) => {
      setIntOption(fd, SOL_SOCKET, SO_RCVBUF, bufferBytes, what);
      if (etherType === everyEtherType && !seesSent)
        setIntOption(fd, SOL_PACKET, PACKET_IGNORE_OUTGOING, 1, what);
      attachFilter(fd, filter);
      const address = new MemoryBlock(0).carve(20);
      const length = writeLinkSockaddr(address.bytes, interfaceIndex, etherType);
      check(libc().bind(fd, address.pointer, length), what, "bind");
    });
    super(fd);
  }

  /**
   * Writes the next frame to `into` and returns its length; 0 if there is none; a negative errno if the socket is no
   * longer usable. An interface that goes down gives ENETDOWN once, and the socket continues when it is up again.
   */
  receive(into: Region): number {
    const length = this.libc.recv(this.fd, into.pointer, into.bytes.length, 0);
    if (length >= 0) return length;
    const errno = this.libc.errno();
    return errno === EAGAIN || errno === EINTR || errno === ENETDOWN ? 0 : -errno;
  }

  /** Sends the first `length` bytes as one frame. Returns 0, or the errno. */
  send(frame: Region, length: number): number {
    return this.libc.send(this.fd, frame.pointer, length, 0) === -1 ? this.libc.errno() : 0;
  }

  /**
   * The kernel's state of the socket: the interface it is bound to (-1 if it was removed) with its current MAC, and the
   * number of steps in its filter. Throws a SystemError if the descriptor is no longer a socket.
   *
   * sockaddr_ll as in {@link writeLinkSockaddr}, with the address's length at 11 and the address at 12.
   */
  look(): { interfaceIndex: number; mac: Uint8Array; filterSteps: number } {
    const { address, length } = looked;
    length.view.setUint32(0, 32, true);
    const what = "look at a packet socket";
    check(this.libc.getsockname(this.fd, address.pointer, length.pointer), what, "getsockname");
    const interfaceIndex = address.view.getInt32(4, true);
    const mac = address.bytes.slice(12, 12 + address.view.getUint8(11));
    // With a length of 0 the kernel returns the number of steps.
    length.view.setUint32(0, 0, true);
    const result = this.libc.getsockopt(this.fd, SOL_SOCKET, SO_GET_FILTER, address.pointer, length.pointer);
    check(result, what, "getsockopt");
    return { interfaceIndex, mac, filterSteps: length.view.getUint32(0, true) };
  }
}

/** Sends a copy of the frame. Returns 0, or the errno. */
export function sendFrame(socket: PacketSocket, frame: Uint8Array): number {
  sent.bytes.set(frame);
  return socket.send(sent, frame.length);
}

/** The frames that wait in the socket. Each is overwritten by the next one, also by that of another socket. */
export function* waitingFrames(socket: PacketSocket, framesMax: number): Generator<Uint8Array> {
  for (let count = 0; count < framesMax; count++) {
    const length = socket.receive(received);
    if (length <= 0) return;
    yield received.bytes.subarray(0, length);
  }
}
