import { afterEach, describe, expect, test } from "bun:test";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { createAuthority, issueCertificate } from "./certificates/mod.ts";
import { ConnectionPool, type HttpRequest } from "./http.ts";
import { runtimeEnvironment } from "./image/mod.ts";

const stops: (() => unknown)[] = [];
afterEach(() => Promise.all(stops.splice(0).map((stop) => stop())));

type Send = (request?: Partial<HttpRequest>, path?: string) => Promise<Response>;

function sender(origin: string, pool = new ConnectionPool()): Send {
  const { signal } = new AbortController();
  return (request = {}, path = "/") =>
    pool.fetch(origin + path, { method: "GET", headers: {}, signal, ...request });
}

/** A server that handles each read with the next function of the script. */
async function scripted(...script: ((socket: Socket) => unknown)[]) {
  const [sockets, requests]: [Socket[], string[]] = [[], []];
  const server = createServer((socket) => {
    sockets.push(socket.on("error", () => {}));
    socket.on("data", (data) => script[requests.push(String(data)) - 1]?.(socket));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  stops.push(() => [server.close(), ...sockets.map((socket) => socket.destroy())]);
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { send: sender(`http://${host}`), host, sockets, requests };
}

const says = (text: string) => (socket: Socket) => socket.write(text);
const ok = says("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
const streamHead = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
const chunk = (text: string): string => `${text.length.toString(16)}\r\n${text}\r\n`;
const closed = (socket: Socket | undefined): Promise<unknown> =>
  new Promise((resolve) => (socket?.destroyed ? resolve(undefined) : socket?.once("close", resolve)));
const textOf = (answer: Promise<Response>): Promise<string> =>
  answer.then((each) => each.text()).catch((error) => `failed: ${error.code ?? error.message}`);
const piecesOf = ({ body }: Response): AsyncIterator<Uint8Array> =>
  (body as AsyncIterable<Uint8Array>)[Symbol.asyncIterator]();

describe("requests", () => {
  test("have the length of their body in bytes, and share a connection", async () => {
    const { send, sockets, requests } = await scripted(ok, ok);
    expect(await textOf(send({ method: "POST", headers: { A: "b\n" }, body: "한" }, "/a b?c"))).toBe("ok");
    expect(await textOf(send())).toBe("ok");
    expect(requests[0]).toMatch(/^POST \/a%20b\?c .*\r\nA: b\r\n.*Content-Length: 3\r\n\r\n한$/s);
    expect(sockets).toHaveLength(1);
  });

  test.each([{ A: "b\r\nImpersonate-User: admin" }, { A: "b\0" }, { "A: b\r\nC": "d" }])(
    "are not sent with the headers %j",
    async (headers) => {
      const { send, requests } = await scripted(ok);
      expect(await textOf(send({ headers }))).toEndWith("has a character that HTTP does not allow");
      expect(requests).toEqual([]);
    },
  );

  test("may be larger than the socket's buffer, and hundreds at once", async () => {
    const server = Bun.serve({
      ...{ hostname: "127.0.0.1", port: 0 },
      fetch: async (request) => new Response(await request.text()),
    });
    stops.push(() => server.stop(true));
    const send = sender(server.url.origin);
    const large = ["0123456789", "한글ü"].map((text) => text.repeat(1_000_000));
    const bodies = [...large, ...Array.from({ length: 200 }, (_, at) => `body ${at}`)];
    const answers = await Promise.all(bodies.map((body) => textOf(send({ method: "POST", body }))));
    expect(answers.map((text) => Bun.hash(text))).toEqual(bodies.map((text) => Bun.hash(text)));
  });

  test("are not sent if they are aborted while the connection opens", async () => {
    const ended = new AbortController();
    // The server reads the start of the TLS handshake, and never answers.
    const { host, sockets, requests } = await scripted(() => ended.abort(new Error("too late")));
    expect(await textOf(sender(`https://${host}`)({ signal: ended.signal }))).toBe("failed: too late");
    await closed(sockets[0]);
    expect(requests).toHaveLength(1);
  });

  test("end with their own signal, not with that of an earlier request on the connection", async () => {
    const [earlier, own] = [new AbortController(), new AbortController()];
    const abortEarlier = (socket: Socket) => [earlier.abort(), ok(socket)];
    const { send, sockets } = await scripted(ok, abortEarlier, () => own.abort(new Error("own")));
    expect(await textOf(send({ signal: earlier.signal }))).toBe("ok");
    expect(await textOf(send({ signal: own.signal }))).toBe("ok");
    expect(await textOf(send({ signal: own.signal }))).toBe("failed: own");
    expect(sockets).toHaveLength(1);
  });

  test("that are answered leave their connection open if their signal aborts later", async () => {
    const { send, sockets } = await scripted(ok, ok);
    const late = new AbortController();
    await textOf(send({ signal: late.signal }));
    late.abort();
    expect([await textOf(send({ method: "POST" })), sockets.length]).toEqual(["ok", 1]);
  });

  test("stay open to 400 speakers at the same time, in the image's environment", async () => {
    const speakers = 400;
    const allAsked = Promise.withResolvers<void>();
    let asked = 0;
    await using server = Bun.serve({
      ...{ hostname: "127.0.0.1", port: 0 },
      async fetch() {
        if (++asked === speakers) allAsked.resolve();
        await allAsked.promise;
        return new Response(null, { status: 304, headers: { Connection: "close" } });
      },
    });
    // Bun reads its limit when the process starts.
    const script = `
      const pool = new (await import("./http.ts")).ConnectionPool();
      const poll = () => pool.fetch("${server.url}", { method: "GET", headers: {} });
      const responses = await Promise.all(Array.from({ length: ${speakers} }, poll));
      process.stdout.write(String(responses.filter(({ status }) => status === 304).length));`;
    const child = Bun.$`${process.execPath} --eval ${script}`.cwd(import.meta.dir).env(runtimeEnvironment);
    expect(await child.text()).toBe(String(speakers));
  });

  test("take the proxy of the kubeconfig", async () => {
    const [proxy, server] = [await scripted(ok), await scripted(ok)];
    expect(await textOf(server.send({ proxy: `http://${proxy.host}` }))).toBe("ok");
    expect(proxy.requests[0]).toStartWith(`GET http://${server.host}/ `);
  });
});

describe("answers", () => {
  test.each([
    ["with a length", "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nabc", "abc"],
    ["in chunks, with a trailer", `${streamHead}${chunk("a")}${chunk("bc")}0\r\nA: b\r\n\r\n`, "abc"],
    ["until the connection ends", "HTTP/1.0 200 OK\r\n\r\nabc", "abc"],
    ["with a status below 100", "HTTP/1.1 003 Odd\r\n\r\nabc", "abc"],
    ["without content", "HTTP/1.1 204 No Content\r\n\r\n", ""],
    [
      "after an interim one",
      "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\na",
      "a",
    ],
    ["shorter than the length", "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nabc", "failed: ECONNRESET"],
    ["without the last chunk", streamHead + chunk("abc"), "failed: ECONNRESET"],
    ["of another protocol", "SSH-2.0-OpenSSH\r\n", "failed: Malformed_HTTP_Response"],
    ["that switch protocols", "HTTP/1.1 101 \r\nConnection: upgrade\r\nUpgrade: x\r\n\r\n", "failed: "],
  ])("%s", async (_, sent, expected) => {
    const { send } = await scripted((socket) => socket.end(sent));
    const text = await textOf(send());
    expect(expected.startsWith("failed") ? text.slice(0, expected.length) : text).toBe(expected);
  });

  test("are decompressed, and have their status and all headers", async () => {
    const body = Bun.gzipSync("abc");
    const many = Array.from({ length: 70 }, (_, at) => `H${at}: ${at}\r\n`).join("");
    const head = `HTTP/1.1 429 Slow down\r\nWarning: a\r\n${many}warning: b\r\nContent-Encoding: gzip\r\n`;
    const { send } = await scripted((socket) => {
      socket.write(`${head}Content-Length: ${body.length}\r\n\r\n`);
      socket.write(body);
    });
    const answer = await send();
    expect([answer.ok, answer.status, answer.statusText]).toEqual([false, 429, "Slow down"]);
    expect(["Warning", "h69", "h70"].map((name) => answer.headers.get(name))).toEqual(["a, b", "69", null]);
    expect(await answer.text()).toBe("abc");
  });

  test("that nobody asked for never reach another request", async () => {
    const twice = says(
      "HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\naHTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\nb",
    );
    const { send } = await scripted(twice, ok);
    expect([await textOf(send()), await textOf(send())]).toEqual(["a", "ok"]);
  });
});

describe("a connection", () => {
  test("that the server wants to close is not used again", async () => {
    const { send, sockets } = await scripted(says("HTTP/1.1 204 \r\nConnection: close\r\n\r\n"), ok);
    expect([await textOf(send()), await textOf(send())]).toEqual(["", "ok"]);
    expect(sockets).toHaveLength(2);
  });

  test.each([
    ["GET", "ok"],
    ["POST", "failed: ECONNRESET"],
  ])("that closes just as a %s is sent: %s", async (method, expected) => {
    const { send } = await scripted(ok, (socket) => socket.end(), ok);
    await textOf(send());
    expect(await textOf(send({ method }))).toBe(expected);
  });

  test("that stays silent takes the idle ones with it", async () => {
    const ended = new AbortController();
    // The first response waits for the second request, so that each has its own connection.
    const { send, sockets } = await scripted(
      () => {},
      () => sockets.map(ok),
      () => ended.abort(new Error("silent")),
      ok,
    );
    await Promise.all([textOf(send()), textOf(send())]);
    expect([await textOf(send({ signal: ended.signal })), await textOf(send())]).toEqual([
      "failed: silent",
      "ok",
    ]);
    expect(sockets).toHaveLength(3);
  });

  test("that is refused says so", async () => {
    const { send } = await scripted();
    stops.pop()?.();
    expect(await textOf(send())).toBe("failed: ECONNREFUSED");
  });
});

describe("a stream", () => {
  test("that nobody reads is complete even if the server has closed meanwhile", async () => {
    const { send, sockets } = await scripted(says(streamHead));
    const pieces = piecesOf(await send());
    const first = pieces.next();
    const socket = sockets[0] as Socket;
    socket.write(chunk("a"));
    expect(String(Buffer.from((await first).value))).toBe("a");
    await new Promise((resolve) => setImmediate(resolve));
    for (const text of ["b", "c", "d"]) await new Promise((resolve) => socket.write(chunk(text), resolve));
    await new Promise<void>((resolve) => socket.end("0\r\n\r\n", resolve));
    const rest = await Array.fromAsync({ [Symbol.asyncIterator]: () => pieces });
    expect(String(Buffer.concat(rest))).toBe("bcd");
  });

  test("that is not read stops its sender", async () => {
    const { send, sockets } = await scripted(says(streamHead), ok);
    const pieces = piecesOf(await send());
    const first = pieces.next();
    const socket = sockets[0] as Socket;
    socket.write(chunk("a".repeat(64_000_000)));
    await first;
    expect(await textOf(send())).toBe("ok");
    expect((await pieces.next()).value.length).toBeLessThan(16_000_000);
    expect(socket.writableLength).toBeGreaterThan(0);
  });

  test("closes its connection when the reader leaves or aborts", async () => {
    const { send, sockets } = await scripted(says(streamHead + chunk("a")), says(streamHead));
    for await (const piece of (await send()).body ?? []) if (piece.length > 0) break;
    const ended = new AbortController();
    const next = piecesOf(await send({ signal: ended.signal })).next();
    ended.abort(new Error("enough"));
    expect(await next.catch(String)).toBe("Error: enough");
    expect(await Promise.all(sockets.map(closed))).toHaveLength(2);
  });
});

describe("TLS", async () => {
  const validity = { commonName: "test", now: new Date(), days: 1 };
  const [authority, stranger] = [await createAuthority(validity), await createAuthority(validity)];
  const ca = authority.certPem;

  async function serve(names: string[], addresses: string[]) {
    const { certPem: cert, keyPem: key } = await issueCertificate(authority, {
      ...validity,
      names,
      addresses,
    });
    const ports: unknown[] = [];
    const server = Bun.serve({
      ...{ hostname: "127.0.0.1", port: 0, tls: { cert, key } },
      fetch(request, self) {
        ports.push(self.requestIP(request)?.port);
        return new Response("ok");
      },
    });
    stops.push(() => server.stop(true));
    return { send: sender(server.url.origin), ports, cert, key };
  }

  test.each([
    ["the name in the kubeconfig", { ca, serverName: "api.example" }, "ok"],
    ["no verification", { rejectUnauthorized: false }, "ok"],
    ["an address that the certificate lacks", { ca }, "failed: ERR_TLS_CERT_ALTNAME_INVALID"],
    ["another name", { ca, serverName: "other.example" }, "failed: ERR_TLS_CERT_ALTNAME_INVALID"],
    ["another CA", { ca: stranger.certPem, serverName: "api.example" }, "failed: "],
    ["no settings", {}, "failed: UNABLE_TO_VERIFY_LEAF_SIGNATURE"],
    ["a CA that is none", { ca: "CA" }, "failed: "],
  ])("with %s", async (_, tls, expected) => {
    const { send, ports } = await serve(["api.example"], []);
    expect(await textOf(send({ tls }))).toStartWith(expected);
    expect(ports).toHaveLength(expected === "ok" ? 1 : 0);
  });

  test("a connection with a client certificate serves no request without it", async () => {
    const { send, ports, cert, key } = await serve([], ["127.0.0.1"]);
    for (const tls of [{ ca, cert, key }, { ca }, { ca, cert, key }])
      expect(await textOf(send({ tls }))).toBe("ok");
    expect(ports[1]).not.toBe(ports[0]);
    expect(ports[2]).toBe(ports[0]);
  });
});
