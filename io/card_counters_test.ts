import { expect, test } from "bun:test";
import { cardCounters } from "./card_counters.ts";

const text = `Inter-|   Receive                                                |  Transmit
 face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier compressed
    lo:     840      10    0    0    0     0          0         0      840      10    0    0    0     0       0          0
bond0.20:91234567890123 7000    5    3    0     0          0        12     4500      30    2    0    0     0       0          0
`;

test("reads the counters of each interface, also where a long number leaves no space", () => {
  expect(Object.fromEntries(cardCounters(() => text))).toEqual({
    lo: { receivedBytes: 840, sentBytes: 840, errors: 0 },
    "bond0.20": { receivedBytes: 91_234_567_890_123, sentBytes: 4_500, errors: 7 },
  });
});
