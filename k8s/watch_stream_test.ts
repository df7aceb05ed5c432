import { expect, test } from "bun:test";
import { WatchDecoder } from "./watch_stream.ts";

function read(object: object): unknown {
  const [event] = new WatchDecoder().read(Buffer.from(`${JSON.stringify({ type: "ADDED", object })}\n`));
  return event?.object;
}

test("managedFields are left out", () => {
  const managedFields = [{ manager: "kubectl", fieldsV1: { 'k:{"port":80}': {} } }, { manager: "helm" }];
  const spec = { ports: [{ port: 80 }] };
  expect(read({ metadata: { name: "web", managedFields }, spec })).toEqual({
    metadata: { name: "web" },
    spec,
  });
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
