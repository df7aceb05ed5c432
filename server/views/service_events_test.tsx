/** @jsxImportSource hono/jsx */
import { expect, test } from "bun:test";
import { seen } from "#tests/console/client.ts";
import { rendered } from "#tests/console/rendered.ts";
import { ServiceEvents } from "./service_events.tsx";

const announced = (at, node, count = 1) => ({
  ...{ at, count, type: "Normal", reason: "nodeAssigned", source: "metallb-speaker" },
  message: `announcing from node "${node}" with protocol "bgp"`,
});

test("events with the same reason are one row, with the latest message and the total count", () => {
  const allocated = { ...announced(0, ""), reason: "IPAllocated", message: "Assigned IP" };
  const events = [allocated, announced(1, "a", 2), announced(2, "b"), announced(3, "a"), announced(4, "c")];
  const html = rendered(<ServiceEvents events={events} />);
  expect(html.match(/<tr/g)).toHaveLength(3);
  expect(seen(html)).toMatch(
    /nodeAssigned [^:]*"c"[^:]* 2 earlier messages .*"a".*\(×3\).*"b".* metallb-speaker 5 .*IPAllocated Assigned IP/,
  );
});
