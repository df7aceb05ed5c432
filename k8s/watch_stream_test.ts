import { expect, test } from "bun:test";
import fc from "fast-check";
import { ManualClock } from "./testing/mod.ts";
import { batched, WatchDecoder } from "./watch_stream.ts";

function read(object: object): unknown {
  const [event] = new WatchDecoder().read(Buffer.from(`${JSON.stringify({ type: "ADDED", object })}\n`));
  return event?.object;
}

test("managedFields are not parsed", () => {
  const managedFields = [{ manager: "kubectl", fieldsV1: { 'k:{"port":80}': {} } }, { manager: "helm" }];
  const spec = { ports: [{ port: 80 }] };
  expect(read({ metadata: { name: "web", managedFields }, spec })).toEqual({
    metadata: { name: "web" },
    spec,
  });
});

test("no text in or around managedFields changes another field", () => {
  const text = fc.string({
    unit: fc.constantFrom("}]", '"', "\\", "}", ",", ":", ',"managedFields":[{"', "a"),
  });
  fc.assert(
    fc.property(text, text, text, (name, manager, uid) => {
      const spec = { ports: [{ name }] };
      const metadata = { name, managedFields: [{ manager, fieldsV1: { [uid]: {} } }], uid };
      expect(read({ metadata, spec })).toMatchObject({ metadata: { name, uid }, spec });
    }),
  );
});

test.each([
  ["a quiet watch is never paused", 200, 1, false],
  ["a busy watch is paused", 1, 1, true],
  ["large chunks are not held up", 1, 65_536, false],
  ["chunks that wait already are not held up", 0, 1, false],
])("%s", async (_, gapMs, bytes, isPaused) => {
  const clock = new ManualClock();
  let pauses = 0;
  clock.after = (_delayMs, callback) => {
    pauses++;
    queueMicrotask(callback);
    return () => {};
  };
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for (let count = 0; count < 150; count++) {
      await clock.advance(gapMs);
      yield new Uint8Array(bytes);
    }
  }
  expect(await Array.fromAsync(batched(chunks(), clock, new AbortController().signal))).toHaveLength(150);
  expect(pauses > 0).toBe(isPaused);
});

test("a busy watch waits as long as its caller asks", async () => {
  const clock = new ManualClock();
  const pauses = new Set<number>();
  clock.after = (delayMs, callback) => {
    pauses.add(delayMs);
    queueMicrotask(callback);
    return () => {};
  };
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for (let count = 0; count < 150; count++) {
      await clock.advance(1);
      yield new Uint8Array(1);
    }
  }
  await Array.fromAsync(batched(chunks(), clock, new AbortController().signal, 250));
  expect([...pauses]).toEqual([250]);
});

test.each([1, 7, 30_000])(
  "events arrive whole in chunks of %d bytes, also large ones and those in Korean",
  (size) => {
    const objects = ["주소", "가".repeat(6_000), "web"].map((note) => ({ metadata: { name: "web" }, note }));
    const metadata = { name: "web", managedFields: [{ manager: "헬름" }] };
    const lines = objects.map((object) => JSON.stringify({ type: "ADDED", object: { ...object, metadata } }));
    const bytes = Buffer.from(`\n${lines.join("\r\n \n")}\n`);
    const decoder = new WatchDecoder();
    const events = [];
    for (let at = 0; at < bytes.length; at += size)
      events.push(...decoder.read(bytes.subarray(at, at + size)));
    decoder.end();
    expect(events.map(({ object }) => object)).toEqual(objects);
  },
);
