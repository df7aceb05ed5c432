import { expect, test } from "bun:test";
import { netAdmin } from "../testing/mod.ts";
import { holdDownPart } from "./hold_down.ts";

/** Returns until which second the cluster settles, after what node2 shows at that second. */
function settling() {
  const part = holdDownPart.create({ settings: { netAdmin } });
  const at = (second: number, { isBlocked = false, hasSpeaker = true } = {}) => {
    const nodeFacts = [{ name: "node2", hasSpeaker, facts: { blockedPaths: isBlocked ? ["node3"] : [] } }];
    const now = { steadyMs: second * 1_000 };
    part.decide({ nodeFacts, lateSpeakers: [], settings: { netAdmin }, now } as never).toArray();
    return part.results().holdDownUntilMs / 1_000;
  };
  at(0);
  return at;
}

const seconds = [100, 104, 108, 112, 116, 120, 124, 128];

test("a flapping path delays resets for 15 s, and counts again after it has been stable", () => {
  const at = settling();
  const ends = seconds.map((second, turn) => at(second, { isBlocked: turn % 2 === 0 }));
  expect(ends).toEqual([105, 109, 113, 115, 115, 115, 115, 115]);
  expect(at(143, { isBlocked: true })).toBe(148);
});

test("each fault of a node gets the whole delay, also after a path has flapped", () => {
  const at = settling();
  for (const [turn, second] of seconds.entries()) at(second, { isBlocked: turn % 2 === 0 });
  for (const [turn, second] of seconds.entries())
    expect(at(second + 30, { hasSpeaker: turn % 2 === 1 })).toBe(second + 35);
});
