/**
 * See `LineProcess`. Each line lists {@link UdpFlow}s, and its answer says what each of them receives next: a Pod's name,
 * "refused" or "silent". A flow keeps its source port, and keeps sending until the line "exit", which has no answer.
 */
import { createSocket, type Socket } from "node:dgram";

export interface UdpFlow {
  /** Distinguishes flows with the same destination. */
  readonly name: string;
  readonly address: string;
  readonly port: number;
}

const everyMs = 200;
const patienceMs = 1_500;
const sockets = new Map<string, Socket>();

for await (const line of console) {
  if (line === '"exit"') break;
  if (line) console.log(JSON.stringify(await Promise.all(JSON.parse(line).map(nextOutcome))));
}
process.exit();

function open({ address, port }: UdpFlow): Socket {
  const socket = createSocket(address.includes(":") ? "udp6" : "udp4");
  const report = (error: NodeJS.ErrnoException | null): boolean =>
    error?.code === "ECONNREFUSED" && socket.emit("outcome", "refused");
  socket.on("error", report).on("message", (pod) => socket.emit("outcome", `${pod}`));
  socket.connect(port, address, () => setInterval(() => socket.send("?", report), everyMs));
  return socket;
}

function nextOutcome(flow: UdpFlow): Promise<string> {
  const socket = sockets.getOrInsertComputed(JSON.stringify(flow), () => open(flow));
  return new Promise((resolve) => {
    socket.removeAllListeners("outcome").once("outcome", resolve);
    setTimeout(resolve, patienceMs, "silent");
  });
}
