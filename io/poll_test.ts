import { expect, test } from "bun:test";
import { EventFd, MemoryBlock, PollSet } from "./mod.ts";
import { isReadable } from "./socket.ts";
import { EINTR, ENOMEM, failCalls } from "./testing/mod.ts";

test("PollSet reports which descriptor is ready, and an EventFd rings until it is silenced", () => {
  const [first, second] = [new EventFd(), new EventFd()];
  const poll = new PollSet();
  poll.watch([first.fd, second.fd]);
  const ready = () => {
    poll.wait(0);
    return [poll.isReady(0), poll.isReady(1)];
  };
  expect(ready()).toEqual([false, false]);
  second.ring();
  second.ring();
  expect(ready()).toEqual([false, true]);
  expect(ready()).toEqual([false, true]);
  second.silence();
  expect(ready()).toEqual([false, false]);
  second.silence();
  poll.watch([second.fd]);
  second.ring();
  poll.wait(Infinity);
  expect(poll.isReady(0)).toBeTrue();
  first.close();
  second.close();
});

test("PollSet reports a closed descriptor as ready, so that a read returns the error", () => {
  const poll = new PollSet();
  const gone = new EventFd();
  poll.watch([gone.fd]);
  gone.close();
  poll.wait(0);
  expect(poll.isReady(0)).toBeTrue();
});

test("MemoryBlock carves aligned regions that do not overlap, and no more than it has", () => {
  const block = new MemoryBlock(2_000);
  const [first, second] = [block.carve(3), block.carve(5)];
  expect(Number(second.pointer) - Number(first.pointer)).toBe(8);
  first.bytes.fill(1);
  expect(second.bytes).toEqual(new Uint8Array(5));
  expect(second.view.byteLength).toBe(5);
  expect(() => block.carve(2_000)).toThrow("Cannot carve 2000 bytes: 1984 are free");
});

test.each([
  ["EINTR", EINTR],
  ["ENOMEM", ENOMEM],
])("a poll that fails with %s is repeated", (_, errno) => {
  const bell = new EventFd();
  bell.ring();
  const poll = new PollSet();
  poll.watch([bell.fd]);
  using _failing = failCalls("poll", errno, 2);
  poll.wait(0);
  expect(poll.isReady(0)).toBeFalse();
  expect(isReadable(bell.fd, 0)).toBeTrue();
  bell.close();
});
