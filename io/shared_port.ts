/* Lets two threads receive on one UDP port, each with its own socket. The kernel chooses the socket by a datagram's first bytes. */
import { assemble } from "./bpf.ts";
import { SOL_SOCKET } from "./libc.ts";
import { attachFilter, setIntOption } from "./socket.ts";

const SO_REUSEPORT = 15;
const SO_ATTACH_REUSEPORT_CBPF = 51;

/**
 * Lets a socket share its port. The second socket calls this before it binds. The first one calls it afterwards, so that its
 * `bind` still fails if another program has the port.
 */
export function allowSharedPort(fd: number): void {
  setIntOption(fd, SOL_SOCKET, SO_REUSEPORT, 1, "share a UDP port");
}

/** Gives the second socket of a port the datagrams that begin with these 16 bits, and the first socket all others. */
export function takeDatagramsWith(fd: number, prefix: number): void {
  // The program begins at the payload, and returns the index of the socket.
  const program = assemble([
    { load: 2, at: 0 },
    { ifEqual: prefix, otherwise: "first" },
    { keep: 1 },
    { label: "first" },
    { keep: 0 },
  ]);
  attachFilter(fd, program, SO_ATTACH_REUSEPORT_CBPF);
}
