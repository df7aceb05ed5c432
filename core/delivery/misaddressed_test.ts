import { expect, test } from "bun:test";
import { withoutMisaddressed } from "./misaddressed.ts";

const own = "02:00:00:00:00:01";
const bridge = "06:00:00:00:00:01";

test.each([
  ["is dropped if the node is known by another MAC", [own], 0, bridge, 0],
  ["counts if the node is known by its own MAC", [own], 0, own, 4],
  ["counts if the ARP table lacks the node", [own], 0, undefined, 4],
  ["counts if the SYNs were routed", [], 0, bridge, 4],
  ["of only some SYNs counts", [own], 1, bridge, 4],
])("silence %s", (_, macs, answered, known, sent) => {
  const destination = { address: "192.0.2.1", port: 80, from: "eth0", macs };
  const counts = { sent: 4, answered, refused: 0, elsewhere: 0 };
  expect(withoutMisaddressed([{ destination, syns: 4, acks: 0 }], [counts], () => known)).toEqual([
    { ...counts, sent },
  ]);
});
