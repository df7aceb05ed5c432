import { expect, test } from "bun:test";
import { BroadcastQuota } from "./broadcast_quota.ts";

const [ipv4, ipv6] = ["192.0.2.1", "2001:db8::1"].map((address) => ({ address, path: "link" }));

test.each([
  [59, 0, [4, 0]],
  [60, 0, [3, 0]],
  [120, 0, [2, 0]],
  [3_000, 0, [2, 0]],
  [0, 3_000, [0, 4]],
  [120, 120, [2, 2]],
])(
  "a node with %d IPv4 and %d IPv6 addresses makes %j attempts in each interval",
  (fours, sixes, attempts) => {
    const targets = [...Array(fours).fill(ipv4), ...Array(sixes).fill(ipv6)];
    const quota = new BroadcastQuota();
    for (let interval = 0; interval < 2; interval++) {
      quota.renew([...targets, ...targets.map((each) => ({ ...each, path: "node" }))]);
      const taken = targets.filter((target) => quota.take(target));
      expect([ipv4, ipv6].map((kind) => taken.filter((each) => each === kind).length)).toEqual(attempts);
    }
  },
);
