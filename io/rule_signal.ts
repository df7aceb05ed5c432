import { parseAddresses } from "#core/net/mod.ts";
import { libc, SOCK_DGRAM, SOL_SOCKET, SystemError } from "./libc.ts";
import { MemoryBlock } from "./memory.ts";
import { bindSocket, connectSocket, ipOptions, localEndpoint, openSocket, setIntOption } from "./socket.ts";

const SO_PRIORITY = 12;
const loopbacks = parseAddresses(["127.0.0.1", "::1"]);
const nothing = new MemoryBlock(0).carve(1);

/**
 * Signals to the nftables rules of both IP families, by an empty datagram that a socket sends to itself. Unlike a transaction, that
 * never waits for another program. The rules know the datagram by its priority, which an unprivileged program cannot set.
 */
export function signalToRules(priority: number): void {
  const what = "signal to the nftables rules";
  for (const address of loopbacks) {
    const send = (fd: number): void => {
      setIntOption(fd, SOL_SOCKET, SO_PRIORITY, priority, what);
      bindSocket(fd, { address, port: 0 });
      const own = localEndpoint(fd);
      // The result is an error if a rule has taken the datagram.
      if (own && connectSocket(fd, own) === 0) libc().send(fd, nothing.pointer, 0, 0);
    };
    try {
      libc().close(openSocket(ipOptions[address.family].domain, SOCK_DGRAM, 0, what, send));
    } catch (error) {
      // A node may lack IPv6.
      if (address.family === "ipv4" || !(error instanceof SystemError)) throw error;
    }
  }
}
