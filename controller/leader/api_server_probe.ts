/** Asks one API server directly, on a new connection, as a new client does. */
import type { X509Certificate } from "node:crypto";
import { isIP } from "node:net";
import { connect } from "node:tls";
import type { Credentials } from "#k8s/mod.ts";

export interface ApiAnswer {
  readonly status: number;
  readonly body: string;
  /** Whether the server's certificate is valid for that address. */
  certifies(address: string): boolean;
}

const limitMs = 1_000;
const bytesMax = 64 * 1_024;
/** The name under which Pods know every API server. */
const clusterName = "kubernetes.default.svc";

/**
 * Sends a GET request, and resolves with undefined if there is no answer. The token goes only to a server whose certificate shows
 * that it is an API server of this cluster. Any other server is asked anonymously.
 */
export async function askApiServer(
  { address: host, port }: { address: string; port: number },
  path: string,
  credentials?: Credentials,
): Promise<ApiAnswer | undefined> {
  const { tls: { ca, cert, key, serverName } = {}, headers = {} } = (await credentials?.access()) ?? {};
  const names = [
    clusterName,
    serverName ?? (credentials && new URL(credentials.server).hostname) ?? [],
  ].flat();
  const { promise, resolve } = Promise.withResolvers<ApiAnswer | undefined>();
  const trust = { ca, cert, key, allowPartialTrustChain: true, checkServerIdentity: () => undefined };
  const socket = connect({ host, port, rejectUnauthorized: false, ...trust }, () => {
    const certificate = socket.getPeerX509Certificate();
    let text = "";
    socket.on("data", (data) => {
      text = (text + data).slice(0, bytesMax);
    });
    socket.on("end", () => {
      const status = Number(/^HTTP\/\S+ (\d+)/.exec(text)?.[1]);
      const body = text.slice(text.indexOf("\r\n\r\n") + 4);
      resolve(status ? { status, body, certifies: (address) => isFor(certificate, address) } : undefined);
    });
    const isOurs = ca !== undefined && socket.authorized && names.some((name) => isFor(certificate, name));
    const lines = Object.entries(isOurs ? headers : {}).map(([name, value]) => `${name}: ${value}\r\n`);
    socket.write(`GET ${path} HTTP/1.0\r\n${lines.join("")}\r\n`);
  });
  socket.on("error", () => resolve(undefined));
  const timer = setTimeout(resolve, limitMs, undefined);
  return promise.finally(() => {
    clearTimeout(timer);
    socket.destroy();
  });
}

function isFor(certificate: X509Certificate | undefined, host: string): boolean {
  const name = host.replace(/^\[(.*)\]$/, "$1");
  return (isIP(name) ? certificate?.checkIP(name) : certificate?.checkHost(name)) !== undefined;
}

/** Which answers to `/readyz` count as ready. A refusal shows only that a server runs, which is enough if none is ready. */
export function readyAmong(answers: readonly (ApiAnswer | undefined)[]): boolean[] {
  const isAnyReady = answers.some((answer) => answer?.status === 200);
  return answers.map(
    (answer) => answer !== undefined && (isAnyReady ? answer.status === 200 : answer.status < 500),
  );
}
