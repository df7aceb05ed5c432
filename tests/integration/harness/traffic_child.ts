/** A server that answers TCP and UDP on port 7 with its name (`source`: with the caller's address and port), or a client of such servers. See `LineProcess`. */
import { createSocket, type Socket as UdpSocket } from "node:dgram";
import { connect, createServer, type Socket } from "node:net";

/** `flow` names a socket, which is opened at its first use. */
export type TrafficCommand =
  | { do: "serve"; name: string }
  | { do: "tcp"; flow: string; address: string; from?: string; localPort?: number }
  | { do: "udp"; flow: string; address: string; from?: string; bytes?: number }
  /** Sends a datagram, and closes the socket before the answer comes. */
  | { do: "udp-and-close"; flow: string; address: string }
  /** Sends datagrams as fast as it can for a while. */
  | { do: "udp-burst"; flow: string; address: string }
  | { do: "close" | "reset"; flow: string };

const port = 7;
const patienceMs = 5_000;
const burstMs = 2_000;
const tcp = new Map<string, Socket>();
const udp = new Map<string, UdpSocket>();

for await (const line of console) if (line) console.log(JSON.stringify(await carryOut(JSON.parse(line))));
process.exit();

async function carryOut(command: TrafficCommand): Promise<string> {
  if (command.do === "serve") return serve(command.name);
  const { flow } = command;
  if (!("address" in command)) {
    if (command.do === "reset") tcp.get(flow)?.resetAndDestroy();
    else tcp.get(flow)?.end();
    return "closed";
  }
  const { address } = command;
  if (command.do === "tcp") {
    const socket =
      tcp.get(flow) ??
      connect({
        host: address,
        port,
        localAddress: command.from,
        localPort: command.localPort ?? unusedPort(),
      }).on("error", () => {});
    tcp.set(flow, socket);
    // A late acknowledgement of the last answer may already have brought the reset.
    if (socket.destroyed) return "cut";
    socket.write("?");
    return new Promise((resolve) => {
      const cut = () => resolve("cut");
      socket.once("close", cut).once("data", (data) => socket.off("close", cut) && resolve(`${data}`));
      setTimeout(resolve, patienceMs, "silent");
    });
  }
  if (command.do === "udp-burst") return burst(address);
  const socket = udp.get(flow) ?? createSocket(address.includes(":") ? "udp6" : "udp4");
  if (command.do === "udp" && command.from && !udp.has(flow))
    await new Promise<void>((resolve) => socket.bind(0, command.from, resolve));
  udp.set(flow, socket);
  return new Promise((resolve) => {
    if (command.do === "udp") socket.send(Buffer.alloc(command.bytes ?? 1), port, address);
    else socket.send("late", port, address, () => socket.close(() => resolve("closed")));
    socket.once("message", (data) => resolve(`${data}`));
    setTimeout(resolve, patienceMs, "silent");
  });
}

/**
 * The kernel may choose the port of a connection that an earlier test has had reset. For 10 s, conntrack would send the new
 * connection to the old one's Pod. These ports lie above the kernel's range, and none is used twice.
 */
function unusedPort(): number {
  return 61_000 + tcp.size;
}

async function serve(name: string): Promise<string> {
  const answer = (address: string, port: number, bytes = 0) =>
    name === "source" ? `${address.replace("::ffff:", "")} ${port}`.padEnd(bytes) : name;
  const server = createServer((socket) =>
    socket
      .on("data", () => socket.write(answer(socket.remoteAddress, socket.remotePort)))
      .on("error", () => {}),
  );
  await new Promise<void>((resolve) => server.listen({ host: "::", port }, resolve));
  const socket = createSocket("udp6").on("error", () => {});
  socket.on("message", (data, from) =>
    setTimeout(
      () => socket.send(answer(from.address, from.port, data.length), from.port, from.address),
      `${data}` === "late" ? 300 : 0,
    ),
  );
  await new Promise<void>((resolve) => socket.bind(port, resolve));
  return "serving";
}

async function burst(address: string): Promise<string> {
  const socket = await Bun.udpSocket({ hostname: address.includes(":") ? "::" : "0.0.0.0" });
  const datagrams = Array.from({ length: 64 }, () => ["?", port, address]).flat();
  for (const endMs = performance.now() + burstMs; performance.now() < endMs; ) socket.sendMany(datagrams);
  socket.close();
  return "sent";
}
