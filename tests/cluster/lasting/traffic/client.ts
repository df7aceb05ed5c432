/** The client's end of the load. Its argument is a {@link Plan} in JSON. */
import { connect } from "node:net";
import { constants, setPriority } from "node:os";
import {
  datagram,
  downloadRequest,
  ignore,
  keepWriting,
  loadPort,
  pace,
  resetWhenStalled,
  type StreamRequest,
} from "./sending.ts";

export interface Plan {
  readonly address: string;
  readonly protocol: "tcp" | "udp";
  readonly direction: "in" | "out";
  readonly flows: number;
  /** The rate of all UDP flows together. */
  readonly bitsPerSecond: number;
}

/** The load stops after this time, even if nobody ends it. The server sends only while the client asks. */
const lifetimeMs = 15 * 60_000;
const reconnectMs = 500;
const { address, protocol, direction, flows, bitsPerSecond }: Plan = JSON.parse(process.argv[2]);

setTimeout(() => process.exit(1), lifetimeMs);
// A sender that waits for the CPU leaves gaps, in which the queue has room for other packets.
setPriority(constants.priority.PRIORITY_HIGHEST);
if (protocol === "tcp") for (let flow = 0; flow < flows; flow++) keepConnected();
else await stream();

function keepConnected(): void {
  const socket = resetWhenStalled(connect(loadPort, address)).resume();
  socket.on("connect", () => (direction === "in" ? keepWriting(socket) : socket.write(downloadRequest)));
  socket.on("close", () => setTimeout(keepConnected, reconnectMs));
}

async function stream(): Promise<void> {
  const hostname = address.includes(":") ? "::" : "0.0.0.0";
  const open = () => Bun.udpSocket({ hostname, socket: { data: ignore, error: ignore } });
  const sockets = await Promise.all(Array.from({ length: flows }, open));
  let sent = 0;
  const sendNext = (data: Buffer | string): void => {
    try {
      sockets[sent++ % flows].send(data, loadPort, address);
    } catch {
      // The socket reports an ICMP error while no node or no Pod has the address.
    }
  };
  const request: StreamRequest = { bitsPerSecond: bitsPerSecond / flows };
  if (direction === "out") setInterval(sendNext, 1_000 / flows, JSON.stringify(request));
  else
    await pace(
      () => bitsPerSecond,
      () => sendNext(datagram),
    );
}
