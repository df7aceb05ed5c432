/** Asks one API server directly. Nothing secret is sent, so its certificate is read, and not verified. */
import { connect } from "node:tls";

export interface ApiAnswer {
  readonly status: number;
  readonly body: string;
  /** Whether its certificate is valid for that address. */
  certifies(address: string): boolean;
}

const limitMs = 1_000;
const bytesMax = 64 * 1_024;

/** An anonymous request on a new connection, as a new client makes. Undefined without an answer. */
export function askApiServer(host: string, port: number, path: string): Promise<ApiAnswer | undefined> {
  const { promise, resolve } = Promise.withResolvers<ApiAnswer | undefined>();
  const socket = connect({ host, port, rejectUnauthorized: false }, () => {
    const certificate = socket.getPeerX509Certificate();
    let text = "";
    socket.on("data", (data) => {
      text = (text + data).slice(0, bytesMax);
    });
    socket.on("end", () => {
      const status = Number(/^HTTP\/\S+ (\d+)/.exec(text)?.[1]);
      const body = text.slice(text.indexOf("\r\n\r\n") + 4);
      resolve(
        status
          ? { status, body, certifies: (address) => certificate?.checkIP(address) !== undefined }
          : undefined,
      );
    });
    socket.write(`GET ${path} HTTP/1.0\r\n\r\n`);
  });
  socket.on("error", () => resolve(undefined));
  const timer = setTimeout(resolve, limitMs, undefined);
  return promise.finally(() => {
    clearTimeout(timer);
    socket.destroy();
  });
}
