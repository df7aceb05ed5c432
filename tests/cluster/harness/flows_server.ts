/**
 * The program of a Pod; its argument is the port. A connection's first byte may ask for a stream: `d` for a download, `p` for a line
 * each second. Every `?` gets an answer, and every datagram the Pod's name. The Pod mounts only this file.
 */
import { createSocket } from "node:dgram";
import { createServer } from "node:net";
import { hostname } from "node:os";

const port = Number(process.argv[2]);
const streams: Record<string, { piece: string; everyMs: number }> = {
  d: { piece: "x".repeat(16_000), everyMs: 200 },
  p: { piece: "news\n", everyMs: 1_000 },
};
/** The client counts the failures. */
const ignore = (): void => {};

createServer((socket) => {
  socket.setEncoding("latin1").on("error", ignore);
  socket.on("data", (text: string) => text.includes("?") && socket.write("!"));
  socket.once("data", ([first]: string) => {
    const stream = streams[first];
    if (!stream) return;
    const timer = setInterval(() => socket.writableNeedDrain || socket.write(stream.piece), stream.everyMs);
    socket.on("close", () => clearInterval(timer));
  });
}).listen(port, "::");

const udp = createSocket("udp6").on("error", ignore).bind(port);
udp.on("message", (_, from) => udp.send(hostname(), from.port, from.address));
// A container's first process has no default action for signals.
process.on("SIGTERM", () => process.exit());
