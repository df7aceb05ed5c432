import { expect, test } from "bun:test";
import { Ring } from "./mod.ts";

test.each([1_001, 1_049])(
  "a speaker that starts at %d ms sends at once, and then with all others",
  (start) => {
    const ring = new Ring({ node: "node1", boot: 1, intervalMs: 150, startedAt: 0, random: () => 0 });
    ring.setPeers([{ node: "node2" }], start);
    const sentAt: number[] = [];
    for (let now: number = start; now < 1_400; now++)
      for (const action of ring.tick(now))
        if (action.type === "send" && action.datagram.message.kind === "beat") sentAt.push(now);
    expect(sentAt).toEqual([start, 1_050, 1_200, 1_350]);
  },
);
