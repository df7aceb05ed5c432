import { afterEach, expect, jest, test } from "bun:test";
import { parseAddress } from "#core/net/mod.ts";
import { type ConnectionEvents, TcpConnection, turnBytes } from "./connection.ts";
import { dialPeer } from "./dial.ts";
import type { PeerTarget } from "./peer_settings.ts";

const loopback = parseAddress("127.0.0.1") ?? expect.unreachable();
const cleanups: (() => void)[] = [];
afterEach(() => {
  for (const cleanup of cleanups.splice(0)) cleanup();
});

/** A peer on loopback whose sockets behave as the test defines. */
function listen(socket: Partial<Bun.SocketHandler<undefined>>): PeerTarget {
  const listener = Bun.listen({
    hostname: "127.0.0.1",
    port: 0,
    allowHalfOpen: true,
    socket: { data() {}, ...socket } as Bun.SocketHandler<undefined>,
  });
  cleanups.push(() => listener.stop(true));
  return { name: "peer", address: loopback, port: listener.port, myASN: 1, peerASN: 2 };
}

const nothing: ConnectionEvents = { data() {}, drained() {}, lost() {} };

async function dial(peer: PeerTarget) {
  return (await dialPeer(peer, new AbortController().signal)).connection;
}

test("TcpConnection delivers every byte in order to a peer that stops reading for a while", async () => {
  const total = 16 * 1024 * 1024;
  // Byte n of the stream is n modulo 251.
  const stream = Uint8Array.from({ length: 251 * 1024 }, (_, index) => index % 251);
  const drained = Promise.withResolvers<void>();
  const complete = Promise.withResolvers<void>();
  let received = 0;
  let inOrder = true;
  const paused = Promise.withResolvers<Bun.Socket<undefined>>();
  const peer = listen({
    open(socket) {
      socket.pause();
      paused.resolve(socket);
    },
    data(_, chunk) {
      const from = received % 251;
      for (let at = 0; at < chunk.length; at += stream.length - 251) {
        const part = chunk.subarray(at, at + stream.length - 251);
        const expected = stream.subarray((from + at) % 251).subarray(0, part.length);
        inOrder &&= Buffer.compare(part, expected) === 0;
      }
      received += chunk.length;
      if (received === total) complete.resolve();
    },
  });
  const connection = await dial(peer);
  connection.start({ ...nothing, drained: drained.resolve });
  for (let written = 0; written < total; written += stream.length) {
    connection.write(stream.subarray(0, Math.min(stream.length, total - written)));
  }
  expect(connection.isBlocked).toBe(true);
  (await paused.promise).resume();
  await Promise.all([drained.promise, complete.promise]);
  expect([received, inOrder, connection.isBlocked]).toEqual([total, true, false]);
  await connection.close();
});

test("TcpConnection reads in turns, keeps the order, and reports the loss last", async () => {
  const sent = new Uint8Array(8 * 1024 * 1024).map((_, index) => index % 251);
  let rest = sent;
  const write = (socket: Bun.Socket<undefined>) => {
    rest = rest.subarray(Math.max(socket.write(rest), 0));
    if (rest.length === 0) socket.end();
  };
  const connection = await dial(listen({ open: write, drain: write }));
  const gone = Promise.withResolvers<string>();
  const received: Uint8Array[] = [];
  let [inTurn, longestTurn] = [0, 0];
  connection.start({
    ...nothing,
    data(chunk) {
      received.push(chunk.slice());
      if (inTurn === 0) setImmediate(() => (inTurn = 0));
      inTurn += chunk.length;
      longestTurn = Math.max(longestTurn, inTurn);
    },
    lost: gone.resolve,
  });
  expect(await gone.promise).toBe("TCP connection closed by the peer");
  expect(Buffer.compare(Buffer.concat(received), sent)).toBe(0);
  expect(longestTurn).toBeLessThanOrEqual(2 * turnBytes);
});

