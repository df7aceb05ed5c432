/**
 * `COUNT PATIENCE_MS PAUSE_MS FIRST_PORT ADDRESS…`: opens COUNT HTTP connections to each address and prints "open".
 * Each asks again and again until standard input ends. Then it prints {@link Held} by address.
 */
import { connect, type Socket } from "node:net";

export interface Held {
  readonly connections: number;
  /** Reset, closed by the other end, without an answer in time, or answered with a proxy's error. */
  cut: number;
  /** The number of connections in `cut` that the other end has reset or closed. */
  closed: number;
  answers: number;
  /** The longest time between a request and its answer. */
  longestStallMs: number;
}

const patienceMs = Number(process.argv[3]);
const pauseMinMs = Number(process.argv[4]);
let nextPort = Number(process.argv[5]);
/** The limit applies to all connections together, so that client and servers can share a small machine. */
const requestsPerSecondMax = 2_000;
const openedAtOnce = 50;

if (import.meta.main) await main(Number(process.argv[2]), process.argv.slice(6));

async function main(count: number, addresses: string[]): Promise<void> {
  const pauseMs = Math.max(pauseMinMs, (1_000 * count * addresses.length) / requestsPerSecondMax);
  const opened = [];
  for (const address of addresses) opened.push({ address, sockets: await open(address, count) });
  console.log("open");
  const ended = new AbortController();
  void Bun.stdin.text().then(() => ended.abort());
  const results = opened.map(async ({ address, sockets }) => {
    const held: Held = { connections: count, cut: 0, closed: 0, answers: 0, longestStallMs: 0 };
    await Promise.all(sockets.map((socket) => keepBusy(socket, held, pauseMs, ended.signal)));
    return [address, held];
  });
  console.log(JSON.stringify(Object.fromEntries(await Promise.all(results))));
}

async function open(host: string, count: number): Promise<Socket[]> {
  const sockets: Socket[] = [];
  while (sockets.length < count) {
    const length = Math.min(openedAtOnce, count - sockets.length);
    // An error is followed by "close", which `ask` sees.
    const batch = Array.from({ length }, () =>
      connect({ host, port: 80, localPort: nextPort > 0 ? nextPort++ : undefined }).on("error", () => {}),
    );
    if ((await Promise.all(batch.map(ask))).includes(false)) {
      console.error(`a new connection to ${host} got no answer`);
      process.exit(1);
    }
    sockets.push(...batch);
  }
  return sockets;
}

async function keepBusy(socket: Socket, held: Held, pauseMs: number, ended: AbortSignal): Promise<void> {
  const name = `from port ${socket.localPort} to ${socket.remoteAddress}`;
  await Bun.sleep(Math.random() * pauseMs);
  // The last request starts after the end, so that a late cut is seen too.
  for (let isLast = false; !isLast; await Bun.sleep(pauseMs)) {
    isLast = ended.aborted;
    const askedAt = performance.now();
    if (!(await ask(socket))) {
      const how = socket.destroyed || socket.readableEnded ? "closed" : "no answer";
      if (how === "closed") held.closed++;
      const waitedMs = Math.round(performance.now() - askedAt);
      if (held.cut++ < 3) console.error(`${new Date().toISOString()} ${name}: ${how} after ${waitedMs} ms`);
      break;
    }
    held.answers++;
    held.longestStallMs = Math.max(held.longestStallMs, Math.round(performance.now() - askedAt));
  }
  socket.destroy();
}

/** An answer to HEAD has no body, so it is one piece. */
function ask(socket: Socket): Promise<boolean> {
  if (socket.destroyed || socket.readableEnded) return Promise.resolve(false);
  return new Promise((resolve) => {
    const finish = (isAnswered: boolean): void => {
      clearTimeout(timer);
      socket.off("data", answered).off("close", failed);
      resolve(isAnswered);
    };
    const answered = (head: Buffer): void => {
      // An ingress keeps the client's connection when its own to the Pod breaks, and answers with a 5xx status.
      if (/^HTTP\/1\.\d 5/.test(`${head}`)) socket.destroy();
      finish(!socket.destroyed);
    };
    const failed = (): void => finish(false);
    const timer = setTimeout(failed, patienceMs);
    socket.on("data", answered).on("close", failed);
    socket.write("HEAD / HTTP/1.1\r\nHost: held\r\n\r\n");
  });
}
