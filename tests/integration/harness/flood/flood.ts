import { connect, type Socket } from "node:net";

/** The speaker under test, as the flooding station sees it. */
export interface Target {
  readonly node: string;
  /** An address that it answers for. */
  readonly owned: string;
  /** The addresses of the flooding station; the first one is a BGPPeer of the speaker. */
  readonly sources: readonly string[];
}

/** One run of a flood, which lasts until the signal aborts. */
export interface Run extends Target {
  readonly signal: AbortSignal;
  /** In the flood's unit. */
  sent: number;
}

export interface Flood {
  readonly unit: string;
  /** How much has to be sent before the speaker is judged. */
  readonly least: number;
  send(run: Run): Promise<unknown>;
}

export const strangerAS = 65_066;

/** Resolves when the kernel has taken the bytes; false if the connection is gone. */
export function write(socket: Socket, bytes: Uint8Array | string): Promise<boolean> {
  return new Promise((resolve) => {
    const closed = () => resolve(false);
    socket.once("close", closed).write(bytes, (error) => {
      socket.off("close", closed);
      setImmediate(resolve, !error);
    });
  });
}

/** The connection ends with the run. That the speaker resets it is no error. */
export function dial({ node, sources, signal }: Run, port: number, from = 0): Socket {
  const socket = connect({ host: node, port, localAddress: sources[from], noDelay: true });
  const end = () => socket.destroy();
  signal.addEventListener("abort", end);
  return socket.on("error", end).on("close", () => signal.removeEventListener("abort", end));
}
