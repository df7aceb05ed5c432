/* Both threads' code runs in this one thread, on a real connection, so that each test chooses the order of their steps. */
import { afterEach, expect, jest, test } from "bun:test";
import { existsSync, readlinkSync, readSync, writeSync } from "node:fs";
import { parseAddress } from "#core/net/mod.ts";
import { isReadable } from "#io/mod.ts";
import { BgpKeepalives, restBytesMax, SharedSocket } from "../keepalives/mod.ts";
import { dialPeer } from "./dial.ts";
import { SendQueue } from "./send_queue.ts";

const bytesOf = (text: string) => new TextEncoder().encode(text);
const update = `<${"u".repeat(20_001)}>`;
let listener: Bun.TCPSocketListener;
afterEach(() => {
  jest.useRealTimers();
  listener.stop(true);
});

/** By default, the worker finds the main thread late at each of its turns. */
async function sharedConnection(times = {}) {
  const [accepted, ended, lost, drained] = [0, 1, 2, 3].map(() => Promise.withResolvers());
  let received = "";
  listener = Bun.listen({
    hostname: "127.0.0.1",
    port: 0,
    socket: {
      open: accepted.resolve,
      data(_, chunk) {
        received += chunk;
      },
      close: ended.resolve,
    },
  });
  const target = { address: parseAddress("127.0.0.1"), port: listener.port };
  const { connection } = await dialPeer(target, new AbortController().signal);
  connection.start({ data() {}, drained: drained.resolve, lost: lost.resolve });
  const handle = connection.share();
  const worker = new BgpKeepalives();
  worker.add({ handle, message: bytesOf("<keepalive>"), intervalMs: 0, limitMs: Infinity, ...times }, 0);
  const closeAndRead = async () => {
    await Promise.all([connection.close(), ended.promise]);
    return received.replaceAll(update, "U").replaceAll("<keepalive>", "K");
  };
  return {
    connection,
    handle,
    worker,
    closeAndRead,
    peer: await accepted.promise,
    lost: lost.promise,
    drained: drained.promise,
  };
}

test.each([
  ["is late", {}, "UKU"],
  ["is on time", { intervalMs: 600_000 }, "UU"],
  ["has been stuck for longer than the limit", { limitMs: -1 }, "UU"],
])("while the main thread %s (%j), the peer gets %s", async (_, times, expected) => {
  const { connection, worker, closeAndRead } = await sharedConnection(times);
  connection.write(bytesOf(update));
  worker.tick(0);
  connection.write(bytesOf(update));
  expect(await closeAndRead()).toBe(expected);
});

test("the worker completes a half-written UPDATE before it sends a KEEPALIVE", async () => {
  const { connection, worker, peer, closeAndRead } = await sharedConnection();
  let count = 0;
  for (; !connection.isBlocked; count++) connection.write(bytesOf(update));
  connection.write(bytesOf("last"));
  // The event loop does not turn here, as if the main thread were busy.
  const buffer = Buffer.alloc(1 << 20);
  let read = "";
  while (!read.includes("<keepalive>")) {
    worker.tick(0);
    expect(isReadable(peer.fd, 10_000)).toBe(true);
    read += buffer.subarray(0, readSync(peer.fd, buffer));
  }
  expect(read.replaceAll(update, "U")).toStartWith(`${"U".repeat(count)}<keepalive>`);
  expect(await closeAndRead()).toMatch(/^K*last$/);
});

test("the main thread waits for the lock without blocking, and completes the worker's KEEPALIVE", async () => {
  const { connection, handle, closeAndRead } = await sharedConnection();
  const socket = new SharedSocket(handle);
  socket.tryLock();
  connection.write(bytesOf(update));
  expect(connection.isBlocked).toBe(true);
  writeSync(handle.fd, "<keep");
  socket.unlock(bytesOf("alive>"));
  expect(await closeAndRead()).toBe("KU");
});

test("a rest that does not fit into the shared memory ends the sharing", async () => {
  const { connection, worker, closeAndRead, drained } = await sharedConnection();
  const count = Math.ceil((512 * restBytesMax) / update.length);
  connection.write(bytesOf(update.repeat(count)));
  worker.tick(0);
  expect(worker.nextDeadline()).toBe(Infinity);
  await drained;
  expect(await closeAndRead()).toBe("U".repeat(count));
});

test("the worker's descriptor outlives a lost connection until the worker unlocks, and no longer", async () => {
  const { handle, worker, peer, lost } = await sharedConnection();
  const path = `/proc/self/fd/${handle.fd}`;
  const inode = readlinkSync(path);
  const socket = new SharedSocket(handle);
  socket.tryLock();
  jest.useFakeTimers();
  peer.terminate();
  await lost;
  expect(readlinkSync(path)).toBe(inode);
  socket.unlock(bytesOf(""));
  jest.runAllTimers();
  expect(existsSync(path) && readlinkSync(path)).not.toBe(inode);
  worker.tick(0);
  expect(worker.nextDeadline()).toBe(Infinity);
});

test("one timer waits for the worker's lock, however often the queue is flushed", async () => {
  const { handle, closeAndRead } = await sharedConnection();
  const written: Uint8Array[] = [];
  const queue = new SendQueue({ write: (bytes) => written.push(bytes) && bytes.length, drained() {} });
  const socket = new SharedSocket(queue.share(handle.fd));
  socket.tryLock();
  jest.useFakeTimers();
  queue.write(bytesOf("update"));
  for (let count = 0; count < 5; count++) queue.flush();
  expect(jest.getTimerCount()).toBe(1);
  socket.unlock(bytesOf(""));
  jest.runAllTimers();
  expect(written).toEqual([bytesOf("update")]);
  jest.useRealTimers();
  queue.close();
  await closeAndRead();
});

test("a connection knows of data that the event loop has not read yet", async () => {
  const { connection, handle, peer, closeAndRead } = await sharedConnection();
  expect(connection.hasUnread).toBe(false);
  peer.write("hello");
  isReadable(handle.fd, 10_000);
  expect(connection.hasUnread).toBe(true);
  await closeAndRead();
});

test("the worker tries again soon if it finds the socket locked", async () => {
  const { handle, worker, closeAndRead } = await sharedConnection();
  const socket = new SharedSocket(handle);
  socket.tryLock();
  worker.tick(0);
  socket.unlock(bytesOf(""));
  expect(worker.nextDeadline()).toBeWithin(1, 100);
  worker.tick(worker.nextDeadline());
  expect(await closeAndRead()).toBe("K");
});
