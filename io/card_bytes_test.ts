import { expect, test } from "bun:test";
import { cardBytes } from "./card_bytes.ts";

const text = `Inter-|   Receive                                                |  Transmit
 face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier compressed
    lo:     840      10    0    0    0     0          0         0      840      10    0    0    0     0       0          0
bond0.20:91234567890123 7000    0    3    0     0          0        12     4500      30    0    0    0     0       0          0
`;

test("reads the bytes of each interface, also where a long number leaves no space", () => {
  expect(Object.fromEntries(cardBytes(() => text))).toEqual({
    lo: { received: 840, sent: 840 },
    "bond0.20": { received: 91_234_567_890_123, sent: 4_500 },
  });
});
