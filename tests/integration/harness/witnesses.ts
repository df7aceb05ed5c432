/** API servers and proxies on loopback that note who comes to them, and with which credentials. */
import { writeFileSync } from "node:fs";
import http, { type IncomingMessage, type ServerResponse } from "node:http";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { join } from "node:path";
import tls, { type TLSSocket } from "node:tls";
import { createAuthority, issueCertificate, type KeyedCertificate } from "#k8s/certificates/mod.ts";

export const base64 = (text: string): string => Buffer.from(text).toString("base64");

const validity = { now: new Date(), days: 1 };
const authority = await createAuthority({ commonName: "authority", ...validity });
export const caPem: string = authority.certPem;

export function certificateOf(commonName: string): Promise<KeyedCertificate> {
  return issueCertificate(authority, {
    commonName,
    names: ["api.test"],
    addresses: ["127.0.0.1"],
    ...validity,
  });
}

export class Witnesses {
  /** A line for each different visit, in the order of their first times. */
  readonly seen = new Set<string>();
  readonly #servers: Server[] = [];
  readonly #connections: Socket[] = [];

  /** The file `refused` appears in `folder` when a server has refused a token. */
  constructor(private readonly folder: string) {}

  /**
   * Returns its URL. It has one Service, `NAME/web`, and nothing else. It refuses the token `revoked`. `/version` is not noted, because
   * a kubectl that picks its version by the server's asks for that first.
   */
  async apiServer(name: string, scheme: "https" | "http" = "https"): Promise<string> {
    const answer = (
      { url = "", headers, socket }: IncomingMessage,
      response: ServerResponse,
    ): ServerResponse => {
      const send = (code: number, body: object): ServerResponse => {
        const isCompressed = headers["accept-encoding"] === "gzip";
        response.writeHead(code, {
          "Content-Type": "application/json",
          ...(isCompressed && { "Content-Encoding": "gzip" }),
        });
        return response.end(isCompressed ? Bun.gzipSync(JSON.stringify(body)) : JSON.stringify(body));
      };
      if (url.includes("/version")) return send(404, {});
      const subject = (socket as TLSSocket).getPeerCertificate?.()?.subject?.CN;
      const prefix = url.slice(0, url.indexOf("/api"));
      const actedAs = headers["impersonate-user"];
      const shown = [subject && `certificate ${subject}`, headers.authorization, actedAs && `as ${actedAs}`];
      this.seen.add(`${name}${prefix}: ${shown.filter(Boolean).join(", ") || "anonymous"}`);
      if (headers.authorization === "Bearer revoked") {
        writeFileSync(join(this.folder, "refused"), "");
        return send(401, {});
      }
      if (!url.startsWith("/api/v1/services?")) return send(404, {});
      const service = { metadata: { namespace: name, name: "web" }, spec: { type: "LoadBalancer" } };
      return send(200, { metadata: { resourceVersion: "1" }, items: [service] });
    };
    const { certPem: cert, keyPem: key } = await certificateOf(name);
    const plain = http.createServer(answer);
    // With `node:https`, Bun does not show the client's certificate.
    const secure = tls.createServer({ cert, key, ca: caPem, requestCert: true, rejectUnauthorized: false });
    secure.on("secureConnection", (socket) => plain.emit("connection", socket));
    const server = scheme === "http" ? plain : secure;
    return `${scheme}://${await this.#listen(server)}`;
  }

  /** Returns its host and port. Whatever host it is asked for, it connects to loopback. */
  httpProxy(): Promise<string> {
    return this.#proxy(async (client) => {
      const [, host, port] = /^CONNECT (\S+):(\d+)/.exec(String(await next(client))) ?? [];
      this.seen.add(`HTTP proxy to ${host}`);
      client.write("HTTP/1.1 200 OK\r\n\r\n");
      return Number(port);
    });
  }

  /** Starts a SOCKS5 proxy (RFC 1928), which accepts a password (RFC 1929) if the client offers one. */
  socksProxy(): Promise<string> {
    return this.#proxy(async (client) => {
      const hasPassword = (await next(client)).subarray(2).includes(2);
      client.write(Uint8Array.of(5, hasPassword ? 2 : 0));
      if (hasPassword) {
        const login = await next(client);
        const userEnd = 2 + login[1];
        this.seen.add(`SOCKS login ${login.subarray(2, userEnd)} ${login.subarray(userEnd + 1)}`);
        client.write(Uint8Array.of(1, 0));
      }
      const request = await next(client);
      const isName = request[3] === 3;
      this.seen.add(`SOCKS proxy to ${isName ? request.subarray(5, -2) : request.subarray(4, -2).join(".")}`);
      client.write(Uint8Array.of(5, 0, 0, 1, 0, 0, 0, 0, 0, 0));
      return request.readUInt16BE(request.length - 2);
    });
  }

  /** Also ends the connections, because a program that has exited can leave a request in them that nobody has read yet. */
  forgetVisits(): void {
    for (const connection of this.#connections.splice(0)) connection.destroy();
    this.seen.clear();
  }

  close(): void {
    for (const server of this.#servers) server.close();
  }

  /** `greet` returns the port that the client asks for. */
  #proxy(greet: (client: Socket) => Promise<number>): Promise<string> {
    return this.#listen(
      createServer(async (client) => {
        client.on("error", () => {});
        const server = connect(await greet(client), "127.0.0.1").on("error", () => client.destroy());
        client.pipe(server).pipe(client);
      }),
    );
  }

  async #listen(server: Server): Promise<string> {
    this.#servers.push(server);
    for (const event of ["connection", "secureConnection"])
      server.on(event, (connection: Socket) => this.#connections.push(connection));
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    return `127.0.0.1:${(server.address() as AddressInfo).port}`;
  }
}

function next(socket: Socket): Promise<Buffer> {
  return new Promise((resolve) => socket.once("data", resolve));
}

/** A kubeconfig in which the context, its cluster and its user have the same name. The first context is the current one. */
export function kubeconfigOf(
  contexts: Record<string, { cluster: object; user: object }>,
): Record<string, unknown> {
  const entries = Object.entries(contexts);
  return {
    apiVersion: "v1",
    kind: "Config",
    "current-context": entries[0]?.[0],
    contexts: entries.map(([name]) => ({ name, context: { cluster: name, user: name } })),
    clusters: entries.map(([name, { cluster }]) => ({
      name,
      cluster: { "certificate-authority-data": base64(caPem), ...cluster },
    })),
    users: entries.map(([name, { user }]) => ({ name, user })),
  };
}
