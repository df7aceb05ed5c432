/**
 * `ADDRESS EVERY_MS PATIENCE_MS`: fetches from the address, each time over a new connection, until standard input ends;
 * then prints {@link Pinged}. The first answer starts the clock.
 */
import { connect } from "node:net";

export interface Pinged {
  readonly answered: number;
  /** No connection, or no answer on it. */
  readonly failed: number;
  /**
   * Connections that were reset after they opened: the address moved to another node, which does not know
   * them.
   */
  readonly cut: number;
  /** The longest time between two answers, measured at the start of their requests. */
  readonly longestGapMs: number;
}

const everyMs = Number(process.argv[3]);
const patienceMs = Number(process.argv[4]);

if (import.meta.main) await main(process.argv[2] ?? "");

async function main(host: string): Promise<void> {
  const answeredAt: number[] = [];
  const lost = { failed: 0, cut: 0 };
  let isEnding = false;
  void (async () => {
    for await (const _ of Bun.stdin.stream());
    isEnding = true;
  })();
  const pending: Promise<void>[] = [];
  while (!isEnding) {
    const at = performance.now();
    pending.push(
      fetchFrom(host, patienceMs, { complain: console.error }).then((outcome) => {
        if (outcome === "answered") answeredAt.push(at);
        else if (answeredAt.length > 0) lost[outcome]++;
      }),
    );
    await Bun.sleep(everyMs);
  }
  await Promise.all(pending);
  answeredAt.sort((a, b) => a - b);
  const gaps = answeredAt.slice(1).map((at, index) => at - (answeredAt[index] ?? at));
  const pinged: Pinged = {
    answered: answeredAt.length,
    ...lost,
    longestGapMs: Math.round(Math.max(0, ...gaps)),
  };
  console.log(JSON.stringify(pinged));
}

type Outcome = "answered" | "failed" | "cut";

export function fetchFrom(
  host: string,
  patienceMs: number,
  { complain, localPort }: { complain?: (text: string) => void; localPort?: number } = {},
): Promise<Outcome> {
  return new Promise((resolve) => {
    const socket = connect({ host, port: 80, localPort });
    let isConnected = false;
    let isEnded = false;
    const end = (outcome: Outcome, cause: string) => {
      if (!isEnded && outcome === "failed") complain?.(`a request to ${host} failed: ${cause}`);
      isEnded = true;
      socket.destroy();
      resolve(outcome);
    };
    socket.setTimeout(patienceMs, () => end("failed", isConnected ? "no answer" : "no connection"));
    // A reset may arrive before this process has seen that the connection is open. A refused SYN is ECONNREFUSED.
    socket.on("error", ({ code, message }: NodeJS.ErrnoException) =>
      end(isConnected || code === "ECONNRESET" ? "cut" : "failed", message),
    );
    socket.on("close", () => end("failed", "closed without an answer"));
    socket.on("connect", () => {
      isConnected = true;
      socket.write("GET / HTTP/1.1\r\nHost: ping\r\nConnection: close\r\n\r\n");
    });
    socket.on("data", (data) =>
      end(data.toString().includes(" 200 ") ? "answered" : "failed", "the status is not 200"),
    );
  });
}