test("close() ends also while a peer that never stops sending is read", async () => {
  const endless = (socket: Bun.Socket<undefined>) => {
    while (socket.write(new Uint8Array(1024 * 1024)) > 0);
  };
  const ended = Promise.withResolvers<void>();
  const end = (socket: Bun.Socket<undefined>) => {
    ended.resolve();
    socket.terminate();
  };
  const connection = await dial(listen({ open: endless, drain: endless, end }));
  const first = Promise.withResolvers<void>();
  connection.start({ ...nothing, data: () => first.resolve() });
  await first.promise;
  connection.write(new TextEncoder().encode("goodbye"));
  await connection.close();
  await ended.promise;
});

test("close() sends queued data and the last message, even if the peer keeps sending", async () => {
  const received: string[] = [];
  const peer = listen({
    open(socket) {
      socket.write("first words");
    },
    data(socket, chunk) {
      received.push(new TextDecoder().decode(chunk));
      // Data that the other side does not read: an immediate close would reset the connection.
      socket.write("unread");
    },
    end(socket) {
      received.push("end");
      socket.end();
    },
    error: (_, error) => void received.push(String(error)),
  });
  const connection = await dial(peer);
  const first = Promise.withResolvers<void>();
  let lost = false;
  connection.start({ ...nothing, data: () => first.resolve(), lost: () => (lost = true) });
  await first.promise;
  connection.write(new TextEncoder().encode("goodbye"));
  await connection.close();
  expect(received).toEqual(["goodbye", "end"]);
  expect(lost).toBe(false);
});

test("close() does not wait for ever for a peer that never closes", async () => {
  const connection = await dial(listen({ end() {} }));
  connection.start(nothing);
  jest.useFakeTimers();
  const closed = connection.close();
  jest.advanceTimersByTime(1_000);
  jest.useRealTimers();
  await closed;
});

test("a peer that hangs up is reported as lost with a reason, also before start()", async () => {
  const connection = await dial(listen({ open: (socket) => void socket.end() }));
  const early = Promise.withResolvers<string>();
  // The peer may hang up before start().
  for (let turn = 0; turn < 50; turn++) await new Promise((resolve) => setImmediate(resolve));
  connection.start({ ...nothing, lost: early.resolve });
  expect(await early.promise).toBe("TCP connection closed by the peer");
  await connection.close();
});

test("dialPeer() explains the likely cause", async () => {
  const { port } = listen({});
  const signal = new AbortController().signal;
  const peer: PeerTarget = { name: "p", address: loopback, port, myASN: 1, peerASN: 2 };
  const elsewhere = parseAddress("192.0.2.77") ?? expect.unreachable();
  const fallen = await dialPeer({ ...peer, sourceAddress: elsewhere }, signal);
  expect(fallen.warning).toBe(
    "sourceAddress 192.0.2.77 is not an address of this node: the kernel chooses one",
  );
  expect(fallen.local.address).toEqual(loopback);
  await fallen.connection.close();
  for (const cleanup of cleanups.splice(0)) cleanup();
  await expect(dialPeer(peer, signal)).rejects.toThrow(
    `TCP connection to 127.0.0.1:${port}: ECONNREFUSED (nothing listens there, or a filter rejects the connection)`,
  );
  await expect(dialPeer({ ...peer, sourceAddress: elsewhere }, signal)).rejects.toThrow(
    `TCP connection to 127.0.0.1:${port}: ECONNREFUSED (nothing listens there, or a filter rejects the connection); sourceAddress 192.0.2.77 is not an address of this node: the kernel chooses one`,
  );
});

test("dialPeer() returns a TcpConnection", async () => {
  expect(await dial(listen({}))).toBeInstanceOf(TcpConnection);
});

test("dialPeer() binds to the VRF's device before it dials, and reports a missing device", async () => {
  const peer: PeerTarget = {
    name: "p",
    address: loopback,
    port: 1,
    myASN: 1,
    peerASN: 2,
    vrf: "mlbt-no-vrf",
  };
  await expect(dialPeer(peer, new AbortController().signal)).rejects.toThrow(
    "TCP connection to 127.0.0.1:1: ENODEV",
  );
});
